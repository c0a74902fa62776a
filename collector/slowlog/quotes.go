package slowlog

import (
	"bytes"

	"github.com/galeratop/galeratop/internal/sqlscan"
)

// Servers do not escape a statement, so the lines of a header may stand within a value. An open quote does not prove
// that: they also log syntax errors, and statements under NO_BACKSLASH_ESCAPES. Only the lines that follow can tell.

// openAfter returns what begins the quote or comment that is open after a line, or "". open is the same before it.
func openAfter(open string, line []byte) string {
	if open == "" {
		return sqlscan.Unclosed(string(line))
	}
	return sqlscan.Unclosed(open + "\n" + string(line))
}

// feed takes the next line. From a header within quotes, it holds the lines until it is clear whose they are.
func (p *parser) feed(line []byte) {
	if p.held == nil {
		inValue := p.open != "" && !p.entry.Cut
		if !inValue || !p.endsEntry(line) {
			p.take(line)
			return
		}
		p.heldOpen = p.open
	}
	p.held = append(append(p.held, line...), '\n')
	// An entry that a statement quotes is older than that statement.
	isLater := p.ended() && begins(line, "SET ") && !stampIn(line).Before(p.entry.Start)
	unfinished := p.heldOpen == "" && p.endsEntry(line)
	p.heldOpen = openAfter(p.heldOpen, line)
	switch {
	case isLater, unfinished, len(p.held) > textLimit:
		p.release(p.take)
	case p.heldOpen == "" && ends(line, ";"):
		p.release(p.addText)
	}
}

func (p *parser) release(to func(line []byte)) {
	for line := range bytes.Lines(p.held) {
		to(line[:len(line)-1])
	}
	p.held = nil
}
