package salvage

import (
	"iter"
	"slices"
	"strconv"

	"github.com/galeratop/galeratop/collector/writeset"
	"github.com/galeratop/galeratop/internal/lists"
)

// parents yields the new rows to which a value may refer, and whether a rule or a foreign key has named them. The
// others are guesses, which only keep transactions together.
func (p *Plan) parents(r *row, m *mention) iter.Seq2[*id, bool] {
	return func(yield func(*id, bool) bool) {
		if targets, said := p.rules.targets(r, m); said {
			for _, d := range m.idsIn(targets) {
				if !yield(d, true) {
					return
				}
			}
			return
		}
		seen := p.evidence[m.place]
		for d := range m.ids {
			if seen.belief(m.place, d.column) > unrelated && !yield(d, false) {
				return
			}
		}
	}
}

// unexplained yields the new ids that equal a value, where neither a foreign key nor a rule says what the value is.
// No guess has a say in that, other than to doubt a rule.
func (p *Plan) unexplained(r *row, m *mention) iter.Seq[*id] {
	return func(yield func(*id) bool) {
		if m.column.automatic() || (m.column.declared && m.isWhole()) || p.rules.excuses(r, m) {
			return
		}
		targets, _ := p.rules.targets(r, m)
		explains := func(c *Column) bool { return m.idIn(c) != nil || p.lost.predates(m.value, c) }
		candidates := m.ids
		if slices.ContainsFunc(targets, explains) {
			candidates = slices.Values(p.rivals(r, m, targets))
		}
		candidates(func(d *id) bool {
			isOther := d.isAuto && !slices.Contains(targets, d.column)
			return !isOther || p.leftOut[d.order] || yield(d)
		})
	}
}

// predates reports whether a value can be the key of a row from before the split.
func (s *side) predates(value string, c *Column) bool {
	n, err := strconv.ParseInt(value, 10, 64)
	return !c.automatic() || s.spanOf[c] == nil || (err == nil && n < s.spanOf[c].first)
}

// rivals returns the rows with this id that the request has just made, if it has made none in the tables that the rules
// name. The place may refer to those in most rows, and to another in this one.
func (p *Plan) rivals(r *row, m *mention, targets []*Column) (ids []*id) {
	inRun := func(d *id) bool { return d != nil && d.row.entry.run == r.entry.run }
	settled := func(c *Column) bool { return inRun(m.idIn(c)) }
	usuallyOwn := func(c *Column) bool { return 2*p.evidence.tally(m.place, c).own >= p.evidence.written(m.place) }
	if slices.ContainsFunc(targets, settled) || !slices.ContainsFunc(targets, usuallyOwn) {
		return nil
	}
	for _, before := range p.lost.rows[max(r.order-several, 0):r.order] {
		for _, c := range before.table.Columns {
			if !c.automatic() {
				continue
			}
			if d := m.idIn(c); inRun(d) && d.row == before {
				ids = append(ids, d)
			}
		}
	}
	return ids
}

// findMoves lets an id move only if every value that equals it is changed with it, or is explained otherwise.
func (p *Plan) findMoves() {
	ids := 1 + len(p.lost.made.all)
	p.moves, p.pinned, p.twins = make([]bool, ids), make([]*Column, ids), map[string][]*id{}
	for _, r := range p.active {
		for m := range r.mentions() {
			p.noteMention(r, m)
		}
	}
}

func (p *Plan) noteMention(r *row, m *mention) {
	mayPin := m.written(r) && len(p.rules.renumbered) > 0
	pin := func(d *id) {
		if mayPin && p.pinned[d.number] == nil && p.rules.renumbered[d.column] {
			p.pinned[d.number], p.moves[d.number] = m.column, false
		}
	}
	if mayPin {
		for d := range p.unexplained(r, m) {
			pin(d)
		}
	}
	parents := p.numbered(r, m)
	for _, d := range parents {
		if len(parents) > 1 {
			p.twins[d.value] = lists.AppendNew(p.twins[d.value], d)
		}
		switch inTime := d.row.order < r.order || d.column == m.column; {
		case m.rigid || !inTime:
			pin(d)
		case d.row == r && r.Before == none && p.rules.renumbered[d.column] && p.pinned[d.number] == nil:
			p.moves[d.number] = true
		}
	}
}

// numbered returns the new AUTO_INCREMENT ids for which a foreign key or a rule says that a value stands.
func (p *Plan) numbered(r *row, m *mention) []*id {
	targets, _ := p.rules.targets(r, m)
	return slices.DeleteFunc(m.idsIn(targets), func(d *id) bool { return !d.isAuto })
}

// moving returns the ids that a value stands for, if it is to change with them. There are several if the rules name
// its place for several tables.
func (p *Plan) moving(r *row, m *mention) []*id {
	parents := p.numbered(r, m)
	if !slices.ContainsFunc(parents, func(d *id) bool { return p.moves[d.number] }) {
		return nil
	}
	return parents
}

// keyMoves reports whether a key has an id that gets a new value if it is taken.
func (p *Plan) keyMoves(r *row, k key) bool {
	for m := range r.mentions() {
		inKey := slices.Contains(r.columnsOfKey(k), m.column.index) && slices.Contains(r.keysOf(r.image(m.before)), k)
		if inKey && p.moving(r, m) != nil {
			return true
		}
	}
	return false
}

// findMerges leaves out a row that is later altered or deleted, which must not happen to the kept side's.
func (p *Plan) findMerges() {
	p.merges = map[*row]bool{}
	for _, r := range p.active {
		switch {
		case !p.lost.hasMade(r):
		case r.Before != none && !p.commutes(r):
			delete(p.merges, p.lost.madeKeys[r.keys()[0]])
		case r.Before == none && p.mayMerge(r):
			d := p.lost.idOf(r)
			p.merges[r] = d == nil || p.moves[d.number]
		}
	}
}

func (p *Plan) mayMerge(r *row) bool {
	return slices.ContainsFunc(r.table.Columns, func(c *Column) bool { return p.rules.has(merge, r, c) })
}

// idOf returns the AUTO_INCREMENT value that an insert has taken, or nil.
func (s *side) idOf(r *row) *id {
	if c := r.table.autoColumn(); c != nil && r.After != none {
		if d := s.made.find(c, c.text(r.at(r.After, c.index))); d != nil && d.row == r {
			return d
		}
	}
	return nil
}

func (p *Plan) checkConflicts() {
	changed, touched := perKey[*row](p.kept), perKey[*row](p.kept)
	for _, r := range p.kept.rows {
		for _, k := range r.keys() {
			touched[k] = r
			if !p.commutes(r) {
				changed[k] = r
			}
		}
	}
	for _, r := range p.active {
		commutes := p.commutes(r)
		for _, k := range r.keys() {
			theirs := touched[k]
			if commutes {
				theirs = p.kept.removedKeys[k]
			} else if r.change.Operation == writeset.Update {
				theirs = changed[k]
			}
			if theirs != nil && !p.keyMoves(r, k) && !p.merges[r] {
				p.clashes[r.order] = theirs
				reason, why := p.clashCause(r, k)
				p.hold(r.entry, reason, why)
			}
		}
		if d, found := p.doubles[r]; found && !p.isExplained(r, d.column) {
			p.clashes[r.order] = d.kept
			p.hold(r.entry, Conflict, "both sides gave out the same number in "+d.column.String())
		}
	}
}

// isExplained reports whether the rules say that a column has ids, or numbers that do not matter.
func (p *Plan) isExplained(r *row, c *Column) bool {
	_, said := p.rules.targets(r, &mention{place: r.placeOf(c, r.After)})
	return said
}

func (p *Plan) clashCause(r *row, k key) (Reason, string) {
	table := r.table.String()
	value, _ := r.valueOf(r.last(), r.columnsOfKey(k)...)
	for _, c := range r.table.Columns {
		d := p.lost.made.find(c, value)
		if d == nil || d.row != r {
			continue
		}
		if at := p.pinned[d.number]; at != nil && slices.Contains(r.keysOf(r.After), k) {
			return Uncovered, "a row of " + table + " needs a new id, and " + at.String() + " may have the old one"
		}
	}
	for _, c := range r.table.Columns {
		if r.sets(c.index) && p.isCounter(r, c) {
			return Conflict, "both sides seem to have drawn numbers from the counter " + c.String()
		}
	}
	if p.lost.madeKeys[k] != nil && p.kept.madeKeys[k] != nil {
		return Conflict, "both sides gave the same key to a new row of " + table
	}
	return Conflict, "both sides changed the same row of " + table
}

// checkOrphans finds the rows that one side has removed, and to which the other has made a row refer.
func (p *Plan) checkOrphans() {
	for _, r := range p.active {
		for _, remover := range p.removedParents(r, p.kept) {
			p.clashes[r.order] = remover
			p.hold(r.entry, Orphan, "a row of "+r.table.String()+" may refer to one of "+remover.table.String()+
				" that the kept side has removed")
		}
	}
	for _, r := range p.kept.rows {
		if !p.lost.hasRemoved() || p.leavesOut(r) {
			continue
		}
		for _, remover := range p.removedParents(r, p.lost) {
			p.clashes[remover.order] = r
			p.hold(remover.entry, Orphan, "it removes a row of "+remover.table.String()+
				" to which the kept side may refer in "+r.table.String())
		}
	}
}

// removedParents returns the changes with which the other side has removed rows that this one may refer to.
func (p *Plan) removedParents(r *row, other *side) (removers []*row) {
	if !other.hasRemoved() {
		return nil
	}
	for m := range r.mentions() {
		targets, said := p.rules.targets(r, m)
		for d := range other.removed.chain(m.gone) {
			believed := !said && p.evidence.mayReferToOld(m.place, d.column)
			if believed && !p.leavesOut(d.row) {
				p.assume(ignore, m.selector(), notReference, nil)
			}
			if believed || (d.column != m.column && slices.Contains(targets, d.column)) {
				removers = append(removers, d.row)
			}
		}
	}
	for _, k := range r.parentKeys() {
		if remover := other.removedKeys[k]; remover != nil {
			removers = append(removers, remover)
		}
	}
	return slices.DeleteFunc(removers, p.leavesOut)
}
