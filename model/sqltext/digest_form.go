package sqltext

import (
	"slices"
	"strings"

	"github.com/galeratop/galeratop/internal/sqlscan"
)

// token is one token of a normal form.
type token struct {
	text  string
	value bool // an operand: a sign after it is an operator
}

// placeholder stands for one literal or a list of them.
const placeholder = "?"

// normaliser builds a normal form token by token.
type normaliser struct {
	out       []token
	open      []int    // positions of the open parentheses
	rows      [][2]int // per depth, the start and end of the last closed parenthesis
	misquoted bool     // so the text was read only up to its first string
}

// normalForm is Normalise without the cache.
func normalForm(sql string) string { return normalFormWithin(sql, DigestLimit) }

func normalFormWithin(sql string, limit int) string {
	text, cut := truncateAt(sql, limit)
	f := normaliser{out: make([]token, 0, 64)}
	f.read(text, complete(sql))
	if len(f.out) == 0 {
		if at := afterComment(text); at > 0 {
			f.read(text[at:], complete(sql))
		}
	}
	if (cut || f.misquoted) && f.cutBack() {
		return f.String() + CutMark
	}
	return f.String()
}

// afterComment finds where the statement starts when line breaks were stripped, so that a leading line comment swallows
// all of it. It returns 0 if there is no such comment.
func afterComment(text string) int {
	if text = strings.TrimLeft(text, " "); !strings.HasPrefix(text, "--") && !strings.HasPrefix(text, "#") {
		return 0
	}
	lower := strings.ToLower(text)
	best := 0
	for _, word := range []string{"select ", "insert ", "update ", "delete ", "replace ", "with ", "call "} {
		if at := strings.Index(lower, " "+word); at > 0 && (best == 0 || at < best) {
			best = at + 1
		}
	}
	return best
}

// read adds the tokens of a text, which may be a whole statement.
func (f *normaliser) read(text string, whole bool) {
	mode := withEscapes
	if whole && onlyScansIn(withoutEscapes, withEscapes, text) {
		mode = withoutEscapes
	}
	if trusted := misquotedFrom(mode, text, whole); trusted < len(text) {
		text, f.misquoted = text[:trusted]+"''", true
	}
	var before sqlscan.Token
	for before.End() < len(text) {
		t := tokenAt(mode, text, before.End())
		if t.Kind == sqlscan.String && before.Kind == sqlscan.Word && isPrefix(before.Text) {
			f.out = f.out[:len(f.out)-1]
		}
		f.take(t)
		before = t
	}
	if f.last(0).text == ";" {
		f.out = f.out[:len(f.out)-1]
	}
}

func (f *normaliser) take(t sqlscan.Token) {
	switch {
	case t.Blank():
	case t.Kind == sqlscan.String, t.Kind == sqlscan.Number, t.Open, t.Text == placeholder:
		f.literal()
	case t.Kind == sqlscan.Symbol:
		f.symbol(t.Text)
	default:
		f.name(t)
	}
}

func (f *normaliser) put(text string, value bool) { f.out = append(f.out, token{text, value}) }

// last returns the i-th token from the end, or an empty one.
func (f *normaliser) last(i int) token {
	if len(f.out) <= i {
		return token{}
	}
	return f.out[len(f.out)-1-i]
}

// name adds a keyword, or an identifier without unnecessary quotes.
func (f *normaliser) name(t sqlscan.Token) {
	text := strings.ToLower(t.Text)
	if t.Kind == sqlscan.Name && !strings.ContainsAny(text[1:len(text)-1], " ()`") {
		text = text[1 : len(text)-1]
	}
	switch before := f.last(0).text; {
	case before == ".", before == "@" && !isNumeral(t):
		f.put(text, true)
	case isNumeral(t), text == "null", text == "true", text == "false":
		f.literal()
	case text == "system_user" && t.Kind == sqlscan.Word: // MariaDB's digests have it for the keyword USER
		f.put("user", true)
	default:
		f.put(canonical(spellings, text), t.Kind == sqlscan.Name || !sqlscan.IsKeyword(text))
	}
}

// literal adds a placeholder, absorbing its sign and collapsing lists.
func (f *normaliser) literal() {
	n := len(f.out)
	if sign := f.last(0).text; (sign == "-" || sign == "+") && n > 1 && !f.out[n-2].value {
		f.out = f.out[:n-1]
	}
	if f.last(0).text == "," && f.last(1).text == placeholder {
		f.out = f.out[:len(f.out)-1]
		return
	}
	if f.last(0).text == placeholder { // 'adjacent' 'strings' are one
		return
	}
	f.put(placeholder, true)
}

// symbol adds an operator or punctuation. Identical rows collapse to one; "..." is how digest texts write a list.
func (f *normaliser) symbol(text string) {
	switch text {
	case "(":
		if n := len(f.out); n > 0 {
			f.out[n-1].text = canonical(functions, f.out[n-1].text)
		}
		f.open = append(f.open, len(f.out))
		f.put(text, false)
	case ")":
		f.put(text, true)
		if len(f.open) == 0 {
			return
		}
		from := f.open[len(f.open)-1]
		f.open = f.open[:len(f.open)-1]
		f.closed(from)
	case ".":
		if f.last(0).text == "." && f.last(1).text == "." {
			f.out = f.out[:len(f.out)-2]
			f.literal()
			return
		}
		f.put(text, false)
	default:
		f.put(canonical(spellings, text), false)
	}
}

// closed drops the row that begins at from when it repeats the one before it.
func (f *normaliser) closed(from int) {
	depth := len(f.open)
	for len(f.rows) <= depth {
		f.rows = append(f.rows, [2]int{})
	}
	last := f.rows[depth]
	if from > 0 && f.out[from-1].text == "," && last[1] == from-1 && slices.Equal(f.out[last[0]:last[1]], f.out[from:]) {
		f.out = f.out[:from-1]
		return
	}
	f.rows[depth] = [2]int{from, len(f.out)}
}

// clauses are the keywords that a truncated statement is cut back to: how much of its last clause survives depends on
// the length of earlier literals.
var clauses = map[string]bool{
	"where": true, "and": true, "or": true, "group": true, "order": true, "having": true, "limit": true, "set": true,
	"join": true, "left": true, "right": true, "inner": true, "on": true, "union": true, "from": true, "values": true,
}

// cutBack drops the incomplete tail. It returns false if the rest counts as a complete statement.
func (f *normaliser) cutBack() bool {
	if f.cutRows() {
		return false
	}
	for i := len(f.out) - 1; i > 0; i-- {
		if clauses[f.out[i].text] {
			f.out = f.out[:i]
			return true
		}
	}
	if n := len(f.out); n > 1 {
		f.out = f.out[:n-1] // possibly half a word
	}
	return true
}

// cutRows completes a truncated list of rows, assuming that no clause follows it.
func (f *normaliser) cutRows() bool {
	at := f.firstRow()
	if at < 0 {
		return false
	}
	depth := 0
	for i := at; i < len(f.out); i++ {
		switch f.out[i].text {
		case "(":
			depth++
		case ")":
			depth--
		}
		if depth > 0 {
			continue
		}
		// The first row is complete; only more rows may follow.
		if rest := f.out[i+1:]; len(rest) > 0 && rest[0].text != "," {
			return false
		}
		f.out = f.out[:i+1]
		return true
	}
	if !f.plainRow(at) {
		return false
	}
	f.out = append(f.out[:at], token{"(", false}, token{placeholder, true}, token{")", true})
	return true
}

// firstRow returns the position of an INSERT's first row, or -1.
func (f *normaliser) firstRow() int {
	if len(f.out) == 0 || (f.out[0].text != "insert" && f.out[0].text != "replace") {
		return -1
	}
	for i := range f.out[:len(f.out)-1] {
		if word := f.out[i].text; (word == "values" || word == "value") && f.out[i+1].text == "(" {
			return i + 1
		}
	}
	return -1
}

// plainRow reports whether the known part of a row holds only literals.
func (f *normaliser) plainRow(from int) bool {
	for _, m := range f.out[from:] {
		if m.text != "(" && m.text != "," && m.text != placeholder {
			return false
		}
	}
	return true
}

// String joins the tokens with conventional spacing.
func (f *normaliser) String() string {
	var b strings.Builder
	for i, m := range f.out {
		if i > 0 && spaceBetween(f.out[i-1], m) {
			b.WriteByte(' ')
		}
		b.WriteString(m.text)
	}
	return b.String()
}

func spaceBetween(before, m token) bool {
	switch before.text {
	case "(", ".", "@":
		return false
	}
	switch m.text {
	case ",", ")", ";", ".":
		return false
	case "(":
		return !before.value || before.text == placeholder || before.text == ")"
	}
	return true
}
