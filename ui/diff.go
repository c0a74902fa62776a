package ui

import (
	"fmt"
	"slices"
	"time"

	tea "charm.land/bubbletea/v2"

	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/model/diagnosis/configuration"
	"github.com/galeratop/galeratop/model/metrics"
	"github.com/galeratop/galeratop/ui/console"
	"github.com/galeratop/galeratop/ui/draw"
)

// diffMode shows what changed between two points in time.
type diffMode struct {
	console.Scroller
	of       *shell
	from, to time.Time // to is zero for the present
	second   bool      // the keys move to instead of from
}

// defaultDiffSpan is how far back the diff starts if the user has never rewound.
const defaultDiffSpan = 5 * time.Minute

// openDiff compares the paused or last visited snapshot with the present.
func (s *shell) openDiff() {
	m := &diffMode{of: s, from: s.Snap.At}
	switch {
	case s.Paused:
	case !s.visited.IsZero():
		m.from = s.visited
	default:
		m.from = s.Snap.At.Add(-defaultDiffSpan)
	}
	s.Mode = m
}

func (m *diffMode) Press(s *console.Console, k tea.KeyPressMsg) tea.Cmd {
	switch key := k.String(); key {
	case "tab":
		m.second = !m.second
	case "[", "]", "{", "}":
		m.shift(key)
	case "Z":
		s.Mode = nil
	default:
		m.Scroller.Press(s, k)
	}
	return nil
}

// shift moves one end by a snapshot or to the next event.
func (m *diffMode) shift(key string) {
	s := m.of
	at := m.from
	if m.second {
		if at = m.to; at.IsZero() {
			at = s.Present().At
		}
	}
	back := key == "[" || key == "{"
	if key == "[" || key == "]" {
		by := 1
		if back {
			by = -1
		}
		at = s.past.Time(max(0, min(s.past.Find(at)+by, s.past.Len()-1)))
	} else if e := eventFrom(&s.Console, at, back); e != nil {
		at = e.At
	}
	switch {
	case !m.second && at.Before(m.until()):
		m.from = at
	case m.second && !at.Before(s.past.Time(s.past.Len()-1)):
		m.to = time.Time{}
	case m.second && at.After(m.from):
		m.to = at
	}
}

func (m *diffMode) until() time.Time {
	if m.to.IsZero() {
		return m.of.Present().At
	}
	return m.to
}

// envAt returns a copy of the Env as of time t.
func (s *shell) envAt(t time.Time) *console.Env {
	e := s.Env
	e.Snap, e.Behind, e.PastHist = s.Present(), 0, nil
	if t.Before(e.Snap.At) {
		i := s.past.Find(t)
		e.Snap, e.PastHist = s.past.At(i).Snapshot, s.past.History(i, loadTicks)
	}
	return &e
}

func (m *diffMode) Body(_ *console.Console, width, height int) []string {
	s := m.of
	a, b := s.envAt(m.from), s.envAt(m.until())
	var lines []string
	for _, part := range [][]string{m.verdicts(a, b, width), m.findings(a, b, width), m.nodes(a, b, width), m.loads(a, b, width), m.events(a, b, width)} {
		lines = append(lines, part...)
	}
	later := clock(b)
	if _, replay := s.Feed.(player); m.to.IsZero() && !replay {
		later = "now"
	}
	span := b.Snap.At.Sub(a.Snap.At).Round(time.Second)
	head := s.Rule(width, "What changed from "+clock(a)+" to "+later, draw.Duration(span), "", "")
	return slices.Insert(m.WindowWithMore(&s.Env, lines, width, height-1), 0, head)
}

func clock(e *console.Env) string { return e.Snap.At.Local().Format(time.TimeOnly) }

// row renders a label followed by wrapped text.
func (m *diffMode) row(width int, name string, st draw.Style, text string) []string {
	s := m.of
	lines := console.Prose(text, width-16)
	for i, part := range lines {
		l := s.Line(width).To(1)
		if i == 0 {
			l.Field(s.St.Accent, name, 13, false)
		}
		lines[i] = l.To(15).Put(st, part).String()
	}
	return lines
}

func (m *diffMode) verdicts(a, b *console.Env, width int) []string {
	s := m.of
	said := func(e *console.Env) string {
		level := min(int(e.Snap.Headline.Level), len(levelWords)-1)
		return s.G.Level[level] + " " + levelWords[level] + "  " + s.Redact(e.Snap.Headline.Text)
	}
	then, now := said(a), said(b)
	if then == now {
		return m.row(width, "as before", s.St.Level(b.Snap.Headline.Level), now)
	}
	return append(m.row(width, "was", s.St.Level(a.Snap.Headline.Level), then), m.row(width, "is", s.St.Level(b.Snap.Headline.Level), now)...)
}

// findings renders the findings that appeared or cleared.
func (m *diffMode) findings(a, b *console.Env, width int) (lines []string) {
	only := func(of, other *console.Env, word string) {
		for i := range of.Snap.Findings {
			f := &of.Snap.Findings[i]
			if slices.ContainsFunc(other.Snap.Findings, func(o model.Finding) bool { return o.ID() == f.ID() }) {
				continue
			}
			st := m.of.St.Level(f.Level)
			if of == a {
				st = m.of.St.Dim
			}
			lines = append(lines, m.row(width, word, st, m.of.G.Level[min(int(f.Level), 3)]+" "+m.of.Redact(f.Title))...)
		}
	}
	only(b, a, "new")
	only(a, b, "over")
	return m.part(width, "Findings", lines)
}

// part puts a title above lines, if there are any.
func (m *diffMode) part(width int, title string, lines []string) []string {
	if len(lines) == 0 {
		return nil
	}
	return slices.Insert(lines, 0, m.of.Rule(width, title, "", "", ""))
}

// nodes renders changed states and settings, and nodes that came or went.
func (m *diffMode) nodes(a, b *console.Env, width int) (lines []string) {
	s := m.of
	for _, now := range b.Snap.Nodes {
		then := a.Snap.Node(now.ID)
		if then == nil {
			lines = append(lines, m.row(width, now.Name, s.St.Text, "was not known")...)
			continue
		}
		c, was := b.Condition(now), a.Condition(then)
		if c.String() != was.String() {
			lines = append(lines, m.row(width, now.Name, c.St, c.String()+", was "+was.Word)...)
		}
		if now.Restart.After(a.Snap.At) {
			lines = append(lines, m.row(width, now.Name, s.St.Warn, "restarted at "+now.Restart.Local().Format(time.TimeOnly))...)
		}
		if _, text := configuration.Changed(then, now); text != "" {
			lines = append(lines, m.row(width, now.Name, s.St.Text, text)...)
		}
	}
	for _, then := range a.Snap.Nodes {
		if b.Snap.Node(then.ID) == nil {
			lines = append(lines, m.row(width, then.Name, s.St.Text, "is no longer known")...)
		}
	}
	return m.part(width, "Nodes", lines)
}

// loads are the metrics to compare, each with the smallest change worth showing.
var loads = []struct {
	name   string
	metric metrics.Metric
	least  float64
	word   func(model.Real) string
}{
	{"writes/s", metrics.Replicated, 10, draw.Rate},
	{"queries/s", metrics.Questions, 50, draw.Rate},
	{"running threads", metrics.Running, 8, draw.Rate},
	{"writers paused", metrics.Paused, 0.05, draw.Percent},
	{"write-sets to apply", metrics.RecvQueue, 20, draw.Rate},
	{"conflicts/s", metrics.Conflicts, 1, draw.Rate},
}

// loadTicks is how many snapshots a load is averaged over; a single one is too noisy.
const loadTicks = 10

// loads renders the metrics that changed by a factor of 1.5 or more.
func (m *diffMode) loads(a, b *console.Env, width int) (lines []string) {
	for _, n := range b.Snap.Nodes {
		for _, l := range loads {
			was, is := mean(a, n.ID, l.metric), mean(b, n.ID, l.metric)
			low, high := min(was.V, is.V), max(was.V, is.V)
			if was.Known && is.Known && high >= low*1.5 && high-low >= l.least {
				lines = append(lines, m.row(width, n.Name, m.of.St.Text, fmt.Sprintf("%s %s, was %s", l.name, l.word(is), l.word(was)))...)
			}
		}
	}
	return m.part(width, "Load", lines)
}

func mean(e *console.Env, node string, metric metrics.Metric) model.Real {
	sum, n := 0.0, 0
	for _, v := range e.History(node, metric, loadTicks) {
		if v.Known {
			sum, n = sum+v.V, n+1
		}
	}
	if n == 0 {
		return model.Real{}
	}
	return model.R(sum / float64(n))
}

func (m *diffMode) events(a, b *console.Env, width int) (lines []string) {
	for _, v := range m.of.Log.All {
		if v.At.After(a.Snap.At) && !v.At.After(b.Snap.At) {
			lines = append(lines, m.row(width, v.At.Local().Format(time.TimeOnly), m.of.St.Text, m.of.G.Level[min(int(v.Level), 3)]+" "+m.of.Redact(v.Text))...)
		}
	}
	return m.part(width, "Events", lines)
}

func (m *diffMode) Footer(s *console.Console, l *draw.Line) {
	if s.Message != "" {
		m.Scroller.Footer(s, l)
		return
	}
	which := "from"
	if m.second {
		which = "to"
	}
	l.To(1).Put(s.St.Key, "[ ] { }").Put(s.St.Dim, " move \""+which+"\"  ").Put(s.St.Key, "Tab").Put(s.St.Dim, " the other end  ")
	l.Put(s.St.Key, "Esc").Put(s.St.Dim, " back")
	if m.Lines > m.Height {
		l.Put(s.St.Key, "  PgUp PgDn").Put(s.St.Dim, " scroll")
	}
}
