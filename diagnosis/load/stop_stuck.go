package load

import (
	"slices"
	"time"

	"github.com/galeratop/galeratop/diagnosis/internal/kill"
	"github.com/galeratop/galeratop/diagnosis/internal/step"
	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/threads"
)

// stuckClients returns the client that has been stuck in its commit longest, and whether none but such could hold a lock.
func stuckClients(n *model.Node) (longest *model.Process, onlySuch bool) {
	list := &n.Sample.Processes
	onlySuch = list.Complete()
	for i := range list.Rows {
		switch p := &list.Rows[i]; {
		case p.System(), threads.OwnThread(p, n.Sample), threads.ChangesSchema(p):
		case stuckInCommit(n, p):
			longest = threads.Longer(longest, p)
		default:
			onlySuch = false
		}
	}
	return longest, onlySuch
}

// stuckInCommit reports whether a client has long waited for its turn to commit, on a node where nothing is at work
// before it. If what has the turn waits for this client's lock, neither goes on, and KILL only marks the thread.
func stuckInCommit(n *model.Node, p *model.Process) bool {
	if p == nil || !n.Synced() {
		return false
	}
	longInCommit := p.Time >= deadlockAfter && kill.InCommit(n, p)
	if !longInCommit || n.Rates.Committed.V > 0 {
		return false
	}
	works := func(o model.Process) bool {
		hasTurn := threads.ChangesSchema(&o) || (threads.Applies(n.Sample, &o) && isWorking(&o))
		return hasTurn && !threads.WaitsForLock(&o) && !threads.WaitsForTOI(&o)
	}
	waitsInTurn := func(o model.Process) bool {
		if o.System() {
			return threads.WaitsForLock(&o)
		}
		return threads.ChangesSchema(&o) && o.Time+time.Second >= p.Time
	}
	rows := n.Sample.Processes.Rows
	return slices.ContainsFunc(rows, waitsInTurn) && !slices.ContainsFunc(rows, works) && !commitMayWaitForDisk(n, p.Time)
}

func deadlockAdvice(n *model.Node) []step.Step {
	first := "No KILL helps: the holder of the lock is in its commit, behind what waits for the lock. " + n.Name + " needs a restart."
	return append(step.Harmless(first), restartAdvice(n.Name, n.ID)...)
}
