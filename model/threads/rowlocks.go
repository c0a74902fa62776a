package threads

import (
	"cmp"
	"slices"
	"strings"

	"github.com/galeratop/galeratop/internal/lists"
	"github.com/galeratop/galeratop/model"
)

// rowConflicts are the modes of granted row and table locks of InnoDB that a
// request has to wait for.
var rowConflicts = map[string]string{
	"S": " X IX AUTO_INC ", "X": " S X IS IX AUTO_INC ", "IS": " X ", "IX": " S X ", "AUTO_INC": " S X AUTO_INC ",
}

func rowConflict(asked, has string) bool {
	asked, _, _ = strings.Cut(asked, ",")
	has, _, _ = strings.Cut(has, ",")
	against, known := rowConflicts[asked]
	return !known || strings.Contains(against, " "+has+" ")
}

// records pairs row lock requests with their holders. The servers' own list of pairs is quadratic in the queue length,
// and adds nothing.
func (f *waitFinder) records() {
	if !f.rowWaits() {
		return
	}
	rivals := make(map[[2]string][]*model.Lock)
	rowLocks := slices.DeleteFunc(slices.Clone(f.known), func(l *model.Lock) bool { return l.Kind != model.LockRow })
	for _, l := range strongest(rowLocks, byStrength) {
		key := [2]string{l.Object, l.Record}
		rivals[key] = append(rivals[key], l)
	}
	for _, l := range rowLocks {
		if !l.Pending || !f.mayStillWait(l.Thread) {
			continue
		}
		w := model.LockWait{Waiter: l.Thread, Kind: model.LockRow, Object: l.Object, Mode: l.Mode, Age: l.Age + f.since}
		for _, h := range rivals[[2]string{l.Object, l.Record}] {
			ahead := !h.Pending || cmp.Or(cmp.Compare(l.Age, h.Age), cmp.Compare(h.Thread, l.Thread)) < 0
			if h.Thread != l.Thread && ahead && rowConflict(l.Mode, h.Mode) {
				w.Blocker = h.Thread
				break
			}
		}
		f.add(w)
	}
}

// strongest sorts locks, and keeps the first two threads of those that are alike. No request needs more to find its
// blocker: one of the two may be its own.
func strongest(locks []*model.Lock, order func(a, b *model.Lock) int) (kept []*model.Lock) {
	owners := make(map[model.Lock][]uint64)
	for _, l := range slices.SortedStableFunc(slices.Values(locks), order) {
		alike := *l
		alike.Thread, alike.Age = 0, 0
		if have := owners[alike]; len(have) < 2 && !slices.Contains(have, l.Thread) {
			owners[alike], kept = append(have, l.Thread), append(kept, l)
		}
	}
	return kept
}

// restOfQueues adds the waiters that a cut list lacks, up to the server's count: clients in the same state and on the
// same table as listed ones.
func (f *waitFinder) restOfQueues() {
	missing := int(f.n.Status().RowLockWaits.V) - len(f.out)
	if f.locks.Complete() || missing <= 0 {
		return
	}
	placeOf := func(p *model.Process) [2]string { return [2]string{p.State, first(f.tables.of(p))} }
	queues, blockers := make(map[[2]string]model.LockWait), make(map[uint64]bool)
	for _, w := range f.out {
		blockers[w.Blocker] = true
		if p := f.threads[w.Waiter]; p != nil {
			if other, found := queues[placeOf(p)]; found && other.Blocker != w.Blocker {
				w.Blocker = 0
			}
			queues[placeOf(p)] = w
		}
	}
	rows := f.n.Sample.Processes.Rows
	for i := len(rows) - 1; i >= 0 && missing > 0; i-- { // the oldest is the likeliest to work
		p := &rows[i]
		if !p.Active() || f.done[p.ID] || blockers[p.ID] {
			continue
		}
		if w, found := queues[placeOf(p)]; found {
			w.Waiter, w.Age, w.Inferred = p.ID, p.Time, true
			f.add(w)
			missing--
		}
	}
}

// byStrength ranks blocking locks: granted before pending, exclusive before shared, then by age.
func byStrength(a, b *model.Lock) int {
	exclusive := func(l *model.Lock) bool { return strings.HasPrefix(l.Mode, "X") }
	return cmp.Or(lists.FalseFirst(a.Pending, b.Pending), lists.FalseFirst(exclusive(b), exclusive(a)),
		cmp.Compare(b.Age, a.Age), cmp.Compare(a.Thread, b.Thread))
}

func stronger(a, b *model.Lock) bool { return byStrength(a, b) < 0 }
