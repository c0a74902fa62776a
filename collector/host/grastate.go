package host

import (
	"errors"
	"fmt"
	"regexp"
	"strconv"
	"strings"

	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/model/history"
)

// Grastate is what Galera reads in grastate.dat. The seqno is -1 while the server runs and after a crash; a missing
// file counts as safe to bootstrap for the server.
type Grastate struct {
	history.Position
	SafeToBootstrap bool `json:"safe_to_bootstrap"`
	// Note tells of the lines that Galera reads differently from how they look; "" if there are none.
	Note string `json:"note,omitempty"`
}

const (
	uuidKey  = "uuid:"
	seqnoKey = "seqno:"
	safeKey  = "safe_to_bootstrap:"

	notedLines = 3
)

// ParseGrastate reads grastate.dat as Galera does (saved_state.cpp): a key is the first word of a line, with its colon;
// the last value wins; other lines are skipped, and so is a last line without a line end. What is not found keeps its
// default: no history, seqno -1, safe to bootstrap.
//
// The error says that the seqno is garbled. The result is still what Galera reads, but not the position of the data.
func ParseGrastate(text string) (Grastate, error) {
	r := grastateReader{
		state: Grastate{Position: history.Position{UUID: noHistory, Seqno: -1}, SafeToBootstrap: true},
		seen:  map[string]bool{},
	}
	var notes []string
	var err error
	number := 0
	for line := range strings.Lines(text) {
		number++
		odd := r.read(line)
		if odd == "" {
			continue
		}
		note := fmt.Sprintf("line %d, %q, %s", number, model.Printable(strings.TrimSpace(line), 60), odd)
		if r.garbled && err == nil {
			err = errors.New("grastate.dat: " + note)
		}
		if len(notes) < notedLines {
			notes = append(notes, note)
		}
	}
	r.state.Note = strings.Join(notes, "; ")
	return r.state, err
}

type grastateReader struct {
	state   Grastate
	seen    map[string]bool
	garbled bool // a seqno was no number
}

// read takes in one line, and returns what is odd about it, or "".
func (r *grastateReader) read(line string) (odd string) {
	words := strings.FieldsFunc(line, func(c rune) bool { return strings.ContainsRune(" \t\n\v\f\r", c) })
	if len(words) == 0 || strings.HasPrefix(strings.TrimPrefix(words[0], "\ufeff"), "#") {
		return ""
	}
	switch key := words[0]; {
	case key == "version:", key == "cert_index:":
		return ""
	case key != uuidKey && key != seqnoKey && key != safeKey:
		return "is ignored by Galera, which knows a key only in lower case, followed by a colon and a space"
	case !strings.HasSuffix(line, "\n"):
		return "is ignored by Galera, because the line does not end"
	case len(words) == 1:
		return "has no value, and is ignored by Galera"
	}
	read, repeated := r.set(words[0], words[1]), r.seen[words[0]]
	r.seen[words[0]] = true
	switch {
	case !strings.EqualFold(read, words[1]):
		return "is read by Galera as " + read
	case repeated:
		return "overrides an earlier line"
	}
	return ""
}

// set stores a value, and returns it as Galera would write it.
func (r *grastateReader) set(key, value string) string {
	switch key {
	case uuidKey:
		r.state.UUID = strings.ToLower(value[:min(len(value), len(noHistory))])
		if !uuidForm().MatchString(r.state.UUID) {
			r.state.UUID = noHistory
		}
		return r.state.UUID
	case seqnoKey:
		r.state.Seqno = leadingNumber(value)
		if _, err := strconv.ParseInt(value, 10, 64); err != nil {
			r.garbled = true
		}
		return strconv.FormatInt(r.state.Seqno, 10)
	}
	r.state.SafeToBootstrap = leadingNumber(value) != 0
	if r.state.SafeToBootstrap {
		return "1"
	}
	return "0"
}

var numberStart = regexp.MustCompile(`^[+-]?[0-9]+`)

// leadingNumber reads a word as a C++ stream does: as far as it is a number, 0 if it is none, the limit if it is too large.
func leadingNumber(word string) int64 {
	n, _ := strconv.ParseInt(numberStart.FindString(word), 10, 64)
	return n
}
