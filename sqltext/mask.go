package sqltext

import (
	"bytes"
	"strings"

	"github.com/galeratop/galeratop/phrase"
)

// MaskLiterals replaces every literal with "?", so that a statement is safe on a shared screen. It also masks account
// names (user@host), and whole comments and hints, since applications put request and customer IDs there. Identifiers
// and user variables stay. Anything ambiguous is masked: double-quoted text, and whatever truncation left open. Masking
// is idempotent, and grows the text by at most a quarter plus eight bytes.
func MaskLiterals(sql string) string {
	m := masker{sql: sql, out: make([]byte, 0, len(sql)+8)}
	for m.at < len(sql) {
		m.next()
	}
	return string(m.out)
}

// masker scans a statement itself instead of using the lexer, which always treats a backslash as an escape. Under
// NO_BACKSLASH_ESCAPES that would show the contents of strings as identifiers.
type masker struct {
	sql string
	at  int
	out []byte
	// token and closed are the start and end in out of the last name or literal, which an @ may turn into an account.
	token, closed int
	account       bool // what follows is the host of an account
	settled       bool // backslashes are known to escape
}

// next consumes one token.
func (m *masker) next() {
	sql, i := m.sql, m.at
	c := sql[i]
	switch {
	case c == '\'' || c == '"':
		m.literal(m.quoted(i))
	case c == '`':
		m.name(m.quoted(i))
	case c == '/' && strings.HasPrefix(sql[i:], "/*"):
		m.put("/*?*/", commentEnd(sql, i))
	case c == '#' || c == '-' && lineComment(sql[i:]):
		// Line breaks were stripped, so the end of the comment is unknown.
		m.put("-- ?", len(sql))
	case numeral(sql, i):
		m.literal(numberEnd(sql, i))
	case (c == '-' || c == '+') && numeral(sql, i+1) && m.unarySign():
		m.literal(numberEnd(sql, i+1))
	case c == '@':
		m.atSign()
	case WordByte(c):
		m.word()
	default:
		m.put(sql[i:i+1], i+1)
	}
}

func (m *masker) put(text string, next int) {
	m.out = append(m.out, text...)
	m.at = next
	m.account = false
}

// literal writes a literal that ends at next.
func (m *masker) literal(next int) {
	m.token = len(m.out)
	m.put("?", next)
	m.closed = len(m.out)
}

// longestName is the longest name that servers allow, in bytes: 64 characters.
const longestName = 64 * 3

// name writes the backquoted identifier that ends at next. One that is too long or unterminated is masked.
func (m *masker) name(next int) {
	text := m.sql[m.at:next]
	if m.account || m.cutAt(next) || len(text) < 2 || text[len(text)-1] != '`' || len(text) > longestName+2 {
		m.literal(next)
		return
	}
	m.token = len(m.out)
	m.put(text, next)
	m.closed = len(m.out)
}

// ellipsis ends a truncated statement.
const ellipsis = "…"

// cutAt reports whether the statement was truncated here, where an @host may have followed.
func (m *masker) cutAt(at int) bool {
	return m.sql[at:] == ellipsis || at == len(m.sql) && len(m.sql) >= cutFrom
}

// prefixes introduce hexadecimal, bit and national strings.
var prefixes = [256]bool{'x': true, 'X': true, 'b': true, 'B': true, 'n': true, 'N': true}

// word writes a word, or the literal that it is the prefix of: x'4D', n'text',
// _utf8'text'.
func (m *masker) word() {
	end := m.at
	for end < len(m.sql) && WordByte(m.sql[end]) {
		end++
	}
	text := m.sql[m.at:end]
	if end < len(m.sql) && (m.sql[end] == '\'' || m.sql[end] == '"') && (text[0] == '_' || len(text) == 1 && prefixes[text[0]]) {
		m.literal(m.quoted(end))
		return
	}
	if m.account {
		for end < len(m.sql) && (WordByte(m.sql[end]) || m.sql[end] == '.') {
			end++
		}
		m.literal(end)
		return
	}
	if name, cut := strings.CutSuffix(text, ellipsis); cut && end == len(m.sql) && name != "" {
		m.literal(end)
		m.put(ellipsis, end)
		return
	}
	m.token = len(m.out)
	m.put(text, end)
	m.closed = len(m.out)
}

// atSign distinguishes an account from a variable: the account has a name right before.
func (m *masker) atSign() {
	if m.closed != len(m.out) || m.closed == 0 {
		m.put("@", m.at+1)
		return
	}
	m.out = m.out[:m.token]
	m.put("?@", m.at+1)
	m.account = true
}

// unarySign reports whether a sign here belongs to the following number.
func (m *masker) unarySign() bool {
	before := bytes.TrimRight(m.out, " ")
	if len(before) == 0 {
		return true
	}
	return strings.IndexByte("=<>(,+-*/%|&^!~", before[len(before)-1]) >= 0 && !bytes.HasSuffix(before, []byte("*/"))
}

// quoted returns the end of the quoted text at i. Whether a backslash escapes a quote depends on the session's
// sql_mode, which is unknown: unless the statement is complete and parses only with escapes, all the rest is masked.
func (m *masker) quoted(i int) int {
	quote := m.sql[i]
	for j := i + 1; j < len(m.sql); j++ {
		switch {
		case m.sql[j] == '\\' && quote != '`':
			if j+1 < len(m.sql) && m.sql[j+1] == quote && !m.settled {
				if m.settled = complete(m.sql) && balanced(m.sql, i, true) && !balanced(m.sql, i, false); !m.settled {
					return len(m.sql)
				}
			}
			j++
		case m.sql[j] == quote:
			if j+1 < len(m.sql) && m.sql[j+1] == quote {
				j++
				continue
			}
			if HasCut(m.sql[i:j]) {
				return len(m.sql)
			}
			return j + 1
		}
	}
	return len(m.sql)
}

// HasCut reports whether quoted text may have been truncated and then had more text appended. If so, the quote that
// seems to close it opens another literal.
func HasCut(text string) bool {
	return strings.Contains(text, ellipsis) || strings.Contains(text, hidden)
}

// cutFrom is the length from which the server may have truncated a statement without an ellipsis.
const cutFrom = 1000

func complete(sql string) bool {
	cut := func(mark string) bool { return strings.HasSuffix(sql, mark) }
	return len(sql) < cutFrom && !cut("…") && !cut("...") && !cut(hidden)
}

// balanced reports whether all quotes and comments from i on are terminated.
func balanced(sql string, i int, escapes bool) bool {
	for i < len(sql) {
		switch c := sql[i]; {
		case c == '\'' || c == '"' || c == '`':
			end := quoteEnd(sql, i, escapes && c != '`')
			if end < 0 {
				return false
			}
			i = end
		case strings.HasPrefix(sql[i:], "/*"):
			end := strings.Index(sql[i+2:], "*/")
			if end < 0 {
				return false
			}
			i += end + 4
		case c == '#' || lineComment(sql[i:]):
			return true
		default:
			i++
		}
	}
	return true
}

// quoteEnd returns the end of the quoted text at i, or -1.
func quoteEnd(sql string, i int, escapes bool) int {
	for j := i + 1; j < len(sql); j++ {
		switch {
		case sql[j] == '\\' && escapes:
			j++
		case sql[j] != sql[i]:
		case j+1 < len(sql) && sql[j+1] == sql[i]:
			j++
		default:
			return j + 1
		}
	}
	return -1
}

// commentEnd returns the end of the comment at i. Versioned comments are executed, so a */ within their strings or
// nested comments does not end them.
func commentEnd(sql string, i int) int {
	end := strings.Index(sql[i+2:], "*/")
	if end < 0 {
		return len(sql)
	}
	end += i + 4
	rest := sql[i+2:]
	if !strings.HasPrefix(rest, "!") && !strings.HasPrefix(rest, "M!") {
		return end
	}
	for j := i + 2; j < len(sql); {
		switch c := sql[j]; {
		case c == '\'' || c == '"' || c == '`':
			next := quoteEnd(sql, j, true)
			if next < 0 || strings.Contains(sql[j:next], `\`) {
				return len(sql)
			}
			j = next
		case strings.HasPrefix(sql[j:], "/*"):
			next := strings.Index(sql[j+2:], "*/")
			if next < 0 {
				return len(sql)
			}
			j += next + 4
		case strings.HasPrefix(sql[j:], "*/"):
			return max(end, j+2)
		default:
			j++
		}
	}
	return len(sql)
}

// lineComment reports whether text begins with --, followed by space.
func lineComment(text string) bool {
	return strings.HasPrefix(text, "--") && (len(text) == 2 || text[2] <= ' ')
}

// numeral reports whether a number begins at i: 12, .5, 0xFF.
func numeral(sql string, i int) bool {
	for i < len(sql) && (sql[i] == '.' || sql[i] == '$') {
		i++
	}
	return i < len(sql) && isDigit(sql[i])
}

// numberEnd is where the number that begins at i ends: 12, 1.5e-3, 0xFF.
func numberEnd(sql string, i int) int {
	for i < len(sql) && (WordByte(sql[i]) || sql[i] == '.' ||
		((sql[i] == '-' || sql[i] == '+') && i > 0 && phrase.Lower(sql[i-1]) == 'e' && i+1 < len(sql) && isDigit(sql[i+1]))) {
		i++
	}
	return i
}

func isDigit(c byte) bool { return c >= '0' && c <= '9' }

// WordByte reports whether a byte is valid in an unquoted identifier.
func WordByte(c byte) bool {
	return isDigit(c) || c >= 'a' && c <= 'z' || c >= 'A' && c <= 'Z' || c == '_' || c == '$' || c >= 0x80
}
