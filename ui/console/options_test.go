package console

import (
	"testing"
	"time"
)

func TestIntervalsGoInSteps(t *testing.T) {
	for _, c := range []struct {
		now  time.Duration
		by   int
		want time.Duration
	}{
		{time.Second, 1, 2 * time.Second},
		{time.Second, -1, 500 * time.Millisecond},
		{3 * time.Second, 1, 5 * time.Second},
		{3 * time.Second, -1, 2 * time.Second},
		{time.Minute, 1, time.Minute},
		{time.Millisecond, -1, 200 * time.Millisecond},
	} {
		if got := NextInterval(c.now, c.by); got != c.want {
			t.Errorf("from %v by %d: %v, not %v", c.now, c.by, got, c.want)
		}
	}
}
