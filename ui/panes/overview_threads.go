package panes

import (
	"slices"
	"time"

	"github.com/galeratop/galeratop/actions/kill"
	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/model/threads"
	"github.com/galeratop/galeratop/ui/statements"
)

// SelectedThreads returns the thread under the cursor. A group of short statements is none.
func (o *Overview) SelectedThreads() []threads.Thread {
	b := o.queries.Current()
	if b == nil {
		return nil
	}
	if g := o.copies.Of(b); g != nil {
		return g.Threads
	}
	return []threads.Thread{b.Thread}
}

// SelectedStatement returns the statement of the folded row under the cursor.
func (o *Overview) SelectedStatement() (kill.Selector, bool) { return o.copies.Selected().Statement() }

// foldCopies spares the work for nodes on which no statement has run for a second.
func (o *Overview) foldCopies(rows []statements.BusyRow) {
	slow := map[*model.Node]bool{}
	for i := range rows {
		if rows[i].Time >= time.Second && o.queries.Filter == nil {
			slow[rows[i].Node] = true
		}
	}
	o.copies.Fold(rows, func(b *statements.BusyRow) bool { return slow[b.Node] })
}

// lists reports whether a row is listed. Threads that only wait are counted, unless they make up a group.
func (o *Overview) lists(b *statements.BusyRow) bool {
	if b.Notable() || o.queries.Filter != nil {
		return true
	}
	return b.Time >= time.Second && (o.copies.Of(b) != nil || o.copies.Unfolded())
}

// Matching returns the queries that match the filter.
func (o *Overview) Matching() []threads.Thread {
	out := make([]threads.Thread, 0, len(o.queries.Rows))
	for _, b := range o.queries.Rows {
		out = append(out, b.Thread)
	}
	return out
}

// ReadsTerms marks the Overview's filter as one for threads.
func (o *Overview) ReadsTerms() {}

// appendIdleHolders adds the idle threads that findings name, since a client idle in a transaction may be blocking the
// rest of the list.
func appendIdleHolders(s *model.Snapshot, out []statements.BusyRow) []statements.BusyRow {
	for i := range s.Findings {
		f := &s.Findings[i]
		id := f.About
		if s.Node(id) == nil && len(f.Nodes) > 0 {
			id = f.Nodes[0] // thread IDs are unique only per node
		}
		place := slices.IndexFunc(s.Nodes, func(n *model.Node) bool { return n.ID == id })
		if f.Thread == 0 || place < 0 {
			continue
		}
		n := s.Nodes[place]
		known := slices.ContainsFunc(out, func(b statements.BusyRow) bool { return b.Node == n && b.ID == f.Thread })
		if p := n.Process(f.Thread); p != nil && p.Idle() && !known {
			out = append(out, statements.BusyRow{Thread: threads.Thread{Node: n, Place: place, Process: p}})
		}
	}
	return out
}
