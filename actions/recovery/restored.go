package recovery

import (
	"fmt"

	"github.com/galeratop/galeratop/actions/recovery/decide"
	"github.com/galeratop/galeratop/actions/service"
)

// The newest data is not always the wanted data: a backup is restored in order to undo later writes.

// whyRestored returns the evidence that somebody has put older data on a node, once its position is known; else "".
func (n *node) whyRestored() string {
	if n.state != isStopped || (n.reading.Recovered == nil && !n.reading.Position().Exact()) {
		return ""
	}
	return service.WhyRestored(n.reading, n.log)
}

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
