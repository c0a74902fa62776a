package load

import (
	"slices"
	"strings"
	"time"

	"github.com/galeratop/galeratop/diagnosis/internal/queue"
	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/threads"
)

// stuckClients returns the client that has been stuck in its commit longest, and whether none but such could hold a lock.
func stuckClients(n *model.Node) (longest *model.Process, onlySuch bool) {
	list := &n.Sample.Processes
	onlySuch = list.Left == 0 && !list.OwnOnly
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
	if p == nil || !n.Synced() || p.Time < deadlockAfter || !inCommit(n, p) || n.Rates.Committed.V > 0 {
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

func deadlockAdvice(n *model.Node) []string {
	first := "No KILL helps: the holder of the lock is in its commit, behind what waits for the lock. " + n.Name + " needs a restart."
	return append([]string{first}, restartAdvice(n.Name, n.ID)...)
}

// beyondKill reports whether a KILL has been tried, or cannot reach the thread because its write-set has its place.
func beyondKill(n *model.Node, p *model.Process) bool {
	return threads.Ending(p) || rollsBack(n, p) || inCommit(n, p)
}

func rollsBack(n *model.Node, p *model.Process) bool {
	t := threads.OpenTransaction(n, p.ID)
	return threads.PhaseOf(p.State, false) == threads.PhaseRollingBack || (t != nil && strings.HasPrefix(t.State, "ROLLING"))
}

// inCommit reports whether a client waits for its turn to commit. Under LOCK TABLES, MariaDB does that after the
// statement, in the state of its cleanup. Before 10.7 it does not tell the wait from the commit itself.
func inCommit(n *model.Node, p *model.Process) bool {
	cleansUp := p.State == "Freeing items" && queue.Writes(p)
	return threads.Certifies(p) || threads.MayCertify(n.Sample, p) || cleansUp
}
