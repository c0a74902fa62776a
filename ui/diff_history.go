package ui

import (
	"iter"
	"slices"
	"time"

	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/model/changes"
	"github.com/galeratop/galeratop/model/longterm"
	"github.com/galeratop/galeratop/model/privacy"
	"github.com/galeratop/galeratop/ui/console"
	"github.com/galeratop/galeratop/ui/draw"
)

// usesHistory reports whether the comparison needs more than the console remembers.
func (m *diffMode) usesHistory() bool { return m.week || m.from.Before(m.of.past.Time(0)) }

// periods returns the two that the history is asked for.
func (m *diffMode) periods() (before, after changes.Span) {
	after = changes.Span{From: m.from, To: m.until()}
	if m.week {
		return after.WeeksEarlier(), after
	}
	return after.Previous(), after
}

// comparison returns the work to do for the current question.
func (m *diffMode) comparison() func() (*changes.Report, error) {
	s, onlyHistory := m.of, m.usesHistory()
	before, after := m.periods()
	ctx, source, past, recent := s.Ctx, s.Opt.History, s.past.Clone(), slices.Clone(m.recent)
	_, replay := s.Feed.(player)
	isRecorded := replay || (len(s.Recorded) > 0 && before.From.Before(s.Recorded[len(s.Recorded)-1].To))
	names := privacy.NewRedactor() // The packaged recorder stores pseudonyms.
	if now := s.Present(); !now.Private {
		names.Learn(now)
	}
	inHistory := func() (*changes.Report, error) {
		report, err := changes.Between(ctx, source, before, after)
		changes.Rename(report.Rows, names.Original)
		return report, err
	}
	if onlyHistory {
		return inHistory
	}
	return func() (*changes.Report, error) {
		if isRecorded && source != nil { // Recorded snapshots lack the counters, which the summary has had.
			report, err := inHistory()
			isSchema := func(r changes.Row) bool { return r.Kind == changes.Schema }
			knowsMore := report.Counted || slices.ContainsFunc(report.Rows, isSchema)
			if err == nil && report.Before > 0 && report.After > 0 && knowsMore {
				return report, nil
			}
		}
		return changes.Across(named(snapshotsOf(past), names), past.Time(0), after.From, after.To, recent), nil
	}
}

// named gives the accounts of recorded snapshots their present names, so that they do not seem to come and go.
func named(past changes.Past, names *privacy.Redactor) changes.Past {
	return func(after, until time.Time) iter.Seq[*model.Snapshot] {
		return func(yield func(*model.Snapshot) bool) {
			for s := range past(after, until) {
				for _, n := range s.Nodes {
					for i := 0; s.Private && n.Sample != nil && i < len(n.Sample.Processes.Rows); i++ {
						thread := &n.Sample.Processes.Rows[i]
						thread.User = names.Original(thread.User)
					}
				}
				if !yield(s) {
					return
				}
			}
		}
	}
}

// toggleWeek switches between the time right before, and the same time a week before.
func (m *diffMode) toggleWeek(s *console.Console) {
	if s.Opt.History == nil {
		s.Notify(longterm.HowToGet)
		return
	}
	m.week, m.report = !m.week, nil
}

// shiftInHistory moves one end by a sixteenth of the period, or with { and } by a day.
func (m *diffMode) shiftInHistory(key string) {
	by := max(m.until().Sub(m.from)/16, time.Minute).Round(time.Minute)
	if key == "{" || key == "}" {
		by = longterm.Day
	}
	if key == "[" || key == "{" {
		by = -by
	}
	if !m.second && m.from.Add(by).Before(m.until()) {
		m.from = m.from.Add(by)
	}
	if m.second && m.until().Add(by).After(m.from) {
		m.endAt(m.until().Add(by))
	}
}

// resize makes the period after the moment the next shorter or longer one.
func (m *diffMode) resize(longer bool) {
	lengths := []time.Duration{10 * time.Minute, time.Hour, 6 * time.Hour, longterm.Day, longterm.Week, 4 * longterm.Week}
	at, isExact := slices.BinarySearch(lengths, m.until().Sub(m.from))
	switch {
	case longer && isExact:
		at++
	case !longer:
		at--
	}
	if at >= len(lengths) {
		m.to = time.Time{}
	} else if at >= 0 {
		m.endAt(m.from.Add(lengths[at]))
	}
}

func (m *diffMode) endAt(to time.Time) {
	if m.to = to; !to.Before(m.of.Present().At) {
		m.to = time.Time{}
	}
}

// historyBody has no verdicts or nodes to compare, since the history keeps no snapshots.
func (m *diffMode) historyBody(width, height int) []string {
	s, lines := m.of, m.list(width)
	if m.unread != nil {
		lines = s.AppendWrapped(lines, s.St.Warn, model.Printable("Not all was read: "+m.unread.Error(), 400), width)
	}
	if m.report != nil {
		lines = append(lines, m.incidents(width)...)
	}
	before, after := m.periods()
	later := m.stamp(after.To)
	if _, replay := s.Feed.(player); m.to.IsZero() && !replay {
		later = "now"
	}
	against := "against the time before"
	if m.week {
		against = "against " + m.stamp(before.From)
	}
	head := s.Rule(width, "What changed from "+m.stamp(after.From)+" to "+later, against, "", "")
	return slices.Insert(m.WindowWithMore(&s.Env, lines, width, height-1), 0, head)
}

func (m *diffMode) incidents(width int) (lines []string) {
	s := m.of
	for i := range slices.Backward(m.report.Incidents) {
		e := &m.report.Incidents[i]
		text := s.G.Level[min(int(e.Level), 3)] + " for " + draw.Coarse(e.Lasted) + ": " + s.RedactEvent(e)
		lines = append(lines, m.row(width, e.At.Local().Format("Jan 2 15:04"), s.St.Text, text)...)
	}
	return m.part(width, "Incidents", lines)
}

func (m *diffMode) stamp(at time.Time) string { return stamp(at, m.of.Present().At, "15:04") }

// stamp puts the day before a time that is not of today.
func stamp(at, now time.Time, layout string) string {
	if at.Local().Format(time.DateOnly) != now.Local().Format(time.DateOnly) {
		layout = "Mon Jan 2 15:04"
	}
	return at.Local().Format(layout)
}
