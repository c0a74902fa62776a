package salvage

import (
	"fmt"
	"regexp"
	"slices"
	"strings"
	"unicode/utf8"

	"github.com/galeratop/galeratop/internal/lists"
	"github.com/galeratop/galeratop/internal/server/quote"
	"github.com/galeratop/galeratop/internal/writeset"
)

// Reason is why a transaction is held back.
type Reason string

// The reasons.
const (
	Conflict     Reason = "conflict" // both sides changed the row, or used the same key
	Depends      Reason = "depends"
	Schema       Reason = "schema"
	Trigger      Reason = "trigger"
	Cascade      Reason = "cascade"
	NoKey        Reason = "no-key"
	Gap          Reason = "gap"
	NoDefinition Reason = "no-definition"
	Unsupported  Reason = "unsupported"
)

// Plan is the fate of each transaction of the losing side, in order.
type Plan struct {
	*Saved
	Restored, Held []*Entry

	despiteGaps bool
	blind       string // why rows that later transactions may need are unknown
	tables      map[writeset.Name]*Definition
	altered     map[writeset.Name]int64 // the seqno of a statement that names the table
	theirs      map[key]keptRow         // the kept side's last change to a key
	ours        map[key]*Entry          // the last transaction on a key
	created     map[string][]creation   // by the value of a key's column
}

// Entry is one transaction.
type Entry struct {
	*writeset.Transaction
	Reason    Reason
	Why       string // without values
	rows      []row
	conflicts []*row // of the kept side
	needs     []*Entry
	literal   string // its ID in the ledger
	kept      bool   // it is the kept side's, and has put another row under an old key
}

type row struct {
	writeset.Row
	change *writeset.Change
	table  *Definition // nil unless the row fits it
}

type keptRow struct {
	seqno int64
	row   *row
}

// key is a value of a unique key. Values that a collation may take for equal are, as far as case and padding go.
type key struct {
	table *Definition
	index int
	value string
}

// creation is a row that has got a new key.
type creation struct {
	by     *Entry
	table  *Definition
	column int
	values []string // of all columns of the key
}

// NewPlan decides. despiteGaps leaves it to the checks in the SQL to find what missing transactions have done.
func NewPlan(s *Saved, despiteGaps bool) *Plan {
	p := &Plan{
		Saved: s, despiteGaps: despiteGaps, tables: map[writeset.Name]*Definition{}, altered: map[writeset.Name]int64{},
		theirs: map[key]keptRow{}, ours: map[key]*Entry{}, created: map[string][]creation{},
	}
	for _, d := range s.Tables {
		p.tables[d.Name] = d
	}
	for _, t := range slices.Concat(s.Kept.Transactions, s.Lost.Transactions) {
		p.noteStatements(t)
	}
	for _, t := range s.Kept.Transactions {
		p.noteKept(p.entryOf(t))
	}
	for _, t := range s.Lost.Transactions {
		e := p.entryOf(t)
		p.decide(e)
		if e.Reason == "" {
			p.Restored = append(p.Restored, e)
		} else {
			p.Held = append(p.Held, e)
		}
	}
	return p
}

// hold keeps the first reason.
func (e *Entry) hold(reason Reason, why string) {
	if e.Reason == "" {
		e.Reason, e.Why = reason, why
	}
}

func (p *Plan) entryOf(t *writeset.Transaction) *Entry {
	e := &Entry{Transaction: t}
	for i := range t.Changes {
		c := &t.Changes[i]
		rows, err := c.Rows()
		if err != nil {
			e.hold(Unsupported, err.Error())
		}
		for _, decoded := range rows {
			r := row{Row: decoded, change: c}
			if d := p.tables[c.Table.Name]; d != nil && d.fits(r.last()) {
				r.table = d
			}
			e.rows = append(e.rows, r)
		}
	}
	return e
}

// last returns the row as it was last.
func (r *row) last() []writeset.Value {
	if r.After != nil {
		return r.After
	}
	return r.Before
}

// sets reports whether the change gives a column a new value.
func (r *row) sets(i int) bool {
	return r.After != nil && (r.Before == nil || !r.After[i].Equal(r.Before[i]))
}

// folded returns a column's value for a comparison with other columns.
func (r *row) folded(image []writeset.Value, i int) string {
	text := image[i].Text(true)
	if r.table != nil {
		text = r.table.Columns[i].text(image[i])
	}
	if !utf8.ValidString(text) {
		return text
	}
	return strings.ToLower(strings.TrimRight(text, " "))
}

func (r *row) keys(image []writeset.Value) (keys []key) {
	if r.table == nil || image == nil {
		return nil
	}
	for index, columns := range r.table.Keys {
		if slices.ContainsFunc(columns, func(i int) bool { return image[i].Null || image[i].Absent }) {
			continue
		}
		parts := make([]string, len(columns))
		for k, i := range columns {
			parts[k] = r.folded(image, i)
		}
		keys = append(keys, key{r.table, index, strings.Join(parts, "\x00")})
	}
	return keys
}

var (
	keepsRows = regexp.MustCompile(`(?i)^\s*(ANALYZE|OPTIMIZE|FLUSH|GRANT|REVOKE|(CREATE|ALTER|DROP) USER)\b`)
	ofSchema  = regexp.MustCompile(`(?i)\b(DROP|REPLACE)\s+(DATABASE|SCHEMA)\b`)
)

// noteStatements takes a table for changed if its name is anywhere in a statement.
func (p *Plan) noteStatements(t *writeset.Transaction) {
	for _, text := range slices.DeleteFunc(slices.Clone(t.Statements), keepsRows.MatchString) {
		names := func(name string) bool {
			word := regexp.QuoteMeta(strings.Trim(quote.Name(name), "`"))
			found, err := regexp.MatchString(`(?i)(^|\W)`+word+`(\W|$)`, text)
			return found || err != nil
		}
		for name := range p.tables {
			if names(name.Table) || (ofSchema.MatchString(text) && names(name.Schema)) {
				p.altered[name] = t.Seqno
			}
		}
	}
}

func (p *Plan) noteKept(e *Entry) {
	if e.Undecoded != "" && len(e.Changes) == 0 {
		p.blind = fmt.Sprintf("seqno %d of %s could not be decoded", e.Seqno, p.Kept.Node)
	}
	for i := range e.rows {
		r := &e.rows[i]
		usedBefore := func(k key) bool { return p.theirs[k].row != nil }
		if r.Before == nil && slices.ContainsFunc(r.keys(r.After), usedBefore) {
			p.noteCreated(&Entry{Transaction: e.Transaction, kept: true}, r)
		}
		for _, k := range slices.Concat(r.keys(r.Before), r.keys(r.After)) {
			p.theirs[k] = keptRow{e.Seqno, r}
		}
	}
}

func (p *Plan) decide(e *Entry) {
	switch {
	case len(e.Statements) > 0:
		e.hold(Schema, "it was replicated as a statement, as changes of schemas and accounts are")
	case e.Fragment:
		e.hold(Unsupported, "it is a fragment of streaming replication, and may have been rolled back")
	case e.Undecoded != "":
		e.hold(Unsupported, e.Undecoded)
	}
	for i := range e.rows {
		p.checkTable(e, &e.rows[i])
		p.checkKeys(e, &e.rows[i])
		p.checkReferences(e, &e.rows[i])
	}
	if !p.despiteGaps {
		p.checkGaps(e)
	}
	for _, needed := range e.needs {
		if needed.kept {
			e.hold(Conflict, fmt.Sprintf("it may refer to a row that %s replaced in its seqno %d", p.Kept.Node, needed.Seqno))
		} else if needed.Reason != "" {
			e.hold(Depends, fmt.Sprintf("it changes or may refer to a row of seqno %d, which is held back", needed.Seqno))
		}
	}
}

func (p *Plan) checkGaps(e *Entry) {
	switch {
	case len(p.Lost.Gaps) > 0 && p.Lost.Gaps[0].First < e.Seqno:
		e.hold(Gap, "it may depend on earlier transactions that could not be read")
	case p.Kept.Missing() != "":
		e.hold(Gap, "not all that "+p.Kept.Node+" has written is known")
	case p.blind != "":
		e.hold(Gap, p.blind)
	case e.Undecoded != "" && !slices.ContainsFunc(e.Changes, func(c writeset.Change) bool { return c.Data == nil }):
		p.blind = fmt.Sprintf("it may depend on seqno %d, which could not be decoded", e.Seqno)
	}
}

func (p *Plan) checkTable(e *Entry, r *row) {
	name, d := r.change.Table.Name, r.table
	switch {
	case p.tables[name] == nil:
		e.hold(NoDefinition, name.String()+" does not exist on the kept side, or the account could not see it")
	case p.altered[name] != 0 || d == nil:
		e.hold(Schema, name.String()+" was altered, or its columns differ on the kept side")
	case !d.Plain:
		e.hold(Unsupported, name.String()+" is not a plain InnoDB table")
	case d.identity() == nil:
		e.hold(NoKey, name.String()+" has no primary key")
	case d.lacksValues(r.Before) || d.lacksValues(r.After):
		e.hold(Unsupported, name.String()+" has a compressed column, or binlog_row_image was not FULL")
	case slices.Contains(d.Triggers, r.change.Operation):
		e.hold(Trigger, "a trigger on "+name.String()+" would run a second time")
	case r.cascades():
		e.hold(Cascade, "a foreign key to "+name.String()+" would also change rows of the kept side")
	}
}

// lacksValues disregards generated columns, which newer servers leave out.
func (d *Definition) lacksValues(image []writeset.Value) bool {
	for i, v := range image {
		if (v.Absent || v.Class() == writeset.Opaque) && !d.Columns[i].generated() {
			return true
		}
	}
	return false
}

func (r *row) cascades() bool {
	for i := range r.Before {
		if r.table.Columns[i].Cascades && r.sets(i) {
			return true
		}
	}
	return r.After == nil && r.table.DeleteCascades
}

func (e *Entry) need(other *Entry) {
	if other != nil && other != e {
		e.needs = lists.AppendNew(e.needs, other)
	}
}

func (p *Plan) checkKeys(e *Entry, r *row) {
	for _, k := range slices.Concat(r.keys(r.Before), r.keys(r.After)) {
		if kept := p.theirs[k]; kept.row != nil {
			e.conflicts = append(e.conflicts, kept.row)
			const text = "%s changed the same row of %s, or used the same key, in its seqno %d"
			e.hold(Conflict, fmt.Sprintf(text, p.Kept.Node, r.table.Name, kept.seqno))
		}
		e.need(p.ours[k])
		p.ours[k] = e
	}
}
