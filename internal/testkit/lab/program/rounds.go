package program

import (
	"flag"
	"math/rand/v2"
	"os"
	"strconv"
	"strings"
	"testing"
)

// The drill puts real nodes behind a real balancer, with clients as witnesses. Each round draws a layout of the balancer, a
// state of the cluster and something to do from its seed alone, obeys whatever galeratop accepts, and then asks the clients.

var (
	drillRounds = flag.Int("rounds", 1, "how many rounds a drill has; their seeds count up from GALERATOP_SEED")
	drillSeeds  = flag.String("seeds", "", "the seeds of a drill's rounds, with commas, in place of -rounds")
)

func Rounds(t *testing.T) (seeds []uint64) {
	t.Helper()
	for word := range strings.FieldsSeq(strings.ReplaceAll(*drillSeeds, ",", " ")) {
		seed, err := strconv.ParseUint(word, 10, 64)
		Must(t, err)
		seeds = append(seeds, seed)
	}
	first, _ := strconv.ParseUint(os.Getenv("GALERATOP_SEED"), 10, 64)
	for i := 0; *drillSeeds == "" && i < *drillRounds; i++ {
		seeds = append(seeds, first+uint64(i))
	}
	return seeds
}

func OneOf[T any](r *rand.Rand, choices ...T) T { return choices[r.IntN(len(choices))] }
