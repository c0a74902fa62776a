package salvage

import (
	"slices"

	"github.com/galeratop/galeratop/internal/lists"
)

// piece is transactions that are restored together or not at all.
type piece struct {
	entries []*entry // in order
	needs   []*entry // of other pieces
	cause   cause    // the first that holds it back, perhaps one of a piece that it needs
	blamed  *entry   // which has that cause
}

// name is the seqno of its first transaction.
func (w *piece) name() int64 { return w.entries[0].Seqno }

// link says that a change presupposes an earlier one.
type link struct{ child, parent *row }

// graph has for each entry those that it cannot be restored without. Entries that need each other are one piece.
type graph [][]*entry

func (g graph) need(e, other *entry) {
	if last := len(g[e.index]) - 1; e != other && (last < 0 || g[e.index][last] != other) {
		g[e.index] = append(g[e.index], other)
	}
}

func (g graph) join(a, b *entry) {
	g.need(a, b)
	g.need(b, a)
}

func (p *Plan) makePieces() {
	g, rows := make(graph, len(p.lost.entries)), p.active
	p.linkRuns(g)
	p.linkCounters(g)
	for _, r := range p.lost.rows {
		if insert := p.passing[r]; insert != nil && !p.rules.has(skip, r, nil) { // as a job needs the request that queued it
			g.need(r.entry, insert.entry)
		}
	}
	p.linkKeys(g, rows)
	p.linkParents(g, rows)
	p.linkUnexplained(g, rows)
	p.linkReplacements(g, rows)
	p.pieceOf = make([]*piece, len(g))
	for _, entries := range g.components(p.lost.entries) {
		p.addPiece(g, entries)
	}
}

// linkKeys keeps the changes of a row in order, and the uses of a unique value.
func (p *Plan) linkKeys(g graph, rows []*row) {
	last := perKey[*entry](p.lost)
	for _, r := range rows {
		for _, k := range r.keys() {
			if last[k] != nil {
				g.need(r.entry, last[k])
			}
			if !p.commutes(r) {
				last[k] = r.entry
			}
		}
	}
}

// linksOf returns the links of a change to the new rows that it refers to or alters.
func (p *Plan) linksOf(r *row) (links []link) {
	for m := range r.mentions() {
		if !m.written(r) && p.moving(r, m) == nil {
			continue
		}
		parents, covered := p.parents(r, m)
		for _, d := range parents {
			if !p.leavesOut(d.row) {
				links = append(links, link{r, d.row})
			} else if covered || p.evidence.belief(m.place, d.column) >= likely {
				p.hold(r.entry, Orphan, "a row of "+r.table.String()+" refers to a skipped one of "+d.column.table.String())
			}
		}
	}
	keys := r.parentKeys()
	if r.Before != none && p.lost.hasMade(r) {
		keys = append(keys, r.keys()[0])
	}
	for _, k := range keys {
		if parent := p.lost.madeKeys[k]; parent != nil {
			links = append(links, link{r, parent})
		}
	}
	return links
}

// linkParents joins a new row with those that refer to it. But a new author or tag is not a part of each post: a later
// request only needs the row if it has a parent of its own, or is one of several that build on the row.
func (p *Plan) linkParents(g graph, rows []*row) {
	var links lists.Paged[link]
	builders := map[*row][]*run{}
	for _, r := range rows {
		for _, l := range p.linksOf(r) {
			links.Add(l)
			if own := r.entry.run; own.builds && own.isRequestAfter(l.parent.entry.run) && len(builders[l.parent]) < several {
				builders[l.parent] = lists.AppendNew(builders[l.parent], own)
			}
		}
	}
	for l := range links.All {
		later := l.child.entry.run.isRequestAfter(l.parent.entry.run)
		shared := len(builders[l.parent]) >= several || p.hasParentInRun(l.child) || p.commutes(l.child)
		g.need(l.child.entry, l.parent.entry)
		if (later && shared) || p.rules.has(separate, l.child, nil) {
			continue
		}
		g.need(l.parent.entry, l.child.entry)
		if l.parent.entry.run != l.child.entry.run {
			p.assume(separate, selector{table: l.child.table}, notRequest, l.parent.entry)
		}
	}
}

// linkUnexplained lets a value come back only with the new rows whose id it equals. Without them, it could be the id of
// a row that the kept side has made.
func (p *Plan) linkUnexplained(g graph, rows []*row) {
	for _, r := range rows {
		for m := range r.mentions() {
			if m.written(r) {
				for _, d := range p.unexplained(r, m) {
					g.need(r.entry, d.row.entry)
				}
			}
		}
	}
}

// components returns the strongly connected ones, each after those that it needs, by Tarjan's algorithm.
func (g graph) components(entries []*entry) (all [][]*entry) {
	const unseen, done = 0, -1
	var stack []*entry
	low := make([]int, len(g))
	var visit func(e *entry)
	visit = func(e *entry) {
		stack = append(stack, e)
		height := len(stack)
		low[e.index] = height
		for _, other := range g[e.index] {
			if low[other.index] == unseen {
				visit(other)
			}
			if low[other.index] != done {
				low[e.index] = min(low[e.index], low[other.index])
			}
		}
		if low[e.index] == height {
			component := slices.SortedFunc(slices.Values(stack[height-1:]), func(a, b *entry) int { return a.index - b.index })
			for _, member := range component {
				low[member.index] = done
			}
			all, stack = append(all, component), stack[:height-1]
		}
	}
	for _, e := range entries {
		if low[e.index] == unseen {
			visit(e)
		}
	}
	return all
}

func (p *Plan) addPiece(g graph, entries []*entry) {
	w, hasWork := &piece{entries: entries}, false
	for _, e := range entries {
		p.pieceOf[e.index] = w
		hasWork = hasWork || slices.ContainsFunc(e.rows, func(r *row) bool { return !p.rules.has(skip, r, nil) })
		if w.blamed == nil && p.ownCause(e).reason != "" {
			w.cause, w.blamed = p.ownCause(e), e
		}
	}
	needed := map[*entry]bool{}
	for _, e := range entries {
		for _, other := range g[e.index] {
			theirs := p.pieceOf[other.index]
			if theirs != w && !needed[other] {
				needed[other], w.needs = true, append(w.needs, other)
			}
			if w.blamed == nil {
				w.cause, w.blamed = theirs.cause, theirs.blamed
			}
		}
	}
	if !hasWork && w.blamed == nil {
		w.cause, w.blamed = cause{Skipped, "a rule skips all its rows, or it has no effect"}, entries[0]
	}
	p.pieces = append(p.pieces, w)
}

// reasonOf returns the zero cause for a transaction that is restored.
func (p *Plan) reasonOf(e *entry) cause {
	w := p.pieceOf[e.index]
	switch {
	case p.ownCause(e).reason != "":
		return p.ownCause(e)
	case w.blamed == nil || w.cause.reason == Skipped:
		return w.cause
	case p.pieceOf[w.blamed.index] == w:
		return cause{Depends, "in the same piece of work, " + w.cause.why}
	}
	return cause{Depends, "in a piece of work that it needs, " + w.cause.why}
}

// reasonsOf returns all causes in a piece, or else that of a piece that it needs.
func (p *Plan) reasonsOf(w *piece) (all []cause) {
	for _, e := range w.entries {
		for _, c := range p.causes[e.index] {
			all = lists.AppendNew(all, *c)
		}
	}
	if all == nil {
		return []cause{p.reasonOf(w.entries[0])}
	}
	return all
}

// Restored counts the pieces and transactions that are in the SQL.
func (p *Plan) Restored() (pieces, transactions int) { return p.count("") }

// count is for the pieces that have a first cause.
func (p *Plan) count(reason Reason) (pieces, transactions int) {
	for _, w := range p.pieces {
		if w.cause.reason == reason {
			pieces, transactions = pieces+1, transactions+len(w.entries)
		}
	}
	return pieces, transactions
}

// settled counts the transactions that are restored or skipped.
func (p *Plan) settled() int {
	_, restored := p.Restored()
	_, skipped := p.count(Skipped)
	return restored + skipped
}

// held counts the pieces that are neither restored nor skipped.
func (p *Plan) held() int {
	restored, _ := p.Restored()
	skipped, _ := p.count(Skipped)
	return len(p.pieces) - restored - skipped
}
