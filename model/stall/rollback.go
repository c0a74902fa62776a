package stall

import (
	"slices"

	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/model/threads"
)

// RollbackOn returns the largest rollback on a node that is large enough to last, or nil.
func RollbackOn(n *model.Node) (largest *model.Rollback) {
	list := n.Sample.Slow.Transactions
	if list == nil {
		return nil
	}
	for i := range list.Rollbacks {
		r := &list.Rollbacks[i]
		ended := r.Thread != 0 && n.Process(r.Thread) == nil && n.Sample.Processes.Complete()
		if !ended && r.Rows >= LargeRows && (largest == nil || r.Rows > largest.Rows) {
			largest = r
		}
	}
	return largest
}

// rollback finds one that the node's appliers wait for. It keeps all its locks until it is done.
func rollback(l Look) *Stall {
	n, r := l.Node, RollbackOn(l.Node)
	if r == nil {
		return nil
	}
	waitsForRow := func(t model.Transaction) bool {
		p := n.Process(t.Thread)
		return t.State == "LOCK WAIT" && p != nil && threads.Applies(n.Sample, p)
	}
	found := &Stall{Cause: model.CauseRollback, Rollback: r}
	if slices.ContainsFunc(n.Sample.Slow.Transactions.Rows, waitsForRow) {
		return found
	}
	if locked := heldLock(l); locked != nil && locked.Lock.Holder != nil {
		if locked.Lock.Holder.ID != r.Thread {
			return nil
		}
		return found
	}
	if l.Frozen < StuckAfter && threads.BlockedChange(l.Snapshot, n) == nil {
		return nil
	}
	found.Guess = true
	return found
}
