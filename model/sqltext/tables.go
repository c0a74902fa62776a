package sqltext

import (
	"slices"
	"strings"

	"github.com/galeratop/galeratop/internal/sqlscan"
)

// Table is a table as a statement names it. Schema is "" if it relies on the connection's.
type Table struct{ Schema, Name string }

// Tables returns the tables that a statement names, each once. Some may be missing if it is truncated. It reads the
// masked statement, so that no literal, comment or account can pass for a table.
func Tables(sql string) []Table {
	limit := DigestLimit
	if len(sql) > DigestLimit+len(ellipsis) { // it was read in full
		limit = wholeLimit
	}
	text, cut := truncateAt(sqlscan.Bare(sql), limit)
	r := tableReader{words: tableWords(MaskLiterals(text)), levels: []tableLevel{{}}}
	if cut { // so may its last name be
		r.words = r.words[:max(0, len(r.words)-1)]
	}
	if r.is(0, "grant", "revoke", "show", "explain") {
		return nil
	}
	for ; r.at < len(r.words); r.at++ {
		r.step()
	}
	return slices.DeleteFunc(r.found, func(t Table) bool { return t.Schema == "" && slices.Contains(r.derived, t.Name) })
}

// tableWord is a name, a keyword or one other character.
type tableWord struct {
	text         string
	name, quoted bool
}

func tableWords(masked string) (out []tableWord) {
	for t := range withEscapes.Tokens(masked) {
		if !t.Blank() {
			out = append(out, tableWord{withEscapes.Value(t), t.Kind != sqlscan.Symbol, t.Kind == sqlscan.Name})
		}
	}
	return out
}

// tableLevel is the state within one pair of parentheses.
type tableLevel struct {
	query  bool // FROM begins a list of tables, unlike in EXTRACT(YEAR FROM d)
	list   bool // a comma is followed by a table
	expect bool // the next name is a table
}

type tableReader struct {
	words   []tableWord
	at      int
	levels  []tableLevel
	found   []Table
	derived []string // the names that WITH defines
}

// is reports whether word i is one of the keywords or characters.
func (r *tableReader) is(i int, keywords ...string) bool {
	if i < 0 || i >= len(r.words) || r.words[i].quoted {
		return false
	}
	return slices.ContainsFunc(keywords, func(k string) bool { return strings.EqualFold(k, r.words[i].text) })
}

func (r *tableReader) step() {
	level, i := &r.levels[len(r.levels)-1], r.at
	switch {
	case r.is(i, "("):
		inner := tableLevel{list: level.expect, expect: level.expect}
		level.expect = false
		r.levels = append(r.levels, inner)
	case r.is(i, ")"):
		r.levels = r.levels[:max(1, len(r.levels)-1)]
	case r.is(i, ","):
		level.expect = level.list
	case r.is(i-1, ".", "@") || r.keyword(level):
	case level.expect:
		level.expect = false
		r.table(level)
	case r.is(i+1, "as") && r.is(i+2, "("):
		r.derived = append(r.derived, r.words[i].text)
	}
}

// keyword follows the words that begin and end lists of tables, and reports whether it was one.
func (r *tableReader) keyword(level *tableLevel) bool {
	i := r.at
	switch {
	case r.is(i, "select", "delete"):
		*level = tableLevel{query: true}
	case r.is(i, "from"):
		level.list, level.expect = level.query, level.query
	case r.is(i, "join", "straight_join"):
		level.expect = level.list && !r.is(i-1, "for")
	case r.is(i, "update") && !r.is(i-1, "for", "key", "on", "before", "after"), r.is(i, "table", "tables"):
		level.list, level.expect = !r.is(0, "alter", "create", "load"), true
	case i == 0 && r.is(i, "insert", "replace", "truncate"), r.namesTarget():
		level.expect = true
	case r.is(i, "where", "set", "group", "order", "having", "limit", "values", "update", "with"):
		if !r.is(i-1, "for") { // as in an index hint
			level.list, level.expect = false, false
		}
	default:
		return r.is(i, "into", "ignore", "low_priority", "high_priority", "delayed", "if", "not", "exists", "lateral")
	}
	return true
}

// namesTarget reports whether the word precedes the table of an index or a trigger, or a table's new name.
func (r *tableReader) namesTarget() bool {
	i := r.at
	switch {
	case r.is(i, "to", "as"):
		return r.is(0, "rename") || r.is(i-1, "rename")
	case r.is(i, "rename"):
		return r.is(0, "alter") && !r.is(i+1, "column", "index", "key")
	case !r.is(i, "on") || !r.is(0, "create", "drop") || len(r.found) > 0:
		return false
	}
	return slices.ContainsFunc(r.words[:i], func(w tableWord) bool {
		return !w.quoted && (strings.EqualFold(w.text, "index") || strings.EqualFold(w.text, "trigger"))
	})
}

// table takes the name at the current word, unless it is a function.
func (r *tableReader) table(level *tableLevel) {
	t := Table{Name: r.words[r.at].text}
	if r.is(r.at+1, ".") {
		if r.at += 2; r.at >= len(r.words) {
			return
		}
		t = Table{t.Name, r.words[r.at].text}
	}
	function := level.query && r.is(r.at+1, "(")
	if r.words[r.at].name && !function && !r.is(r.at, "dual") && !slices.Contains(r.found, t) {
		r.found = append(r.found, t)
	}
}
