// Package testkit waits for conditions, shortens long series of tests, and reports what tests on real servers measure:
// shares, durations and counts. These depend on the machine, so the gate passes over them, and .ci/rounds prints each
// beside its target. The packages below it have fixtures and labs.
package testkit

import (
	"testing"
	"time"
)

// AtLeast reports a figure that should reach a target. The name has its unit, and is the same in each round.
func AtLeast(tb testing.TB, name string, got, target float64) {
	tb.Helper()
	tb.Logf("SCORE|%s|%.4g|at least|%g", name, got, target)
}

// AtMost reports a figure that should stay within a target.
func AtMost(tb testing.TB, name string, got, target float64) {
	tb.Helper()
	tb.Logf("SCORE|%s|%.4g|at most|%g", name, got, target)
}

// Within reports a duration that should stay within a target.
func Within(tb testing.TB, name string, took, target time.Duration) {
	tb.Helper()
	AtMost(tb, "seconds "+name, took.Seconds(), target.Seconds())
}

// Percent returns a part as a share of the whole, or 100 of nothing.
func Percent(part, whole int) float64 {
	if whole == 0 {
		return 100
	}
	return 100 * float64(part) / float64(whole)
}
