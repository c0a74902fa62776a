package threads

import (
	"slices"
	"time"

	"github.com/galeratop/galeratop/model"
)

// WaitIndex has each thread's place in the trees that Locks shows. A node alone cannot tell what its commits wait for,
// so the verdict and the lists of threads ask here.
type WaitIndex map[*model.Process]*Branch

// WaitIndexOf is empty unless clients have waited for Galera for a second. Each node's own threads tell all the rest.
func WaitIndexOf(s *model.Snapshot) WaitIndex {
	if !slices.ContainsFunc(s.Nodes, waitsForGroup) {
		return nil
	}
	trees, count := Forest(s), 0
	for i := range trees {
		count += 1 + trees[i].Holds
	}
	w := make(WaitIndex, count)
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
		t := Thread{Node: n, Process: &n.Sample.Processes.Rows[i]}
		if t.Time >= time.Second && t.Active() && t.WaitsForGroup() {
			return true
		}
	}
	return false
}

func (w WaitIndex) add(b *Branch) {
	w[b.Process] = b
	for i := range b.Behind {
		w.add(&b.Behind[i])
	}
}

// Complete gives a thread its wait for Galera, and counts the threads that it blocks on other nodes too. Wait.Blocker
// remains a thread of the same node.
func (w WaitIndex) Complete(t *Thread) {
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
