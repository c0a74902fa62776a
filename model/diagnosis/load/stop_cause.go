package load

import (
	"fmt"
	"slices"
	"time"

	"github.com/galeratop/galeratop/internal/humanize"
	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/model/diagnosis/groupstall"
	"github.com/galeratop/galeratop/model/diagnosis/lockholder"
	"github.com/galeratop/galeratop/model/diagnosis/rule"
	"github.com/galeratop/galeratop/model/diagnosis/step"
	"github.com/galeratop/galeratop/model/judge"
	"github.com/galeratop/galeratop/model/stall"
	"github.com/galeratop/galeratop/model/threads"
)

// titled returns the finding of a cause under a title of its own.
func titled(cause *model.Finding, title string) model.Finding {
	f := *cause
	f.Title = title
	return f
}

// describe words the first of some stalls, together with those of other nodes that have its cause.
func describe(v *rule.View, all ...*stall.Stall) *model.Finding {
	first := all[0]
	if first.Sign != stall.OnNode {
		return describeSign(v, first)
	}
	alike := slices.DeleteFunc(slices.Clone(all), func(s *stall.Stall) bool { return !isAlike(s, first) })
	switch first.Cause {
	case model.CauseVolume, model.CauseHook:
		return hostCause(alike)
	case model.CauseDiskFull:
		return diskCause(v, first.Node, first.Threads)
	case model.CauseRollback:
		return rollbackCause(v, first)
	case model.CauseLock:
		return lockCause(v, first.Node, &first.Lock)
	case model.CauseSchemaChange:
		return changeCause(groupstall.ChangeOf(v, first))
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
func describeSign(v *rule.View, s *stall.Stall) *model.Finding {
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
		if s.Lock.Likely == nil {
			c.Title = "a backup or a global read lock has paused " + s.Node.Name
		}
		c.Rivals = []model.Rival{lockholder.RivalClient, rivalDisk}
		return c
	}
}

func makeRoom(n *model.Node) []step.Step {
	remove := func(text string) step.Step { return step.Local(step.On(model.EffectRemove, text, n.ID)) }
	first := "Free some MB on " + n.Name + " outside the server first: old logs, temporary files, or a larger file system."
	if !rule.MayHaveBinaryLogs(n) {
		return []step.Step{remove(first)}
	}
	return []step.Step{
		remove(first + " While the disk is full, PURGE BINARY LOGS waits for space too."),
		remove("Once it runs again, purge old binary logs with PURGE BINARY LOGS on that node."),
	}
}

func diskCause(v *rule.View, n *model.Node, threads []*model.Process) *model.Finding {
	c := &model.Finding{
		Cause: model.CauseDiskFull, Title: "the disk of " + n.Name + " is full", Nodes: []string{n.ID},
		Why: "Its threads wait for space, appliers included, and once its receive queue is full, flow control pauses " +
			"every writer in the group.",
		Advice: []step.Step{
			{Text: "Then wait: the server retries once a minute and resumes on its own."},
			step.Cure(model.EffectStop,
				"If that takes too long, stop "+n.Name+": writes resume as soon as it has left the group. "+
					"The server itself may end only once there is space.", n.ID),
		},
	}
	_, logs := rule.TraceSpace(n, largestFiles(n))
	c.Advice = slices.Concat(step.Harmless(logs...), makeRoom(n), c.Advice)
	for _, p := range threads[:min(len(threads), 3)] {
		c.Evidence = append(c.Evidence, rule.Reported(n, "waiting for space", rule.DraftThread(p)))
	}
	c.Evidence = append(c.Evidence, diskEvidence(n)...)
	if d := fullest(n); d != nil {
		c.Title = fmt.Sprintf("the disk of %s is full, %s left for %s", n.Name, humanize.Bytes(d.Available), d.Holds)
	}
	if groupstall.Pauses(v, n, groupstall.Standstill) { // the advice has the price already
		c.Action = model.Evict
	}
	return c
}

func changeCause(c *threads.SchemaChange) *model.Finding {
	out := &model.Finding{
		Cause: model.CauseSchemaChange, Title: c.Draft(),
		Why: "A schema change runs on all nodes at the same point in the write-set order, " +
			"and no node commits anything after it until it is done.",
		Advice: step.Harmless(
			"Let it finish if the writers can wait: killing it on one node leaves the nodes different.",
			"Check its progress to estimate the wait. It takes as long as copying the table.",
			"Run the next one with an online schema change tool or node by node, off-peak.",
		),
	}
	if done := c.Progress(); done.Known {
		out.Title += fmt.Sprintf(", %.0f%%", done.V)
		left := time.Duration(float64(c.Age) * (100 - done.V) / done.V)
		out.Advice[1].Text = "At its speed so far, its present stage takes about " +
			humanize.Span(max(left, time.Second)) + " more."
	}
	for _, at := range c.Runs {
		value := rule.DraftThread(at.Thread)
		if at.Thread.Progress.V > 0 {
			value = fmt.Sprintf("%.0f%% done, %s", at.Thread.Progress.V, value)
		}
		out.Nodes = append(out.Nodes, at.Node.ID)
		out.Evidence = append(out.Evidence, rule.Reported(at.Node, "the schema change", value))
	}
	return out
}

func unsteadyCause(n *model.Node) *model.Finding {
	return &model.Finding{
		Cause: model.CauseSilent, Nodes: []string{n.ID},
		Title:    n.Name + " answers only now and then; the cluster may wait for it",
		Why:      "Each time that a member is late, leaves or rejoins, no node commits until the group has settled.",
		Advice:   step.Harmless("Look at the host of " + n.Name + ": CPU, swap and its network link."),
		Rivals:   []model.Rival{rule.LacksCPU(n.Name), {Cause: "its link fails", Check: "ping shows that"}},
		Evidence: []model.Evidence{rule.Reported(n, "connection", string(n.Link))},
	}
}

func regroupCause(n *model.Node) *model.Finding {
	return &model.Finding{
		Cause: model.CauseSilent, Nodes: []string{n.ID},
		Title: "the membership is changing, probably because " + n.Name + " leaves or joins",
		Why:   "No node commits until all members have agreed on the new membership. That can take some seconds.",
		Advice: step.Harmless("Wait a few seconds: the group settles by itself (evs.install_timeout).",
			"If this repeats, check the host of "+n.Name+" and the network to it."),
		Rivals:   []model.Rival{{Cause: "another member comes or goes", Check: "the error logs name it"}},
		Evidence: []model.Evidence{rule.Reported(n, "connection", string(n.Link))},
	}
}

func silentCause(v *rule.View, n *model.Node) *model.Finding {
	return &model.Finding{
		Cause: model.CauseSilent, Nodes: []string{n.ID},
		Title: judge.Absence(v.Snapshot, []*model.Node{n}) + "; the cluster may wait for it",
		Rivals: []model.Rival{
			{Cause: n.Name + " is down or cut off", Check: "the group drops it within seconds, and writes go on"},
			{Cause: n.Name + " runs, but applies nothing", Check: "it stays a member, and flow control pauses the writers"},
		},
		Why: "A write-set counts only when all members have it. The group expels a silent member after a few seconds " +
			"(evs.suspect_timeout, evs.inactive_timeout), and writes resume.",
		Advice: step.Harmless(
			"Wait a few seconds: the group continues without "+n.Name+" on its own if the others have quorum.",
			"Check the host of "+n.Name+" and the network to it.",
		),
		Evidence: []model.Evidence{rule.Reported(n, "connection", string(n.Link))},
	}
}

func linkCause(v *rule.View) *model.Finding {
	b := v.NetworkTroubled()
	fault, clause := b.Fault(v)
	return &model.Finding{
		Cause: model.CauseNetwork, Title: clause, Nodes: b.Nodes, Why: fault.Why, Evidence: b.Evidence,
		Advice: []step.Step{{Text: fault.Do}},
	}
}
