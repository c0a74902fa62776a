package errorlog

import (
	"slices"
	"strings"
)

// In a container, a script runs before the server and writes to the same log. If it gives up, there is a failed start of
// which the server has not logged a word.

// entered reads a line with which such a script begins. The official image writes it again as another user.
func (p *reader) entered() {
	if r := p.run; r != nil && r.scripted && len(r.Clues) == 0 {
		return
	}
	p.begin()
	p.run.scripted, p.run.last = true, p.run.Start
}

// leaveScript forgets a script that has got as far as the server: what it complained of did not stop it.
func (p *reader) leaveScript() {
	if r := p.run; r != nil && r.scripted && r.End == Unended {
		p.run = nil
	}
}

// endScript ends a script that is followed by no server, and reports whether it is a start worth telling.
func (p *reader) endScript() bool {
	r := p.run
	waits := slices.ContainsFunc(r.Clues, func(c Clue) bool { return c.Cause != nil && c.Cause.Lasting })
	if len(r.Clues) > 0 && (r.End == EndVanished || (r.End == Unended && !waits)) {
		r.End = EndAborted
		p.out(Event{Line: r.last, Kind: Aborted})
	}
	return len(r.Clues) > 0
}

// cutBitnami reads "mariadb 11:00:59.32 ERROR ==> text". Its time has no date, and is left out.
func cutBitnami(text string) (level Level, rest string, ok bool) {
	head, rest, found := strings.Cut(text, " ==> ")
	if !found || len(head) > maxPrefix {
		return Plain, text, false
	}
	head = strings.TrimRight(head, " ")
	switch head[strings.LastIndexByte(head, ' ')+1:] {
	case "INFO", "DEBUG":
		return Note, rest, true
	case "WARN":
		return Warning, rest, true
	case "ERROR":
		return Error, rest, true
	}
	return Plain, text, false
}
