package salvage

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/galeratop/galeratop/internal/lists"
)

// A line of the proposal that rewrites or excuses an id is active only if the kept data proves it, and it explains
// every value that it covers. All else is a question: people pass the file unread.

// candidates returns the keys for which the name of a place stands, or whose new ids it has had. Of those that the
// written values refute, it has only the few that a question may list: no fit could change the rank of the others.
func (s *Study) candidates(at place) (all []*Column) {
	var named []*Column
	if at.isWhole() {
		named = at.column.named
	}
	all, refuted := slices.Clone(named), 0
	for _, t := range s.hitTallies(at) {
		if t.refutes() {
			refuted++
		}
		mayBeListed := !t.refutes() || refuted <= several || at.hasKindOf(t.column.table)
		if mayBeListed && !slices.Contains(named, t.column) {
			all = append(all, t.column)
		}
	}
	return all
}

// hasKindOf reports whether the rows of a place say that it is about a table.
func (at place) hasKindOf(d *Definition) bool { return strings.EqualFold(at.kind, d.Table) }

// refutes reports whether a value was written that could not have been one of the column's ids.
func (t *tally) refutes() bool { return t.early+t.beyond > 0 && t.column.automatic() }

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
	for _, d := range s.lost.removed.all {
		removed[d.column] = true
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
	return s.evidence.tally(at, target).refutes() || s.fit(at, target).refutes()
}

// provenTarget returns the key whose ids a place has, or nil. All kept values must be such keys, and no lost value may
// equal a new id of another table. Any small number is a key of a large table, so the name must agree too, unless
// nothing but new ids was written.
func (s *Study) provenTarget(at place) *Column {
	hit := s.hitTallies(at)
	if len(hit) != 1 || at.isSerial() {
		return nil
	}
	t, fit := hit[0], s.fit(at, hit[0].column)
	if fit.Values < many || fit.Found < fit.Values || s.refuted(at, t.column) {
		return nil
	}
	onlyNewIDs := t.hits() == s.evidence.written(at) && len(t.values) >= several && fit.Values > 2*t.hits()
	if !onlyNewIDs && s.namedTarget(at) != t.column {
		return nil
	}
	return t.column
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
		for m := range r.mentions() {
			if m.written(r) && !isEmpty(p.unexplained(r, m)) {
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
		var unlikely []place
		for _, at := range d.places.Of[whole] {
			switch proven := p.provenTarget(at); {
			case !d.needed[at]: // then the line only adds the check that the row exists
				p.proposeTarget(at, p.namedTarget(at))
			case proven != nil && !d.rigid[at]:
				p.proposeTarget(at, proven)
			case !p.askAboutTargets(at):
				unlikely = append(unlikely, at)
			}
		}
		if len(unlikely) > several && len(unlikely) == len(d.places.Of[whole]) && !whole.isSerial() {
			p.ask(ignore, whole.column.table, whole.selector(), "unless its texts have ids")
			continue
		}
		for _, at := range unlikely {
			p.ask(ignore, at.column.table, at.selector(), "unless it has ids"+p.listCandidates(at))
		}
	}
}

func (p *Proposal) proposeTarget(at place, key *Column) {
	if key == nil || at.column.table.guessed || key.table.guessed {
		return
	}
	a := renumber
	if !key.automatic() {
		a = refer
	}
	if a == renumber || slices.Equal(key.table.identity(), []int{key.index}) {
		p.choose(a, key.table, at.selector(), key)
		p.notes[note{p.rule(a, key.table, key), at.selector()}] = p.figure(at, key)
	}
}

// figure says what speaks for a guess.
func (s *Study) figure(at place, target *Column) string {
	text := s.fit(at, target).String()
	if t := s.evidence.tally(at, target); t.hits() > 0 {
		text += fmt.Sprintf("; %d of %d written are new ids", t.hits(), s.evidence.written(at))
	}
	return text
}

// rankedTally is a table whose new ids a place has had.
type rankedTally struct {
	*tally
	share float64 // of the kept values that are its keys; 0 if it is refuted
	named bool
}

// ranked returns them all, those first that the kept data fits best.
func (s *Study) ranked(at place) []rankedTally {
	hit, named := s.hitTallies(at), s.namedTarget(at)
	all := make([]rankedTally, len(hit))
	for i, t := range hit {
		all[i] = rankedTally{tally: t, named: t.column == named || at.hasKindOf(t.column.table)}
		if !s.refuted(at, t.column) {
			fit := s.fit(at, t.column)
			all[i].share = float64(fit.Found+1) / float64(fit.Values+1)
		}
	}
	slices.SortStableFunc(all, compareFits)
	return all
}

func compareFits(a, b rankedTally) int {
	return cmp.Or(cmp.Compare(b.share, a.share), lists.FalseFirst(b.named, a.named), compareTallies(a.tally, b.tally))
}

func (s *Study) listCandidates(at place) string {
	all := s.ranked(at)
	parts := make([]string, min(len(all), several))
	for i := range parts {
		parts[i] = " of " + all[i].column.table.Table + " (" + s.figure(at, all[i].column) + ")"
	}
	return strings.Join(parts, ", or")
}

// askAboutTargets puts the question under the table that fits best, or under all whose ids ran in step. It reports
// false if the place more likely has no ids.
func (p *Proposal) askAboutTargets(at place) bool {
	all := p.ranked(at)
	var targets []*Column
	plausible := false
	for _, t := range all {
		key := t.column
		equal := compareFits(t, all[0]) == 0 && key.table.Schema == all[0].column.table.Schema
		if equal && t.share > 0 && !key.table.guessed {
			targets = append(targets, key)
			plausible = plausible || t.belief >= likely || p.namedTarget(at) == key || at.names(key.table)
		}
	}
	if plausible {
		slices.SortFunc(targets, func(a, b *Column) int { return cmp.Compare(a.String(), b.String()) })
		p.ask(renumber, targets[0].table, at.selector(), "if all are ids"+p.listCandidates(at), targets...)
	}
	return plausible
}
