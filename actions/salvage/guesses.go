package salvage

import (
	"slices"
	"unique"
)

// assumption is a guess that can hold work back, with the entry of a rule that overrides it.
type assumption struct {
	override unique.Handle[override]
	ties     *entry // to other work; nil if the guess is a cause by itself
}

type override struct {
	action action
	selector
	unless string
}

func (p *Plan) assume(a action, s selector, unless string, ties *entry) {
	p.guesses.Add(assumption{unique.Make(override{a, s, unless}), ties})
}

const (
	notCounter   = "if no numbers are drawn from it: it is taken for a counter"
	notOwner     = "if a new row does not replace a deleted one with the same value here"
	notReference = "if it is no id: it equals that of a row which the other side removed"
	notRequest   = "if the rest of their request, and the rows they refer to, are of use without them"
	notReplaced  = "if a row may be deleted without the new one that has its key"
)

// askAboutGuesses shows those that hold back a transaction against which nothing else speaks.
func (p *Proposal) askAboutGuesses(plan *Plan) {
	asked := map[selector]bool{}
	for n := range p.notes {
		asked[n.selector] = asked[n.selector] || n.rule.action.namesPlaces()
	}
	for g := range plan.guesses.All {
		o := g.override.Value()
		if o.action == ignore && asked[o.selector] {
			continue
		}
		if g.ties == nil || plan.reasonOf(g.ties).reason == Depends {
			p.ask(o.action, o.table, o.selector, o.unless)
		}
	}
}

// linkRuns joins what a connection did in one go.
func (p *Plan) linkRuns(g graph) {
	isPart := func(r *row) bool { return !p.rules.has(separate, r, nil) }
	last := map[*run]*entry{}
	for _, e := range p.lost.entries {
		if len(e.rows) > 0 && !slices.ContainsFunc(e.rows, isPart) {
			continue
		}
		if before := last[e.run]; before != nil {
			g.join(e, before)
			p.noteRequest(e, before)
			p.noteRequest(before, e)
		}
		last[e.run] = e
	}
}

func (p *Plan) noteRequest(held, other *entry) {
	if p.ownCause(held).reason == "" {
		return
	}
	for _, r := range held.rows {
		p.assume(separate, selector{table: r.table}, notRequest, other)
	}
}

func (p *Plan) isCounter(r *row, c *Column) bool {
	return p.counters[r.placeOf(c, r.last())] && !p.rules.has(separate, r, c)
}

// linkCounters keeps a number with the change that has drawn it.
func (p *Plan) linkCounters(g graph) {
	draws := func(l link) bool {
		r := l.parent
		c := r.table.firstColumn(func(c *Column) bool { return r.sets(c.index) && p.isCounter(r, c) })
		if c != nil {
			p.assume(separate, r.placeOf(c, r.After).selector(), notCounter, r.entry)
		}
		return c != nil
	}
	for _, l := range p.draws {
		if draws(l) {
			g.join(l.child.entry, l.parent.entry)
		}
	}
	for _, l := range p.reserved {
		if draws(l) {
			g.need(l.child.entry, l.parent.entry)
		}
	}
}

// family is the rows of a table that have the same owner.
type family struct {
	table *Definition
	owner string
}

func (r *row) family() (f family, known bool) {
	f.table = r.table
	if c := r.table.owner(); c != nil {
		f.owner, known = r.valueOf(r.last(), c.index)
	}
	return f, known
}

var namesRetirement = nameTest(`(?i)(deleted|removed|archived|active|current|valid_?(to|until))`)

// retires reports whether an update is a soft delete.
func (r *row) retires() bool {
	return r.Before != none && slices.ContainsFunc(r.table.Columns, func(c *Column) bool {
		return r.sets(c.index) && namesRetirement(c.Name)
	})
}

// linkReplacements joins a DELETE with the INSERTs that take its place, on whichever connection of a pool they came.
func (p *Plan) linkReplacements(g graph, rows []*row) {
	families, keys := map[family]*entry{}, map[key]*entry{}
	for _, r := range rows {
		replaces := func(deleter *entry, by *Column, unless string) {
			overridden := p.rules.has(separate, r, nil) || p.rules.has(separate, r, by)
			if deleter == nil || deleter == r.entry || r.entry.At.Sub(deleter.At) > silence || overridden {
				return
			}
			g.join(r.entry, deleter)
			at := selector{table: r.table, column: by}
			p.assume(separate, at, unless, r.entry)
			p.assume(separate, at, unless, deleter)
		}
		f, known := r.family()
		switch {
		case r.After == none || r.retires():
			replaces(families[f], r.table.owner(), notOwner)
			if known {
				families[f] = r.entry
			}
			for _, k := range r.keys() {
				keys[k] = r.entry
			}
		case r.Before == none:
			replaces(families[f], r.table.owner(), notOwner)
			for _, k := range r.keys() {
				replaces(keys[k], nil, notReplaced)
			}
		}
	}
}
