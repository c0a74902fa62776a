package sqltext

import (
	"slices"
	"strings"

	"github.com/galeratop/galeratop/internal/sqlscan"
)

// Where a string ends is not always certain. A value must not pass for a name because of that.

var (
	withEscapes    = sqlscan.Mode{}
	withoutEscapes = sqlscan.Mode{NoBackslashEscapes: true}
)

// ellipsis ends a truncated statement.
const ellipsis = "…"

// cutFrom is the length from which the server may have truncated a statement without an ellipsis.
const cutFrom = 1000

func complete(sql string) bool {
	cut := func(mark string) bool { return strings.HasSuffix(sql, mark) }
	return len(sql) < cutFrom && !slices.ContainsFunc([]string{ellipsis, "...", hidden}, cut)
}

// HasCut reports whether quoted text may have been truncated and then had more text appended. If so, the quote that
// seems to close it opens another literal.
func HasCut(text string) bool {
	return strings.Contains(text, ellipsis) || strings.Contains(text, hidden)
}

// tokenAt gives an executable comment all that a server may read as part of it.
func tokenAt(mode sqlscan.Mode, sql string, at int) sqlscan.Token {
	t := mode.At(sql, at)
	if t.Kind != sqlscan.Comment {
		return t
	}
	opening, executable := sqlscan.Executable(t)
	if !executable {
		return t
	}
	end := at + opening.Length
	for end < len(sql) && !strings.HasPrefix(sql[end:], "*/") {
		inner := mode.At(sql, end)
		end = inner.End()
		if inner.Kind == sqlscan.String && strings.Contains(inner.Text, `\`) {
			end = len(sql)
		}
	}
	t.Text = sql[at:min(max(end+len("*/"), t.End()), len(sql))]
	return t
}

// onlyScansIn reports whether a whole statement closes all its quotes in one mode, and not in the other.
func onlyScansIn(mode, other sqlscan.Mode, sql string) bool {
	closes := func(m sqlscan.Mode) bool {
		for t := range m.Tokens(sql) {
			if t.Open {
				return false
			}
		}
		return true
	}
	return strings.Contains(sql, `\`) && closes(mode) && !closes(other)
}

// misquotedFrom returns the offset of the first string if some quote was not escaped, as in 'O'Brien', or else the
// length of the text. A word then touches a quote, or the last quote of a whole statement is not closed.
func misquotedFrom(mode sqlscan.Mode, sql string, whole bool) int {
	if !strings.ContainsAny(sql, `'"`) {
		return len(sql)
	}
	first := len(sql)
	var before sqlscan.Token
	for t := range mode.Tokens(sql) {
		switch {
		case t.Kind == sqlscan.String:
			stray := first < t.At && isStray(before) && !introduces(before.Text)
			first = min(first, t.At)
			if stray || (t.Open && whole) {
				return first
			}
		case before.Kind == sqlscan.String && isStray(t):
			return first
		}
		before = t
	}
	return len(sql)
}

// isStray reports whether a token would need a space between itself and a quote.
func isStray(t sqlscan.Token) bool {
	if t.Kind != sqlscan.Word {
		return t.Kind == sqlscan.Number
	}
	word := strings.TrimSuffix(t.Text, ellipsis)
	return word != "" && !sqlscan.IsKeyword(word)
}

// introduces reports whether a word gives the type of a string: x'4D', _utf8'text', DATE'2024-01-01'.
func introduces(word string) bool {
	return isPrefix(word) || slices.Contains([]string{"date", "time", "timestamp", "binary"}, strings.ToLower(word))
}

// isPrefix reports whether a word is part of the literal whose quote follows it.
func isPrefix(word string) bool {
	return strings.HasPrefix(word, "_") || (len(word) == 1 && strings.ContainsAny(word, "xXbBnN"))
}

// isNumeral reports whether a token is a number, or a word that may be one: 0xFF, $1.
func isNumeral(t sqlscan.Token) bool {
	if t.Kind != sqlscan.Word {
		return t.Kind == sqlscan.Number
	}
	digits := strings.TrimLeft(t.Text, "$")
	return digits != "" && '0' <= digits[0] && digits[0] <= '9'
}
