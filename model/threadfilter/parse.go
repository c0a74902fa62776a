package threadfilter

import (
	"errors"
	"fmt"
	"regexp"
	"regexp/syntax"
	"strings"
	"unicode"
	"unicode/utf8"

	"github.com/galeratop/galeratop/internal/humanize"
)

// Parse parses a filter; empty text matches every thread. Errors are of type *Error.
func Parse(text string) (*Filter, error) {
	r := parser{text: text}
	out := &Filter{}
	for r.skipBlanks(); r.at < len(r.text); r.skipBlanks() {
		t, err := r.term()
		if err != nil {
			return nil, err
		}
		out.terms = append(out.terms, t)
	}
	return out, nil
}

type parser struct {
	text string
	at   int // byte offset
}

func (r *parser) skipBlanks() {
	r.at = len(r.text) - len(strings.TrimLeftFunc(r.text[r.at:], isSpace))
}

func (r *parser) errorAt(at int, format string, args ...any) error {
	return &Error{Column: utf8.RuneCountInString(r.text[:at]) + 1, What: fmt.Sprintf(format, args...)}
}

// termHead matches a column name and an operator.
var termHead = regexp.MustCompile(`^([A-Za-z_]+)(:|!=|<=|>=|<|>|=)`)

func hasColumnPrefix(text string) bool { return termHead.MatchString(text) }

func (r *parser) term() (term, error) {
	var t term
	begin := r.at
	if strings.HasPrefix(r.text[r.at:], "!") {
		t.invert = true
		r.at++
	}
	head := termHead.FindStringSubmatch(r.text[r.at:])
	if head != nil {
		if t.column = findColumn(head[1]); t.column == nil {
			return t, r.errorAt(r.at, "no column %q; %s; to search for the word, put it in double quotes", head[1], suggestColumn(head[1]))
		}
		t.op = head[2]
		r.at += len(head[0])
	}
	at := r.at
	text, quoted, err := r.value()
	if err != nil {
		return t, err
	}
	t.text = text
	if text == "" && !quoted && t.column == nil {
		return t, r.errorAt(begin, "! negates the condition after it; there is none")
	}
	return t, r.compile(&t, at, quoted)
}

// value reads a quoted string, or up to the next space.
func (r *parser) value() (text string, quoted bool, err error) {
	rest := r.text[r.at:]
	if !strings.HasPrefix(rest, `"`) {
		end := strings.IndexFunc(rest, isSpace)
		if end < 0 {
			end = len(rest)
		}
		r.at += end
		return rest[:end], false, nil
	}
	var b strings.Builder
	for i := 1; i < len(rest); i++ {
		switch {
		case rest[i] != '"':
			b.WriteByte(rest[i])
		case strings.HasPrefix(rest[i:], `""`):
			b.WriteByte('"')
			i++
		case i+1 < len(rest) && !isSpace(rune(rest[i+1])):
			return "", true, r.errorAt(r.at+i+1, `put a space after the closing quote; write a quote in the text as ""`)
		default:
			r.at += i + 1
			return b.String(), true, nil
		}
	}
	return "", true, r.errorAt(r.at, "unclosed quote")
}

// compile validates a term's operator and parses its operand.
func (r *parser) compile(t *term, at int, quoted bool) error {
	switch {
	case t.column == nil, t.op == ":" && !t.column.Numeric():
		if t.text == "" && !quoted {
			return r.errorAt(at, "%s needs a regular expression, such as %s:app", t.column.Name, t.column.Name)
		}
		return r.expression(t, at)
	case !t.column.Numeric():
		if t.op != "=" && t.op != "!=" {
			return r.errorAt(at-len(t.op), "%s is text and cannot be compared with %s; use : for a partial match, = for an exact one", t.column.Name, t.op)
		}
		if t.text == "" && !quoted {
			return r.errorAt(at, `%s needs a text, such as %s=app, or "" for none`, t.column.Name, t.column.Name)
		}
		if t.op == "!=" {
			t.op, t.invert = "=", !t.invert
		}
		return nil
	}
	if t.op == ":" {
		t.op = "="
	}
	v, ok := t.column.parse(t.text)
	if !ok {
		return r.errorAt(at, "%s", t.column.invalidValue(t.text))
	}
	t.value = v
	return nil
}

func (r *parser) expression(t *term, at int) error {
	pattern := t.text
	if t.column != nil && t.column.derived != nil { // a shape has lost the case of its statement
		pattern = "(?i)" + pattern
	}
	re, err := Expression(pattern)
	if err == nil {
		t.re = re
		if plainWord(t.text) {
			t.plain = t.text
		}
		return nil
	}
	if bad := (*syntax.Error)(nil); errors.As(err, &bad) {
		return r.errorAt(at, "not a regular expression: %s", bad.Code)
	}
	return r.errorAt(at, "not a regular expression: %v", err)
}

// plainWord reports whether text is a lower-case ASCII literal without metacharacters.
func plainWord(text string) bool {
	return text != "" && !strings.ContainsFunc(text, func(c rune) bool {
		return (c < 'a' || c > 'z') && (c < '0' || c > '9') && c != '_' && c != ' ' && c != '-' && c != '@' && c != '='
	})
}

// Expression compiles a regular expression that ignores case unless it contains an upper-case letter.
func Expression(pattern string) (*regexp.Regexp, error) {
	if !hasUpper(pattern) {
		pattern = "(?i)" + pattern
	}
	return regexp.Compile(pattern)
}

// hasUpper reports whether pattern has an unescaped upper-case letter; \S does not count.
func hasUpper(pattern string) bool {
	escaped := false
	for _, c := range pattern {
		if !escaped && unicode.IsUpper(c) {
			return true
		}
		escaped = c == '\\' && !escaped
	}
	return false
}

func findColumn(name string) *Column {
	for i := range allColumns {
		if strings.EqualFold(allColumns[i].Name, name) {
			return &allColumns[i]
		}
	}
	return nil
}

func suggestColumn(name string) string {
	all := make([]string, len(allColumns))
	for i := range allColumns {
		all[i] = allColumns[i].Name
	}
	return humanize.Hint(strings.ToLower(name), all)
}
