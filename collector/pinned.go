package collector

import (
	"cmp"
	"slices"
	"time"

	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/model/threads"
)

// maxPinned caps pinnedThreads, since the server compares every thread with the list.
const maxPinned = 50

// pinnedThreads returns up to most threads that the process list's row limit must not cut, because an idle one among
// them may be the cause of an incident. In order: blockers, holders of strong or row locks, the oldest transaction,
// the largest ones, holders of other metadata locks. Threads that have ended since the last reading cost nothing.
func pinnedThreads(s *model.Slow, now time.Time, most int) []uint64 {
	var out []uint64
	add := func(id uint64) {
		if id != 0 && len(out) < min(most, maxPinned) && !slices.Contains(out, id) {
			out = append(out, id)
		}
	}
	var locks model.Locks
	if threads.Fresh(s.Locks, now) {
		locks = *s.Locks
	}
	for i := range locks.Waits {
		add(locks.Waits[i].Blocker)
	}
	holders := func(ordinary bool) {
		for i := range locks.Known {
			if l := &locks.Known[i]; !l.Pending && isOrdinary(l) == ordinary {
				add(l.Thread)
			}
		}
	}
	holders(false)
	if s.Transactions != nil && len(s.Transactions.Rows) > 0 {
		add(s.Transactions.Rows[0].Thread)
		larger := func(a, b model.Transaction) int { return cmp.Compare(b.Modified+b.Locked, a.Modified+a.Locked) }
		bySize := slices.Clone(s.Transactions.Rows)
		slices.SortStableFunc(bySize, larger)
		for i := range bySize {
			add(bySize[i].Thread)
		}
	}
	holders(true)
	return out
}

// isOrdinary reports whether every statement on a table takes such a lock.
func isOrdinary(l *model.Lock) bool {
	return l.Mode == "SHARED_READ" || l.Mode == "SHARED_WRITE" || l.Mode == "BACKUP_TRANS_DML"
}
