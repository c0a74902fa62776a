package ddl

import (
	"fmt"
	"slices"
	"strconv"
	"strings"
)

// SyntaxError says where a statement is not understood. A server may still accept it.
type SyntaxError struct {
	Offset int    // in bytes
	Near   string // "" at the end; "?" for a literal, which could be a secret
}

func (e *SyntaxError) Error() string {
	if e.Near == "" {
		return "the statement seems incomplete, or has too many clauses"
	}
	if among(e.Near, "alter", "create", "drop", "insert", "update", "delete", "rename", "select", "set") {
		return fmt.Sprintf("the statement is not understood at %q: is a semicolon missing before it?", e.Near)
	}
	return fmt.Sprintf("the statement is not understood at %.40q", e.Near)
}

// parser keeps its first error and is at the end from then on, so that the grammar needs no error handling.
type parser struct {
	text   string
	schema string
	server Server
	tokens []token // those not read yet
	err    error
	// tolerant is for what a server has printed, which is right even if we do not understand it.
	tolerant bool

	last    token // that next has read
	skipped bool  // until has passed over something
	calls   []Name
}

func newParser(text, schema string, server Server) *parser {
	tokens, err := tokenize(text, server)
	for len(tokens) > 0 && tokens[len(tokens)-1].is(";") {
		tokens = tokens[:len(tokens)-1]
	}
	return &parser{text: text, schema: schema, server: server, tokens: tokens, err: err}
}

func (p *parser) done() bool { return len(p.tokens) == 0 }

func (p *parser) peek(ahead int) token {
	if ahead >= len(p.tokens) {
		return token{start: len(p.text)}
	}
	return p.tokens[ahead]
}

func (p *parser) fail() {
	t := p.peek(0)
	if t.kind == stringToken || t.kind == numberToken {
		t.text = "?"
	}
	if p.err == nil {
		p.err = &SyntaxError{Offset: t.start, Near: t.text}
	}
	p.tokens = nil
}

func (p *parser) require(ok bool) {
	if !ok {
		p.fail()
	}
}

// next reads a token of one of these kinds, or of any if none is given.
func (p *parser) next(kinds ...tokenKind) token {
	t := p.peek(0)
	if p.done() || (len(kinds) > 0 && !slices.Contains(kinds, t.kind)) {
		p.fail()
		return token{}
	}
	p.tokens, p.last = p.tokens[1:], t
	return t
}

// choose reads the first of the phrases that follows, and returns it or "". Spaces separate a phrase's tokens.
func (p *parser) choose(phrases ...string) string {
phrases:
	for _, phrase := range phrases {
		n := 0
		for word := range strings.SplitSeq(phrase, " ") {
			if !p.peek(n).is(word) {
				continue phrases
			}
			n++
		}
		p.tokens = p.tokens[n:]
		return phrase
	}
	return ""
}

func (p *parser) accept(phrases ...string) bool { return p.choose(phrases...) != "" }

func (p *parser) at(phrases ...string) bool {
	ahead := parser{tokens: p.tokens}
	return ahead.accept(phrases...)
}

func (p *parser) expect(phrases ...string) string {
	phrase := p.choose(phrases...)
	p.require(phrase != "")
	return phrase
}

// acceptMariaDB is accept for words that MySQL rejects.
func (p *parser) acceptMariaDB(phrases ...string) bool {
	return (p.server.mariaDB() || p.server.Release == 0) && p.accept(phrases...)
}

func (p *parser) name() string {
	p.require(p.peek(0).text != "")
	return p.next(wordToken, nameToken).text
}

func (p *parser) value() string { return p.next(wordToken, nameToken, stringToken, numberToken).text }

func (p *parser) literal() string { return p.next(stringToken).text }

func (p *parser) number() int {
	n, err := strconv.ParseInt(p.peek(0).text, 10, 32)
	p.require(err == nil)
	p.next(numberToken)
	return int(n)
}

func (p *parser) table() Name {
	first := p.name()
	if p.accept(".") {
		return Name{first, p.name()}
	}
	return Name{p.schema, first}
}

// list reads items with commas between them.
func list[T any](p *parser, item func() T) []T {
	items := []T{item()}
	for p.accept(",") {
		items = append(items, item())
	}
	return items
}

func bracketed[T any](p *parser, item func() T) []T {
	p.expect("(")
	defer p.expect(")")
	return list(p, item)
}

// until reads up to one of the phrases outside brackets, or to the end. It does not read into another statement.
func (p *parser) until(phrases ...string) []token {
	from, depth := p.tokens, 0
	p.last = token{}
	for !p.done() && (depth > 0 || !p.at(phrases...)) {
		p.skipped = true
		p.call()
		switch t := p.peek(0); {
		case t.is("("):
			depth++
		case t.is(")"):
			depth--
		case t.is(".") && p.peek(1).kind == wordToken: // a name, even if it looks like a keyword
			p.next()
		}
		p.require(depth >= 0 && !p.at(";"))
		p.next()
	}
	p.require(depth == 0)
	return p.since(from)
}

// brackets reads a pair, and returns what is between them.
func (p *parser) brackets() []token {
	p.expect("(")
	defer p.expect(")")
	return p.until(")")
}

// since returns what was read after p.tokens was from.
func (p *parser) since(from []token) []token { return from[:len(from)-len(p.tokens)] }

// source returns tokens as they were written, without the comments between them.
func (p *parser) source(tokens []token) string {
	var text strings.Builder
	for i, t := range tokens {
		// A space after two minus signs would begin a comment.
		if i > 0 && tokens[i-1].end < t.start && !strings.HasSuffix(text.String(), "--") {
			text.WriteByte(' ')
		}
		text.WriteString(p.text[t.start:t.end])
	}
	return text.String()
}
