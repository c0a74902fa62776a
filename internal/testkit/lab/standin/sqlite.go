package standin

import (
	"cmp"
	"fmt"
	"maps"
	"regexp"
	"slices"
	"strconv"
	"strings"
)

// Row is a row of a table. A missing value is NULL.
type Row map[string]string

func (r Row) num(column string) int { return number(r[column]) }

// number reads the digits that a text begins with, as SQLite's CAST does.
func number(text string) int {
	n, _ := strconv.Atoi(text[:len(text)-len(strings.TrimLeft(text, "0123456789"))])
	return n
}

type table struct {
	columns []string
	rows    []Row
}

// statement reads a small part of SQLite's dialect: queries and changes of one table. Whatever else it meets is an error.
type statement struct {
	tokens  []string
	columns []string // that were named
	newest  string   // the column in MAX()
	err     error
}

var token = regexp.MustCompile(`'(?:[^']|'')*'|[\w.]+|\|\||<>|\S`)

func newStatement(sql string) *statement { return &statement{tokens: token.FindAllString(sql, -1)} }

func (s *statement) next() string {
	if len(s.tokens) == 0 {
		s.fail("incomplete input")
		return ""
	}
	first := s.tokens[0]
	s.tokens = s.tokens[1:]
	return first
}

func (s *statement) fail(format string, args ...any) {
	s.err = cmp.Or(s.err, fmt.Errorf(format, args...))
}

func (s *statement) accept(word string) bool {
	found := len(s.tokens) > 0 && strings.EqualFold(s.tokens[0], word)
	if found {
		s.next()
	}
	return found
}

func (s *statement) expect(words ...string) {
	for _, word := range words {
		if !s.accept(word) {
			s.fail("near %q: syntax error", s.next())
		}
	}
}

// expression gives "1" for true and "" for false.
type expression func(Row) string

func truth(holds bool) string {
	if holds {
		return "1"
	}
	return ""
}

func (s *statement) list() []expression {
	list := []expression{s.value()}
	for s.accept(",") {
		list = append(list, s.value())
	}
	return list
}

func (s *statement) value() expression {
	left := s.term()
	switch {
	case s.accept("||"):
		right := s.value()
		return func(r Row) string { return left(r) + right(r) }
	case s.accept("+"):
		right := s.value()
		return func(r Row) string { return strconv.Itoa(number(left(r)) + number(right(r))) }
	}
	return left
}

func (s *statement) term() expression {
	word := s.next()
	switch _, err := strconv.Atoi(word); {
	case err == nil:
		return func(Row) string { return word }
	case len(word) > 1 && word[0] == '\'':
		return func(Row) string { return strings.ReplaceAll(word[1:len(word)-1], "''", "'") }
	case s.accept("("):
		return s.call(strings.ToUpper(word))
	}
	s.columns = append(s.columns, word)
	return func(r Row) string { return r[word] }
}

func (s *statement) call(function string) expression {
	defer s.expect(")")
	switch args := s.list(); fmt.Sprint(function, len(args)) {
	case "UPPER1":
		return func(r Row) string { return strings.ToUpper(args[0](r)) }
	case "MAX1":
		s.newest = s.columns[len(s.columns)-1]
		return args[0]
	case "CAST1":
		s.expect("AS", "INTEGER")
		return func(r Row) string { return strconv.Itoa(number(args[0](r))) }
	case "INSTR2":
		return func(r Row) string { return strconv.Itoa(strings.Index(args[0](r), args[1](r)) + 1) }
	case "SUBSTR2":
		return func(r Row) string { return args[0](r)[min(number(args[1](r))-1, len(args[0](r))):] }
	case "SUBSTR3": // from the first character
		return func(r Row) string { return args[0](r)[:min(number(args[2](r)), len(args[0](r)))] }
	}
	s.fail("no such function: %s", function)
	return nil
}

func (s *statement) comparison() expression {
	left := s.value()
	if s.accept("IN") {
		s.expect("(")
		defer s.expect(")")
		list := s.list()
		return func(r Row) string {
			return truth(slices.ContainsFunc(list, func(e expression) bool { return e(r) == left(r) }))
		}
	}
	operator, right := s.next(), s.value()
	holds := map[string]func(a, b string) bool{
		"=":    func(a, b string) bool { return a == b },
		"<>":   func(a, b string) bool { return a != b },
		">":    func(a, b string) bool { return number(a) > number(b) },
		"LIKE": func(a, b string) bool { return strings.HasPrefix(a, strings.TrimSuffix(b, "%")) },
	}[operator]
	if holds == nil {
		s.fail("near %q: syntax error", operator)
	}
	return func(r Row) string { return truth(holds(left(r), right(r))) }
}

// either reads comparisons that are joined by OR, which here binds closer than AND: no statement has both.
func (s *statement) either() expression {
	left := s.comparison()
	if !s.accept("OR") {
		return left
	}
	right := s.either()
	return func(r Row) string { return cmp.Or(left(r), right(r)) }
}

// where reads an optional WHERE, and returns what tells the rows that it leaves out.
func (s *statement) where() func(Row) bool {
	var all []expression
	for more := s.accept("WHERE"); more; more = s.accept("AND") {
		all = append(all, s.either())
	}
	return func(r Row) bool { return slices.ContainsFunc(all, func(e expression) bool { return e(r) == "" }) }
}

// finish checks that the whole statement was understood, and that the table has its columns.
func (s *statement) finish(name string, find func(string) *table) *table {
	if len(s.tokens) > 0 {
		s.fail("near %q: syntax error", s.tokens[0])
	}
	t := find(name)
	if t == nil {
		s.fail("no such table: %s", name)
		return nil
	}
	for _, column := range s.columns {
		if !slices.Contains(t.columns, column) {
			s.fail("no such column: %s", column)
		}
	}
	return t
}

// query runs what follows SELECT.
func (s *statement) query(find func(string) *table) (columns int, result [][]string) {
	distinct, selected := s.accept("DISTINCT"), s.list()
	s.expect("FROM")
	name, leftOut := s.next(), s.where()
	var group []expression
	if s.accept("GROUP") {
		s.expect("BY")
		group = s.list()
	}
	if distinct {
		group = selected
	}
	t := s.finish(name, find)
	if s.err != nil {
		return 0, nil
	}
	rows := slices.DeleteFunc(slices.Clone(t.rows), leftOut)
	slices.SortStableFunc(rows, func(a, b Row) int { return b.num(s.newest) - a.num(s.newest) })
	seen := map[string]bool{}
	for _, row := range rows {
		if key := fmt.Sprintf("%q", evaluate(group, row)); group == nil || !seen[key] {
			seen[key], result = true, append(result, evaluate(selected, row))
		}
	}
	return len(selected), result
}

func evaluate(list []expression, r Row) []string {
	values := make([]string, len(list))
	for i, e := range list {
		values[i] = e(r)
	}
	return values
}

// update runs what follows UPDATE. Every value is computed from the row as it was.
func (s *statement) update(find func(string) *table) {
	name, set := s.next(), map[string]expression{}
	s.expect("SET")
	for more := true; more; more = s.accept(",") {
		column := s.next()
		s.expect("=")
		s.columns = append(s.columns, column)
		set[column] = s.value()
	}
	leftOut := s.where()
	t := s.finish(name, find)
	if s.err != nil {
		return
	}
	for _, row := range t.rows {
		if before := maps.Clone(row); !leftOut(before) {
			for column, value := range set {
				row[column] = value(before)
			}
		}
	}
}

// replace runs what follows REPLACE. The first three columns are the key.
func (s *statement) replace(find func(string) *table) {
	s.expect("INTO")
	name := s.next()
	s.expect("(")
	s.list()
	s.expect(")", "VALUES")
	var rows []Row
	for more := true; more && s.err == nil; more = s.accept(",") {
		s.expect("(")
		row := Row{}
		for i, value := range evaluate(s.list(), nil) {
			row[s.columns[i]] = value
		}
		s.expect(")")
		rows = append(rows, row)
	}
	t := s.finish(name, find)
	for i := 0; s.err == nil && i < len(rows); i++ {
		same := func(old Row) bool {
			return !slices.ContainsFunc(s.columns[:3], func(column string) bool { return old[column] != rows[i][column] })
		}
		t.rows = append(slices.DeleteFunc(t.rows, same), rows[i])
	}
}

// delete runs what follows DELETE.
func (s *statement) delete(find func(string) *table) {
	s.expect("FROM")
	name, leftOut := s.next(), s.where()
	if t := s.finish(name, find); s.err == nil {
		t.rows = slices.DeleteFunc(t.rows, func(r Row) bool { return !leftOut(r) })
	}
}
