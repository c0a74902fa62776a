package threads

import (
	"cmp"
	"maps"
	"slices"
	"strings"
	"time"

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
	oldest   time.Duration
}

// Guessed reports whether it is only a guess that the thread blocks anybody.
func (b *Branch) Guessed() bool {
	return len(b.Behind) > 0 && !slices.ContainsFunc(b.Behind, func(c Branch) bool { return !c.Wait.Guessed })
}

// Protected reports whether the root is a system thread, which must not be killed.
func (t *Tree) Protected() bool { return t.Root.Known && t.Root.System() }

// Forest returns a snapshot's waits for locks and for Galera as trees, biggest first. Every waiter appears once.
func Forest(s *model.Snapshot) []Tree {
	f := forest{behind: make(map[ThreadKey][]ThreadKey), waits: make(map[ThreadKey]*model.LockWait), places: make(map[string]int)}
	for place, n := range s.Nodes {
		if n.Up() {
			f.places[n.ID] = place
			f.collect(n)
		}
	}
	if paused := s.Flow != nil && s.Flow.Paused.V > 0; len(f.waits) == 0 && !paused {
		return nil
	}
	f.threads = make(map[ThreadKey]*Thread)
	for _, t := range Threads(s) {
		f.threads[t.Key()] = &t
	}
	f.nodes = s.Nodes
	f.link()
	f.linkGroupWaits(s)
	trees := f.build()
	slices.SortFunc(trees, func(a, b Tree) int {
		return cmp.Or(cmp.Compare(b.Holds, a.Holds), cmp.Compare(b.Oldest, a.Oldest), f.order(a.Root.Key(), b.Root.Key()))
	})
	return trees
}

// forest turns the waits of all nodes into trees.
type forest struct {
	nodes   []*model.Node
	places  map[string]int
	threads map[ThreadKey]*Thread
	waits   map[ThreadKey]*model.LockWait // by waiter
	parent  map[ThreadKey]ThreadKey
	behind  map[ThreadKey][]ThreadKey
	remote  map[ThreadKey]bool
	placed  map[ThreadKey]bool
}

func (f *forest) collect(n *model.Node) {
	for _, w := range Waits(n) {
		f.waits[ThreadKey{n.ID, w.Waiter}] = &w
	}
}

func (f *forest) order(a, b ThreadKey) int {
	if a.Node == b.Node { // as for nearly all pairs of a long queue
		return cmp.Compare(a.Thread, b.Thread)
	}
	return cmp.Or(cmp.Compare(f.places[a.Node], f.places[b.Node]), cmp.Compare(a.Thread, b.Thread))
}

// sortedKeys returns a map's keys, ordered by node and thread.
func sortedKeys[V any](f *forest, m map[ThreadKey]V) []ThreadKey {
	return slices.SortedFunc(maps.Keys(m), f.order)
}

// link finds each waiter's blocker. Schema changes link nodes: a client's DDL is blocked wherever an applier waits to
// run it.
func (f *forest) link() {
	f.parent, f.remote = make(map[ThreadKey]ThreadKey), make(map[ThreadKey]bool)
	for _, k := range sortedKeys(f, f.waits) {
		f.parent[k] = ThreadKey{k.Node, f.waits[k].Blocker}
	}
	var stuck []*Thread // appliers whose schema change waits
	for _, k := range sortedKeys(f, f.waits) {
		if t := f.threads[k]; t != nil && t.System() && Begins(t.Query, ddlVerbs) {
			stuck = append(stuck, t)
		}
	}
	slices.SortStableFunc(stuck, func(a, b *Thread) int { return cmp.Compare(b.Time, a.Time) })
	for _, k := range sortedKeys(f, f.threads) {
		t := f.threads[k]
		if f.waits[k] != nil || !t.Active() || !Begins(t.Query, ddlVerbs) {
			continue
		}
		for _, applier := range stuck {
			if applier.Node.ID != k.Node && SameStatement(applier.Query, t.Query) {
				f.parent[k], f.remote[k] = applier.Key(), true
				f.waits[k] = &model.LockWait{Waiter: k.Thread, Blocker: applier.ID, Kind: model.LockTOI, Object: first(Tables(t.Process)), Age: t.Time, Inferred: true}
				break
			}
		}
	}
}

// SameStatement compares statements, either of which may be truncated.
func SameStatement(a, b string) bool {
	a, b = strings.TrimSuffix(a, "…"), strings.TrimSuffix(b, "…")
	return a != "" && b != "" && (strings.HasPrefix(a, b) || strings.HasPrefix(b, a))
}

// build makes the trees: first from blockers that do not wait, then from the remaining cycles.
func (f *forest) build() []Tree {
	f.placed = make(map[ThreadKey]bool)
	roots := make(map[ThreadKey]bool)
	waiters := sortedKeys(f, f.waits)
	for _, k := range waiters {
		p := f.parent[k]
		f.behind[p] = append(f.behind[p], k)
		if f.waits[p] == nil {
			roots[p] = true
		}
	}
	var trees []Tree
	for _, k := range sortedKeys(f, roots) {
		trees = append(trees, f.tree(k))
	}
	slices.SortStableFunc(waiters, func(a, b ThreadKey) int { return cmp.Compare(f.waits[b].Age, f.waits[a].Age) })
	for _, k := range waiters {
		if !f.placed[k] {
			t := f.tree(f.cycle(k))
			t.Root.Deadlock = true
			trees = append(trees, t)
		}
	}
	return trees
}

// cycle returns the longest waiter of the cycle that k is in or behind, since it would be the first to continue.
func (f *forest) cycle(k ThreadKey) ThreadKey {
	seen := make(map[ThreadKey]bool)
	for !seen[k] {
		seen[k] = true
		k = f.parent[k]
	}
	best := k
	for at := f.parent[k]; at != k; at = f.parent[at] {
		if cmp.Or(cmp.Compare(f.waits[best].Age, f.waits[at].Age), f.order(at, best)) < 0 {
			best = at
		}
	}
	return best
}

func (f *forest) tree(root ThreadKey) Tree {
	b := f.branch(root)
	return Tree{Root: b, Holds: b.Holds, Oldest: b.oldest}
}

// branch returns a thread with all its waiters. Skipping threads already placed breaks cycles.
func (f *forest) branch(k ThreadKey) Branch {
	f.placed[k] = true
	b := Branch{Remote: f.remote[k]}
	if t := f.threads[k]; t != nil {
		b.Thread, b.Known = *t, true
	} else {
		b.Thread = f.unlisted(k)
	}
	b.Wait = f.waits[k]
	for _, next := range f.behind[k] {
		if f.placed[next] {
			continue
		}
		child := f.branch(next)
		b.Holds += 1 + child.Holds
		b.oldest = max(b.oldest, child.Wait.Age, child.oldest)
		b.Behind = append(b.Behind, child)
	}
	b.Blocks = b.Holds
	slices.SortStableFunc(b.Behind, func(x, y Branch) int {
		return cmp.Or(cmp.Compare(y.Holds, x.Holds), cmp.Compare(y.Wait.Age, x.Wait.Age), f.order(x.Key(), y.Key()))
	})
	return b
}

// unlisted is a thread known only by its ID.
func (f *forest) unlisted(k ThreadKey) Thread {
	place := f.places[k.Node]
	n := f.nodes[place]
	if k.Thread == flowRoot {
		k.Thread = 0
	}
	t := Thread{Node: n, Place: place, Process: &model.Process{ID: k.Thread}}
	if k.Thread != 0 {
		t.Trx = OpenTransaction(n, k.Thread)
	}
	return t
}
