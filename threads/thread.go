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

func newThreadFacts(n *model.Node) *threadFacts {
	f := &threadFacts{trx: make(map[uint64]*model.Transaction), wait: make(map[uint64]*model.LockWait), blocks: make(map[uint64]int)}
	if t := n.Sample.Slow.Transactions; t != nil {
		for i := range t.Rows {
			f.trx[t.Rows[i].Thread] = aged(n.Sample, &t.Rows[i])
		}
	}
	waits := Waits(n)
	for i := range waits {
		w := &waits[i]
		if f.wait[w.Waiter] == nil {
			f.wait[w.Waiter] = w
		}
	}
	for waiter := range f.wait {
		seen := map[uint64]bool{waiter: true}
		for w := f.wait[waiter]; w != nil && !w.Guessed && !seen[w.Blocker] && w.Blocker != 0; w = f.wait[w.Blocker] {
			seen[w.Blocker] = true
			f.blocks[w.Blocker]++
		}
	}
	return f
}

// Behind counts the threads that one thread blocks, directly or indirectly.
func Behind(n *model.Node, thread uint64) int { return newThreadFacts(n).blocks[thread] }

func (f *threadFacts) complete(t *Thread) {
	t.Trx, t.Wait, t.Blocks = noYoungerThan(t.Process, f.trx[t.ID]), f.wait[t.ID], f.blocks[t.ID]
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
	if s := t.Node.Sample; s != nil && s.Slow.Transactions != nil && s.Slow.Transactions.Error == "" && s.Slow.Transactions.Left == 0 {
		return model.N(0)
	}
	return model.Num{}
}

// TrxAge returns the age of its open transaction in seconds.
func (t *Thread) TrxAge() model.Real {
	n := t.ofTrx(func(x *model.Transaction) int64 { return int64(x.Age) })
	return model.Real{V: time.Duration(n.V).Seconds(), Known: n.Known}
}
