package operator

import (
	"strings"
	"testing"
	"testing/synctest"
)

// The seeds are a split brain, a full crash, a node that founded a cluster, and a crash during an SST.
func TestTheRecoveryDoesNotDependOnNames(t *testing.T) {
	seeds := []uint64{100, 250, 132, 149}
	for n := range uint64(*rounds) {
		seeds = append(seeds, *seed+n)
	}
	for _, s := range seeds {
		i := RandomIncident(s, threeNodes)
		i.Traits.NodeName = "galera"
		r := simulatedRound(t, i)
		if len(r.Failures) > 0 {
			t.Errorf("%s\n%s\n%s", &i, strings.Join(r.Failures, "\n"), r.Transcript)
		}
	}
}

func TestARollingRestartDoesNotDependOnNames(t *testing.T) {
	for n := range uint64(max(*rounds, 2)) {
		synctest.Test(t, func(t *testing.T) {
			b := RandomSetback(*seed + n)
			a := simulate(t, &Incident{Seed: b.Seed, Traits: Traits{NodeName: "galera"}})
			defer func() { _ = a.Close() }()
			if r := Roll(t.Context(), a, b); len(r.Failures) > 0 {
				t.Errorf("%s\n%s\n%s", &b, strings.Join(r.Failures, "\n"), r.Transcript)
			}
		})
	}
}
