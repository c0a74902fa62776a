package threadfilter

import (
	"fmt"
	"regexp"
	"slices"
	"strings"
	"sync"
	"unsafe"

	"github.com/galeratop/galeratop/internal/humanize"
	"github.com/galeratop/galeratop/model/sqltext"
	"github.com/galeratop/galeratop/model/threads"
)

// Filter selects the threads that meet all of its conditions. Conditions are separated by spaces, are negated by a
// leading !, and take these forms:
//
//	user:app          a regular expression in a column of text
//	user=app          exactly that text
//	time>5 time>=1m30s trx>30 rows>=1e6 memory>64M id=42
//	app               a regular expression over all columns together
//
// An expression without upper-case letters ignores case. Text that contains spaces or looks like a condition goes in
// double quotes; a quote inside them is doubled. See Columns for the column names.
type Filter struct{ terms []term }

// term is one condition.
type term struct {
	invert bool
	column *Column // nil: all columns together
	op     string  // "" without a column
	text   string  // the expression or the value, as typed
	re     *regexp.Regexp
	plain  string // set if the expression is a lower-case literal
	value  float64
}

// A lens turns a thread's statement into the text that a condition sees.
type lens func(statement string) string

func asRead(statement string) string { return statement }

func midWord(start string) string { return strings.TrimSuffix(start, "…") + "_" }

// Match reports whether a thread meets all conditions. A condition on an unknown value fails even if negated.
func (t *Filter) Match(of *threads.Thread) bool {
	if t == nil {
		return true
	}
	for i := range t.terms {
		if !t.terms[i].match(of, asRead) {
			return false
		}
	}
	return true
}

// Certain reports whether a match holds however the thread's statement goes on, if only its start was read.
func (t *Filter) Certain(of *threads.Thread) bool {
	return t == nil || sqltext.IsWhole(of.Statement()) ||
		!slices.ContainsFunc(t.terms, func(c term) bool { return c.needsEnd(of) })
}

var (
	looksAtEnd   = regexp.MustCompile(`\$|\\z`)
	looksAtStart = regexp.MustCompile(`^\^([\w ]{1,60}|\([\w |]{1,60}\))$`)
)

// needsEnd reports whether the rest of a statement could undo the condition's match.
func (c *term) needsEnd(of *threads.Thread) bool {
	switch {
	case c.column != nil && c.column.derived != nil:
		return true
	case c.column != nil && c.column.Name != "query":
		return false
	case c.re == nil:
		return true
	case c.invert:
		return !looksAtStart.MatchString(c.text) || len(of.Query) < 2*len(c.text)
	}
	return looksAtEnd.MatchString(c.text) || !c.match(of, midWord)
}

// Empty reports whether every thread matches.
func (t *Filter) Empty() bool { return t == nil || len(t.terms) == 0 }

func (c *term) match(t *threads.Thread, l lens) bool {
	switch {
	case c.column == nil:
		return c.matchAnyColumn(t, l) != c.invert
	case c.column.value != nil:
		v := c.column.value(t)
		return v.Known && comparisons[c.op](v.V, c.value) != c.invert
	case c.column.derived != nil:
		return slices.ContainsFunc(c.column.derived(formOf(l(t.Statement()))), c.matchText) != c.invert
	}
	return c.matchText(c.column.text(t, l)) != c.invert
}

var scratch = sync.Pool{New: func() any { b := make([]byte, 0, 2048); return &b }}

// matchAnyColumn searches all text columns as one line, so an expression can span columns.
func (c *term) matchAnyColumn(t *threads.Thread, l lens) bool {
	buf, _ := scratch.Get().(*[]byte)
	defer scratch.Put(buf)
	b := (*buf)[:0]
	for i := range allColumns {
		if text := allColumns[i].text; text != nil {
			b = append(append(b, text(t, l)...), ' ')
		}
	}
	*buf = b
	return c.matchText(unsafe.String(unsafe.SliceData(b), len(b)-1))
}

// matchText searches text. Most filters are plain words, for which a regular expression is twenty times slower.
func (c *term) matchText(text string) bool {
	if c.re == nil {
		return text == c.text || (c.column.derived != nil && strings.EqualFold(text, c.text))
	}
	if c.plain != "" {
		return humanize.ContainsFold(text, c.plain)
	}
	return c.re.MatchString(text)
}

var comparisons = map[string]func(a, b float64) bool{
	"<":  func(a, b float64) bool { return a < b },
	"<=": func(a, b float64) bool { return a <= b },
	">":  func(a, b float64) bool { return a > b },
	">=": func(a, b float64) bool { return a >= b },
	"=":  func(a, b float64) bool { return a == b },
	"!=": func(a, b float64) bool { return a != b },
}

// String formats the filter so that it round-trips through Parse.
func (t *Filter) String() string {
	if t == nil {
		return ""
	}
	parts := make([]string, len(t.terms))
	for i := range t.terms {
		parts[i] = t.terms[i].String()
	}
	return strings.Join(parts, " ")
}

func (c *term) String() string {
	text := c.text
	if c.column == nil {
		if needsQuotes(text) || strings.HasPrefix(text, "!") || hasColumnPrefix(text) {
			text = Quote(text)
		}
	} else {
		if needsQuotes(text) {
			text = Quote(text)
		}
		text = c.column.Name + c.op + text
	}
	if c.invert {
		return "!" + text
	}
	return text
}

func needsQuotes(text string) bool {
	return text == "" || text[0] == '"' || strings.ContainsFunc(text, isSpace)
}

// Quote returns text as one value of a filter.
func Quote(text string) string { return `"` + strings.ReplaceAll(text, `"`, `""`) + `"` }

func isSpace(r rune) bool { return r == ' ' || r == '\t' || r == '\n' || r == '\r' }

// Error is a syntax error in a filter.
type Error struct {
	Column int // 1-based, in characters
	What   string
}

func (e *Error) Error() string { return fmt.Sprintf("column %d: %s", e.Column, e.What) }
