package threads

import (
	"cmp"
	"slices"
	"strings"
	"time"

	"github.com/galeratop/galeratop/internal/lists"
	"github.com/galeratop/galeratop/model"
)

// Tree is a root blocker and all threads that wait for it, directly or indirectly.
type Tree struct {
	Root   Branch
	Holds  int           // blocked threads, on all nodes
	Oldest time.Duration // the longest wait among them
}

// Branch is one thread of a tree.
type Branch struct {
	Thread
	// Known is false if the thread is not in the process list, so that only its ID is known; ID 0 is an unidentified
	// thread.
	Known bool
	// Remote means that the thread waits for an applier on another node to run its schema change.
	Remote bool
	// Deadlock marks the root of a wait cycle. Its own Wait is set.
	Deadlock bool
	Behind   []Branch // biggest blocker first
	Holds    int
}

// Guessed reports whether it is only a guess that the thread blocks anybody.
func (b *Branch) Guessed() bool {
	return len(b.Behind) > 0 && !slices.ContainsFunc(b.Behind, func(c Branch) bool { return !c.Wait.Guessed })
}

// Protected reports whether the root is a system thread, which must not be killed.
func (t *Tree) Protected() bool { return t.Root.Known && t.Root.System() }

// Forest returns a snapshot's waits for locks and for Galera as trees, biggest first. Every waiter appears once.
func Forest(s *model.Snapshot) []Tree {
	waits := func(n *model.Node) bool { return n.Up() && len(factsOf(n).waits()) > 0 }
	if paused := s.Flow != nil && s.Flow.Paused.V > 0; !paused && !slices.ContainsFunc(s.Nodes, waits) {
		return nil
	}
	f := newForest(s)
	f.linkRemoteChanges()
	f.linkBlockedChanges()
	f.linkGroupWaits()
	roots := f.roots()
	slices.SortFunc(roots, func(a, b *vertex) int {
		return cmp.Or(cmp.Compare(b.Holds, a.Holds), cmp.Compare(b.oldest, a.oldest), order(a, b))
	})
	var trees []Tree
	for _, root := range roots {
		trees = append(trees, Tree{Root: root.branch(), Holds: root.Holds, Oldest: root.oldest})
	}
	return trees
}

// forest turns the waits of all nodes into trees. It is built on each tick of an incident, so it sorts only siblings.
type forest struct {
	snapshot *model.Snapshot
	all      []*vertex
	byID     map[*model.Node]map[uint64]*vertex
	changes  []*vertex // the threads whose statement is a schema change, by node and ID
}

// vertex is a Branch while the trees are built.
type vertex struct {
	Branch
	blocker *vertex // nil if Wait is
	waiters []*vertex
	oldest  time.Duration // the longest wait below it
	placed  bool
}

func newForest(s *model.Snapshot) *forest {
	f := &forest{snapshot: s, byID: make(map[*model.Node]map[uint64]*vertex)}
	for place, n := range s.Nodes {
		if n.Up() {
			f.addNode(n, place)
		}
	}
	slices.SortFunc(f.changes, order)
	return f
}

func (f *forest) addNode(n *model.Node, place int) {
	facts, rows := factsOf(n), n.Sample.Processes.Rows
	listed, byID := make([]vertex, len(rows)), make(map[uint64]*vertex, len(rows))
	f.byID[n], f.all = byID, slices.Grow(f.all, len(rows))
	for i := range rows {
		v := &listed[i]
		v.Thread, v.Known = Thread{Node: n, Place: place, Process: &rows[i]}, true
		facts.threads().complete(&v.Thread)
		byID[v.ID], f.all = v, append(f.all, v)
		if Begins(v.Query, ddlVerbs) {
			f.changes = append(f.changes, v)
		}
	}
	waits := facts.waits()
	for i := range waits {
		waiter := f.thread(n, waits[i].Waiter)
		waiter.Wait, waiter.blocker = &waits[i], f.thread(n, waits[i].Blocker)
	}
}

// thread returns a thread of a node. One that is not in the process list is added, with only its ID.
func (f *forest) thread(n *model.Node, id uint64) *vertex {
	if v := f.byID[n][id]; v != nil {
		return v
	}
	v := &vertex{}
	v.Thread = Thread{Node: n, Place: slices.Index(f.snapshot.Nodes, n), Process: &model.Process{}}
	if id != 0 && id != flowRoot {
		v.ID, v.Trx = id, OpenTransaction(n, id)
	}
	f.byID[n][id], f.all = v, append(f.all, v)
	return v
}

func order(a, b *vertex) int { return cmp.Or(cmp.Compare(a.Place, b.Place), cmp.Compare(a.ID, b.ID)) }

// linkRemoteChanges links the nodes: a client's schema change is blocked wherever an applier waits to run it.
func (f *forest) linkRemoteChanges() {
	stuck := slices.DeleteFunc(slices.Clone(f.changes), func(v *vertex) bool { return v.Wait == nil || !v.System() })
	slices.SortStableFunc(stuck, func(a, b *vertex) int { return cmp.Compare(b.Time, a.Time) })
	for _, v := range f.changes {
		if v.Wait != nil || !v.Active() {
			continue
		}
		applier := lists.Find(stuck, func(a *vertex) bool { return a.Node != v.Node && SameStatement(a.Query, v.Query) })
		if applier == nil {
			continue
		}
		v.blocker, v.Remote = applier, true
		v.Wait = &model.LockWait{
			Waiter: v.ID, Blocker: applier.ID, Kind: model.LockTOI, Object: first(Tables(v.Process)),
			Age: v.Time, Inferred: true,
		}
	}
}

// SameStatement compares statements, either of which may be truncated.
func SameStatement(a, b string) bool {
	a, b = strings.TrimSuffix(a, "…"), strings.TrimSuffix(b, "…")
	return a != "" && b != "" && (strings.HasPrefix(a, b) || strings.HasPrefix(b, a))
}

// roots places all waiters: first below the blockers that do not wait, then in the remaining cycles.
func (f *forest) roots() (roots []*vertex) {
	for _, v := range f.all {
		if v.blocker != nil {
			v.blocker.waiters = append(v.blocker.waiters, v)
		}
	}
	for _, v := range f.all {
		if v.blocker == nil && v.waiters != nil {
			v.place()
			roots = append(roots, v)
		}
	}
	for _, v := range f.all {
		if v.blocker != nil && !v.placed {
			root := v.cycle()
			root.Deadlock = true
			root.place()
			roots = append(roots, root)
		}
	}
	return roots
}

// cycle returns the longest waiter of the cycle that v is in or behind, since it would be the first to continue.
// A thread that is guessed to hold a lock comes before it, as in the verdict.
func (v *vertex) cycle() *vertex {
	seen := make(map[*vertex]bool)
	for !seen[v] {
		seen[v] = true
		v = v.blocker
	}
	best := v
	for at := v.blocker; at != v; at = at.blocker {
		byGuess := lists.FalseFirst(best.isSuspected(), at.isSuspected())
		if cmp.Or(byGuess, cmp.Compare(best.Wait.Age, at.Wait.Age), order(at, best)) < 0 {
			best = at
		}
	}
	return best
}

func (v *vertex) isSuspected() bool {
	return slices.ContainsFunc(v.waiters, func(w *vertex) bool { return w.Wait.Guessed })
}

// place counts and sorts the threads below v. Leaving out a thread that has its place already breaks a cycle.
func (v *vertex) place() {
	v.placed = true
	v.waiters = slices.DeleteFunc(v.waiters, func(w *vertex) bool { return w.placed })
	for _, w := range v.waiters {
		w.place()
		v.Holds += 1 + w.Holds
		v.oldest = max(v.oldest, w.Wait.Age, w.oldest)
	}
	slices.SortFunc(v.waiters, func(a, b *vertex) int {
		return cmp.Or(cmp.Compare(b.Holds, a.Holds), cmp.Compare(b.Wait.Age, a.Wait.Age), order(a, b))
	})
}

// branch returns a placed thread with all its waiters.
func (v *vertex) branch() Branch {
	b := v.Branch
	b.Blocks, b.Behind = b.Holds, slices.Grow(b.Behind, len(v.waiters))
	for _, w := range v.waiters {
		b.Behind = append(b.Behind, w.branch())
	}
	return b
}
