package threads

import (
	"slices"
	"time"

	"github.com/galeratop/galeratop/model"
)

// Cost is what a thread takes of its host. The zero value is unknown.
type Cost struct {
	model.HostThread
	// Guessed is set if the statement did not run all the time that was measured, so that the figures include others.
	Guessed bool
}

// CostOf joins a row of a node's process list with what the host last measured. The IDs may be nil, or newer
// than the node.
func CostOf(n *model.Node, p *model.Process, ids *model.OSThreads) Cost {
	h := n.HostUsage()
	if h.Threads == nil || ids == nil || ids.At.Before(n.Restart) {
		return Cost{}
	}
	// Some lists count whole seconds, so it may have begun earlier.
	began := n.Sample.At.Add(-p.Time)
	if ids.Pooled && !keptItsThread(n, p, began, ids) {
		return Cost{}
	}
	at := slices.IndexFunc(*h.Threads, func(t model.HostThread) bool { return t.ID == ids.Of[p.ID] })
	if at < 0 {
		return Cost{}
	}
	// The list and the host are read at their own pace. A statement that has run for long hardly ends between the two.
	throughout := began.Sub(h.At.Add(-h.Span)) <= h.Span/4 && h.At.Sub(n.Sample.At) <= p.Time/4
	return Cost{HostThread: (*h.Threads)[at], Guessed: p.Active() && !throughout}
}

// keptItsThread reports whether a statement is the one that ran when the IDs of a thread pool were read.
func keptItsThread(n *model.Node, p *model.Process, began time.Time, ids *model.OSThreads) bool {
	ranBefore := began.Before(ids.At.Add(-ids.Took))
	return p.Active() && ranBefore && ids.At.Sub(n.Sample.At) <= model.PooledAge
}
