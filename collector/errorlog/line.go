package errorlog

import (
	"cmp"
	"io"
	"iter"
	"strings"
	"time"
)

// Level is the severity that a line gives itself.
type Level uint8

// The levels. A line that continues another, or that a script wrote, may have none.
const (
	Plain Level = iota
	Note
	Warning
	Error
)

// Line is a line of a log, without what the journal, a container runtime or a log collector wrapped it in.
type Line struct {
	Number  int       // in the input, from 1
	At      time.Time // of the line, or else of the last one that had a time
	Stamped bool      // the server gave it a time: it does not continue the line before
	Level   Level
	Text    string // the message, without time, thread, level and tags
	// Container is the one that Compose, Swarm or kubectl --prefix names in front of the line.
	Container string
	File      string // set if it is from another file than the error log: the backup tool's

	bySST bool // an SST script wrote it
}

// Lines yields the lines of a log, and at most one error, last. Their text is as the server wrote it: not fit for a
// terminal. zone applies to times that have none.
func Lines(r io.Reader, zone *time.Location) iter.Seq2[Line, error] {
	return unwrapLines(r, zone, false)
}

func unwrapLines(r io.Reader, zone *time.Location, pasted bool) iter.Seq2[Line, error] {
	return func(yield func(Line, error) bool) {
		u := unwrapper{zone: cmp.Or(zone, time.UTC), pasted: pasted}
		for raw, err := range rawLines(r) {
			if err != nil {
				if u.release(yield) {
					yield(Line{Number: u.number, At: u.at}, err)
				}
				return
			}
			if !u.unwrap(raw, func(l Line) bool { return u.hold(l, yield) }) {
				return
			}
		}
		u.release(yield)
	}
}

// maxHeld bounds the first lines of a syslog, which have no year, and wait for a line of the server that has one.
const maxHeld = 200

func (u *unwrapper) hold(l Line, yield func(Line, error) bool) bool {
	if u.dated || u.at.IsZero() || len(u.held) >= maxHeld {
		return u.release(yield) && yield(l, nil)
	}
	u.held = append(u.held, l)
	return true
}

func (u *unwrapper) release(yield func(Line, error) bool) bool {
	for _, l := range u.held {
		l.At = inYearNear(l.At, u.at)
		if !yield(l, nil) {
			return false
		}
	}
	u.held = u.held[:0]
	return true
}

// cutLevel takes the thread, the level and MySQL's tags off what follows the time: ` 0 [Note] [MY-000000] [Galera] `.
func cutLevel(text string) (level Level, rest string, ok bool) {
	word, rest, _ := strings.Cut(skipThread(text), " ")
	switch word {
	case "[Note]", "[System]", "[INFO]", "[Info]", "INFO:":
		level = Note
	case "[Warning]", "[WARNING]", "[Warn]", "WARN:", "WARNING:":
		level = Warning
	case "[ERROR]", "[Error]", "ERROR:", "FATAL:":
		level = Error
	default:
		return Plain, text, false
	}
	if strings.HasPrefix(rest, "[MY-") {
		for range 2 {
			if _, after, tagged := strings.Cut(rest, "] "); tagged && rest[0] == '[' {
				rest = after
			}
		}
	}
	return level, rest, true
}

// skipThread removes the number of a thread, which may be hexadecimal. strings.TrimLeft would build its set for each line.
func skipThread(text string) string {
	for i := range len(text) {
		if c := text[i]; c != ' ' && c != 'x' && !isDigit(c) && (c < 'a' || c > 'f') {
			return text[i:]
		}
	}
	return ""
}

func isDigit(c byte) bool { return '0' <= c && c <= '9' }

// levelInside returns the level of a line that socat, a backup tool or an entrypoint wrote in a form of its own.
func levelInside(text string) Level {
	head := text[:min(len(text), 40)]
	bySocat := strings.HasPrefix(head, "socat[") && strings.Contains(head, "] E ")
	if bySocat || strings.Contains(head, "ERROR") && !strings.HasPrefix(head, "+") || strings.HasPrefix(head, "Error: ") {
		return Error
	}
	return Plain
}
