package collector

import (
	"slices"
	"time"

	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/threads"
)

// maxPinned caps pinnedThreads, since the server compares every thread with the list.
const maxPinned = 50

// pinnedThreads returns up to most threads that the process list's row limit must not cut, because an idle one among
// them may be the cause of an incident. In order: blockers, holders of global or row locks, open transactions (oldest
// first), holders of metadata locks. Threads that have ended since the last reading cost nothing.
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
	holders := func(metadata bool) {
		for i := range locks.Known {
			if l := &locks.Known[i]; !l.Pending && (l.Kind == model.LockMetadata) == metadata {
				add(l.Thread)
			}
		}
	}
	holders(false)
	if s.Transactions != nil {
		for i := range s.Transactions.Rows {
			add(s.Transactions.Rows[i].Thread)
		}
	}
	holders(true)
	return out
}
