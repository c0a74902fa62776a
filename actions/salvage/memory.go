package salvage

import (
	"github.com/galeratop/galeratop/collector/writeset/sides"
)

// UsualMemory is the heap that is safe in 4 GB, even if that is a limit of addresses: Go reserves 1.2 GB of those.
const UsualMemory = 2500 << 20

// costs are the bytes that each such thing takes at least, besides its data, until the files of a plan are written.
// They were measured. Keys, and values that equal ids, add up to as much again.
type costs struct{ transaction, change, row int64 }

var (
	lostCosts = costs{transaction: 450, change: 72, row: 150}
	keptCosts = costs{transaction: 300, change: 72, row: 100}
)

// LeastMemory returns the heap below which a plan cannot be made, with the sides themselves. It decodes nothing.
func (s *Saved) LeastMemory() int64 { return lostCosts.of(s.Lost) + keptCosts.of(s.Kept) }

// AmpleMemory returns a heap in which the sides can be read whole, and most likely be planned.
func (s *Saved) AmpleMemory() int64 {
	size := max(s.Lost.Oversize, s.Kept.Oversize)
	whole := max(float64(size)/float64(sides.Limit()), 1) * float64(s.LeastMemory())
	return max(int64(2*whole), size*sides.MemoryPerByte)
}

func (each costs) of(side *sides.Side) (bytes int64) {
	for _, t := range side.Transactions {
		bytes += each.transaction
		statement := ""
		for i := range t.Changes {
			c := &t.Changes[i]
			if c.Statement != statement { // the changes of one statement share its text
				statement, bytes = c.Statement, bytes+int64(len(c.Statement))
			}
			bytes += each.change + int64(len(c.Data)) + each.row*int64(min(c.Count, len(c.Data)))
		}
	}
	return bytes
}
