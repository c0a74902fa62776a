package threads

import (
	"cmp"
	"slices"
	"strings"
	"time"

	"github.com/galeratop/galeratop/internal/lists"
	"github.com/galeratop/galeratop/model"
)

// ShowsWaits reports whether querying locks is worthwhile: a thread waits for one, or a read lock may have desynced the
// node.
func ShowsWaits(s *model.Sample) bool {
	if s.Status.RowLockWaits.V > 0 || s.Status.State() == model.StateDonor {
		return true
	}
	for i := range s.Processes.Rows { // slices.ContainsFunc would copy every row
		if p := &s.Processes.Rows[i]; WaitKind(p) != "" || p.State == userLockState {
			return true
		}
	}
	return false
}

// binlogWait is the state of a commit behind Percona's LOCK BINLOG FOR BACKUP.
const binlogWait = "Waiting for binlog lock"

// waitStates maps state prefixes to the kind of a client's lock that is waited for. Row locks are left out: an applier
// brute-force aborts their holders.
var waitStates = []struct {
	begin string
	kind  model.LockKind
}{
	{"Waiting for table metadata lock", model.LockMetadata},
	{"Waiting for backup", model.LockBackup},
	{binlogWait, model.LockBackup},
	{"Waiting for global read lock", model.LockGlobal},
	{"Waiting for commit lock", model.LockGlobal},
	{"Waiting for table level lock", model.LockTable},
	{"Waiting for tables lock", model.LockTable},
	{"Waiting for table flush", model.LockTable},
	{"Waiting for schema metadata lock", model.LockMetadata},
	{"Waiting for stored function metadata lock", model.LockMetadata},
	{"Waiting for stored procedure metadata lock", model.LockMetadata},
	{"Waiting for trigger metadata lock", model.LockMetadata},
	{"Waiting for event metadata lock", model.LockMetadata},
}

// WaitKind returns the kind of lock that a thread waits for, or "". For appliers, see Isolated.
func WaitKind(p *model.Process) model.LockKind {
	switch {
	case !strings.HasPrefix(p.State, "Waiting ") && !strings.HasPrefix(p.State, "wsrep: "):
		return ""
	case appliesIsolated(p):
		return model.LockMetadata
	case inTOIWait(p):
		return model.LockTOI
	}
	return kindByState(p)
}

func kindByState(p *model.Process) model.LockKind {
	for i := range waitStates {
		if strings.HasPrefix(p.State, waitStates[i].begin) {
			return waitStates[i].kind
		}
	}
	return ""
}

// A lock reading stays valid for locksAge plus locksCost times its duration, since slow readings are repeated less
// often.
const (
	locksAge  = 15 * time.Second
	locksCost = 40
)

// Fresh reports whether a lock reading, which may be nil, is still valid at the given time.
func Fresh(l *model.Locks, at time.Time) bool {
	return l != nil && l.Error == "" && at.Sub(l.At) <= locksAge+locksCost*l.Took
}

// freshLocks returns the latest lock reading, or nil if it is stale.
func freshLocks(s *model.Sample) *model.Locks {
	if l := s.Slow.Locks; Fresh(l, s.At) {
		return l
	}
	return nil
}

// Waits returns one wait per blocked thread, longest first: those the server reports, and those inferred from its locks
// and thread states. Clients that stall in any other state are included, with that state as their Object.
func Waits(n *model.Node) []model.LockWait {
	if n.Sample == nil {
		return nil
	}
	return slices.Clone(factsOf(n).waits())
}

func withStalls(n *model.Node, forLocks []model.LockWait) []model.LockWait {
	waits := slices.Clone(forLocks)
	for _, s := range stalls(n, waits, 0) {
		if Works(s.State) && n.Status().RowLockWaits == model.N(0) {
			continue // they are slow, and nobody blocks them
		}
		if s.Lock != "" {
			continue // they are among the waits for locks
		}
		waits = slices.Grow(waits, len(s.Clients))
		for _, p := range s.Clients {
			// A schema change waits for its appliers, if for anything: see linkRemoteChanges.
			if !RunsDDL(p) {
				waits = append(waits, model.LockWait{Waiter: p.ID, Kind: model.LockUnknown, Object: s.State, Age: p.Time, Inferred: true})
			}
		}
	}
	slices.SortFunc(waits, func(a, b model.LockWait) int {
		return cmp.Or(cmp.Compare(b.Age, a.Age), cmp.Compare(a.Waiter, b.Waiter))
	})
	return waits
}

// lockWaits returns the waits for locks, in no order.
func lockWaits(n *model.Node, tables *tableMemory) []model.LockWait {
	f := waitFinder{n: n, tables: tables, locks: freshLocks(n.Sample)}
	if !ShowsWaits(n.Sample) && (f.locks == nil || len(f.locks.Waits)+len(f.locks.Known) == 0) {
		return nil
	}
	f.prepare()
	f.reported()
	f.records()
	f.restOfQueues()
	f.metadata()
	f.isolation()
	f.commits()
	f.transactions()
	f.userLocks()
	return f.out
}

// waitFinder finds out which thread waits for which on one node.
type waitFinder struct {
	n       *model.Node
	locks   *model.Locks // nil if stale
	since   time.Duration
	known   []*model.Lock    // sorted by thread
	rows    []*model.Process // by id
	threads map[uint64]*model.Process
	tables  *tableMemory
	done    map[uint64]bool
	out     []model.LockWait
}

func (f *waitFinder) prepare() {
	s := f.n.Sample
	f.rows = sortedPointers(s.Processes.Rows, byID)
	f.threads = make(map[uint64]*model.Process, len(f.rows))
	for _, p := range f.rows {
		f.threads[p.ID] = p
	}
	f.tables.keep(f.threads)
	f.done = make(map[uint64]bool)
	if f.locks == nil {
		f.locks = &model.Locks{Reading: model.Reading{At: s.At}}
	}
	f.since = max(s.At.Sub(f.locks.At), 0)
	f.known = sortedPointers(f.locks.Known, func(a, b *model.Lock) int {
		if a.Thread != b.Thread {
			return cmp.Compare(a.Thread, b.Thread)
		}
		return cmp.Or(cmp.Compare(a.Kind, b.Kind), cmp.Compare(a.Object, b.Object),
			cmp.Compare(a.Record, b.Record), cmp.Compare(a.Mode, b.Mode),
			lists.FalseFirst(a.Pending, b.Pending), cmp.Compare(a.Age, b.Age))
	})
}

func byID(a, b *model.Process) int { return cmp.Compare(a.ID, b.ID) }

func sortedPointers[T any](list []T, order func(a, b *T) int) []*T {
	sorted := make([]*T, len(list))
	for i := range list {
		sorted[i] = &list[i]
	}
	slices.SortFunc(sorted, order)
	return sorted
}

func (f *waitFinder) add(w model.LockWait) {
	if w.Waiter == 0 || f.done[w.Waiter] {
		return
	}
	f.done[w.Waiter] = true
	if w.Blocker == w.Waiter {
		w.Blocker = 0
	}
	f.out = append(f.out, w)
}

// mayStillWait reports whether a thread still runs the statement it ran when locks were read. One missing from a
// truncated process list may.
func (f *waitFinder) mayStillWait(thread uint64) bool {
	p := f.threads[thread]
	switch {
	case p == nil:
		return !f.n.Sample.Processes.Complete()
	case p.System():
		return true
	}
	return p.Active() && p.Time+2*time.Second >= f.since
}

// rowWaits is false if a status newer than the lock reading shows no row lock waits.
func (f *waitFinder) rowWaits() bool {
	w := f.n.Status().RowLockWaits
	return !w.Known || w.V > 0 || f.since == 0
}

// reported adds the waits that the server lists, preferring a blocker that is not waiting itself.
func (f *waitFinder) reported() {
	waits := slices.Clone(f.locks.Waits)
	waiting := make(map[uint64]bool, len(waits))
	for i := range waits {
		waiting[waits[i].Waiter] = true
	}
	slices.SortFunc(waits, func(a, b model.LockWait) int {
		if a.Waiter != b.Waiter {
			return cmp.Compare(a.Waiter, b.Waiter)
		}
		return cmp.Or(lists.FalseFirst(waiting[a.Blocker], waiting[b.Blocker]),
			cmp.Compare(a.Blocker, b.Blocker), cmp.Compare(b.Age, a.Age))
	})
	for _, w := range waits {
		if f.mayStillWait(w.Waiter) && (w.Kind != model.LockRow || f.rowWaits()) {
			w.Age += f.since
			f.add(w)
		}
	}
}

// isolation attributes TOI waits to the running schema change.
func (f *waitFinder) isolation() {
	var running *model.Process
	for _, p := range f.rows {
		if Begins(p.Query, ddlVerbs) && WaitKind(p) != model.LockTOI && !p.Idle() {
			running = Longer(running, p)
		}
	}
	for _, p := range f.rows {
		if WaitKind(p) != model.LockTOI {
			continue
		}
		w := model.LockWait{Waiter: p.ID, Kind: model.LockTOI, Age: p.Time, Inferred: true}
		if running != nil {
			w.Blocker = running.ID
			w.Object = first(f.tables.of(running))
		} else if holder := f.changeHolder(p); holder != nil {
			w.Kind, w.Blocker, w.Object = model.LockTable, holder.ID, holder.Object
		}
		f.add(w)
	}
}

// changeHolder returns whose LOCK TABLES a client's schema change waits for: MariaDB shows that as waiting for its turn.
func (f *waitFinder) changeHolder(p *model.Process) *Owner {
	if !RunsDDL(p) {
		return nil
	}
	return ChangeOwner(f.n, p)
}

// commits finds commits blocked by a global lock, which show as "Waiting for certification".
func (f *waitFinder) commits() {
	var holder *model.Lock
	for _, l := range f.known {
		if !l.Pending && strings.Contains(commitStoppers, " "+l.Mode+" ") && (holder == nil || stronger(l, holder)) {
			holder = l
		}
	}
	if holder == nil {
		return
	}
	for _, p := range f.rows {
		if p.Active() && (strings.HasPrefix(p.State, certifyState) || MayCertify(f.n.Sample, p)) {
			f.add(model.LockWait{Waiter: p.ID, Blocker: holder.Thread, Kind: globalKind(holder), Age: p.Time, Inferred: true})
		}
	}
}

// commitStoppers are the modes of MariaDB's backup lock that stop commits.
const commitStoppers = " BACKUP_FTWRL2 BACKUP_WAIT_COMMIT "

// transactions adds transactions that wait for a row lock with an unknown holder: the
// list was too long to include them, or the server has no such list.
func (f *waitFinder) transactions() {
	t := f.n.Sample.Slow.Transactions
	if t == nil || !f.rowWaits() || f.complete(t) {
		return
	}
	since := f.n.Sample.At.Sub(t.At)
	for i := range t.Rows {
		if r := &t.Rows[i]; r.State == "LOCK WAIT" && f.threads[r.Thread] != nil && f.mayStillWait(r.Thread) {
			p := f.threads[r.Thread]
			if p.Time+time.Second < since {
				continue // it runs another statement by now
			}
			f.add(model.LockWait{
				Waiter: r.Thread, Kind: model.LockRow, Object: first(f.tables.of(p)), Age: p.Time, Inferred: true,
			})
		}
	}
}

// complete reports whether the row locks were read in full, and not before the
// transactions.
func (f *waitFinder) complete(t *model.Transactions) bool {
	l := freshLocks(f.n.Sample)
	return l.Complete() && !l.At.Before(t.At)
}

func first(list []string) string {
	if len(list) == 0 {
		return ""
	}
	return list[0]
}
