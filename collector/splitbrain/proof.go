package splitbrain

import (
	"maps"
	"slices"
	"time"

	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/model/history"
)

// These are the questions to the history. A nil Log is one that was not read.

// Logs returns the error logs by node ID. Their answers come from the history of all of them.
func (b *Store) Logs() map[string]*Log {
	b.mutex.Lock()
	defer b.mutex.Unlock()
	return maps.Clone(b.logs)
}

type nodeLog struct {
	node *model.Node
	log  *Log
}

func (t nodeLog) forHistory() history.Log {
	l := history.Log{Trace: &history.Trace{}, Label: t.node.Name, NameIsShared: t.node.SharedName != ""}
	l.UUID = t.node.Status().GcommUUID
	if t.log != nil {
		trace := t.log.Trace // a pointer into the Log would keep each earlier History alive
		l.Trace = &trace
	}
	return l
}

// together returns copies of the logs that are parts of one history.
func together(logs []nodeLog) []nodeLog {
	traces := make([]history.Log, len(logs))
	for i, t := range logs {
		traces[i] = t.forHistory()
	}
	out := make([]nodeLog, len(logs))
	for i, n := range history.Of(traces...).Nodes {
		l := *logs[i].log
		l.node, l.events = n, nil
		out[i] = nodeLog{logs[i].node, &l}
	}
	return out
}

// nodesOf returns two logs as nodes of one history: that of all logs if both are from one reading of a Store.
func nodesOf(a, b *Log) (_, _ *history.Node) {
	if a.node.Beside(b.node) {
		return a.node, b.node
	}
	h := history.Of(history.Log{Trace: &a.Trace}, history.Log{Trace: &b.Trace})
	return h.Nodes[0], h.Nodes[1]
}

// Compare returns the first event on which the data of two nodes differs, or nil if the logs show none.
func Compare(a, b *Log) *history.Fork {
	if a == nil || b == nil {
		return nil
	}
	x, y := nodesOf(a, b)
	return x.Fork(y)
}

// Shares compares two nodes' data up to a seqno.
func (l *Log) Shares(o *Log, seqno int64) history.Proof {
	if l == nil || o == nil {
		return history.Unproven
	}
	x, y := nodesOf(l, o)
	return x.Shares(y, seqno)
}

func (l *Log) data() *history.Node {
	switch {
	case l == nil:
		return &history.Node{}
	case l.node == nil:
		return history.Of(history.Log{Trace: &l.Trace}).Nodes[0]
	}
	return l.node
}

// Writes returns how many seqnos of a range are not known to be views.
func (l *Log) Writes(from, to int64) int64 { return l.data().Writes(from, to) }

// Traced reports whether the log shows where any of the node's write-sets came from.
func (l *Log) Traced() bool { return l != nil && l.HasData() }

// Company returns the names of the other members in the last view in which the node was not alone.
func (l *Log) Company() []string {
	if l == nil {
		return nil
	}
	return l.Companions()
}

// RolledBack is Trace.HasBeenPast.
func (l *Log) RolledBack(at history.Position, noCrash bool) bool {
	return l != nil && l.HasBeenPast(at, noCrash)
}

// LatestView returns the newest of the logs' last views, or nil.
func LatestView(logs map[string]*Log) (newest *history.Entry) {
	for _, l := range logs {
		if l == nil {
			continue
		}
		if v := l.LastView(); v != nil && (newest == nil || v.At.After(newest.At)) {
			newest = v
		}
	}
	return newest
}

// EqualSince returns the time from which the logs prove that the members hold the same events. A member is doubtful if
// its log is missing, has a hole, was rotated recently, or starts at a seqno that other logs cover: where it was until
// then is unknown.
func EqualSince(logs map[string]*Log, members []*model.Node, now time.Time) (since time.Time, doubtful []*model.Node) {
	for _, n := range members {
		l := logs[n.ID]
		unproven := l == nil || l.LastView() == nil || l.data().HasHole()
		if unproven || l.Copied.IsZero() && (l.recentlyRotated(now) || l.startsLate(logs, members)) {
			doubtful = append(doubtful, n)
			continue
		}
		since = slices.MaxFunc([]time.Time{since, l.From, l.Copied}, time.Time.Compare)
	}
	return since, doubtful
}

// recentlyRotated reports whether the log starts recently and includes no server start.
func (l *Log) recentlyRotated(now time.Time) bool {
	return !l.HasStartup && now.Sub(l.From) < history.Recent
}

// startsLate reports whether another member's log covers the seqno just before this one starts.
func (l *Log) startsLate(logs map[string]*Log, members []*model.Node) bool {
	base := l.data().First() - 1
	return slices.ContainsFunc(members, func(n *model.Node) bool {
		o := logs[n.ID]
		return o != nil && o != l && o.Position().UUID == l.Position().UUID && o.data().ViewAt(base) != nil
	})
}
