package recovery

import (
	"slices"

	"github.com/galeratop/galeratop/actions/steps"
	"github.com/galeratop/galeratop/internal/lists"
)

// stranded stops a server that waits for a donor while all members are closed and desynced. It would wait for ever, or
// lose its data without a copy as soon as one of them is opened.
func stranded(w *world) *steps.Move {
	n := w.strandedJoiner()
	if n == nil {
		return nil
	}
	return w.stopOrKill(n, steps.Move{
		Code: "no-donor", Found: rowsOf(w.members), Lossless: true,
		Means: n.Name + " waits for a transfer, which may replace its data without a copy. " +
			"A node that is desynced is no donor.",
		Will: []string{n.Name + " serves no clients. Its data is compared with the others' before it starts again."},
	})
}

func (w *world) strandedJoiner() *node {
	if !w.hasHostAccess() {
		return nil
	}
	mayDonate := func(n *node) bool {
		return n.state == inPrimary && (!n.isClosed(w.Snapshot) || !n.isDesyncedByHand())
	}
	waits := func(n *node) bool {
		return slices.Contains([]nodeState{unread, unresponsive, isJoining}, n.state) && w.AwaitsDonor(n.ID)
	}
	for _, p := range w.primaries {
		group := w.membersOf(p)
		if n := lists.Find(group, waits); n != nil && !slices.ContainsFunc(group, mayDonate) {
			return n
		}
	}
	return nil
}
