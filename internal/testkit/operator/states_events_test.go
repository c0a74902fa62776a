package operator

import (
	"slices"
	"strings"
	"time"
)

// event is one ordinary thing that happens to a cluster of three. A history is a sequence of them.
type event struct {
	kind eventKind
	node string // "" if it concerns all
}

type eventKind string

const (
	writes    eventKind = "write"     // clients write to the node's Primary Component
	cut       eventKind = "cut"       // the node loses its links to the others
	heal      eventKind = "heal"      // all links work again
	bootstrap eventKind = "bootstrap" // pc.bootstrap on a non-Primary node, which then takes writes
	alone     eventKind = "alone"     // the node is started as a cluster of its own, and takes writes
	restore   eventKind = "restore"   // a backup from before the history replaces the node's data
	sst       eventKind = "sst"       // the node is started without grastate.dat
	start     eventKind = "start"     // an IST, an SST, a failed start or a wait, as Galera sees fit
	stop      eventKind = "stop"      // a clean stop
	crash     eventKind = "crash"     // of one node, or of all at once
	boot      eventKind = "boot"      // all hosts boot, and start their servers
	wipe      eventKind = "wipe"      // the stopped node gets a new, empty disk
	garbd     eventKind = "garbd"     // the cluster has an arbitrator too; only as the first event
	rsync     eventKind = "rsync"     // all nodes have that SST method; only as the first event
	flush     eventKind = "flush"     // a clean stop that takes minutes; only as the last event
	// declared makes the node serve after a person has declared the others dead. They were only cut off, and have served
	// all along.
	declared eventKind = "declared"
	hold     eventKind = "hold"   // a person keeps the node in recover, and leaves as soon as a stopped node is held
	choose   eventKind = "choose" // the same, but as soon as any node is held
)

func (e event) String() string { return strings.TrimSpace(string(e.kind) + " " + e.node) }

type story []event

func (h story) String() string {
	words := make([]string, len(h))
	for i, e := range h {
		words[i] = e.String()
	}
	return strings.Join(words, ", ")
}

func parseHistory(text string) (h story) {
	for words := range strings.SplitSeq(text, ", ") {
		kind, node, _ := strings.Cut(words, " ")
		h = append(h, event{eventKind(kind), node})
	}
	return h
}

func (h story) has(kind eventKind) bool {
	return slices.ContainsFunc(h, func(e event) bool { return e.kind == kind })
}

func (h story) hasChoice() bool { return h.has(hold) || h.has(choose) }

// machines are three hosts, simulated or real.
type machines interface {
	// run runs a command as root, and returns what it printed; "" if it has failed.
	run(node string, argv ...string) string
	dataDir(node string) string
	// status returns the wsrep status of a server; nil if it does not answer.
	status(node string) map[string]string
	// do stages the events that take more than a command.
	do(e event)
	backUp(node string)
	// settle waits until the servers have reacted to the last event. That takes at most the given time.
	settle(limit time.Duration)
}

// How long Galera takes to react.
const (
	regroupTime  = 9 * time.Second  // until a member that is gone has been dropped
	giveUpTime   = 36 * time.Second // until a start that finds no cluster has failed
	backupFolder = "/var/backup"
)

// stageHistory plays a history on a healthy cluster.
func stageHistory(m machines, h story) {
	for _, node := range threeNodes {
		if slices.Contains(h, event{restore, node}) {
			m.backUp(node)
		}
	}
	m.do(event{writes, threeNodes[0]})
	for _, e := range h {
		stageEvent(m, e)
	}
}

func stageEvent(m machines, e event) {
	if slices.Contains([]eventKind{stop, flush, alone, restore, sst}, e.kind) {
		m.run(e.node, "systemctl", "stop", "mariadb")
	}
	limit := regroupTime
	switch grastate := m.dataDir(e.node) + "/grastate.dat"; e.kind {
	case stop:
	case boot:
		for _, node := range threeNodes {
			m.run(node, "systemctl", "start", "--no-block", "mariadb")
		}
		limit = giveUpTime
	case wipe:
		for name := range strings.FieldsSeq(m.run(e.node, "ls", "-1A", m.dataDir(e.node))) {
			m.run(e.node, "rm", "-r", m.dataDir(e.node)+"/"+name)
		}
	case alone:
		m.run(e.node, "sed", "-i", "s/^safe_to_bootstrap:.*/safe_to_bootstrap: 1/", grastate)
		m.run(e.node, "galera_new_cluster")
	case sst:
		m.run(e.node, "rm", "-f", grastate)
		// mariabackup leaves this file on the joiner.
		m.run(e.node, "touch", m.dataDir(e.node)+"/mariadb_backup_info")
		fallthrough
	case start:
		m.run(e.node, "systemctl", "start", "--no-block", "mariadb")
		limit = giveUpTime
	default:
		m.do(e)
	}
	m.settle(limit)
	if e.kind == alone || e.kind == bootstrap {
		m.do(event{writes, e.node})
	}
}

// awaitStarts waits for the group to react, and then for as long as a server is starting, up to a limit.
func awaitStarts(m machines, limit time.Duration) {
	starts := func(node string) bool {
		return strings.Contains(m.run(node, "systemctl", "show", "mariadb"), "ActiveState=activating")
	}
	end := time.Now().Add(limit)
	for pause(regroupTime); time.Now().Before(end) && slices.ContainsFunc(threeNodes, starts); {
		pause(3 * time.Second)
	}
}

// nextEvents returns all that can happen in a state.
func nextEvents(s *state) (all []event) {
	if s.history.has(flush) {
		return nil
	}
	for i, node := range threeNodes {
		n, add := &s.nodes[i], func(possible bool, kinds ...eventKind) {
			for _, kind := range kinds {
				if possible {
					all = append(all, event{kind, node})
				}
			}
		}
		add(n.server == primary, writes)
		add(n.server == nonPrimary, bootstrap)
		add(n.server != stopped, stop, crash, flush)
		add(n.server != stopped && !s.partitioned(), cut)
		add(n.server == stopped && !n.held, start)
		add(n.server == stopped && !n.restored && !s.history.has(wipe), wipe)
		add(!n.held, alone)
		add(!n.held && !n.cut && s.servesWithout(i), sst)
		add(!s.history.has(restore), restore)
		add(len(s.history) == 0, declared)
		add(!s.history.hasChoice() && !s.partitioned() && s.contested(), hold, choose)
	}
	if len(s.history) == 0 {
		all = append(all, event{kind: garbd}, event{kind: rsync})
	}
	if s.partitioned() {
		all = append(all, event{kind: heal})
	}
	if slices.ContainsFunc(s.nodes[:], func(n nodeState) bool { return n.server != stopped }) {
		return append(all, event{kind: crash})
	}
	return append(all, event{kind: boot})
}
