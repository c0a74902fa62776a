package threads

import (
	"cmp"
	"slices"
	"strings"

	"github.com/galeratop/galeratop/model"
)

// Owner is a lock holder confirmed by the server's lock list.
type Owner struct {
	ID     uint64
	Thread *model.Process // nil if it is not in the process list
	Object string
}

// LockOwner returns the client that blocks a node's appliers, or else its clients. It is nil unless the server's lock
// list names it.
func LockOwner(n *model.Node) *Owner {
	if n.Sample == nil || freshLocks(n.Sample) == nil {
		return nil
	}
	waits := Waits(n)
	rank := func(w *model.LockWait) int {
		p := n.Process(w.Waiter)
		if p != nil && p.System() {
			return 0
		}
		return 1
	}
	slices.SortStableFunc(waits, func(a, b model.LockWait) int { return cmp.Compare(rank(&a), rank(&b)) })
	appliers := AppliersHeld(n)
	for i := range waits {
		w := &waits[i]
		if appliers && rank(w) > 0 {
			break // a client may wait for quite another lock
		}
		if w.Kind != model.LockRow && w.Kind != model.LockTOI && w.Kind != model.LockUser {
			if h := rootOf(n, waits, w); h != nil {
				return h
			}
		}
	}
	if h := GlobalOwner(n); h != nil {
		return h
	}
	if !appliers {
		return nil
	}
	return soleTableOwner(n)
}

// rootOf follows a wait to its root blocker. It returns nil if any link is only inferred.
func rootOf(n *model.Node, waits []model.LockWait, w *model.LockWait) *Owner {
	for range waits {
		if w.Inferred || w.Blocker == 0 {
			return nil
		}
		next := slices.IndexFunc(waits, func(o model.LockWait) bool { return o.Waiter == w.Blocker })
		if next < 0 {
			p := n.Process(w.Blocker)
			if p != nil && (p.System() || OwnThread(p, n.Sample)) {
				return nil
			}
			return &Owner{w.Blocker, p, w.Object}
		}
		w = &waits[next]
	}
	return nil
}

// GlobalOwner returns the holder of a global lock that blocks statements or commits, if the server lists one.
func GlobalOwner(n *model.Node) *Owner {
	if n.Sample == nil || freshLocks(n.Sample) == nil || !HeldGlobally(n) && n.Status().State() != model.StateDonor {
		return nil
	}
	var best *model.Lock
	known := n.Sample.Slow.Locks.Known
	for i := range known {
		l := &known[i]
		if l.Pending || l.Kind != model.LockBackup && l.Kind != model.LockGlobal || !strings.Contains(globalModes, " "+l.Mode+" ") {
			continue
		}
		if best == nil || stronger(l, best) {
			best = l
		}
	}
	if best == nil {
		return nil
	}
	return &Owner{ID: best.Thread, Thread: n.Process(best.Thread)}
}

// soleTableOwner returns the only session with an explicit table lock. It blocks a replicated statement whose table is
// not known, because those abort the holders of any other metadata lock.
func soleTableOwner(n *model.Node) *Owner {
	var only *Owner
	known := n.Sample.Slow.Locks.Known
	for i := range known {
		l := &known[i]
		p := n.Process(l.Thread)
		if l.Pending || l.Kind != model.LockMetadata || !explicit(l) || p != nil && (p.System() || DefinesTables(p.Query)) {
			continue
		}
		if only != nil && only.ID != l.Thread {
			return nil
		}
		only = &Owner{l.Thread, p, l.Object}
	}
	return only
}

// explicit reports whether a lock, unless a schema change holds it, is from LOCK TABLES or from FLUSH TABLES with a list.
func explicit(l *model.Lock) bool { return lockTablesModes[l.Mode] || l.Mode == "SHARED_NO_WRITE" }
