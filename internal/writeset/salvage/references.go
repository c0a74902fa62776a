package salvage

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/galeratop/galeratop/internal/lists"
	"github.com/galeratop/galeratop/phrase"
)

// The proposal says of each place whose values equal new ids what they are: ids of one table, or no ids. Where names
// and data do not agree on that, it asks.

// candidates returns the keys for which the name of a place stands, or whose new ids it has had.
func (s *Study) candidates(at place) (all []*Column) {
	if at.isWhole() {
		all = slices.Clone(at.column.named)
	}
	for _, t := range s.hitTallies(at) {
		all = lists.AppendNew(all, t.column)
	}
	return all
}

// hitTallies returns those of the AUTO_INCREMENT columns whose new ids the place has had, the best explanation first.
func (s *Study) hitTallies(at place) []*tally {
	all := slices.DeleteFunc(slices.Clone(cmp.Or(s.evidence[at], &sightings{}).targets), func(t *tally) bool {
		return t.hits() == 0 || !t.column.automatic()
	})
	slices.SortStableFunc(all, compareTallies)
	return all
}

// compareTallies prefers more hits, and then younger ids: a table that grows faster has all those numbers too.
func compareTallies(a, b *tally) int { return cmp.Or(b.hits()-a.hits(), cmp.Compare(a.lag, b.lag)) }

// referrersOfRemoved returns the columns that are named after a key from which the losing side has removed old rows.
func (s *Study) referrersOfRemoved() (all []*Column) {
	removed := map[*Column]bool{}
	for _, ids := range s.lost.removed {
		for _, d := range ids {
			removed[d.column] = true
		}
	}
	for _, d := range s.Tables {
		for _, c := range d.Columns {
			if slices.ContainsFunc(c.named, func(key *Column) bool { return removed[key] }) {
				all = append(all, c)
			}
		}
	}
	return all
}

// refuted reports whether the place has values that cannot be keys of a column.
func (s *Study) refuted(at place, target *Column) bool {
	t := s.evidence.tally(at, target)
	return s.fit(at, target).refutes() || (target.automatic() && t.early+t.beyond > 0)
}

// follows reports whether the place keeps up with a table: again and again, it has that table's newest id.
func (t *tally) follows() bool { return len(t.newest) >= several }

// targetsOf returns what a place refers to, or nil if that is open. There are several if their ids ran in step.
func (s *Study) targetsOf(at place) []*Column {
	hit := s.hitTallies(at)
	fitting := slices.DeleteFunc(slices.Clone(hit), func(t *tally) bool { return s.refuted(at, t.column) })
	if worded := wordedTarget(at, hit, fitting); worded != nil {
		return []*Column{worded}
	}
	named := s.namedTarget(at)
	if len(fitting) == 0 {
		if named == nil || slices.ContainsFunc(hit, (*tally).follows) {
			return nil
		}
		return []*Column{named}
	}
	best, targets := fitting[0], []*Column{}
	for _, t := range hit {
		if compareTallies(t, best) == 0 && slices.Contains(fitting, t) {
			targets = append(targets, t.column)
		} else if t.follows() && !t.followsOnly(best) {
			return nil // it has ids of two kinds
		}
	}
	if named != nil {
		return s.agreeing(at, named, best, targets)
	}
	if best.belief == likely && (best.follows() || best.other == 0) {
		return targets
	}
	return nil
}

// wordedTarget returns the one table that the words before a number name, as in "order 17", if its ids fit and the
// place keeps up with no other that fits. Otherwise it returns nil. A second table of that name is a rival even if it
// does not fit: the place may have the ids of both.
func wordedTarget(at place, hit, fitting []*tally) *Column {
	unnamed := func(t *tally) bool { return !at.names(t.column.table) }
	worded := slices.DeleteFunc(slices.Clone(hit), unnamed)
	if len(worded) != 1 || !slices.Contains(fitting, worded[0]) {
		return nil
	}
	if slices.ContainsFunc(fitting, func(t *tally) bool { return unnamed(t) && t.follows() }) {
		return nil
	}
	return worded[0].column
}

// agreeing compares the table that a name stands for with those that explain the values best. It returns nil if neither
// gives way.
func (s *Study) agreeing(at place, named *Column, best *tally, targets []*Column) []*Column {
	agrees, onlyOne := slices.Contains(targets, named), len(best.values) == 1
	stray := !best.follows() && best.own == 0 && s.evidence.tally(at, named).hits() == 0
	switch {
	case onlyOne && (agrees || best.own < s.evidence.written(at)), stray && s.staysSmall(best):
		return []*Column{named}
	case agrees:
		return targets
	}
	return nil
}

// followsOnly reports whether a tally has its newest ids only where they are those of another too.
func (t *tally) followsOnly(other *tally) bool {
	return !slices.ContainsFunc(t.newestIn, func(written int) bool {
		_, also := slices.BinarySearch(other.newestIn, written)
		return !also
	})
}

// namedTarget returns the one key for which the name of a place stands, and which the data does not refute, or nil. A
// key that is itself a reference is followed.
func (s *Study) namedTarget(at place) *Column {
	var keys, alike []*Column
	for _, key := range at.column.named {
		root := s.rootOf(key)
		if !at.isWhole() || root == at.column || s.refuted(at, key) || s.refuted(at, root) {
			continue
		}
		if keys = lists.AppendNew(keys, root); strings.EqualFold(key.Name, at.column.Name) {
			alike = lists.AppendNew(alike, root)
		}
	}
	if len(alike) > 0 {
		keys = alike
	}
	if len(keys) > 1 {
		keys = slices.DeleteFunc(keys, func(key *Column) bool { return !s.evidence.tally(at, key).follows() })
	}
	if len(keys) != 1 {
		return nil
	}
	return keys[0]
}

// rootOf follows a chain of keys, which may be a ring.
func (s *Study) rootOf(key *Column) *Column {
	for range many {
		if key.parent == nil || (!key.declared && s.refuted(place{column: key}, key.parent)) {
			break
		}
		key = key.parent
	}
	return key
}

// staysSmall reports whether a place repeats a few low numbers, while the table has grown far beyond them.
func (s *Study) staysSmall(t *tally) bool {
	given := cmp.Or(s.lost.spanOf(t.column), s.kept.spanOf(t.column))
	return t.hits() >= 2*len(t.values) && !t.telling && t.highest-given.first < (given.last-given.first)/2
}

// isChance reports whether the data shows that the values of a place equal new ids by chance.
func (s *Study) isChance(at place) bool {
	seen := cmp.Or(s.evidence[at], &sightings{})
	likeID := identifier().MatchString(at.label()) || (at.isWhole() && at.column.named != nil)
	isFlag := at.isWhole() && strings.HasPrefix(at.column.Type, "tinyint")
	if at.isSerial() {
		return false // ignore would also allow the same number twice
	}
	return !slices.ContainsFunc(s.hitTallies(at), func(t *tally) bool {
		refuted := s.refuted(at, t.column)
		switch {
		case at.names(t.column.table):
			return true
		case prose().MatchString(at.pattern) && !t.telling && len(t.ownValues) < several, isFlag && !likeID:
			return false
		case t.follows(), likeID && at.isWhole():
			return true
		}
		return !s.staysSmall(t) && (!refuted || 4*seen.hits > seen.written)
	})
}

// doubts are the places that the proposal has to decide on.
type doubts struct {
	places lists.Groups[place, place] // by the whole value of their column
	needed map[place]bool             // their values equal new ids
	rigid  map[place]bool
}

func (d *doubts) add(at place) {
	if whole := (place{column: at.column, kind: at.kind}); !slices.Contains(d.places.Of[whole], at) {
		d.places.Add(whole, at)
	}
}

// doubtsOf returns the places that need a rule, and those whose name calls for a check of their parents.
func (p *Plan) doubtsOf(rows []*row) *doubts {
	d := &doubts{needed: map[place]bool{}, rigid: map[place]bool{}}
	for _, r := range rows {
		for i := range r.mentions {
			if m := &r.mentions[i]; m.written(r) && len(p.unexplained(r, m)) > 0 {
				d.add(m.place)
				d.needed[m.place], d.rigid[m.place] = true, d.rigid[m.place] || m.rigid
			}
		}
		for _, c := range r.table.Columns {
			if value, _ := r.valueOf(r.After, c.index); c.named != nil && r.sets(c.index) && strings.Trim(value, "0") != "" {
				d.add(place{column: c})
			}
		}
	}
	for _, c := range p.referrersOfRemoved() {
		d.add(place{column: c})
	}
	return d
}

func (p *Proposal) proposeReferences(d *doubts) {
	for _, whole := range d.places.Keys {
		var chance, open []place
		for _, at := range d.places.Of[whole] {
			switch targets := p.targetsOf(at); {
			case targets != nil && !d.rigid[at]:
				p.proposeTargets(at, targets)
			case !d.needed[at]:
			case targets == nil && p.isChance(at):
				chance = append(chance, at)
			default:
				open = append(open, at)
			}
		}
		p.proposeToIgnore(whole, chance, open)
	}
}

func (p *Proposal) proposeTargets(at place, targets []*Column) {
	targets = slices.DeleteFunc(targets, func(c *Column) bool { return c.table.Schema != targets[0].table.Schema })
	slices.SortFunc(targets, func(a, b *Column) int { return cmp.Compare(a.String(), b.String()) })
	a, key := renumber, targets[0]
	if !key.automatic() {
		a = refer
	}
	canBeNamed := a == renumber || slices.Equal(key.table.identity(), []int{key.index})
	if at.column.table.guessed || key.table.guessed || !canBeNamed {
		return
	}
	p.choose(a, key.table, at.selector(), targets...)
	p.notes[note{p.rule(a, key.table, targets...), at.selector()}] = p.figure(at, key)
}

// figure says what speaks for a guess.
func (s *Study) figure(at place, target *Column) string {
	text := s.fit(at, target).String()
	if t := s.evidence.tally(at, target); t.hits() > 0 {
		text += fmt.Sprintf("; %d of %d written are new ids", t.hits(), s.evidence.written(at))
	}
	return text
}

// proposeToIgnore names the whole column, unless that would hide a place that a person must decide on.
func (p *Proposal) proposeToIgnore(whole place, chance, open []place) {
	d, isReference := whole.column.table, p.targetsOf(whole) != nil
	mayBeWhole := !isReference && !whole.isSerial()
	if len(chance) > 0 && open == nil && mayBeWhole {
		chance = []place{whole}
	}
	for _, at := range chance {
		p.choose(ignore, d, at.selector())
	}
	var tables []string
	for _, at := range open {
		own := p.askAboutTargets(at)
		for _, table := range own {
			tables = lists.AppendNew(tables, table)
		}
		if len(open) <= several || !mayBeWhole {
			p.ask(ignore, d, at.selector(), unlessIDs(own))
		}
	}
	if len(open) > several && mayBeWhole {
		p.ask(ignore, d, whole.selector(), unlessIDs(tables))
	}
}

func unlessIDs(tables []string) string {
	if tables == nil {
		return "unless it has ids"
	}
	return "unless it has ids, as of " + phrase.Or(tables[:min(len(tables), several)])
}

// askAboutTargets offers the likeliest tables for a place, and returns the names of all.
func (p *Proposal) askAboutTargets(at place) (tables []string) {
	offered := 0
	for _, t := range p.hitTallies(at) {
		tables = append(tables, t.column.table.Table)
		if plausible := t.follows() || !p.refuted(at, t.column); plausible && offered < 2 && !t.column.table.guessed {
			offered++
			p.ask(renumber, t.column.table, at.selector(), p.figure(at, t.column), t.column)
		}
	}
	return tables
}
