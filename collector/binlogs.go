package collector

import (
	"time"

	"github.com/galeratop/galeratop/model"
)

// binlogsMaxAge is how stale a source's binary log list may get while a replica is not receiving, when logs can be
// purged before it has read them.
const binlogsMaxAge = 5 * time.Second

// refreshBinlogs rereads the binary log list of each source that a node is not receiving from.
func (ns nodes) refreshBinlogs(n *node) {
	for _, l := range n.sources() {
		if l.Receives == model.On {
			continue
		}
		from := ns.byAddress(l.Address())
		if from == nil || from.slowPoller == nil || from.slow.BinaryLogs == nil || time.Since(from.slow.BinaryLogs.At) < binlogsMaxAge {
			continue
		}
		select {
		case from.slowPoller.refresh <- model.SubjectBinaryLogs:
		default:
		}
	}
}
