package salvage

import (
	"cmp"
	"maps"
	"math"
	"math/big"
	"slices"
	"strconv"
	"strings"

	"github.com/galeratop/galeratop/internal/lazy"
)

var plainNumber = lazy.Regexp(`^-?\d{1,40}(\.\d{1,30})?$`)

// difference returns by how much an update changes a number, also one that is stored as text.
func (r *row) difference(i int) (text string, ok bool) {
	c := r.table.Columns[i]
	if changed := r.Before != none && r.sets(i); !changed || !c.mayCount() {
		return "", false
	}
	texts := [2]string{c.text(r.at(r.Before, i)), c.text(r.at(r.After, i))}
	if c.integer {
		if by, ok := smallDifference(texts); ok {
			return by, true
		}
	}
	var numbers [2]big.Rat
	scale := 0
	for k, text := range texts {
		if !c.isFloat() && !plainNumber().MatchString(text) {
			return "", false
		}
		if _, ok := numbers[k].SetString(text); !ok {
			return "", false
		}
		places, _ := numbers[k].FloatPrec()
		scale = max(scale, places)
	}
	return numbers[1].Sub(&numbers[1], &numbers[0]).FloatString(scale), true
}

// smallDifference is for integers whose difference cannot overflow. Fractions take ten times as long.
func smallDifference(texts [2]string) (by string, ok bool) {
	const bits = 63 // one is left for the difference
	before, errBefore := strconv.ParseInt(texts[0], 10, bits)
	after, errAfter := strconv.ParseInt(texts[1], 10, bits)
	return strconv.FormatInt(after-before, 10), errBefore == nil && errAfter == nil
}

func (c *Column) isFloat() bool {
	return strings.HasPrefix(c.Type, "double") || strings.HasPrefix(c.Type, "float")
}

func (c *Column) mayCount() bool {
	number := c.integer || c.isFloat() || strings.HasPrefix(c.Type, "decimal")
	fixed := c.inKey() || c.declared || c.generated()
	return (number || c.Charset != "") && !fixed
}

// hasTime reports whether a change sets a column to about its own Unix time, in seconds or a finer unit.
func (r *row) hasTime(c *Column) bool {
	const day = 24 * 60 * 60
	value, _ := strconv.ParseFloat(c.text(r.at(r.After, c.index)), 64)
	return slices.ContainsFunc([]float64{1, 1e3, 1e6}, func(unit float64) bool {
		return math.Abs(value/unit-float64(r.entry.At.Unix())) < day
	})
}

// draw is a change that raises a number.
type draw struct {
	place
	row *row
}

// usage is the rows in which the numbers of one place appear in another.
type usage struct {
	links   map[string]link // by the number
	telling bool            // one of them is unlikely to be chance
}

func (u *usage) add(r *row, m mention, d draw) {
	u.links[m.value] = link{child: r, parent: d.row}
	asNumber := namesSerial(m.label()) || (m.isWhole() && m.column.identifies())
	inRun := asNumber && d.row.entry.run == r.entry.run
	n, _ := strconv.Atoi(m.value)
	u.telling = u.telling || inRun || n >= large
}

// findCounters finds the places from which the application draws numbers for other rows, as for its invoices: most
// values that they are raised to, or from, appear soon after in one and the same place.
func (s *Study) findCounters() {
	type pair struct{ counter, user place }
	drawn, raised, usages := map[string]draw{}, map[place]int{}, map[pair]*usage{}
	for _, r := range s.lost.rows {
		for i, c := range r.table.Columns {
			if by, ok := r.difference(i); ok && by[0] != '-' && !r.hasTime(c) {
				d := draw{r.placeOf(c, r.After), r}
				drawn[c.text(r.at(r.Before, i))], drawn[c.text(r.at(r.After, i))] = d, d
				raised[d.place]++
			}
		}
		if len(drawn) == 0 {
			continue
		}
		r.eachMention(r.After, func(m mention) {
			if d, found := drawn[m.value]; found && s.mayBeDrawn(r, m, d) {
				at := pair{d.place, m.place}
				usages[at] = cmp.Or(usages[at], &usage{links: map[string]link{}})
				usages[at].add(r, m, d)
			}
		})
	}
	s.counters = map[place]bool{}
	for at, u := range usages {
		nearlyAll, enough := 5*len(u.links) >= 4*raised[at.counter], u.telling || len(u.links) >= several
		if nearlyAll && enough {
			s.counters[at.counter] = true
			s.draws = slices.AppendSeq(s.draws, maps.Values(u.links))
		}
	}
	slices.SortFunc(s.draws, func(a, b link) int {
		return cmp.Or(a.child.order-b.child.order, a.parent.order-b.parent.order)
	})
}

// mayBeDrawn is false for a value that is better explained: as a count of its own, or as an id that keeps step.
func (s *Study) mayBeDrawn(r *row, m mention, from draw) bool {
	_, counts := r.difference(m.column.index)
	late, isKey := r.entry.At.Sub(from.row.entry.At) > silence, m.column.automatic() || m.column.parent != nil
	if late || !m.written(r) {
		return false
	}
	if counts || isKey {
		return false
	}
	isID := func(c *Column) bool { return c.automatic() && s.lost.made.find(c, m.value) != nil }
	switch {
	case namesSerial(m.label()):
		return true
	case from.isQuantity():
		return false
	}
	return m.column.identifies() || (m.pattern == "" && !slices.ContainsFunc(s.evidence.parentsOf(m.place), isID))
}

// reserve is the numbers that a side has drawn from one row.
type reserve struct {
	draw      // the last
	low, high int64
}

// has also takes a number with a prefix, such as a year.
func (v *reserve) has(digits string) bool {
	n, err := strconv.ParseInt(digits[max(len(digits)-len(strconv.FormatInt(v.high, 10)), 0):], 10, 64)
	return err == nil && n >= v.low && n <= v.high
}

// findReserves is for counters that are known by their names. They may give out blocks, long before those are used.
func (s *Study) findReserves() {
	var reserves []*reserve
	for _, r := range s.lost.rows {
		for _, c := range r.columnsOf(r.After) {
			if !c.mayRefer() || !r.sets(c.index) {
				continue
			}
			reserves = extend(reserves, r, c)
			if isOwnKey := c.identifies() && !c.automatic() && c.parent == nil; isOwnKey && reserves != nil {
				r.eachMentionIn(r.After, c, func(m mention) { s.noteReserved(reserves, r, m.value) })
			}
		}
	}
}

func (s *Study) noteReserved(reserves []*reserve, r *row, value string) {
	for _, v := range reserves {
		if v.has(value) {
			s.counters[v.place], s.reserved = true, append(s.reserved, link{r, v.row})
		}
	}
}

// extend follows a bounded number of counters: a table with more has figures, not sources of numbers.
func extend(reserves []*reserve, r *row, c *Column) []*reserve {
	const most = 100
	by, changed := r.difference(c.index)
	if raised := changed && by[0] != '-'; !raised {
		return reserves
	}
	at := r.placeOf(c, r.After)
	if !at.isNumbering() {
		return reserves
	}
	low, _ := strconv.ParseInt(c.text(r.at(r.Before, c.index)), 10, 64)
	high, _ := strconv.ParseInt(c.text(r.at(r.After, c.index)), 10, 64)
	i := slices.IndexFunc(reserves, func(v *reserve) bool { return v.place == at && slices.Equal(v.row.keys(), r.keys()) })
	switch {
	case i >= 0:
		reserves[i].row, reserves[i].high = r, high
	case len(reserves) < most:
		return append(reserves, &reserve{draw{at, r}, low, high})
	}
	return reserves
}

// serialNumber is a value in a place that is named like the number of an invoice.
type serialNumber struct {
	place
	value string
}

// serials returns the rows that have got such numbers. Zero is a placeholder. A place where most numbers are in
// several requests counts the lines of an order, or the like.
func (s *side) serials() map[serialNumber]*row {
	rows, shared := map[serialNumber]*row{}, map[serialNumber]bool{}
	for _, r := range s.rows {
		for i, c := range r.table.Columns {
			if c.automatic() || c.declared || !r.sets(i) || !r.placeOf(c, r.After).isSerial() {
				continue
			}
			if n := (serialNumber{r.placeOf(c, r.After), c.text(r.at(r.After, i))}); strings.Trim(n.value, "0") != "" {
				rows[n] = cmp.Or(rows[n], r)
				shared[n] = shared[n] || rows[n].entry.run != r.entry.run
			}
		}
	}
	lead := map[place]int{} // of the numbers that are given once
	for n := range rows {
		if lead[n.place]++; shared[n] {
			lead[n.place] -= 2
		}
	}
	maps.DeleteFunc(rows, func(n serialNumber, _ *row) bool { return lead[n.place] < 0 })
	return rows
}

// findDoubles finds the numbers that both sides have given out, where no unique key would refuse them.
func (s *Study) findDoubles() {
	theirs := s.kept.serials()
	s.doubles = map[*row]double{}
	for n, r := range s.lost.serials() {
		if theirs[n] != nil {
			s.doubles[r] = double{n.column, theirs[n]}
		}
	}
}

// double is a row of the kept side that has the same number in a column.
type double struct {
	column *Column
	kept   *row
}
