package verify

import (
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/galeratop/galeratop/collector/ask"
	"github.com/galeratop/galeratop/model"
)

// throttle limits the load by reading small ranges with long pauses. It slows down when servers are busy, and stops
// while one is lagging.
type throttle struct {
	run      *run
	share    float64 // fraction of time spent reading
	maxShare float64 // share on an idle cluster
	target   time.Duration
	size     int64 // rows per range
	owed     time.Duration
	tick     uint64 // of the last snapshot seen

	latency time.Duration // round-trip time
	first   time.Duration // server time for the first read of this range; 0 before that
	spent   time.Duration // server time since the last pause
}

// newThrottle allows 4% of one CPU per server, or all of it with Fast.
func newThrottle(r *run) *throttle {
	p := &throttle{run: r, maxShare: 1.0 / 25, target: 50 * time.Millisecond, size: 1000}
	if r.Fast {
		p.maxShare, p.target = 1, 200*time.Millisecond
	}
	p.share = p.maxShare
	return p
}

const maxRangeRows = 200_000

// worked records a query's duration minus latency. Otherwise every range would seem too large across continents or on a
// busy machine.
func (p *throttle) worked(d time.Duration) time.Duration {
	d = max(d-p.latency, d/20)
	p.spent += d
	return d
}

// read records how long a range took. Only its first read affects the range size: writes in flight may force rereads.
func (p *throttle) read(d time.Duration) {
	if d = p.worked(d); p.first == 0 {
		p.first = d
	}
}

// finishRange computes the next pause and adjusts the range size.
func (p *throttle) finishRange(rows int64) {
	p.owed = min(time.Duration(float64(p.spent)*(1-p.share)/p.share), 5*time.Second)
	if change := float64(p.target) / float64(max(p.first, time.Microsecond)); change < 1 || rows >= p.size {
		p.size = min(max(int64(float64(p.size)*min(max(change, 0.25), 2)), 10), maxRangeRows)
	}
	p.spent = 0
}

// lagTimeout is how long to wait for a lagging server before excluding it.
const lagTimeout = 30 * time.Second

var errAlone = errors.New("fewer than two servers are left to compare")

// wait returns when the next range may be read.
func (p *throttle) wait(ctx context.Context) error {
	sleep(ctx, p.owed)
	p.owed, p.first = 0, 0
	for begin := time.Now(); ctx.Err() == nil; sleep(ctx, 200*time.Millisecond) {
		s := p.run.Latest()
		if s.Tick != p.tick {
			p.tick = s.Tick
			p.adapt(s)
			p.ping(ctx)
		}
		why := ""
		for _, o := range remaining(p.run.servers) {
			reason := whyNotComparable(s.Node(o.node.ID))
			if reason != "" && time.Since(begin) > lagTimeout {
				o.excluded = reason
			} else if reason != "" {
				why = o.node.Name + ": " + reason
			}
		}
		if len(remaining(p.run.servers)) < 2 {
			return errAlone
		}
		if why == "" {
			return nil
		}
		p.run.report("waiting for "+why, "", p.run.progress.Tables)
	}
	return ctx.Err()
}

// ping measures the round-trip time.
func (p *throttle) ping(ctx context.Context) {
	begin := time.Now()
	err := p.run.each(ctx, p.run.servers, func(ctx context.Context, _ int, s *server) error {
		return p.run.query(ctx, s, "SELECT 1", 1, func(ask.Row) {})
	})
	if err == nil {
		p.observeLatency(time.Since(begin))
	}
}

// maxLatency is more than any network distance explains.
const maxLatency = 500 * time.Millisecond

// observeLatency updates a slow moving average: a single reply may be late, and the first ones include connecting.
func (p *throttle) observeLatency(d time.Duration) { p.latency += (min(d, maxLatency) - p.latency) / 8 }

// adapt halves the share while the servers are busy, and raises it again slowly.
func (p *throttle) adapt(s *model.Snapshot) {
	for _, o := range remaining(p.run.servers) {
		if n := s.Node(o.node.ID); n != nil && underLoad(n) {
			p.share = max(p.share/2, p.maxShare/10)
			return
		}
	}
	p.share = min(p.share*1.2, p.maxShare)
}

// Thresholds for underLoad.
const (
	busyThreads = 32   // running at once
	pausedShare = 0.01 // of the time, by flow control
	queueLong   = 20   // queued write-sets
	lateSeconds = 2    // replica lag
)

func underLoad(n *model.Node) bool {
	s := n.Status()
	late := false
	links := n.Links()
	for i := range links {
		late = late || links[i].Lag().Or(0) > lateSeconds
	}
	return late || s.ThreadsRunning.Or(0) > busyThreads || n.Rates.Paused.V > pausedShare || max(s.RecvQueue.Or(0), s.SendQueue.Or(0)) > queueLong
}

// A server this far behind is not read at all.
const (
	maxRecvQueue  = 200
	maxLagSeconds = 10
)

// whyNotComparable returns why a server's rows cannot be compared now, or "".
func whyNotComparable(n *model.Node) string {
	switch {
	case n == nil || !n.Up():
		return "it does not answer"
	case !n.WithoutGalera() && !n.Synced():
		return "it is not synced"
	case !n.WithoutGalera() && n.Status().RecvQueue.Or(0) > maxRecvQueue:
		return "it has a long queue of write-sets to apply"
	case !n.WithoutGalera():
		return ""
	}
	links := n.Links()
	if n.Replicates() != model.Off && len(links) == 0 { // only seen in its process list, or not polled yet
		return "how far it has replicated is unknown: the account may lack SLAVE MONITOR or REPLICATION CLIENT"
	}
	for i := range links {
		switch lag := links[i].Age(); {
		case !links[i].Running():
			return "its replication has stopped"
		case links[i].Stalled():
			return "a server that it replicates from " + links[i].Hold().Says()
		case links[i].Delayed() > maxLagSeconds:
			return fmt.Sprintf("it is delayed by %d s", links[i].Delayed())
		case !lag.Known:
			return "its lag is unknown"
		case lag.V > maxLagSeconds:
			return fmt.Sprintf("it is %d s behind", lag.V)
		}
	}
	return ""
}
