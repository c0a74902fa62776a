package operator

import (
	"slices"
	"strings"
	"testing"
	"time"
)

// Servers that have all lost grastate.dat re-form from their last view, compare nothing and report Synced. The recovery
// must end with a state UUID, and one node's rows everywhere.
func TestAGroupWithoutAHistoryGetsOne(t *testing.T) {
	for _, late := range []time.Duration{0, 15 * time.Second} {
		r := simulatedRound(t, Incident{
			Seed: 1, Traits: Traits{HealAfter: late},
			Faults: []Fault{{Kind: "kill", Nodes: threeNodes, Pause: time.Second}, {Kind: "forget", Nodes: threeNodes, Pause: 10 * time.Second}},
		})
		if len(r.Failures) > 0 || !slices.Contains(r.Acted, "nameless") {
			t.Errorf("%s\n%s", strings.Join(r.Failures, "\n"), r.Transcript)
		}
	}
}
