package diagnosis

import (
	"slices"
	"time"

	"github.com/galeratop/galeratop/internal/humanize"
	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/model/judge"
)

// atLeastTheState raises a mild verdict while a member is out of service. The finding about that takes some snapshots
// to confirm, and meanwhile a notice about something else must not make the cluster look better than it would without.
func atLeastTheState(s *model.Snapshot, h model.Headline) model.Headline {
	if h.Level >= model.LevelWarning || !slices.ContainsFunc(s.Members().Nodes, func(n *model.Node) bool { return outOfService(s, n) }) {
		return h
	}
	state := headline(s)
	if state.Level < model.LevelWarning {
		return h
	}
	return model.Headline{Level: model.LevelWarning, Text: state.Text + "; " + h.Text}
}

// outOfService reports whether a node is silent or outside the Primary Component. The steps of a join are not, and
// neither is what an operator has acknowledged.
func outOfService(s *model.Snapshot, n *model.Node) bool {
	acknowledged := func(f model.Finding) bool { return !f.Acknowledged.IsZero() && slices.Contains(f.Nodes, n.ID) }
	if slices.ContainsFunc(s.Findings, acknowledged) {
		return false
	}
	if n.Synced() {
		return judge.IsUnawares(n)
	}
	if !n.Up() {
		return !n.Connecting() && !n.Defunct() && !AwaitsData(s, n)
	}
	switch status := n.Status(); status.State() {
	case model.StateJoining:
		return false
	case model.StateJoined, model.StateDonor:
		return !status.InPrimary()
	default:
		return !s.RolePending(n)
	}
}

// AwaitsData reports whether a node that does not answer is receiving a state transfer, or starting on the data of one.
// A joiner opens its SQL port only after that.
func AwaitsData(s *model.Snapshot, n *model.Node) bool {
	saysSo := func(f model.Finding) bool {
		return f.OwnLevel() == model.LevelNotice && (f.Rule == "transfer" || f.Rule == "silent") && (f.About == n.ID || f.About == n.Name)
	}
	isReported := judge.IsMember(n) && slices.ContainsFunc(s.Findings, saysSo)
	return n.Link != model.LinkStale && (judge.ReceivesData(s, n) || isReported)
}

// Milder reports whether the verdict is worse than its leading finding counts, and so starts with the state of the nodes.
func (l Lead) Milder(than model.Headline) bool {
	return than.Level > l.Finding.Level && than.Suffix == ""
}

// withLateLists ends an OK while the clients of a node are known only from an old process list, or from none.
func withLateLists(s *model.Snapshot, h model.Headline) model.Headline {
	const old = 1500 * time.Millisecond
	late := model.NodesWhere(s.Nodes, func(n *model.Node) bool {
		if !n.Up() || n.Sample.Processes.Age == 0 {
			return false
		}
		return n.Sample.Processes.Age >= old || n.Sample.Processes.Error != ""
	})
	if len(late) > 0 {
		h.Level = max(h.Level, model.LevelNotice)
		h.Text += "; the process list is late on " + humanize.Some(model.Names(late))
	}
	return h
}
