package recovery

import (
	"slices"
	"time"

	"github.com/galeratop/galeratop/actions/recovery/decide"
	"github.com/galeratop/galeratop/actions/steps"
	"github.com/galeratop/galeratop/collector/splitbrain"
	"github.com/galeratop/galeratop/model"
)

const (
	readLogs      = "Reading the nodes' error logs"
	givenUpMember = "A node that is given up is in the cluster"
)

// awaitLogs waits for the error logs: they may show that data diverged, which decides which nodes come back and how.
func awaitLogs(w *world) *steps.Move {
	if !w.Looking || !w.hasHostAccess() || len(w.primaries) > 1 {
		return nil
	}
	return &steps.Move{
		Kind: steps.Watch, Code: "reading-logs", Title: readLogs, Found: rowsOf(w.members),
		Means: "The logs show whether the nodes have the same writes. Reading them takes a few seconds.",
	}
}

// differentData handles the diverged data of a split brain that is over. Nothing is replaced until the operator has
// chosen a side.
func differentData(w *world) *steps.Move {
	if len(w.primaries) > 1 {
		return nil
	}
	if w.open.is(decide.CodePastSplit) {
		return w.askOpen()
	}
	for _, n := range w.where(func(n *node) bool { return n.fate.GivenUp }) {
		if n.state != inPrimary && n.state != isJoining {
			continue
		}
		m := steps.Move{Found: rowsOf(w.members), Means: decide.PartedMeans}
		if p := w.partingOfLoser(n); p != nil && p.Known == model.PartingDeclared {
			if n.state == isJoining && p.NewHistory {
				continue // it can only get an SST
			}
			m.Name = givenUpMember
			m.Means = n.Name + " was declared lost, or another node's data is kept. Nothing shows that " + n.Name +
				" has the rows that are kept."
			if w.logsLagBehind(n) {
				m.Kind, m.Code, m.Node, m.Title = steps.Watch, "reading-logs", n.ID, readLogs
				return &m
			}
		}
		// Stop all losers before any SST: one of them might become the donor.
		return w.stopLoser(n, m)
	}
	return nil
}

// partingOfLoser returns why a node is given up, or nil. If its whole group is, as for a backup, n.parting is nil.
func (w *world) partingOfLoser(n *node) *model.Parting {
	i := slices.IndexFunc(w.Partings, func(p model.Parting) bool { return p.GaveUp(n.ID) })
	if n.parting != nil || i < 0 {
		return n.parting
	}
	return &w.Partings[i]
}

// logsLagBehind reports whether the error logs are about to show how a node has just joined. They may prove its rows equal.
func (w *world) logsLagBehind(n *node) bool {
	const patience = 15 * time.Second
	newest := splitbrain.LatestView(w.Logs)
	stale := func(o *node) bool {
		own := splitbrain.LatestView(map[string]*splitbrain.Log{o.ID: o.log})
		return own == nil || own.Seqno != newest.Seqno || int64(len(own.Members)) != o.Status().ClusterSize.Or(0)
	}
	return w.hasHostAccess() && w.At.Sub(n.Since) < patience && slices.ContainsFunc(w.inState(inPrimary, isJoining), stale)
}
