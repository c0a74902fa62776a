package salvage

import (
	"math"
	"slices"
	"strconv"
	"strings"

	"github.com/galeratop/galeratop/collector/writeset"
	"github.com/galeratop/galeratop/internal/lazy"
	"github.com/galeratop/galeratop/internal/sqlscan"
	"github.com/galeratop/galeratop/model/sqltext"
)

// Reading is the saved sides with their tables. It takes no memory for rows, whatever their number.
type Reading struct {
	*Saved
	tables map[writeset.Name]*Definition
}

// NewReading finds out how the tables are related.
func NewReading(saved *Saved) *Reading {
	r := &Reading{Saved: saved, tables: map[writeset.Name]*Definition{}}
	for _, d := range saved.Tables {
		r.tables[d.Name] = d
	}
	relate(saved.Tables, r.tables)
	return r
}

// Study is what can be known of both sides without any rules.
type Study struct {
	*Reading
	lost, kept *side
	altered    map[writeset.Name]bool
	evidence   evidence
	counters   map[place]bool // whose values number other rows
	draws      []link         // from those rows to the change of their counter
	reserved   []link         // likewise, where they only need it
	doubles    map[*row]double
	passing    map[*row]*row // each change of a row that is gone again, with its INSERT
}

// side is the transactions of one side, and the rows that it has made and removed.
type side struct {
	entries     []*entry
	rows        []*row           // without those of sequences
	made        map[string][]*id // by value
	removed     map[string][]*id // likewise; only rows of before the split
	madeKeys    map[key]*row
	removedKeys map[key]*row
	spans       []*span
}

// id is the value of a column that identifies a row.
type id struct {
	column *Column
	value  string
	row    *row // that has made or removed it
}

// span is the range of the numbers that a side has given out in one column.
type span struct {
	column      *Column
	first, last int64
}

// NewStudy decodes both sides, and finds out what refers to what. Reading.Memory says what that takes.
func NewStudy(saved *Saved) *Study {
	s := &Study{Reading: NewReading(saved), altered: map[writeset.Name]bool{}, evidence: evidence{}}
	for _, t := range slices.Concat(s.Kept.Transactions, s.Lost.Transactions) {
		s.noteStatements(t)
	}
	s.lost = newSide(s.newDecoder().entries(s.Lost.Transactions))
	s.kept = newSide(s.newDecoder().entries(s.Kept.Transactions))
	s.evidence.collect(s.lost, s.kept, func(m *mention) bool { return len(m.ids)+len(m.gone) > 0 })
	// Of the kept side's references, only those to removed rows decide anything.
	s.evidence.collect(s.kept, s.lost, func(m *mention) bool { return len(m.gone) > 0 })
	s.evidence.judge()
	for _, r := range s.lost.rows {
		r.entry.run.builds = r.entry.run.builds || s.hasParentInRun(r)
	}
	s.findCounters()
	s.findReserves()
	s.findDoubles()
	s.findPassing()
	return s
}

const (
	indexKind   = `((UNIQUE|FULLTEXT|SPATIAL)\s+)?(INDEX|KEY|UNIQUE|FULLTEXT)\b`
	indexClause = `\s*((ADD|DROP|RENAME|ALTER)\s+` + indexKind + `|ALGORITHM|LOCK)([^,()]|\(([^()]|\([^()]*\))*\))*`
)

var (
	keepsRows = lazy.Regexp(`(?is)^(` +
		`(ANALYZE|OPTIMIZE|FLUSH|GRANT|REVOKE|(CREATE|ALTER|DROP) USER)\b|` +
		`(CREATE(\s+OR\s+REPLACE)?|DROP)\s+` + indexKind + `|` +
		`ALTER\s+(ONLINE\s+)?TABLE\s+\S+\s` + indexClause + `(,` + indexClause + `)*$)`)
	ifMissing = lazy.Regexp(`(?i)^CREATE\s+TABLE\s+IF\s+NOT\s+EXISTS\s`)
	selects   = lazy.Regexp(`(?i)\bSELECT\b`)
	ofSchema  = lazy.Regexp(`(?i)\b(DROP|REPLACE) (DATABASE|SCHEMA)\b`)
)

// hasNoEffect reports whether a statement creates a table only if that is missing, and the kept side has it.
func (s *Study) hasNoEffect(text string) bool {
	if text = sqlscan.Bare(text); !ifMissing().MatchString(text) || selects().MatchString(text) {
		return false
	}
	named := sqltext.Tables(text)
	return len(named) > 0 && slices.ContainsFunc(s.Tables, func(d *Definition) bool {
		return d.Table == named[0].Name && (named[0].Schema == "" || named[0].Schema == d.Schema)
	})
}

// findPassing finds the rows that the losing side has added and removed again, and that nothing else may refer to.
func (s *Study) findPassing() {
	if !slices.ContainsFunc(s.lost.rows, func(r *row) bool { return r.After == nil }) {
		return
	}
	referred, lives := map[key]bool{}, map[key][]*row{}
	for _, r := range s.lost.rows {
		for _, k := range r.referredKeys() {
			referred[k] = true
		}
	}
	s.passing = map[*row]*row{}
	for _, r := range s.lost.rows {
		plain := len(r.table.Triggers) == 0 && !r.table.DeleteCascades
		if !plain || !s.lost.hasMade(r) || slices.ContainsFunc(r.keys, func(k key) bool { return referred[k] }) {
			continue
		}
		k := r.keys[0]
		lives[k] = append(lives[k], r)
		life := lives[k]
		if r.After != nil {
			continue
		}
		delete(lives, k)
		if life[0].Before == nil && !slices.ContainsFunc(life, func(o *row) bool { return !slices.Equal(o.keys, r.keys) }) {
			for _, change := range life {
				s.passing[change] = life[0]
			}
		}
	}
}

// referredKeys returns the keys of all other new rows that a change may refer to.
func (r *row) referredKeys() []key {
	keys := r.parentKeys()
	for m := range r.mentions() {
		for _, d := range m.ids {
			if d.column != m.column && !m.column.automatic() {
				keys = append(keys, d.row.keys...)
			}
		}
	}
	return keys
}

// noteStatements takes the tables that a statement names for changed. Its default schema and its sql_mode are not
// known, so a name stands for that table in any schema, and double quotes may enclose one.
func (s *Study) noteStatements(t *writeset.Transaction) {
	for _, text := range t.Statements {
		if text = sqlscan.Bare(text); keepsRows().MatchString(text) || s.hasNoEffect(text) {
			continue
		}
		dropped := ofSchema().MatchString(text)
		text = ofSchema().ReplaceAllString(text, "DROP TABLE")
		named := slices.Concat(sqltext.Tables(text), sqltext.Tables(strings.ReplaceAll(text, `"`, "`")))
		for name := range s.tables {
			wanted := name.Table
			if dropped {
				wanted = name.Schema
			}
			if slices.ContainsFunc(named, func(n sqltext.Table) bool { return strings.EqualFold(n.Name, wanted) }) {
				s.altered[name] = true
			}
		}
	}
}

func newSide(entries []*entry) *side {
	s := &side{
		entries: entries, made: map[string][]*id{}, removed: map[string][]*id{},
		madeKeys: map[key]*row{}, removedKeys: map[key]*row{},
	}
	findRuns(entries)
	for _, e := range entries {
		for _, r := range e.rows {
			if !r.table.Sequence {
				r.order, s.rows = len(s.rows), append(s.rows, r)
				s.noteKeys(r)
				s.noteIDs(r)
			}
		}
	}
	return s
}

func (s *side) noteKeys(r *row) {
	before, after := r.keysOf(r.Before), r.keysOf(r.After)
	for _, k := range r.keys {
		was, is := slices.Contains(before, k), slices.Contains(after, k)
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
		isKnown := func(value string) bool { return idIn(slices.Concat(s.made[value], s.removed[value]), c) != nil }
		if value, ok := r.valueOf(r.Before, i); ok && r.removes(i) && !isKnown(value) {
			s.removed[value] = append(s.removed[value], &id{c, value, r})
		}
		if value, ok := r.valueOf(r.After, i); ok && r.sets(i) && !isKnown(value) {
			s.made[value] = append(s.made[value], &id{c, value, r})
			s.widen(c, value)
		}
	}
}

func idIn(ids []*id, c *Column) *id {
	if i := slices.IndexFunc(ids, func(d *id) bool { return d.column == c }); i >= 0 {
		return ids[i]
	}
	return nil
}

func (s *side) widen(c *Column, value string) {
	n, err := strconv.ParseInt(value, 10, 64)
	if err != nil {
		return
	}
	if s.spanOf(c) == nil {
		s.spans = append(s.spans, &span{c, math.MaxInt64, math.MinInt64})
	}
	given := s.spanOf(c)
	given.first, given.last = min(given.first, n), max(given.last, n)
}

func (s *side) spanOf(c *Column) *span {
	if i := slices.IndexFunc(s.spans, func(given *span) bool { return given.column == c }); i >= 0 {
		return s.spans[i]
	}
	return nil
}

// parentKeys returns the keys of several columns to which the change makes the row refer.
func (r *row) parentKeys() (keys []key) {
	for _, ref := range r.table.compound {
		if value, complete := r.valueOf(r.After, ref.columns...); complete && slices.ContainsFunc(ref.columns, r.sets) {
			keys = append(keys, key{ref.parent, ref.key, value})
		}
	}
	return keys
}

func (s *Study) hasParentInRun(r *row) bool {
	for m := range r.mentions() {
		for _, d := range m.ids {
			inRun := d.row != r && d.row.entry.run == r.entry.run && d.column != m.column
			if inRun && s.evidence.belief(m.place, d.column) >= likely {
				return true
			}
		}
	}
	return false
}
