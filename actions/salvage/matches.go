package salvage

import (
	"cmp"
	"iter"
	"slices"

	"github.com/galeratop/galeratop/collector/writeset"
	"github.com/galeratop/galeratop/internal/lists"
)

// match is what a row keeps of a mention that equals some ids. Rows have many, so it is a seventh of the size.
type match struct {
	origin     int32   // in side.origins
	made, gone int32   // the first ids with its value: the side's new ones, and those that the other has removed
	text       stretch // the part of the value that equals them
}

// origin is what the matches of many rows have in common.
type origin struct {
	place
	before, rigid bool
}

// numberOf adds an origin unless it is among the known ones.
func (s *side) numberOf(from origin, known map[origin]int32) int32 {
	if _, found := known[from]; !found {
		known[from], s.origins = small(len(s.origins)), append(s.origins, from)
	}
	return known[from]
}

// match looks the value up. The result has no origin yet.
func (m *mention) match(r *row) match {
	own := r.entry.side
	found := match{made: own.made.first[m.value], text: stretch{small(m.start), small(m.end)}}
	if m.written(r) {
		found.gone = own.other.removed.first[m.value]
	}
	m.made = own.made.at(found.made)
	return found
}

// existed reports whether a new id was there when the value was written.
func (m *mention) existed(d *id) bool { return int(d.order) < m.row.order || d.column == m.column }

// mayMean also takes later ids, but only within the request, which may store a child before its parent.
func (m *mention) mayMean(d *id) bool {
	if m.existed(d) {
		return true
	}
	if d.row == m.row {
		return d.column == m.column.parent
	}
	return d.entry.run == m.row.entry.run
}

// ids yields the new ids for which the value may stand, first those that existed. There can be one for each table, so
// a caller that knows the columns uses idsIn.
func (m *mention) ids(yield func(*id) bool) {
	d, order, run := m.made, small(m.row.order), m.row.entry.run
	for ; d != nil && d.order < order; d = d.next {
		if !yield(d) {
			return
		}
	}
	if own := m.idIn(m.column); own != nil && own.order >= order && !yield(own) {
		return
	}
	for ; d != nil && d.entry.index <= run.last.index; d = d.next {
		if !m.existed(d) && m.mayMean(d) && !yield(d) {
			return
		}
	}
}

// idIn returns the one of ids that a column has, or nil.
func (m *mention) idIn(c *Column) *id {
	if d := m.row.entry.side.made.findFrom(m.made, c); d != nil && m.mayMean(d) {
		return d
	}
	return nil
}

// idsIn returns those of ids that some columns have, in the same order.
func (m *mention) idsIn(columns []*Column) (found []*id) {
	for _, c := range columns {
		if d := m.idIn(c); d != nil {
			found = append(found, d)
		}
	}
	slices.SortFunc(found, func(a, b *id) int {
		return cmp.Or(lists.FalseFirst(m.existed(b), m.existed(a)), cmp.Compare(a.number, b.number))
	})
	return slices.Compact(found)
}

func isEmpty(ids iter.Seq[*id]) bool {
	for range ids {
		return false
	}
	return true
}

// mentions yields those that equal some ids. Each is valid until the next.
func (r *row) mentions() iter.Seq[*mention] { return r.mentionsIn(nil) }

// mentionsIn does so for one column, or with nil for all.
func (r *row) mentionsIn(c *Column) iter.Seq[*mention] {
	return func(yield func(*mention) bool) {
		own := r.entry.side
		m := own.spare
		if m == nil {
			m = &mention{}
		}
		own.spare, m.place = nil, place{}
		for i := r.matches.from; i < r.matches.to; i++ {
			found := own.matches.At(int(i))
			if c != nil && c != own.origins[found.origin].column {
				continue
			}
			if m.recall(r, found); !yield(m) {
				break
			}
		}
		own.spare = m
	}
}

// recall makes m the mention of a match. It has a text only if that may have more than the number.
func (m *mention) recall(r *row, found match) {
	from := &r.entry.side.origins[found.origin]
	switch {
	case from.column.class == writeset.Number:
		m.text = ""
	case from.column != m.column || from.before != m.before:
		m.text = from.column.text(r.at(r.image(from.before), from.column.index))
	}
	m.place, m.before, m.rigid = from.place, from.before, from.rigid
	m.start, m.end = int(found.text.from), int(found.text.to)
	own := r.entry.side
	m.row, m.made, m.gone = r, own.made.at(found.made), found.gone
	m.value = cmp.Or(m.made, own.other.removed.at(found.gone)).value
}
