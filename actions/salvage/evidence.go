package salvage

import (
	"cmp"
	"slices"
	"sort"
	"strconv"
	"strings"

	"github.com/galeratop/galeratop/internal/lists"
)

// belief is how sure it is that a place refers to a column. Most applications declare no foreign keys, and a price
// often equals some id, so this is judged from all the values that both sides have written there.
type belief int

const (
	unrelated belief = iota
	possible
	likely
	certain // by a foreign key, or by its name
)

// evidence is what was seen in each place.
type evidence map[place]*sightings

type sightings struct {
	targets []*tally  // in the order in which they were first compared
	bySlot  []*tally  // the same, by Column.slot
	parents []*Column // the targets that are likely
	values  []string
	echoes  []*Column // the other columns that had the same number, in each row
	written int       // values
	// numbers are the values above 0 that are not yet compared with the spans of the side. That costs as much for many
	// as for one, so it waits until there are more than batch.
	numbers []int64
	batch   int
}

// tally compares the values of a place with the new ids of one column.
type tally struct {
	column    *Column
	own       int     // ids that the same run had made
	other     int     // ids that another run had made
	early     int     // among the new ids by size, but not yet made: no client could have known them
	beyond    int     // higher than all
	below     int     // lower than all: old ids, perhaps
	latest    []int32 // own ids that were the column's latest
	lag       int64   // by how much all were behind the latest
	ownValues []int32
	values    []int32 // by side.numberOfValue, as are latest and ownValues
	telling   bool    // one was too large to be an id by chance, or was no number
	belief    belief
}

const (
	// Numbers of different ids. No more than many are remembered.
	several, many = 3, 10
	// large is the id from which a number rarely equals it by chance.
	large = 1000
)

func (s *sightings) of(c *Column) *tally {
	if t := s.find(c); t != nil {
		return t
	}
	t := &tally{column: c}
	s.bySlot = append(s.bySlot, make([]*tally, max(c.slot+1-len(s.bySlot), 0))...)
	s.targets, s.bySlot[c.slot] = append(s.targets, t), t
	return t
}

// find returns nil if no value was compared with the column, also for nil sightings.
func (s *sightings) find(c *Column) *tally {
	if s == nil || c.slot >= len(s.bySlot) {
		return nil
	}
	return s.bySlot[c.slot]
}

// countsUp reports whether the values begin 1, 2, 3, as in texts that somebody has numbered.
func (s *sightings) countsUp() bool {
	for n := 1; n <= several+1; n++ {
		if !slices.Contains(s.values, strconv.Itoa(n)) {
			return false
		}
	}
	return true
}

// wanted says of which rows mentions are kept: a side's new ones, and those that the other has removed.
type wanted int

const (
	newAndRemoved wanted = iota
	onlyRemoved
)

// collect counts all mentions of a side, and gives each row those of its own that are wanted.
func (e evidence) collect(own *side, keep wanted) {
	latest, origins := make([]int64, own.numbers.slots+1), map[origin]int32{}
	var m mention // one for all, since each would be allocated
	for _, r := range own.rows {
		before := true
		note := func(next mention) {
			m = next
			m.before = before
			found := m.match(r)
			if m.written(r) {
				e.count(own, latest, r, &m)
			}
			if keep == onlyRemoved || isEmpty(m.ids) {
				found.made = 0
			}
			if found.made != 0 || found.gone != 0 {
				found.origin = own.numberOf(origin{m.place, m.before, m.rigid}, origins)
				own.matches.Add(found)
			}
		}
		r.matches.from = small(own.matches.Len())
		r.eachMention(r.Before, note)
		before = false
		r.eachMention(r.After, note)
		r.matches.to = small(own.matches.Len())
		if d := own.idOf(r); d != nil {
			latest[d.column.slot], _ = strconv.ParseInt(d.value, 10, 64)
		}
	}
	for _, seen := range e {
		seen.countMisses(own.spans)
		seen.numbers, seen.batch = nil, 0
	}
}

func (e evidence) count(own *side, latest []int64, r *row, m *mention) {
	earlier := func(yield func(*id) bool) {
		m.ids(func(d *id) bool { return m.existed(d) && yield(d) })
	}
	n, err := strconv.ParseInt(m.value, 10, 64)
	if m.column.automatic() || (err != nil && isEmpty(earlier)) {
		return
	}
	if e[m.place] == nil {
		e[m.place] = &sightings{echoes: slices.Clone(r.table.Columns)}
	}
	seen := e[m.place]
	seen.values, seen.written = remember(seen.values, m.value), seen.written+1
	seen.echoes = slices.DeleteFunc(seen.echoes, func(c *Column) bool {
		mayRefer := c.integer && !c.automatic() && c != m.column
		return !mayRefer || c.text(r.at(r.After, c.index)) != m.value
	})
	value := own.numberOfValue(m.made)
	for d := range earlier {
		t := seen.of(d.column)
		t.telling = t.telling || err != nil
		t.hit(value, n, latest[d.column.slot], d.entry.run == r.entry.run)
		// countMisses will count this number too, so that is taken back.
		switch {
		case n <= 0:
		case err == nil:
			t.early--
		case own.spanOf[d.column] != nil: // it is too large for an int64
			t.addMisses([]int64{n}, own.spanOf[d.column], -1)
		}
	}
	if n > 0 {
		seen.numbers = append(seen.numbers, n)
	}
	if len(seen.numbers) > seen.batch {
		seen.countMisses(own.spans)
	}
}

// numberOfValue takes the first id of a chain, or nil. A value has the same number on both sides, and no other has it.
func (s *side) numberOfValue(first *id) int32 {
	if first == nil {
		return 0
	}
	if s.isLost {
		return first.number
	}
	return cmp.Or(s.other.made.first[first.value], -first.number)
}

func (s *sightings) countMisses(spans []*span) {
	if len(s.numbers) == 0 {
		return
	}
	slices.Sort(s.numbers)
	for _, given := range spans {
		s.of(given.column).addMisses(s.numbers, given, 1)
	}
	s.numbers, s.batch = s.numbers[:0], len(spans)
}

func remember[T comparable](values []T, value T) []T {
	return lists.AppendNew(values[:min(len(values), many)], value)
}

func (t *tally) hit(value int32, n, latest int64, own bool) {
	t.values, t.telling, t.lag = remember(t.values, value), t.telling || n >= large, t.lag+max(latest-n, 0)
	if !own {
		t.other++
		return
	}
	t.own, t.ownValues = t.own+1, remember(t.ownValues, value)
	if n == latest {
		t.latest = remember(t.latest, value)
	}
}

// addMisses counts each of some sorted numbers so many times.
func (t *tally) addMisses(sorted []int64, given *span, times int) {
	below := sort.Search(len(sorted), func(i int) bool { return sorted[i] >= given.first })
	upToLast := sort.Search(len(sorted), func(i int) bool { return sorted[i] > given.last })
	t.below += times * below
	t.early += times * (upToLast - below)
	t.beyond += times * (len(sorted) - upToLast)
}

func (t *tally) hits() int { return t.own + t.other }

func (e evidence) judge() {
	for p, seen := range e {
		seen.judge(p)
		seen.noteParents()
	}
	echoed := map[*sightings]place{}
	for p, seen := range e {
		if from := e.echoOf(seen); from != nil && e.parentsOf(p) == nil {
			echoed[seen] = place{column: from}
		}
	}
	beliefs := map[*tally]belief{} // one echo may repeat another, so none is changed before all are known
	for seen, from := range echoed {
		for _, t := range seen.targets {
			beliefs[t] = min(e.belief(from, t.column), likely)
		}
	}
	for t, b := range beliefs {
		t.belief = b
	}
	for seen := range echoed {
		seen.noteParents()
	}
}

func (s *sightings) noteParents() {
	s.parents = nil
	for _, t := range s.targets {
		if t.belief == likely {
			s.parents = append(s.parents, t.column)
		}
	}
}

// judge keeps the best explanation of a place. If it seems to refer to two tables in turn, neither is likely.
func (s *sightings) judge(p place) {
	var best *tally
	countsUp := s.countsUp()
	for _, t := range s.targets {
		t.belief = t.judge(p, countsUp)
		isGuess := t.column == p.column.parent && p.isWhole() && !p.column.declared
		if isGuess && t.early > t.hits() {
			p.column.parent = nil
		}
		candidate := t.belief == likely && t.column.automatic()
		if candidate && (best == nil || t.outranks(best)) {
			best = t
		}
	}
	if best == nil {
		return
	}
	mixed := slices.ContainsFunc(s.targets, best.alternatesWith)
	for _, t := range s.targets {
		if mixed {
			t.belief = min(t.belief, possible)
		} else if best.outranks(t) {
			t.belief = unrelated
		}
	}
}

func (t *tally) alternatesWith(other *tally) bool {
	return t.outranks(other) && len(other.latest) >= several && t.lag > 0
}

// echoOf returns the reference of its row that a place always repeats, or nil. It is taken for the same reference.
func (e evidence) echoOf(seen *sightings) *Column {
	if len(seen.values) < several {
		return nil
	}
	return lists.Find(seen.echoes, func(c *Column) bool {
		isTarget := func(parent *Column) bool { return seen.find(parent) != nil }
		return slices.ContainsFunc(e.parentsOf(place{column: c}), isTarget)
	})
}

// outranks prefers the column that explains more values, and then the one whose ids were younger: a table that grows
// faster has all those numbers too.
func (t *tally) outranks(other *tally) bool {
	isRival := other.belief == likely && other.column.automatic()
	return !isRival || cmp.Or(t.hits()-other.hits(), cmp.Compare(other.lag, t.lag)) > 0
}

// judge needs most for likely, since that proposes to change the values. A text such as "page 7" often equals an id.
func (t *tally) judge(p place, countsUp bool) belief {
	follows := len(t.ownValues) >= several && 2*t.own >= t.hits()+t.early
	mostlyIDs := t.telling && len(t.values) > t.early
	stands := follows || len(t.latest) >= several || mostlyIDs
	numbered := countsUp && !p.isWhole() && t.below > 0
	switch {
	case t.column == p.column || t.hits() == 0:
		return unrelated
	case !stands && (t.early > 0 || numbered):
		return unrelated
	case t.early+t.beyond > 0, p.isSerial():
		return possible
	case follows && t.own > t.below, t.isSupported(p):
		return likely
	}
	return possible
}

// isSupported reports whether there is more to a place than that its values could be ids.
func (t *tally) isSupported(p place) bool {
	switch onlyOwn := t.other+t.below == 0; {
	case p.isQuantity():
		return false
	case onlyOwn && len(t.values) > 1:
		return true
	case p.pattern != "":
		return p.names(t.column.table) && (t.telling || t.below == 0)
	case namesID(p.label()):
		return t.telling || len(t.values) > 1
	}
	return len(t.values) >= many || (t.telling && len(t.values) >= several)
}

// tally returns an empty one if no value of the place was compared with the column.
func (e evidence) tally(p place, target *Column) *tally {
	if t := e[p].find(target); t != nil {
		return t
	}
	return &tally{column: target}
}

func (e evidence) written(p place) int { return cmp.Or(e[p], &sightings{}).written }

func (e evidence) belief(p place, target *Column) belief { return e[p].belief(p, target) }

// belief may be asked of nil sightings.
func (s *sightings) belief(p place, target *Column) belief {
	known := p.column.parent != nil && p.isWhole()
	switch {
	case known && p.column.parent == target:
		return certain
	case known:
		return unrelated
	}
	if t := s.find(target); t != nil {
		return t.belief
	}
	return unrelated
}

// parentsOf returns the columns to which a place likely refers.
func (e evidence) parentsOf(p place) []*Column {
	if p.column.parent != nil && p.isWhole() {
		return []*Column{p.column.parent}
	}
	if seen := e[p]; seen != nil {
		return seen.parents
	}
	return nil
}

// mayReferToOld is for a row of before the split, of which the values that were written say little.
func (e evidence) mayReferToOld(p place, target *Column) bool {
	if parents := e.parentsOf(p); parents != nil {
		return slices.Contains(parents, target)
	}
	c := p.column
	ofSibling := c.table == target.table && !namesID(p.label())
	isOwn := c.automatic() || c == target || ofSibling
	if isOwn || !p.isWhole() || p.isQuantity() {
		return false
	}
	if t := e[p].find(target); t != nil && t.early > 0 {
		return false
	}
	isFlag := strings.HasPrefix(c.Type, "tinyint") && c.Type != target.Type
	return !isFlag && (c.integer == target.integer || c.kind != nil)
}
