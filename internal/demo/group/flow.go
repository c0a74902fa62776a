package group

import (
	"math"
	"strconv"

	"github.com/galeratop/galeratop/internal/lists"
	"github.com/galeratop/galeratop/model"
)

// Throughput and sizes.
const (
	applyRate   = 900.0 // write-sets per second and applier thread
	WriteBytes  = 1340  // average size of a write-set
	gcacheBytes = 384 << 20

	meanParallelism, parallelismSwing = 22, 9
)

// flow is a node's receive queue and flow-control state.
type flow struct {
	node      *Node
	Queue     int64   // write-sets waiting to be applied
	Requested bool    // this node pauses the group
	Speed     float64 // relative disk speed; 1 is normal
	credit    float64 // fraction of a write-set already applied
}

// flow runs a component for one flowTime: it orders new write-sets, applies them and updates flow control.
func (e *Engine) flow(v *view) {
	if v.frozen {
		return
	}
	v.Lag = v.maxLag()
	paused := v.PausedBy() != nil
	var total, bytes int64
	if v.Primary && v.SuspectSince == 0 {
		for _, n := range v.Members {
			sets := n.Load.writes(paused)
			e.Ledger.ordered(n, v.branch, v.Seqno+total, sets)
			total += sets
			bytes += sets * WriteBytes
		}
		v.Seqno += total
	}
	for _, n := range v.Members {
		n.Flow.deliver(total, bytes)
		n.Flow.apply()
		if v.Primary && v.SuspectSince == 0 {
			n.Flow.Control(v)
		}
	}
}

// drain applies the whole queue at once.
func (f *flow) drain() {
	n := f.node
	n.Committed += f.Queue
	f.Queue = 0
	n.Rows = n.Rows.grow(n.Rows.newest(), n.Committed)
}

// deliver hands the component's write-sets to one member. Its own are applied
// already, the others go into the receive queue.
func (f *flow) deliver(total, bytes int64) {
	n := f.node
	if n.Arbitrator || total == 0 {
		return
	}
	own := n.Load.own
	n.Load.own = 0
	others := total - own
	f.Queue += others
	n.Count.Received += others
	n.Count.ReceivedBytes += bytes - own*WriteBytes
	n.Count.RecvMax = max(n.Count.RecvMax, f.Queue)
	n.Count.QueueSamples++
	n.Count.QueueSum += f.Queue
}

// apply applies as much of the queue as the appliers can. A joiner applies nothing until its state transfer is done.
func (f *flow) apply() {
	n := f.node
	if n.Arbitrator || !n.alive() || n.View == nil || n.Join != nil || n.Frozen || n.Engine.DDL.blocks(n) {
		return
	}
	threads := float64(n.Appliers())
	if threads > meanParallelism-parallelismSwing { // fewer are never limited by it
		threads = min(threads, f.Parallelism())
	}
	if f.Speed < 1 { // more threads only queue for a slow disk
		threads = min(threads, float64(n.Engine.Profile.appliers))
	}
	f.credit = min(f.credit+threads*applyRate*f.Speed*flowTime.Seconds(), 200)
	done := f.spend()
	f.Queue -= done
	if n.View.Primary {
		n.Committed = n.View.Seqno - f.Queue
	} else {
		n.Committed += done
	}
	n.Rows = n.Rows.grow(n.View.branch, n.Committed)
	n.Engine.Ledger.committed(n)
	n.CachedDownto = max(n.CachedDownto, n.Committed-gcacheBytes/WriteBytes)
}

// spend takes whole write-sets out of the appliers' credit.
func (f *flow) spend() int64 {
	sets := min(f.Queue, int64(f.credit))
	if f.credit -= float64(sets); f.Queue == sets {
		f.credit = min(f.credit, 1) // idle appliers build up no credit
	}
	return sets
}

// Parallelism returns wsrep_cert_deps_distance: how many write-sets can be applied in parallel. It drifts slowly.
func (f *flow) Parallelism() float64 {
	n := f.node
	return meanParallelism + parallelismSwing*math.Sin(n.Engine.Now.Seconds()/67+float64(n.Index))
}

// Limits returns the queue lengths at which the node ends and requests a pause: high is gcs.fc_limit·√members, low is
// high·gcs.fc_factor.
func (f *flow) Limits(v *view) (low, high float64) {
	n := f.node
	high = numericOption(n.Options, "gcs.fc_limit", n.Engine.Profile.fcLimit) * math.Sqrt(float64(len(v.Members)))
	return high * numericOption(n.Options, "gcs.fc_factor", 1), high
}

// Control requests or ends a pause. Donors and desynced nodes request none (gcs.sync_donor is off).
func (f *flow) Control(v *view) {
	if f.Queue == 0 && !f.Requested {
		return
	}
	n := f.node
	low, high := f.Limits(v)
	queue := float64(f.Queue)
	may := !n.Arbitrator && (n.State == model.StateSynced || n.State == model.StateJoined)
	switch {
	case f.Requested && (!may || queue <= low):
		f.Requested = false
	case !f.Requested && may && queue > high && n.State == model.StateSynced:
		f.Requested = true
		n.Count.FCSent++
		for _, m := range v.Members {
			m.Count.FcRecv++
		}
	}
}

// numericOption returns a provider option as a number, or other if it is not set.
func numericOption(options map[string]string, name string, other float64) float64 {
	text, set := options[name]
	if !set {
		return other // the usual case; a parse error would allocate
	}
	if f, err := strconv.ParseFloat(text, 64); err == nil {
		return f
	}
	return other
}

// Serving reports whether the node runs client queries.
func (n *Node) Serving() bool {
	return n.Listening() && !n.Hung && n.Ready() && !n.rejecting()
}

// rejecting reports whether wsrep_reject_queries is set.
func (n *Node) rejecting() bool {
	r := n.variables["wsrep_reject_queries"]
	return r != "" && r != "NONE"
}

// PausedBy returns a member that is pausing the component, or nil.
func (v *view) PausedBy() *Node {
	return lists.Find(v.Members, func(n *Node) bool { return n.Flow.Requested })
}
