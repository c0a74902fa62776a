package threads

import (
	"slices"

	"github.com/galeratop/galeratop/model"
)

// Of returns the threads of one node, with Place 0; none if it is unreachable.
func Of(n *model.Node) []Thread { return appendThreads(nil, n, 0) }

// AppendThreads is Threads with a reusable buffer.
func AppendThreads(out []Thread, s *model.Snapshot) []Thread {
	for place, n := range s.Nodes {
		out = appendThreads(out, n, place)
	}
	return out
}

func appendThreads(out []Thread, n *model.Node, place int) []Thread {
	if !n.Up() {
		return out
	}
	about := factsOf(n).threads()
	rows := n.Sample.Processes.Rows
	out = slices.Grow(out, len(rows))
	for i := range rows {
		t := Thread{Node: n, Place: place, Process: &rows[i]}
		about.complete(&t)
		out = append(out, t)
	}
	return out
}
