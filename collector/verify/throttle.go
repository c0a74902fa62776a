package verify

import (
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/galeratop/galeratop/collector/db"
	"github.com/galeratop/galeratop/internal/backoff"
	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/model/judge"
)

// throttle paces the reading: without pauses while the servers are idle, and with longer ones the more others ask of them.
// It slows down further when they show strain, and stops while one is lagging.
type throttle struct {
	run    *run
	load   float64   // of the busiest server, 0 to 1; always 0 with Fast
	gauged time.Time // when that was read
	ease   float64   // 1, or less after signs of strain
	size   int64     // rows per range
	tick   uint64    // of the last snapshot seen

	latency time.Duration // round-trip time
	first   time.Duration // server time for the first read of this range; 0 before that
	spent   time.Duration // server time since the last pause
}

func newThrottle(r *run) *throttle { return &throttle{run: r, ease: 1, size: 1000} }

// loadedPause is how many times its own work the comparison rests under full load: it takes 2% of one CPU per server.
const loadedPause = 49

// owed returns the pause that is due for the work since the last one. It grows with the square of the load, so that a
// light one hardly slows the comparison. Strain adds at most 5 s.
func (p *throttle) owed() time.Duration {
	spent := float64(p.spent)
	calm := spent * loadedPause * p.load * p.load
	return time.Duration(calm) + min(time.Duration((spent+calm)*(1/p.ease-1)), 5*time.Second)
}

// How long a range should take. A load that arrives is noticed after a range or two.
const (
	shortRange = 50 * time.Millisecond
	longRange  = 200 * time.Millisecond
)

// target returns how long a range should take. Distant servers get longer ones while they are idle, or most of the time
// would be spent on round trips.
func (p *throttle) target() time.Duration {
	if p.run.Fast {
		return longRange
	}
	return min(shortRange+time.Duration((1-p.load)*8*float64(p.latency)), longRange)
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

// finishRange adjusts the range size.
func (p *throttle) finishRange(rows int64) {
	if change := float64(p.target()) / float64(max(p.first, time.Microsecond)); change < 1 || 2*rows >= p.size {
		p.size = min(max(int64(float64(p.size)*min(max(change, 0.25), 2)), 10), maxRangeRows)
	}
}

// How often the load is read: at most, while reading, and at least, during a pause.
const (
	gaugeInterval = 80 * time.Millisecond
	pauseInterval = 500 * time.Millisecond
)

// rest pauses for the work since the last pause. The pause ends early if the load does.
func (p *throttle) rest(ctx context.Context) {
	for begin := time.Now(); ctx.Err() == nil; {
		if !p.run.Fast && time.Since(p.gauged) >= gaugeInterval+4*p.latency {
			p.load, p.gauged = p.run.gaugeLoad(ctx), time.Now()
		}
		left := p.owed() - time.Since(begin)
		if left <= 0 {
			break
		}
		backoff.Sleep(ctx, min(left, max(time.Since(begin), gaugeInterval), pauseInterval))
	}
	p.spent = 0
}

// lagTimeout is how long to wait for a lagging server before excluding it.
const lagTimeout = 30 * time.Second

var errAlone = errors.New("fewer than two servers are left to compare")

// wait returns when the next range may be read.
func (p *throttle) wait(ctx context.Context) error {
	p.rest(ctx)
	p.first = 0
	for begin := time.Now(); ctx.Err() == nil; backoff.Sleep(ctx, 200*time.Millisecond) {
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
		return p.run.query(ctx, s, "SELECT 1", 1, func(db.Row) {})
	})
	if err == nil {
		p.observeLatency(time.Since(begin))
	}
}

// maxLatency is more than any network distance explains.
const maxLatency = 500 * time.Millisecond

// observeLatency updates a slow moving average: a single reply may be late, and the first ones include connecting.
func (p *throttle) observeLatency(d time.Duration) { p.latency += (min(d, maxLatency) - p.latency) / 8 }

// adapt halves the pace while a server shows strain, and raises it again slowly.
func (p *throttle) adapt(s *model.Snapshot) {
	for _, o := range remaining(p.run.servers) {
		if n := s.Node(o.node.ID); n != nil && underLoad(n) {
			p.ease = max(p.ease/2, 0.1)
			return
		}
	}
	p.ease = min(p.ease*1.2, 1)
}

// Thresholds for underLoad.
const (
	busyThreads = 32   // running at once
	pausedShare = 0.01 // of the time, by flow control
	lateSeconds = 2    // replica lag
)

func underLoad(n *model.Node) bool {
	s := n.Status()
	late := false
	links := n.Links()
	for i := range links {
		late = late || links[i].Lag().Or(0) > lateSeconds
	}
	queued := judge.QueueLag(max(s.RecvQueue.V, s.SendQueue.V)) > judge.CaughtUp
	return late || queued || s.ThreadsRunning.Or(0) > busyThreads || n.Rates.Paused.V > pausedShare
}

// maxLagSeconds is how far a replica may be behind and still be read.
const maxLagSeconds = int64(judge.MaxLag / time.Second)

// whyNotComparable returns why a server's rows cannot be compared now, or "".
func whyNotComparable(n *model.Node) string {
	switch {
	case n == nil || !n.Up():
		return "it does not answer"
	case !n.WithoutGalera() && !n.Synced():
		return "it is not synced"
	case !n.WithoutGalera() && judge.LagOf(n) >= judge.Lagging:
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
