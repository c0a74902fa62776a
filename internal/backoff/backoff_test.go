package backoff

import (
	"math"
	"testing"
	"time"
)

func TestTheDelayDoublesUpToItsLimit(t *testing.T) {
	r := Range{First: 3 * time.Second, Last: 20 * time.Second}
	for earlier, seconds := range map[int]time.Duration{0: 3, 1: 6, 2: 12, 3: 20, 40: 20, 64: 20, math.MaxInt: 20} {
		want := seconds * time.Second
		if got := r.Delay(earlier); got != want {
			t.Errorf("after %d: %v, not %v", earlier, got, want)
		}
		seen := map[time.Duration]bool{}
		for range 100 {
			got := r.Jittered(earlier)
			if got < want*3/4 || got > want {
				t.Fatalf("after %d, with jitter: %v for %v", earlier, got, want)
			}
			seen[got] = true
		}
		if len(seen) == 1 {
			t.Errorf("after %d: no jitter", earlier)
		}
	}
}
