package salvage

import (
	"strings"
	"unicode"
	"unicode/utf8"

	"golang.org/x/text/encoding/charmap"
	"golang.org/x/text/unicode/norm"

	"github.com/galeratop/galeratop/model"
)

// plainLetters are those that Unicode's collation takes for others, although they do not decompose.
var plainLetters = strings.NewReplacer(
	"ß", "ss", "æ", "ae", "œ", "oe", "ø", "o", "đ", "d", "ð", "d", "ł", "l", "ħ", "h", "ς", "σ",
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
	if !c.ignoresAccents() || !utf8.ValidString(text) {
		return fold(text)
	}
	return plainLetters.Replace(fold(strings.Map(func(r rune) rune {
		if unicode.In(r, unicode.Mn, unicode.Cf) {
			return -1
		}
		return r
	}, norm.NFKD.String(text))))
}

// ignoresAccents is also true if the collation is not known, as in the files of earlier releases.
func (c *Column) ignoresAccents() bool {
	isExact := strings.HasSuffix(c.Collation, "_bin") || strings.Contains(c.Collation, "_as_")
	return c.Charset != "" && !isExact
}
