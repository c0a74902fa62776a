package judge

import (
	"slices"
	"time"

	"github.com/galeratop/galeratop/model"
)

// Lag is how far a node is behind its group.
type Lag uint8

// The levels. The first go by the receive queue, which is what blocks the writers in flow control. The last goes by time
// alone: a thousand write-sets are an instant for one cluster and an hour for another.
const (
	CaughtUp  Lag = iota // it may be given clients back, and another node may be stopped
	Trailing             // nothing to report, but it is waited for
	Lagging              // it is reported if that lasts, and keeps its clients
	FarBehind            // its clients go to a better node, if there is one
)

const (
	caughtUpQueue = 10
	laggingQueue  = 50
	// MaxLag is the age of the oldest write-set that a node may lack before it is FarBehind. From half of it, it is Lagging.
	MaxLag = 10 * time.Second
)

// LagOf returns the level of a node that answers. An unknown queue is not CaughtUp.
func LagOf(n *model.Node) Lag {
	queue := QueueLag(n.Status().RecvQueue.Or(caughtUpQueue + 1))
	switch {
	case n.Behind > MaxLag:
		return FarBehind
	case n.Behind > MaxLag/2:
		return max(queue, Lagging)
	}
	return queue
}

// QueueLag returns the level that a receive queue shows by itself.
func QueueLag(queue int64) Lag {
	switch {
	case queue >= laggingQueue:
		return Lagging
	case queue > caughtUpQueue:
		return Trailing
	}
	return CaughtUp
}

// keepsUpFor is how long a node that was too far behind has to stay within half of the limit.
const keepsUpFor = 5 * time.Second

// Gate keeps a node at the limit from going in and out of a balancer, each time at the cost of its connections.
type Gate struct {
	late time.Time // when it was last behind by more than half of the limit
	shut bool
}

// Shut reports whether the node is too far behind, or has not yet shown that it keeps up.
func (g *Gate) Shut(n *model.Node, limit time.Duration) bool {
	if !n.Up() {
		return g.shut
	}
	if n.Behind > limit/2 {
		g.late = n.Sample.At
	}
	g.shut = n.Behind > limit || (g.shut && n.Sample.At.Sub(g.late) < keepsUpFor)
	return g.shut
}

// backlog is the write-sets that a node lacks, with the times at which its group committed them.
type backlog struct {
	batches []batch // oldest first
	head    int64   // the group's seqno
	at      time.Time
}

// batch is the seqnos after from, up to and including to. They are taken to be spread evenly over its time.
type batch struct {
	from, to   int64
	start, end time.Time
}

const maxBatches = 120

// next takes a node and the most advanced one of its side, and returns the age of the oldest write-set that it lacks.
// pace is the write-sets a second of the side.
func (b *backlog) next(n, leader *model.Node, pace float64) time.Duration {
	own, head, at := n.Status().LastCommitted.V, leader.Status().LastCommitted.V, leader.Sample.At
	if b.at.IsZero() || head < b.head {
		// Whoever arrives late has to say the same, so what was lacking before is dated by the pace.
		*b = backlog{head: own, at: at}
		if pace > 0 {
			b.at = at.Add(-time.Duration(min(float64(head-own)/pace, time.Hour.Seconds()) * float64(time.Second)))
		}
	}
	if last := len(b.batches) - 1; head > b.head && last == maxBatches {
		b.batches[last].to, b.batches[last].end = head, at
	} else if head > b.head {
		b.batches = append(b.batches, batch{b.head, head, b.at, at})
	}
	b.head, b.at = head, at
	b.batches = slices.DeleteFunc(b.batches, func(x batch) bool { return x.to <= own })
	if len(b.batches) == 0 {
		return 0
	}
	first := b.batches[0]
	share := float64(max(own+1-first.from, 0)) / float64(first.to-first.from)
	committed := first.start.Add(time.Duration(share * float64(first.end.Sub(first.start))))
	return max(n.Sample.At.Sub(committed), 0)
}
