package collector

import (
	"context"
	"time"
)

// errand is a read that runs in the background, one at a time. Only the assembler's goroutine touches it.
type errand struct {
	busy     bool
	answered bool      // one has ended
	began    time.Time // zero before the first
	due      time.Time // of the next; for its owner to set
}

func (e *errand) isDue(now time.Time) bool { return !e.busy && !now.Before(e.due) }

// awaited reports whether the first answer is on its way.
func (e *errand) awaited() bool { return e.busy && !e.answered }

// work reads, and returns what the assembler's goroutine is to do with the result.
type work func(context.Context) (take func())

// send has work done as soon as the next snapshot is complete, so that it may read that snapshot and its nodes.
func (a *assembler) send(what string, e *errand, now time.Time, timeout time.Duration, read work) {
	e.busy, e.began = true, now
	a.errands = append(a.errands, func(ctx context.Context) func() {
		ctx, cancel := context.WithTimeout(ctx, timeout)
		defer cancel()
		take := func() { e.due = time.Now().Add(retryAfterPanic) }
		_ = a.failures.try(what, func() { take = read(ctx) })
		return func() {
			e.busy, e.answered = false, true
			take()
		}
	})
}

func (a *assembler) startErrands() {
	for _, read := range a.errands {
		a.background(read)
	}
	a.errands = nil
}

// background runs slow work at once.
func (a *assembler) background(read work) {
	a.spawn(func(ctx context.Context) {
		select {
		case a.callbacks <- read(ctx):
		case <-ctx.Done():
		}
	})
}
