package writeset

import (
	"cmp"
	"slices"
	"sort"

	"github.com/galeratop/galeratop/internal/humanize"
)

// Range is the seqnos from First to Last.
type Range struct {
	First int64 `json:"first"`
	Last  int64 `json:"last"`
}

// Ranges is a set of seqnos, in order.
type Ranges []Range

// Add reports whether the seqno is new.
func (rs *Ranges) Add(seqno int64) bool {
	all := *rs
	i := sort.Search(len(all), func(i int) bool { return all[i].Last >= seqno-1 })
	switch {
	case i == len(all) || all[i].First-1 > seqno:
		*rs = slices.Insert(all, i, Range{seqno, seqno})
	case all[i].First > seqno:
		all[i].First = seqno
	case all[i].Last >= seqno:
		return false
	case i+1 < len(all) && all[i+1].First-1 == seqno:
		all[i].Last = all[i+1].Last
		*rs = slices.Delete(all, i+1, i+2)
	default:
		all[i].Last = seqno
	}
	return true
}

// Span returns the lowest and the highest seqno, or an empty range.
func (rs Ranges) Span() Range {
	if len(rs) == 0 {
		return Range{First: 1}
	}
	return Range{rs[0].First, rs[len(rs)-1].Last}
}

// Above returns those of the seqnos that are higher than one.
func (rs Ranges) Above(seqno int64) (higher Ranges) {
	for _, r := range rs {
		if r.Last > seqno {
			higher = append(higher, Range{max(r.First, seqno+1), r.Last})
		}
	}
	return higher
}

// Lacking returns what the set lacks of a range.
func (rs Ranges) Lacking(of Range) (gaps Ranges) {
	for _, r := range rs {
		if last := min(r.First-1, of.Last); last >= of.First {
			gaps = append(gaps, Range{of.First, last})
		}
		of.First = max(of.First, r.Last+1)
	}
	if of.First <= of.Last {
		gaps = append(gaps, of)
	}
	return gaps
}

func (rs Ranges) String() string {
	parts := make([]string, len(rs))
	for i, r := range rs {
		parts[i] = humanize.Int(r.First)
		if r.Last > r.First {
			parts[i] += " to " + humanize.Int(r.Last)
		}
	}
	return cmp.Or(humanize.Some(parts), "none")
}
