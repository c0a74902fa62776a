package logview

import (
	"errors"
	"slices"
	"strings"
	"time"

	"github.com/galeratop/galeratop/collector/errorlog"
	"github.com/galeratop/galeratop/collector/host"
	"github.com/galeratop/galeratop/collector/timeline"
	"github.com/galeratop/galeratop/model"
)

// line is a line of the log. Its text is printable and without secrets.
type line struct {
	errorlog.Line
	mark
	remark bool // it is not from the log, but says that there is a break in it
}

// mark says why a line matters. The zero value is that of a line which does not.
type mark struct {
	label    string
	severity model.Level
	meaning  string
	cure     string
}

var labels = map[errorlog.Kind]string{
	errorlog.Started: "start", errorlog.Founding: "start", errorlog.Ready: "ready", errorlog.Recovered: "position",
	errorlog.Viewed: "view", errorlog.Suspected: "view", errorlog.Shifted: "state",
	errorlog.Behind: "transfer", errorlog.Requested: "transfer", errorlog.Transferred: "transfer", errorlog.TransferFailed: "transfer",
	errorlog.ReceivedSST: "transfer", errorlog.ReceivedIST: "transfer",
	errorlog.Voted: "vote", errorlog.Outvoted: "vote", errorlog.Reversed: "abort", errorlog.Conflict: "abort",
	errorlog.Stopping: "stop", errorlog.Stopped: "stop", errorlog.Aborted: "abort", errorlog.Crashed: "crash", errorlog.Trouble: "error",
}

// markOf returns the mark of an event's line. teller must see every event.
func markOf(e *errorlog.Event, teller *timeline.Teller) mark {
	words, told := teller.Tell(e)
	if e.Kind == errorlog.Summary || !told && e.Cause == nil && e.Kind != errorlog.Stopped {
		return mark{}
	}
	m := mark{label: labels[e.Kind], severity: words.Level}
	if e.Level == errorlog.Error {
		m.severity = model.LevelCritical
	}
	switch {
	case e.Cause != nil:
		m.severity, m.meaning, m.cure = max(m.severity, model.LevelWarning), e.Cause.Meaning, e.Cause.Cure
		if e.Kind == errorlog.Trouble || m.label == "" {
			m.label = "cause"
		}
	case e.Kind == errorlog.Viewed:
		m.meaning = words.Text // the line itself says only that a view follows
	}
	return m
}

// Bounds, in bytes.
const (
	maxText = 8000
	// lookBack is how much of the earlier text is read again with new lines. A view takes many lines, and may come in two parts.
	lookBack = 8 << 10
)

// page is what a log has gained, ready to be shown.
type page struct {
	lines []line
	// amended are the marks of earlier lines, by how far they are before the first new one.
	amended map[int]mark
}

// marker turns the growth of one log into pages.
type marker struct {
	zone   *time.Location
	before string // the last lines
}

var remarks = map[host.Break]string{
	host.Skipped:  "earlier lines are not shown: only the end of the log is read",
	host.Replaced: "the log begins anew: it was rotated or emptied, and its last lines may be missing here",
}

func (r *marker) page(g host.Growth) page {
	var p page
	for extra := strings.Count(g.Text, "\n") - maxLines/2; extra > 0; extra-- {
		_, g.Text, _ = strings.Cut(g.Text, "\n")
		g.Break = host.Skipped
	}
	if g.Break != host.Unbroken {
		r.before = ""
		p.lines = []line{{Line: errorlog.Line{Text: remarks[g.Break]}, remark: true}}
	}
	if g.Text == "" {
		return p
	}
	text := r.before + g.Text
	all, known := r.lines(text), len(r.lines(r.before))
	var teller timeline.Teller
	events := errorlog.Parse(text, r.zone)
	p.amended = map[int]mark{}
	for i := range events {
		e := &events[i]
		switch m, at := markOf(e, &teller), lineOf(all, e); {
		case m.label == "" || at < 0:
		case at >= known:
			all[at].mark = m
		case e.Kind == errorlog.Viewed:
			p.amended[known-at] = m
		}
	}
	p.lines = append(p.lines, all[min(known, len(all)):]...)
	if len(text) > lookBack {
		_, text, _ = strings.Cut(text[len(text)-lookBack:], "\n")
	}
	r.before = strings.Clone(text)
	return p
}

var errTooManyLines = errors.New("too many lines at once: some are left out here")

func (r *marker) lines(text string) (all []line) {
	var cleaner errorlog.Cleaner
	for l, err := range errorlog.Lines(strings.NewReader(text), r.zone) {
		if len(all) >= maxLines { // a log collector's record may hold any number
			err = errTooManyLines
		}
		if err != nil {
			return append(all, line{Line: errorlog.Line{Number: l.Number + 1, Text: model.Printable(err.Error(), 200)}, remark: true})
		}
		all = append(all, line{Line: cleaner.Clean(l, maxText)})
	}
	return all
}

// lineOf returns the index of an event's line, or -1. A log collector puts several lines into one, and they share a number.
func lineOf(all []line, e *errorlog.Event) int {
	first, found := slices.BinarySearchFunc(all, e.Number, func(l line, number int) int { return l.Number - number })
	if !found {
		return -1
	}
	const enough = 40
	for i := first; i < len(all) && all[i].Number == e.Number; i++ {
		if strings.Contains(all[i].Text, e.Text[:min(len(e.Text), enough)]) {
			return i
		}
	}
	return first
}
