package salvage

import (
	"slices"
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

// NewStudy decodes both sides, and finds out what refers to what.
func NewStudy(saved *Saved) *Study {
	s := &Study{Reading: NewReading(saved), altered: map[writeset.Name]bool{}, evidence: evidence{}}
	for _, t := range slices.Concat(s.Kept.Transactions, s.Lost.Transactions) {
		s.noteStatements(t)
	}
	for _, d := range s.Tables {
		for _, c := range d.Columns {
			c.slot = 0 // an earlier study may have given it one
		}
	}
	numbers := &keyNumbers{byValue: map[tableKey]map[string]key{}}
	s.lost = s.newDecoder().side(s.Lost.Transactions, numbers)
	s.kept = s.newDecoder().side(s.Kept.Transactions, numbers)
	s.lost.other, s.kept.other, s.lost.isLost = s.kept, s.lost, true
	numbers.forgetValues(s.Tables)
	s.lost.noteChanges()
	s.kept.noteChanges()
	s.evidence.collect(s.lost, newAndRemoved)
	s.evidence.collect(s.kept, onlyRemoved) // its other references decide nothing
	for _, d := range s.lost.made.all {
		d.taken = s.kept.made.find(d.column, d.value) != nil
	}
	s.kept.made = idSet{} // nothing more is asked of them, and a plan needs the memory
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
	if !slices.ContainsFunc(s.lost.rows, func(r *row) bool { return r.After == none }) {
		return
	}
	referred, lives := perKey[bool](s.lost), map[key][]*row{}
	for _, r := range s.lost.rows {
		for _, k := range r.referredKeys() {
			referred[k] = true
		}
	}
	s.passing = map[*row]*row{}
	for _, r := range s.lost.rows {
		plain := len(r.table.Triggers) == 0 && !r.table.DeleteCascades
		if !plain || !s.lost.hasMade(r) || slices.ContainsFunc(r.keys(), func(k key) bool { return referred[k] }) {
			continue
		}
		k := r.keys()[0]
		lives[k] = append(lives[k], r)
		life := lives[k]
		if r.After != none {
			continue
		}
		delete(lives, k)
		otherKeys := func(o *row) bool { return !slices.Equal(o.keys(), r.keys()) }
		if life[0].Before == none && !slices.ContainsFunc(life, otherKeys) {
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
		if m.column.automatic() {
			continue
		}
		for d := range m.ids {
			if d.column != m.column {
				keys = append(keys, d.row.keys()...)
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

func (s *Study) hasParentInRun(r *row) bool {
	for m := range r.mentions() {
		for _, c := range s.evidence.parentsOf(m.place) {
			d := m.idIn(c)
			if d == nil || d.row == r || c == m.column {
				continue
			}
			if d.row.entry.run == r.entry.run {
				return true
			}
		}
	}
	return false
}
