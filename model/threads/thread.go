package threads

import (
	"time"

	"github.com/galeratop/galeratop/model"
)

// Thread joins a process list row with its node, transaction and lock wait.
type Thread struct {
	Node  *model.Node
	Place int // index of the node in the snapshot
	*model.Process
	Trx    *model.Transaction // its open transaction; nil: none, or not known
	Wait   *model.LockWait    // nil: no known wait
	Blocks int                // threads on its node that it blocks, directly or indirectly; guesses do not count
}

// ThreadKey identifies one thread in the cluster.
type ThreadKey struct {
	Node   string // ID
	Thread uint64
}

// Key identifies the thread.
func (t *Thread) Key() ThreadKey { return ThreadKey{t.Node.ID, t.ID} }

// Bare returns a copy that does not keep the whole sample alive.
func (t *Thread) Bare() Thread {
	process := *t.Process
	return Thread{Node: &model.Node{ID: t.Node.ID, Name: t.Node.Name, Address: t.Node.Address}, Process: &process}
}

// Threads returns the threads of all reachable nodes, in node and process list order.
func Threads(s *model.Snapshot) []Thread { return AppendThreads(nil, s) }

// threadFacts are a node's slow readings, by thread.
type threadFacts struct {
	trx    map[uint64]*model.Transaction
	wait   map[uint64]*model.LockWait
	blocks map[uint64]int
}

func newThreadFacts(trx map[uint64]*model.Transaction, waits []model.LockWait) *threadFacts {
	f := &threadFacts{trx: trx, wait: byWaiter(waits), blocks: make(map[uint64]int)}
	countedFor := make(map[uint64]uint64) // the last waiter whose chain passed a thread, which ends a cycle
	for waiter, w := range f.wait {
		for ; w != nil && !w.Guessed && w.Blocker != 0; w = f.wait[w.Blocker] {
			if w.Blocker == waiter || countedFor[w.Blocker] == waiter {
				break
			}
			countedFor[w.Blocker] = waiter
			f.blocks[w.Blocker]++
		}
	}
	return f
}

func byWaiter(waits []model.LockWait) map[uint64]*model.LockWait {
	index := make(map[uint64]*model.LockWait, len(waits))
	for i := range waits {
		index[waits[i].Waiter] = &waits[i]
	}
	return index
}

// transactionsOf returns the open transactions by thread, with their ages at the time of the process list.
func transactionsOf(s *model.Sample) map[uint64]*model.Transaction {
	list := s.Slow.Transactions
	if list == nil || len(list.Rows) == 0 {
		return nil
	}
	all := make(map[uint64]*model.Transaction, len(list.Rows))
	for i := range list.Rows {
		all[list.Rows[i].Thread] = aged(s, &list.Rows[i])
	}
	for i := range s.Processes.Rows {
		if p := &s.Processes.Rows[i]; all[p.ID] != nil {
			all[p.ID] = noYoungerThan(p, all[p.ID])
		}
	}
	return all
}

// Behind counts the threads that one thread blocks, directly or indirectly.
func Behind(n *model.Node, thread uint64) int { return factsOf(n).threads().blocks[thread] }

func (f *threadFacts) complete(t *Thread) {
	t.Trx, t.Wait, t.Blocks = f.trx[t.ID], f.wait[t.ID], f.blocks[t.ID]
}

// Changed is how many rows the thread's open transaction changed: what a
// rollback has to undo.
func (t *Thread) Changed() model.Num {
	return t.ofTrx(func(x *model.Transaction) int64 { return x.Modified })
}

// Locked is how many rows its open transaction locks.
func (t *Thread) Locked() model.Num {
	return t.ofTrx(func(x *model.Transaction) int64 { return x.Locked })
}

// ofTrx returns 0 for a thread without a transaction, and unknown if the transaction list is incomplete.
func (t *Thread) ofTrx(of func(*model.Transaction) int64) model.Num {
	if t.Trx != nil {
		return model.N(of(t.Trx))
	}
	if s := t.Node.Sample; s != nil && s.Slow.Transactions.Complete() {
		return model.N(0)
	}
	return model.Num{}
}

// TrxAge returns the age of its open transaction in seconds.
func (t *Thread) TrxAge() model.Real {
	n := t.ofTrx(func(x *model.Transaction) int64 { return int64(x.Age) })
	return model.Real{V: time.Duration(n.V).Seconds(), Known: n.Known}
}
