package indexadvice

import (
	"cmp"
	"slices"
	"strings"

	"github.com/galeratop/galeratop/model/ddl"
)

// selects returns the queries of a statement, each without its subqueries, in the order in which servers number them.
func (ts tokens) selects() []tokens {
	all, open, started := []tokens{nil}, []int{0}, ts.is(0, "update", "delete")
	for i, t := range ts {
		top := len(open) - 1
		switch {
		case ts.is(i, ")") && top > 0:
			open, top = open[:top], top-1
		case ts.is(i, "("):
			open = append(open, open[top])
		case !ts.is(i, "select"):
		case !started && (top == 0 || top == i):
			all[0], started = nil, true
		case ts.is(i-1, "union", "except", "intersect", "all", "distinct"): // its ORDER BY and LIMIT are those of the union
			all, open[top] = append(all, tokenize("union")), len(all)
		default:
			all, open[top] = append(all, nil), len(all)
		}
		all[open[top]] = append(all[open[top]], t)
	}
	return all
}

// tableRef is a table in a FROM clause.
type tableRef struct {
	name  ddl.Name // without a schema if it relies on the default
	alias string   // or whatever word follows
	outer bool     // it is the right side of a LEFT JOIN
}

func (r tableRef) isCalled(alias string) bool {
	return slices.Contains([]string{r.name.Table, r.alias}, strings.TrimRight(alias, " "))
}

func (r tableRef) in(schema string, tables []*Table) *Table {
	return tableNamed(tables, ddl.Name{Schema: cmp.Or(r.name.Schema, schema), Table: r.name.Table})
}

// tableRefs returns the tables of all queries in a statement.
func (ts tokens) tableRefs() (all []tableRef) {
	for _, query := range ts.selects() {
		from := query.after("from")
		if query.is(0, "update") {
			from = query[1:]
		}
		if using := from.find("using"); query.is(0, "delete") && using < len(from) && !from.is(using+1, "(") {
			from = from[using+1:]
		}
		all = append(all, from.before("where", "group", "order", "having", "limit", "set", "window", "returning").joined(false)...)
	}
	for i := range ts {
		if ts.isName(i) && ts.definesTable(i+1) {
			all = slices.DeleteFunc(all, func(r tableRef) bool { return r.name == ddl.Name{Table: ts[i].text} })
		}
	}
	return all
}

// joined reads a list of tables.
func (ts tokens) joined(outer bool) (all []tableRef) {
	for left := false; len(ts) > 0; ts = ts.after(",", "join", "straight_join") {
		item := ts.before(",", "join", "straight_join")
		for item.is(0, "low_priority", "ignore") {
			item = item[1:]
		}
		ref, end := item.columnAt(0)
		if item.is(end, "as") {
			end++
		}
		switch r := (tableRef{name: ddl.Name{Schema: ref.alias, Table: ref.name}, outer: outer || left}); {
		case item.is(0, "("):
			all = append(all, item[1:].before(")").joined(r.outer)...)
		case item.isName(end):
			r.alias = item[end].text
			all = append(all, r)
		case end > 0 && !item.is(end, "(") && !item.is(0, "dual"):
			all = append(all, r)
		}
		left = item.is(len(item)-1, "left", "outer")
	}
	return all
}

// joinsOuter reports whether a statement has a LEFT JOIN, or a negated subquery, which MySQL plans as one.
func (ts tokens) joinsOuter() bool {
	for i := range ts {
		if (ts.is(i, "left") && !ts.is(i+1, "(")) || (ts.is(i, "not") && ts.is(i+3, "select")) {
			return true
		}
	}
	return false
}

// TablesOf returns the tables that a statement reads.
func TablesOf(text, schema string) (names []ddl.Name) {
	for _, r := range tokenize(text).tableRefs() {
		if name := (ddl.Name{Schema: cmp.Or(r.name.Schema, schema), Table: r.name.Table}); !slices.Contains(names, name) {
			names = append(names, name)
		}
	}
	return names
}

// tableOf returns the table that a plan calls alias, or nil if it could be none or several.
func tableOf(ts tokens, alias, schema string, tables []*Table) (found *Table) {
	for _, r := range ts.tableRefs() {
		t := r.in(schema, tables)
		if t == nil || !r.isCalled(alias) {
			continue
		}
		if found != nil && found != t {
			return nil
		}
		found = t
	}
	return found
}
