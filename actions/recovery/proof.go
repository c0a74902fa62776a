package recovery

import (
	"slices"
	"time"

	"github.com/galeratop/galeratop/actions"
	"github.com/galeratop/galeratop/actions/steps"
	"github.com/galeratop/galeratop/collector/splitbrain"
	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/model/history"
)

// A position does not show which write-sets led up to it, but the error logs do. If the node's log and a member's place
// its seqno in the same view, an IST brings exactly what it lacks.

// How a node comes back if its logs do not decide it.
const (
	waySST = "sst"
	wayIST = "ist"
)

// proven reports whether a stopped node's rows are known to match the group's, up to its position.
func (ms members) proven(n *node) bool {
	at := n.position
	return slices.ContainsFunc(ms.inState(inPrimary), func(o *node) bool {
		return n.log.Shares(o.log, at.Seqno) == history.Shared
	})
}

// askWay asks for SST or IST when nothing shows whether a node diverged. It returns nil once IST was chosen.
func (j *rejoin) askWay(n *node) *steps.Move {
	if n.way == wayIST {
		return nil
	}
	advised := waySST
	means := "Nothing shows whether " + n.Name + " was Primary apart from the others. If it was, " +
		"it reports Synced after an IST, with rows that differ."
	if j.sawItLeave(n) {
		advised = wayIST
		means = "This console saw " + n.Name + " in the cluster until it went down, " +
			"and its port has been closed ever since."
	}
	return &steps.Move{
		Kind: steps.Ask, Node: n.ID, Found: rowsOf([]*node{n}), Means: means,
		Title: "How should " + n.Name + " rejoin, by SST or by IST? Recommended: " + advised,
		Will: []string{
			"With " + quoted(waySST) + ", the data of " + n.Name + " is saved, and then replaced by a full copy. " +
				"This is slow, and always safe.",
			"With " + quoted(wayIST) + ", " + n.Name + " gets only the missing write-sets. " +
				"This is safe unless it was Primary apart from the others.",
		},
		Lost:    []string{"With an SST, the cluster loses any writes that only " + n.Name + " has."},
		GivesUp: []string{n.ID},
		Question: &steps.Question{
			Need: steps.NeedTransfer, Nodes: []string{n.ID}, Answers: []string{waySST, wayIST}, Text: "type your choice",
			Risk: "If " + n.Name + " wrote apart from the others and rejoins by IST, its rows will differ.",
		},
	}
}

// sawItLeave reports whether a node was Synced beside a present member at its last sample, and has refused every
// connection since. It has then had no clients of its own.
func (j *rejoin) sawItLeave(n *node) bool {
	if n.Sample == nil || n.Failure == nil || n.Failure.Kind != model.FailRefused {
		return false
	}
	unwatched := n.Failure.Since.Sub(n.Sample.At)
	wasWith := func(o *node) bool { return slices.ContainsFunc(n.lastView(), o.HasAddress) }
	return unwatched <= actions.MaxAge(j.snapshot) && slices.ContainsFunc(j.inState(inPrimary), wasWith)
}

// equality describes the evidence that the members hold the same rows, and reports whether it is proof.
func (w *world) equality(members []*node) (words string, proven bool) {
	since, doubtful := splitbrain.EqualSince(w.Logs, modelNodes(members), w.At)
	if len(doubtful) == 0 && !since.IsZero() {
		return "the error logs show that all members have the same write-sets in the same order since " + since.Local().Format(time.DateTime), true
	}
	unproven := names(w.withIDs(model.IDs(doubtful)))
	return "no error log shows where " + unproven + " wrote before; it is not known whether all rows are equal", false
}
