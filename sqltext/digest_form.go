package sqltext

import (
	"slices"
	"strings"

	"github.com/DataDog/go-sqllexer"
)

var mysqlDialect = sqllexer.WithDBMS(sqllexer.DBMSMySQL)

// token is one token of a normal form.
type token struct {
	text  string
	value bool // an operand: a sign after it is an operator
}

// placeholder stands for one literal or a list of them.
const placeholder = "?"

// normaliser builds a normal form token by token.
type normaliser struct {
	out    []token
	open   []int    // positions of the open parentheses
	rows   [][2]int // per depth, the start and end of the last closed parenthesis
	glued  bool     // no white space since the last token
	number bool     // the last token was a number
}

// normalForm is Normalise without the cache.
func normalForm(sql string) string { return normalFormWithin(sql, DigestLimit) }

func normalFormWithin(sql string, limit int) (form string) {
	defer func() {
		if recover() != nil { // hostile text must not crash us in the lexer
			form = "unreadable statement"
		}
	}()
	text, cut := truncateAt(sql, limit)
	if complete(sql) && !balanced(text, 0, true) && balanced(text, 0, false) {
		// It parses only under NO_BACKSLASH_ESCAPES, which the lexer does not support.
		text = strings.ReplaceAll(text, `\`, " ")
	}
	f := normaliser{out: make([]token, 0, 64)}
	f.read(text)
	if len(f.out) == 0 {
		if at := afterComment(text); at > 0 {
			f.read(text[at:])
		}
	}
	if cut && f.cutBack() {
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

// read tokenises text. The loop is bounded in case the lexer makes no progress.
func (f *normaliser) read(text string) {
	text = spaced(text)
	lexer := sqllexer.New(text, mysqlDialect)
	for range len(text) + 1 {
		t := lexer.Scan()
		if t.Type == sqllexer.EOF {
			break
		}
		f.take(t)
	}
	if n := len(f.out); n > 0 && f.out[n-1].text == ";" {
		f.out = f.out[:n-1]
	}
}

// spaced inserts a space where the lexer would merge a string, operator or comment into the preceding name.
func spaced(text string) string {
	const joined = "\"/?!#@"
	if !strings.ContainsAny(text, joined) {
		return text
	}
	var b strings.Builder
	b.Grow(len(text) + 16)
	for i := 0; i < len(text); i++ {
		c := text[i]
		if i > 0 && strings.IndexByte(joined, c) >= 0 && WordByte(text[i-1]) {
			b.WriteByte(' ')
		}
		if c != '\'' && c != '"' && c != '`' {
			b.WriteByte(c)
			continue
		}
		end := quoteEnd(text, i, c != '`')
		if end < 0 {
			end = len(text)
		}
		b.WriteString(text[i:end])
		i = end - 1
	}
	return b.String()
}

func (f *normaliser) take(t *sqllexer.Token) {
	glued, number := f.glued, f.number
	f.glued, f.number = true, false
	switch t.Type {
	case sqllexer.SPACE, sqllexer.COMMENT, sqllexer.MULTILINE_COMMENT:
		f.glued = false
	case sqllexer.NUMBER:
		f.signed(t.Value)
		f.number = true
	case sqllexer.STRING, sqllexer.INCOMPLETE_STRING:
		if glued {
			f.dropPrefix()
		}
		f.literal()
	case sqllexer.ERROR:
		if !strings.HasPrefix(t.Value, "/*") {
			f.literal()
		}
	case sqllexer.DOLLAR_QUOTED_STRING, sqllexer.DOLLAR_QUOTED_FUNCTION,
		sqllexer.POSITIONAL_PARAMETER, sqllexer.BOOLEAN, sqllexer.NULL:
		f.literal()
	case sqllexer.OPERATOR, sqllexer.JSON_OP:
		f.operator(t.Value)
	case sqllexer.PUNCTUATION:
		f.punctuation(t.Value)
	case sqllexer.IDENT, sqllexer.QUOTED_IDENT, sqllexer.FUNCTION:
		if glued && number { // 0b01, 12abc
			f.number = true
			return
		}
		f.name(t.Value)
	case sqllexer.COMMAND, sqllexer.KEYWORD, sqllexer.ALIAS_INDICATOR, sqllexer.CTE_INDICATOR, sqllexer.PROC_INDICATOR:
		f.put(canonical(spellings, t.Value), false)
	default:
		f.put(canonical(spellings, t.Value), t.Type != sqllexer.UNKNOWN)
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

// name adds an identifier without unnecessary quotes.
func (f *normaliser) name(text string) {
	text = strings.ToLower(text)
	if strings.IndexByte(text, '`') >= 0 && !strings.ContainsAny(text, " ()") {
		text = strings.ReplaceAll(text, "`", "")
	}
	if text == "null" || text == "true" || text == "false" {
		f.literal()
		return
	}
	f.put(canonical(spellings, text), true)
}

// signed adds a number. The lexer includes a preceding + or - in it, even if that is an operator.
func (f *normaliser) signed(text string) {
	if text[0] == '-' || text[0] == '+' {
		if f.last(0).value {
			f.put(text[:1], false)
		}
	}
	f.literal()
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

// dropPrefix removes a string's introducer: x'4D', _utf8'a'.
func (f *normaliser) dropPrefix() {
	if p := f.last(0).text; p == "x" || p == "b" || p == "n" || (len(p) > 1 && p[0] == '_') {
		f.out = f.out[:len(f.out)-1]
	}
}

// operator adds an operator, which the lexer may have merged with a placeholder.
func (f *normaliser) operator(text string) {
	before, after, found := strings.Cut(text, placeholder)
	if before != "" {
		f.put(canonical(spellings, before), false)
	}
	if found {
		f.literal()
		if after != "" {
			f.operator(after)
		}
	}
}

// punctuation adds a parenthesis, comma or dot. Identical rows collapse to one; "..." is how digest texts write a list.
func (f *normaliser) punctuation(text string) {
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
		f.put(text, false)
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
	switch {
	case m.text == "," || m.text == ")" || m.text == ";" || m.text == "." || before.text == "(" || strings.HasSuffix(before.text, "."):
		return false
	case m.text == "(":
		return !before.value || before.text == placeholder || before.text == ")"
	}
	return true
}
