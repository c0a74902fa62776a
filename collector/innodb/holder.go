package innodb

import (
	"cmp"
	"slices"
	"strings"
	"time"

	"github.com/galeratop/galeratop/internal/lists"
	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/model/threads"
)

// slack allows for whole seconds, and for lists that were read one after the other.
const slack = 2 * time.Second

// maxQueues bounds the rows whose holder is found by elimination, which looks at every transaction.
const maxQueues = 50

// Waits names a blocker for each wait, which the text does not. It is certain if the row was changed by a transaction
// that is still open, or if no other can hold it. The sample has the process list and the metadata locks.
func (s *Status) Waits(sample *model.Sample) (all []model.LockWait) {
	e := evidence{Status: s, sample: sample, listed: map[uint64]*Transaction{}, byID: map[uint64]*Transaction{}}
	var queues lists.Groups[string, *Transaction]
	for i := range s.Transactions {
		t := &s.Transactions[i]
		e.listed[t.Thread], e.byID[t.id] = t, t
		if t.Wait != nil {
			queues.Add(t.Wait.record, t)
		}
	}
	delete(e.byID, 0)
	e.findUnlisted()
	slices.SortStableFunc(queues.Keys, func(a, b string) int { return len(queues.Of[b]) - len(queues.Of[a]) })
	for i, record := range queues.Keys {
		queue := queues.Of[record]
		head := slices.MaxFunc(queue, func(a, b *Transaction) int { return cmp.Compare(a.Wait.Age, b.Wait.Age) }).Wait
		var w model.LockWait
		if writer := e.byID[head.writer]; writer != nil {
			w.Blocker = writer.Thread
		} else if i < maxQueues {
			w = e.eliminate(head)
		}
		w.Kind, w.Object = model.LockRow, head.Object()
		for _, t := range queue {
			w.Waiter, w.Age = t.Thread, t.Wait.Age
			w.Mode, _, _ = strings.Cut(t.Wait.Mode, " ")
			all = append(all, w)
		}
	}
	return all
}

// Object returns the table and the index, as model.LockWait has them.
func (l *Lock) Object() string {
	if l.Index == "" {
		return l.Table
	}
	return l.Table + " (" + l.Index + ")"
}

// evidence is what is known of the threads that may hold a row.
type evidence struct {
	*Status
	sample       *model.Sample
	listed, byID map[uint64]*Transaction
	// unlisted are the clients that a partial text lacks, without those that wait like the ones in it.
	unlisted []*model.Process
}

func (e *evidence) findUnlisted() {
	if !e.Partial {
		return
	}
	rows, waitStates := e.sample.Processes.Rows, map[string]bool{}
	waits := e.sample.Status.RowLockWaits.V
	for i := range rows {
		if t := e.listed[rows[i].ID]; t != nil && t.Wait != nil && rows[i].Active() {
			waitStates[rows[i].State] = true
			waits--
		}
	}
	// If more look like waiters than wait, the oldest work. The list has those first.
	for i := range slices.Backward(rows) {
		switch p := &rows[i]; {
		case e.listed[p.ID] != nil, p.System(), threads.OwnThread(p, e.sample):
		case p.Active() && waitStates[p.State] && waits > 0:
			waits--
		default:
			e.unlisted = append(e.unlisted, p)
		}
	}
}

// suspect is a thread that may hold a row. A lower rank is likelier, and then a shorter time since it did anything.
type suspect struct {
	thread uint64
	rank   int
	since  time.Duration
}

const (
	writesTable = iota
	locksRows
	readsTable
	wasThere
	changedOthers // it has no more locks than changes, and has not changed this row
)

func (e *evidence) eliminate(head *Wait) model.LockWait {
	onTable := map[uint64]*model.Lock{}
	for i := range e.sample.Slow.Locks.Known {
		l := &e.sample.Slow.Locks.Known[i]
		if l.Object == head.Table && !l.Pending && !forWriting(onTable[l.Thread]) {
			onTable[l.Thread] = l
		}
	}
	all := append(e.listedSuspects(head, onTable), e.unlistedSuspects(head, onTable)...)
	order := func(a, b suspect) int { return cmp.Or(a.rank-b.rank, cmp.Compare(a.since, b.since)) }
	slices.SortFunc(all, order)
	switch {
	case len(all) == 1 && (all[0].rank < wasThere || !e.Partial):
		return model.LockWait{Blocker: all[0].thread, Inferred: e.Partial}
	case len(all) == 0, len(all) > 1 && order(all[0], all[1]) == 0:
		return model.LockWait{}
	}
	return model.LockWait{Blocker: all[0].thread, Inferred: true, Guessed: true}
}

func forWriting(l *model.Lock) bool { return l != nil && l.Mode != "SHARED_READ" }

func (e *evidence) listedSuspects(head *Wait, onTable map[uint64]*model.Lock) (all []suspect) {
	for i := range e.Transactions {
		t := &e.Transactions[i]
		// A foreign key locks a row of a second table, and may do so without a metadata lock.
		viaForeignKey := t.Modified > 0 && t.structs > 2
		tablesKnown := e.sample.Slow.Locks.Metadata && t.Thread != 0 && !viaForeignKey
		switch {
		case !t.mayHold(head), onTable[t.Thread] == nil && tablesKnown:
		case head.writer != 0 && t.Locked <= t.Modified:
			all = append(all, suspect{thread: t.Thread, rank: changedOthers})
		case forWriting(onTable[t.Thread]):
			all = append(all, suspect{thread: t.Thread, rank: writesTable})
		default:
			all = append(all, suspect{thread: t.Thread, rank: locksRows})
		}
	}
	return all
}

// mayHold reports whether a transaction has a row lock besides one that it waits for, and was there before the queue.
func (t *Transaction) mayHold(head *Wait) bool {
	if t.Age+slack < head.Age {
		return false
	}
	if t.Wait == nil {
		return t.Locked > 0
	}
	return t.Locked > 1 && t.Wait.record != head.record
}

func (e *evidence) unlistedSuspects(head *Wait, onTable map[uint64]*model.Lock) (all []suspect) {
	for _, p := range e.unlisted {
		switch l := onTable[p.ID]; {
		case l != nil && l.Age > 0 && l.Age+slack < head.Age:
		case forWriting(l):
			all = append(all, suspect{p.ID, writesTable, cmp.Or(l.Age, p.Time)})
		case l != nil:
			all = append(all, suspect{p.ID, readsTable, cmp.Or(l.Age, p.Time)})
		case e.sample.Slow.Locks.Metadata, threads.LikeMonitor(p, e.sample.Server.User):
		case p.Time+slack >= head.Age:
			all = append(all, suspect{p.ID, wasThere, p.Time})
		}
	}
	return all
}
