package ui

import (
	"testing"
	"time"

	"github.com/galeratop/galeratop/ui/console"
	"github.com/galeratop/galeratop/ui/panes"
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
		if got := console.Step(c.now, c.by); got != c.want {
			t.Errorf("from %v by %d: %v, not %v", c.now, c.by, got, c.want)
		}
	}
}

func TestLatencyIsReadFromTheProvidersFiveNumbers(t *testing.T) {
	for text, want := range map[string]string{
		"0.00021/0.00043/0.0021/0.0001/830": "430us mean, 210us to 2ms", "0/0/0/0/0": "not measured lately", "": "", "a/b/c/d/e": "a/b/c/d/e",
	} {
		if got := panes.Latency(text); got != want {
			t.Errorf("%q: %q, not %q", text, got, want)
		}
	}
}
