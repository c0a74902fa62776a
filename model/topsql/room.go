package topsql

import (
	"maps"
	"slices"
	"strings"

	"github.com/galeratop/galeratop/internal/heavy"
)

// Between two snapshots, at most so many digests are kept, and so many pairs of a digest and a node, each under a
// kilobyte. One snapshot may double that.
const (
	maxDigests = 2000
	maxUses    = 20_000
)

// makeRoom adds the lightest digests to the others. A live view keeps those that weigh most now, and those that have
// weighed most since the start.
func (t *Top) makeRoom() {
	if len(t.digests) <= maxDigests && t.pairs() <= maxUses {
		return
	}
	all := slices.SortedFunc(maps.Values(t.digests), func(a, b *topDigest) int { return strings.Compare(a.text, b.text) })
	keep := min(maxDigests, len(all)*maxUses/max(t.pairs(), 1)) / 2
	if !t.period {
		keep /= 2
		all = heavy.Forget(all, keep, new(heavy.Credit), t.recentWeight)
	}
	gone := make(map[*topDigest]bool)
	for _, d := range heavy.Forget(all, keep, &t.credit, t.weight) {
		t.absorb(t.others, d)
		gone[d] = true
	}
	t.remove(gone)
}

// weight is in seconds.
func (t *Top) weight(d *topDigest) (sum float64, credit heavy.Credit) {
	for _, u := range d.uses {
		m := u.measure(t.slot(), !t.period)
		sum += m.elapsed().Seconds()
	}
	return sum, d.credit
}

func (t *Top) recentWeight(d *topDigest) (sum float64, none heavy.Credit) {
	d.forget(t.slot())
	for _, seconds := range d.past {
		sum += float64(seconds)
	}
	return sum, 0
}
