package operator

import (
	"flag"
	"strings"
	"testing"
	"testing/synctest"

	"github.com/galeratop/galeratop/internal/testkit"
)

var setbacks = flag.Int("setbacks", 24, "how many rolling restarts are disturbed, with GALERATOP_ALL")

// Despite node failures, a rolling restart restarts every node and never stops one while another is down.
func TestARollingRestartSurvivesNodeFailures(t *testing.T) {
	testkit.SkipIfShort(t)
	for n := range uint64(testkit.ShortCount(*setbacks)) {
		b := RandomSetback(*seed + n)
		if r := disturbedRestart(t, b); len(r.Failures) > 0 {
			t.Errorf("%s\n%s\n%s", &b, strings.Join(r.Failures, "\n"), r.Transcript)
		}
	}
}

func disturbedRestart(t *testing.T, b Setback) (r *Round) {
	synctest.Test(t, func(t *testing.T) {
		a := simulate(t, &Incident{Seed: b.Seed})
		defer func() { _ = a.Close() }()
		r = Roll(t.Context(), a, b)
	})
	return r
}
