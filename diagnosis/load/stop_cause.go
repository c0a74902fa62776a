package load

import (
	"cmp"
	"fmt"
	"slices"

	"github.com/galeratop/galeratop/diagnosis/internal/network"
	"github.com/galeratop/galeratop/diagnosis/internal/proof"
	"github.com/galeratop/galeratop/diagnosis/internal/stalls"
	"github.com/galeratop/galeratop/diagnosis/internal/step"
	"github.com/galeratop/galeratop/diagnosis/rule"
	"github.com/galeratop/galeratop/internal/judge"
	"github.com/galeratop/galeratop/internal/stall"
	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/phrase"
	"github.com/galeratop/galeratop/threads"
)

// cause is why writes stand or are paused, in words and with its evidence.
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

// finding returns one that only tells of the cause.
func (c *cause) finding(title string) model.Finding {
	return model.Finding{
		Title: title, Nodes: c.nodes, Cause: c.id, Why: c.why, Advice: c.do, Evidence: c.evidence, Rivals: c.rivals,
		Thread: c.thread, Action: c.action,
	}
}

// describe words the first of some stalls, together with those of other nodes that have its cause.
func describe(v *rule.View, all ...*stall.Stall) *cause {
	first := all[0]
	alike := slices.DeleteFunc(slices.Clone(all), func(s *stall.Stall) bool { return s.Cause != first.Cause })
	switch first.Cause {
	case model.CauseVolume, model.CauseHook:
		return hostCause(alike)
	case model.CauseDiskFull:
		return diskCause(first.Node, first.Threads)
	case model.CauseLock:
		return lockCause(v, first.Node, &first.Lock)
	case model.CauseSchemaChange:
		return changeCause(changeOf(v, first))
	case model.CauseKeyless:
		return keylessCause(alike)
	case model.CauseDeadlock:
		return deadlockCause(v, alike)
	default:
		return writeSetCause(v, alike)
	}
}

// groupCauses lie between the nodes, or follow only from the stop itself.
var groupCauses = []func(*rule.View, *stop) *cause{
	badLink, unsteadyMember, silentMember, flowControlCause, lockedClients, pausedWriter,
}

func causesOf(v *rule.View, s *stop) (out []*cause) {
	for left := stalls.Where(v, func(one *stall.Stall) bool { return s.followsFrom(v, one) }); len(left) > 0; {
		told := left[0].Cause
		out = append(out, describe(v, left...))
		left = slices.DeleteFunc(left, func(one *stall.Stall) bool { return one.Cause == told })
	}
	for _, look := range groupCauses {
		if c := look(v, s); c != nil {
			out = append(out, c)
		}
	}
	slices.SortStableFunc(out, func(a, b *cause) int { return cmp.Compare(b.strength(), a.strength()) })
	return out
}

// followsFrom reports whether a stall can account for the stop: it is old enough, and reaches the waiting clients.
func (s *stop) followsFrom(v *rule.View, one *stall.Stall) bool {
	n, hasWaiters := one.Node, slices.Contains(s.nodes, one.Node)
	switch {
	case one.Wait.For > 0:
		return threads.StandsStill(n)
	case one.Lock.Change != nil: // a desynced node stops only its own clients
		return one.Lock.Change.Time*2 >= s.lasts && (n.Synced() || hasWaiters)
	case one.Cause == model.CauseLock:
		return hasWaiters || threads.AppliersHeld(n)
	case one.Cause == model.CauseSchemaChange:
		return changeOf(v, one).Age*2 >= s.lasts
	case !one.IsFinal() && pauses(v, n, standstill): // its bottleneck may have taken its place
		return stalls.Flow(v, n).Cause == one.Cause && one.Cause.Decided()
	}
	return one.Cause.Decided()
}

func (c *cause) strength() int {
	if c.waitIsSeen {
		return proof.Strength(c.id, nil, false)
	}
	return proof.Strength(c.id, c.rivals, false)
}

func changes(v *rule.View) []threads.SchemaChange { return threads.SchemaChanges(v.Snapshot) }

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

// lockedClients blames a lock that only clients wait for, on a node where nothing commits or applies that could hold it.
func lockedClients(v *rule.View, s *stop) *cause {
	n := s.longest.Node
	if n == nil || !threads.WaitsForLock(s.longest.Thread) || threads.Foremost(n) != nil || len(v.Select(backedUp)) > 0 {
		return nil
	}
	return lockCause(v, n, new(stall.LockOn(n, threads.LockOwner(n), nil)))
}

// pausedWriter blames the lock with which a node has desynced itself, where the server lists no locks.
func pausedWriter(v *rule.View, s *stop) *cause {
	n := s.nodes[0]
	if stalls.Look(v, n).Transfer() != nil || !pausedByLock(v, n) || !stalls.Look(v, n).DesyncedByItself() {
		return nil
	}
	c := lockCause(v, n, &stall.Lock{})
	c.text = "a backup or a global read lock has paused " + n.Name
	c.rivals = []model.Rival{rivalClient, rivalDisk}
	return c
}

// changeOf returns a stall's schema change, as it runs on all nodes.
func changeOf(v *rule.View, s *stall.Stall) *threads.SchemaChange {
	here := threads.Place{Node: s.Node, Thread: s.Threads[0]}
	all := rule.Once(v, changes)
	return &all[slices.IndexFunc(all, func(c threads.SchemaChange) bool { return slices.Contains(c.Runs, here) })]
}

func changeCause(c *threads.SchemaChange) *cause {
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

// unsteadyMember blames a node that drops in and out. While the group regroups, it looks like the writers' own fault.
func unsteadyMember(v *rule.View, _ *stop) *cause {
	n := stalls.Unsteady(v)
	if n == nil || slices.ContainsFunc(v.Select(backedUp), func(o *model.Node) bool { return o != n }) {
		return nil
	}
	return &cause{
		id: model.CauseSilent, nodes: []string{n.ID}, text: n.Name + " drops in and out; the cluster may wait for it",
		why:      "Each time that a member is late, leaves or rejoins, no node commits until the group has settled.",
		do:       step.Harmless("Look at the host of " + n.Name + ": CPU, swap and its network link."),
		rivals:   []model.Rival{rule.LacksCPU(n.Name), {Cause: "its link fails", Check: "ping shows that"}},
		evidence: []model.Evidence{rule.Reported(n, "connection", string(n.Link))},
	}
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
	switch f := v.Flow; {
	case f == nil || f.Paused.V < standstill:
		return nil
	case len(f.Brakes()) > 0:
		return pauseCause(v)
	case len(v.Select(backedUp)) > 0: // it has asked, and its status is stuck too
		return nil
	}
	return unaskedPause(v)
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
