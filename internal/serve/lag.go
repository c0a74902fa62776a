package serve

import (
	"time"

	"github.com/galeratop/galeratop/model"
)

// caughtUpFor is how long a node that was behind has to keep up before it passes again.
const caughtUpFor = 5 * time.Second

// lag measures in time how far a node is behind: it notes the newest seqno of the group, and waits for the node to reach it.
// A queue's length would not do, since a thousand write-sets are an instant for one cluster and an hour for another.
type lag struct {
	goal   int64
	since  time.Time // when the group was at goal
	late   time.Time // when the node last took more than half of the limit
	behind bool
}

func (l *lag) next(own, head int64, at time.Time, limit time.Duration) {
	if own >= l.goal || head < l.goal { // the latter after a bootstrap
		l.goal, l.since = head, at
	}
	waited := at.Sub(l.since)
	if waited > limit/2 {
		l.late = at
	}
	// While it waits for a goal, it is not yet known whether the node keeps up.
	recovered := waited == 0 && at.Sub(l.late) >= caughtUpFor
	l.behind = waited > limit || (l.behind && !recovered)
}

// measureLag compares the nodes of the kept side with its most advanced one, which therefore never becomes behind.
func (r *round) measureLag() {
	if r.kept == nil || r.MaxLag == 0 {
		return
	}
	var head int64
	for _, n := range r.kept.nodes {
		head = max(head, n.Status().LastCommitted.V)
	}
	for _, n := range r.kept.nodes {
		if own := model.Seqno(n.Status().LastCommitted); own.Known {
			n.past.lag.next(own.V, head, n.Sample.At, r.MaxLag)
		}
	}
}
