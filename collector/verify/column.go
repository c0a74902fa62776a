package verify

import (
	"fmt"
	"strings"

	"github.com/galeratop/galeratop/internal/quote"
)

// class selects how a column is serialised, so that values have the same text on every server exactly if they are
// equal.
type class int

const (
	long    class = iota // hashed, as it may exceed a packet; also used for unknown types
	text                 // as bytes: collations treat different strings as equal
	number               // unchanged
	coded                // as a number: labels may contain anything
	inexact              // as the shortest text that round-trips a DOUBLE; a FLOAT would lose digits
	plain                // a short string of digits, letters and punctuation
)

var classes = map[string]class{
	"char": text, "varchar": text, "binary": text, "varbinary": text, "tinytext": text, "tinyblob": text,
	"tinyint": number, "smallint": number, "mediumint": number, "int": number, "bigint": number, "decimal": number, "year": number,
	"enum": coded, "set": coded, "bit": coded,
	"float": inexact, "double": inexact,
	"date": plain, "time": plain, "datetime": plain, "timestamp": plain, "uuid": plain, "inet4": plain, "inet6": plain,
}

// column is one column as a server describes it.
type column struct {
	name      string
	kind      string // int
	full      string // int(11) unsigned
	charset   string // as the server names it
	collation string
	nullable  string
	extra     string
	generated string // its expression
}

func (c *column) class() class { return classes[c.kind] }

// computed reports whether the values follow from the other columns, or from when a row was written.
func (c *column) computed() bool {
	return strings.Contains(c.extra, "VIRTUAL") || strings.HasPrefix(c.generated, "ROW ")
}

// hashInput returns an expression that serialises the value. It contains commas only behind a length prefix, and is
// NULL only if the value cannot be read.
func (c *column) hashInput() string {
	n := quote.Name(c.name)
	switch c.class() {
	case text:
		return "IF(" + n + " IS NULL,'-',CONCAT(LENGTH(" + n + "),':',CAST(" + n + " AS BINARY)))"
	case number:
		return "IFNULL(" + n + ",'-')"
	case coded, inexact, plain:
		return "IFNULL(CONCAT(" + c.exact() + "),'-')"
	case long:
	}
	return "IF(" + n + " IS NULL,'-',SHA2(" + n + ",256))"
}

// hashArguments returns arguments of CONCAT that give the same text as hashInput, at less cost, if the value is not NULL.
func (c *column) hashArguments() string {
	n := quote.Name(c.name)
	switch c.class() {
	case text:
		return "LENGTH(" + n + "),':',CAST(" + n + " AS BINARY)"
	case number, plain:
		return n
	case coded, inexact, long:
	}
	return c.hashInput()
}

// exact returns an expression whose result round-trips through literal.
func (c *column) exact() string {
	n := quote.Name(c.name)
	switch c.class() {
	case text:
		return "HEX(" + n + ")"
	case coded:
		return "CAST(" + n + " AS UNSIGNED)"
	case inexact:
		return n + "*1e0"
	case plain:
		return "CONCAT(" + n + ")"
	case long:
		return fmt.Sprintf("IF(CHAR_LENGTH(%s)>%d,NULL,HEX(%s))", n, maxKeyChars, n)
	case number:
	}
	return n
}

// literal turns a result of exact into an SQL literal. The server is not trusted: an unexpected character yields "",
// which makes the statement invalid.
func (c *column) literal(value string) string {
	allowed := "0123456789.e+-"
	switch c.class() {
	case text, long:
		allowed = "0123456789ABCDEF"
	case plain:
		allowed = "0123456789abcdef:.- "
	case number, coded, inexact:
	}
	if strings.ContainsFunc(value, func(r rune) bool { return !strings.ContainsRune(allowed, r) }) {
		return ""
	}
	bytes := c.class() == text || c.class() == long
	switch {
	case c.class() == plain:
		return quote.Literal(value)
	case bytes && c.charset != "":
		return "_" + c.charset + " X'" + value + "'"
	case bytes:
		return "X'" + value + "'"
	case c.class() == inexact && !strings.Contains(value, "e"):
		return value + "e0"
	}
	return value
}

// comparableType returns the type and collation, which must match for values to be compared.
func (c *column) comparableType() string {
	return displayWidth.ReplaceAllString(c.full, "$1") + " " + canonicalCollation(c.collation)
}

// versionDependent reports whether the text of equal values depends on the server's version.
func (c *column) versionDependent() bool {
	return c.class() == long && c.charset == "" && !strings.HasSuffix(c.kind, "blob")
}
