package record

import (
	"context"
	"iter"
	"sync/atomic"
	"time"

	"github.com/galeratop/galeratop/model"
)

// Player plays a recording to a console.
type Player struct {
	Loop bool // start over at the end

	reader   *Reader
	out      chan *model.Snapshot
	interval atomic.Int64 // time between snapshots; 0 for real time
	from     atomic.Pointer[time.Time]
	seeks    chan struct{}
	over     atomic.Bool
	lastErr  atomic.Pointer[error]
}

// Play returns a player that starts at from, or at the beginning if from is zero.
func Play(r *Reader, from time.Time) *Player {
	p := &Player{reader: r, out: make(chan *model.Snapshot, 1), seeks: make(chan struct{}, 1)}
	p.from.Store(&from)
	return p
}

// Snapshots delivers the newest snapshot; it is closed when Run ends.
func (p *Player) Snapshots() <-chan *model.Snapshot { return p.out }

// Demand does nothing: a recording cannot collect more.
func (*Player) Demand(model.Subject) {}

// SetInterval sets how much time passes between two snapshots.
func (p *Player) SetInterval(d time.Duration) { p.interval.Store(int64(d)) }

// Seek continues playback at another time.
func (p *Player) Seek(to time.Time) {
	p.from.Store(&to)
	select {
	case p.seeks <- struct{}{}:
	default:
	}
}

// Event returns the time of the next event after from, or with back the last one before it; zero if there is none. It
// reads the file.
func (p *Player) Event(ctx context.Context, from time.Time, back bool) time.Time {
	for s := range p.reader.WithEvents(ctx, from, back, p.failed) {
		return s.At
	}
	return time.Time{}
}

// Span returns the earliest and the latest time.
func (p *Player) Span() (from, to time.Time) { return p.reader.Span() }

// Over reports whether the end was reached.
func (p *Player) Over() bool { return p.over.Load() }

// Before yields the snapshots in the span before the start, the last seek or the last step back of the clock.
func (p *Player) Before(span time.Duration) iter.Seq[*model.Snapshot] {
	from := *p.from.Load()
	return p.reader.Between(from.Add(-span), from.Add(-1), p.failed)
}

func (p *Player) failed(err error) { p.lastErr.Store(&err) }

// TakeError returns and clears the reason why a part was last skipped, if any.
func (p *Player) TakeError() error {
	if err := p.lastErr.Swap(nil); err != nil {
		return *err
	}
	return nil
}

// Run plays until the context ends.
func (p *Player) Run(ctx context.Context) {
	defer close(p.out)
	for ctx.Err() == nil {
		if !p.play(ctx) {
			continue
		}
		var again <-chan time.Time
		if p.Loop {
			again = time.After(maxPause)
		}
		p.over.Store(true)
		select {
		case <-again:
			p.from.Store(&time.Time{})
		case <-p.seeks:
		case <-ctx.Done():
		}
		p.over.Store(false)
	}
}

// play reports whether it reached the end without being interrupted.
func (p *Player) play(ctx context.Context) (end bool) {
	var before time.Time
	from := p.from.Load()
	for s := range p.reader.onwards(*from, p.failed) {
		if !p.wait(ctx, before, s.At) {
			return false
		}
		if s.At.Before(before) { // The console takes a step of the clock for a jump, and asks what came before.
			step := new(s.At)
			p.from.CompareAndSwap(from, step)
			from = step
		}
		before = s.At
		select {
		case <-p.out: // drop an unread snapshot
		default:
		}
		p.out <- s
	}
	return true
}

// maxPause limits how long playback waits at a gap in the recording.
const maxPause = 2 * time.Second

// wait sleeps until the next snapshot is due. It returns false on a seek or cancellation.
func (p *Player) wait(ctx context.Context, before, next time.Time) bool {
	d := time.Duration(p.interval.Load())
	if d == 0 {
		d = min(next.Sub(before), maxPause)
	}
	if before.IsZero() {
		d = 0
	}
	select {
	case <-p.seeks:
		return false
	default:
	}
	select {
	case <-time.After(d):
		return true
	case <-p.seeks:
	case <-ctx.Done():
	}
	return false
}
