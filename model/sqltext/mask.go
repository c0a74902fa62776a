package sqltext

import (
	"bytes"
	"strings"

	"github.com/galeratop/galeratop/internal/sqlscan"
)

// MaskLiterals replaces every literal with "?", so that a statement is safe on a shared screen. It also masks account
// names, and whole comments and hints, since applications put request and customer IDs there. Identifiers and user
// variables stay. Anything ambiguous is masked: double-quoted text, whatever truncation left open, and all from the
// first string on if a quote was not escaped. Masking is idempotent, and grows the text by at most a quarter plus eight
// bytes.
func MaskLiterals(sql string) string {
	m := masker{sql: sql, out: make([]byte, 0, len(sql)+8), trusted: misquotedFrom(withEscapes, sql, complete(sql))}
	for m.at < len(sql) {
		m.next()
	}
	return string(m.out)
}

type masker struct {
	sql     string
	at      int
	trusted int // the offset from which quotes cannot be trusted
	out     []byte
	// token and closed are the start and end in out of the last name or literal, which an @ may turn into an account.
	token, closed int
	host          bool // what follows is the host of an account
	settled       bool // backslashes are known to escape
	accounts      accountFinder
}

// next consumes one token.
func (m *masker) next() {
	t := tokenAt(withEscapes, m.sql, m.at)
	switch {
	case t.Kind == sqlscan.Space:
		m.put(t.Text, t.End())
	case t.Kind == sqlscan.Comment:
		m.put("/*?*/", t.End())
	case t.Kind == sqlscan.LineComment: // line breaks were stripped, so its end is unknown
		m.put("-- ?", len(m.sql))
	case isNumeral(t):
		m.literal(m.dottedEnd(t))
	case t.Kind == sqlscan.Word:
		m.word(t)
	case t.Kind == sqlscan.Name:
		m.name(t)
	case t.Kind == sqlscan.String:
		m.literal(m.quotedEnd(t))
	default:
		m.symbol(t)
	}
}

// after returns the token that touches t, or white space at the end of the text.
func (m *masker) after(t sqlscan.Token) sqlscan.Token {
	if t.End() == len(m.sql) {
		return sqlscan.Token{}
	}
	return withEscapes.At(m.sql, t.End())
}

func (m *masker) put(text string, next int) {
	m.out = append(m.out, text...)
	m.at, m.host = next, false
}

// operand writes a name, or what stands for a literal.
func (m *masker) operand(text string, next int) {
	m.token = len(m.out)
	m.put(text, next)
	m.closed = len(m.out)
}

// literal masks all up to next.
func (m *masker) literal(next int) {
	m.accounts.symbol(placeholder)
	m.operand(placeholder, next)
}

// dottedEnd returns the end of an address or a host name that begins with t.
func (m *masker) dottedEnd(t sqlscan.Token) int {
	end := t.End()
	for end < len(m.sql) && (sqlscan.WordByte(m.sql[end]) || m.sql[end] == '.') {
		end++
	}
	return end
}

// name writes a quoted identifier. One that is too long or not closed is masked.
func (m *masker) name(t sqlscan.Token) {
	const longest = 64*3 + len("``") // servers allow 64 characters
	end := m.quotedEnd(t)
	intact := !t.Open && end == t.End() && len(t.Text) <= longest
	if m.host || m.accounts.isAccount(t.Text, m.sql[t.End():]) {
		intact = false
	}
	if intact && !m.cutAt(end) {
		m.operand(t.Text, end)
		return
	}
	m.literal(end)
}

// cutAt reports whether the statement was truncated here, where an @host may have followed.
func (m *masker) cutAt(at int) bool {
	return m.sql[at:] == ellipsis || (at == len(m.sql) && at >= cutFrom)
}

// word writes a word, or the literal that it is the prefix of.
func (m *masker) word(t sqlscan.Token) {
	name, cut := strings.CutSuffix(t.Text, ellipsis)
	switch {
	case isPrefix(t.Text) && m.after(t).Kind == sqlscan.String:
		m.literal(m.quotedEnd(m.after(t)))
	case m.host:
		m.literal(m.dottedEnd(t))
	case cut && t.End() == len(m.sql):
		if name != "" {
			m.literal(t.End())
		}
		m.put(ellipsis, t.End())
	case m.accounts.isAccount(t.Text, m.sql[t.End():]):
		m.literal(t.End())
	default:
		m.operand(t.Text, t.End())
	}
}

func (m *masker) symbol(t sqlscan.Token) {
	sign := t.Text == "-" || t.Text == "+"
	switch {
	case sign && isNumeral(m.after(t)) && m.unarySign():
		m.literal(m.dottedEnd(m.after(t)))
	case t.Text == "@" && m.closed > 0 && m.closed == len(m.out): // unlike a variable, it has a name right before
		m.out = m.out[:m.token]
		m.put("?@", t.End())
		m.accounts.symbol(placeholder)
		m.host = true
	default:
		m.accounts.symbol(t.Text)
		m.put(t.Text, t.End())
	}
}

// unarySign reports whether a sign here belongs to the following number.
func (m *masker) unarySign() bool {
	before := bytes.TrimRight(m.out, " ")
	if len(before) == 0 {
		return true
	}
	return strings.IndexByte("=<>(,+-*/%|&^!~", before[len(before)-1]) >= 0 && !bytes.HasSuffix(before, []byte("*/"))
}

// quotedEnd returns the end of quoted text, or that of the statement if it is in doubt. Whether a backslash escapes a
// quote depends on the session's sql_mode, which is unknown unless the statement is whole and scans only with escapes.
func (m *masker) quotedEnd(t sqlscan.Token) int {
	if t.At >= m.trusted || HasCut(t.Text) {
		return len(m.sql)
	}
	ambiguous := !m.settled && strings.Contains(t.Text, `\`) && withoutEscapes.At(m.sql, t.At) != t
	if ambiguous {
		m.settled = complete(m.sql) && onlyScansIn(withEscapes, withoutEscapes, m.sql)
	}
	if ambiguous && !m.settled {
		return len(m.sql)
	}
	return t.End()
}
