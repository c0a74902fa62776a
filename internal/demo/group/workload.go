package group

import (
	"math"
	"time"
)

// workload is what the clients of a node do.
type workload struct {
	node       *Node
	Backlog    int64 // writes waiting to be replicated
	own        int64 // write-sets of this flowTime
	passed     int64 // write-sets since the last thread refresh
	pausedThen time.Duration
	Noise      float64 // around 1
	skew       float64 // around 1: the load balancer is not quite even
	Unsent     float64 // length of the send queue
	Digests    []DigestRow
	scanning   bool // a deployment has dropped an index
	dismissed  int  // scanning clients that left, and come back if the node serves without the index
}

// traffic returns the shop's relative load, around 1: a cycle of a few minutes, with ripples.
func (e *Engine) traffic() float64 {
	t := (e.Now - e.Earlier).Seconds()
	return 1 + 0.3*math.Sin(t/41) + 0.08*math.Sin(t/7.3) + 0.05*math.Sin(t/2.9)
}

// share returns the node's relative share of the traffic, which grows when other nodes are out.
func (w *workload) share() float64 {
	return w.part(w.node.Threads.demand.all, w.node.Engine.demand.all)
}

// writeShare is share for the statements that write.
func (w *workload) writeShare() float64 {
	return w.part(w.node.Threads.demand.writing, w.node.Engine.demand.writing)
}

// part returns a share that follows the clients behind balancers, and the number of nodes that serve without them.
func (w *workload) part(clients, of int) float64 {
	e := w.node.Engine
	if e.Balancers == 0 {
		clients, of = 1, e.serving
	}
	if of == 0 {
		return 0
	}
	return float64(len(e.Nodes)*min(clients, of)) / float64(of) * w.skew
}

// Rate returns how many write-sets per second the node's clients try to commit.
func (w *workload) Rate() float64 {
	n := w.node
	stuck := 0.7 * float64(n.Threads.rowWaiters) / float64(max(len(n.Threads.Clients), 1))
	return w.UsualRate() * n.Engine.Pace * w.writeShare() * w.Noise * (1 - stuck)
}

// UsualRate is Rate without its ups and downs.
func (w *workload) UsualRate() float64 {
	return w.node.Engine.writeRate / float64(len(w.node.Engine.Nodes))
}

// step updates the statement counters and digests.
func (w *workload) step() {
	n := w.node
	w.Noise = 1 + (w.Noise-1)*0.98 + n.Engine.rng.NormFloat64()*0.02
	if n.deployed() && !n.Hung {
		w.moveScanners()
	}
	if !n.Serving() {
		return
	}
	n.Mishaps.step(n)
	replaced := -1
	if w.scanning {
		w.scan()
		replaced = cartLookup()
	}
	stalled := w.Stalled() != ""
	reading, writing := n.Engine.Pace*w.share()*w.Noise*StepTime.Seconds(), n.Engine.Pace*w.writeShare()*w.Noise*StepTime.Seconds()
	slower := 1 + 0.4*max(n.Engine.Pace-1, 0)
	if n.Threads.hot {
		slower *= 2.5
	}
	for i := range Templates {
		t := &Templates[i]
		if t.rate == 0 || i == replaced || (stalled && t.writes()) {
			continue
		}
		if i == sessionLookup && n.hasAdded("shop.sessions", "customer_id") {
			cured := *t
			cured.Took, cured.Examined, t = 0.7, t.sent, &cured
		}
		factor := reading
		if t.writes() {
			factor = writing
		}
		calls := n.Engine.rng.poisson(t.rate * factor)
		w.Digests[i].advance(n.Engine.Now, t, calls, slower)
		n.Count.Questions += calls
		n.Count.RowsRead += calls * t.lookups()
		if t.Took*slower > 2000 {
			n.Count.Slow += calls
		}
	}
}

// Stalled returns what commits on this node are waiting for, or "".
func (w *workload) Stalled() string {
	n := w.node
	switch v := n.View; {
	case v == nil || !v.Primary:
		return ""
	case v.SuspectSince > 0:
		return WaitCertify
	case n.Engine.DDL.blocks(n):
		return WaitTOI
	case n.Threads.HasRole(roleAlter):
		return WaitCertify
	case n.Frozen:
		return WaitLock
	case v.Lag > 0 && w.Backlog >= w.maxBacklog()/2:
		return WaitCertify
	case v.PausedBy() != nil:
		return WaitFlow
	}
	return ""
}

// writes replicates the node's writes of one flowTime and returns their number.
func (w *workload) writes(paused bool) int64 {
	n := w.node
	if !n.Serving() {
		return 0
	}
	w.Backlog += n.Engine.rng.poisson(w.Rate() * flowTime.Seconds())
	if paused {
		n.Count.Paused += flowTime
	}
	if paused || n.Frozen || n.Engine.DDL.blocks(n) {
		// Each waiting write occupies a thread.
		w.Backlog = min(w.Backlog, w.maxBacklog())
		return 0
	}
	sets := w.Backlog
	if sets > 5 { // a backlog drains faster than the normal rate, but not at once
		sets = min(sets, n.Engine.rng.poisson(1.5*w.Rate()*flowTime.Seconds()))
	}
	if n.View.Lag > 0 { // little gets through on the slow member, about half elsewhere
		through := 0.55
		if n.Lag > 0 {
			through = 0.15
		}
		sets = min(sets, n.Engine.rng.poisson(through*w.Rate()*flowTime.Seconds()))
		w.Backlog = min(w.Backlog, w.maxBacklog())
	}
	w.Backlog -= min(sets, w.Backlog)
	w.own = sets
	w.passed += sets
	n.Count.Replicated += sets
	n.Count.ReplicatedBytes += sets*WriteBytes + n.Engine.rng.Int64N(sets*200+1)
	n.Count.Keys += sets * 4
	w.conflicts(sets)
	return sets
}

// maxBacklog returns how many commits can wait: half of the threads.
func (w *workload) maxBacklog() int64 { return int64(w.node.Engine.Threads)/2 + 1 }

// conflicts draws certification failures and brute-force aborts. A longer queue means staler reads, and so more of
// them.
func (w *workload) conflicts(sets int64) {
	n := w.node
	share := n.Engine.Contention + 0.0004 + 0.00002*min(float64(n.Flow.Queue), 400)
	if !n.Engine.collide() {
		share = 0
	}
	failed := min(n.Engine.rng.poisson(float64(sets)*share), sets)
	aborted := n.Engine.rng.poisson(float64(sets) * share * 0.7)
	n.Count.CertFailures += failed
	n.Count.BfAborts += aborted
	n.Count.Replays += n.Engine.rng.poisson(float64(aborted) * 0.05)
	n.Count.Commits += sets - failed
}

// send grows the send queue while the network is slow, and drains it otherwise.
func (w *workload) send() {
	n := w.node
	if n.Lag > 0 && n.View != nil {
		w.Unsent = min(w.Unsent+w.Rate()*0.12*StepTime.Seconds(), 900)
	} else {
		w.Unsent *= 0.8
	}
	n.Count.SendMax = max(n.Count.SendMax, int64(w.Unsent))
	n.Count.SendSum += int64(w.Unsent)
}

// conditions holds what affects all client threads during one refresh.
type conditions struct {
	stall       string  // what commits wait for, or ""
	through     float64 // share of the waiting commits that still got through
	crowded     bool    // the application uses every connection in its pool
	disconnects int     // how many clients may disconnect from a node that is not serving
}

func (w *workload) conditions() conditions {
	n := w.node
	m := conditions{stall: w.Stalled(), disconnects: 1 + n.Engine.Threads/40}
	if m.stall == "" && n.Count.Paused-w.pausedThen > threadTime/5 {
		m.stall = WaitFlow
	}
	// A pause is a sequence of short ones: some commits get through in between.
	m.through = float64(w.passed) / float64(w.passed+w.Backlog+1)
	m.crowded = m.stall != "" && w.Backlog >= w.maxBacklog()/2
	return m
}
