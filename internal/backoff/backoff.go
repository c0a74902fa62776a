// Package backoff computes the delays between attempts at something that keeps failing.
package backoff

import (
	"context"
	"math/rand/v2"
	"time"
)

// Range bounds a delay that doubles with each attempt.
type Range struct{ First, Last time.Duration }

// Delay returns the delay that follows so many earlier ones: First after none, and never more than Last.
func (r Range) Delay(earlier int) time.Duration {
	if r.First > r.Last>>earlier { // shifting First instead could overflow
		return r.Last
	}
	return r.First << earlier
}

// Jittered returns Delay less up to 25%, so that several consoles do not retry in lockstep.
func (r Range) Jittered(earlier int) time.Duration {
	delay := r.Delay(earlier)
	return delay - rand.N(delay/4+1)
}

// Sleep waits for a delay, and reports whether the context has lasted that long.
func Sleep(ctx context.Context, delay time.Duration) bool {
	select {
	case <-time.After(delay):
		return true
	case <-ctx.Done():
		return false
	}
}
