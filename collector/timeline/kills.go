package timeline

import (
	"time"

	"github.com/galeratop/galeratop/collector/errorlog"
	"github.com/galeratop/galeratop/model"
)

// Kill is galeratop's own kill of a server, of which the server's log has no word.
type Kill struct {
	Node string
	Done time.Time // when its process was seen to be gone
}

// ownKill corrects the reason of a run that only seems to have been killed by others. later are the node's next events.
func (s *study) ownKill(n *node, run *errorlog.Run, later []*event, found *errorlog.Reason) {
	if found.Cause == nil || !found.Cause.IsKill() {
		return
	}
	next := firstOf(later, func(e *event) bool { return e.Kind == errorlog.Started })
	for _, k := range s.Kills {
		beforeNext := next == nil || k.Done.Truncate(time.Second).Compare(next.At) <= 0 // MariaDB logs whole seconds
		if k.Node == n.name && !k.Done.Before(run.Last) && beforeNext {
			found.Cause = errorlog.CauseByID(model.CauseOwnKill)
		}
	}
}
