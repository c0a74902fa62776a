package threads

import (
	"slices"
	"strings"
	"time"

	"github.com/galeratop/galeratop/model"
)

// Foremost returns the thread that the others of a node most likely wait behind, or nil: the oldest of those that apply
// or commit, unless it only waits for its turn and another does not.
func Foremost(n *model.Node) *model.Process {
	var working, queued *model.Process
	for i := range n.Sample.Processes.Rows {
		p := &n.Sample.Processes.Rows[i]
		switch phase := PhaseOf(p.State, p.System()); {
		case strings.HasPrefix(p.State, "Waiting for prior"):
			queued = Longer(queued, p)
		case phase == PhaseApplying, phase == PhaseCommitting, phase == PhaseReplaying:
			working = Longer(working, p)
		case phase >= PhaseIsolation && phase <= PhaseCertifying:
			queued = Longer(queued, p)
		}
	}
	if working != nil {
		return working
	}
	return queued
}

// StandsStill reports whether a node seems to get nowhere with its write-sets, so that its host is worth a closer look.
func StandsStill(n *model.Node) bool {
	if !n.Up() {
		return n.Hangs()
	}
	waits := func(p model.Process) bool {
		phase := PhaseOf(p.State, p.System())
		return p.Time >= time.Second && phase >= PhaseIsolation && phase <= PhaseCommitting
	}
	queued := n.Status().RecvQueue.V > 0 && n.Rates.Committed.V == 0
	return queued || n.Status().Pausing() || slices.ContainsFunc(n.Sample.Processes.Rows, waits) || Stalls(n, 0) != nil
}

// largeRows is the least that makes a write-set slow by its size alone.
const largeRows = 1000

// AppliesLarge reports whether a node that has committed nothing for so long is known to work on a large write-set.
func AppliesLarge(n *model.Node, frozen time.Duration) bool {
	u, open := n.Usage(), n.Sample.Slow.Transactions
	if u.RowsChanged.V*frozen.Seconds() >= largeRows && n.Sample.At.Sub(u.At)+u.Span <= frozen {
		return true
	}
	return open != nil && slices.ContainsFunc(open.Rows, func(t model.Transaction) bool {
		p := n.Process(t.Thread)
		return t.Modified >= largeRows && p != nil && p.System()
	})
}
