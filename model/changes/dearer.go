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
	const lasting = 3 // days; one that is dear by itself may be a sale, or follow a holiday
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
		for _, row := range day.worse {
			ends := func(next comparedDay) bool { return !slices.ContainsFunc(next.worse, row.isSameChange) }
			isKnown := func(o Row) bool { return o.Name == row.Name && !o.To.Before(day.baseline.From) }
			if slices.ContainsFunc(days[i:min(i+lasting, len(days))], ends) || slices.ContainsFunc(found, isKnown) {
				continue
			}
			if next := i + 1; next < len(days) && days[next].baseline.To.Before(day.From) { // It has the whole effect.
				row = days[next].worse[slices.IndexFunc(days[next].worse, row.isSameChange)]
			}
			began, _ := onset(s.read(longterm.WorkOf(since, day.To), true), &row)
			row.From, row.To = cmp.Or(began, day.From), day.To
			found = append(found, row)
		}
	}
	found = slices.DeleteFunc(found, func(r Row) bool { return r.From.Before(whole.From.Truncate(time.Hour)) })
	slices.SortFunc(found, func(a, b Row) int { return cmp.Or(b.From.Compare(a.From), byCost(a, b)) })
	return found, len(days) > 0, s.err
}

// isSameChange allows for a statement that is new in one comparison, and only busier in the next.
func (r Row) isSameChange(o Row) bool { return r.Name == o.Name }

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

// read takes a whole day in one piece, unless fine is set.
func (s *scan) read(q longterm.Query, fine bool) []longterm.Interval {
	switch {
	case fine:
		q.Step = min(q.Step, time.Hour)
	case q.Step == time.Hour:
		q.Step = longterm.Day
	}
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
	p := periodOf(s.read(longterm.WorkOf(span.From, span.To), false), span)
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
	const apart = 1.5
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
		if r := &rows[i]; r.Change.Worse() && (r.Change != topsql.Busier || growth(r) >= apart*usual) {
			worse = append(worse, *r)
		}
	}
	return worse
}
