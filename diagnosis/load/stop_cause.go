package load

import (
	"cmp"
	"fmt"
	"slices"

	"github.com/galeratop/galeratop/diagnosis/internal/network"
	"github.com/galeratop/galeratop/diagnosis/internal/proof"
	"github.com/galeratop/galeratop/diagnosis/internal/step"
	"github.com/galeratop/galeratop/diagnosis/rule"
	"github.com/galeratop/galeratop/internal/judge"
	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/phrase"
	"github.com/galeratop/galeratop/threads"
)

// cause is a cause of a write stop, with its evidence.
type cause struct {
	id       model.Cause
	text     string   // follows "No writes for 12s" in the title
	nodes    []string // IDs, main suspect first
	why      string
	do       []step.Step
	evidence []model.Evidence
	rivals   []model.Rival // if the evidence does not show it
	// thread is the lock holder, whose kill unblocks the writers. It is set only if the server identifies it.
	thread uint64
	action string
	// waitIsSeen is true if the threads show the cause, so that rivals are only about who is behind it.
	waitIsSeen bool
}

// stopCauses has the order of causes of one grade: reported thread states come before inferences.
var stopCauses = []func(*rule.View, *stop) *cause{
	waitsOnHost, fullDisk, heldLock, runningChange, keylessTable, largeWriteSet, badLink, silentMember,
	applierDeadlock, flowControlCause, lockedClients, pausedWriter,
}

func causesOf(v *rule.View, s *stop) []*cause {
	var out []*cause
	for _, look := range stopCauses {
		if c := look(v, s); c != nil {
			out = append(out, c)
		}
	}
	slices.SortStableFunc(out, func(a, b *cause) int { return cmp.Compare(b.strength(), a.strength()) })
	return out
}

func (c *cause) strength() int {
	if c.waitIsSeen {
		return proof.Strength(c.id, nil, false)
	}
	return proof.Strength(c.id, c.rivals, false)
}

func changes(v *rule.View) []threads.SchemaChange { return threads.SchemaChanges(v.Snapshot) }

func spaceWaiters(n *model.Node) []*model.Process {
	var out []*model.Process
	if n.Sample == nil {
		return nil
	}
	for i := range n.Sample.Processes.Rows {
		if p := &n.Sample.Processes.Rows[i]; waitsForSpace(p) {
			out = append(out, p)
		}
	}
	return out
}

func fullDisk(v *rule.View, _ *stop) *cause {
	for _, n := range v.Nodes {
		if !n.Up() {
			continue
		}
		if threads := spaceWaiters(n); len(threads) > 0 {
			return diskCause(n, threads)
		}
	}
	return nil
}

func diskCause(n *model.Node, threads []*model.Process) *cause {
	c := &cause{
		id: model.CauseDiskFull, text: "the disk of " + n.Name + " is full", nodes: []string{n.ID},
		why: "Its threads wait for space, appliers included, and once its receive queue is full, flow control pauses every writer in the group.",
		do: []step.Step{
			step.Local(step.On(model.EffectRemove,
				"Free some MB on "+n.Name+" outside the server first: old logs, temporary files, "+
					"or a larger file system. While the disk is full, PURGE BINARY LOGS waits for space too.", n.ID)),
			step.Local(step.On(model.EffectRemove,
				"Once it runs again, purge old binary logs with PURGE BINARY LOGS on that node.", n.ID)),
			{Text: "Then wait: the server retries once a minute and resumes on its own."},
			step.Cure(model.EffectStop,
				"If that takes too long, stop "+n.Name+": writes resume as soon as it has left the group. "+
					"The server itself may end only once there is space.", n.ID),
		},
	}
	for _, p := range threads[:min(len(threads), 3)] {
		c.evidence = append(c.evidence, rule.Reported(n, "waiting for space", rule.DraftThread(p)))
	}
	c.evidence = append(c.evidence, diskEvidence(n)...)
	if d := fullest(n); d != nil {
		c.text = fmt.Sprintf("the disk of %s is full, %s left for %s", n.Name, phrase.Bytes(d.Available), d.Holds)
	}
	return c
}

func heldLock(v *rule.View, s *stop) *cause {
	for _, n := range v.Nodes {
		if !n.Up() {
			continue
		}
		// Commits that a backup blocks show no state of waiting for a lock.
		locked := threads.Held(n) || readLockOwner(v, n) != nil
		held := locked && (slices.Contains(s.nodes, n) || threads.AppliersHeld(n))
		own := threads.BlockedChange(v.Snapshot, n)
		// A desynced node stops only its own clients.
		ownStops := own != nil && own.Time*2 >= s.lasts && (n.Synced() || slices.Contains(s.nodes, n))
		if !held && !ownStops {
			continue
		}
		if t := servesJoiner(v, n); t != nil && threads.HeldGlobally(n) {
			return lockedDonor(v, t, n)
		}
		if held {
			return lockCause(v, n, threads.LockOwner(n), nil)
		}
		return lockCause(v, n, threads.ChangeOwner(n, own), own)
	}
	return nil
}

// lockedClients blames a lock that only clients wait for, on a node where nothing commits or applies that could hold it.
func lockedClients(v *rule.View, s *stop) *cause {
	n := s.longest.Node
	if n == nil || !threads.WaitsForLock(s.longest.Thread) || threads.Foremost(n) != nil || len(v.Select(backedUp)) > 0 {
		return nil
	}
	return lockCause(v, n, threads.LockOwner(n), nil)
}

// pausedWriter blames the lock with which a node has desynced itself, where the server lists no locks.
func pausedWriter(v *rule.View, s *stop) *cause {
	n := s.nodes[0]
	if servesJoiner(v, n) != nil || !pausedByLock(v, n) || !desyncedByItself(v, n) {
		return nil
	}
	c := lockCause(v, n, nil, nil)
	c.text = "a backup or a global read lock has paused " + n.Name
	c.rivals = []model.Rival{rivalClient, rivalDisk}
	return c
}

// lockCause blames a lock on a node, and names the schema changes that wait there: all, or only the given one.
func lockCause(v *rule.View, n *model.Node, holder *threads.Owner, only *model.Process) *cause {
	what, c := "the writes", &cause{id: model.CauseLock, nodes: []string{n.ID}}
	for _, change := range rule.Once(v, changes) {
		for _, at := range change.Blocked {
			if at.Node == n && (only == nil || at.Thread == only) {
				what, c.waitIsSeen = change.What, true
				c.evidence = append(c.evidence, rule.Reported(n, "the schema change", rule.DraftThread(at.Thread)))
			}
		}
	}
	blameLockHolder(c, n, holder, what)
	c.do = append(step.CancelFlush(n), c.do...)
	if ddl := changesAlone(v, n); ddl != nil && isRSU(v, n, ddl) {
		c.why, c.rivals = runsAlone(n), nil // whoever holds the lock, cancelling ends the stop
		c.do = append(slices.DeleteFunc(c.do, sparesWaiters), step.Local(step.Kill(n.ID, ddl.ID, cancelAdvice)))
	}
	return c
}

// lockedDonor blames the lock that an SST takes on its donor.
func lockedDonor(v *rule.View, t *model.Transfer, n *model.Node) *cause {
	return &cause{
		id: model.CauseLock, text: n.Name + " blocks writes while it sends " + t.Joiner + " its data", nodes: []string{n.ID},
		why: "Its state transfer method locks the donor until all files are copied.",
		do: step.Harmless(
			whileLocked(v, t, "Send writes to another node until the transfer is complete."),
			"Use mariabackup or xtrabackup for the next transfer: they lock the donor only briefly.",
		),
		evidence: []model.Evidence{rule.Reported(n, "wsrep_local_state_comment", n.Status().StateComment)},
	}
}

func runningChange(v *rule.View, s *stop) *cause {
	for _, c := range rule.Once(v, changes) {
		if len(c.Runs) == 0 || c.Age*2 < s.lasts {
			continue
		}
		out := &cause{
			id: model.CauseSchemaChange, text: c.Draft(),
			why: "A schema change runs on all nodes at the same point in the write-set order, " +
				"and no node commits anything after it until it is done.",
			do: step.Harmless(
				"Let it finish if the writers can wait: killing it on one node leaves the nodes different.",
				"Check its progress to estimate the wait. It takes as long as copying the table.",
				"Run the next one with an online schema change tool or node by node, off-peak.",
			),
		}
		if done := c.Progress(); done.Known {
			out.text += fmt.Sprintf(", %.0f%%", done.V)
		}
		for _, at := range c.Runs {
			value := rule.DraftThread(at.Thread)
			if at.Thread.Progress.V > 0 {
				value = fmt.Sprintf("%.0f%% done, %s", at.Thread.Progress.V, value)
			}
			out.nodes = append(out.nodes, at.Node.ID)
			out.evidence = append(out.evidence, rule.Reported(at.Node, "the schema change", value))
		}
		return out
	}
	return nil
}

// silentMember blames an unreachable member: no write-set is ordered until it answers or is evicted.
// A node that has write-sets to apply does not wait for that: they are ordered. Its list of members may be out of date.
func silentMember(v *rule.View, _ *stop) *cause {
	if len(v.Select(backedUp)) > 0 {
		return nil
	}
	for _, n := range v.Nodes {
		if n.Up() || !n.Listed || n.Link == model.LinkConnecting {
			continue
		}
		return &cause{
			id: model.CauseSilent, nodes: []string{n.ID},
			text: judge.Absence(v.Snapshot, []*model.Node{n}) + "; the cluster may wait for it",
			rivals: []model.Rival{
				{Cause: n.Name + " is down or cut off", Check: "the group drops it within seconds, and writes go on"},
				{Cause: n.Name + " runs, but applies nothing", Check: "it stays a member, and flow control pauses the writers"},
			},
			why: "A write-set counts only when all members have it. The group expels a silent member after a few seconds (evs.suspect_timeout, evs.inactive_timeout), and writes resume.",
			do: step.Harmless(
				"Wait a few seconds: the group continues without "+n.Name+" on its own if the others have quorum.",
				"Check the host of "+n.Name+" and the network to it.",
			),
			evidence: []model.Evidence{rule.Reported(n, "connection", string(n.Link))},
		}
	}
	return nil
}

// flowControlCause blames flow control, as the last resort.
func flowControlCause(v *rule.View, _ *stop) *cause {
	f := v.Flow
	if f == nil || f.Paused.V < standstill {
		return nil
	}
	found := findUnattributedPause(v)
	if brakes := f.Brakes(); len(brakes) > 0 {
		found = flowControl(v, func(float64) model.Level { return model.LevelCritical })
	}
	if len(found) == 0 {
		return nil
	}
	b := &found[0]
	c := &cause{
		text:  "flow control pauses the writers, but no reachable node asks for it",
		nodes: b.Nodes, why: b.Why, do: step.Of(b), evidence: b.Evidence, action: b.Action, id: b.Cause,
		rivals: b.Rivals,
	}
	if brakes := f.Brakes(); len(brakes) > 0 {
		c.text = draftReason(v, &brakes[0], v.Node(brakes[0].ID))
	} else if len(v.Select(backedUp)) > 0 { // it has asked, and its status is stuck too
		return nil
	}
	return c
}

// badLink is a cause because a write-set is ordered only once all members have it.
func badLink(v *rule.View, _ *stop) *cause {
	b := network.Troubled(v)
	if b == nil {
		return nil
	}
	fault, clause := b.Fault(v)
	return &cause{
		id: model.CauseNetwork, text: clause, nodes: b.Nodes, why: fault.Why, evidence: b.Evidence,
		do: []step.Step{{Text: fault.Do}},
	}
}
