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
	Loop bool // begin anew at the end

	reader  *Reader
	out     chan *model.Snapshot
	pace    atomic.Int64 // time between two snapshots; 0: as they were taken
	from    atomic.Pointer[time.Time]
	sought  chan struct{}
	over    atomic.Bool
	trouble atomic.Pointer[error]
}

// Play plays a recording from a time on; the zero time is its beginning.
func Play(r *Reader, from time.Time) *Player {
	p := &Player{reader: r, out: make(chan *model.Snapshot, 1), sought: make(chan struct{}, 1)}
	p.from.Store(&from)
	return p
}

// Snapshots delivers the newest snapshot; it is closed when Run ends.
func (p *Player) Snapshots() <-chan *model.Snapshot { return p.out }

// Demand does nothing: a recording has what it has.
func (*Player) Demand(model.Subject) {}

// SetInterval sets how much time passes between two snapshots.
func (p *Player) SetInterval(d time.Duration) { p.pace.Store(int64(d)) }

// Seek goes on at another time.
func (p *Player) Seek(to time.Time) {
	p.from.Store(&to)
	select {
	case p.sought <- struct{}{}:
	default:
	}
}

// Event is when the next event after a time was recorded, or the last one before it; zero: there is none. It reads the file.
func (p *Player) Event(ctx context.Context, from time.Time, back bool) time.Time {
	for s := range p.reader.Eventful(ctx, from, back, p.failed) {
		return s.At
	}
	return time.Time{}
}

// Span is from when to when the recording goes.
func (p *Player) Span() (from, to time.Time) { return p.reader.Span() }

// Over reports whether the end was reached.
func (p *Player) Over() bool { return p.over.Load() }

// Before are the snapshots of some time before the one from which it plays.
func (p *Player) Before(span time.Duration) iter.Seq[*model.Snapshot] {
	from := *p.from.Load()
	return p.reader.Between(from.Add(-span), from.Add(-1), p.failed)
}

func (p *Player) failed(err error) { p.trouble.Store(&err) }

// Trouble is why a part was left out since it was last asked; nil: none was.
func (p *Player) Trouble() error {
	if err := p.trouble.Swap(nil); err != nil {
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
			again = time.After(longest)
		}
		p.over.Store(true)
		select {
		case <-again:
			p.from.Store(&time.Time{})
		case <-p.sought:
		case <-ctx.Done():
		}
		p.over.Store(false)
	}
}

// play reports whether it came to the end; else another time was sought.
func (p *Player) play(ctx context.Context) (end bool) {
	var before time.Time
	_, last := p.reader.Span()
	for s := range p.reader.Between(*p.from.Load(), last, p.failed) {
		if !p.rest(ctx, before, s.At) {
			return false
		}
		before = s.At
		select {
		case <-p.out: // nobody took it
		default:
		}
		p.out <- s
	}
	return true
}

// longest is how long a gap in a recording is at most waited for.
const longest = 2 * time.Second

// rest waits for the time of the next snapshot; it is false if that is no longer wanted.
func (p *Player) rest(ctx context.Context, before, next time.Time) bool {
	d := time.Duration(p.pace.Load())
	if d == 0 {
		d = min(next.Sub(before), longest)
	}
	if before.IsZero() {
		d = 0
	}
	select {
	case <-p.sought:
		return false
	default:
	}
	select {
	case <-time.After(d):
		return true
	case <-p.sought:
	case <-ctx.Done():
	}
	return false
}
