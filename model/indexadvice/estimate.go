package indexadvice

import (
	"cmp"
	"slices"
	"strings"

	"github.com/galeratop/galeratop/model/ddl"
)

// widestRange is the share of a table above which servers rather scan it than go through a secondary index.
const widestRange = 0.2

// usable returns the filters that apply while the pending tables are not read yet.
func (s *step) usable(pending []*step) []filter {
	return slices.DeleteFunc(slices.Clone(s.filters), func(f filter) bool { return slices.Contains(pending, f.from) })
}

// kept estimates how many rows a step passes on each time.
func (s *step) kept(pending []*step) float64 {
	switch {
	case s.derived && s != s.block.steps[0] && len(pending) == len(s.block.steps):
		return s.total
	case s.table == nil || s.table.Sample.Rows == 0:
		return s.rows
	case s.outer:
		return max(s.table.passing(s.usable(pending)), 1)
	}
	return s.table.passing(s.usable(pending))
}

// groups estimates into how many groups a block puts the rows that it finds.
func (b *block) groups(found float64) float64 {
	groups := 1.0
	for _, p := range b.groupedBy[:min(len(b.text.groupKeys()), len(b.groupedBy))] {
		groups *= b.grouped.table.distinct(p.Column)
	}
	return min(groups, found)
}

// stopsAfter returns the share of its work that a block does before LIMIT ends it, if the rows need no sorting.
func (b *block) stopsAfter(found float64) float64 {
	if b.limit == 0 || slices.ContainsFunc(b.steps, func(s *step) bool { return s.opaque }) {
		return 1
	}
	return min(b.limit/found, 1)
}

// guesses reports whether a block has conditions that are not understood, but none that asks for certain values. They are
// taken to keep a tenth of the rows.
func (b *block) guesses() bool {
	return slices.ContainsFunc(b.steps, func(s *step) bool { return s.opaque }) &&
		!slices.ContainsFunc(b.steps, func(s *step) bool { return s.narrowed })
}

// runs returns how often a block is run: once, or for each row of an outer table that it refers to.
func (b *block) runs(now map[*step]work) float64 {
	runs := 1.0
	for _, s := range b.steps {
		for _, f := range s.filters {
			if !slices.Contains(b.steps, f.from) {
				rows := now[f.from].kept
				if f.from != nil {
					rows *= f.from.block.stopsAfter(rows) // with all conditions known, it is in the select list
				}
				runs = max(runs, rows)
			}
		}
	}
	return runs
}

// searches reports whether the server's index serves a filter.
func (s *step) searches(f filter) bool {
	return f.role != "" && slices.Contains(s.keyParts, f.column.Name)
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
		if b.grouped != nil {
			found = b.groups(found)
		}
		b.fills.total = max(min(found, cmp.Or(b.limit, found)), 1)
		b.fills.rows = min(b.fills.rows, b.fills.total)
		if b.fills.access != "ALL" && b.text.has("group") {
			b.fills.rows = 1 // servers guess ten
		}
	}
}

// current estimates the work of the server's plan.
func (p *Plan) current() map[*step]work {
	out := map[*step]work{}
	for _, b := range p.blocks {
		found := b.runs(out)
		for i, s := range b.steps {
			w, rows := work{times: max(found, 1)}, s.rows
			switch {
			case s.table == nil:
			case s.scans():
				rows = s.table.size()
			case s.access == "index_merge" && s.table.Sample.Rows > 0: // the server counts only what is left of its ranges
				rows = max(rows, s.search(b.steps[i:], nil))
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
		share := b.stopsAfter(found)
		if s := b.sorted; s != nil && s == b.steps[0] {
			served := slices.DeleteFunc(s.usable(b.steps), func(f filter) bool { return s.scans() || !s.searches(f) })
			share = min(share+s.skipped(served, s.usable(b.steps))/out[s].read, 1)
		}
		for _, s := range b.steps {
			w := out[s]
			out[s] = work{max(w.times*share, 1), w.read * share, w.kept * share}
		}
	}
	return out
}

// estimate returns how many rows the best plan would read if these indexes were added.
func (a *Analysis) estimate(added []Cure) (total float64) {
	for _, b := range a.plan.blocks {
		best := a.cheapest(b, added) * b.runs(a.work)
		if s := b.lookedUp; s != nil {
			own := s.filters
			s.filters = slices.Concat(own, s.offered)
			best = min(best, a.cheapest(b, added)*max(a.work[s.offered[0].from].kept, 1))
			s.filters = own
		}
		total += best
	}
	return total
}

// cheapest returns the rows that one run of a block reads in the best join order.
func (a *Analysis) cheapest(b *block, added []Cure) float64 {
	const most = 12 // tables; bounds the search
	best := a.joined(b, b.steps, added)
	for _, first := range b.steps {
		if !a.fixedOrder && len(b.steps) <= most && !first.outer && (first.table != nil || first.total > 0) {
			best = min(best, a.joined(b, orderFrom(first, b.steps), added))
		}
	}
	return best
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
		ready := slices.DeleteFunc(slices.Clone(pending), func(s *step) bool { return s != pending[0] && (s.outer || s.table == nil) })
		next = slices.MinFunc(ready, func(x, y *step) int { return cmp.Compare(x.kept(pending), y.kept(pending)) })
	}
}

// joined returns how many rows a join in this order reads.
func (a *Analysis) joined(b *block, order []*step, added []Cure) float64 {
	if len(order) == 0 {
		return 0
	}
	rest, found := 0.0, order[0].kept(order)
	for i := 1; i < len(order); i++ {
		rest += max(found, 1) * order[i].search(order[i:], added)
		found *= order[i].kept(order[i:])
	}
	s, share := order[0], b.stopsAfter(found)
	best := s.search(order, added) + rest
	if len(b.order) == 0 {
		best *= share
	} else if b.limit > 0 && b.guesses() {
		share = min(b.limit*gain/found, 1)
	}
	if s != b.sorted && s != b.grouped {
		return best
	}
	filters := s.usable(order)
	for _, parts := range s.table.keys(added) {
		served, ordered := serve(parts, filters)
		rows := max(s.table.passing(served), 1)
		if s == b.sorted && inOrder(ordered, b.sortBy) && !s.table.ratherSorts(rows, share) {
			best = min(best, (rows+rest)*share+s.skipped(served, filters))
		}
		if s == b.grouped && inOrder(parts, partsOf(b.jumpKey(filters))) {
			best = min(best, 2*b.groups(found)) // it jumps from group to group
		}
	}
	return best
}

// jumpKey returns the index with which a server reads only the ends of each group, or nil if the filters allow none.
func (b *block) jumpKey(filters []filter) []filter {
	key := b.grouped.table.orderedBy(b.groupedBy, Group)
	groups := min(len(b.text.groupKeys()), len(key))
	for _, f := range filters {
		switch {
		case f.role != "" && slices.Contains(columnsOf(key[:groups]), f.column.Name):
		case f.role == Equal:
			key = slices.Insert(key, groups, f)
		default:
			return nil
		}
	}
	if b.grouped.opaque {
		return nil
	}
	return key
}

func partsOf(key []filter) (parts []ddl.Part) {
	for _, f := range key {
		parts = append(parts, ddl.Part{Column: f.column.Name})
	}
	return parts
}

// inOrder reports whether the parts of an index, read in either direction, start with the wanted ones.
func inOrder(parts, wanted []ddl.Part) bool {
	return len(wanted) > 0 && len(parts) >= len(wanted) && slices.EqualFunc(parts[:len(wanted)], wanted, func(p, w ddl.Part) bool {
		return p.Prefix == 0 && strings.EqualFold(p.Column, w.Column) && (p.Descending != parts[0].Descending) == w.Descending
	})
}

// ratherSorts reports whether servers would sort instead of reading a share of these rows along an index. Where the
// index filters little, they follow it for about as many rows as the table has pages.
func (t *Table) ratherSorts(rows, share float64) bool {
	const rowsPerPage, always = 200, 20
	return rows > 0.9*t.size() && rows*share > max(t.size()/rowsPerPage, always)
}

// keys returns the parts of the indexes that a table would have. InnoDB appends the primary key.
func (t *Table) keys(added []Cure) (all [][]ddl.Part) {
	indexes := slices.Clone(t.Definition.Indexes)
	for i := range added {
		if added[i].Change.Table == t.Name {
			indexes = append(indexes, added[i].Change.Index)
		}
	}
	for _, x := range indexes {
		if !x.Hidden && x.IsSorted() {
			all = append(all, slices.Concat(x.Parts, t.Key()))
		}
	}
	return all
}

// search returns the rows that a step reads each time with the best index.
func (s *step) search(pending []*step, added []Cure) float64 {
	switch {
	case s.table == nil:
		return s.kept(pending)
	case slices.Contains([]string{"const", "system", "fulltext"}, s.access):
		return s.rows
	}
	return s.table.search(s.table.keys(added), s.usable(pending))
}

func (t *Table) search(keys [][]ddl.Part, filters []filter) float64 {
	best := t.size()
	for _, parts := range keys {
		served, _ := serve(parts, filters)
		primary := len(t.Key()) > 0 && parts[0] == t.Key()[0]
		if rows := max(t.passing(served), 1); primary || rows <= widestRange*t.size() {
			best = min(best, rows)
		}
	}
	for _, f := range filters {
		merged := 0.0
		for _, branch := range f.branches {
			merged += t.search(keys, branch)
		}
		if merged > 0 && merged <= widestRange*t.size() {
			best = min(best, merged)
		}
	}
	return best
}

// serve returns the filters that an index serves: equalities and lists, then one range. Its rows come in the order of ordered.
func serve(parts []ddl.Part, filters []filter) (served []filter, ordered []ddl.Part) {
	for i, p := range parts {
		equal, list := false, false
		for _, f := range filters {
			if f.role != "" && strings.EqualFold(f.column.Name, p.Column) {
				served, equal, list = append(served, f), equal || f.role != Range, list || f.list > 0
			}
		}
		if !equal && ordered == nil {
			ordered = parts[i:]
		}
		if !equal && !list {
			break
		}
	}
	return served, ordered
}
