package threads

import (
	"cmp"
	"slices"
	"strings"

	"github.com/galeratop/galeratop/model"
)

// Owner is a lock holder confirmed by the server's lock list, or by exclusion.
type Owner struct {
	ID     uint64
	Thread *model.Process // nil if it is not in the process list
	Object string
}

// LockOwner returns the client that blocks a node's appliers, or else its clients. It is nil unless the server's lock
// list names it, or no other client can be it.
func LockOwner(n *model.Node) *Owner {
	if n.Sample == nil || freshLocks(n.Sample) == nil {
		return nil
	}
	waits := Waits(n)
	index, system := factsOf(n).threads().wait, map[uint64]bool{}
	for i := range n.Sample.Processes.Rows {
		if p := &n.Sample.Processes.Rows[i]; p.System() {
			system[p.ID] = true
		}
	}
	rank := func(w *model.LockWait) int {
		if system[w.Waiter] {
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
			if h := rootOf(n, index, w); h != nil {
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
func rootOf(n *model.Node, waits map[uint64]*model.LockWait, w *model.LockWait) *Owner {
	for range waits {
		if w.Inferred || w.Blocker == 0 {
			return nil
		}
		next := waits[w.Blocker]
		if next == nil {
			p := n.Process(w.Blocker)
			if p != nil && (p.System() || OwnThread(p, n.Sample)) {
				return nil
			}
			return &Owner{w.Blocker, p, w.Object}
		}
		w = next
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

// soleTableOwner returns the only session with an explicit table lock, or else the only one with such a lock on a table that
// a waiting applier names. It blocks a replicated statement, because those abort the holders of any other metadata lock.
func soleTableOwner(n *model.Node) *Owner {
	owners := tableOwners(n)
	several := func() bool { return slices.ContainsFunc(owners, func(o Owner) bool { return o.ID != owners[0].ID }) }
	if several() {
		owners = slices.DeleteFunc(owners, func(o Owner) bool { return !applierWaitsFor(n, o.Object) })
	}
	if len(owners) == 0 || several() {
		return nil
	}
	return &owners[len(owners)-1]
}

func tableOwners(n *model.Node) (owners []Owner) {
	known := n.Sample.Slow.Locks.Known
	for i := range known {
		l := &known[i]
		if l.Pending || l.Kind != model.LockMetadata || !explicit(l) {
			continue
		}
		p := n.Process(l.Thread)
		if p != nil && (p.System() || changesNow(n, p)) {
			continue
		}
		owners = append(owners, Owner{l.Thread, p, l.Object})
	}
	return owners
}

// changesNow is false for a schema change that waits behind another: its locks are from an earlier LOCK TABLES.
func changesNow(n *model.Node, p *model.Process) bool {
	ahead := func(o model.Process) bool { return ChangesSchema(&o) && (o.System() || o.Time > p.Time) }
	queued := WaitsForTOI(p) && slices.ContainsFunc(n.Sample.Processes.Rows, ahead)
	return DefinesTables(p.Query) && !queued
}

func applierWaitsFor(n *model.Node, object string) bool {
	return slices.ContainsFunc(n.Sample.Processes.Rows, func(p model.Process) bool {
		p.DB = ""
		return p.System() && WaitsForLock(&p) && namesTable(Tables(&p), object)
	})
}

// explicit reports whether a lock, unless a schema change holds it, is from LOCK TABLES or from FLUSH TABLES with a list.
func explicit(l *model.Lock) bool { return lockTablesModes[l.Mode] || l.Mode == "SHARED_NO_WRITE" }
