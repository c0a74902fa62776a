package recovery

import (
	"slices"

	"github.com/galeratop/galeratop/actions/steps"
	"github.com/galeratop/galeratop/model"
)

const readLogs = "Reading the nodes' error logs"

const partedMeans = "They were Primary at the same time, and both took writes. Galera cannot tell such data apart: " +
	"going by seqno, it lets the nodes back into one cluster, " +
	"or rejects the one that happens to be ahead. Being Primary now, or having more nodes, does not make a side's data the right one."

// awaitLogs waits for the error logs: they may show that data diverged, which decides which nodes come back and how.
func awaitLogs(w *world) *steps.Move {
	if !w.Looking || !w.hasHostAccess() || len(w.primaries) > 1 {
		return nil
	}
	return &steps.Move{Kind: steps.Watch, Code: "reading-logs", Title: readLogs, Found: w.rows(w.members), Means: "After a split brain, only they show whose rows differ. This takes a few seconds."}
}

// undecided returns a divergence with no side chosen, or nil. If all its sides were given up for another node's data,
// there is nothing left to choose.
func (w *world) undecided() *model.Parting {
	kept := slices.ContainsFunc(w.members, func(n *node) bool {
		return !slices.Contains(w.Choices.Losers, n.ID) && (n.state == inPrimary || n.state == isStopped && !n.isEmpty())
	})
	for i := range w.Partings {
		p := &w.Partings[i]
		left := 0
		for _, s := range p.Sides {
			if !s.GivenUp {
				left++
			}
		}
		if left != 1 && (left > 0 || !kept) && p.Known != model.PartingDeclared {
			return p
		}
	}
	return nil
}

// differentData handles the diverged data of a split brain that is over. Nothing is replaced until the operator has
// chosen a side.
func differentData(w *world) *steps.Move {
	if len(w.primaries) > 1 {
		return nil
	}
	if w.undecided() != nil && w.hasHostAccess() && len(w.inState(unread)) > 0 {
		return w.askRead(w.inState(unread), "A split brain left two versions of the data. The hosts show which nodes still have any.")
	}
	if c := pastSplit(w); c != nil {
		return w.askSide(c)
	}
	losers := w.withIDs(w.Choices.Losers)
	for _, n := range losers {
		if n.state != inPrimary && n.state != isJoining {
			continue
		}
		// Stop all losers before any SST: one of them might become the donor.
		return w.stopLoser(n, steps.Move{Found: w.rows(w.members), Means: partedMeans})
	}
	return nil
}
