package load

import (
	"cmp"
	"slices"

	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/model/diagnosis/groupstall"
	"github.com/galeratop/galeratop/model/diagnosis/rule"
	"github.com/galeratop/galeratop/model/diagnosis/step"
	"github.com/galeratop/galeratop/model/mark"
	"github.com/galeratop/galeratop/model/threads"
)

// suspect returns the node that a stop without a known cause begins on: the one that is furthest behind, then the one
// with the longest queue, then the one with the most waiting clients. A desynced node holds up only its own clients.
func suspect(v *rule.View, s *groupstall.Stop) *model.Node {
	return slices.MinFunc(slices.Concat(s.Nodes, v.Select((*model.Node).Synced)), func(a, b *model.Node) int {
		x, y := a.Status(), b.Status()
		return cmp.Or(cmp.Compare(x.LastCommitted.V, y.LastCommitted.V), cmp.Compare(y.RecvQueue.V, x.RecvQueue.V))
	})
}

// standing says where a node stands still, as far as SQL shows.
func standing(n *model.Node) string {
	switch p := threads.Foremost(n); {
	case p != nil && p.System():
		return n.Name + ` stands still, with an applier in "` + mark.Label(p.State) + `"`
	case p != nil:
		return n.Name + ` stands still, with a client in "` + mark.Label(p.State) + `"`
	case threads.AppliersIdle(n):
		return n.Name + " stands still, and its appliers take no write-set"
	}
	return n.Name + " stands still"
}

func standingAdvice(n *model.Node) []step.Step {
	return step.Harmless(
		"Start with "+n.Name+": read its error log, and check its disks. With access to its host, "+
			"galeratop shows what it waits for.",
		"Do not restart anything until you know more: a hung node can still give a stack dump, and the others need it for quorum.",
	)
}

func standingRivals(n *model.Node) []model.Rival {
	rivals := []model.Rival{
		{Cause: "one of its volumes does not answer", Check: "ps -eLo stat,comm on its host shows a thread of the server in state D"},
	}
	if n.Setting("wsrep_notify_cmd") != "" {
		rivals = append(rivals, model.Rival{Cause: "its wsrep_notify_cmd does not end", Check: "ps shows it as a child of the server"})
	}
	return append(rivals, model.Rival{Cause: "the server hangs, or waits on purpose", Check: "its host is idle"})
}
