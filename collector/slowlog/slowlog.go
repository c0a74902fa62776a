// Package slowlog reads the slow query logs of MariaDB, MySQL and Percona Server, as a stream.
package slowlog

import (
	"bufio"
	"bytes"
	"errors"
	"io"
	"math"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/galeratop/galeratop/collector/errorlog"
	"github.com/galeratop/galeratop/model"
)

// Entry is one call of a statement.
type Entry struct {
	Start                   time.Time // zero if the log does not say
	Took                    time.Duration
	Examined, Sent, Changed int64
	Schema                  string
	Text                    string
	Cut                     bool   // Text lacks its end
	RateLimit               int64  // the server logs one in so many; 0 if it does not say
	Container               string // that a prefix of its lines names, or ""
}

// ErrNoLog is the error for a text without anything of a slow log.
var ErrNoLog = errors.New("it is not a slow query log: no line begins with # Query_time")

const (
	textLimit   = 1 << 20 // bytes at which a statement is cut
	schemaLimit = 256     // likewise; servers allow 64 characters
	lineLimit   = 2 << 30 // twice the largest max_allowed_packet, because slow_log.CSV has escapes
)

// ErrLongLine ends the reading of a text whose line may never end.
var ErrLongLine = errors.New("a line exceeds the limit of 2 GiB")

var field = regexp.MustCompile(`^# [A-Z]\w+: `)

type parser struct {
	each func(*Entry)
	zone *time.Location

	entry   Entry
	text    []byte    // of the entry so far
	timed   bool      // the entry has its Query_time
	stamped bool      // and its SET timestamp, after which all is the statement
	clock   time.Time // of the last Time line, which older servers write once a second
	exact   bool      // that line belongs to this entry, and has a zone
	known   bool      // the text is a slow log
	begun   bool      // and has had an entry, not only a banner

	stampsEnd bool   // SET timestamp is the end of a statement
	open      string // the quote that the entry's text leaves open
	held      []byte // lines that may be part of a value
	heldOpen  string // the quote that they leave open
}

// Read calls each for every entry of a log, which may be compressed and may begin or end anywhere. zone is for times
// that have none, and version, which may be "", is the server's until the log names one. The entries before an error
// are delivered.
func Read(r io.Reader, zone *time.Location, version string, each func(*Entry)) error {
	text, err := errorlog.Text(r)
	if err != nil {
		return err
	}
	defer func() { _ = text.Close() }() // it was only read
	first := parser{each: each, zone: zone, stampsEnd: StampsEnd(version)}
	all := streams{first: first, parsers: []*parser{&first}}
	lines, empty := bufio.NewReaderSize(text, textLimit), true
	end := lineEnd(lines)
	for err == nil {
		var line []byte
		line, err = lines.ReadSlice(end)
		line = bytes.TrimLeft(line, "\x00") // left by logrotate's copytruncate
		empty = empty && len(line) == 0
		p := all.feed(trimEnd(line))
		switch {
		case !errors.Is(err, bufio.ErrBufferFull):
		case len(line) == 0:
			err = nil
		default:
			p.entry.Cut = true
			err = skipLine(lines, end)
		}
	}
	known := false
	for _, p := range all.parsers {
		p.release(p.take)
		p.entry.Cut = p.entry.Cut || !p.ended()
		p.flush()
		known = known || p.known
	}
	switch {
	case !errors.Is(err, io.EOF):
		return err
	case !known && !empty:
		return ErrNoLog
	}
	return nil
}

func skipLine(lines *bufio.Reader, end byte) error {
	for range lineLimit/textLimit - 1 {
		if _, err := lines.ReadSlice(end); !errors.Is(err, bufio.ErrBufferFull) {
			return err
		}
	}
	return ErrLongLine
}

func trimEnd(line []byte) []byte { return bytes.TrimRight(bytes.TrimRight(line, "\n"), "\r") }

// streams keeps apart the logs of containers, whose lines may alternate.
type streams struct {
	first   parser // as each begins
	parsers []*parser
	bare    bool // the lines have no wrappers
}

// feed passes a line to its parser, and returns that.
func (s *streams) feed(line []byte) *parser {
	p := s.parsers[0]
	s.bare = s.bare || (!p.begun && begins(line, "# Query_time: "))
	if !s.bare {
		return s.feedWrapped(line)
	}
	p.feed(line)
	return p
}

// feedWrapped is a function of its own because its loop moves p to the heap, which bare lines need not pay for.
func (s *streams) feedWrapped(line []byte) *parser {
	const most = 64
	p := s.parsers[0]
	text, container := errorlog.Unwrap(string(line))
	if i := slices.IndexFunc(s.parsers, func(p *parser) bool { return p.entry.Container == container }); i >= 0 {
		p = s.parsers[i]
	} else if len(s.parsers) < most {
		p = new(s.first)
		p.entry.Container = container
		s.parsers = append(s.parsers, p)
	}
	for part := range bytes.SplitSeq(trimEnd([]byte(text)), []byte("\n")) {
		p.feed(trimEnd(part))
	}
	return p
}

// StampsEnd reports whether a server of this version logs the end of a statement as its time.
func StampsEnd(version string) bool {
	release := model.ParseRelease(version)
	if !strings.Contains(version, "MariaDB") {
		return release > 0 && release < 80014
	}
	// The series in between ended before the change.
	for _, changed := range []model.Release{100433, 100524, 100617, 101107, 110005, 110104, 110203} {
		if release/100 <= changed/100 {
			return release < changed
		}
	}
	return false
}

func lineEnd(r *bufio.Reader) byte {
	start, _ := r.Peek(4096) // an error comes again with the first read
	if !bytes.Contains(start, []byte("\n")) && bytes.Contains(start, []byte("\r#")) {
		return '\r'
	}
	return '\n'
}

func begins(line []byte, prefix string) bool {
	return len(line) >= len(prefix) && string(line[:len(prefix)]) == prefix
}

func ends(text []byte, suffix string) bool {
	return bytes.HasSuffix(bytes.TrimSpace(text), []byte(suffix))
}

func (p *parser) ended() bool { return ends(p.text, ";") }

func (p *parser) isHeader(line []byte) bool {
	if begins(line, "# Time: ") || begins(line, "# User@Host: ") {
		return true
	}
	return begins(line, "# ") && p.ended() && field.Match(line)
}

func isBanner(line []byte) bool { return ends(line, " started with:") }

// isMessage reports whether a line is of the error log, which a container has in the same stream.
func isMessage(line []byte) bool { return begins(line, "2") && errorlog.ByServer(string(line)) }

func (p *parser) endsEntry(line []byte) bool {
	return p.isHeader(line) || isBanner(line) || isMessage(line)
}

func (p *parser) take(line []byte) {
	inText := p.stamped || len(p.text) > 0
	switch {
	case p.isHeader(line):
		if inText {
			p.flush()
		}
		p.readHeader(line)
	case isBanner(line):
		p.flush()
		_, version, _ := strings.Cut(string(line), "Version: ")
		p.known, p.stampsEnd = true, StampsEnd(version)
	case isMessage(line):
		if p.ended() {
			p.flush()
		}
	case !p.timed && begins(line, `"`):
		p.readRow(line)
	case begins(line, "# administrator command: "):
		p.addText(line[2:])
	case begins(line, "#") && !inText:
		p.readHeader(line)
	case !p.timed, !inText && p.readContext(bytes.TrimSpace(line)):
	default:
		p.addText(line)
	}
}

func (p *parser) addText(line []byte) {
	p.open = openAfter(p.open, line)
	e := &p.entry
	room := max(textLimit-len(p.text), 0)
	e.Cut = e.Cut || len(line) > room
	if room > 0 {
		p.text = append(append(p.text, line[:min(len(line), room)]...), '\n')
	}
}

// readHeader reads a line of "Name: value" pairs.
func (p *parser) readHeader(line []byte) {
	if begins(line, "# Time: ") {
		text, _, _ := strings.Cut(string(line[len("# Time: "):]), "#")
		p.readClock(strings.Join(strings.Fields(text), " "))
		return
	}
	if begins(line, "# User@Host: ") || begins(line, "# explain: ") {
		return
	}
	for {
		colon := bytes.IndexByte(line, ':')
		if colon < 0 {
			return
		}
		name := line[bytes.LastIndexByte(line[:colon], ' ')+1 : colon]
		line = line[min(colon+2, len(line)):]
		end := bytes.IndexByte(line, ' ')
		if end < 0 {
			end = len(line)
		}
		p.readField(name, line[:end])
		line = line[end:]
	}
}

func (p *parser) readField(name, value []byte) {
	const longest = 1e8 // seconds; when the clock is set back, servers log a negative time as unsigned
	switch e := &p.entry; string(name) {
	case "Query_time":
		p.timed, p.known, p.begun = true, true, true
		if seconds, _ := strconv.ParseFloat(string(value), 64); seconds > 0 && seconds < longest {
			e.Took = time.Duration(math.Round(seconds * 1e9))
		}
	case "Rows_examined":
		e.Examined = number(value)
	case "Rows_sent":
		e.Sent = number(value)
	case "Rows_affected":
		e.Changed = number(value)
	case "Log_slow_rate_limit":
		e.RateLimit = number(value)
	case "Schema":
		if e.Schema != string(value) {
			e.Schema = string(value)
		}
	}
}

func number[T string | []byte](text T) int64 {
	n, err := strconv.ParseInt(string(text), 10, 64)
	if err != nil {
		return 0
	}
	return n
}

func (p *parser) readClock(text string) {
	at, _, ok := errorlog.CutTime(text, p.zone)
	p.exact = ok && strings.LastIndexAny(text, "Z+-") > len(time.DateOnly)
	if ok {
		p.clock = at
	}
}

// readContext reads the lines that a server puts before a statement, and reports whether this is one.
func (p *parser) readContext(line []byte) bool {
	line = bytes.TrimSuffix(line, []byte(";"))
	switch {
	case len(line) == 0:
	case begins(line, "use "):
		p.entry.Schema = string(bytes.Trim(line[len("use "):], "`"))
	case begins(line, "SET timestamp="), begins(line, "SET insert_id="), begins(line, "SET last_insert_id="):
		if at := stampIn(line); !at.IsZero() {
			p.entry.Start, p.stamped = at, true
		}
	default:
		return false
	}
	return true
}

// stampIn returns the time in a line that sets the timestamp, or zero.
func stampIn(line []byte) time.Time {
	_, stamp, _ := bytes.Cut(bytes.TrimSuffix(line, []byte(";")), []byte("timestamp="))
	stamp, _, _ = bytes.Cut(stamp, []byte("."))
	if seconds := number(stamp); seconds > 0 {
		return time.Unix(seconds, 0)
	}
	return time.Time{}
}

// secondBefore returns the start of a call whose end is known only to the second. A short one began in that second.
func secondBefore(end time.Time, took time.Duration) time.Time {
	return end.Add(-took.Round(time.Second))
}

func (p *parser) flush() {
	e := &p.entry
	// MySQL's Time line is the end in every version, so it comes first.
	switch {
	case p.exact:
		e.Start = p.clock.Add(-e.Took)
	case !p.stamped && !p.clock.IsZero():
		e.Start = secondBefore(p.clock, e.Took)
	case p.stamped && p.stampsEnd:
		e.Start = secondBefore(e.Start, e.Took)
	}
	if len(e.Schema) > schemaLimit {
		e.Schema = strings.Clone(e.Schema[:schemaLimit])
	}
	e.Text = string(bytes.TrimRight(bytes.TrimSpace(p.text), ";"))
	if p.timed && e.Text != "" {
		p.each(e)
	}
	*e = Entry{Schema: e.Schema, Container: e.Container} // "use" is written only when it changes
	p.text, p.timed, p.stamped, p.exact, p.open = p.text[:0], false, false, false, ""
}
