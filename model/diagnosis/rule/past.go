package rule

import (
	"slices"
	"time"

	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/model/galera"
	"github.com/galeratop/galeratop/model/gtid"
)

// Past is what a diagnosis remembers from snapshot to snapshot.
type Past struct {
	steady   int                  // snapshots in a row with the same membership
	shape    []seat               // the membership
	nodes    map[string]*NodePast // by ID
	states   workStates
	troubles []model.Trouble
	gap      writerGap

	Arbitration Arbitration
	Writes      writes
	Large       largeWrites
	Usual       Usual
	Shift       Shift
	// Failures and Cuts are the baselines of failed writes and of broken connections.
	Failures, Cuts Baseline
	Spells         Spells
	Idle           Idleness
	Holdups        Holdups
}

// NodePast is what is remembered of one node.
type NodePast struct {
	Queue       []galera.QueuePoint // of the receive queue, the oldest first, at most queueDepth
	State       model.State         // of the last sample
	StateSince  time.Time           // when it entered State
	Desynced    time.Time           // time of the first status with desync_count > 0; zero if not desynced
	NotDesynced time.Time           // time of the last status with desync_count = 0
	ViewChanges []time.Time         // when the view changed, in the last ten minutes
	confID      model.Num           // the last that was known
	LastPrimary time.Time           // when it was last seen in a Primary Component
	Delivery    delivery            // of its own messages to the group
	Drops       []time.Time         // when it dropped out of a surviving Primary Component, in the last ten minutes
	Lag         []galera.QueuePoint // seconds behind an asynchronous source
	lagBy       model.LagMeasure    // how Lag was measured
	Unapplied   []galera.QueuePoint // transactions that the replica has received and not applied
	arrivals    map[string]arrival  // by the address of the source
	Counted     Counted             // how its clients fared lately
	Work        Work                // what its clients ran lately
	Waits       Queues              // where its clients stood lately
	History     []galera.QueuePoint // length of InnoDB's history list
	Memory      Memory
	Conflicts   conflictRates
	sent        float64         // bytes of write-sets per second, smoothed
	answers     []time.Duration // how long its last samples took
	leave       leave
	holders     holders
	away        time.Time // since when a node that has answered does not; zero while it does
	inside      bool      // it was in a Primary Component, by its own status or the group's
}

const (
	queueDepth = 15
	// FlapSpan is how long view changes and drop-outs are retained.
	FlapSpan = 10 * time.Minute
)

// NewPast returns an empty Past.
func NewPast() *Past {
	return &Past{
		nodes: make(map[string]*NodePast), states: workStates{},
		Failures: newBaseline("statements-fail"), Cuts: newBaseline("connections-cut"),
	}
}

// Node returns a node's history, never nil.
func (p *Past) Node(id string) *NodePast {
	n := p.nodes[id]
	if n == nil {
		n = &NodePast{State: model.StateUnknown}
		p.nodes[id] = n
	}
	return n
}

// Add records a snapshot, and notes the orderly stops in its nodes.
func (p *Past) Add(s *model.Snapshot) {
	p.updateTroubles(s)
	shape := membership(s)
	if slices.Equal(shape, p.shape) {
		p.steady++
	} else {
		p.steady, p.shape = 1, shape
	}
	for _, n := range s.Nodes {
		past := p.Node(n.ID)
		if n.Up() {
			past.away = time.Time{}
			past.update(n, s.At)
			past.holders.update(n, s.At)
			past.Work.update(n.Sample, p.states)
		} else if n.Sample != nil {
			past.away = n.Since
		}
	}
	p.Arbitration.update(p, s)
	p.Writes.update(s)
	p.Large.update(s)
	p.Usual.update(p, s)
	p.Failures.update(s)
	p.Cuts.update(s)
	p.Spells.update(s)
	p.Idle.update(s)
	p.updateDrops(s)
	p.updateLeaves(s)
}

func (p *NodePast) update(n *model.Node, now time.Time) {
	p.Conflicts.update(n)
	st, first := n.Status(), p.StateSince.IsZero()
	if state := st.State(); state != p.State {
		p.State, p.StateSince = state, now
	}
	switch desynced := st.DesyncCount.Or(0) > 0; {
	case desynced && p.Desynced.IsZero():
		p.Desynced = n.Sample.At
		// Several samples may precede the first snapshot. Variables read after the first of them also reflect this
		// desync.
		if v := n.Sample.Slow.Variables; first && v != nil && v.At.Before(p.Desynced) {
			p.Desynced = v.At.Add(-1)
		}
	case !desynced:
		p.Desynced, p.NotDesynced = time.Time{}, n.Sample.At
	}
	if st.ConfID.Known {
		if p.confID.Known && st.ConfID != p.confID {
			p.ViewChanges = append(p.ViewChanges, now)
		}
		p.confID = st.ConfID
	}
	if st.InPrimary() {
		p.LastPrimary = now
	}
	p.updateDelivery(st.EVSReplLatency, now)
	p.Counted.update(n.Sample)
	p.Waits.Add(n)
	p.updateLag(n)
	p.updateHistory(n)
	p.Memory.update(n)
	p.updateArrivals(n)
	p.ViewChanges = slices.DeleteFunc(p.ViewChanges, func(t time.Time) bool { return now.Sub(t) > FlapSpan })
	if len(p.Queue) > 0 && !n.Sample.At.After(p.Queue[len(p.Queue)-1].At) {
		return
	}
	p.sent += (n.Rates.ReplicatedBps.V - p.sent) / float64(min(max(len(p.answers), 1), queueDepth/2))
	p.answers = append(p.answers[max(0, len(p.answers)-queueDepth):], n.Sample.Took)
	p.Queue = appendPoint(p.Queue, galera.QueuePoint{At: n.Sample.At, Queue: st.RecvQueue.Or(0), Applied: st.LastCommitted.Or(0), View: st.ConfID.Or(-1)})
}

// updateDelivery tracks message latency. Delays around a view change say nothing about the network and are discarded.
func (p *NodePast) updateDelivery(latency string, now time.Time) {
	p.Delivery.update(latency, now)
	if n := len(p.ViewChanges); n > 0 && now.Sub(p.ViewChanges[n-1]) < viewSettles {
		p.Delivery.means = nil
	}
}

// viewSettles is how long messages delayed by a view change keep arriving.
const viewSettles = 3 * time.Second

// membership returns a fingerprint of all nodes' views.
func membership(s *model.Snapshot) []seat {
	seats := make([]seat, len(s.Nodes))
	for i, n := range s.Nodes {
		st := n.Status()
		seats[i] = seat{n.ID, st.ClusterStatus, st.IncomingAddrs, st.EVSState, st.ConfID.V, st.ClusterSize.V, n.Up()}
	}
	return seats
}

// seat is what one node says of the membership.
type seat struct {
	node, status, members, evs string
	view, size                 int64
	up                         bool
}

// updateLag tracks the lag of the node's first link.
func (p *NodePast) updateLag(n *model.Node) {
	links := n.Links()
	if len(links) == 0 || !links[0].Lag().Known {
		p.Lag, p.Unapplied = nil, nil
		return
	}
	if links[0].LateBy != p.lagBy { // different measures are not comparable
		p.Lag, p.lagBy = nil, links[0].LateBy
	}
	at := n.Sample.Slow.Replication.At
	if len(p.Lag) > 0 && !at.After(p.Lag[len(p.Lag)-1].At) {
		return
	}
	p.Lag = appendPoint(p.Lag, galera.QueuePoint{At: at, Queue: links[0].Lag().V})
	if n, ok := gtid.Count(links[0].DoneGTID, links[0].GotGTID); ok {
		p.Unapplied = appendPoint(p.Unapplied, galera.QueuePoint{At: at, Queue: n})
	}
}

// appendPoint appends next and keeps the last queueDepth points.
func appendPoint(points []galera.QueuePoint, next galera.QueuePoint) []galera.QueuePoint {
	points = append(points, next)
	if extra := len(points) - queueDepth; extra > 0 {
		points = append(points[:0], points[extra:]...)
	}
	return points
}
