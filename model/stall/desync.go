package stall

import (
	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/model/threads"
)

// isPaused reports whether a backup or FLUSH TABLES WITH READ LOCK has desynced the node. Such a lock pauses the
// provider, so no applier waits for it: they idle beside their queue.
func (l Look) isPaused() bool {
	n := l.Node
	switch {
	case l.ReadLockOwner() != nil:
		return true
	case n.Status().DesyncCount.V < 1 || n.Status().State() != model.StateDonor:
		return false
	case threads.HeldGlobally(n):
		return true
	case !l.hasOwnDesync(), l.Transfer() != nil, l.ChangesAlone() != nil, threads.AppliersHeld(n):
		return false
	}
	busy, _ := writeSetOn(n)
	return (n.Status().RecvQueue.V > 0 && threads.AppliersIdle(n)) || (l.Frozen >= StuckAfter && busy == nil)
}

// ReadLockOwner returns the holder of a desynced node's global lock. A list from before the desync may show an earlier
// one.
func (l Look) ReadLockOwner() *threads.Owner {
	h := threads.GlobalOwner(l.Node)
	if h == nil || l.Node.Sample.Slow.Locks.At.Before(l.Desynced) {
		return nil
	}
	return h
}

// Transfer returns the one in which the node is the donor of a known joiner, or nil.
func (l Look) Transfer() *model.Transfer {
	for i := range l.Snapshot.Transfers {
		if t := &l.Snapshot.Transfers[i]; t.DonorID == l.Node.ID && t.Joiner != "" {
			return t
		}
	}
	return nil
}

// DesyncedByItself reports whether wsrep_desync was read as OFF after the desync began.
func (l Look) DesyncedByItself() bool {
	manual, known := l.Node.DesyncedByHand()
	return known && !manual && l.Node.Sample.Slow.Variables.At.After(l.Desynced)
}

func (l Look) hasOwnDesync() bool { return l.Node.Status().DesyncCount.V >= 2 || l.DesyncedByItself() }

// ChangesAlone returns the schema change for which the node has desynced itself (wsrep_OSU_method=RSU), or nil.
func (l Look) ChangesAlone() *model.Process {
	n := l.Node
	if !threads.RunsRSU(n) || threads.HeldGlobally(n) || !l.hasOwnDesync() {
		return nil
	}
	if l.Transfer() != nil || l.ReadLockOwner() != nil {
		return nil
	}
	return threads.RunningDDL(n)
}
