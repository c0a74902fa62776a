package salvage

import (
	"maps"
	"slices"
	"strings"
)

// checkReferences takes any row that has the values of a new key for a reference to it, since many schemas declare no
// foreign keys. A column does not refer to itself, and one with AUTO_INCREMENT refers to nothing.
func (p *Plan) checkReferences(e *Entry, r *row) {
	defer p.noteCreated(e, r)
	if r.table == nil {
		return
	}
	values, isNew := map[string][]int{}, map[string]bool{}
	for i, v := range r.After {
		if !v.Null && !strings.Contains(r.table.Columns[i].Extra, "auto_increment") {
			value := r.folded(r.After, i)
			values[value], isNew[value] = append(values[value], i), isNew[value] || r.sets(i)
		}
	}
	for _, value := range slices.Sorted(maps.Keys(values)) {
		for _, c := range p.created[value] {
			itself := c.table == r.table && slices.Equal(values[value], []int{c.column})
			lacksOne := slices.ContainsFunc(c.values, func(v string) bool { return values[v] == nil })
			if !itself && !lacksOne && slices.ContainsFunc(c.values, func(v string) bool { return isNew[v] }) {
				e.need(c.by)
			}
		}
	}
}

// noteCreated files each new key of a row under its rarest value. Without a definition, any column may be a key.
func (p *Plan) noteCreated(e *Entry, r *row) {
	var keys [][]int
	if r.table != nil {
		keys = r.table.Keys
	} else {
		for i := range r.After {
			keys = append(keys, []int{i})
		}
	}
	for _, key := range keys {
		if !slices.ContainsFunc(key, r.sets) || slices.ContainsFunc(key, func(i int) bool { return r.After[i].Null }) {
			continue
		}
		uses := func(i int) int { return len(p.created[r.folded(r.After, i)]) }
		c := creation{by: e, table: r.table, column: slices.MinFunc(key, func(a, b int) int { return uses(a) - uses(b) })}
		for _, i := range key {
			c.values = append(c.values, r.folded(r.After, i))
		}
		value := r.folded(r.After, c.column)
		// One held transaction is enough to hold back all that refer to a value.
		if !slices.ContainsFunc(p.created[value], func(o creation) bool { return o.by.Reason != "" && o.like(&c) }) {
			p.created[value] = append(p.created[value], c)
		}
	}
}

func (c *creation) like(o *creation) bool {
	return c.table == o.table && c.column == o.column && slices.Equal(c.values, o.values)
}
