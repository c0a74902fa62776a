package ui

import (
	"fmt"
	"iter"
	"slices"
	"sync"
	"time"

	tea "charm.land/bubbletea/v2"

	"github.com/galeratop/galeratop/collector/record"
	"github.com/galeratop/galeratop/collector/timeline"
	"github.com/galeratop/galeratop/internal/humanize"
	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/model/topsql"
	"github.com/galeratop/galeratop/ui/console"
	"github.com/galeratop/galeratop/ui/draw"
)

// rewindKeys returns the keys for navigating history.
func (s *shell) rewindKeys() []console.Action {
	empty := func() string {
		if s.past.Len() < 2 {
			return "no history yet"
		}
		return ""
	}
	nowhere := func() string {
		if _, replay := s.Feed.(player); replay && s.past.Len() > 0 {
			return ""
		}
		return empty()
	}
	live := func() string {
		if !s.Paused {
			return "this is the present"
		}
		return empty()
	}
	noPast := func() string {
		if s.Opt.History != nil && s.past.Len() > 0 {
			return ""
		}
		return empty()
	}
	ahead := live
	if _, replay := s.Feed.(player); replay {
		ahead = nowhere
	}
	return []console.Action{
		console.Do("rewind", plain(func() { s.step(-1) }), "[").Detail("one snapshot back").
			InFooterIfRoom("rewind").Unless(empty),
		console.Do("one snapshot forward, up to the present", plain(func() { s.step(1) }), "]").Unless(live),
		console.Act("rewind to the previous event", func(*console.Console) tea.Cmd { return s.toEvent(true) }, "{").Unless(nowhere),
		console.Act("forward to the next event", func(*console.Console) tea.Cmd { return s.toEvent(false) }, "}").Unless(ahead),
		console.Do("go to a time", func(c *console.Console) { c.Mode = &timeMode{of: s} }, "@", "t").
			Detail("14:32, a date, or 3m or 2d for that long ago").Unless(nowhere),
		console.Act("what changed since the moment shown, or since a time", s.openDiff, "Z").Unless(noPast),
		console.Act("bundle for the post-mortem", func(*console.Console) tea.Cmd { return s.bundle() }, "w").
			Detail("history, error logs and actions, in a file").Unless(func() string {
			if s.Opt.Bundle == nil {
				return "not available"
			}
			return empty()
		}),
	}
}

// step goes some snapshots back or forward.
func (s *shell) step(by int) {
	from := s.past.Find(s.Snap.At)
	if by < 0 && s.past.Time(from).Before(s.Snap.At) {
		from++ // on a large cluster not every snapshot is kept
	}
	s.showSnapshot(from + by)
}

// showSnapshot shows the i-th kept snapshot. Going past the newest returns to live data.
func (s *shell) showSnapshot(i int) {
	last := s.past.Len() - 1
	switch {
	case s.Paused && (i > last || i == last && !s.past.Time(i).Before(s.Present().At)):
		s.Paused = true
		s.togglePause()
		return
	case i < 0:
		s.Notify("this is the oldest snapshot: " + s.describeHistory())
		i = 0
	case !s.Rewound:
		s.Notify(s.describeHistory() + "; z or Esc returns to the present")
	}
	p := s.past.At(i)
	s.Paused, s.Rewound = true, true
	s.Snap, s.Arrived, s.Behind, s.visited = p.Snapshot, p.Arrived, p.Ago, p.At
	s.PastHist, s.PastTop = nil, sync.OnceValue(func() *topsql.Top { return topAt(&s.past, p.At) })
	s.loadPastHistory()
	s.Refresh()
}

// topAt computes the top statements from the kept process lists before at.
func topAt(past *record.Memory, at time.Time) *topsql.Top {
	top := topsql.New()
	top.Past = true
	for i := past.Find(at.Add(-topsql.Window)); i < past.Len() && !past.Time(i).After(at); i++ {
		top.Add(withoutDigests(past.At(i).Snapshot))
	}
	return top
}

// withoutDigests strips a remembered snapshot of its digests, which only Z needs. They are large, and too far apart
// for a short window.
func withoutDigests(s *model.Snapshot) *model.Snapshot {
	for _, n := range s.Nodes {
		if n.Sample != nil {
			n.Sample.Slow.Digests = nil
		}
	}
	return s
}

// kept is Env.Kept.
func (s *shell) kept(after, before time.Time) iter.Seq[*model.Snapshot] {
	return func(yield func(*model.Snapshot) bool) {
		for i := s.past.Find(after); i < s.past.Len() && s.past.Time(i).Before(before); i++ {
			if s.past.Time(i).After(after) && !yield(s.past.At(i).Snapshot) {
				return
			}
		}
	}
}

// loadPastHistory rebuilds the graph history for an old snapshot once the live history no longer covers it.
func (s *shell) loadPastHistory() {
	if s.PastHist == nil && s.Hist.Ticks() > historyTicks && s.Hist.Len()-s.Behind < historyTicks/2 && s.past.Len() > 0 {
		s.PastHist = s.past.History(s.past.Find(s.Snap.At), historyTicks)
	}
}

// goTo shows the snapshot at the given time.
func (s *shell) goTo(at time.Time) {
	switch oldest := s.past.Time(0); {
	case s.seek(at):
	case !at.Before(s.Present().At):
		s.Paused = true
		s.togglePause()
	case at.Before(oldest):
		s.showSnapshot(0)
		asked, first := at.Local().Format(time.TimeOnly), oldest.Local().Format(time.TimeOnly)
		if day := at.Local().Format(time.DateOnly); day != oldest.Local().Format(time.DateOnly) {
			asked = day
		}
		s.Notify("no history for " + asked + ": this is the oldest snapshot, at " + first)
	default:
		s.showSnapshot(s.past.Find(at))
	}
}

// describeHistory returns the length and memory size of the history.
func (s *shell) describeHistory() string {
	span := time.Duration(0)
	if s.Latest != nil {
		span = s.Latest.At.Sub(s.past.Time(0))
	}
	return fmt.Sprintf("%s of history, using %s", draw.Duration(span), humanize.Bytes(int64(s.past.Size())))
}

// toEvent jumps to the previous or next event. In a recording it also searches the unplayed part.
func (s *shell) toEvent(back bool) tea.Cmd {
	ctx, from := s.Ctx, s.Snap.At
	p, replay := s.Feed.(player)
	switch e := eventFrom(&s.Console, from, back); {
	case e != nil:
		s.goTo(e.At)
	case replay:
		s.Notify("searching the recording")
		return func() tea.Msg { return eventMsg{p.Event(ctx, from, back), back} }
	default:
		s.applyEvent(eventMsg{back: back})
	}
	return nil
}

// eventMsg is the result of an event search; at is zero if none was found.
type eventMsg struct {
	at   time.Time
	back bool
}

func (s *shell) applyEvent(m eventMsg) {
	switch {
	case !m.at.IsZero():
		s.goTo(m.at)
	case m.back:
		s.Notify("no earlier event")
	default:
		s.Notify("no later event")
	}
}

// eventFrom returns the nearest event before or after a time, or nil.
func eventFrom(s *console.Console, at time.Time, back bool) *model.Event {
	all := s.Log.All
	if back {
		for i := range slices.Backward(all) {
			if all[i].At.Before(at) {
				return &all[i]
			}
		}
		return nil
	}
	for i := range all {
		if all[i].At.After(at.Add(s.Snap.Interval)) {
			return &all[i]
		}
	}
	return nil
}

// timeMode asks for a time to go to.
type timeMode struct {
	of *shell
	console.Input
	wrong bool
}

// Press edits or submits the time.
func (m *timeMode) Press(s *console.Console, k tea.KeyPressMsg) tea.Cmd {
	switch name := k.String(); {
	case name == "esc":
		s.Mode = nil
	case len(m.Text) == 0 && (name == "home" || name == "end"):
		s.Mode = nil
		at, newest := m.of.timeRange()
		if name == "end" {
			at = newest
		}
		m.of.goTo(at)
	case name == "enter":
		if at := m.typed(); !m.wrong {
			s.Mode = nil
			m.of.goTo(at)
		}
	default:
		m.wrong = false
		m.Input.Press(k)
	}
	return nil
}

// typed returns the time that was entered. If there is none, it marks the input as wrong and returns zero.
func (m *timeMode) typed() time.Time {
	typed, err := timeline.ParseBound(string(m.Text))
	at := typed.In(time.Local, m.of.Present().At)
	m.wrong = err != nil || at.IsZero()
	if m.wrong {
		return time.Time{}
	}
	if typed.IsTimeOfDay() {
		return onDay(&m.of.Console, at)
	}
	return at
}

// Body leaves the pane visible.
func (m *timeMode) Body(*console.Console, int, int) []string { return nil }

// Footer renders the prompt.
func (m *timeMode) Footer(s *console.Console, l *draw.Line) {
	m.Draw(s.Kit, l.To(1).Put(s.St.Key, "@")).Fill("", " ", 2)
	if m.wrong {
		l.Put(s.St.Crit, "invalid time: try 14:32, 2026-03-12 14:32, 3m or 2d")
		return
	}
	l.Put(s.St.Dim, "14:32, a date, 3m or 2d, and Enter; Home first, End last, Esc cancels")
}
