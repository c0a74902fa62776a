package host

import (
	"reflect"
	"slices"
	"strings"
	"time"

	"github.com/galeratop/galeratop/collector/errorlog"
	"github.com/galeratop/galeratop/model"
)

// Failure is the error from a stopped server's last start. Text is empty if no failure is known.
type Failure struct {
	At    string `json:"at,omitempty"` // in the log's time zone
	Text  string `json:"text,omitempty"`
	Cause Cause  `json:"cause,omitempty"`
}

// Cause classifies a server's startup error: one of the IDs in docs/reference/causes.md.
type Cause string

// causeOf returns the cause that explains most of the errors in a text. A problem of the host also makes the data look
// corrupt, so it comes first.
func causeOf(text string) Cause {
	var best *errorlog.Cause
	for line := range strings.Lines(text) {
		c := errorlog.Match(errorlog.Line{Text: line, Level: errorlog.Error})
		if c != nil && (best == nil || c.Rank < best.Rank || c.ID == model.CauseFiles && best.ID == errorlog.CauseCorrupt) {
			best = c
		}
	}
	if best == nil {
		return ""
	}
	return Cause(best.ID)
}

// failureOf returns why the last start failed, if it did.
func failureOf(h *errorlog.Host) Failure {
	o := h.OwnOutage()
	if o.State != model.OutageFailed || o.Line == "" {
		return Failure{}
	}
	f := Failure{Text: model.Printable(o.Line, lineLimit), Cause: Cause(o.Cause)}
	if f.Cause == model.CauseFiles {
		f.Cause = "" // it may be the data or the host
	}
	at := o.At
	if run := h.LastRun(); run != nil && run.Last.After(at) {
		at = run.Last
	}
	if !at.IsZero() {
		f.At = at.Format(time.DateTime)
	}
	return f
}

// failureIn returns the error of the newest start in a log, if it failed.
func failureIn(log string) Failure {
	var h errorlog.Host
	h.AddLog(log, time.UTC)
	return failureOf(&h)
}

// failure reads why a stopped server did not start, as far as its own host tells.
func (r *reader) failure(s *State) Part[Failure] {
	if !s.Server.Known() || s.Server.Value.Running || !s.Log.Known() {
		return Part[Failure]{}
	}
	if was := r.facts.Earlier; was != nil && s.Log.Value.journal { // which has a line for every attempt
		unchanged := reflect.DeepEqual(was.Log, s.Log) && !slices.Contains(refutable, was.Failed.Value.Cause)
		if unchanged && was.Server.Known() && !was.Server.Value.Running {
			return was.Failed
		}
	}
	zone := time.UTC
	if text, err := r.run("date", "+%z"); err == nil {
		if told, err := historyOf("", text); err == nil {
			zone = told.Zone
		}
	}
	h := &errorlog.Host{Log: s.Log.Value.Source}
	h.AddLog(strings.Join(s.Log.Value.Lines, "\n"), zone)
	r.examine(h, s.Server, s.DataDir, zone)
	r.readPresent(h, s.DataDir, s.Disk)
	return known(failureOf(h))
}

// These remain for callers that do not take them from errorlog yet.
const (
	CauseOwner   = errorlog.CauseOwner
	CauseOptions = model.CauseOptions
	CausePort    = errorlog.CausePort
	CauseCorrupt = errorlog.CauseCorrupt
	CauseAlone   = model.CauseAlone
)
