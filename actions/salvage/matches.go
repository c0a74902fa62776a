package salvage

import (
	"iter"
	"slices"

	"github.com/galeratop/galeratop/collector/writeset"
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
	return found
}

// findIDs gives a mention the ids that a match names, and returns how many of the new ones existed by then. Those come
// first. Later ones count only within the request, which may store a child before its parent.
func (m *mention) findIDs(r *row, found match) (known int) {
	own := r.entry.side
	m.ids, m.gone = m.ids[:0], slices.AppendSeq(m.gone[:0], own.other.removed.chain(found.gone))
	for d := range own.made.chain(found.made) {
		inRequest := d.row != r && d.row.entry.run == r.entry.run
		ownParent := d.row == r && d.column == m.column.parent
		switch {
		case d.column == m.column || d.row.order < r.order:
			m.ids = slices.Insert(m.ids, known, d)
			known++
		case inRequest, ownParent:
			m.ids = append(m.ids, d)
		}
	}
	return known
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
	if m.findIDs(r, found); len(m.ids) > 0 {
		m.value = m.ids[0].value
	} else {
		m.value = m.gone[0].value
	}
}
