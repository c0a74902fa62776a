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
type graph struct {
	needs    [][]*entry
	neededBy []*entry // the last that did, since the rows of a transaction mostly need the same
}

func (g graph) need(e, other *entry) {
	if e == other || g.neededBy[other.index] == e {
		return
	}
	g.neededBy[other.index] = e
	if own := g.needs[e.index]; len(own) == 0 || own[len(own)-1] != other {
		g.needs[e.index] = append(own, other)
	}
}

func (g graph) join(a, b *entry) {
	g.need(a, b)
	g.need(b, a)
}

func (p *Plan) makePieces() {
	count, rows := len(p.lost.entries), p.active
	g := graph{make([][]*entry, count), make([]*entry, count)}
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
	p.pieceOf = make([]*piece, count)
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

// parentRow has the entry beside the row, since reading each of very many rows is slow.
type parentRow struct {
	row   *row
	entry *entry
}

// appendParents adds the new rows that a change refers to or alters.
func (p *Plan) appendParents(parents []parentRow, r *row) []parentRow {
	for m := range r.mentions() {
		if !m.written(r) && p.moving(r, m) == nil {
			continue
		}
		for d, covered := range p.parents(r, m) {
			if !p.leftOut[d.order] {
				parents = append(parents, parentRow{d.row, d.entry})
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
			parents = append(parents, parentRow{parent, parent.entry})
		}
	}
	return parents
}

// buildersOf returns for each new row the first few later requests that build on it.
func (p *Plan) buildersOf(rows []*row) map[*row][]*run {
	builders := map[*row][]*run{}
	var parents []parentRow
	for _, r := range rows {
		own := r.entry.run
		if !own.builds {
			continue
		}
		parents = p.appendParents(parents[:0], r)
		for _, parent := range parents {
			if own.isRequestAfter(parent.entry.run) && len(builders[parent.row]) < several {
				builders[parent.row] = lists.AppendNew(builders[parent.row], own)
			}
		}
	}
	return builders
}

// linkParents joins a new row with those that refer to it. But a new author or tag is not a part of each post: a later
// request only needs the row if it has a parent of its own, or is one of several that build on the row.
func (p *Plan) linkParents(g graph, rows []*row) {
	builders := p.buildersOf(rows)
	assumed := make([]*Definition, len(p.lost.entries)) // the table that was last tied to each, by a guess
	var parents []parentRow
	for _, r := range rows {
		parents = p.appendParents(parents[:0], r)
		isSeparate, standsAlone := p.rules.has(separate, r, nil), p.hasParentInRun(r) || p.commutes(r)
		for _, parent := range parents {
			own, theirs := r.entry, parent.entry
			g.need(own, theirs)
			later := own.run != theirs.run && own.run.isRequestAfter(theirs.run)
			onlyNeeds := later && (standsAlone || len(builders[parent.row]) >= several)
			if onlyNeeds || isSeparate {
				continue
			}
			g.need(theirs, own)
			if theirs.run != own.run && assumed[theirs.index] != r.table {
				assumed[theirs.index] = r.table
				p.assume(separate, selector{table: r.table}, notRequest, theirs)
			}
		}
	}
}

// linkUnexplained lets a value come back only with the new rows whose id it equals. Without them, it could be the id of
// a row that the kept side has made.
func (p *Plan) linkUnexplained(g graph, rows []*row) {
	// Where no rule speaks of a value, it needs all that the same value can need in the rest of its transaction.
	linked := make([]*entry, 1+len(p.lost.made.all)) // by the first id with the value
	for _, r := range rows {
		for m := range r.mentions() {
			if !m.written(r) || m.made == nil || linked[m.made.number] == r.entry {
				continue
			}
			for d := range p.unexplained(r, m) {
				g.need(r.entry, d.entry)
			}
			if _, said := p.rules.targets(r, m); !said {
				linked[m.made.number] = r.entry
			}
		}
	}
}

// components returns the strongly connected ones, each after those that it needs, by Tarjan's algorithm.
func (g graph) components(entries []*entry) (all [][]*entry) {
	const unseen, done = 0, -1
	var stack []*entry
	low := make([]int, len(entries))
	var visit func(e *entry)
	visit = func(e *entry) {
		stack = append(stack, e)
		height := len(stack)
		low[e.index] = height
		for _, other := range g.needs[e.index] {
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
		for _, other := range g.needs[e.index] {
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
