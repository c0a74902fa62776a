package db

import (
	"strings"
	"time"

	"github.com/galeratop/galeratop/model"
)

// rollbackMemory has the first sighting of each rollback that still runs, by thread.
type rollbackMemory map[uint64]rowsAt

type rowsAt struct {
	rows int64
	at   time.Time
}

// note moves the transactions without a thread out of a list, and adds its rollbacks with their speed. Those that a
// crash has left open have no thread, and neither has a prepared XA transaction, whose rows do not fall.
func (m *rollbackMemory) note(list *model.Transactions, now time.Time) {
	all, next := list.Rows, rollbackMemory{}
	list.Rows = all[:0]
	for _, t := range all {
		rollsBack := strings.HasPrefix(t.State, "ROLLING")
		if t.Thread != 0 {
			list.Rows = append(list.Rows, t)
		}
		if _, noted := next[t.Thread]; noted || (!rollsBack && t.Thread != 0) {
			continue
		}
		first, seen := (*m)[t.Thread]
		if !seen || t.Modified > first.rows {
			first = rowsAt{t.Modified, now}
		}
		next[t.Thread] = first
		found := model.Rollback{Thread: t.Thread, Rows: t.Modified}
		if undone := first.rows - t.Modified; undone > 0 {
			found.PerSecond = int64(float64(undone) / now.Sub(first.at).Seconds())
		}
		if rollsBack || found.PerSecond > 0 {
			list.Rollbacks = append(list.Rollbacks, found)
		}
	}
	*m = next
}
