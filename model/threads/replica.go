package threads

import (
	"strings"

	"github.com/galeratop/galeratop/model"
)

// Applying describes what the appliers of an asynchronous replica are doing.
type Applying struct {
	// By is the longest-running applier that is not waiting for another, or nil.
	By *model.Process
	// Owner holds the lock that it waits for; nil if there is none or the holder is unconfirmed.
	Owner *Owner
	Trx   *model.Transaction // its transaction, where it is known
	// Queued counts the appliers that are waiting for their turn to commit.
	Queued int
}

// commitOrderStates mean that an applier waits for another one's commit.
var commitOrderStates = []string{"Waiting for prior transaction", "Waiting for preceding transaction"}

// ReplicaAppliers inspects a replica's appliers. One blocked by a client's lock takes precedence, since all others end
// up waiting for it.
func ReplicaAppliers(n *model.Node) Applying {
	var out Applying
	if n.Sample == nil {
		return out
	}
	waits := Waits(n)
	for i := range n.Sample.Processes.Rows {
		p := &n.Sample.Processes.Rows[i]
		switch {
		case !appliesLink(p):
			continue
		case inState(p, commitOrderStates):
			out.Queued++
			continue
		}
		owner := ownerFor(n, waits, p)
		if out.By == nil || out.Owner == nil && owner != nil || (out.Owner == nil) == (owner == nil) && p.Time > out.By.Time {
			out.By, out.Owner = p, owner
		}
	}
	if out.By != nil {
		out.Trx = OpenTransaction(n, out.By.ID)
	}
	return out
}

// appliesLink reports whether a thread is a busy or blocked replica applier. Idle ones have no statement.
func appliesLink(p *model.Process) bool {
	if p.User != model.SystemUser || p.Command == "Slave_IO" || strings.HasSuffix(p.State, "to send event") || PhaseOf(p.State, true) == PhaseStandby {
		return false
	}
	return p.Query != "" || inState(p, commitOrderStates) || WaitsForLock(p) || PhaseOf(p.State, true) == PhaseApplying
}

// ownerFor returns the client that blocks a thread, directly or indirectly.
func ownerFor(n *model.Node, waits []model.LockWait, p *model.Process) *Owner {
	for i := range waits {
		if waits[i].Waiter == p.ID {
			if owner := rootOf(n, factsOf(n).threads().wait, &waits[i]); owner != nil {
				return owner
			}
		}
	}
	if WaitsForLock(p) {
		return LockOwner(n)
	}
	return nil
}
