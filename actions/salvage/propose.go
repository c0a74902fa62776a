package salvage

import (
	"cmp"
	"regexp"
	"slices"
	"strings"

	"github.com/galeratop/galeratop/collector/writeset"
	"github.com/galeratop/galeratop/internal/lazy"
	"github.com/galeratop/galeratop/internal/lists"
	"github.com/galeratop/galeratop/model"
)

// What names say. They only shape the proposal, which a person reviews.
var (
	disposable      = lazy.Regexp(`(?i)(session|cache|transient|cron)`)
	namesStatistics = nameTest(`(?i)(^|_)stat(istic)?s$`)
	namesQueue      = nameTest(`(?i)(job|queue)s?$`)
	namesPosition   = nameTest(`(?i)(^|_)(lft|rgt|left|right|pos|position|sort|order|rank|index|level|status|state)$`)
	namesLabel      = nameTest(`(?i)(name|title|slug|tag|label|(^|_)(day|date))$`)
	namesStamp      = nameTest(`(?i)(touched|updated|modified|changed|last_?(seen|login|active|visit|update))`)
)

// Proposal is the rules that the data suggests, and the entries on which only a person can decide.
type Proposal struct {
	*Study
	Rules    Rules
	index    ruleIndex
	byTable  map[*Definition]Rules // for a rule with targets, by the table of the first
	open     map[*rule][]selector
	notes    map[note]string
	growth   map[*Definition]int // in rows, on the losing side
	referred map[*Definition]bool
	given    Rules // those of the rules that are the person's

	// These sum up the plan with the rules, which is not kept: two plans would not fit in memory. held counts pieces,
	// and the others transactions.
	restored, settled, held int
}

// note is the key of what is said beside an entry.
type note struct {
	rule *rule
	selector
}

// Propose changes nothing: a rule applies only if the person passes it. Rules that the person has given are
// kept, and only questions are added to them.
func (s *Study) Propose(despiteGaps bool, given ...*rule) *Proposal {
	p := &Proposal{Study: s, open: map[*rule][]selector{}, notes: map[note]string{}}
	p.index, p.byTable = Rules(given).index(), map[*Definition]Rules{}
	for _, r := range given {
		p.rule(r.action, r.table, r.targets...).selectors = slices.Clone(r.selectors)
	}
	p.given = slices.Clone(p.Rules)
	p.survey()
	p.proposeForHotRows()
	plan := s.draftPlan(p.Rules)
	rows := plan.active
	p.proposeReferences(plan.doubtsOf(rows))
	for _, r := range rows {
		if d := s.lost.idOf(r); d != nil && !p.index.renumbered[d.column] {
			p.rule(renumber, r.table, d.column)
		}
	}
	p.proposeToMerge(rows)
	plan = p.plan(despiteGaps)
	for _, r := range rows {
		p.askAboutCause(plan, r)
	}
	p.askAboutGuesses(plan)
	_, p.restored = plan.Restored()
	p.settled, p.held = plan.settled(), plan.held()
	slices.SortStableFunc(p.Rules, func(a, b *rule) int {
		return cmp.Or(cmp.Compare(a.table.Schema, b.table.Schema),
			slices.Index(ruleActions, a.action)-slices.Index(ruleActions, b.action))
	})
	return p
}

// plan applies the rules as they stand in the file.
func (p *Proposal) plan(despiteGaps bool) *Plan {
	return p.NewPlan(slices.DeleteFunc(slices.Clone(p.Rules), p.isLeftOut), despiteGaps)
}

// isLeftOut reports whether the person's file lacks a rule that would act even without entries.
func (p *Proposal) isLeftOut(r *rule) bool {
	return r.action == renumber && len(p.given) > 0 && !slices.Contains(p.given, r)
}

func (p *Proposal) questions() (count int) {
	for _, open := range p.open {
		count += len(open)
	}
	return count
}

// ask adds an entry as a comment.
func (p *Proposal) ask(a action, d *Definition, s selector, why string, targets ...*Column) {
	const most = 30 // for one table
	if s.table.guessed {
		return
	}
	if r := p.rule(a, d, targets...); len(p.open[r]) < most && !slices.Contains(r.selectors, s) {
		p.open[r], p.notes[note{r, s}] = lists.AppendNew(p.open[r], s), why
	}
}

// askAboutCause offers a rule against what holds a change back.
func (p *Proposal) askAboutCause(plan *Plan, r *row) {
	if c := p.tableCause(r); c.reason != "" {
		p.ask(skip, r.table, selector{table: r.table}, "if its lost rows do not matter: "+c.why)
	}
	if d, found := p.doubles[r]; found && !plan.isExplained(r, d.column) {
		p.ask(ignore, r.table, r.placeOf(d.column, r.After).selector(), "if two rows may have the same number here")
		return
	}
	if plan.clashes[r.order] == nil {
		return
	}
	if d := p.lost.idOf(r); d == nil || plan.pinned[d.number] == nil {
		p.askAboutClash(plan, r)
	}
}

func (p *Proposal) askAboutClash(plan *Plan, r *row) {
	if isPlain := r.table.firstColumn(func(c *Column) bool { return c.kind != nil }) == nil; isPlain && r.After == none {
		p.ask(skip, r.table, selector{table: r.table}, "if its lost rows do not matter: it clashes where rows are deleted")
	}
	for _, c := range r.table.Columns {
		at := r.placeOf(c, r.last())
		switch changed := r.Before != none && r.sets(c.index) && !c.inKey() && plan.treatment(r, c) == exactly; {
		case p.counters[at]:
			p.ask(separate, r.table, at.selector(), notCounter)
		case changed && r.mayBeQuantity(at):
			p.ask(add, r.table, at.selector(), "if it is a quantity: both sides changed it")
		case c.kind != nil:
			wholeRow := at.selector()
			wholeRow.column = nil
			p.ask(skip, r.table, wholeRow, "if the kept row may stay")
		case changed:
			p.ask(skip, r.table, at.selector(), "if the kept value may stay: both sides changed the row")
		}
	}
}

func (r *row) mayBeQuantity(at place) bool {
	_, isNumber := r.difference(at.column.index)
	return isNumber && !r.hasTime(at.column) && !namesID(at.label()) && at.column.parent == nil
}

func (p *Proposal) survey() {
	p.growth, p.referred = map[*Definition]int{}, map[*Definition]bool{}
	for _, r := range p.lost.rows {
		if r.Before == none {
			p.growth[r.table]++
		}
		if r.After == none {
			p.growth[r.table]--
		}
	}
	for _, d := range p.Tables {
		for _, c := range d.Columns {
			if c.declared && c.parent.table != d {
				p.referred[c.parent.table] = true
			}
		}
	}
}

func (p *Proposal) rule(a action, d *Definition, targets ...*Column) *rule {
	first := d
	if targets != nil {
		first = targets[0].table
	}
	r := lists.Find(p.byTable[first], func(r *rule) bool { return r.action == a && slices.Equal(r.targets, targets) })
	if r == nil {
		r = &rule{action: a, table: d, targets: targets}
		p.Rules, p.byTable[first] = append(p.Rules, r), append(p.byTable[first], r)
		p.index.add(r)
	}
	return r
}

func (p *Proposal) choose(a action, d *Definition, s selector, targets ...*Column) {
	if len(p.given) > 0 {
		p.ask(a, d, s, "your file does not have this", targets...)
		return
	}
	if s.table.guessed {
		return
	}
	if r := p.rule(a, d, targets...); !slices.Contains(r.selectors, s) {
		r.selectors = append(r.selectors, s)
		p.index.add(r, s)
	}
}

func (at place) selector() selector {
	s := selector{table: at.column.table, column: at.column, pattern: at.pattern}
	if at.kind != "" {
		s.where, s.value = at.column.kind, at.kind
	}
	return s
}

// proposeForHotRows looks at the rows that several requests have changed.
func (p *Proposal) proposeForHotRows() {
	rows, writer, hot := slices.Concat(p.lost.rows, p.kept.rows), perKey[*run](p.lost), perKey[bool](p.lost)
	for _, r := range rows {
		for _, k := range r.keys() {
			isNewID := p.lost.madeKeys[k] != nil && r.table.Columns[r.columnsOfKey(k)[0]].automatic()
			if r.Before != none || !isNewID {
				writer[k] = cmp.Or(writer[k], r.entry.run)
				hot[k] = hot[k] || writer[k] != r.entry.run
			}
		}
	}
	for _, r := range rows {
		if !slices.ContainsFunc(r.keys(), func(k key) bool { return hot[k] }) || p.proposeSkip(r) {
			continue
		}
		for _, c := range r.table.Columns {
			if r.change.Operation == writeset.Update && r.sets(c.index) && !c.inKey() {
				p.proposeForColumn(r, r.placeOf(c, r.After))
			}
		}
	}
}

func (p *Proposal) proposeSkip(r *row) bool {
	byText := r.table.firstColumn(func(c *Column) bool { return c.identifies() && !c.integer }) != nil
	isDisposable := byText && disposable().MatchString(r.table.Table)
	isDrained := namesQueue(r.table.Table) && p.growth[r.table] == 0
	if (isDisposable || isDrained) && !p.referred[r.table] {
		p.choose(skip, r.table, selector{table: r.table})
		return true
	}
	c := r.table.firstColumn(func(c *Column) bool { return c.kind != nil })
	if c == nil {
		return false
	}
	name := r.placeOf(c, r.last()).kind
	at := disposable().FindStringIndex(name)
	rebuilt := func(k key) bool { return p.lost.removedKeys[k] != nil && p.lost.madeKeys[k] != nil }
	if isCache := c.kind.identifies() && slices.ContainsFunc(r.keys(), rebuilt); at == nil && !isCache {
		return false
	}
	if at != nil && at[1] < len(name) {
		name = name[:at[1]] + "*"
	}
	p.choose(skip, r.table, selector{table: r.table, where: c.kind, value: name})
	return true
}

// addsTo returns the pattern of a statement that changes a column by a difference.
var addsTo = remembered(func(column string) *regexp.Regexp {
	const longest = 256 // the bytes of 64 characters; only a damaged file has more
	name := "`?" + regexp.QuoteMeta(model.Printable(column, longest)) + "`?"
	return regexp.MustCompile(`(?i)` + name + `\s*=[^,=]*` + name + `\s*[-+]`)
})

func (p *Proposal) proposeForColumn(r *row, at place) {
	_, isNumber := r.difference(at.column.index)
	counts := func() bool {
		relative := addsTo(at.column.Name).MatchString(r.change.Statement)
		return namesAmount(at.label()) || (relative && !at.isNumbering())
	}
	switch {
	case p.index.has(add, r, at.column) || p.counters[at] || p.evidence.parentsOf(at) != nil:
	case namesStamp(at.label()) || strings.Contains(at.column.Extra, "on update"):
		p.choose(skip, r.table, at.selector())
	case isNumber && !namesPosition(at.label()) && counts():
		p.choose(add, r.table, at.selector())
	case namesStatistics(r.table.Table):
		p.choose(skip, r.table, at.selector())
	}
}

// proposeToMerge looks for a tag or the like that both sides have made. It is not for any equal row: a unique key is
// often there to refuse the second try of a payment.
func (p *Proposal) proposeToMerge(rows []*row) {
	theirs, merged := map[family]bool{}, map[*Definition]bool{}
	for _, r := range p.kept.rows {
		if r.Before == none && r.table.labels() != nil {
			theirs[p.content(r)] = true
		}
	}
	for _, r := range rows {
		if r.Before != none {
			continue
		}
		refers := func(i int) bool { return p.evidence.parentsOf(place{column: r.table.Columns[i]}) != nil }
		chosen := r.table.labels()
		if chosen != nil && (!theirs[p.content(r)] || slices.ContainsFunc(chosen, refers)) {
			chosen = nil
		}
		for _, key := range r.table.Keys {
			if extends := r.table.Columns[key[0]].parent; extends != nil && merged[extends.table] {
				chosen = key
			}
		}
		for _, i := range chosen {
			merged[r.table] = true
			p.choose(merge, r.table, selector{table: r.table, column: r.table.Columns[i]})
		}
	}
}

// content is the same for new rows that could be merged.
func (p *Proposal) content(r *row) family {
	var values []string
	for _, c := range r.table.Columns {
		mayDiffer := p.index.has(add, r, c) || p.index.has(skip, r, c)
		if !c.automatic() && !mayDiffer {
			values = append(values, string(r.at(r.After, c.index).Data))
		}
	}
	return family{r.table, strings.Join(values, "\x00")}
}

// labels returns the columns by which people name a row of the table, or nil.
func (d *Definition) labels() []int {
	for _, key := range d.Keys {
		if namesLabel(d.Columns[key[len(key)-1]].Name) {
			return key
		}
	}
	if slug := d.column("slug"); slug != nil {
		return []int{slug.index}
	}
	return nil
}
