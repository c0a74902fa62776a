package topsql

import (
	"cmp"
	"math"
)

// Usage is what a statement, or any other source of work, did in one period. Times are in seconds.
type Usage struct {
	Length float64 // of the period
	Time   float64 // that all calls took
	// Calls is how many were counted. If Sampled is set, it is how many different calls the samples caught.
	Calls   float64
	Sampled bool
	Failed  float64 // calls that were counted to end with an error
	// Whole is the time that all statements took, and AllCalls their number. A change has to matter beside one of them.
	Whole, AllCalls float64
}

// Load returns how many threads were busy with it on average.
func (u Usage) Load() float64 { return ratio(u.Time, u.Length) }

// Rate returns the calls per second. It means nothing for a sample.
func (u Usage) Rate() float64 { return ratio(u.Calls, u.Length) }

// Mean returns the time of a call. For a sample, it is the time that one sighting stands for.
func (u Usage) Mean() float64 { return ratio(u.Time, u.Calls) }

func ratio(a, b float64) float64 {
	if b <= 0 {
		return 0
	}
	return a / b
}

// Usage returns the figures of a row for a period of that many seconds.
func (n *Numbers) Usage(length float64) Usage {
	u := Usage{Length: length, Time: n.Load * length, Calls: n.Rate.V * length, Sampled: n.sampled > 0}
	u.Failed = n.Failed * length
	if u.Sampled {
		u.Calls = max(1, min(n.Calls.V, float64(n.sampled)))
	}
	return u
}

// Change is how a period differs from the one before. Its values are those of the JSON output.
type Change string

// The changes. Samples cannot tell slower calls from more calls, so they never give Slower, Faster or Gone.
const (
	Same            = Change("")
	Appeared Change = "new" // in samples, it may have been too fast to be seen before
	Gone     Change = "gone"
	Slower   Change = "slower" // each call
	Faster   Change = "faster"
	Busier   Change = "busier" // more calls; in samples, more time
	Quieter  Change = "quieter"
	Failing  Change = "failing"
	TooFast  Change = "too_fast"        // samples no longer catch it: it is too fast to be seen, or no longer run
	TooFew   Change = "too_few_samples" // the figures differ, but that may be chance
)

// Worse reports whether the change costs time, or fails requests.
func (c Change) Worse() bool { return c == Appeared || c == Slower || c == Busier || c == Failing }

// Words names a change for people. Samples cannot tell calls from their time.
func (c Change) Words(sampled bool) string {
	if sampled && c != Failing {
		return map[Change]string{Appeared: "new or slower", TooFast: "not seen", Busier: "more time", Quieter: "less time"}[c]
	}
	return cmp.Or(map[Change]string{Busier: "more calls", Quieter: "fewer calls", Failing: "fails"}[c], string(c))
}

// Certain reports whether something has changed.
func (c Change) Certain() bool { return c != Same && c != TooFew }

const (
	callsRatio = 1.5
	timeRatio  = 2
	leastShare = 0.01 // of the time of all statements
	leastCalls = 0.05 // of the calls of all statements: each costs the client a round trip
	// chanceLimit is a squared number of standard errors. Chance exceeds it once in 2,000 comparisons, which leaves
	// room for dozens of statements on one screen.
	chanceLimit = 12
	// These many seconds of one call are no jitter, however few calls there are.
	longCall, longSampledCall = 1, 5
)

// Compare is the one place that decides whether two figures differ. A change has to be large, to matter beside all
// other work, and to be more than chance.
func Compare(before, after Usage) Change {
	if before.Length <= 0 || after.Length <= 0 {
		return TooFew
	}
	if beginsToFail(before, after) {
		return Failing
	}
	least := leastShare * max(before.Whole/before.Length, after.Whole/after.Length)
	change, matters := Same, math.Abs(after.Load()-before.Load()) >= least
	if !before.Sampled && !after.Sampled {
		change = compareMeans(before, after, least)
	}
	if allCalls := after.AllCalls / after.Length; allCalls > 0 && !after.Sampled && (!before.Sampled || before.Time == 0) {
		matters = matters || after.Rate()-before.Rate() >= leastCalls*allCalls
	}
	if change.Certain() || !matters {
		return change
	}
	if before.Sampled || after.Sampled {
		return compareSamples(before, after)
	}
	return cmp.Or(compareCalls(before, after), change)
}

// beginsToFail compares the shares of the calls that fail. Some always do, as on a duplicate key.
func beginsToFail(before, after Usage) bool {
	const leastFailed, leastShare, growth = 5, 0.01, 3
	share := ratio(after.Failed, max(after.Calls, after.Failed))
	if after.Failed < leastFailed || share < leastShare {
		return false
	}
	if before.Calls == 0 || before.Sampled {
		return before.Failed == 0
	}
	return share >= growth*ratio(before.Failed, before.Calls) &&
		!mayBeChance(before.Failed, after.Failed, before.Calls, after.Calls)
}

func compareMeans(before, after Usage, least float64) Change {
	const jitter, heavy = 0.001, 0.1 // seconds of a call, and busy threads
	if before.Calls == 0 || after.Calls == 0 || !apart(before.Mean(), after.Mean(), timeRatio) {
		return Same
	}
	gap := math.Abs(after.Mean() - before.Mean())
	cost := gap * after.Rate()
	if cost < least || (gap < jitter && cost < heavy) {
		return Same
	}
	// Counters do not tell how much calls vary, so their standard deviation is taken to be twice their mean.
	variance := 4 * (1/before.Calls + 1/after.Calls)
	distance := math.Log(after.Mean() / before.Mean())
	switch {
	case gap < longCall && distance*distance < chanceLimit*variance:
		return TooFew
	case distance > 0:
		return Slower
	}
	return Faster
}

func compareCalls(before, after Usage) Change {
	switch {
	case !apart(before.Rate(), after.Rate(), callsRatio):
		return Same
	case before.Calls == 0 && after.Mean() >= longCall:
		return Appeared
	case mayBeChance(before.Calls, after.Calls, before.Length, after.Length):
		return TooFew
	case before.Calls == 0:
		return Appeared
	case after.Calls == 0:
		return Gone
	case after.Rate() > before.Rate():
		return Busier
	}
	return Quieter
}

// compareSamples counts time in sightings, since all samples of one long call are one piece of evidence.
func compareSamples(before, after Usage) Change {
	sighting := max(before.Mean(), after.Mean())
	switch {
	case !apart(before.Load(), after.Load(), timeRatio):
		return Same
	case before.Time == 0 && sighting >= longSampledCall:
		return Appeared
	case mayBeChance(ratio(before.Time, sighting), ratio(after.Time, sighting), before.Length, after.Length):
		return TooFew
	case before.Time == 0:
		return Appeared
	case after.Time == 0:
		return TooFast
	case after.Load() > before.Load():
		return Busier
	}
	return Quieter
}

func apart(a, b, factor float64) bool { return a != b && max(a, b) >= factor*min(a, b) }

// mayBeChance reports whether one rate could have given both counts, by the likelihood ratio of two Poisson counts.
func mayBeChance(a, b, lengthA, lengthB float64) bool {
	rate := (a + b) / (lengthA + lengthB)
	surprise := func(count, length float64) float64 {
		if count <= 0 {
			return 0
		}
		return 2 * count * math.Log(count/(rate*length))
	}
	return surprise(a, lengthA)+surprise(b, lengthB) < chanceLimit
}
