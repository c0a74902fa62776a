package top

import (
	"cmp"
	"math"
	"time"

	"github.com/galeratop/galeratop/internal/humanize"
	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/model/longterm"
)

// OfHistory ranks the statements of some intervals of the recorder's summary.
func OfHistory(all []longterm.Interval) *Ranking {
	var period Period
	for i := range all {
		if all[i].Covered > 0 {
			period.Include(all[i].From, all[i].To)
		}
	}
	work := longterm.SumWork(all)
	var statements []*Statement
	var sampled, counted bool
	whole, byKey := 0.0, map[string]*Statement{}
	for i := range work.Statements {
		whole += float64(work.Statements[i].Seconds)
	}
	for i := range work.Statements {
		one := statementOf(&work.Statements[i], float64(work.Covered), whole)
		sampled, counted = sampled || one.sightings > 0, counted || one.sightings == 0
		if first := byKey[one.key]; first != nil && !isOthers(one) {
			first.fold(one)
			continue
		}
		statements, byKey[one.key] = append(statements, one), one
	}
	note := "From the recorder's summary, in whole minutes or hours: "
	switch {
	case !counted:
		note += "estimated (~) from the process list. Only performance_schema counts calls and errors."
	case sampled:
		note += "counted by performance_schema; what its digests lack is estimated (~)."
	default:
		note += "counted by performance_schema."
	}
	r := rank(statements, period, []string{note})
	r.mayMiss, r.watched = work.MayMiss(), float64(work.Covered)
	if missing := 1 - r.watched/period.seconds(); missing > 0.05 && len(statements) > 0 {
		r.Notes = append(r.Notes, humanize.Percent(missing)+" of that time was not recorded.")
	}
	return r
}

// Counted reports whether the servers have counted any of the statements.
func (r *Ranking) Counted() bool { return r.calls() > 0 }

// ReachesBefore reports whether any of its figures are older than a time.
func (r *Ranking) ReachesBefore(at time.Time) bool {
	return r.From.Before(at) || (r.Before != nil && r.Before.From.Before(at))
}

func statementOf(s *longterm.Statement, seconds, whole float64) *Statement {
	text, u := cmp.Or(s.Text, otherStatements), s.Usage(seconds)
	one := &Statement{
		Text: text, key: foldTables(text), Schema: s.Schema, Nodes: map[string]float64{}, Figures: Figures{Seconds: u.Time},
	}
	for _, n := range s.Nodes {
		one.Nodes[n.Name] = float64(n.Seconds)
	}
	if u.Sampled {
		one.sightings, one.AtLeast = u.Calls, true
		one.Margin = min(2*u.Time/whole*math.Sqrt(u.Calls+2)/u.Calls, 1)
		return one
	}
	count := func(v float64) model.Num { return model.N(int64(math.Round(v))) }
	one.Calls, one.Rate, one.Mean, one.Failed = count(u.Calls), model.R(u.Rate()), model.R(u.Mean()), count(u.Failed)
	one.Examined, one.Sent, one.Changed = count(float64(s.Examined)), count(float64(s.Sent)), count(float64(s.Changed))
	return one
}
