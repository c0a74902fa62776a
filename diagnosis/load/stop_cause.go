package load

import (
	"fmt"
	"slices"
	"time"

	"github.com/galeratop/galeratop/diagnosis/internal/network"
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
	if first.Sign != stall.OnNode {
		return describeSign(v, first)
	}
	alike := slices.DeleteFunc(slices.Clone(all), func(s *stall.Stall) bool { return !isAlike(s, first) })
	switch first.Cause {
	case model.CauseVolume, model.CauseHook:
		return hostCause(alike)
	case model.CauseDiskFull:
		return diskCause(first.Node, first.Threads)
	case model.CauseLock:
		return lockCause(v, first.Node, &first.Lock)
	case model.CauseSchemaChange:
		return changeCause(stalls.ChangeOf(v, first))
	case model.CauseKeyless:
		return keylessCause(alike)
	case model.CauseDeadlock:
		return deadlockCause(v, alike)
	default:
		return writeSetCause(v, alike)
	}
}

func isAlike(a, b *stall.Stall) bool { return a.Cause == b.Cause && a.Sign == b.Sign }

// describeSign words what only the whole group shows.
func describeSign(v *rule.View, s *stall.Stall) *cause {
	switch s.Sign {
	case stall.BadLink:
		return linkCause(v)
	case stall.DropsOut:
		return unsteadyCause(s.Node)
	case stall.NoAnswer:
		return silentCause(v, s.Node)
	case stall.Regroups:
		return regroupCause(s.Node)
	case stall.AsksForPause:
		return pauseCause(v)
	case stall.UnaskedPause:
		return unaskedPause(v)
	default:
		c := lockCause(v, s.Node, &s.Lock)
		c.text = "a backup or a global read lock has paused " + s.Node.Name
		c.rivals = []model.Rival{rivalClient, rivalDisk}
		return c
	}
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
		left := time.Duration(float64(c.Age) * (100 - done.V) / done.V)
		out.do[1].Text = "At its speed so far, its present stage takes about " +
			phrase.Span(max(left, time.Second)) + " more."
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

func unsteadyCause(n *model.Node) *cause {
	return &cause{
		id: model.CauseSilent, nodes: []string{n.ID},
		text:     n.Name + " answers only now and then; the cluster may wait for it",
		why:      "Each time that a member is late, leaves or rejoins, no node commits until the group has settled.",
		do:       step.Harmless("Look at the host of " + n.Name + ": CPU, swap and its network link."),
		rivals:   []model.Rival{rule.LacksCPU(n.Name), {Cause: "its link fails", Check: "ping shows that"}},
		evidence: []model.Evidence{rule.Reported(n, "connection", string(n.Link))},
	}
}

func regroupCause(n *model.Node) *cause {
	return &cause{
		id: model.CauseSilent, nodes: []string{n.ID},
		text: "the membership is changing, probably because " + n.Name + " leaves or joins",
		why:  "No node commits until all members have agreed on the new membership. That can take some seconds.",
		do: step.Harmless("Wait a few seconds: the group settles by itself (evs.install_timeout).",
			"If this repeats, check the host of "+n.Name+" and the network to it."),
		rivals:   []model.Rival{{Cause: "another member comes or goes", Check: "the error logs name it"}},
		evidence: []model.Evidence{rule.Reported(n, "connection", string(n.Link))},
	}
}

func silentCause(v *rule.View, n *model.Node) *cause {
	return &cause{
		id: model.CauseSilent, nodes: []string{n.ID},
		text: judge.Absence(v.Snapshot, []*model.Node{n}) + "; the cluster may wait for it",
		rivals: []model.Rival{
			{Cause: n.Name + " is down or cut off", Check: "the group drops it within seconds, and writes go on"},
			{Cause: n.Name + " runs, but applies nothing", Check: "it stays a member, and flow control pauses the writers"},
		},
		why: "A write-set counts only when all members have it. The group expels a silent member after a few seconds " +
			"(evs.suspect_timeout, evs.inactive_timeout), and writes resume.",
		do: step.Harmless(
			"Wait a few seconds: the group continues without "+n.Name+" on its own if the others have quorum.",
			"Check the host of "+n.Name+" and the network to it.",
		),
		evidence: []model.Evidence{rule.Reported(n, "connection", string(n.Link))},
	}
}

func linkCause(v *rule.View) *cause {
	b := network.Troubled(v)
	fault, clause := b.Fault(v)
	return &cause{
		id: model.CauseNetwork, text: clause, nodes: b.Nodes, why: fault.Why, evidence: b.Evidence,
		do: []step.Step{{Text: fault.Do}},
	}
}
