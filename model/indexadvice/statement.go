package indexadvice

import (
	"regexp"
	"slices"
	"strconv"
	"strings"
)

var lastOn = regexp.MustCompile(`(?i)\bON\s+$`) // of ON DUPLICATE KEY

// AsSelect returns a SELECT that searches the rows which a write or a locking read searches: servers lock rows while
// they plan those. Any other statement is returned as it is.
func AsSelect(text string) string {
	ts := tokenize(text)
	offset := func(i int) int {
		if i >= len(ts) {
			return len(text)
		}
		return ts[i].at
	}
	switch lock := ts.find("for", "lock"); {
	case ts.is(0, "delete") && ts.find("from") < ts.find("returning"):
		from := ts.find("from")
		if using := ts.before("returning").find("using"); ts.is(using, "using") && !ts.is(using+1, "(") {
			from = using
		}
		return "SELECT * FROM" + text[ts[from].end:offset(ts.find("returning"))]
	case ts.is(0, "update") && ts.find("set") < ts.find("where", "order", "limit"):
		first, set, rest, items := 1, ts.find("set"), ts.find("where", "order", "limit"), []string{"*"}
		for ts.is(first, "low_priority", "ignore") {
			first++
		}
		for _, assignment := range ts[:rest].after("set").before(";").split(",") {
			if assignment.has("select") { // it reads as a comparison, and its subquery may be what is slow
				items = append(items, text[assignment[0].at:assignment[len(assignment)-1].end])
			}
		}
		return "SELECT " + strings.Join(items, ",") + " FROM " + text[offset(first):offset(set)] + " " + text[offset(rest):]
	case ts.is(0, "insert", "replace") && ts.find("select") < ts.find("duplicate", "returning"):
		search := text[offset(ts.find("select")):offset(ts.find("duplicate", "returning"))]
		return lastOn.ReplaceAllString(search, "")
	case ts.is(0, "select", "with") && ts.is(lock+1, "update", "share", "in"):
		return text[:offset(lock)]
	}
	return text
}

// shape is what plans do not tell about a query.
type shape struct {
	order   tokens  // of ORDER BY; MySQL's plans have no sort key
	limit   float64 // rows after which it may stop, with the offset; 0 if it needs all
	offset  float64
	extreme bool // MIN or MAX, which stops early only with an index
}

// conditionsOn returns the conditions of a query's ON and WHERE that name a table.
func (ts tokens) conditionsOn(alias string) (all []tokens) {
	for ts = ts.after("on", "where"); len(ts) > 0; ts = ts.after("on", "where") {
		all = append(all, conjuncts(ts.before("left", "right", "inner", "join", "where", "group", "order", "limit"))...)
	}
	return slices.DeleteFunc(all, func(c tokens) bool {
		return c.has("is") || !slices.ContainsFunc(c.columns(), func(ref columnRef) bool { return ref.alias == alias })
	})
}

// items returns the select list.
func (ts tokens) items() []tokens {
	list := ts.after("select").before("from")
	for list.is(0, "distinct", "sql_calc_found_rows", "sql_no_cache") {
		list = list[1:]
	}
	return list.split(",")
}

// groupKeys returns what a query groups by.
func (ts tokens) groupKeys() []tokens {
	if ts.is(ts.find("select")+1, "distinct") {
		return ts.items()
	}
	if items := ts.items(); len(items) == 1 && items[0].is(0, "count") && items[0].is(2, "distinct") && !ts.has("group") {
		return items[0][3:].before(")").split(",")
	}
	return ts.after("group").after("by").before("having", "order", "limit", "with", ";").split(",")
}

// extremes returns the argument of MIN and MAX. ok is false if a query needs more of a group than its first and last row.
func (ts tokens) extremes() (argument []tokens, ok bool) {
	for _, item := range ts.items() {
		switch inner := item[min(2, len(item)):].before(")"); {
		case item.is(0, "min", "max") && (argument == nil || argument[0].column() == inner.column()):
			argument = []tokens{inner}
		case item.is(0, "count") && inner.is(0, "distinct") && len(ts.items()) == 1 && !ts.has("group"):
		case item.has("(", "*"):
			return nil, false
		}
	}
	return argument, !ts.after("having").has("(")
}

func shapeOf(ts tokens) shape {
	items := ts.after("select").before("from")
	if ts.find("union", "except", "intersect", "group", "having", "distinct", "sql_calc_found_rows") < len(ts) || items.has("over") {
		return shape{}
	}
	if only := items.before("as"); only.is(0, "min", "max") && only.is(1, "(") && !items.has(",") {
		return shape{order: only[2:].before(")"), limit: 1, extreme: true}
	}
	if items.has("count", "sum", "avg", "min", "max", "group_concat", "json_arrayagg", "std", "stddev", "variance") {
		return shape{}
	}
	out := shape{order: ts.after("order").after("by").before("limit", "for", ";")}
	limit := ts.after("limit")
	out.limit = limit.number(0)
	switch {
	case limit.is(1, ","):
		out.limit, out.offset = out.limit+limit.number(2), out.limit
	case limit.is(1, "offset"):
		out.limit, out.offset = out.limit+limit.number(2), limit.number(2)
	}
	return out
}

// number returns the value of token i, or 0.
func (ts tokens) number(i int) float64 {
	if i >= len(ts) || ts[i].kind != number {
		return 0
	}
	n, _ := strconv.ParseFloat(ts[i].text, 64)
	return min(n, mostRows)
}

// definesAlias reports whether the select list gives this name to an expression. ORDER BY then means that one.
func (ts tokens) definesAlias(name string) bool {
	return slices.ContainsFunc(ts.items(), func(item tokens) bool {
		return len(item) > 1 && strings.EqualFold(item[len(item)-1].text, name) && item.before("as").column().name != name
	})
}

// hintInComment finds the optimizer hints that choose indexes, such as NO_INDEX and JOIN_INDEX.
var hintInComment = regexp.MustCompile(`(?i)/\*\+[^*]*INDEX\s*\(`)

func (ts tokens) hasIndexHint() bool {
	for i := range ts {
		if ts.is(i, "use", "force", "ignore") && ts.is(i+1, "index", "key") {
			return true
		}
	}
	return false
}
