package longterm

import (
	"cmp"
	"slices"
	"time"

	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/model/judge"
	"github.com/galeratop/galeratop/model/mark"
	"github.com/galeratop/galeratop/model/metrics"
	"github.com/galeratop/galeratop/model/privacy"
	"github.com/galeratop/galeratop/model/threads"
	"github.com/galeratop/galeratop/model/topsql"
)

// Summarizer makes minutes of snapshots. They have the shapes of statements, and never their values.
type Summarizer struct {
	redactor *privacy.Redactor
	top      *topsql.Top
	accounts Accounts
	editor   Editor

	minute   Interval
	last     *model.Snapshot
	answered map[string]float64 // seconds of the minute, by the ID of a node
	stopped  bool               // the last snapshot did not count as served
}

// NewSummarizer returns one whose minutes, if private is set, have pseudonyms for accounts and hosts.
func NewSummarizer(private bool) *Summarizer {
	z := &Summarizer{redactor: privacy.NewValueRedactor(), top: topsql.NewPeriod(), answered: map[string]float64{}}
	if private {
		z.redactor = privacy.NewRedactor()
	}
	z.top.Past = true // so that it samples while digests are not read, as in a pile-up
	return z
}

// Add counts the time up to a snapshot. It returns the minute before, if that has ended.
func (z *Summarizer) Add(s *model.Snapshot) (ended *Interval) {
	at, step := s.At.Round(0).UTC(), z.timeUpTo(s)
	start, current := at.Truncate(time.Minute), z.minute.From.Truncate(time.Minute)
	if !start.Equal(current) || at.Before(z.minute.To) { // or the clock was set back
		from := at.Add(-step)
		if !from.After(start) && start.Equal(current.Add(time.Minute)) { // There is no gap between the two.
			z.minute.To = start
		}
		ended = z.Finish()
		z.minute = Interval{From: from, Nodes: map[string]Values{}}
		if from.Before(start) {
			z.minute.From = start
		}
	}
	z.last, z.minute.To = s, at
	z.addNodes(s, step)
	z.addVerdict(s, step)
	z.top.Add(s)
	z.accounts.Add(s, step)
	z.editor.Add(s)
	return ended
}

// timeUpTo returns the time that a snapshot stands for: that since the last, unless there is a gap.
func (z *Summarizer) timeUpTo(s *model.Snapshot) time.Duration {
	usual := cmp.Or(s.Interval, time.Second)
	if z.last == nil {
		return usual
	}
	if since := s.At.Round(0).Sub(z.last.At); since >= 0 && since <= 5*max(usual, time.Second) {
		return since
	}
	return usual
}

// SetTables puts the sizes of the tables into the current minute.
func (z *Summarizer) SetTables(sizes map[string]int64) {
	z.minute.Tables, z.minute.DataBytes = sizes, 0
	for _, bytes := range sizes {
		z.minute.DataBytes += bytes
	}
}

func (z *Summarizer) addNodes(s *model.Snapshot, step time.Duration) {
	seconds := float32(step.Seconds())
	z.minute.Watched += seconds
	for _, n := range s.Nodes {
		if !n.Up() {
			continue
		}
		z.answered[n.ID] += step.Seconds()
		if z.minute.Nodes[n.Name] == nil {
			z.minute.Nodes[n.Name] = Values{}
		}
		values := z.minute.Nodes[n.Name]
		for m := range metrics.All {
			if v := m.Of(n); v.Known && v.V >= 0 {
				values[m.String()] = values[m.String()].with(Value{Mean: float32(v.V), Seconds: seconds})
			}
		}
	}
}

func (z *Summarizer) addVerdict(s *model.Snapshot, step time.Duration) {
	stop := time.Duration(0)
	for i := range s.Findings {
		f := &s.Findings[i]
		if f.Level >= model.LevelWarning && f.Kind != model.KindStanding && f.Kind != model.KindForecast {
			z.addIncident(s, f)
		}
		if !judge.StopsWrites(f.Rule) {
			continue
		}
		stop = max(stop, step)
		if !z.stopped && !f.Since.IsZero() { // It took some seconds to be confirmed.
			stop = max(stop, min(s.At.Sub(f.Since), time.Minute))
		}
	}
	switch {
	case allDown(s):
		stop = step
	case s.AllUnreachable(): // The fault may be on our side.
		z.minute.Unseen += float32(step.Seconds())
		stop = 0
	}
	z.stopped = stop > 0 || s.AllUnreachable()
	z.minute.Stopped += float32(stop.Seconds())
}

// allDown reports whether each node's port is closed, or its host says that it is stopped.
func allDown(s *model.Snapshot) bool {
	mayRun := func(n *model.Node) bool { return !judge.CalledDown(s, n) }
	return len(s.Nodes) > 0 && s.AllUnreachable() && !slices.ContainsFunc(s.Nodes, mayRun)
}

func (z *Summarizer) addIncident(s *model.Snapshot, f *model.Finding) {
	began := s.At
	if !f.Since.IsZero() && f.Since.Before(began) {
		began = f.Since
	}
	e := model.Event{
		At: began.UTC(), Kind: model.EventFinding, Level: f.Level, Rule: f.Rule, Lasted: s.At.Sub(began),
		Text: f.Title, Marks: mark.Of(f.Marks, 0), Nodes: f.Nodes,
	}
	z.minute.Incidents = addIncident(z.minute.Incidents, e)
}

// Finish ends the current minute early. It returns nil if that is empty.
func (z *Summarizer) Finish() *Interval {
	if z.minute.Watched == 0 {
		return nil
	}
	minute := z.minute
	minute.Work, minute.Edits = z.work(), z.editor.Reports
	minute.Trim()
	z.redact(&minute)
	z.minute, z.editor.Reports = Interval{}, nil
	z.top.NextPeriod()
	clear(z.answered)
	return &minute
}

// work scales each node's figures to the time in which it answered, since readings of digests do not end with a minute.
func (z *Summarizer) work() Work {
	w := Work{}
	for _, seconds := range z.answered {
		w.Covered = max(w.Covered, float32(seconds))
	}
	w.Accounts = z.accounts.Take(float64(w.Covered))
	names := map[string]string{}
	for _, n := range z.top.Sources() {
		if !n.Live && z.answered[n.ID] > float64(mostly*w.Covered) {
			return Work{} // The sum of the other nodes would look like a fall.
		}
		names[n.ID] = n.Name
		if n.Source == topsql.FromSamples {
			w.Uncounted = w.Covered
		}
	}
	if z.top.MayMiss() {
		w.Blind = w.Covered
	}
	rows := z.top.Rows(false)
	for i := range rows {
		if r := &rows[i]; !threads.DefinesTables(r.Text) {
			w.Statements = append(w.Statements, z.statement(r, names))
		}
	}
	return w
}

func (z *Summarizer) statement(r *topsql.Row, names map[string]string) Statement {
	s := Statement{
		Text: r.Text, Schema: cmp.Or(r.ExampleDB, cmp.Or(r.Schemas...)), Accounts: slices.Clone(r.Accounts),
		Partial: r.All.AtMost && !r.Whole,
	}
	for i := range r.Nodes {
		n := &r.Nodes[i]
		seconds := z.answered[n.Node]
		u := n.Usage(seconds)
		part := Statement{Seconds: float32(u.Time), Failed: float32(u.Failed), Calls: float32(u.Calls)}
		if u.Sampled {
			part.Guessed, part.Sightings, part.Calls = part.Seconds, part.Calls, 0
		}
		part.Examined, part.Sent = float32(n.Examined.V*seconds), float32(n.Sent.V*seconds)
		part.Changed, part.Nodes = float32(n.Affected.V*seconds), []NodeTime{{names[n.Node], part.Seconds}}
		s.add(&part)
	}
	return s
}

func (z *Summarizer) redact(minute *Interval) {
	for i := range minute.Statements {
		minute.Statements[i].Text = privacy.Form(minute.Statements[i].Text)
	}
	for i := range minute.Edits {
		e := &minute.Edits[i]
		e.Statement = privacy.Form(e.Statement)
		e.Was, e.Is = privacy.MaskSetting(e.Setting, e.Was), privacy.MaskSetting(e.Setting, e.Is)
	}
	if z.last.Private {
		return
	}
	z.redactor.Learn(z.last)
	for i := range minute.Incidents {
		minute.Incidents[i] = z.redactor.Event(&minute.Incidents[i])
	}
	minute.Rename(z.redactor.User)
}

// Rename replaces the names of accounts.
func (w *Work) Rename(name func(string) string) {
	for i := range w.Accounts {
		w.Accounts[i].Name = name(w.Accounts[i].Name)
	}
	for i := range w.Statements {
		for k, account := range w.Statements[i].Accounts {
			w.Statements[i].Accounts[k] = name(account)
		}
	}
}
