package recovery

import (
	"slices"
	"time"

	"github.com/galeratop/galeratop/actions/steps"
	"github.com/galeratop/galeratop/apart"
	"github.com/galeratop/galeratop/internal/lookup"
)

// A position does not show which write-sets led up to it, but the error logs do. If the node's log and a member's place
// its seqno in the same view, an IST brings exactly what it lacks.

// How a node comes back if its logs do not decide it.
const (
	waySST = "sst"
	wayIST = "ist"
)

// proven reports whether a stopped node's rows are known to match the group's, up to its position.
func (w *world) proven(n *node) bool {
	at := w.positionOf(n)
	return slices.ContainsFunc(w.inState(inPrimary), func(o *node) bool { return w.Logs[n.ID].Shares(w.Logs[o.ID], at.Seqno) == apart.Shared })
}

// askWay asks for SST or IST when nothing shows whether a node diverged. It returns nil once IST was chosen.
func (w *world) askWay(n *node) *steps.Move {
	if w.Choices.Way[n.ID] == wayIST {
		return nil
	}
	return &steps.Move{
		Kind: steps.Ask, Node: n.ID, Title: "Does " + n.Name + " have the rows of the cluster?", Found: w.rows([]*node{n}),
		Means: "By its position it only lacks some write-sets, which an IST would transfer. " +
			"But no error log shows which cluster its last write-sets came from. " +
			"If it was Primary in a separate component for a while, an IST silently keeps its rows.",
		Will: []string{
			"an SST gives it the rows of the cluster in any case: type " + waySST,
			"if you know that it was never Primary in a separate component, type " + wayIST,
		},
		Lost: []string{"with SST, everything that only " + n.Name + " has"}, GivesUp: []string{n.ID},
		Question: &steps.Question{
			Need: steps.NeedTransfer, Nodes: []string{n.ID}, Answers: []string{waySST, wayIST}, Text: "say how " + n.Name + " comes back",
			Risk: "if it wrote apart from the others and rejoins by IST, its rows will differ",
		},
	}
}

// equality describes the evidence that the members hold the same rows, and reports whether it is proof.
func (w *world) equality(members []*node) (words string, proven bool) {
	since, doubtful := apart.EqualSince(w.Logs, modelNodes(members), w.At)
	if len(doubtful) == 0 && !since.IsZero() {
		return "the error logs show that all members have the same write-sets in the same order since " + since.Local().Format(time.DateTime), true
	}
	unproven := names(w.withIDs(lookup.IDs(doubtful)))
	return "no error log shows where " + unproven + " wrote before; it is not known whether all rows are equal", false
}
