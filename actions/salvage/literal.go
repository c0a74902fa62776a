package salvage

import (
	"fmt"
	"net/netip"
	"strconv"
	"strings"
	"unicode/utf8"

	"golang.org/x/text/encoding/charmap"

	"github.com/galeratop/galeratop/collector/writeset"
	"github.com/galeratop/galeratop/internal/lazy"
	"github.com/galeratop/galeratop/internal/quote"
	"github.com/galeratop/galeratop/model"
)

var fixedWidths = map[string]int{"uuid": 16, "inet6": 16, "inet4": 4}

// text restores the zeros at the end of a binary value, which events leave out.
func (c *Column) text(v writeset.Value) string {
	text, width := v.Text(strings.Contains(c.Type, " unsigned")), fixedWidths[c.Type]
	if rest, fixed := strings.CutPrefix(c.Type, "binary("); fixed {
		width, _ = strconv.Atoi(strings.TrimSuffix(rest, ")"))
	}
	return text + strings.Repeat("\x00", max(width-len(text), 0))
}

// readable reports whether a string has the same bytes in UTF-8, and shows all of them.
func (c *Column) readable(text string) bool {
	if strings.HasPrefix(c.Charset, "utf8") {
		return utf8.ValidString(text) && model.Printable(text, 0) == text
	}
	return (c.Charset == "ascii" || strings.HasPrefix(c.Charset, "latin")) && model.IsPrintableASCII(text)
}

var charsetName = lazy.Regexp(`^\w+$`)

// literal means the same under any sql_mode, and nothing to a client. Other strings are hexadecimal.
func (c *Column) literal(v writeset.Value) string {
	switch text := c.text(v); {
	case v.Null:
		return "NULL"
	case v.Class() == writeset.Number:
		return text
	case v.Class() == writeset.Temporal:
		return quote.Plain(text)
	default:
		return c.textLiteral(text)
	}
}

func (c *Column) textLiteral(text string) string {
	switch {
	case c.readable(text) && quote.IsPlain(text):
		return quote.Plain(text)
	case charsetName().MatchString(c.Charset):
		return fmt.Sprintf("_%s X'%x'", c.Charset, text)
	}
	return fmt.Sprintf("X'%x'", text)
}

// shown returns a value for a person; nil stands for NULL.
func (c *Column) shown(v writeset.Value) *string {
	text := c.text(v)
	switch {
	case v.Null:
		return nil
	case strings.HasPrefix(c.Type, "enum('"), strings.HasPrefix(c.Type, "set('"):
		text = c.members(text)
	case c.Type == "uuid" && len(text) == fixedWidths[c.Type]:
		text = fmt.Sprintf("%x-%x-%x-%x-%x", text[:4], text[4:6], text[6:8], text[8:10], text[10:])
	case fixedWidths[c.Type] > 0:
		address, _ := netip.AddrFromSlice([]byte(text))
		text = address.String()
	case c.Charset == "latin1":
		text, _ = charmap.Windows1252.NewDecoder().String(text)
	case v.Class() == writeset.Opaque || strings.HasPrefix(c.Type, "vector") || !utf8.ValidString(text):
		text = fmt.Sprintf("0x%x", text)
	}
	return &text
}

// members names the position of an ENUM, or the bits of a SET.
func (c *Column) members(number string) string {
	n, _ := strconv.ParseUint(number, 10, 64)
	var chosen []string
	for i, name := range c.memberNames() {
		if n == c.memberValue(i) || (c.isSet() && n&c.memberValue(i) != 0) {
			chosen = append(chosen, name)
		}
	}
	return strings.Join(chosen, ",")
}

func (c *Column) isSet() bool { return strings.HasPrefix(c.Type, "set(") }

func (c *Column) memberValue(i int) uint64 {
	if c.isSet() {
		return 1 << i
	}
	return uint64(i) + 1 //nolint:gosec // it is an index
}

var (
	member          = lazy.Regexp(`'(?:[^']|'')*'`)
	unescapedMember = strings.NewReplacer("''", "'", `\\`, `\`, `\n`, "\n", `\r`, "\r", `\0`, "\x00")
)

// memberNames returns those of an ENUM or a SET.
func (c *Column) memberNames() []string {
	if c.Members != nil {
		return c.Members
	}
	names := member().FindAllString(c.Type, -1)
	for i, name := range names {
		names[i] = unescapedMember.Replace(name[1 : len(name)-1])
	}
	return names
}
