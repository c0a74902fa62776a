package salvage

import (
	"slices"
	"strings"

	"github.com/galeratop/galeratop/collector/writeset"
	"github.com/galeratop/galeratop/internal/lists"
)

// Reason is why a transaction is held back.
type Reason string

// The reasons.
const (
	Conflict     Reason = "conflict" // both sides changed the row, or used the same key
	Depends      Reason = "depends"
	Orphan       Reason = "orphan"    // one side removed a row to which the other refers
	Uncovered    Reason = "uncovered" // an id needs a new value, and may be where no rule would change it
	Skipped      Reason = "skipped"
	Schema       Reason = "schema"
	Trigger      Reason = "trigger"
	Cascade      Reason = "cascade"
	NoKey        Reason = "no-key"
	Gap          Reason = "gap"
	NoDefinition Reason = "no-definition"
	Unsupported  Reason = "unsupported"
)

// cause has no values, so that many transactions share it. It is zero if there is none.
type cause struct {
	reason Reason
	why    string
}

// Plan is the fate of each piece of the losing side's work.
type Plan struct {
	*Study
	pieces []*piece // each after those that it needs

	ruleList Rules
	rules    ruleIndex

	active  []*row           // the lost rows that need a statement
	leftOut []bool           // by the order of a lost row
	causes  [][]*cause       // by the index of an entry, as is pieceOf
	known   map[cause]*cause // so that each text is kept once
	pieceOf []*piece
	clashes []*row           // with a row of the kept side, by the order of a lost one
	moves   []bool           // whether a new id may get another value, by its number, as is pinned
	twins   map[string][]*id // by value: ids of several tables that one place may stand for
	merges  map[*row]bool    // the new rows that may turn out to be kept ones
	pinned  []*Column        // a rule would let it move, but for a value in this column
	guesses lists.Paged[assumption]
}

// NewPlan decides. despiteGaps leaves it to the checks in the SQL to find what missing transactions have done.
func (s *Study) NewPlan(rules Rules, despiteGaps bool) *Plan {
	p := s.draftPlan(rules)
	p.causes, p.known = make([][]*cause, len(s.lost.entries)), map[cause]*cause{}
	p.clashes = make([]*row, len(s.lost.rows))
	for _, e := range s.lost.entries {
		p.checkEntry(e)
	}
	p.findMoves()
	p.findMerges()
	p.checkConflicts()
	p.checkOrphans()
	if !despiteGaps {
		p.checkGaps()
	}
	for _, e := range s.lost.entries {
		if s.MySQL {
			p.hold(e, Unsupported, "it may fit, but restore.sql needs MariaDB")
		}
	}
	p.makePieces()
	return p
}

// draftPlan only knows the rules, and which rows need a statement.
func (s *Study) draftPlan(rules Rules) *Plan {
	p := &Plan{Study: s, ruleList: rules, rules: rules.index()}
	p.findActive()
	return p
}

func (p *Plan) hold(e *entry, reason Reason, why string) {
	c := cause{reason, why}
	if p.known[c] == nil {
		p.known[c] = new(c)
	}
	p.causes[e.index] = lists.AppendNew(p.causes[e.index], p.known[c])
}

// ownCause returns the first that speaks against the transaction itself, or the zero cause.
func (p *Plan) ownCause(e *entry) cause {
	if len(p.causes[e.index]) == 0 {
		return cause{}
	}
	return *p.causes[e.index][0]
}

func (p *Plan) checkEntry(e *entry) {
	switch {
	case e.Local:
		p.hold(e, Unsupported, "it was not replicated: it has a table that is not InnoDB, or ran with wsrep_on=OFF")
	case slices.ContainsFunc(e.Statements, func(text string) bool { return !p.hasNoEffect(text) }):
		p.hold(e, Schema, "it was replicated as a statement, as changes of schemas and accounts are")
	case e.Fragment:
		p.hold(e, Unsupported, "it is a fragment of streaming replication, and may have been rolled back")
	case e.Undecoded != "":
		p.hold(e, Unsupported, e.Undecoded)
	case p.lost.unread[e] != nil:
		p.hold(e, Unsupported, p.lost.unread[e].Error())
	}
	for _, r := range e.rows {
		if c := p.tableCause(r); c.reason != "" && !p.leavesOut(r) {
			p.hold(e, c.reason, c.why)
		}
	}
}

// largestRow keeps a statement within the default max_allowed_packet, in hexadecimal too.
const largestRow = 7 << 20

// tableCause returns what its table has against a change.
func (s *Study) tableCause(r *row) cause {
	name, d := r.change.Table.Name, r.table
	because := func(reason Reason, why string) cause {
		return cause{reason, strings.Replace(why, "%", name.String(), 1)}
	}
	switch {
	case s.tables[name] == nil:
		return because(NoDefinition, "% does not exist on the kept side, or the account could not see it")
	case s.altered[name] || d.guessed:
		return because(Schema, "% was altered, or its columns differ on the kept side")
	case !d.Plain:
		return because(Unsupported, "% is not a plain InnoDB table")
	case d.identity() == nil && r.Before != none:
		return because(NoKey, "% has no primary key, so the row cannot be found")
	case r.lacksValues(r.Before) || r.lacksValues(r.After):
		return because(Unsupported, "% has a compressed column, or binlog_row_image was not FULL")
	case r.size() > largestRow:
		return because(Unsupported, "a row of % is too large for one statement")
	case d.fires(r.change.Operation):
		return because(Trigger, "a trigger on % would run a second time")
	case r.cascades() && !s.lost.hasMade(r):
		return because(Cascade, "a foreign key to % would also change rows of the kept side")
	}
	return cause{}
}

func (r *row) size() (bytes int) {
	for _, image := range []image{r.Before, r.After} {
		for i := range r.columnsOf(image) {
			bytes += len(r.at(image, i).Data)
		}
	}
	return bytes
}

// lacksValues disregards generated columns, which newer servers leave out.
func (r *row) lacksValues(image image) bool {
	for i := range r.columnsOf(image) {
		if v := r.at(image, i); (v.Absent || v.Class() == writeset.Opaque) && !r.table.Columns[i].generated() {
			return true
		}
	}
	return false
}

func (r *row) cascades() bool {
	for i := range r.columnsOf(r.Before) {
		if r.table.Columns[i].Cascades && r.sets(i) {
			return true
		}
	}
	return r.After == none && r.table.DeleteCascades
}

// hasMade reports whether the row did not exist before the split.
func (s *side) hasMade(r *row) bool {
	return len(r.keys()) > 0 && s.madeKeys[r.keys()[0]] != nil && s.removedKeys[r.keys()[0]] == nil
}

// treatment is how the change of one column is restored.
type treatment int

const (
	exactly treatment = iota
	asDifference
	loosely // it is never compared, and alone it is no reason to change an old row
)

func (p *Plan) treatment(r *row, c *Column) treatment {
	switch {
	case p.rules.has(skip, r, c):
		return loosely
	case !p.rules.has(add, r, c) || p.isCounter(r, c):
		return exactly
	}
	if _, isNumber := r.difference(c.index); isNumber || !r.sets(c.index) {
		return asDifference
	}
	return exactly
}

// changes reports whether a row has a change with that treatment.
func (p *Plan) changes(r *row, t treatment) bool {
	return slices.ContainsFunc(r.table.Columns, func(c *Column) bool {
		return r.sets(c.index) && !c.generated() && p.treatment(r, c) == t
	})
}

// commutes reports whether a change can be applied whatever else was changed in the row.
func (p *Plan) commutes(r *row) bool {
	return r.change.Operation == writeset.Update && !p.changes(r, exactly)
}

// leavesOut reports whether a change needs no statement. Sequences are set once, for all pieces.
func (p *Plan) leavesOut(r *row) bool {
	switch {
	case r.table.Sequence:
		return true
	case r.entry.side == p.lost:
		return p.leftOut[r.order]
	}
	return p.isNeedless(r)
}

func (p *Plan) isNeedless(r *row) bool {
	onlySkipped := p.commutes(r) && !p.changes(r, asDifference) && !p.lost.hasMade(r)
	return onlySkipped || p.passing[r] != nil || p.rules.has(skip, r, nil)
}

// findActive decides once which lost rows need a statement.
func (p *Plan) findActive() {
	p.leftOut = make([]bool, len(p.lost.rows))
	for _, r := range p.lost.rows {
		p.leftOut[r.order] = p.isNeedless(r)
	}
	p.active = slices.DeleteFunc(slices.Clone(p.lost.rows), p.leavesOut)
}

// checkGaps also holds back what comes just before a gap: the rest of its piece may be in there.
func (p *Plan) checkGaps() {
	undecoded := func(e *entry) bool {
		isSystem := slices.ContainsFunc(e.Changes, func(c writeset.Change) bool { return c.Data == nil })
		return e.Undecoded != "" && !isSystem && !e.Local
	}
	afterGap := func(e *entry) bool { return len(p.Lost.Gaps) > 0 && p.Lost.Gaps[0].First < e.Seqno }
	all := p.lost.entries
	first := slices.IndexFunc(all, func(e *entry) bool { return afterGap(e) || undecoded(e) })
	if first < 0 && len(p.Lost.Gaps) > 0 {
		first = len(all)
	}
	blind := p.Kept.Missing() != "" || slices.ContainsFunc(p.kept.entries, undecoded)
	for i, e := range all {
		switch {
		case first >= 0 && i >= first:
			p.hold(e, Gap, "it may depend on earlier transactions that could not be read")
		case first > 0 && all[first-1].At.Sub(e.At) <= silence:
			p.hold(e, Gap, "the rest of its work may be in transactions that could not be read")
		case blind:
			p.hold(e, Gap, "not all that "+p.Kept.Node+" has written is known")
		}
	}
}
