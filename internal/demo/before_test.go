package demo

import (
	"slices"
	"testing"
	"time"

	"github.com/galeratop/galeratop/internal/testkit"
)

func TestEveryScenarioHasACalmPastThatEndsAtItsStart(t *testing.T) {
	testkit.SkipIfShort(t)
	for _, scenario := range testkit.ShortSample(Scenarios()) {
		c, err := Start(t.Context(), Options{Scenario: scenario.Name, Portless: true, Speed: Manual, Threads: 2})
		if err != nil {
			t.Fatal(err)
		}
		past := slices.Collect(c.Before(t.Context(), 10*time.Second))
		if len(past) != 30 || !past[29].At.Equal(c.engine.Clock()) || c.Now() != 0 {
			t.Fatalf("%s: %d snapshots, and the cluster is at %v", scenario.Name, len(past), c.Now())
		}
		for _, s := range past {
			for i, address := range c.Addresses() {
				writes := i == 0 || scenario.Balancers == 0 || !scenario.OneWriter
				if n := s.Node(address); n == nil || (n.Rates.Replicated.V > 0) != writes || n.Rates.Paused.V > 0 {
					t.Fatalf("%s: node %d at %v: %+v", scenario.Name, i, s.At, n)
				}
			}
		}
		_ = c.Close()
	}
}
