package indexadvice

import (
	"regexp"
	"slices"
	"strings"

	"github.com/galeratop/galeratop/internal/sqlscan"
)

type tokenKind uint8

const (
	symbol tokenKind = iota
	word
	quotedName
	quotedText
	number
	binary // only as the value of a constant
)

type token struct {
	kind tokenKind
	text string // without quotes
	at   int    // byte offset
	end  int
}

// tokens is a statement or an expression of a plan, without comments.
type tokens []token

var (
	numberForm = regexp.MustCompile(`^\d+(?:\.\d+)?$`)
	hexForm    = regexp.MustCompile(`^0x[[:xdigit:]]+$`)
	planWord   = regexp.MustCompile(`^<[a-z_]+\d*>`) // such as <cache>

	scanner sqlscan.Mode
	kinds   = map[sqlscan.Kind]tokenKind{
		sqlscan.Word: word, sqlscan.Name: quotedName, sqlscan.String: quotedText, sqlscan.Number: number,
	}
)

func tokenize(text string) (out tokens) {
	for at := 0; at < len(text); {
		t := scanner.At(text, at)
		if t.Text == "<" && planWord.MatchString(text[at:]) {
			t.Kind, t.Text = sqlscan.Word, planWord.FindString(text[at:])
		}
		at = t.End()
		switch {
		case t.Blank():
		case t.Open:
			out = append(out, token{symbol, t.Text, t.At, at})
		default:
			out = append(out, token{kinds[t.Kind], scanner.Value(t), t.At, at})
		}
	}
	return out
}

// is reports whether token i is one of the keywords or symbols.
func (ts tokens) is(i int, texts ...string) bool {
	if i < 0 || i >= len(ts) || ts[i].kind > word {
		return false
	}
	return slices.ContainsFunc(texts, func(text string) bool { return strings.EqualFold(text, ts[i].text) })
}

func (ts tokens) isName(i int) bool {
	return i < len(ts) && (ts[i].kind == word || ts[i].kind == quotedName)
}

// find returns the position of the first of these keywords or symbols outside parentheses, or len(ts).
func (ts tokens) find(texts ...string) int {
	depth := 0
	for i := range ts {
		switch {
		case depth == 0 && ts.is(i, texts...) && !ts.is(i-1, "."):
			return i
		case ts.is(i, "("):
			depth++
		case ts.is(i, ")"):
			depth--
		}
	}
	return len(ts)
}

// has reports whether one of the keywords stands at any depth.
func (ts tokens) has(texts ...string) bool {
	for i := range ts {
		if ts.is(i, texts...) {
			return true
		}
	}
	return false
}

func (ts tokens) before(texts ...string) tokens { return ts[:ts.find(texts...)] }

func (ts tokens) after(texts ...string) tokens { return ts[min(ts.find(texts...)+1, len(ts)):] }

// split cuts at a separator outside parentheses. The AND of a BETWEEN is none.
func (ts tokens) split(separator string) (parts []tokens) {
	for len(ts) > 0 {
		end := ts.find(separator)
		if separator == "and" && end < len(ts) && ts[:end].find("between") < end {
			end += 1 + ts[end+1:].find(separator)
		}
		parts = append(parts, ts[:end])
		ts = ts[min(end+1, len(ts)):]
	}
	return parts
}

// enclosed reports whether the parenthesis at i is closed by the last token.
func (ts tokens) enclosed(i int) bool { return ts.is(i, "(") && ts[i+1:].find(")") == len(ts)-i-2 }

// bare removes the parentheses and cache marks around an expression.
func (ts tokens) bare() tokens {
	switch {
	case ts.enclosed(0):
		return ts[1 : len(ts)-1].bare()
	case ts.is(0, "<cache>") && ts.enclosed(1):
		return ts[1:].bare()
	}
	return ts
}

// columnRef is a column with the name that its table has in the statement, if that is given.
type columnRef struct{ alias, name string }

// columnAt reads [[schema.]table.]column, and returns the position after it.
func (ts tokens) columnAt(i int) (ref columnRef, end int) {
	for end = i; ts.isName(i); i += 2 {
		ref, end = columnRef{ref.name, ts[i].text}, i+1
		if !ts.is(end, ".") {
			break
		}
	}
	return ref, end
}

// column returns the column if the expression is nothing more.
func (ts tokens) column() columnRef {
	if ref, end := ts.columnAt(0); end == len(ts) {
		return ref
	}
	return columnRef{}
}

// columns returns the qualified columns in an expression.
func (ts tokens) columns() (all []columnRef) {
	for i := 0; i < len(ts); i++ {
		if ref, end := ts.columnAt(i); ref.alias != "" {
			all, i = append(all, ref), end-1
		}
	}
	return all
}
