package ddl

import (
	"math/big"
	"regexp"
	"slices"
	"strings"
	"unicode/utf8"
)

// ValueKind is the form of a value.
type ValueKind uint8

// The forms.
const (
	Calculated ValueKind = iota
	Null
	Default // the keyword
	Number
	String
)

// Value is what a write puts into a column.
type Value struct {
	Kind ValueKind
	Text string // unquoted for a String, else as written
}

// valueUntil reads up to a comma, or one of the phrases.
func (p *parser) valueUntil(ends ...string) Value {
	skipped := p.skipped
	tokens := p.until(append(ends, ",")...)
	p.require(len(tokens) > 0)
	v := Value{Text: p.source(tokens)}
	switch n := len(tokens); {
	case n == 1 && tokens[0].kind == stringToken:
		v = Value{String, tokens[0].text}
	case n == 1 && tokens[0].is("null"):
		v.Kind = Null
	case n == 1 && tokens[0].is("default"):
		v.Kind = Default
	case n > 0 && tokens[n-1].kind == numberToken && (n == 1 || (n == 2 && tokens[0].is("-"))):
		v.Kind = Number
	default:
		return v
	}
	p.skipped = skipped
	return v
}

// Constant returns the column's default, if that is a constant.
func (c *Column) Constant() (Value, bool) {
	if c.Default == nil {
		return Value{Null, "NULL"}, c.Nullable && c.Generated == nil
	}
	text, quoted := strings.CutPrefix(c.Default[0], "'")
	if c.Zerofill { // its zeros were dropped
		text = "0" + text
	}
	return Value{String, strings.TrimSuffix(text, "'")}, quoted && len(c.Default) == 1
}

// Required reports whether a strict server refuses a new row that leaves the column out.
func (c *Column) Required() bool {
	return !c.Nullable && c.Default == nil && c.Generated == nil && c.Rare == nil && !c.AutoIncrement && c.Type != "enum"
}

var noDate = regexp.MustCompile(`^\d{4}-(1[3-9]|[2-9]\d|\d+-(3[2-9]|[4-9]\d)|0?2-3\d)`)

// Refuses reports whether a constant is sure not to fit the column. A strict server then refuses the write.
func (c *Column) Refuses(v Value) bool {
	if v.Kind != Number && v.Kind != String {
		return false
	}
	switch c.class() {
	case integerClass, fractionClass:
		return c.refusesNumber(strings.ReplaceAll(v.Text, " ", ""))
	case timeClass:
		return v.Kind == String && (!strings.ContainsAny(v.Text, "0123456789") || noDate.MatchString(v.Text))
	case stringClass:
		return v.Kind == String && utf8.RuneCountInString(strings.TrimRight(v.Text, " ")) > c.Length
	case listClass:
		listed := slices.ContainsFunc(c.Values, func(own string) bool { return among(own, strings.TrimRight(v.Text, " ")) })
		return c.Type == "enum" && !listed && numberPattern.FindString(v.Text) == ""
	}
	return false
}

func (c *Column) refusesNumber(text string) bool {
	n, ok := new(big.Float).SetPrec(256).SetString(text)
	if !ok || (c.Unsigned && n.Sign() < 0) {
		return true
	}
	limit := new(big.Int)
	switch {
	case c.class() == integerClass:
		limit.Lsh(big.NewInt(1), uint(8*c.Bytes()-either(c.Unsigned, 0, 1)))
		limit.Add(limit, big.NewInt(either[int64](n.Sign() < 0, 1, 0)))
	case c.Type == "decimal":
		limit.Exp(big.NewInt(10), big.NewInt(int64(min(c.Length-c.Scale, 65))), nil)
	default:
		return false
	}
	return n.Abs(n).Cmp(new(big.Float).SetInt(limit)) >= 0
}
