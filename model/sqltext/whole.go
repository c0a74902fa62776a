package sqltext

import (
	"regexp"
	"strings"

	"github.com/galeratop/galeratop/internal/sqlscan"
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
	if form, known := f.byShape[string(f.Shape(sql))]; known {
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

// Shape costs far less than a normal form, and statements with the same one have the same form. It is valid until the
// next call of a method.
func (f *Forms) Shape(sql string) []byte {
	f.shape = appendShape(f.shape[:0], sql)
	return f.shape
}

// appendShape empties strings, numbers and comments, so that all calls of a statement are normalised once.
func appendShape(out []byte, sql string) []byte {
	for i := 0; i < len(sql) && len(out) <= wholeLimit; {
		if end := plainEnd(sql, i); end > i {
			out, i = append(out, sql[i:end]...), end
			continue
		}
		t := tokenAt(withEscapes, sql, i)
		if t.Open { // the whole text decides what that means
			return append(out[:0], sql[:min(len(sql), wholeLimit)]...)
		}
		if t.Kind == sqlscan.LineComment && t.End() < len(sql) { // the last may have swallowed the statement
			t.Kind = sqlscan.Comment
		}
		out, i = append(out, standIn(t)...), t.End()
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
		if inName := sqlscan.WordByte(sql[i]) && i > 0 && sqlscan.WordByte(sql[i-1]); !inName {
			break
		}
	}
	return i
}

// standIn returns the same for all tokens that differ only in their value.
func standIn(t sqlscan.Token) string {
	switch {
	case t.Kind == sqlscan.String:
		return "''"
	case t.Kind == sqlscan.Comment:
		return " "
	case t.Kind == sqlscan.Number, strings.HasPrefix(t.Text, "0x"):
		return "1"
	}
	return t.Text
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
	`(?i)^(show|set session|set names) |^(select|set) @@|^select .* as galeratop_|` +
		`^select (connection_id|unix_timestamp|utc_timestamp)\b|^select current_user\(\)$|` +
		`^select .*\b(information_schema|performance_schema|mysql)\.`)

// IsMonitoring reports whether a normal form only looks at the server, as the statements of galeratop do.
func IsMonitoring(form string) bool { return looksAtServer.MatchString(form) }
