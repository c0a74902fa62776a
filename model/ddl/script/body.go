package script

import (
	"slices"
	"strings"
)

// body follows BEGIN and END in a stored program. Tools that send a file as it is need no DELIMITER around one.
type body struct {
	program bool
	other   bool // the statement is known to be none
	depth   int
	last    string
}

func (b *body) read(token string) {
	if b.other {
		return
	}
	word, last := strings.ToLower(token), b.last
	is := func(words ...string) bool { return slices.Contains(words, word) }
	b.last = word
	switch {
	case last == "":
		b.other = !is("create")
	case !b.program:
		b.program, b.other = is("procedure", "function", "trigger", "event"), is("table", "index", "view")
	case last == "." || last == "@":
		b.last = "name"
	case is("end"):
		b.depth--
	case last == "end" && is("if", "loop", "while", "repeat", "for"): // their beginnings were not counted
		b.depth++
	case last != "end" && is("begin", "case"):
		b.depth++
	}
}
