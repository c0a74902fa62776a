package indexadvice

import (
	"cmp"
	"encoding/hex"
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/galeratop/galeratop/internal/quote"
	"github.com/galeratop/galeratop/model/ddl"
)

// bind replaces each placeholder by what value returns for its token: ?, :name, and the (...) of a digest.
func bind(text string, value func(ts tokens, i int) string) string {
	ts, done := tokenize(text), 0
	var b strings.Builder
	for i, t := range ts {
		last := i
		switch {
		case ts.is(i, "?"):
		case ts.is(i, ":") && ts.isName(i+1) && ts[i+1].at == t.end:
			last++
		case ts.is(i-1, "(", ",") && strings.HasPrefix(text[t.at:], "..."):
			last += 2
		default:
			continue
		}
		b.WriteString(text[done:t.at] + " " + value(ts, i) + " ")
		done = ts[last].end
	}
	return b.String() + text[done:]
}

// Placeholders counts the values that a statement lacks.
func Placeholders(text string) (n int) {
	bind(text, func(tokens, int) string {
		n++
		return ""
	})
	return n
}

// WithValues puts values in the place of a statement's placeholders, in their order. They are texts, as servers convert
// those to a column's type; the other way round, no index could be used.
func WithValues(text string, values []string) (string, error) {
	if n := Placeholders(text); n != len(values) {
		return "", fmt.Errorf("the number of values (%d) is not that of the placeholders (%d)", len(values), n)
	}
	return bind(text, func(ts tokens, i int) string {
		v := values[0]
		values = values[1:]
		if v == "NULL" || hexForm.MatchString(v) || (numberForm.MatchString(v) && ts.countsRows(i)) {
			return v
		}
		return literal(v)
	}), nil
}

func literal(value string) string {
	if quote.IsPlain(value) {
		return quote.Literal(value)
	}
	return "0x" + hex.EncodeToString([]byte(value))
}

func (ts tokens) countsRows(i int) bool {
	return ts.is(i-1, "limit", "offset") || (ts.is(i-1, ",") && ts.is(i-3, "limit"))
}

// comparedWith returns the column that the value at i is compared with, and the operator. The upper end of BETWEEN has "and".
func (ts tokens) comparedWith(i int) (ref columnRef, operator string) {
	at := i - 1
	for at > 0 && (ts.is(at, "(", ",", "?", ":", ".", "and") || ts.is(at-1, ":") || ts[at].kind >= quotedText) {
		at--
	}
	if at < 2 || !ts.is(at, operators...) || (ts.is(i-1, "and") && !ts.is(at, "between")) {
		return columnRef{}, ""
	}
	operator = strings.ToLower(ts[at].text)
	if ts.is(i-1, "and") {
		operator = "and"
	}
	if ts.is(at-1, "not") {
		at--
	}
	if ts.is(at-2, ".") {
		return ts[max(at-3, 0):at].column(), operator
	}
	return ts[at-1 : at].column(), operator
}

// WithTypicalValues fills a statement's placeholders from samples of its tables. sample is called once for each table.
func WithTypicalValues(text, schema string, tables []*Table, sample func(*Table, []string) error) (string, error) {
	refs, wanted := tokenize(text).tableRefs(), map[*Table][]string{}
	find := func(ts tokens, i int) (*Table, *ddl.Column) {
		ref, _ := ts.comparedWith(i)
		for _, r := range refs {
			if t := r.in(schema, tables); t != nil && (ref.alias == "" || r.isCalled(ref.alias)) && t.Definition.Column(ref.name) != nil {
				return t, t.Definition.Column(ref.name)
			}
		}
		return nil, nil
	}
	bind(text, func(ts tokens, i int) string {
		if t, c := find(ts, i); t != nil && !slices.Contains(wanted[t], c.Name) {
			wanted[t] = append(wanted[t], c.Name)
		}
		return ""
	})
	for t, columns := range wanted {
		if err := sample(t, columns); err != nil {
			return "", err
		}
	}
	return bind(text, func(ts tokens, i int) string {
		_, operator := ts.comparedWith(i)
		switch t, c := find(ts, i); {
		case ts.is(i-1, "offset"), ts.is(i-1, "limit") && ts.is(i+1, ","):
			return "0"
		case ts.countsRows(i):
			return "10"
		case ts.isVector(i):
			return anyVector
		case t != nil:
			return literal(t.typical(c, operator))
		}
		return "'1'"
	}), nil
}

// typical returns a value of middling frequency or, for a range, one that lets about a hundredth of the rows pass.
func (t *Table) typical(c *ddl.Column, operator string) string {
	var values []string
	seen := map[string]int{}
	for _, v := range t.Sample.Columns[c.Name] {
		if v.Valid {
			values = append(values, v.String)
			seen[v.String]++
		}
	}
	slices.SortStableFunc(values, familyOf(c).compare)
	switch last := len(values) - 1; {
	case last < 0:
		return "1"
	case operator == "<" || operator == "<=":
		return values[last/100]
	case operator == ">" || operator == ">=" || operator == "between":
		return values[last-last/100]
	case operator == "and":
		return values[last]
	}
	values = slices.SortedFunc(maps.Keys(seen), func(x, y string) int { return cmp.Or(seen[x]-seen[y], strings.Compare(x, y)) })
	return values[(len(values)-1)/2]
}
