package bottleneck

import (
	"fmt"
	"slices"

	"github.com/galeratop/galeratop/internal/humanize"
	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/model/diagnosis/rule"
	"github.com/galeratop/galeratop/model/diagnosis/step"
)

const (
	slowMillis = 4    // for a request to the disk; a fast device may be busy all the time and have room for more
	slowSync   = 8    // milliseconds for a commit's fsync, as estimated over SQL
	nearlyFull = 0.85 // of the time of a disk, or of its limit
	// redoFull is where InnoDB begins to flush in a hurry: 7/8 of the checkpoint age at which it stops all writes.
	redoFull = 0.85
)

func (c *comparison) boundByCommits() bool { return c.own.inCommit(c.kind) >= 0.7 }

// diskFull reports whether the host shows a disk that can take no more.
func (c *comparison) diskFull() bool {
	return c.value(diskLimit) >= nearlyFull || c.value(diskBusy) >= nearlyFull && c.value(diskLatency) >= slowMillis
}

// syncsEachCommit returns the setting that makes a node's commits wait for the disk, or "". It is false if that is unknown.
func syncsEachCommit(n *model.Node) (variable string, known bool) {
	const redo, binlog = "innodb_flush_log_at_trx_commit", "sync_binlog"
	flush := n.Setting(redo)
	logsAll := n.LogsApplied() == model.On
	switch {
	case flush == "1" || flush == "3":
		return redo, true
	case n.Setting(binlog) == "1" && model.ParseFlag(n.Setting("log_bin")) == model.On && logsAll:
		return binlog, true
	}
	return "", flush != ""
}

// syncMillis returns how long an fsync takes if commits wait for a slow one, and else 0. A server does not time them, but
// while threads are in commit one is always under way.
func (c *comparison) syncMillis() float64 {
	variable, _ := syncsEachCommit(c.own.Node)
	if variable == "" || !c.boundByCommits() || !c.hasCPU() || c.value(fsyncs) == 0 {
		return 0
	}
	each := 1000 * c.own.inCommit(c.kind) / c.value(fsyncs)
	// A client is also in commit while it waits for the group, and no fsync need be under way then.
	if delivery, _ := c.Past.Node(c.own.ID).Delivery.Median(); c.kind == ofClients && 1000*delivery >= each {
		return 0
	}
	// Waits for the CPU go into the estimate. They also delay our statements, which must be quick beside it.
	onPeers, _ := c.onPeers(answer)
	if delay := 1000 * (c.value(answer) - onPeers.V); each < slowSync || !c.hasHost() && each < clearly*delay {
		return 0
	}
	return each
}

// diskIdle reports whether the host rules out the disk. It cannot where the device is unknown, as on network storage.
func (c *comparison) diskIdle() bool {
	const idle = 0.3
	return diskBusy.of(c.own).Known && c.value(diskBusy) < idle && c.value(diskLimit) < idle
}

func durability(c *comparison) *rule.Bottleneck {
	variable, _ := syncsEachCommit(c.own.Node)
	waits := c.syncMillis() > 0 || c.boundByCommits() && c.hasCPU() && c.value(diskBusy) >= nearlyFull
	if variable == "" || len(c.peers) == 0 || !waits || c.diskIdle() {
		return nil
	}
	for _, p := range c.peers {
		if theirs, known := syncsEachCommit(p.Node); theirs != "" || !known {
			return nil
		}
	}
	peer, name := c.peers[0], c.own.Name
	syncs := "alone syncs every commit to disk"
	if others := c.alsoSyncing(); len(others) > 0 {
		syncs = "syncs every commit to disk like " + c.JoinNames(others)
	}
	return &rule.Bottleneck{
		Says: fmt.Sprintf("%s, %s=%s against %s on %s",
			syncs, variable, c.own.Setting(variable), peer.Setting(variable), peer.Name),
		Why: "Its commits wait for the disk, and those of its peers do not.",
		Do: []string{
			"Decide on one value of " + variable + " for all nodes. Without the sync, a power cut of all nodes loses the last commits.",
			"If " + name + " is meant to be the durable copy, give it a disk that syncs faster.",
		},
		Evidence: []model.Evidence{c.commitEvidence(), rule.Reported(c.own.Node, variable, c.own.Setting(variable))},
	}
}

// alsoSyncing returns the IDs of the other members that sync their commits. Those that lag for it are not among the
// peers, and one that does not log what it applies still syncs its own.
func (c *comparison) alsoSyncing() []string {
	return c.NodesWhere(func(n *model.Node) bool {
		variable, _ := syncsEachCommit(n)
		syncsOwn := n.Setting("sync_binlog") == "1" && model.ParseFlag(n.Setting("log_bin")) == model.On
		return n.ID != c.own.ID && (variable != "" || syncsOwn)
	})
}

// commitWait finds a group commit that waits for more transactions than the node has, and for long.
func commitWait(c *comparison) *rule.Bottleneck {
	const count, wait, long = "binlog_commit_wait_count", "binlog_commit_wait_usec", 100_000
	wanted, micros := model.ParseNum(c.own.Setting(count)).V, model.ParseNum(c.own.Setting(wait)).V
	logs := model.ParseFlag(c.own.Setting("log_bin")) == model.On
	if !logs || wanted <= c.own.Status().ThreadsRunning.V || micros < long || !c.boundByCommits() {
		return nil
	}
	return &rule.Bottleneck{
		Says:     fmt.Sprintf("delays each commit by up to %s, %s=%d", millis(float64(micros)/1000), count, wanted),
		Why:      "The server delays each commit to write a group of that size, but never has that many at once.",
		Do:       []string{"Set " + count + " to 0 on " + c.own.Name + ", or lower " + wait + " to a few thousand."},
		Evidence: []model.Evidence{c.commitEvidence(), rule.Reported(c.own.Node, wait, c.own.Setting(wait))},
	}
}

// waitsForRedo reports whether the log is full, and the node's work needs it.
func (c *comparison) waitsForRedo() bool {
	return c.value(checkpoint) >= redoFull && !c.own.mostlyReads(c.kind)
}

// largerRedo returns the index of a peer whose redo log is at least twice as large, or -1.
func (c *comparison) largerRedo() int {
	_, own := redoSize(c.own.Node)
	return slices.IndexFunc(c.peers, func(p *trail) bool {
		_, theirs := redoSize(p.Node)
		return own.Known && theirs.V >= 2*own.V
	})
}

// redoSize returns the variable that sets the size of a node's redo log, and its value.
func redoSize(n *model.Node) (string, model.Num) {
	if capacity := model.ParseNum(n.Setting("innodb_redo_log_capacity")); capacity.Known {
		return "innodb_redo_log_capacity", capacity
	}
	return "innodb_log_file_size", model.ParseNum(n.Setting("innodb_log_file_size"))
}

// smallRedoLog passes only if the log is smaller than that of the peers, or theirs are full too. If a log of the same size is
// enough for them, this node's disk is what differs.
func smallRedoLog(c *comparison) *rule.Bottleneck {
	variable, own := redoSize(c.own.Node)
	cpuInDoubt := !c.hasCPU() && !c.starved() // threads can spin while they wait for room in the log
	if !c.waitsForRedo() || !own.Known || cpuInDoubt {
		return nil
	}
	says := "waits for its redo log of " + humanize.Bytes(own.V) + ", " + humanize.Percent(c.value(checkpoint)) + " full"
	larger := c.largerRedo()
	if theirs, _ := c.onPeers(checkpoint); larger < 0 && (theirs.V < redoFull || c.standsOut(diskLatency, slowMillis) || c.syncMillis() > 0) {
		return nil
	}
	if larger >= 0 {
		_, theirs := redoSize(c.peers[larger].Node)
		says += ", against " + humanize.Bytes(theirs.V) + " on " + c.peers[larger].Name
	}
	return &rule.Bottleneck{
		Says: says, Alike: larger < 0, Shared: larger < 0,
		Why: "When the log is nearly full, changes wait until dirty pages are written out. The busy disk is only the result.",
		Do: []string{"Raise " + variable + " on " + c.own.Name +
			"; before MariaDB 10.9 and MySQL 8.0.30 that needs a restart."},
	}
}

// slowDisks finds that the appliers of several nodes wait as long for each fsync.
func slowDisks(c *comparison) *rule.Bottleneck {
	each := c.syncMillis()
	others := c.also(func(o *comparison) bool { return o.syncMillis() > each/2 && !o.diskIdle() })
	notTheDisk := c.diskIdle() || len(rule.CommitDelays(c.own.Node)) > 0
	if each == 0 || others == nil || notTheDisk {
		return nil
	}
	figure, names := "about "+millis(each)+" for each fsync", c.JoinNames(append(model.IDs(others), c.own.ID))
	return &rule.Bottleneck{
		Says: "has a slow disk like the others, " + figure, Subject: names + " have equally slow disks, " + figure,
		Why: "No single node is to blame: without it, the next one would pause the writers.",
		Advice: []step.Step{
			{Text: "Raise the number of applier threads on all nodes: their commits then share one fsync. " +
				"It takes effect at once."},
			step.Cure(model.EffectRelax, "If that is not enough, set innodb_flush_log_at_trx_commit=0 and sync_binlog=0 on "+
				"all nodes. If all of them then crash at once, the last second of commits is lost.", model.IDs(c.Nodes)...),
			{Text: "Check the storage that they share: used-up burst credits, an I/O limit, a failed write cache."},
		},
		Shared: true, Action: "appliers", Evidence: []model.Evidence{c.commitEvidence()},
	}
}

func slowDisk(c *comparison) *rule.Bottleneck {
	if b := slowDisks(c); b != nil {
		return b
	}
	var rivals []model.Rival
	says, waits := c.diskByHost(), c.own.HostUsage().AllWaits()
	at := slices.IndexFunc(waits, func(w model.HostWait) bool { return w.Volume != "" })
	switch {
	case says != "":
	case at >= 0 && c.boundByCommits(): // it may be another than that of the data
		says = "waits for the volume " + waits[at].Volume + ", which is slow"
	case c.diskIdle() || c.diskBySQL() == "":
		return nil
	default: // a server does not time its fsyncs
		says = c.diskBySQL()
		rivals = []model.Rival{{
			Cause: "a setting delays its commits", Check: "the disk is idle, and binlog_commit_wait_count or the like is set",
		}}
	}
	return &rule.Bottleneck{
		Says: says, Rivals: rivals, Alike: smallRedoLog(c) != nil, // a full log keeps any disk busy
		Why: "Its " + c.workers() + " wait for the disk.",
		Do: []string{
			c.diskUsers(),
			"If nothing does, check the device: used-up burst credits, an I/O limit, a failed write cache. Then give it a faster one.",
		},
		Evidence: []model.Evidence{c.commitEvidence()},
	}
}

// serverFillsDisk reports whether the server's own I/O is what uses up the disk. Where its peers get as much from
// theirs, the disk is what differs.
func (c *comparison) serverFillsDisk() bool {
	usual, _ := c.usual(serverIO)
	own := c.value(serverIO)
	all := mean(c.own.host, func(h *model.HostUsage) model.Real { return model.R(allTraffic(h)) }).V
	// It may go to another device, or end in the page cache.
	elsewhere := diskIO.of(c.own).Known && own > clearly*c.value(diskIO)
	most := own > 2*usual.V && own >= all/2
	return most && !elsewhere && c.diskByHost() != ""
}

// diskUsers returns the advice on what may keep a slow disk busy.
func (c *comparison) diskUsers() string {
	name := c.own.Name
	if !c.serverFillsDisk() {
		return "Look for what else uses the disk of " + name + " (iotop): a backup, a snapshot, a RAID rebuild."
	}
	advice := "Look for what in the server of " + name + " uses the disk (iotop): it reads and writes " +
		c.against(serverIO, " a second") + "."
	ids := c.own.Sample.Slow.OSThreads
	unmeasured := ids == nil || len(ids.Of) == 0
	if top, seen := c.Past.Node(c.own.ID).Work.Heaviest(); seen && unmeasured {
		advice += " It may be " + top.Draft(70) + ", which runs most there."
	}
	return advice
}

func statementIO(c *comparison) *rule.Bottleneck {
	if !c.serverFillsDisk() {
		return nil
	}
	costs, measured := c.attribute(c.scarceIO())
	if !measured {
		return nil
	}
	if c.waitsForPages() && (c.smallerPool() || costs.top.guessed()) { // ordinary statements miss a small or cold pool
		return nil
	}
	b := c.blameClients()
	b.Says = "has its disk used up by its own clients' statements"
	b.Why = "It " + c.diskByHost() + ", and those statements cause most of the I/O."
	costs.nameIn(b, c.own.Node)
	return b
}

// diskByHost needs a full disk that the node waits for, or one that is much worse than usual.
func (c *comparison) diskByHost() string {
	waits := c.syncMillis() > 0 || c.waitsForReads() || c.value(checkpoint) >= redoFull
	switch h := c.own.HostUsage(); {
	case !c.diskFull() || !waits && !c.standsOut(diskLatency, slowMillis) && !c.standsOut(diskLimit, nearlyFull):
		return ""
	case c.value(diskLimit) >= nearlyFull && c.value(diskLatency) < slowMillis:
		return "is at its disk limit of " + h.DiskLimitRate.Text() + " " + string(h.DiskLimit) + " a second"
	}
	return "has a slow disk, " + c.against(diskLatency, " a request")
}

// diskBySQL needs peers that ask as much of their disks, and get it.
func (c *comparison) diskBySQL() string {
	const slowRead = 5 // milliseconds
	if each := c.syncMillis(); each > 0 {
		return "has a slow disk, about " + millis(each) + " for each fsync"
	}
	usual, _ := c.usual(misses)
	each := 1000 * c.value(pendingReads) / max(c.value(misses), 1)
	if c.hasCPU() && c.standsOut(pendingReads, 0.5) && usual.V >= c.value(misses)/clearly && each >= slowRead {
		return "has a slow disk, about " + millis(each) + " for each read"
	}
	return ""
}
