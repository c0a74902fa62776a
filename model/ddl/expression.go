package ddl

import (
	"encoding/hex"
	"slices"
	"strings"

	"github.com/galeratop/galeratop/internal/sqlscan"
)

// Expression is SQL that is compared but not understood: its tokens, with names unquoted and in lower case.
// It is not fit to be sent to a server.
type Expression []string

func (e Expression) String() string { return strings.Join(e, " ") }

func (e Expression) mentions(column string) bool { return among(column, e...) }

func isName(word string) bool {
	return word != "" && sqlscan.WordByte(word[0]) && numberPattern.FindString(word) != word
}

// variesByRow is false for a default that MariaDB is known to compute once for all rows.
func (e Expression) variesByRow() bool {
	return slices.ContainsFunc(e, func(word string) bool {
		return isName(word) && !among(word, currentTime, "now", "curdate", "current_date", "utc_timestamp", "json_array", "json_object", "rand")
	})
}

func (e Expression) renamed(names map[string]string) Expression {
	e = slices.Clone(e)
	for i, word := range e {
		if name, ok := names[word]; ok {
			e[i] = strings.ToLower(name)
		}
	}
	return e
}

func expressionOf(tokens []token) Expression {
	var e Expression
	for i, t := range tokens {
		switch {
		case t.kind == stringToken:
			e = append(e, "'"+t.text+"'")
		case i+1 == len(tokens) || !introduces(t, tokens[i+1]):
			e = append(e, strings.ToLower(t.text))
		}
	}
	return e
}

// introduces recognises _utf8mb4'text'.
func introduces(t, next token) bool {
	return t.kind == wordToken && next.kind == stringToken && (t.text[0] == '_' || t.is("n"))
}

// expression reads one in brackets.
func (p *parser) expression() Expression {
	tokens := p.brackets()
	p.require(len(tokens) > 0)
	// MySQL prints a second pair.
	if inner := (parser{tokens: tokens}); inner.accept("(") {
		if within := inner.until(")"); len(inner.tokens) == 1 && len(within) > 0 {
			tokens = within
		}
	}
	return expressionOf(tokens)
}

const currentTime = "current_timestamp"

func (p *parser) currentTime() bool {
	found := p.accept(currentTime, "now", "localtime", "localtimestamp")
	if found && p.at("(") {
		p.brackets()
	}
	return found
}

// defaultValue returns a constant as one token in quotes, as MySQL prints it, and anything computed in brackets.
func (p *parser) defaultValue() Expression {
	if introduces(p.peek(0), p.peek(1)) {
		p.next()
	}
	from := p.tokens
	switch {
	case p.accept("null"):
		return nil
	case p.accept("true", "false"):
		return Expression{map[bool]string{true: "'1'", false: "'0'"}[from[0].is("true")]}
	case p.currentTime():
		return Expression{currentTime}
	case p.at("("):
		return slices.Concat(Expression{"("}, p.expression(), Expression{")"})
	case p.peek(1).kind == stringToken && p.accept("b", "x"):
		return binaryLiteral(from[0].text + p.literal())
	case p.peek(0).kind == wordToken && strings.HasPrefix(p.peek(0).text, "0"): // 0x1F, 0b1
		return binaryLiteral(p.value()[1:])
	case p.peek(0).kind == wordToken || p.peek(0).kind == nameToken:
		p.next()
		if p.at("(") {
			p.brackets()
		}
		return slices.Concat(Expression{"("}, expressionOf(p.since(from)), Expression{")"})
	}
	sign := strings.TrimPrefix(p.choose("-", "+"), "+")
	return Expression{"'" + sign + p.value() + "'"}
}

// binaryLiteral takes x1F or b1. Newer releases print in hexadecimal what older ones print as a string.
func binaryLiteral(text string) Expression {
	digits, isHex := strings.CutPrefix(strings.ToLower(text), "x")
	if value, err := hex.DecodeString(digits); isHex && err == nil {
		return Expression{"'" + string(value) + "'"}
	}
	return Expression{strings.ToLower(text)}
}
