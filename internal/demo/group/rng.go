package group

import (
	"fmt"
	"math"
	"math/rand/v2"
)

// rng is the engine's only source of randomness: the same seed and the same actions at the same steps give the same
// cluster.
type rng struct{ *rand.Rand }

func newRNG(seed uint64) rng { return rng{rand.New(rand.NewPCG(seed, 0x67616c657261))} }

// poisson draws from a Poisson distribution.
func (r rng) poisson(mean float64) int64 {
	switch {
	case mean <= 0:
		return 0
	case mean > 30:
		return max(int64(mean+math.Sqrt(mean)*r.NormFloat64()+0.5), 0)
	}
	product, n := r.Float64(), int64(0)
	if product <= 1-mean { // shortcut: exp(-mean) >= 1-mean
		return 0
	}
	for limit := math.Exp(-mean); product > limit; {
		n++
		product *= r.Float64()
	}
	return n
}

// exp draws an exponentially distributed quantity.
func (r rng) exp(mean float64) float64 { return r.ExpFloat64() * mean }

// uuid returns a random UUID shaped like Galera's time-based ones.
func (r rng) uuid() string {
	return fmt.Sprintf("%08x-%04x-11f1-%04x-%012x",
		r.Uint32(), r.Uint32()&0xffff, r.Uint32()&0x3fff|0x8000, r.Uint64()&0xffffffffffff)
}
