package changes

import (
	"context"
	"errors"
	"math"
	"slices"
	"strings"
	"time"

	"github.com/galeratop/galeratop/model/longterm"
	"github.com/galeratop/galeratop/model/sqltext"
	"github.com/galeratop/galeratop/model/topsql"
)

// Span is a period of the history.
type Span struct{ From, To time.Time }

// Length returns how long it is.
func (s Span) Length() time.Duration { return s.To.Sub(s.From) }

// Previous returns as long a time before it, and two minutes at least: one whole minute is in those.
func (s Span) Previous() Span { return Span{s.From.Add(-max(s.Length(), 2*time.Minute)), s.From} }

// WeeksEarlier returns the same weekdays and hours, as few weeks earlier as will not overlap it.
func (s Span) WeeksEarlier() Span {
	weeks := max(1, int(math.Ceil(float64(s.Length()-time.Hour)/float64(longterm.Week))))
	return Span{s.From.Local().AddDate(0, 0, -7*weeks), s.To.Local().AddDate(0, 0, -7*weeks)}
}

// Between compares two periods of the history. Edits and incidents are those since the end of the first. With an error,
// the report has what could be read.
func Between(ctx context.Context, source longterm.Source, before, after Span) (*Report, error) {
	earlier, err1 := source.Read(ctx, longterm.WorkOf(before.From, before.To))
	later, err2 := source.Read(ctx, longterm.WorkOf(after.From, after.To))
	between := longterm.Query{From: before.To.Add(-2 * time.Minute), To: after.To, Step: longterm.Day}
	since, err3 := source.Read(ctx, between)
	r := compare(periodOf(earlier, before), periodOf(later, after))
	slices.SortFunc(r.Rows, byCost)
	for i := range r.Rows {
		if row := &r.Rows[i]; row.Kind == Statement && row.Change.Worse() {
			row.From, row.To = onset(slices.Concat(earlier, later), row)
		}
	}
	if r.Before == 0 || r.After == 0 {
		r.Reach = longterm.Reach(ctx, source, time.Now())
	}
	events := longterm.Sum(since)
	r.Incidents = events.Incidents
	r.addEdits(events.Edits, before.To.Add(-time.Minute)) // People know the time of a deploy to the minute at best.
	return r, errors.Join(err1, err2, err3)
}

func periodOf(all []longterm.Interval, span Span) *period {
	p, work := newPeriod(), longterm.SumWork(all)
	p.seconds, p.mayMiss, p.counted = float64(work.Covered), work.MayMiss(), work.Counted()
	byText := map[string]*use{}
	p.statements = make([]use, len(work.Statements))
	for i := range work.Statements {
		p.statements[i] = useOf(&work.Statements[i], p.seconds)
		byText[work.Statements[i].Text] = &p.statements[i]
	}
	for i := range all {
		p.addInterval(&all[i], span, byText)
	}
	for _, u := range byText {
		for step, seconds := range p.watched {
			u.loads[step] /= max(seconds, 1e-9)
		}
	}
	return p
}

func useOf(s *longterm.Statement, seconds float64) use {
	row := &topsql.Row{Text: s.Text, Accounts: s.Accounts, ExampleDB: s.Schema}
	if s.Text == "" {
		row.Kind = topsql.Others
	}
	return use{Row: row, usage: s.Usage(seconds), partial: s.Partial && s.Sampled()}
}

// addInterval spreads an interval over the steps of the graph that it reaches into.
func (p *period) addInterval(in *longterm.Interval, span Span, byText map[string]*use) {
	first, last := stepOf(in.From, span.From, span.To), stepOf(in.To.Add(-time.Second), span.From, span.To)
	last = max(first, last)
	share := 1 / float64(last-first+1)
	accounts := slices.Clone(in.Accounts)
	for i := range accounts {
		a, part := &accounts[i], float32(share)
		a.Seconds, a.Sightings, a.Calls, a.Failed = a.Seconds*part, a.Sightings*part, a.Calls*part, a.Failed*part
	}
	for step := first; step <= last; step++ {
		p.watched[step] += share * float64(in.Covered)
		p.addAccounts(accounts, step)
		for i := range in.Statements {
			if u := byText[in.Statements[i].Text]; u != nil {
				u.loads[step] += share * float64(in.Statements[i].Seconds)
			}
		}
		p.addValues(in, step, share)
	}
}

func (p *period) addValues(in *longterm.Interval, step int, share float64) {
	for metric := range leastChange {
		for node := range in.Nodes {
			if v, known := in.Value(node, metric); known {
				p.addRate(node, metric, step, float64(v.Mean), share*float64(v.Seconds))
			}
		}
		if sum := in.Total(metric); sum.Known && slices.Contains(summed, metric) {
			p.addRate("", metric, step, sum.V, share*float64(in.Watched))
		}
	}
}

// onset returns the interval from which a statement's change most likely holds, or zeros if none stands out.
// It splits the intervals where two rates explain them best.
func onset(all []longterm.Interval, r *Row) (from, to time.Time) {
	amounts, bases := make([]float64, len(all)), make([]float64, len(all))
	var amount, base float64
	for i := range all {
		amounts[i], bases[i] = signal(&all[i], r)
		amount, base = amount+amounts[i], base+bases[i]
	}
	fit := func(amount, base float64) float64 {
		if amount <= 0 {
			return 0
		}
		return amount * math.Log(amount/base)
	}
	best := math.Inf(-1)
	var early, earlyBase float64
	for i := range all {
		late, lateBase := amount-early, base-earlyBase
		if earlyBase > 0 && bases[i] > 0 && late/lateBase > early/earlyBase {
			if both := fit(early, earlyBase) + fit(late, lateBase); both > best {
				best, from, to = both, all[i].From, all[i].To
			}
		}
		early, earlyBase = early+amounts[i], earlyBase+bases[i]
	}
	return from, to
}

// signal returns what has grown of a statement, and what to measure it by. The work of the other statements has the
// same daily rhythm, and so takes that out.
func signal(in *longterm.Interval, r *Row) (amount, base float64) {
	start, isStart := strings.CutSuffix(r.Name, sqltext.CutMark)
	var own, others longterm.Statement
	for i := range in.Statements {
		s, to := &in.Statements[i], &others
		if s.Text == r.Name || (isStart && strings.HasPrefix(s.Text, start)) {
			to = &own
		}
		to.Seconds, to.Calls, to.Failed = to.Seconds+s.Seconds, to.Calls+s.Calls, to.Failed+s.Failed
	}
	const least = 0.001 // of a thread or a call a second, so that it also works without other statements
	switch {
	case r.Change == topsql.Slower:
		return float64(own.Seconds), float64(own.Calls)
	case r.Change == topsql.Failing:
		return float64(own.Failed), float64(others.Calls + least*in.Covered)
	case r.After.Sampled || r.Before.Sampled:
		return float64(own.Seconds), float64(others.Seconds + least*in.Covered)
	}
	return float64(own.Calls), float64(others.Calls + least*in.Covered)
}
