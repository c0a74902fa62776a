package sides

import (
	"math"
	"reflect"
	"slices"

	"github.com/galeratop/galeratop/collector/writeset"
)

// Span returns the seqnos from the side's first transaction or gap to its last.
func (s *Side) Span() writeset.Range {
	span := writeset.Range{First: math.MaxInt64}
	if all := s.Transactions; len(all) > 0 {
		span = writeset.Range{First: all[0].Seqno, Last: all[len(all)-1].Seqno}
	}
	for _, gap := range s.Gaps {
		span = writeset.Range{First: min(span.First, gap.First), Last: max(span.Last, gap.Last)}
	}
	return span
}

func (s *Side) inGap(seqno int64) bool {
	return slices.ContainsFunc(s.Gaps, func(gap writeset.Range) bool { return gap.First <= seqno && seqno <= gap.Last })
}

// SameWrites reports whether two nodes were on one side of one split: they share a write-set and differ in none. Where
// a gcache has wrapped, it is enough that the writes of one lie in the other's gap.
func (s *Side) SameWrites(other *Side) bool {
	if s.History != other.History {
		return false
	}
	ids, same := map[int64]uint64{}, s.fillsGapOf(other) || other.fillsGapOf(s)
	for _, t := range s.Transactions {
		if t.Ordinal == 0 {
			ids[t.Seqno] = t.ID
		}
	}
	for _, t := range other.Transactions {
		switch id := ids[t.Seqno]; {
		case id == 0 || t.ID == 0 || t.Ordinal > 0:
		case id != t.ID:
			return false
		default:
			same = true
		}
	}
	return same
}

func (s *Side) fillsGapOf(other *Side) bool {
	return len(s.Transactions) > 0 && !other.ForkUnknown() && other.inGap(s.Transactions[0].Seqno)
}

// Merge returns what either of two nodes with the SameWrites has. A gap remains only where neither has the seqno.
func Merge(a, b *Side) *Side {
	if !b.ForkUnknown() && (a.ForkUnknown() || b.Span().First < a.Span().First) {
		a, b = b, a // the start of the first is that of the result
	}
	all, end := *a, a.Span().Last
	all.Transactions, all.Gaps = slices.Clone(a.Transactions), nil
	for _, t := range b.Transactions {
		isCopy := func(own *writeset.Transaction) bool { return own.Local && reflect.DeepEqual(own, t) }
		lacked := t.Seqno > end || a.inGap(t.Seqno)
		if t.Local { // only its own node has it, but that may have been saved twice
			lacked = !slices.ContainsFunc(a.Transactions, isCopy)
		}
		if lacked {
			all.Transactions = append(all.Transactions, t)
		}
	}
	slices.SortStableFunc(all.Transactions, writeset.Compare)
	read := b.Gaps.Lacking(b.Span())
	for _, gap := range append(slices.Clone(a.Gaps), writeset.Range{First: end + 1, Last: b.Span().Last}) {
		if !b.ForkUnknown() { // between the fork and its first transaction or gap, it has read only views
			gap.First = max(gap.First, b.Span().First)
		}
		all.Gaps = append(all.Gaps, read.Lacking(gap)...)
	}
	return &all
}
