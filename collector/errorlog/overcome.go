package errorlog

import (
	"slices"
	"strings"

	"github.com/galeratop/galeratop/model/history"
)

// Succeeded reports whether the event says that the joiner's SST script has done its work.
func (e *Event) Succeeded() bool {
	return (e.Kind == ReceivedSST || e.Kind == CompletedSST) && e.Position.Seqno >= 0
}

// Overcomes reports whether the event proves that a line of the same log did no harm: a start that goes well logs troubles too.
func (e *Event) Overcomes(c Clue) bool {
	before := c.Number < e.Number
	switch {
	case e.Kind == Requested:
		return before && c.Cause != nil && c.Cause.ID == causeEarlierSST
	case !e.Succeeded():
		return false
	case before:
		// The server opens its data before it reports the SST, so its own errors may be about something else.
		return !c.Stamped || c.Level < Error || !explains(c.Line, c.Cause)
	}
	return c.At.Sub(e.At) <= windDown && (isCleanup(c.Text) || strings.Contains(c.Text, "Process completed with error"))
}

// isCleanup reports whether a line is from a script that removes its files.
func isCleanup(text string) bool { return strings.HasPrefix(text, "rm: ") }

func (r *life) dropOvercome(e *Event) {
	if r.End != Unended {
		return
	}
	r.Clues = slices.DeleteFunc(r.Clues, e.Overcomes)
	if e.Succeeded() {
		r.success = *e
	}
}

func (p *reader) listens() { p.takesPlain = strings.Contains(p.line.Text, "listening at tcp://") }

// usual reports whether every start of this server leaves the trace. One that speaks TLS and listens without it has
// socket.dynamic: it tries TLS first, also on itself, and then goes on without. Galera's timers are late while it
// connects.
func (p *reader) usual(c *Cause) bool {
	if c == nil {
		return false
	}
	starting := p.run != nil && !p.run.Joined
	pauseAtStart := c.ID == causeFrozen && starting
	return pauseAtStart || (c.ID == causeTLSOneSide && p.takesPlain)
}

func (p *reader) completedSST() {
	p.tell(Event{Kind: CompletedSST, Position: history.Position{Seqno: numberAfter(p.line.Text, "seqno: ")}})
}
