package load

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/galeratop/galeratop/internal/humanize"
	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/model/diagnosis/rule"
	"github.com/galeratop/galeratop/model/diagnosis/step"
	"github.com/galeratop/galeratop/model/galera"
	"github.com/galeratop/galeratop/model/judge"
	"github.com/galeratop/galeratop/model/stall"
	"github.com/galeratop/galeratop/model/threads"
)

// stuckFor returns how long the seqno has been unchanged.
func stuckFor(points []galera.QueuePoint) time.Duration {
	if len(points) == 0 {
		return 0
	}
	last := points[len(points)-1]
	var d time.Duration
	for i := len(points) - 2; i >= 0 && points[i].Applied == last.Applied; i-- {
		d = last.At.Sub(points[i].At)
	}
	return d
}

// undisturbed reports whether the group is complete and stable. A view change or a lost member stalls everything for
// seconds.
func undisturbed(v *rule.View, n *model.Node) bool {
	evs := n.Status().EVSState
	if evs != "" && !strings.EqualFold(evs, "OPERATIONAL") {
		return false
	}
	return !slices.ContainsFunc(v.Nodes, judge.IsUnreadMember) && v.Settled(5)
}

// certificationHung finds nodes whose clients all wait for certification while
// the seqno stands still, without flow control or a schema change to explain it.
func certificationHung(v *rule.View) []model.Finding {
	const crowd = 3
	var out []model.Finding
	for _, n := range v.Nodes {
		if !n.Synced() || n.Rates.Paused.V >= HeavyPauses || !undisturbed(v, n) {
			continue
		}
		if stuckFor(v.Past.Node(n.ID).Queue) < hungAfter || explained(v, n) {
			continue
		}
		var longest *model.Process
		waiting := 0
		for i := range n.Sample.Processes.Rows {
			p := &n.Sample.Processes.Rows[i]
			if threads.Certifies(p) && p.Time >= 5*time.Second {
				waiting++
				longest = threads.Longer(longest, p)
			}
		}
		if waiting < crowd {
			continue
		}
		out = append(out, unlessDisk(n, model.Finding{
			About: n.ID, Nodes: []string{n.ID}, Action: rule.Drain(n),
			Title: fmt.Sprintf("%s hangs: %s wait for certification and its seqno is stuck", n.Name,
				humanize.Count(waiting, "writer")),
			Why: "The node neither certifies nor applies, though it reports Synced. It will not recover on its own, " +
				"and its clients wait without an error.",
			Advice: []step.Step{
				{Text: v.TakeOut(n) + ", so that no more clients hang."},
				{Text: "If you can, take a stack dump of the server process first: " +
					"without one the cause will stay unknown."},
				step.On(model.EffectRestart,
					"Restart only this node, and only while the others keep quorum without it.", n.ID),
			},
			Evidence: []model.Evidence{
				rule.Reported(n, "wsrep_last_committed",
					n.Status().LastCommitted.Text()+" for "+humanize.Span(stuckFor(v.Past.Node(n.ID).Queue))),
				rule.Reported(n, "longest wait", rule.DraftThread(longest)),
			},
		}))
	}
	return out
}

// unlessDisk makes it a guess that a node hangs, if a commit there may wait for the disk.
func unlessDisk(n *model.Node, f model.Finding) model.Finding {
	if !stall.CommitMayWaitForDisk(n, 0) {
		return f
	}
	f.Title = n.Name + " commits nothing: it may wait for its disk, or hang"
	f.Why = "Its clients wait without an error, though it reports Synced."
	f.Rivals = []model.Rival{rivalDisk, {Cause: "the server hangs", Check: "the disk is idle. Save a stack dump"}}
	return f
}

// zombies finds nodes that report Synced and an empty queue but no longer receive the group's write-sets.
func zombies(v *rule.View) []model.Finding {
	const behind = 20 // write-sets; with a stuck seqno, more than sampling skew explains
	head := galera.MostAdvanced(v.Snapshot)
	var out []model.Finding
	for _, n := range v.Nodes {
		st := n.Status()
		past := v.Past.Node(n.ID).Queue
		if !n.Synced() || n == head || !sameGroup(v, head, n) || !undisturbed(v, n) || explained(v, n) ||
			st.RecvQueue.Or(1) > 0 || !st.LastCommitted.Known {
			continue
		}
		missed := head.Status().LastCommitted.V - st.LastCommitted.V
		if missed < behind || stuckFor(past) < hungAfter || !seqnoAdvances(v.Past.Node(head.ID).Queue) ||
			head.Status().LastCommitted.V-past[len(past)-1].Applied < behind {
			continue
		}
		out = append(out, model.Finding{
			About: n.ID, Nodes: []string{n.ID, head.ID}, Action: rule.Drain(n),
			Title: fmt.Sprintf("%s says Synced but has applied nothing for %s: it lacks %d write-sets", n.Name,
				humanize.Span(stuckFor(past)), missed),
			Why: "Its readers see stale data and its writers fail, while load balancers consider it healthy.",
			Advice: []step.Step{
				{Text: v.TakeOut(n) + "."},
				step.On(model.EffectRestart,
					"Read its error log, then restart only this node while the others keep quorum without it.", n.ID),
			},
			Evidence: []model.Evidence{
				rule.Reported(n, "wsrep_last_committed", st.LastCommitted.Text()+" for "+humanize.Span(stuckFor(past))),
				rule.Reported(head, "wsrep_last_committed", head.Status().LastCommitted.Text()),
				rule.Reported(n, "wsrep_local_recv_queue", st.RecvQueue.Text()),
			},
		})
	}
	return out
}

// sameGroup reports whether two nodes are in one component.
func sameGroup(v *rule.View, a, b *model.Node) bool {
	return slices.ContainsFunc(v.Components, func(c model.Component) bool {
		return slices.Contains(c.Nodes, a.ID) && slices.Contains(c.Nodes, b.ID)
	})
}
