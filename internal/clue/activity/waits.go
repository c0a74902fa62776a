package activity

import (
	"slices"
	"time"

	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/threads"
)

// Waits has each thread's place in the trees that Locks shows. A node alone cannot tell what its commits wait for, so
// the verdict and the lists of threads ask here.
type Waits map[*model.Process]*threads.Branch

// WaitsOf is empty unless clients have waited for Galera for a second. Each node's own threads tell all the rest.
func WaitsOf(s *model.Snapshot) Waits {
	if !slices.ContainsFunc(s.Nodes, waitsForGroup) {
		return nil
	}
	trees, count := threads.Forest(s), 0
	for i := range trees {
		count += 1 + trees[i].Holds
	}
	w := make(Waits, count)
	for i := range trees {
		if trees[i].Oldest >= time.Second {
			w.add(&trees[i].Root)
		}
	}
	return w
}

func waitsForGroup(n *model.Node) bool {
	if !n.Up() {
		return false
	}
	for i := range n.Sample.Processes.Rows {
		t := threads.Thread{Node: n, Process: &n.Sample.Processes.Rows[i]}
		if t.Time >= time.Second && t.Active() && t.WaitsForGroup() {
			return true
		}
	}
	return false
}

func (w Waits) add(b *threads.Branch) {
	w[b.Process] = b
	for i := range b.Behind {
		w.add(&b.Behind[i])
	}
}

// Complete gives a thread its wait for Galera, and counts the threads that it blocks on other nodes too. Wait.Blocker
// remains a thread of the same node.
func (w Waits) Complete(t *threads.Thread) {
	b := w[t.Process]
	if b == nil {
		return
	}
	if !b.Remote && (t.Wait == nil || t.Wait.Blocker == 0) {
		t.Wait = b.Wait
	}
	if !b.Guessed() {
		t.Blocks = b.Holds
	}
}
