package sides

import (
	"math"
	"runtime/debug"
	"slices"

	"github.com/galeratop/galeratop/collector/writeset"
)

const (
	// usualLimit bounds the memory for one side.
	usualLimit = 512 << 20
	// overhead is the memory that a transaction takes besides its data.
	overhead = 300
	// MemoryPerByte relates GOMEMLIMIT to the Limit: two full sides and their plan take five times the size of one.
	MemoryPerByte = 5
)

// Limit returns the most bytes that are kept of a side.
func Limit() int64 {
	granted := debug.SetMemoryLimit(-1)
	if granted == math.MaxInt64 {
		return usualLimit
	}
	return max(usualLimit, granted/MemoryPerByte)
}

func sizeOf(t *writeset.Transaction) int64 { return int64(t.Bytes) + overhead }

// Latest keeps the latest transactions that fit in a limit, in whatever order they come. So those of before a fork
// never take the room of a side's own, and one range of seqnos names all that is left out.
type Latest struct {
	Limit int64
	Size  int64 // of all that it was given

	kept    []*writeset.Transaction
	bytes   int64                 // of those
	dropped *writeset.Transaction // the latest that did not fit
}

// Add takes a transaction that need not outlive the call.
func (l *Latest) Add(t *writeset.Transaction) {
	l.Size += sizeOf(t)
	if l.dropped != nil && writeset.Compare(t, l.dropped) <= 0 {
		return
	}
	l.kept, l.bytes = append(l.kept, t.Keep()), l.bytes+sizeOf(t)
	const slack = 16 // so that they are not sorted for each one
	if l.bytes > l.Limit+l.Limit/slack {
		l.trim()
	}
}

// Result returns the transactions that fit, in order, and the latest that does not, or nil.
func (l *Latest) Result() (kept []*writeset.Transaction, dropped *writeset.Transaction) {
	l.trim()
	if l.dropped == nil {
		return l.kept, nil
	}
	// Those without a seqno of their own go with the one that they share, or the part that is left out would repeat them.
	later := slices.IndexFunc(l.kept, func(t *writeset.Transaction) bool { return t.Seqno > l.dropped.Seqno })
	return slices.Delete(l.kept, 0, max(later, 0)), l.dropped
}

func (l *Latest) trim() {
	slices.SortStableFunc(l.kept, writeset.Compare)
	count := 0
	for ; l.bytes > l.Limit; count++ {
		l.dropped = l.kept[count]
		l.bytes -= sizeOf(l.dropped)
	}
	l.kept = slices.Delete(l.kept, 0, count)
}
