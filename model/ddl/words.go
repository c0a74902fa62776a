package ddl

import (
	"slices"
	"strings"
)

// Words is what can be told from the parts of a statement that the grammar passes over.
type Words struct {
	Calls     []Name // what looks like a function; Schema is "" unless it is written
	Sequences []Name // from which it takes values

	words map[string]bool
}

// Says reports whether the text has one of these words or signs, outside of quotes. They are given in lower case.
func (w *Words) Says(words ...string) bool {
	return slices.ContainsFunc(words, func(word string) bool { return w.words[word] })
}

// WordsOf reads stored code, such as the body of a trigger.
func WordsOf(text, schema string, server Server) (Words, error) {
	p := newParser(text, schema, server)
	w := p.words()
	for ; !p.done(); p.next() {
		p.call()
	}
	w.Calls = p.calls
	return w, p.err
}

// words looks at all that is left, on a copy of the parser.
func (p parser) words() Words {
	w := Words{words: map[string]bool{}}
	for !p.done() {
		if p.accept("nextval (", "lastval (", "setval (", "next value for", "previous value for") {
			w.Sequences = append(w.Sequences, p.table())
		} else if t := p.next(); t.kind == wordToken || t.kind == symbolToken {
			w.words[strings.ToLower(t.text)] = true
		}
	}
	return w
}

// call notes a function that begins at the next token. What follows a bracket or one of the other words is a keyword,
// a type or a table.
func (p *parser) call() {
	first := p.peek(0)
	switch {
	case first.kind != wordToken && first.kind != nameToken:
	case p.last.is(")") || p.last.is(".") || p.last.is("as") || p.last.is("into"):
	case p.peek(1).is("("):
		p.calls = append(p.calls, Name{Table: first.text})
	case p.peek(1).is(".") && p.peek(3).is("("):
		p.calls = append(p.calls, Name{first.text, p.peek(2).text})
	}
}
