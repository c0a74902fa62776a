package schema

import (
	"slices"
	"strconv"
	"strings"

	"github.com/galeratop/galeratop/internal/humanize"
)

// The server's limits, in characters of four bytes.
const (
	rowCharacters = 65535 / 4
	keyCharacters = 3072 / 4
)

// largerText is what CONVERT TO CHARACTER SET makes of a type, so that it holds as many characters as before.
var largerText = map[string]string{"tinytext": "TEXT", "text": "MEDIUMTEXT", "mediumtext": "LONGTEXT"}

// characters returns the length of a CHAR or VARCHAR column, and 0 for any other.
func (c *Column) characters() int64 {
	kind, rest, _ := strings.Cut(strings.ToLower(c.Type), "(")
	if kind != "char" && kind != "varchar" {
		return 0
	}
	digits, _, _ := strings.Cut(rest, ")")
	n, _ := strconv.ParseInt(digits, 10, 64)
	return n
}

// keyLength returns how many characters an index holds.
func (t *Table) keyLength(x *Index) (sum int64) {
	for _, p := range x.Parts {
		switch c := t.column(p.Column); {
		case c == nil || c.Charset == "":
		case p.Prefix > 0:
			sum += p.Prefix
		default:
			sum += c.characters()
		}
	}
	return sum
}

// conversionObstacle says what to do instead if CONVERT TO CHARACTER SET would fail or do harm, and otherwise returns "".
func (s *indexedScope) conversionObstacle(t *Table) string {
	var row int64
	for i := range t.Columns {
		row += t.Columns[i].characters()
	}
	isText := func(name string) bool { c := t.column(name); return c != nil && c.Charset != "" }
	joinsByText := slices.ContainsFunc(t.Foreign, func(k *ForeignKey) bool { return slices.ContainsFunc(k.Columns, isText) }) ||
		slices.ContainsFunc(s.referring[t], func(k *ForeignKey) bool { return slices.ContainsFunc(k.Referred, isText) })
	long := slices.IndexFunc(t.Indexes, func(x *Index) bool { return x.Kind == "BTREE" && t.keyLength(x) > keyCharacters })
	switch {
	case t.caseSensitive():
		return "Change the columns one by one, keeping a case-sensitive collation: " +
			"CONVERT TO CHARACTER SET would make all of them case-insensitive."
	case joinsByText:
		return "The server refuses to convert the columns of a foreign key: drop the key, convert both tables, and add it again."
	case row > rowCharacters:
		return "Make its longest VARCHAR columns TEXT first: in utf8mb4, a row would exceed 65,535 bytes."
	case long >= 0:
		return "Shorten index " + t.Indexes[long].Name + " first: in utf8mb4 it exceeds 3,072 bytes, and the server cuts or refuses it."
	}
	return ""
}

// conversionEffects says what CONVERT TO CHARACTER SET changes besides the narrow columns.
func (t *Table) conversionEffects(collation string) (out []string) {
	var larger, others []string
	for i := range t.Columns {
		c := &t.Columns[i]
		kind := strings.ToLower(c.Type)
		if to := largerText[kind]; to != "" && c.Charset != "utf8mb4" && c.Charset != "utf16" && c.Charset != "utf32" {
			larger = append(larger, c.Name+" from "+strings.ToUpper(kind)+" into "+to)
		}
		if c.Charset != "" && c.Collation != collation && slices.Contains(wide, c.Charset) {
			others = append(others, c.Name)
		}
	}
	if larger != nil {
		out = append(out, "The statement turns "+humanize.Some(larger)+". To keep a type, MODIFY the column instead.")
	}
	if others != nil {
		out = append(out, "It also gives its collation to "+humanize.Some(others)+".")
	}
	return out
}
