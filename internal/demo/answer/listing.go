package answer

import (
	"encoding/hex"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"github.com/galeratop/galeratop/internal/demo/group"
	"github.com/galeratop/galeratop/internal/demo/protocol"
)

// listing is a parsed SELECT or SHOW. Only what galeratop needs is supported: an expression is looked up by its alias,
// WHERE takes simple terms, and each table has one fixed order, the one the collector asks for.
type listing struct {
	err   error
	data  bool // a node that is not ready refuses to read the table
	table *table
	items []column
	names [][]byte        // column definitions of the items
	terms [][]term        // alternatives, each of terms that must all hold
	first map[string]bool // IDs of threads that sort first
	limit int
	kept  []any // cached rows of a fixed table
}

// clause cuts a statement at a keyword.
func clause(sql, word string) (before, after string) {
	before, after, _ = strings.Cut(sql, " "+word+" ")
	return before, after
}

// joinedQuery is a last join that only adds columns, which the tables here have themselves.
var joinedQuery = regexp.MustCompile(` LEFT JOIN \((?:SELECT|WITH) .*\) \w+ USING \([^()]*\)$`)

// firstTable returns the name by which a FROM clause is looked up, and whether that table holds data.
func firstTable(f *group.Profile, from string) (name string, data bool) {
	from, _, _ = strings.Cut(from, " ")
	if from == "performance_schema.processlist" && f.PXCBefore(80035) { // PXC-4179
		return clientsOnly, false
	}
	schema, name, _ := strings.Cut(from, ".")
	if f.PXCBefore(80000) && from == "" { // a node that is not ready refuses even this
		return "", true
	}
	if f.PXCBefore(80000) && strings.EqualFold(name, "INNODB_TABLES") { // it has INNODB_SYS_TABLES
		return from, false
	}
	return name, name != "" && !strings.HasSuffix(schema, "_schema")
}

// parse parses a statement. Errors are kept in the listing and returned when it runs.
func parse(f *group.Profile, sql string) *listing {
	l := &listing{limit: 1 << 30}
	rest, limit := clause(joinedQuery.ReplaceAllString(strings.Join(strings.Fields(sql), " "), ""), "LIMIT")
	if limit != "" {
		l.limit, l.err = strconv.Atoi(limit)
	}
	rest, order := clause(rest, "ORDER BY")
	rest, where := clause(rest, "WHERE")
	list, from := clause(strings.TrimPrefix(rest, "SELECT "), "FROM")
	if strings.HasPrefix(rest, "SHOW ") {
		from, list = clause(strings.Replace(rest, " GLOBAL ", " ", 1), "LIKE")
		if list != "" && from == "SHOW OPEN TABLES" {
			where = "Table LIKE " + list
		} else if list != "" {
			where = "Variable_name LIKE " + list
		}
		list = ""
	}
	if name, is := strings.CutPrefix(from, "SHOW CREATE TABLE "); is {
		schema, name, _ := strings.Cut(strings.ReplaceAll(name, "`", ""), ".")
		from, list, where = "SHOW CREATE TABLE", "TABLE_NAME, Create Table", "TABLE_SCHEMA = '"+schema+"' AND TABLE_NAME = '"+name+"'"
	}
	if !strings.HasPrefix(from, "SHOW ") {
		from, l.data = firstTable(f, from)
	}
	if m := summaryName.FindStringSubmatch(list); m != nil { // its rows come filtered and grouped
		from, where = from+" "+m[1], ""
	}
	if l.table = tables[strings.ToLower(from)]; l.table == nil {
		l.err = protocol.Errorf(protocol.ErrNoTable, "Table '%s' doesn't exist", from)
		return l
	}
	l.parseWhere(where)
	if _, ids, ok := strings.Cut(order, "WHEN ID IN ("); ok && l.table.column("ID") != nil {
		ids, _, _ = strings.Cut(ids, ")")
		l.first = literalSet(ids)
	}
	if list == "" {
		l.items = l.table.columns
	}
	for _, text := range splitList(list) {
		l.items = append(l.items, l.item(f, text))
	}
	for _, c := range l.items {
		l.names = append(l.names, protocol.Column(c.name))
	}
	return l
}

// splitList splits at commas outside parentheses and string literals.
func splitList(list string) (out []string) {
	depth, start, quoted := 0, 0, false
	for i := range len(list) {
		switch c := list[i]; {
		case c == '\'':
			quoted = !quoted
		case quoted:
		case c == '(':
			depth++
		case c == ')':
			depth--
		case c == ',' && depth == 0:
			out, start = append(out, strings.TrimSpace(list[start:i])), i+1
		}
	}
	if list == "" {
		return nil
	}
	return append(out, strings.TrimSpace(list[start:]))
}

var (
	summaryName = regexp.MustCompile(` AS (by_\w+|who),`)
	plainName   = regexp.MustCompile(`^(?:\w+\.)?(\w+)$`)
	literal     = regexp.MustCompile(`^(?:'([^']*)'|(\d+)|NULL)$`)
)

// item resolves an item of the select list: a variable, a literal, a column, or an expression known by its alias.
func (l *listing) item(f *group.Profile, text string) column {
	expression, name := text, text
	if before, alias, ok := strings.CutLast(text, " AS "); ok { // a CAST has one of its own
		expression, name = before, alias
	}
	if m := plainName.FindStringSubmatch(expression); m != nil && name == expression {
		expression, name = m[1], m[1]
	}
	if variable, ok := strings.CutPrefix(expression, "@@"); ok {
		bare, own := strings.CutPrefix(strings.ToLower(variable), "session.")
		v := f.Variable(strings.TrimPrefix(bare, "global."))
		if v == nil {
			l.err = protocol.Errorf(protocol.ErrNoVariable, "Unknown system variable '%s'", variable)
			return column{}
		}
		return column{name, func(s *Session, _ any) value {
			if set, ok := s.variables[v.Name]; ok && own {
				return textValue(set)
			}
			return textValue(v.Value(s.Node))
		}}
	}
	if m := literal.FindStringSubmatch(expression); m != nil {
		return column{name, func(*Session, any) value { return value{m[1] + m[2], m[0] != "NULL"} }}
	}
	c := l.table.column(expression)
	if c == nil {
		c = l.table.column(name)
	}
	switch {
	case c != nil:
		return column{name, c.get}
	case !plainName.MatchString(expression):
		l.err = unsupported(text)
	default:
		l.err = protocol.Errorf(protocol.ErrBadColumn, "Unknown column '%s' in 'field list'", name)
	}
	return column{}
}

// term is a condition on one column.
type term struct {
	of     func(*Session, any) value
	like   *regexp.Regexp
	values map[string]bool
	own    bool // compares with CONNECTION_ID()
	any    bool // IS NOT NULL
	not    bool
	moves  bool // on a value that changes, even in a fixed table
}

var termForm = regexp.MustCompile(`^(?:\w+\.)?(\w+) (=|<>|IN|NOT IN|LIKE) (.+)$`)

func (l *listing) parseWhere(where string) {
	if where == "" {
		return
	}
	for alternative := range strings.SplitSeq(where, " OR ") {
		var all []term
		for text := range strings.SplitSeq(alternative, " AND ") {
			if strings.HasSuffix(text, "CURRENT_USER(), '@', '''@'''), '''')") { // there is only one account
				continue
			}
			all = append(all, l.parseTerm(text))
		}
		l.terms = append(l.terms, all)
	}
}

func (l *listing) parseTerm(text string) term {
	name, known := strings.CutSuffix(text, " IS NOT NULL")
	name = name[strings.IndexByte(name, '.')+1:] // without the alias of its table
	if c := l.table.column(name); known && c != nil {
		return term{of: c.get, any: true}
	}
	m := termForm.FindStringSubmatch(text)
	if m == nil {
		l.err = unsupported(text)
		return term{}
	}
	c := l.table.column(m[1])
	if c == nil {
		l.err = protocol.Errorf(protocol.ErrBadColumn, "Unknown column '%s' in 'where clause'", m[1])
		return term{}
	}
	t := term{of: c.get, not: m[2] == "<>" || m[2] == "NOT IN", own: m[3] == "CONNECTION_ID()", moves: m[1] == "Value"}
	if m[2] == "LIKE" {
		pattern := strings.NewReplacer("%", ".*", `\\_`, "_").Replace(regexp.QuoteMeta(strings.Trim(m[3], "'")))
		t.like = regexp.MustCompile("^(?i:" + pattern + ")$")
	} else {
		t.values = literalSet(m[3])
	}
	return t
}

// literalSet returns the literals of a list in lower case, since the collations are case-insensitive.
func literalSet(list string) map[string]bool {
	out := make(map[string]bool)
	for text := range strings.SplitSeq(strings.Trim(list, "()"), ",") {
		text, coded := strings.CutPrefix(strings.Trim(text, " "), "_utf8mb4 x")
		if text = strings.Trim(text, "'"); coded {
			plain, _ := hex.DecodeString(text)
			text = string(plain)
		}
		out[strings.ToLower(text)] = true
	}
	return out
}

func (t *term) matches(s *Session, row any, own string) bool {
	got := t.of(s, row)
	v := got.s
	switch {
	case t.any:
		return got.known
	case t.like != nil:
		return t.like.MatchString(v)
	case t.own:
		return v == own != t.not
	}
	return t.values[strings.ToLower(v)] != t.not
}

// rows returns the rows that match the terms.
func (l *listing) rows(s *Session) []any {
	if !l.table.fixed {
		return l.filter(s, l.table.rows(s), true)
	}
	if l.kept == nil {
		l.kept = l.filter(s, l.table.rows(s), false)
	}
	moves := func(all []term) bool { return slices.ContainsFunc(all, func(t term) bool { return t.moves }) }
	if slices.ContainsFunc(l.terms, moves) {
		return l.filter(s, slices.Clone(l.kept), true)
	}
	return l.kept
}

// filter drops the rows that match no alternative. Unless now is true, terms on values that change count as true.
func (l *listing) filter(s *Session, rows []any, now bool) []any {
	if len(l.terms) == 0 {
		return rows
	}
	own := intValue(s.ID).s
	return slices.DeleteFunc(rows, func(row any) bool {
		fails := func(t term) bool { return (now || !t.moves) && !t.matches(s, row, own) }
		return !slices.ContainsFunc(l.terms, func(all []term) bool { return !slices.ContainsFunc(all, fails) })
	})
}

type sortKey struct {
	at  float64
	seq int
	row any
}

func (p sortKey) compare(q sortKey) int {
	switch {
	case p.at < q.at:
		return -1
	case p.at > q.at:
		return 1
	}
	return p.seq - q.seq
}

// sorted returns the first l.limit rows in the table's order.
func (l *listing) sorted(s *Session, rows []any) []any {
	var best []sortKey
	id := l.table.column("ID")
	for i, row := range rows {
		p := sortKey{l.table.order(row), i, row}
		if l.first != nil && l.first[id.get(s, row).s] {
			p.at -= 10 * rank
		}
		if len(best) == l.limit && p.compare(best[l.limit-1]) > 0 {
			continue
		}
		at, _ := slices.BinarySearchFunc(best, p, sortKey.compare)
		best = slices.Insert(best[:min(len(best), l.limit-1)], at, p)
	}
	for i := range best {
		rows[i] = best[i].row
	}
	return rows[:len(best)]
}

func (l *listing) answer(s *Session) (*protocol.Result, error) {
	switch {
	case l.data && !s.Node.ServesData(s.dirtyReads):
		return nil, notReady()
	case l.err != nil:
		return nil, l.err
	}
	rows := l.rows(s)
	if l.table.order != nil && l.limit > 0 {
		rows = l.sorted(s, rows)
	}
	return s.encode(l.names, l.items, rows[:min(len(rows), l.limit)]), nil
}

// encode builds a text-protocol result set.
func (s *Session) encode(names [][]byte, items []column, rows []any) *protocol.Result {
	r := &protocol.Result{Columns: names, Rows: make([][]byte, len(rows))}
	data := make([]byte, 0, 16*len(items)*len(rows))
	for i, row := range rows {
		start := len(data)
		for _, c := range items {
			if v := c.get(s, row); v.known {
				data = protocol.AppendText(data, v.s)
			} else {
				data = append(data, protocol.Null)
			}
		}
		r.Rows[i] = data[start:len(data):len(data)]
	}
	return r
}
