package ui

import (
	"slices"
	"time"

	tea "charm.land/bubbletea/v2"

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

func (m *diffMode) compareInHistory() tea.Cmd {
	before, after := m.periods()
	ctx, source, now := m.of.Ctx, m.of.Opt.History, m.of.Present()
	return func() tea.Msg {
		began := time.Now()
		report, err := changes.Between(ctx, source, before, after)
		names := privacy.NewRedactor() // The packaged recorder stores pseudonyms.
		names.Learn(now)
		changes.Rename(report.Rows, names.Original)
		refresh := after.To.Add(max(time.Minute, idleShare*time.Since(began)))
		return diffMsg(func() {
			m.show(report)
			m.busy, m.refresh, m.unread = false, refresh, err
		})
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
