package sqltext

import (
	"regexp"
	"strings"
)

const (
	wholeLimit = 64 << 10 // bytes of a statement that are normalised, without its values
	cacheLimit = 4 << 20
)

// Forms is Normalise for statements that were read in full, also beyond DigestLimit. The zero value
// is ready. It is not safe for concurrent use.
type Forms struct {
	byShape map[string]string
	bytes   int
	shape   []byte
}

// Of returns a statement's normal form. It does not retain sql.
func (f *Forms) Of(sql string) string {
	f.shape = appendShape(f.shape[:0], sql)
	if form, known := f.byShape[string(f.shape)]; known {
		return form
	}
	if f.byShape == nil || f.bytes > cacheLimit {
		f.byShape, f.bytes = map[string]string{}, 0
	}
	shape := string(f.shape)
	form := normalFormWithin(shape, wholeLimit)
	f.byShape[shape] = form
	f.bytes += len(shape) + len(form)
	return form
}

// appendShape empties strings, numbers and comments, so that the lexer is needed once for all calls of a statement.
func appendShape(out []byte, sql string) []byte {
	for i := 0; i < len(sql) && len(out) <= wholeLimit; {
		if end := plainEnd(sql, i); end > i {
			out, i = append(out, sql[i:end]...), end
			continue
		}
		end, standIn := nextPart(sql, i)
		if end < 0 { // the lexer decides what an open quote means
			return append(out[:0], sql[:min(len(sql), wholeLimit)]...)
		}
		if standIn == "" {
			standIn = sql[i:end]
		}
		out, i = append(out, standIn...), end
	}
	return out
}

// opens has the bytes with which a value, a quoted name or a comment can begin.
var opens = func() (table [256]bool) {
	for _, c := range []byte("0123456789'\"`/#-") {
		table[c] = true
	}
	return table
}()

// plainEnd skips keywords, names and operators.
func plainEnd(sql string, i int) int {
	for ; i < len(sql); i++ {
		if !opens[sql[i]] {
			continue
		}
		if inName := isDigit(sql[i]) && i > 0 && WordByte(sql[i-1]); !inName {
			break
		}
	}
	return i
}

// nextPart returns the end of the token at i, or -1 if it is left open, and what stands for it if it is a value.
func nextPart(sql string, i int) (end int, standIn string) {
	switch c := sql[i]; {
	case isDigit(c):
		return nextWord(sql, i)
	case c == '\'' || c == '"':
		return quoteEnd(sql, i, true), "''"
	case c == '`':
		return quoteEnd(sql, i, false), ""
	case strings.HasPrefix(sql[i:], "/*"):
		return commentEnd(sql, i), " "
	case c == '#' || lineComment(sql[i:]):
		if length := strings.IndexByte(sql[i:], '\n'); length >= 0 {
			return i + length, " "
		}
		return len(sql), ""
	}
	return i + 1, ""
}

func nextWord(sql string, i int) (end int, standIn string) {
	digits := true
	for end = i; end < len(sql) && WordByte(sql[end]); end++ {
		digits = digits && isDigit(sql[end])
	}
	if digits || strings.HasPrefix(sql[i:], "0x") {
		return end, "1"
	}
	return end, ""
}

// columnList matches five or more plain columns in a normal form.
var columnList = regexp.MustCompile(`(select (?:distinct )?|\()([\w.]+)(?:(?: as \w+| \w+)?, [\w.]+){4,}` +
	`(?: as \w+| \w+)?(,| from |\))`)

// Brief shortens the column lists of a normal form, so that its table and conditions fit in a line.
func Brief(form string) string {
	const short = 120
	if len(form) <= short {
		return form
	}
	return columnList.ReplaceAllString(form, "$1$2, ...$3")
}

// looksAtServer matches the normal forms of what galeratop sends to watch a server.
var looksAtServer = regexp.MustCompile(
	`(?i)^(show|set session|set names) |^(select|set) @@|^select (connection_id|unix_timestamp|utc_timestamp)\b|` +
		`^select .*\b(information_schema|performance_schema|mysql)\.`)

// IsMonitoring reports whether a normal form only looks at the server, as the statements of galeratop do.
func IsMonitoring(form string) bool { return looksAtServer.MatchString(form) }
