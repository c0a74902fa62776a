package program

import (
	"cmp"
	"flag"
	"math/rand/v2"
	"os"
	"strconv"
	"strings"
	"testing"
)

var (
	rounds      = flag.Int("rounds", 0, "how many rounds are played; their seeds count up from GALERATOP_SEED")
	chosenSeeds = flag.String("seeds", "", "the seeds of the rounds, with commas, in place of -rounds")
)

// Seeds returns the seeds of the rounds that the flags ask for, or else of the usual number of rounds.
func Seeds(t *testing.T, usual int) (seeds []uint64) {
	t.Helper()
	for word := range strings.FieldsSeq(strings.ReplaceAll(*chosenSeeds, ",", " ")) {
		seed, err := strconv.ParseUint(word, 10, 64)
		Must(t, err)
		seeds = append(seeds, seed)
	}
	first, _ := strconv.ParseUint(os.Getenv("GALERATOP_SEED"), 10, 64)
	for i := 0; *chosenSeeds == "" && i < cmp.Or(*rounds, usual); i++ {
		seeds = append(seeds, first+uint64(i))
	}
	return seeds
}

// SeedsOr returns the seeds that the flags ask for, or else fixed ones.
func SeedsOr(t *testing.T, fixed ...uint64) []uint64 {
	t.Helper()
	if seeds := Seeds(t, 0); len(seeds) > 0 {
		return seeds
	}
	return fixed
}

// OneOf draws one of the choices.
func OneOf[T any](r *rand.Rand, choices ...T) T { return choices[r.IntN(len(choices))] }
