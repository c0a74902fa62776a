package salvage

import (
	"bytes"
	"cmp"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"
	"unicode"

	"github.com/pelletier/go-toml/v2"

	"github.com/galeratop/galeratop/collector/writeset"
	"github.com/galeratop/galeratop/internal/humanize"
	"github.com/galeratop/galeratop/internal/lazy"
	"github.com/galeratop/galeratop/internal/lists"
	"github.com/galeratop/galeratop/internal/textfile"
)

// action is what a rule does. The values are the keys of the file.
type action string

const (
	renumber action = "renumber" // give the table's clashing rows new ids, and change them in these places
	refer    action = "refer"    // these places have keys of the table, which is not numbered by the server
	merge    action = "merge"    // a new row is the kept one that has the same values in these columns
	add      action = "add"      // apply changes of these columns as differences
	skip     action = "skip"     // restore nothing of these rows or columns
	ignore   action = "ignore"   // numbers in these columns are no ids
	separate action = "separate" // no guess ties these rows to others, or takes these columns for owners or counters
)

var ruleActions = []action{renumber, refer, merge, add, skip, ignore, separate}

// namesPlaces reports whether the entries of a rule are places in any table that have ids of its own.
func (a action) namesPlaces() bool { return a == renumber || a == refer }

// Rules are what a person has said about the application. Without any, nothing is restored other than it was.
type Rules []*rule

// rule is one key of the file.
type rule struct {
	action    action
	table     *Definition
	targets   []*Column // the ids that are renumbered: several for "a+b", whose ids cannot be told apart
	selectors []selector
}

// selector chooses values: COLUMN [as PATTERN] [where COLUMN=VALUE].
type selector struct {
	table   *Definition
	column  *Column // nil for *, the whole row
	pattern string
	where   *Column
	value   string // a * at its end stands for any rest
}

var selectorText = lazy.Regexp(`^(.+?)(?: as (.+?))?(?: where (.+?) ?= ?(.*))?$`)

// ParseRules checks each name against the tables. Its errors name the line or the key.
func (s *Reading) ParseRules(text []byte) (rules Rules, err error) {
	switch text, err = textfile.TOML(text); {
	case errors.Is(err, textfile.ErrNUL):
		return nil, fmt.Errorf("it %w; save it as UTF-8", err)
	case err != nil:
		return nil, fmt.Errorf("it %w", err)
	}
	var schemas map[string]map[action]map[string][]string
	err = toml.NewDecoder(bytes.NewReader(text)).Decode(&schemas)
	if bad, ok := errors.AsType[*toml.DecodeError](err); ok {
		line, _ := bad.Position()
		return nil, fmt.Errorf(`line %d: write RULE.TABLE = ["COLUMN", ...] below a [SCHEMA], in plain quotes, `+
			"and each RULE.TABLE only once", line)
	}
	if err != nil {
		return nil, err
	}
	for _, schema := range slices.Sorted(maps.Keys(schemas)) {
		for _, a := range slices.Sorted(maps.Keys(schemas[schema])) {
			for _, table := range slices.Sorted(maps.Keys(schemas[schema][a])) {
				r, err := s.parseRule(a, writeset.Name{Schema: schema, Table: table}, schemas[schema][a][table])
				if err != nil {
					return nil, fmt.Errorf("[%s] %s.%s: %w", schema, a, table, err)
				}
				rules = append(rules, r)
			}
		}
	}
	return rules, nil
}

func (s *Reading) parseRule(a action, name writeset.Name, texts []string) (*rule, error) {
	if !slices.Contains(ruleActions, a) {
		return nil, errors.New("there is no such rule: use renumber, refer, merge, add, skip, ignore or separate")
	}
	r, tables := &rule{action: a}, []string{name.Table}
	if a == renumber && s.tables[name] == nil {
		tables = strings.Split(name.Table, "+")
	}
	for _, name.Table = range tables {
		if r.table = s.tables[name]; r.table == nil {
			return nil, s.unknownTable(name)
		}
		if a == renumber {
			r.targets = append(r.targets, r.table.autoColumn())
		}
	}
	if slices.Contains(r.targets, nil) {
		return nil, errors.New("only an AUTO_INCREMENT column without a foreign key can be renumbered: " +
			"use refer, or remove the rule")
	}
	if a == refer {
		if len(r.table.identity()) != 1 {
			return nil, errors.New("its primary key must have one column")
		}
		r.targets = []*Column{r.table.Columns[r.table.identity()[0]]}
	}
	for _, text := range texts {
		chosen, err := s.parseSelector(r, strings.TrimSpace(text))
		if err != nil {
			return nil, fmt.Errorf("%q: %w", text, err)
		}
		r.selectors = append(r.selectors, chosen)
	}
	return r, nil
}

func (s *Reading) unknownTable(name writeset.Name) error {
	known := make([]string, len(s.Tables))
	for i, d := range s.Tables {
		known[i] = d.String()
	}
	if nearest := humanize.Nearest(name.String(), known); nearest != "" {
		return fmt.Errorf("there is no table %s; did you mean %s?", name, nearest)
	}
	return fmt.Errorf("there is no table %s among those whose definitions were read", name)
}

func (s *Reading) parseSelector(r *rule, text string) (chosen selector, err error) {
	parts := selectorText().FindStringSubmatch(text)
	if r.table.column(text) != nil || s.columnNamed(r.table.Schema, text) != nil {
		parts = []string{text, text, "", "", ""} // its name may have those words
	}
	if parts == nil {
		return chosen, errors.New("name a column")
	}
	chosen = selector{table: r.table, column: r.table.column(parts[1]), pattern: parts[2], value: parts[4]}
	if r.action.namesPlaces() {
		if chosen.column = s.columnNamed(r.table.Schema, parts[1]); chosen.column == nil {
			return chosen, errors.New("there is no such column: write TABLE.COLUMN")
		}
		chosen.table = chosen.column.table
	}
	chosen.where = chosen.table.column(parts[3])
	wholeRow := parts[1] == "*" && (r.action == skip || r.action == separate)
	switch {
	case chosen.column == nil && !wholeRow, chosen.where == nil && parts[3] != "":
		return chosen, errors.New(chosen.table.Table + " has no such column")
	case chosen.pattern != "" && strings.Count(chosen.pattern, idMark) != 1:
		return chosen, errors.New("write " + idMark + " once, where the number stands")
	case wholeRow:
		return chosen, nil
	}
	return chosen, r.action.check(chosen.column)
}

func (a action) check(c *Column) error {
	switch {
	case a == add && !c.mayCount():
		return errors.New("a key, a reference or a time cannot be added to")
	case a == merge && c.automatic():
		return errors.New("name the columns that say what a row is, not its id")
	case a == skip && c.inKey():
		return errors.New(`a key cannot be skipped: write "*" for the whole row`)
	}
	return nil
}

// columnNamed takes TABLE.COLUMN, or SCHEMA.TABLE.COLUMN.
func (s *Reading) columnNamed(schema, name string) *Column {
	for _, d := range s.Tables {
		full := name
		if d.Schema == schema && strings.HasPrefix(name, d.Table+".") {
			full = schema + "." + name
		}
		if rest, ok := strings.CutPrefix(full, d.Schema+"."+d.Table+"."); ok && d.column(rest) != nil {
			return d.column(rest)
		}
	}
	return nil
}

func (s *selector) hasRow(r *row) bool {
	if s.table != r.table || s.where == nil {
		return s.table == r.table
	}
	if r.last() == none {
		return false // asked of the table as a whole
	}
	value := *cmp.Or(s.where.shown(r.at(r.last(), s.where.index)), new(string))
	if start, open := strings.CutSuffix(s.value, "*"); open {
		return strings.HasPrefix(value, start)
	}
	return value == s.value
}

// hasMention takes a selector without a pattern for the whole value only.
func (s *selector) hasMention(r *row, m *mention) bool {
	if s.column != m.column || !s.hasRow(r) {
		return false
	}
	if s.pattern == "" || m.pattern == "" {
		return m.pattern == "" && (s.pattern == "" || s.pattern == idMark)
	}
	before, after, _ := strings.Cut(s.pattern, idMark)
	rest, found := strings.CutSuffix(m.text[:m.start], before)
	midWord := strings.TrimLeftFunc(before, unicode.IsLetter) != before &&
		strings.TrimRightFunc(rest, unicode.IsLetter) != rest
	return found && !midWord && strings.HasPrefix(m.text[m.end:], after)
}

// ruleIndex finds the rules for a row, whatever the number of tables.
type ruleIndex struct {
	entries    map[*Definition][]ruleEntry // by the table whose values they choose
	renumbered map[*Column]bool
}

// ruleEntry is one selector of a rule.
type ruleEntry struct {
	rule *rule
	selector
}

func (rules Rules) index() ruleIndex {
	index := ruleIndex{map[*Definition][]ruleEntry{}, map[*Column]bool{}}
	for _, r := range rules {
		index.add(r, r.selectors...)
	}
	return index
}

func (rules ruleIndex) add(r *rule, selectors ...selector) {
	for _, s := range selectors {
		rules.entries[s.table] = append(rules.entries[s.table], ruleEntry{r, s})
	}
	if r.action == renumber {
		for _, c := range r.targets {
			rules.renumbered[c] = true
		}
	}
}

// has reports whether a rule chooses a column of a row, or with nil the whole row.
func (rules ruleIndex) has(a action, r *row, c *Column) bool {
	return slices.ContainsFunc(rules.entries[r.table], func(e ruleEntry) bool {
		return e.column == c && e.rule.action == a && e.pattern == "" && e.hasRow(r)
	})
}

// targets returns the columns to which a foreign key or the rules say that a value refers; none if it is ignored. A key
// that is itself a reference is followed.
func (rules ruleIndex) targets(r *row, m *mention) (targets []*Column, said bool) {
	targets, said = rules.directTargets(r, m)
	for i := 0; i < len(targets); i++ {
		if targets[i].automatic() {
			continue
		}
		further, _ := rules.ofColumn(targets[i])
		for _, c := range further {
			targets = lists.AppendNew(targets, c)
		}
	}
	return targets, said
}

// ofColumn is directTargets for all values of a column.
func (rules ruleIndex) ofColumn(c *Column) (targets []*Column, said bool) {
	return rules.directTargets(&row{table: c.table}, &mention{place: place{column: c}})
}

func (rules ruleIndex) directTargets(r *row, m *mention) (targets []*Column, said bool) {
	switch {
	case m.column.declared && m.pattern == "":
		return []*Column{m.column.parent}, true
	case m.column.automatic():
		return []*Column{m.column}, true
	}
	for _, e := range rules.entries[r.table] {
		if e.rule.action.namesPlaces() && e.hasMention(r, m) {
			targets = append(targets, e.rule.targets...)
		}
	}
	return targets, targets != nil || rules.excuses(r, m)
}

// excuses reports whether a rule says that a value is no id.
func (rules ruleIndex) excuses(r *row, m *mention) bool {
	return slices.ContainsFunc(rules.entries[r.table], func(e ruleEntry) bool {
		if e.column != m.column || (e.rule.action != add && e.rule.action != ignore) {
			return false
		}
		return (e.pattern == "" && e.hasRow(r)) || e.hasMention(r, m)
	})
}

// unmatched returns the entries with a condition or a pattern that no lost row meets, as they stand in the file.
func (p *Plan) unmatched() (texts []string) {
	var rows lists.Groups[*Definition, *row]
	for _, r := range p.lost.rows {
		rows.Add(r.table, r)
	}
	for _, rule := range p.ruleList {
		for _, s := range rule.selectors {
			if (s.where != nil || s.pattern != "") && !slices.ContainsFunc(rows.Of[s.table], s.matches) {
				texts = append(texts, rule.key()+" = "+rule.entry(s))
			}
		}
	}
	return texts
}

func (s *selector) matches(r *row) (found bool) {
	if s.pattern == "" {
		return s.hasRow(r)
	}
	r.eachMention(r.last(), func(m mention) { found = found || s.hasMention(r, &m) })
	return found
}
