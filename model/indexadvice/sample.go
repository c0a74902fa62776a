package indexadvice

import (
	"cmp"
	"database/sql" //nolint:depguard // only NullString
	"math/big"
	"math/bits"
	"slices"
)

// The size of a sample. It is made of runs of neighbouring rows, which cost few pages.
const (
	SampleRuns   = 100
	RunRows      = 50  // at most
	PrefixLength = 100 // characters of a text that are sampled, and of a long one that are indexed
)

// Sample holds some rows of a table. It is never shown or stored.
type Sample struct {
	Rows    int
	Run     int  // rows in a run, if not RunRows
	Whole   bool // these are all rows
	Columns map[string][]sql.NullString
}

// size returns the number of rows, by the best evidence.
func (t *Table) size() float64 {
	if t.Sample.Whole {
		return float64(max(t.Sample.Rows, 1))
	}
	return max(float64(t.Rows), float64(t.Sample.Rows), 1)
}

// distinct estimates the number of values in a column, by the first-order jackknife of Haas and Stokes. A value that is
// in one run only counts as seen once, because equal values often lie together.
func (t *Table) distinct(column string) float64 {
	values, run := t.Sample.Columns[column], cmp.Or(t.Sample.Run, RunRows)
	first, last := map[string]int{}, map[string]int{}
	for i, v := range slices.Backward(values) {
		first[v.String] = i / run
		last[v.String] = max(last[v.String], i/run)
	}
	once, n := 0.0, float64(max(len(values), 1))
	for _, v := range values {
		if first[v.String] == last[v.String] {
			once++
		}
	}
	return max(float64(len(first))/(1-(1-n/t.size())*once/n), 1)
}

// measure tries filters on the sample.
func (s *step) measure(filters []filter) {
	for i := range filters {
		f := &filters[i]
		if f.branches != nil {
			s.measureBranches(f)
			continue
		}
		f.share = min(float64(max(f.list, 1))/s.table.distinct(f.column.Name), 1)
		if f.test == nil {
			if f.role == Equal && slices.Equal(s.keyParts, []string{f.column.Name}) { // the server has counted them
				f.share = min(s.rows/s.table.size(), 1)
			}
			continue
		}
		f.passed = new(big.Int)
		for row, v := range s.table.Sample.Columns[f.column.Name] {
			if f.test(v) {
				f.passed.SetBit(f.passed, row, 1)
			}
		}
		if seen := s.table.shareOf(f.passed); (f.role != Equal && f.list == 0) || f.passed.Sign() > 0 || seen < f.share {
			f.share = seen
		}
		if f.role == Range && f.passed.Sign() == 0 && len(s.table.Key()) == 0 && !s.table.Sample.Whole {
			f.passed, f.share = nil, 0.05 // only its oldest rows are sampled, and most ranges ask for the newest
		}
	}
}

func (s *step) measureBranches(f *filter) {
	passed, tested := new(big.Int), true
	for _, branch := range f.branches {
		s.measure(branch)
		f.share = min(f.share+s.table.passing(branch)/s.table.size(), 1)
		tested = tested && !slices.ContainsFunc(branch, func(o filter) bool { return o.passed == nil })
		passed.Or(passed, s.table.passedBy(branch))
	}
	if tested {
		f.passed, f.share = passed, min(f.share, s.table.shareOf(passed))
	}
}

// passedBy returns the sampled rows that pass all tests.
func (t *Table) passedBy(filters []filter) *big.Int {
	all := new(big.Int).Lsh(big.NewInt(1), uint(max(t.Sample.Rows, 0)))
	all.Sub(all, big.NewInt(1))
	for _, f := range filters {
		if f.passed != nil {
			all.And(all, f.passed)
		}
	}
	return all
}

// skipped estimates the rows that an index gives in the order of ORDER BY before the first that passes all filters, where
// that is no chance: the open jobs of a queue come after all that are done.
func (s *step) skipped(served, filters []filter) float64 {
	t, b := s.table, s.block
	read, passed, before := t.passedBy(served), t.passedBy(filters), 0.0
	values, family := t.Sample.Columns[b.sortBy[0].Column], familyOf(t.Definition.Column(b.sortBy[0].Column))
	precedes := func(i, j int) bool { return family.compare(values[i].String, values[j].String) < 0 }
	if first := b.order.before(","); first.has("desc") {
		precedes = func(i, j int) bool { return family.compare(values[i].String, values[j].String) > 0 }
	}
	first := -1
	for i := range values {
		if passed.Bit(i) == 1 && (first < 0 || precedes(i, first)) {
			first = i
		}
	}
	for i := range values {
		if first >= 0 && read.Bit(i) == 1 && precedes(i, first) {
			before++
		}
	}
	const unlikely = 10 // rows that would have passed by then
	if before*t.shareOf(passed)/t.shareOf(read) < unlikely {
		return 0
	}
	return before / float64(len(values)) * t.size()
}

// shareOf returns the share of the sample in a set of its rows. An empty set counts as one row.
func (t *Table) shareOf(rows *big.Int) float64 {
	n := 0
	for _, w := range rows.Bits() {
		n += bits.OnesCount(uint(w))
	}
	return float64(max(n, 1)) / float64(max(t.Sample.Rows, 1))
}

// passing estimates how many rows pass all the filters. Tests are tried together, since columns depend on each other.
func (t *Table) passing(filters []filter) float64 {
	rows, tested := t.size(), t.shareOf(t.passedBy(filters))
	for i, f := range filters {
		repeats := func(o filter) bool { return o.column == f.column && (o.role == Equal || o.role == Join) }
		switch {
		case f.passed != nil:
			tested = min(tested, f.share)
		case !slices.ContainsFunc(filters[:i], repeats):
			rows *= f.share
		}
	}
	return rows * tested
}
