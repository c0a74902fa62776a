package indexadvice

import (
	"slices"
	"strings"

	"github.com/galeratop/galeratop/internal/quote"
	"github.com/galeratop/galeratop/model/ddl"
)

// IsWrite reports whether a statement is an UPDATE or a DELETE. Servers plan those by other rules than a SELECT.
func IsWrite(text string) bool { return tokenize(text).is(0, "update", "delete") }

// Locks reports whether an unambiguous statement writes or locks rows, at any depth.
func Locks(text string) bool {
	ts := tokenize(text)
	for i := range ts {
		shares := ts.is(i, "share") && (ts.is(i-1, "for") || ts.is(i+1, "mode"))
		if shares || (ts.is(i, "update", "delete") && !ts.is(i-1, ".")) {
			return true
		}
	}
	return ts.is(0, "insert", "replace")
}

// SoleTable returns the table of an unambiguous UPDATE or DELETE in the syntax for one table, or the zero name. A
// DELETE with an alias or a hint does not count: servers may plan it as a join.
func SoleTable(text, schema string) (name ddl.Name, hasSubquery bool) {
	ts := tokenize(text)
	head := ts.before("set", "where", "order", "limit", "returning", ";")
	_, end := head.columnAt(2)
	deletes := head.is(0, "delete") && head.is(1, "from") && end == len(head)
	updates := head.is(0, "update") && !head.has(",", "join", "straight_join", "select")
	if tables := TablesOf(text, schema); len(tables) > 0 && len(head.tableRefs()) == 1 && (deletes || updates) {
		name = tables[0]
	}
	return name, ts.has("select", "table")
}

// Forced is how a write of one table is made to use an index.
type Forced struct {
	Index string   `json:"index"`
	Key   []string `json:"-"` // the table's primary key
}

// forced returns the hint that a write may need, or nil. A server chooses the index of a write by its WHERE alone, so
// any index on a searched column can win against one that also serves ORDER BY and LIMIT.
func (a *Analysis) forced(index string) *Forced {
	b := a.plan.blocks[0]
	if !a.text.is(0, "update", "delete") || len(a.plan.steps()) != 1 || b.sorted == nil || b.limit == 0 {
		return nil
	}
	s, out := b.sorted, &Forced{Index: index}
	competes := false
	for _, parts := range s.table.keys(nil) {
		served, _ := serve(parts, s.filters)
		competes = competes || len(served) > 0
	}
	for _, p := range s.table.Key() {
		out.Key = append(out.Key, quote.Name(p.Column))
	}
	if !competes || len(out.Key) == 0 {
		return nil
	}
	return out
}

// Rewritten returns a statement as the advice wants it.
func (a *Advice) Rewritten(text string) string {
	ts := tokenize(text)
	if a.Forced == nil || ts.find("order") == len(ts) {
		return text
	}
	hint := "FORCE INDEX (" + quote.Name(a.Forced.Index) + ") "
	if set := ts.find("set"); ts.is(0, "update") && set < len(ts) {
		return text[:ts[set].at] + hint + text[ts[set].at:]
	}
	from, rest := ts.find("from")+1, ts.find("where", "order")
	if from >= rest {
		return text
	}
	// A DELETE of one table takes no hint, and one with a join takes no LIMIT.
	table, key := text[ts[from].at:ts[rest].at], strings.Join(a.Forced.Key, ", ")
	search := "SELECT " + key + " FROM " + table + hint + strings.TrimRight(text[ts[rest].at:], "; \n")
	_, end := ts.columnAt(from)
	name := text[ts[from].at:ts[max(end-1, from)].end]
	return "DELETE " + name + " FROM " + name + " JOIN (" + search + ") AS chosen USING (" + key + ")"
}

// testedAgainstSubquery returns the table of a write that is read whole although a subquery could lead, or nil.
func (a *Analysis) testedAgainstSubquery() *step {
	steps := a.plan.blocks[0].steps
	asks := slices.ContainsFunc(a.text.after("where"), func(t token) bool { return strings.EqualFold(t.text, "select") })
	if !a.text.is(0, "update", "delete") || !asks || len(steps) != 1 || !steps[0].scans() {
		return nil
	}
	return steps[0]
}

// comparesWithSubquery reports whether a write to one table searches by the value of a subquery. A SELECT looks that
// value up in an index, where the write may read the whole table.
func comparesWithSubquery(text string) bool {
	where := tokenize(text).after("where")
	table, _ := SoleTable(text, "")
	for i := range where {
		if where.is(i, "select") && where.is(i-1, "(") && !where.is(i-2, "in", "exists", "from", "join") {
			return table.Table != ""
		}
	}
	return false
}
