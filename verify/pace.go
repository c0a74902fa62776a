package verify

import (
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/galeratop/galeratop/collector/ask"
	"github.com/galeratop/galeratop/model"
)

// pace keeps the load bounded: a range takes a moment, and most of the time nothing is read. It slows down when the
// servers are busy, and stops while one of them is behind.
type pace struct {
	run    *run
	share  float64 // of the time in which something is read, 0..1
	most   float64 // the share of a calm cluster
	target time.Duration
	size   int64 // rows a range
	owed   time.Duration
	tick   uint64 // of the snapshot that was looked at last

	latency time.Duration // of an answer without work
	first   time.Duration // that servers worked on this range when it was read first; 0: not yet
	spent   time.Duration // that they worked in all since the last rest
}

// What is read at most: by default a twenty-fifth of a processor on each server.
func paceOf(r *run) *pace {
	p := &pace{run: r, most: 1.0 / 25, target: 50 * time.Millisecond, size: 1000}
	if r.Fast {
		p.most, p.target = 1, 200*time.Millisecond
	}
	p.share = p.most
	return p
}

const mostSize = 200_000 // rows

// worked notes how long an answer took. What distance and a busy machine add to it is no work: between continents, every
// range would seem too large.
func (p *pace) worked(d time.Duration) time.Duration {
	d = max(d-p.latency, d/20)
	p.spent += d
	return d
}

// read notes how long it took to read a range. Only the first time counts for its size: it may be read again because of
// rows that are on their way.
func (p *pace) read(d time.Duration) {
	if d = p.worked(d); p.first == 0 {
		p.first = d
	}
}

// took notes how long is rested, and learns from a range with so many rows.
func (p *pace) took(rows int64) {
	p.owed = min(time.Duration(float64(p.spent)*(1-p.share)/p.share), 5*time.Second)
	if change := float64(p.target) / float64(max(p.first, time.Microsecond)); change < 1 || rows >= p.size {
		p.size = min(max(int64(float64(p.size)*min(max(change, 0.25), 2)), 10), mostSize)
	}
	p.spent = 0
}

// patience is how long a server that is behind is waited for.
const patience = 30 * time.Second

var errAlone = errors.New("fewer than two servers are left to compare")

// wait returns when the next range may be read.
func (p *pace) wait(ctx context.Context) error {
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
		for _, o := range present(p.run.servers) {
			reason := unfit(s.Node(o.node.ID))
			if reason != "" && time.Since(begin) > patience {
				o.left = reason
			} else if reason != "" {
				why = o.node.Name + ": " + reason
			}
		}
		if len(present(p.run.servers)) < 2 {
			return errAlone
		}
		if why == "" {
			return nil
		}
		p.run.report("waiting for "+why, "", p.run.progress.Tables)
	}
	return ctx.Err()
}

// ping finds out how long an answer takes that is no work.
func (p *pace) ping(ctx context.Context) {
	begin := time.Now()
	err := p.run.each(ctx, p.run.servers, func(ctx context.Context, _ int, s *server) error {
		return p.run.query(ctx, s, "SELECT 1", 1, func(ask.Row) {})
	})
	if err == nil {
		p.distant(time.Since(begin))
	}
}

// farthest is what no distance adds to an answer.
const farthest = 500 * time.Millisecond

// distant learns slowly: an answer may be late for once, and the first ones wait for a connection.
func (p *pace) distant(d time.Duration) { p.latency += (min(d, farthest) - p.latency) / 8 }

// adapt halves the share while the servers are busy, and raises it again slowly.
func (p *pace) adapt(s *model.Snapshot) {
	for _, o := range present(p.run.servers) {
		if n := s.Node(o.node.ID); n != nil && strained(n) {
			p.share = max(p.share/2, p.most/10)
			return
		}
	}
	p.share = min(p.share*1.2, p.most)
}

// Signs of strain.
const (
	busyThreads = 32   // running at once
	pausedShare = 0.01 // of the time, by flow control
	queueLong   = 20   // write-sets that wait
	lateSeconds = 2    // of a replica
)

func strained(n *model.Node) bool {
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
	queueMost   = 200
	secondsMost = 10
)

// unfit says why a server's rows cannot be compared now; "" if they can.
func unfit(n *model.Node) string {
	switch {
	case n == nil || !n.Up():
		return "it does not answer"
	case !n.WithoutGalera() && !n.Synced():
		return "it is not synced"
	case !n.WithoutGalera() && n.Status().RecvQueue.Or(0) > queueMost:
		return "it has a long queue of write-sets to apply"
	case !n.WithoutGalera():
		return ""
	}
	links := n.Links()
	if n.Replicates() != model.Off && len(links) == 0 { // seen in its process list only, or not asked yet
		return "how far it has replicated is unknown: the account may lack SLAVE MONITOR or REPLICATION CLIENT"
	}
	for i := range links {
		switch lag := links[i].Age(); { // one that is late on purpose is late
		case !links[i].Running():
			return "its replication has stopped"
		case !lag.Known:
			return "its lag is unknown"
		case lag.V > secondsMost:
			return fmt.Sprintf("it is %d s behind", lag.V)
		}
	}
	return ""
}
