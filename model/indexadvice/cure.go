package indexadvice

import (
	"cmp"
	"fmt"
	"regexp"
	"slices"
	"strings"

	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/model/ddl"
)

// Role is why a column is in an index.
type Role string

// The roles, in the order that they have in an index.
const (
	Equal Role = "equal"
	Join  Role = "join"
	Sort  Role = "sort"
	Group Role = "group"
	Range Role = "range"
	Cover Role = "cover"
)

// Cure is an index to add.
type Cure struct {
	Change    ddl.IndexChange `json:"change"`
	Roles     []Role          `json:"roles"`               // one for each column
	Redundant []string        `json:"redundant,omitempty"` // the indexes that it replaces
	Bytes     int64           `json:"bytes"`
	Writes    model.Real      `json:"rows_written_per_second"`
}

const (
	gain           = 10  // indexes must divide the rows read by this
	negligible     = 100 // rows
	mostCandidates = 40
	mostParts      = 5
	longestKey     = 3072 // bytes, in InnoDB
	longestColumn  = 255  // characters that are indexed whole
)

// cures returns the fewest indexes that cut the rows read to goal, the most useful first; or none.
func (a *Analysis) cures(goal float64) []Cure {
	chosen := a.candidates()
	best := a.estimate(chosen)
	if best > goal {
		return nil
	}
	// Stay near the best plan: without an index on its filter, a server does not see which table to start with.
	// A row costs several times more through an index than in a scan, so a narrower index must still save far more.
	goal = min(goal, max(best*1.5, negligible, min(best*gain, goal/gain)))
	for len(chosen) > 0 {
		without := make([]float64, len(chosen))
		for i := range chosen {
			without[i] = a.estimate(slices.Concat(chosen[:i], chosen[i+1:]))
		}
		least := slices.Index(without, slices.Min(without))
		if without[least] > goal {
			break
		}
		chosen = slices.Delete(chosen, least, least+1)
	}
	slices.SortStableFunc(chosen, func(x, y Cure) int { return cmp.Compare(a.estimate([]Cure{x}), a.estimate([]Cure{y})) })
	return chosen
}

// covered adds to an index the other columns that the statement reads of its table, if they are few and short. The server
// then needs no lookup for each row.
func (a *Analysis) covered(c Cure) Cure {
	t := tableNamed(a.tables, c.Change.Table)
	var key []filter
	for i, p := range c.Change.Index.Parts {
		key = append(key, t.orderedBy([]ddl.Part{p}, c.Roles[i])...)
	}
	for i, word := range a.text {
		column := t.Definition.Column(word.text)
		switch {
		case a.text.is(0, "update", "delete"), a.text.is(i, "*") && a.text.is(i-1, "select", "distinct", ",", "."):
			return c
		case !a.text.isName(i) || column == nil || slices.Contains(t.Key(), ddl.Part{Column: column.Name}):
		case IsLong(column) || familyOf(column) == unindexable:
			return c
		case !slices.Contains(columnsOf(key), column.Name):
			key = append(key, filter{column: column, role: Cover})
		}
	}
	// Another column before the primary key would end the order.
	if wider := cureOf(t, key); len(wider.Roles) == len(key) && a.estimate([]Cure{wider}) <= a.estimate([]Cure{c}) {
		return wider
	}
	return c
}

// candidates returns the indexes that could serve a step. The widest come first, so that they are given up first.
func (a *Analysis) candidates() (all []Cure) {
	for _, s := range a.plan.steps() {
		if s.table == nil || s.table.Sample.Rows == 0 {
			continue
		}
		for _, filters := range columnOrders(s, slices.Concat(s.filters, s.offered)) {
			c := cureOf(s.table, filters)
			known := slices.ContainsFunc(all, func(o Cure) bool { return o.Change.SQL() == c.Change.SQL() })
			if x := s.table.covering(c.Change.Index); len(c.Roles) > 0 && !known && (x == nil || x.Hidden) {
				all = append(all, c)
			}
		}
	}
	slices.SortStableFunc(all, func(x, y Cure) int { return len(y.Roles) - len(x.Roles) })
	return all[max(0, len(all)-mostCandidates):]
}

// columnOrders combines the equalities with the joins from each table, and then with lists and a range, or with the key of
// the order or the groups. Each side of an OR gets its own.
func columnOrders(s *step, filters []filter) (all [][]filter) {
	filters = slices.SortedStableFunc(slices.Values(filters), func(x, y filter) int { return cmp.Compare(x.share, y.share) })
	lists := slices.DeleteFunc(slices.Clone(filters), func(f filter) bool { return f.list == 0 || f.share == 1 })
	sources, ends := []*step{nil}, [][]filter{nil}
	for _, f := range filters {
		if !slices.Contains(sources, f.from) {
			sources = append(sources, f.from)
		}
		if f.role == Range && f.share < 1 {
			ends = append(ends, []filter{f}, append(slices.Clone(lists), f))
		}
		for _, branch := range f.branches {
			all = append(all, columnOrders(s, branch)...)
		}
	}
	if s == s.block.sorted {
		ends = slices.Insert(ends, 0, s.table.orderedBy(s.block.sortBy, Sort))
	}
	if s == s.block.grouped {
		all = append(all, s.block.jumpKey(s.filters))
	}
	for _, from := range sources {
		equal := slices.DeleteFunc(slices.Clone(filters), func(f filter) bool {
			return f.role != Equal && (f.role != Join || f.from != from)
		})
		for _, end := range ends {
			all = append(all, slices.Concat(equal[:min(len(equal), mostParts-1)], end))
		}
	}
	return all
}

func (t *Table) orderedBy(parts []ddl.Part, role Role) (key []filter) {
	for _, p := range parts {
		key = append(key, filter{column: t.Definition.Column(p.Column), role: role, descending: p.Descending})
	}
	return key
}

// IsLong reports whether only the start of a column's values is indexed.
func IsLong(c *ddl.Column) bool {
	return c.Length > longestColumn || strings.HasSuffix(c.Type, "text") || strings.HasSuffix(c.Type, "blob")
}

func cureOf(t *Table, filters []filter) Cure {
	c := Cure{Change: ddl.IndexChange{Table: t.Name, Index: ddl.Index{Kind: ddl.Plain}}}
	x, bytes := &c.Change.Index, 0
	for _, f := range filters {
		p := ddl.Part{Column: f.column.Name, Descending: f.descending}
		if IsLong(f.column) {
			p.Prefix = PrefixLength
		}
		if slices.ContainsFunc(x.Parts, func(o ddl.Part) bool { return o.Column == p.Column }) {
			continue
		}
		bytes += 4 * max(cmp.Or(p.Prefix, f.column.Length), 4)
		if bytes > longestKey || len(x.Parts) == mostParts || slices.Equal(t.Key(), []ddl.Part{p}) {
			break
		}
		x.Parts, c.Roles = append(x.Parts, p), append(c.Roles, f.role)
	}
	x.Name = freeName(t.Definition, x.Parts)
	for _, old := range t.Definition.Indexes {
		if x.Shape().Replaces(old.Shape()) {
			c.Redundant = append(c.Redundant, old.Name)
		}
	}
	return c
}

var notInName = regexp.MustCompile(`\W+`)

func freeName(t *ddl.Table, parts []ddl.Part) string {
	stem := "idx_" + strings.ToLower(strings.Trim(notInName.ReplaceAllString(columnList(parts), "_"), "_"))
	stem = stem[:min(len(stem), 60)]
	name := stem
	for n := 2; t.Index(name) != nil; n++ {
		name = fmt.Sprintf("%s_%d", stem, n)
	}
	return name
}
