package splitbrain

import (
	"maps"
	"slices"
	"time"

	"github.com/galeratop/galeratop/model"
)

// Proof is the logs' answer to whether two nodes hold the same events up to a seqno.
type Proof uint8

// Results of Log.Shares.
const (
	Unproven Proof = iota // a log is missing or does not go back that far
	Shared                // the same view ordered it on both nodes
	Parted                // different views ordered it
)

// Shares compares two nodes' data up to a seqno. Both logs must belong to the same history.
func (l *Log) Shares(o *Log, seqno int64) Proof {
	if l == nil || o == nil || l.history == "" || l.history != o.history {
		return Unproven
	}
	for {
		x := l.segmentAt(seqno)
		if x == nil {
			return Unproven
		}
		if x.view == nil {
			// Received by IST, in the group's order: check what preceded it.
			seqno = x.from - 1
			continue
		}
		y := o.segmentAt(seqno)
		switch {
		case y == nil || y.view == nil:
			return Unproven
		case !x.view.same(y.view):
			return Parted
		}
		if f := Compare(l, o); f != nil && f.Seqno <= seqno {
			return Parted // they diverged earlier and merged again
		}
		return Shared
	}
}

// segmentAt returns the segment that contains a seqno, or nil. The last one may be open-ended.
func (l *Log) segmentAt(seqno int64) *segment {
	for i := range l.segments {
		if x := &l.segments[i]; x.from <= seqno && seqno <= x.to {
			return x
		}
	}
	return nil
}

// Logs returns the parsed error logs by node ID, with gaps filled from the donors' logs.
func (b *Store) Logs() map[string]*Log {
	b.mutex.Lock()
	defer b.mutex.Unlock()
	ids, logs := slices.Sorted(maps.Keys(b.logs)), make([]nodeLog, 0, len(b.logs))
	for _, id := range ids {
		logs = append(logs, nodeLog{log: b.logs[id]})
	}
	out := make(map[string]*Log, len(ids))
	for i, t := range withDonorSegments(logs) {
		out[ids[i]] = t.log
	}
	return out
}

// EqualSince returns the time from which the logs prove that the members hold the same events. A member is doubtful if
// its log is missing, was rotated recently, or starts at a seqno that other logs cover: where it was until then is
// unknown.
func EqualSince(logs map[string]*Log, members []*model.Node, now time.Time) (since time.Time, doubtful []*model.Node) {
	for _, n := range members {
		l := logs[n.ID]
		if l == nil || l.lastView() == nil || l.Copied.IsZero() && (l.recentlyRotated(now) || l.startsLate(logs, members)) {
			doubtful = append(doubtful, n)
			continue
		}
		if from := later(l.From, l.Copied); from.After(since) {
			since = from
		}
	}
	return since, doubtful
}

// recentWindow is how long recovery from an incident may still be going on.
const recentWindow = 24 * time.Hour

// recentlyRotated reports whether the log starts recently and includes no server start.
func (l *Log) recentlyRotated(now time.Time) bool {
	return !l.hasStartup && now.Sub(l.From) < recentWindow
}

// startsLate reports whether another member's log covers the seqno just before this one starts.
func (l *Log) startsLate(logs map[string]*Log, members []*model.Node) bool {
	base := l.segments[0].from - 1
	return slices.ContainsFunc(members, func(n *model.Node) bool {
		o := logs[n.ID]
		if o == nil || o == l || o.history != l.history {
			return false
		}
		x := o.segmentAt(base)
		return x != nil && x.view != nil
	})
}
