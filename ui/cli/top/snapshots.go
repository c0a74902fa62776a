package top

import (
	"cmp"
	"math"
	"time"

	"github.com/galeratop/galeratop/internal/humanize"
	"github.com/galeratop/galeratop/internal/lists"
	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/model/topsql"
)

// Demand is what a collector has to read for Snapshots.
const Demand = model.SubjectDigests | model.SubjectProfile

// Snapshots ranks the statements of a cluster or a recording, as the console does.
type Snapshots struct {
	top    *topsql.Top
	period Period
}

// NewSnapshots returns an empty ranking.
func NewSnapshots(recorded bool) *Snapshots {
	s := &Snapshots{top: topsql.NewPeriod()}
	s.top.Past = recorded
	return s
}

// Since leaves out what was counted before a moment.
func (s *Snapshots) Since(moment time.Time) { s.top.From = moment }

// Add counts the time up to a snapshot.
func (s *Snapshots) Add(snapshot *model.Snapshot) {
	s.top.Add(snapshot)
	for _, n := range snapshot.Nodes { // the readings that the first snapshot brings are older than it
		if !n.Up() {
			continue
		}
		if d := n.Sample.Slow.Digests; d != nil && d.Error == "" && s.isCurrent(d.At, snapshot) {
			s.period.Include(d.At, d.At)
		}
		if p := n.Sample.Slow.Profile; p != nil && len(p.Moments) > 0 && s.isCurrent(p.Moments[0].At, snapshot) {
			s.period.Include(p.Moments[0].At, p.At)
		}
	}
	s.period.Include(snapshot.At, snapshot.At)
}

func (s *Snapshots) isCurrent(read time.Time, snapshot *model.Snapshot) bool {
	return read.After(s.top.From) && snapshot.At.Sub(read) <= topsql.Window
}

// Ranking returns the result so far. Time includes waits for locks, as in a slow log.
func (s *Snapshots) Ranking() *Ranking {
	names, rows := map[string]string{}, s.top.Rows(false)
	for _, n := range s.top.Sources() {
		names[n.ID] = n.Name
	}
	statements, byKey := make([]*Statement, 0, len(rows)), map[string]*Statement{}
	for i := range rows {
		r := &rows[i]
		text := cmp.Or(r.Text, otherStatements)
		one := &Statement{
			Text: text, key: foldTables(text), Figures: figuresOf(&r.All), Nodes: map[string]float64{},
			Schema: cmp.Or(r.ExampleDB, cmp.Or(r.Schemas...)), Example: cmp.Or(r.Example, r.Template),
		}
		if isOthers(one) { // its time is less what samples have explained, but its calls are not
			one.Mean = model.Real{}
		}
		if u := r.All.Usage(s.period.seconds()); u.Sampled {
			one.sightings = u.Calls
		}
		for k := range r.Nodes {
			n := &r.Nodes[k]
			hasGap := n.Calls.V < 0.93*n.Rate.V*s.period.seconds()
			one.AtLeast = one.AtLeast || hasGap
			one.Nodes[names[n.Node]] = (n.Total + n.Waited).Seconds()
		}
		if first := byKey[one.key]; first != nil && !isOthers(one) {
			first.fold(one)
			continue
		}
		statements, byKey[one.key] = append(statements, one), one
	}
	ranking := rank(statements, s.period, s.notes())
	ranking.mayMiss, ranking.watched = s.top.MayMiss(), s.top.Covered().Seconds()
	return ranking
}

// figuresOf leaves out p95 and the maximum, which servers only have for all the time since their start.
func figuresOf(n *topsql.Numbers) Figures {
	f := Figures{Seconds: (n.Total + n.Waited).Seconds(), Margin: n.Margin.V, Rate: n.Rate, AtLeast: n.AtLeast}
	if n.Rate.V == 0 {
		return f
	}
	total := func(rate model.Real) model.Num {
		return model.Num{V: int64(math.Round(rate.V / n.Rate.V * n.Calls.V)), Known: rate.Known}
	}
	f.Calls, f.Examined, f.Sent, f.Changed = total(n.Rate), total(n.Examined), total(n.Sent), total(n.Affected)
	if n.Failed > 0 {
		f.Failed = total(model.R(n.Failed))
	}
	if !n.AtMost && !n.AtLeast {
		f.Mean = n.Mean
	}
	return f
}

func (s *Snapshots) notes() (notes []string) {
	var nodes lists.Groups[string, string]
	for _, n := range s.top.Sources() {
		text := "counted by performance_schema"
		switch {
		case !n.Live:
			text = "no data: " + cmp.Or(n.Why, "the time was too short")
		case n.Source == topsql.Nothing:
			text = "only a part of the time: " + n.Why
		case n.Source == topsql.FromSamples:
			text = "estimated (~) from the process list: " + n.Why
		case n.Samples > 0:
			text += "; what its digests lack is estimated (~)"
		}
		if n.Grant != "" {
			text += "; the account needs " + n.Grant
		}
		nodes.Add(text, n.Name)
	}
	for _, text := range nodes.Keys {
		notes = append(notes, humanize.Some(nodes.Of[text])+": "+text+".")
	}
	return notes
}
