package rule

import (
	"time"

	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/model/galera"
	"github.com/galeratop/galeratop/model/threads"
)

// lastApplied returns the time since any node last applied a write-set, taken from idle appliers; known is false if
// there are none.
func lastApplied(s *model.Snapshot) (ago time.Duration, known bool) {
	for _, n := range s.Nodes {
		if !n.Up() || !n.Status().InPrimary() {
			continue
		}
		for i := range n.Sample.Processes.Rows {
			p := &n.Sample.Processes.Rows[i]
			if p.User == model.SystemUser && threads.PhaseOf(p.State, true) == threads.PhaseApplied && (!known || p.Time < ago) {
				ago, known = p.Time, true
			}
		}
	}
	return ago, known
}

// writes remembers whether the group commits anything.
type writes struct {
	head    int64                   // the highest seqno of all nodes
	commits map[string]localCommits // by node
	from    time.Time               // when either last changed
	at      time.Time               // of the oldest of the newest samples
	began   time.Time               // start of the current write stop, or zero
	seen    time.Time               // when a client was last seen waiting
	// PerSecond is the group's commits, smoothed over some five snapshots.
	PerSecond model.Real
}

// localCommits is the count of one node's commits, and when it was first and last seen with that value.
type localCommits struct {
	count    int64
	from, at time.Time
}

// stopOver is how long without waiting clients ends a stop, even if nothing was committed.
const stopOver = 10 * time.Second

func (w *writes) update(s *model.Snapshot) {
	head, moved, oldest := int64(0), w.commits == nil, time.Time{}
	if moved {
		w.commits = make(map[string]localCommits)
	}
	for _, n := range s.Nodes {
		if !n.Up() || !n.Status().InPrimary() {
			continue
		}
		if at := n.Sample.At; oldest.IsZero() || at.Before(oldest) {
			oldest = at
		}
		head = max(head, n.Status().LastCommitted.V)
		if now := n.Status().LocalCommits; now.Known {
			own, known := w.commits[n.ID]
			if !known || now.V != own.count {
				own = localCommits{count: now.V, from: n.Sample.At}
				moved = moved || known
			}
			own.at = n.Sample.At
			w.commits[n.ID] = own
		}
	}
	if moved || head != w.head {
		w.head, w.from, w.began = head, oldest, time.Time{}
	}
	w.at = oldest
	w.smooth(s)
}

func (w *writes) smooth(s *model.Snapshot) {
	const weight = 0.2 // of the newest
	head := galera.MostAdvanced(s.Members())
	if head == nil || !head.Rates.Committed.Known {
		return
	}
	now := head.Rates.Committed.V
	if w.PerSecond.Known {
		now = weight*now + (1-weight)*w.PerSecond.V
	}
	w.PerSecond = model.R(now)
}

// Stalled returns how long no commit has been observed.
func (w *writes) Stalled() time.Duration { return max(w.at.Sub(w.from), 0) }

// StalledOn returns how long the clients of one member have committed nothing.
func (w *writes) StalledOn(id string) time.Duration { return w.commits[id].at.Sub(w.commits[id].from) }

// StopDuration records an ongoing write stop and returns its duration, given the longest client wait. Thread times
// cover the period before this console started.
func (w *writes) StopDuration(s *model.Snapshot, longest time.Duration) time.Duration {
	if s.At.Sub(w.seen) > stopOver {
		w.began = time.Time{}
	}
	w.seen = s.At
	if ago, known := lastApplied(s); known {
		longest = min(longest, max(ago, w.Stalled()))
	}
	if began := s.At.Add(-longest); w.began.IsZero() || began.Before(w.began) {
		w.began = began
	}
	return s.At.Sub(w.began)
}
