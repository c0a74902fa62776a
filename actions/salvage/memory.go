package salvage

import (
	"github.com/galeratop/galeratop/collector/writeset/sides"
)

// UsualMemory is the heap that is safe in 4 GB, even if that is a limit of addresses: Go reserves 1.2 GB of those.
const UsualMemory = 2500 << 20

// usualRows is how many narrow rows with new ids a plan takes in UsualMemory, from both sides together. Other shapes
// can need more, so the caller must also watch its heap.
const usualRows = 6_000_000

// volume counts what both sides have together.
func (s *Saved) volume() (rows, bytes int64) {
	for _, side := range []*sides.Side{s.Lost, s.Kept} {
		for _, t := range side.Transactions {
			bytes += int64(t.Bytes)
			for i := range t.Changes {
				rows += int64(t.Changes[i].Count)
			}
		}
	}
	return rows, bytes
}

// Rows returns how many both sides have changed, and how many a plan can take in so much memory.
func (s *Saved) Rows(memory int64) (changed, most int64) {
	changed, _ = s.volume()
	return changed, int64(float64(memory) / UsualMemory * usualRows)
}

// AmpleMemory returns a heap in which the sides can be read whole, and most likely be planned.
func (s *Saved) AmpleMemory() int64 {
	const margin = 1.25
	rows, _ := s.volume()
	size := max(s.Lost.WholeSize, s.Kept.WholeSize)
	unread := max(float64(size)/float64(sides.Limit()), 1) // so many times the rows are in the files
	return max(int64(margin*unread*float64(rows)/usualRows*UsualMemory), size*sides.MemoryPerByte)
}

// IsSmall reports whether a plan is quick, and safe in any shape without a watch on the heap.
func (s *Saved) IsSmall() bool {
	const mostRows, mostBytes = 1_000_000, 64 << 20
	rows, bytes := s.volume()
	return rows <= mostRows && bytes <= mostBytes
}
