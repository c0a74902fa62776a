package topsql

import (
	"math/rand/v2"
	"testing"
)

func TestWhatTwoPeriodsCanShow(t *testing.T) {
	counted := func(calls, mean float64) Usage { return Usage{Length: 60, Calls: calls, Time: calls * mean, Whole: 60} }
	sampled := func(calls, time float64) Usage {
		return Usage{Length: 60, Calls: calls, Time: time, Whole: 60, Sampled: true}
	}
	for name, c := range map[string]struct {
		before, after Usage
		want          Change
	}{
		"a lost index":           {counted(300, 0.001), counted(300, 0.05), Slower},
		"a new index":            {counted(800, 0.054), counted(800, 0.0007), Faster},
		"ten times the calls":    {counted(300, 0.001), counted(3000, 0.001), Busier},
		"jitter":                 {counted(6000, 0.0002), counted(6000, 0.0005), Same},
		"it does not matter":     {counted(0, 0), counted(100, 0.0001), Same},
		"a rare call":            {counted(3, 0.5), counted(0, 0), TooFew},
		"no longer counted":      {counted(300, 0.05), counted(0, 0), Gone},
		"no longer sampled":      {sampled(40, 40), sampled(0, 0), TooFast},
		"newly sampled":          {sampled(0, 0), sampled(15, 15), Appeared},
		"caught by chance":       {sampled(0, 0), sampled(3, 3), TooFew},
		"one long call has gone": {sampled(1, 40), sampled(0, 0), TooFew},
		"nothing before":         {Usage{}, counted(300, 0.05), TooFew},
	} {
		if got := Compare(c.before, c.after); got != c.want {
			t.Errorf("%s: got %q, want %q", name, got, c.want)
		}
	}
}

func TestChanceAmongDozensOfStatementsIsSeldomAChange(t *testing.T) {
	random := rand.New(rand.NewPCG(1, 2))
	draw := func(load float64) Usage {
		u := Usage{Length: 60, Sampled: true}
		for at := random.ExpFloat64() / load; at < u.Length; at += random.ExpFloat64() / load {
			u.Calls++
			u.Time++
		}
		return u
	}
	const deploys, statements = 500, 40
	invented := 0
	for i := range deploys * statements {
		load := 1 / float64(1+i%statements)
		if Compare(draw(load), draw(load)).Certain() {
			invented++
		}
	}
	if invented > deploys/33 {
		t.Errorf("%d changes were invented in %d deploys, want at most 3 %%", invented, deploys)
	}
}
