package recovery

import (
	"fmt"

	"github.com/galeratop/galeratop/actions/recovery/decide"
	"github.com/galeratop/galeratop/actions/service"
	"github.com/galeratop/galeratop/actions/steps"
	"github.com/galeratop/galeratop/model/playbook"
)

// The newest data is not always the wanted data: a backup is restored in order to undo later writes.

// whyRestored returns the evidence that somebody has put older data on a node, once its position is known; else "".
func (n *node) whyRestored() string {
	if n.state != isStopped || (n.reading.Recovered == nil && !n.reading.Position().Exact()) {
		return ""
	}
	return service.WhyRestored(n.reading, n.log)
}

func (n *node) hasBackup() bool { return n.state == isStopped && n.reading.State.Backup }

// backupUnread finds the position of a backup, without which it cannot be offered. Any other step would be in vain if
// the backup is kept, and leave it open to a start meanwhile.
func backupUnread(w *world) *steps.Move {
	otherQuestion := w.open != nil && !w.open.is(decide.CodeHeld) // that hold may be from before this very question
	if len(w.primaries) > 1 || otherQuestion || w.Session.ReadOnly {
		return nil
	}
	for _, n := range w.inState(isStopped) {
		r := n.reading
		tried := r.Recovered != nil || r.Broken != "" || r.StartFailure != nil
		if !n.hasBackup() || tried || playbook.OwnsFiles(n.Manager) {
			continue
		}
		// In a full crash, the positions of all others are recovered together.
		comesAnyway := len(w.primaries) == 0 && !n.chosenAgainst
		if w.mayKeepBackup(n) && !comesAnyway && refuseOwnDisk(n) == nil {
			return w.askPosition([]*node{n}, "A backup was restored on "+n.Name+". Its position shows what it lacks.")
		}
	}
	return nil
}

// mayKeepBackup reports whether a backup is still to be offered. A node may have been given up before the restore, and
// its host does not say when that was, so only a choice in this console counts.
func (w *world) mayKeepBackup(n *node) bool { return !n.chosenAgainst || w.Choices.Keep == "" }

// restoredFork returns the first seqno that a restored node lacks, or 0 if there is no such conflict.
func (w *world) restoredFork() int64 {
	if w.open.is(decide.CodeRestored) {
		return w.open.Fork.Or(0)
	}
	return 0
}

func restoredData(n *node) string {
	if at := n.reading.Position(); at.Exact() {
		return fmt.Sprintf("the rows that were restored on %s, of seqno %d", n.Name, at.Seqno)
	}
	return "the rows that were restored on " + n.Name
}
