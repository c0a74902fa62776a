package advice

import (
	"cmp"
	"slices"
	"strings"

	"github.com/galeratop/galeratop/internal/schema/ddl"
)

// widestRange is the share of a table above which servers rather scan it than go through a secondary index.
const widestRange = 0.2

// usable returns the filters that apply while the pending tables are not read yet.
func (s *step) usable(pending []*step) []filter {
	return slices.DeleteFunc(slices.Clone(s.filters), func(f filter) bool { return slices.Contains(pending, f.from) })
}

// kept estimates how many rows a step passes on each time.
func (s *step) kept(pending []*step) float64 {
	if s.table == nil || s.table.Sample.Rows == 0 {
		return s.rows
	}
	return s.table.passing(s.usable(pending))
}

// stopsAfter returns the share of its work that a block does before LIMIT ends it, if the rows need no sorting.
func (b *block) stopsAfter(found float64) float64 {
	if b.limit == 0 || slices.ContainsFunc(b.steps, func(s *step) bool { return s.opaque }) {
		return 1
	}
	return min(b.limit/found, 1)
}

// runs returns how often a block is run: once, or for each row of an outer table that it refers to.
func (b *block) runs(now map[*step]work) float64 {
	runs := 1.0
	for _, s := range b.steps {
		for _, f := range s.filters {
			if !slices.Contains(b.steps, f.from) {
				runs = max(runs, now[f.from].kept)
			}
		}
	}
	return runs
}

// work is what a step does in one run of the statement.
type work struct{ times, read, kept float64 }

// sizeDerived corrects the rows of derived tables, which the server estimates without knowing what the filters keep.
func (p *Plan) sizeDerived() {
	for _, b := range slices.Backward(p.blocks) {
		if b.fills == nil || len(b.steps) == 0 {
			continue
		}
		found := 1.0
		for i, s := range b.steps {
			found *= s.kept(b.steps[i:])
		}
		b.fills.rows = min(b.fills.rows, max(found, 1))
	}
}

// current estimates the work of the server's plan.
func (p *Plan) current() map[*step]work {
	out := map[*step]work{}
	for _, b := range p.blocks {
		found := b.runs(out)
		for i, s := range b.steps {
			w, rows := work{times: max(found, 1)}, s.rows
			if s.scans() && s.table != nil {
				rows = s.table.size()
			}
			if s.scans() && s.buffered {
				w.times = 1
			}
			found = min(found*min(s.kept(b.steps[i:]), rows), mostRows)
			w.read, w.kept = min(w.times*rows, mostRows), found
			out[s] = w
		}
		if b.sorts || b.extreme {
			continue
		}
		for _, s := range b.steps {
			w, share := out[s], b.stopsAfter(found)
			out[s] = work{max(w.times*share, 1), w.read * share, w.kept * share}
		}
	}
	return out
}

// estimate returns how many rows the best plan would read if these indexes were added.
func (a *Analysis) estimate(added []Cure) (total float64) {
	for _, b := range a.plan.blocks {
		best := a.joined(b, b.steps, added)
		for _, first := range b.steps {
			if a.mayReorder(b) {
				best = min(best, a.joined(b, orderFrom(first, b.steps), added))
			}
		}
		total += best * b.runs(a.work)
	}
	return total
}

func (a *Analysis) mayReorder(b *block) bool {
	const most = 8 // tables; bounds the search
	return !a.fixedOrder && len(b.steps) <= most && !slices.ContainsFunc(b.steps, func(s *step) bool { return s.table == nil })
}

// orderFrom returns a join order that always goes on with the table that adds the fewest rows.
func orderFrom(next *step, steps []*step) (order []*step) {
	pending := slices.Clone(steps)
	for {
		order = append(order, next)
		pending = slices.DeleteFunc(pending, func(s *step) bool { return s == next })
		if len(pending) == 0 {
			return order
		}
		next = slices.MinFunc(pending, func(x, y *step) int { return cmp.Compare(x.kept(pending), y.kept(pending)) })
	}
}

// joined returns how many rows a join in this order reads.
func (a *Analysis) joined(b *block, order []*step, added []Cure) float64 {
	if len(order) == 0 {
		return 0
	}
	first, sorted := a.access(order[0], order, added)
	rest, found := 0.0, order[0].kept(order)
	for i := 1; i < len(order); i++ {
		read, _ := a.access(order[i], order[i:], added)
		rest += max(found, 1) * read
		found *= order[i].kept(order[i:])
	}
	switch {
	case len(b.order) == 0:
		return (first + rest) * b.stopsAfter(found)
	case sorted < mostRows && !order[0].table.ratherSorts(sorted, b.stopsAfter(found)):
		return min(first+rest, (sorted+rest)*b.stopsAfter(found))
	}
	return first + rest
}

// ratherSorts reports whether servers would sort instead of reading a share of these rows along an index. Where the
// index filters little, they follow it for about as many rows as the table has pages.
func (t *Table) ratherSorts(rows, share float64) bool {
	const rowsPerPage, always = 200, 20
	return rows > 0.9*t.size() && rows*share > max(t.size()/rowsPerPage, always)
}

// access returns the rows that the best index reads, and the best of those in the order of ORDER BY, or else mostRows.
func (a *Analysis) access(s *step, pending []*step, added []Cure) (best, sorted float64) {
	if s.table == nil || slices.Contains([]string{"const", "system", "fulltext"}, s.access) {
		return s.rows, mostRows
	}
	t, filters := s.table, s.usable(pending)
	indexes := slices.Clone(t.Definition.Indexes)
	for i := range added {
		if added[i].Change.Table == t.Name {
			indexes = append(indexes, added[i].Change.Index)
		}
	}
	best, sorted = t.size(), mostRows
	for _, x := range indexes {
		if x.Hidden || x.Kind == ddl.Fulltext || x.Kind == ddl.Spatial {
			continue
		}
		served, rest := serve(slices.Concat(x.Parts, t.Key()), filters) // InnoDB appends the primary key
		rows := max(t.passing(served), 1)
		if x.Kind == ddl.Primary || rows <= widestRange*t.size() {
			best = min(best, rows)
		}
		if s == a.sorted && (&ddl.Index{Parts: rest}).StartsWith(a.sortColumns) {
			sorted = min(sorted, rows)
		}
	}
	return best, sorted
}

// serve returns the filters that an index serves: equalities, then one range. Its rows come in the order of rest.
func serve(parts []ddl.Part, filters []filter) (served []filter, rest []ddl.Part) {
	for i, p := range parts {
		equal := false
		for _, f := range filters {
			if strings.EqualFold(f.column.Name, p.Column) {
				served, equal = append(served, f), equal || f.role != Range
			}
		}
		if !equal {
			return served, parts[i:]
		}
	}
	return served, nil
}
