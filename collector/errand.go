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
	a.errands = append(a.errands, func() {
		take := func() { e.due = time.Now().Add(retryAfterPanic) }
		a.background(what, timeout, func(ctx context.Context) { take = read(ctx) }, func(error) {
			e.busy, e.answered = false, true
			take()
		})
	})
}

func (a *assembler) startErrands() {
	for _, start := range a.errands {
		start()
	}
	a.errands = nil
}

// background starts a read at once. take then runs on the assembler's goroutine, with the read's panic, if any.
func (a *assembler) background(what string, timeout time.Duration, read func(context.Context), take func(bug error)) {
	a.spawn(func(ctx context.Context) {
		limited, cancel := context.WithTimeout(ctx, timeout)
		defer cancel()
		bug := a.failures.try(what, func() { read(limited) })
		select {
		case a.callbacks <- func() { take(bug) }:
		case <-ctx.Done():
		}
	})
}
