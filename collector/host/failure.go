package host

import (
	"reflect"
	"slices"
	"strings"
	"time"

	"github.com/galeratop/galeratop/collector/errorlog"
	"github.com/galeratop/galeratop/collector/host/transport"
	"github.com/galeratop/galeratop/model"
)

// Failure is the error from a stopped server's last start. Text is empty if no failure is known.
type Failure struct {
	At    string          `json:"at,omitempty"` // in the log's time zone
	Text  string          `json:"text,omitempty"`
	Cause transport.Cause `json:"cause,omitempty"`
}

// causeOf returns the cause that explains most of the errors in a text. A problem of the host also makes the data look
// corrupt, so it comes first.
func causeOf(text string) transport.Cause {
	var best *errorlog.Cause
	for line := range strings.Lines(text) {
		c := errorlog.Match(errorlog.Line{Text: line, Level: errorlog.Error})
		if c != nil && (best == nil || c.Rank < best.Rank || c.ID == model.CauseFiles && best.ID == model.CauseCorrupt) {
			best = c
		}
	}
	if best == nil {
		return ""
	}
	return transport.Cause(best.ID)
}

// failureOf returns why the last start failed, if it did.
func failureOf(h *errorlog.Host) Failure {
	o := h.OwnOutage()
	if o.State != model.OutageFailed || o.Line == "" {
		return Failure{}
	}
	f := Failure{Text: model.Printable(o.Line, lineLimit), Cause: transport.Cause(o.Cause)}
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
func (r *Reader) failure(s *State) Part[Failure] {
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
	if run := h.LastRun(); run == nil || !run.Joined { // how a member has ended is no failed start
		r.explainEnd(h, zone)
	}
	r.readPresent(h, s.DataDir, s.Disk)
	return known(failureOf(h))
}

// ExplainRecovery turns the error of a server that could not recover its position into Broken or StartBlocked, if its
// output or a full disk says which it is.
func (r *Reader) ExplainRecovery(failed *transport.Error, out *transport.Output) {
	text := string(out.Stderr) + string(out.Stdout)
	if why := corruptionError(text); why != "" {
		failed.Kind, failed.Text = transport.Broken, why
	} else if f := failureIn(text); f.Text != "" {
		failed.Kind, failed.Text, failed.Cause = transport.StartBlocked, f.Text, f.Cause
	}
	blameFullDisk(r, failed)
}

// blameFullDisk names a full disk as the cause of a recovery that has failed without one. galera_recovery keeps the
// server's words in /tmp, so they are lost if that is full.
func blameFullDisk(r *Reader, failed *transport.Error) {
	unexplained := failed.Kind == transport.Failed || (failed.Kind == transport.StartBlocked && failed.Cause == "")
	if !unexplained && failed.Cause != model.CauseSpace {
		return
	}
	for _, dir := range []string{r.dataDir(r.options()).Value.Path, "/tmp"} {
		text, _ := r.Exec(transport.Command{Argv: []string{"df", "-Pk", dir}, OnlyReads: true, AnyUser: dir == "/tmp"})
		if disk, err := ParseDF(text); err == nil && disk.Full() {
			failed.Kind, failed.Cause = transport.StartBlocked, model.CauseSpace
			failed.Text = "the disk of " + dir + " is full (" + failed.Text + ")"
			return
		}
	}
}

// corruptionError returns the line in which the server reports corrupt data, or "".
func corruptionError(text string) string {
	if causeOf(text) != model.CauseCorrupt {
		return ""
	}
	for line := range strings.Lines(text) {
		if causeOf(line) == model.CauseCorrupt && strings.Contains(line, "[ERROR]") {
			return model.Printable(strings.TrimSpace(line), lineLimit)
		}
	}
	return ""
}
