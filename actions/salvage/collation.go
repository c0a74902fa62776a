package salvage

import (
	"strings"
	"unicode/utf8"

	"golang.org/x/text/encoding/charmap"

	"github.com/galeratop/galeratop/internal/collation"
	"github.com/galeratop/galeratop/model"
)

// keyValueOf is valueOf for a unique key: values that its collations may take for equal are the same.
func (r *row) keyValueOf(in image, columns ...int) (value string, complete bool) {
	value, complete = r.valueOf(in, columns...)
	if !complete || model.IsPrintableASCII(strings.ReplaceAll(value, "\x00", "")) {
		return value, complete
	}
	parts := make([]string, len(columns))
	for n, i := range columns {
		c := r.table.Columns[i]
		parts[n] = c.weight(c.text(r.at(in, i)))
	}
	return strings.Join(parts, "\x00"), true
}

// weight errs towards equality: that holds a row back, where the restore would otherwise fail halfway.
func (c *Column) weight(text string) string {
	if c.Charset == "latin1" {
		text, _ = charmap.Windows1252.NewDecoder().String(text) // any byte is a character
	}
	if c.Charset == "" || !collation.IgnoresAccents(c.Collation) || !utf8.ValidString(text) {
		return fold(text)
	}
	return collation.Loose(text)
}
