// Package slowlog reads the slow query logs of MariaDB, MySQL and Percona Server, as a stream.
package slowlog

import (
	"bufio"
	"bytes"
	"errors"
	"io"
	"math"
	"regexp"
	"strconv"
	"strings"
	"time"

	"github.com/galeratop/galeratop/internal/logs/errorlog"
)

// Entry is one call of a statement.
type Entry struct {
	Start                   time.Time // zero if the log does not say
	Took                    time.Duration
	Examined, Sent, Changed int64
	Schema                  string
	Text                    []byte // valid until the next entry
	Cut                     bool   // Text lacks its end
	RateLimit               int64  // the server logs one in so many; 0 if it does not say
}

// ErrNoLog is the error for a text without anything of a slow log.
var ErrNoLog = errors.New("it is not a slow query log: no line begins with # Query_time")

// textLimit is where a statement is cut, in bytes.
const textLimit = 1 << 20

var field = regexp.MustCompile(`^# [A-Z]\w+: `)

type parser struct {
	each func(*Entry)
	zone *time.Location

	entry   Entry
	timed   bool      // the entry has its Query_time
	stamped bool      // and its SET timestamp, after which all is the statement
	clock   time.Time // of the last Time line, which older servers write once a second
	exact   bool      // that line belongs to this entry, and has a zone
	known   bool      // the text is a slow log
}

// Read calls each for every entry of a log, which may be compressed and may begin or end anywhere. zone is for times
// that have none. The entries before an error are delivered.
func Read(r io.Reader, zone *time.Location, each func(*Entry)) error {
	text, err := errorlog.Text(r)
	if err != nil {
		return err
	}
	defer func() { _ = text.Close() }() // it was only read
	p, lines, empty := parser{each: each, zone: zone}, bufio.NewReaderSize(text, textLimit), true
	end := lineEnd(lines)
	for err == nil {
		var line []byte
		line, err = lines.ReadSlice(end)
		line = bytes.TrimLeft(line, "\x00") // left by logrotate's copytruncate
		empty = empty && len(line) == 0
		p.take(bytes.TrimRight(bytes.TrimRight(line, "\n"), "\r"))
		for errors.Is(err, bufio.ErrBufferFull) {
			if len(line) == 0 {
				err = nil
				break
			}
			p.entry.Cut = true
			_, err = lines.ReadSlice(end)
		}
	}
	p.entry.Cut = p.entry.Cut || !p.ended()
	p.flush()
	switch {
	case !errors.Is(err, io.EOF):
		return err
	case !p.known && !empty:
		return ErrNoLog
	}
	return nil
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

func (p *parser) ended() bool { return bytes.HasSuffix(bytes.TrimSpace(p.entry.Text), []byte(";")) }

func (p *parser) take(line []byte) {
	inText := p.stamped || len(p.entry.Text) > 0
	switch {
	case begins(line, "# Time: "), begins(line, "# User@Host: "), begins(line, "# ") && p.ended() && field.Match(line):
		if inText {
			p.flush()
		}
		p.readHeader(line)
	case bytes.HasSuffix(line, []byte(" started with:")):
		p.flush()
		p.known = true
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
	e := &p.entry
	room := max(textLimit-len(e.Text), 0)
	e.Cut = e.Cut || len(line) > room
	if room > 0 {
		e.Text = append(append(e.Text, line[:min(len(line), room)]...), '\n')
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
		p.timed, p.known = true, true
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

func number(text []byte) int64 {
	n, err := strconv.ParseInt(string(text), 10, 64)
	if err != nil {
		return 0
	}
	return n
}

func (p *parser) readClock(text string) {
	at, err := time.Parse(time.RFC3339Nano, text)
	p.exact = err == nil
	if !p.exact {
		at, err = time.ParseInLocation("060102 15:04:05", text, p.zone)
	}
	if err == nil {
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
		_, stamp, _ := bytes.Cut(line, []byte("timestamp="))
		stamp, _, _ = bytes.Cut(stamp, []byte("."))
		if seconds := number(stamp); seconds > 0 {
			p.entry.Start, p.stamped = time.Unix(seconds, 0), true
		}
	default:
		return false
	}
	return true
}

func (p *parser) flush() {
	e, buffer := &p.entry, p.entry.Text[:0]
	// The timestamp of MySQL before 8.0.14 is the end, so its Time line comes first.
	if p.exact || (!p.stamped && !p.clock.IsZero()) {
		e.Start = p.clock.Add(-e.Took)
	}
	e.Text = bytes.TrimRight(bytes.TrimSpace(e.Text), ";")
	if p.timed && len(e.Text) > 0 {
		p.each(e)
	}
	*e = Entry{Schema: e.Schema, Text: buffer} // "use" is written only when it changes
	p.timed, p.stamped, p.exact = false, false, false
}
