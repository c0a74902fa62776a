package rule

import (
	"slices"
	"time"

	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/model/judge"
)

// leave tells an orderly stop from a crash without a log: the group waits for evs.suspect_timeout before it drops a
// member that has not taken its leave.
type leave struct {
	alive   time.Time // when the node last answered, or the group committed with it
	listed  bool      // in the last snapshot
	joined  bool      // it has been Synced since its last absence; a joiner that fails takes its leave too
	stopped time.Time
	stops   []time.Time
}

// updateLeaves sets Found.Stopped and Found.Stops of the nodes.
func (p *Past) updateLeaves(s *model.Snapshot) {
	commits := slices.ContainsFunc(s.Nodes, func(n *model.Node) bool { return n.Synced() && n.Rates.Committed.V > 0 })
	// If no Primary node is left, all stop being members at once, also in a crash.
	witnessed := slices.ContainsFunc(s.Nodes, func(n *model.Node) bool { return n.Up() && n.Status().InPrimary() })
	tooEarly := !witnessed && slices.ContainsFunc(s.Nodes, (*model.Node).Connecting)
	for _, n := range s.Nodes {
		l, isMember := &p.Node(n.ID).leave, judge.Locate(s, n).IsMember()
		if !isMember && (tooEarly || n.Connecting()) {
			n.Found.Stopped, n.Found.Stops = l.stopped, len(l.stops)
			continue
		}
		if l.listed && !isMember {
			l.depart(s, n, witnessed)
		}
		if n.Up() || (isMember && commits) { // no commit succeeds without the answer of every member
			l.alive = s.At
		}
		l.listed, l.joined = isMember, isMember && (l.joined || n.Synced())
		l.stops = slices.DeleteFunc(l.stops, func(t time.Time) bool { return s.At.Sub(t) > FlapSpan })
		n.Found.Stopped, n.Found.Stops = l.stopped, len(l.stops)
	}
}

// depart notes that a node is no longer a member, and whether it has left in order.
func (l *leave) depart(s *model.Snapshot, n *model.Node, witnessed bool) {
	l.stopped = time.Time{}
	if l.joined && witnessed && !hangs(n) && s.At.Sub(l.alive) < suspectTimeout(n)-s.Interval {
		l.stopped, l.stops = s.At, append(l.stops, s.At)
	}
}

// hangs reports whether a node has its port open and does not answer. A server that stops in order closes it first.
func hangs(n *model.Node) bool {
	return n.Link == model.LinkStale || (n.Failure != nil && n.Failure.Kind == model.FailTimeout)
}
