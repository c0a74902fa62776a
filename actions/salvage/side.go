package salvage

import (
	"cmp"
	"iter"
	"maps"
	"slices"
	"strconv"

	"github.com/galeratop/galeratop/internal/lists"
)

// side is the transactions of one side, and the rows that it has made and removed.
type side struct {
	entries []*entry
	rows    []*row           // without those of sequences
	unread  map[*entry]error // why some of its rows are missing
	other   *side
	isLost  bool

	made, removed idSet  // removed has only rows of before the split
	madeKeys      []*row // by key
	removedKeys   map[key]*row
	spans         []*span
	spanOf        map[*Column]*span
	numbers       *keyNumbers

	// Each row has its stretch of these.
	offsets lists.Paged[int32] // as in a writeset.Image
	keys    []key
	matches lists.Paged[match]
	origins []origin // those that the matches name
	spare   *mention // for row.mentions, which else makes garbage for each row
}

// key stands for a value of a unique key, on both sides. Values that a collation may take for equal are one key.
// Keys are numbered from 0, so that a list can do the work of a map.
type key int32

// keyNumbers gives out the keys.
type keyNumbers struct {
	byValue map[tableKey]map[string]key
	index   []int32 // in Definition.Keys, by key
	slots   int     // the highest Column.slot
}

// tableKey is one of Definition.Keys.
type tableKey struct {
	table *Definition
	index int32
}

func (n *keyNumbers) of(in tableKey, value string) key {
	if n.byValue[in] == nil {
		n.byValue[in] = map[string]key{}
	}
	k, known := n.byValue[in][value]
	if !known {
		k = key(small(len(n.index)))
		n.byValue[in][value], n.index = k, append(n.index, in.index)
	}
	return k
}

func (n *keyNumbers) giveSlot(c *Column) {
	if c.slot == 0 {
		n.slots++
		c.slot = n.slots
	}
}

// forgetValues frees those that parentKeys will not ask for.
func (n *keyNumbers) forgetValues(tables []*Definition) {
	referred := map[tableKey]bool{}
	for _, d := range tables {
		for _, ref := range d.compound {
			referred[ref.parent] = true
		}
	}
	maps.DeleteFunc(n.byValue, func(in tableKey, _ map[string]key) bool { return !referred[in] })
}

// perKey returns a list with a zero value for each key.
func perKey[T any](s *side) []T { return make([]T, len(s.numbers.index)) }

// columnsOfKey takes one of the row's keys.
func (r *row) columnsOfKey(k key) []int { return r.table.Keys[r.entry.side.numbers.index[k]] }

// parentKeys returns the keys of several columns to which the change makes the row refer, if a side has used them.
func (r *row) parentKeys() (keys []key) {
	for _, ref := range r.table.compound {
		value, complete := r.keyValueOf(r.After, ref.columns...)
		k, used := r.entry.side.numbers.byValue[ref.parent][value]
		if complete && used && slices.ContainsFunc(ref.columns, r.sets) {
			keys = append(keys, k)
		}
	}
	return keys
}

// add takes the next row, and gives it its keys.
func (s *side) add(r *row) {
	r.entry.rows = append(r.entry.rows, r)
	if !r.table.Sequence {
		r.order, s.rows = len(s.rows), append(s.rows, r)
	}
	for _, in := range []*image{&r.Before, &r.After} {
		if *in != none {
			in.keys = s.addKeys(r, *in)
		}
	}
	// Most updates leave the only key of their table as it is. The two stretches then overlap, so that row.keys has it
	// once, as for an insert or a delete of that row.
	before, after := r.keysOf(r.Before), r.keysOf(r.After)
	if len(before) > 0 && len(after) > 0 && before[len(before)-1] == after[0] {
		s.keys = slices.Delete(s.keys, int(r.After.keys.from), int(r.After.keys.from)+1)
		r.After.keys = stretch{r.After.keys.from - 1, r.After.keys.to - 1}
	}
}

func (s *side) addKeys(r *row, in image) stretch {
	from := small(len(s.keys))
	for index := range small(len(r.table.Keys)) {
		if value, complete := r.keyValueOf(in, r.table.Keys[index]...); complete {
			s.keys = append(s.keys, s.numbers.of(tableKey{r.table, index}, value))
		}
	}
	return stretch{from, small(len(s.keys))}
}

// noteChanges finds what the side has made and removed. All keys must have been given out.
func (s *side) noteChanges() {
	s.madeKeys, s.removedKeys, s.spanOf = perKey[*row](s), map[key]*row{}, map[*Column]*span{}
	for _, r := range s.rows {
		s.noteKeys(r)
		s.noteIDs(r)
	}
	s.made.pack()
}

func (s *side) noteKeys(r *row) {
	for _, k := range r.keys() {
		was, is := slices.Contains(r.keysOf(r.Before), k), slices.Contains(r.keysOf(r.After), k)
		switch {
		case was == is || s.madeKeys[k] != nil:
		case is:
			s.madeKeys[k] = r
		default:
			s.removedKeys[k] = r
		}
	}
}

// noteIDs does not take a row for new that is deleted and inserted again.
func (s *side) noteIDs(r *row) {
	for i, c := range r.table.Columns {
		if !c.identifies() {
			continue
		}
		if value, ok := r.valueOf(r.Before, i); ok && r.removes(i) && !s.knows(c, value) {
			s.removed.add(c, value, r)
		}
		if value, ok := r.valueOf(r.After, i); ok && r.sets(i) && !s.knows(c, value) {
			s.made.add(c, value, r)
			s.numbers.giveSlot(c)
			s.widen(c, value)
		}
	}
}

func (s *side) hasRemoved() bool { return len(s.removedKeys)+len(s.removed.all) > 0 }

// knows reports whether the side has made or removed an id.
func (s *side) knows(c *Column, value string) bool {
	return s.made.find(c, value) != nil || s.removed.find(c, value) != nil
}

// id is the value of a column that identifies a row.
type id struct {
	column *Column
	value  string
	row    *row   // that has made or removed it
	entry  *entry // of the row, as is order. A walk along a chain then reads nothing else.
	order  int32
	next   *id   // in its set, with the same value in another column
	number int32 // in its set, from 1: a match has 0 for none
	taken  bool  // the kept side has made it too
	isAuto bool  // its column is automatic
}

// idSet has the ids of all tables. Those with one value form a chain, in the order of their rows.
type idSet struct {
	all   []*id
	first map[string]int32 // the number of the first id with each value
	// far has the ids beyond the start of their chain: small tables all have the same ones. Under no column it has the
	// last. An entry for every id would add a tenth to the memory of a plan.
	far map[columnValue]*id
}

type columnValue struct {
	column *Column
	value  string
}

// chainStart is how many ids of a chain are searched one by one.
const chainStart = 4

func (s *idSet) add(c *Column, value string, r *row) {
	d := &id{column: c, value: value, row: r, entry: r.entry, order: small(r.order), isAuto: c.automatic()}
	d.number = small(len(s.all)) + 1
	s.all = append(s.all, d)
	if s.first == nil {
		s.first, s.far = map[string]int32{}, map[columnValue]*id{}
	}
	if s.first[value] == 0 {
		s.first[value] = d.number
		return
	}
	last, length := s.all[s.first[value]-1], 1
	for last.next != nil && length < chainStart {
		last, length = last.next, length+1
	}
	if length == chainStart {
		last = cmp.Or(s.far[columnValue{nil, value}], last)
		s.far[columnValue{nil, value}], s.far[columnValue{c, value}] = d, d
	}
	last.next = d
}

// pack moves the ids of each long chain side by side, which makes a walk along it several times as fast. Nothing
// outside the set may point to them yet.
func (s *idSet) pack() {
	for end := range s.far {
		if end.column != nil {
			continue
		}
		chain := slices.Collect(s.chain(s.first[end.value]))
		packed := make([]id, len(chain))
		for i, d := range chain {
			packed[i], s.all[d.number-1] = *d, &packed[i]
			if i > 0 {
				packed[i-1].next = &packed[i]
			}
			if i >= chainStart {
				s.far[columnValue{d.column, d.value}], s.far[end] = &packed[i], &packed[i]
			}
		}
	}
}

// at returns nil for the number 0.
func (s *idSet) at(number int32) *id {
	if number == 0 {
		return nil
	}
	return s.all[number-1]
}

// chain yields the id with a number, and the later ones with its value.
func (s *idSet) chain(number int32) iter.Seq[*id] {
	return func(yield func(*id) bool) {
		for d := s.at(number); d != nil; d = d.next {
			if !yield(d) {
				return
			}
		}
	}
}

// find returns nil if the column has no such id.
func (s *idSet) find(c *Column, value string) *id { return s.findFrom(s.at(s.first[value]), c) }

// findFrom searches the chain that begins with an id, which may be nil.
func (s *idSet) findFrom(d *id, c *Column) *id {
	for searched := 1; d != nil && d.column != c; searched++ {
		if searched == chainStart {
			return s.far[columnValue{c, d.value}]
		}
		d = d.next
	}
	return d
}

// span is the range of the numbers that a side has given out in one column.
type span struct {
	column      *Column
	first, last int64
}

func (s *side) widen(c *Column, value string) {
	n, err := strconv.ParseInt(value, 10, 64)
	if err != nil {
		return
	}
	given := s.spanOf[c]
	if given == nil {
		given = &span{c, n, n}
		s.spans, s.spanOf[c] = append(s.spans, given), given
	}
	given.first, given.last = min(given.first, n), max(given.last, n)
}
