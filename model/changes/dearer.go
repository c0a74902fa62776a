package changes

import (
	"cmp"
	"context"
	"slices"
	"time"

	"github.com/galeratop/galeratop/model/longterm"
	"github.com/galeratop/galeratop/model/topsql"
)

// Dearer finds the statements that became dearer, or began to fail, within a period and stayed so. The newest change
// comes first. compared is false if the history has nothing to compare with.
//
// Each day is compared with the same day a week before, so that neither the hour nor the weekday passes for a change.
func Dearer(ctx context.Context, source longterm.Source, whole Span) (found []Row, compared bool, err error) {
	s := scan{ctx: ctx, source: source, periods: map[Span]*period{}}
	var days []comparedDay
	for _, span := range daysOf(whole) {
		if day, ok := s.compare(span); ok {
			days = append(days, day)
		}
	}
	for i, day := range days {
		since := day.baseline.From
		if i > 0 {
			since = days[i-1].From
		}
		for _, first := range day.worse {
			// A change stands out for as long as the baseline is from before it.
			isKnown := func(o Row) bool { return o.Name == first.Name && !o.To.Before(day.baseline.From) }
			row, lasts := lasting(first, days[i:])
			if !lasts || slices.ContainsFunc(found, isKnown) {
				continue
			}
			q := longterm.WorkOf(since, day.To)
			q.Step = min(q.Step, time.Hour)
			began, _ := onset(s.read(q), &row)
			row.From, row.To = cmp.Or(began, day.From), day.To
			found = append(found, row)
		}
	}
	found = slices.DeleteFunc(found, func(r Row) bool { return r.From.Before(whole.From.Truncate(time.Hour)) })
	slices.SortFunc(found, func(a, b Row) int { return cmp.Or(b.From.Compare(a.From), byCost(a, b)) })
	return found, len(days) > 0, s.err
}

// lasting reports whether a statement stays worse on the days that follow the first. One dear day may be a sale, or
// follow a holiday. It returns the figures of the second day if it can, since the first has only a part of the effect.
func lasting(first Row, days []comparedDay) (Row, bool) {
	const leastDays = 3
	figures := first
	for i, day := range days[:min(leastDays, len(days))] {
		at := slices.IndexFunc(day.worse, func(r Row) bool { return r.Name == first.Name })
		if at < 0 {
			return first, false
		}
		if i == 1 && day.baseline.To.Before(days[0].From) {
			figures = day.worse[at]
		}
	}
	return figures, true
}

// daysOf cuts a period at the midnights that leave half a day at its ends.
func daysOf(whole Span) (days []Span) {
	from := whole.From
	for to := from.Add(longterm.Day / 2).Truncate(longterm.Day).Add(longterm.Day); ; to = to.Add(longterm.Day) {
		if whole.To.Sub(to) < longterm.Day/2 {
			return append(days, Span{from, whole.To})
		}
		days, from = append(days, Span{from, to}), to
	}
}

type comparedDay struct {
	Span
	baseline Span
	worse    []Row
}

// scan reads each day once.
type scan struct {
	ctx     context.Context //nolint:containedctx // it lives for one call
	source  longterm.Source
	periods map[Span]*period
	err     error
}

func (s *scan) read(q longterm.Query) []longterm.Interval {
	all, err := s.source.Read(s.ctx, q)
	s.err = cmp.Or(s.err, err)
	return all
}

// period returns nil if too much of the time is missing for its means to be typical.
func (s *scan) period(span Span) *period {
	const most = 0.75
	if p, known := s.periods[span]; known {
		return p
	}
	p := periodOf(s.read(longterm.Query{From: span.From, To: span.To, Step: longterm.Day, Work: true}), span)
	if p.seconds < most*(span.Length()-2*time.Minute).Seconds() || p.seconds == 0 {
		p = nil
	}
	s.periods[span] = p
	return p
}

// compare takes the earliest of the seven days before as the baseline, or else the time right before.
func (s *scan) compare(span Span) (day comparedDay, ok bool) {
	after := s.period(span)
	if after == nil {
		return day, false
	}
	var baselines []Span
	for back := longterm.Week; back >= max(longterm.Day, span.Length()); back -= longterm.Day {
		baselines = append(baselines, Span{span.From.Add(-back), span.To.Add(-back)})
	}
	for _, baseline := range append(baselines, span.Previous()) {
		if before := s.period(baseline); before != nil {
			return comparedDay{span, baseline, standingOut(statements(before, after))}, true
		}
	}
	return day, false
}

// standingOut returns the statements that got worse, and not just along with all others, as when more visitors come.
func standingOut(rows []Row) (worse []Row) {
	const apart, leastCalls = 1.5, 5 // Fewer calls are somebody's own query, and no change of the application.
	growth := func(r *Row) float64 {
		if r.Before.Sampled || r.After.Sampled {
			return r.After.Load() / r.Before.Load()
		}
		return r.After.Rate() / r.Before.Rate()
	}
	var growths []float64
	for i := range rows {
		if r := &rows[i]; r.Before.Time > 0 && r.After.Time > 0 && r.Before.Calls > 0 {
			growths = append(growths, growth(r))
		}
	}
	slices.Sort(growths)
	usual := 1.0
	if len(growths) > 1 {
		usual = growths[(len(growths)-1)/2]
	}
	for i := range rows {
		r := &rows[i]
		alongWithAll := r.Change == topsql.Busier && growth(r) < apart*usual
		if r.Change.Worse() && r.After.Calls >= leastCalls && !alongWithAll {
			worse = append(worse, *r)
		}
	}
	return worse
}
