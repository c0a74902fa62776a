package errorlog

import (
	"io"
	"iter"
	"regexp"
	"slices"
	"strings"
	"time"

	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/model/secret"
	"github.com/galeratop/galeratop/model/sqltext"
)

// Read yields the events of a log in its order, and at most one error, last: what came before the error still holds.
// The log may be compressed, and its lines wrapped by the journal, syslog, a container runtime or a log collector. zone
// applies to times that have none. Memory does not grow with the log.
func Read(r io.Reader, zone *time.Location) iter.Seq2[Event, error] {
	return ReadEach(r, zone, nil)
}

// maxContainers bounds the logs that are told apart in one input.
const maxContainers = 64

// ReadEach is Read for an input in which the lines of several containers may be mixed. Each is read as a log of its own,
// and extents gets what it covers. The Container of an event says whose it is. If extents is nil, all is one log.
func ReadEach(r io.Reader, zone *time.Location, extents map[string]*Extent) iter.Seq2[Event, error] {
	return readEach(Lines(r, zone), extents, false)
}

// ReadPasted is ReadEach for a log that people have handled: quoted, marked up, or put behind a later one.
func ReadPasted(r io.Reader, zone *time.Location, extents map[string]*Extent) iter.Seq2[Event, error] {
	return readEach(unwrapLines(r, zone, true), extents, true)
}

func readEach(lines iter.Seq2[Line, error], extents map[string]*Extent, pasted bool) iter.Seq2[Event, error] {
	return func(yield func(Event, error) bool) {
		wanted := true
		var all []*reader
		readerOf := func(container string) *reader {
			i := indexOf(all, container)
			if i >= 0 {
				return all[i]
			}
			p := &reader{finder: allWanted(), container: strings.Clone(container)}
			p.out = func(e Event) {
				e.Container = p.container
				wanted = wanted && yield(e, nil)
			}
			all = append(all, p)
			if extents != nil {
				p.extent.Tally = new(Tally)
				extents[p.container] = &p.extent
			}
			return p
		}
		var failure error
		for l, err := range lines {
			if err != nil {
				failure = err
				break
			}
			// Any text may have a bar after its first word. A container is one that a server has written in.
			known := indexOf(all, l.Container) >= 0
			if !known && (extents == nil || !l.Stamped || len(all) >= maxContainers || l.Container != cleanName(l.Container)) {
				l.Container = ""
			}
			p := readerOf(l.Container)
			p.extent.add(&l)
			if pasted {
				p.rewind(&l)
			}
			p.read(l)
			if !wanted {
				return
			}
		}
		for _, p := range all {
			p.endView()
			p.closeRun()
		}
		if failure != nil && wanted {
			yield(Event{}, failure)
		}
	}
}

func indexOf(all []*reader, container string) int {
	return slices.IndexFunc(all, func(p *reader) bool { return p.container == container })
}

// Parse returns the events of a log that is in memory.
func Parse(text string, zone *time.Location) []Event {
	var events []Event
	for e, err := range Read(strings.NewReader(text), zone) {
		if err == nil { // only a text that begins like a compressed file can fail
			events = append(events, e)
		}
	}
	return events
}

// reader turns lines into events.
type reader struct {
	finder    *finder
	out       func(Event)
	container string
	extent    Extent

	line  Line   // being read
	cause *Cause // of which it is a trace
	told  bool   // an event has been made of it

	block *viewBlock
	group gcommView
	run   *life

	command      Line      // in which systemd says that a command of the unit failed
	unitStopping bool      // so that command is not one of the start
	preparing    bool      // the script of an SST is at that stage
	relayOff     time.Time // when it last reached all members again
	takesPlain   bool      // its group port takes connections without TLS
}

func (p *reader) read(l Line) {
	if l.File == "" && p.continuesView(l) {
		return
	}
	m, cause := p.finder.find(&l)
	if p.usual(cause) {
		cause = nil
	}
	p.line, p.cause, p.told = l, cause, false
	if m != nil && l.File == "" && !isShellTrace(l.Text) {
		m.read(p)
	}
	troubled := cause != nil || l.Level == Error
	if !troubled || isShellTrace(l.Text) {
		return
	}
	p.addClue()
	if !p.told {
		p.tell(Event{Kind: Trouble})
	}
}

// isShellTrace reports whether set -x wrote the line. Entrypoints search logs for the very words that are read here.
func isShellTrace(text string) bool {
	return strings.HasPrefix(text, "+ ") || strings.HasPrefix(text, "++ ")
}

// tell yields an event of the present line.
func (p *reader) tell(e Event) {
	e.Line, e.Cause, p.told = cleanLine(p.line), p.cause, true
	p.current().last = e.Line
	p.run.dropOvercome(&e)
	p.out(e)
}

// maxText bounds the text of an event. Galera puts the reason at the end of some long lines.
const maxText = 600

func cleanLine(l Line) Line {
	l.Text, l.Container = clean(l.Text), strings.Clone(l.Container)
	return l
}

// clean returns text that is safe to show and to keep: it does not hold on to the line that it is from.
func clean(text string) string {
	return strings.Clone(hideSecrets(model.Printable(strings.TrimSpace(text), maxText)))
}

// hideSecrets hides passwords in statements, and in the command lines of SST scripts and backup tools.
func hideSecrets(text string) string {
	text = secret.Line(text)
	if !strings.Contains(text, "://") && !strings.Contains(text, "using password") {
		return sqltext.HideSecrets(text)
	}
	const colon = "\x00" // printable text has none
	text = noSecret.ReplaceAllStringFunc(text, func(part string) string { return strings.ReplaceAll(part, ":", colon) })
	return strings.ReplaceAll(sqltext.HideSecrets(text), colon, ":")
}

// noSecret matches what only looks like a secret: the addresses of the group with their ports, and a refused login.
var noSecret = regexp.MustCompile(`\b(?:tcp|ssl|udp|gcomm)://[^\s@?]*(?:\s|$)|\(using password: (?:YES|NO)\)`)
