package operator

import (
	"flag"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/galeratop/galeratop/internal/testkit"
)

var (
	rounds = flag.Int("rounds", 0, "number of random incidents besides the regression seeds")
	seed   = flag.Uint64("seed", 0, "seed of the first incident; 0: random")
)

// regressionSeeds are incidents on which the recovery once failed.
var regressionSeeds = []uint64{
	9, 13, 24, 36, 52, 56, 62, 67, 74, 82, 97, 105, 129, 134, 136, 145,
	389951234261, 389951234431, 744279461311,
	500000002559, 500000003328,
	923967784, 777627442,
	70002304, 70002332, 50171, 10049, 10055, 10062, 10095, 10102, 10106, 10120, 10206, 20003, 20067, 20129, 20167, 20381, 20399, 700584, 950257, 960548, 2213203420, 2214403653, 2214404080, 2217101388, 2222009183, 2223001158, 2323005651, 2422004953, 2422006914,
}

// Following the recovery gives a healthy cluster, and loses nothing without a warning.
func TestWhoeverObeysHealsTheCluster(t *testing.T) {
	testkit.SkipIfShort(t)
	first := *seed
	if first == 0 { // only with -rounds
		first = rand.Uint64() >> 24
	}
	seeds := slices.Clone(regressionSeeds[:testkit.ShortCount(len(regressionSeeds))])
	for n := range uint64(*rounds) {
		seeds = append(seeds, first+n)
	}
	var keys []int
	longest := &Round{}
	for _, s := range seeds {
		i := RandomIncident(s, threeNodes)
		r := simulatedRound(t, i)
		if r.Keys >= longest.Keys {
			longest = r
		}
		if keys = append(keys, r.Keys); len(r.Failures) > 0 {
			t.Errorf("%s\n%s\n%s\nagain: go test ./internal/testkit/operator -rounds 1 -seed %d",
				&i, strings.Join(r.Failures, "\n"), r.Transcript, s)
		}
	}
	slices.Sort(keys)
	at := func(share int) int { return keys[len(keys)*share/100] }
	t.Logf("%d rounds; keys pressed: median %d, p75 %d, p95 %d, seed %d took %d",
		len(keys), at(50), at(75), at(95), longest.Incident.Seed, longest.Keys)
}

func simulatedRound(t *testing.T, i Incident) (r *Round) {
	synctest.Test(t, func(t *testing.T) {
		a := simulate(t, &i)
		r = Play(t.Context(), a, i)
		_ = a.Close()
		time.Sleep(time.Hour) // let abandoned steps finish
	})
	return r
}
