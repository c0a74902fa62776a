package ui

import (
	"slices"
	"time"

	tea "charm.land/bubbletea/v2"

	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/model/changes"
	"github.com/galeratop/galeratop/model/topsql"
	"github.com/galeratop/galeratop/ui/console"
	"github.com/galeratop/galeratop/ui/dialogs"
	"github.com/galeratop/galeratop/ui/draw"
	"github.com/galeratop/galeratop/ui/statements"
)

// diffMode shows what changed between two points in time.
type diffMode struct {
	console.Scroller
	of       *shell
	from, to time.Time // to is zero for the present
	second   bool      // the keys move to instead of from
	week     bool      // it compares with the same time a week before

	report  *changes.Report // nil until the first comparison has ended
	cursor  int             // among its rows
	moved   bool            // the user has moved the cursor
	asked   diffQuestion    // of the last comparison
	unread  error           // what the history could not give for it
	busy    bool
	refresh time.Time // from when a comparison up to the present is repeated
	// recent has the last snapshots since fast sampling began.
	recent []*model.Snapshot
}

type diffQuestion struct {
	from, to time.Time
	week     bool
}

// idleShare is how many times as long as a comparison took it waits for the next.
const idleShare = 20

// Demand has the end of the later period read at once.
func (m *diffMode) Demand() model.Subject {
	if m.usesHistory() {
		return 0
	}
	return model.SubjectDigests | model.SubjectAccounts | model.SubjectProfile | model.SubjectSettings |
		model.SubjectVariables
}

func (m *diffMode) keepIfSampled(s *model.Snapshot) {
	const kept = 30
	lacksProfile := func(n *model.Node) bool { return n.Up() && n.Sample.Slow.Profile == nil }
	switch {
	case !m.to.IsZero(), slices.ContainsFunc(s.Nodes, lacksProfile):
		m.recent = nil
	case !slices.Contains(m.recent, s):
		m.recent = append(m.recent[max(len(m.recent)+1-kept, 0):], s)
	}
}

// Next compares in the background, since that reads files, or unpacks every snapshot of both periods.
func (m *diffMode) Next(*console.Console) tea.Cmd {
	m.keepIfSampled(m.of.Present())
	ends, until := diffQuestion{m.from, m.to, m.week}, m.until()
	current := ends == m.asked && (!m.to.IsZero() || until.Before(m.refresh))
	if m.busy || current || m.of.past.Len() == 0 {
		return nil
	}
	m.busy, m.asked = true, ends
	compare := m.comparison()
	return func() tea.Msg {
		const often = 3 * time.Second
		began := time.Now()
		report, err := compare()
		refresh := until.Add(max(often, idleShare*time.Since(began)))
		return diffMsg(func() {
			m.show(report)
			m.busy, m.refresh, m.unread = false, refresh, err
		})
	}
}

// show keeps the cursor on its statement, or else puts it on the first one.
func (m *diffMode) show(report *changes.Report) {
	at := -1
	if was := m.selected(); was != nil && (was.Statement != nil || m.moved) {
		at = slices.IndexFunc(report.Rows, func(r changes.Row) bool {
			return r.Name == was.Name && r.Metric == was.Metric && slices.Equal(r.Nodes, was.Nodes)
		})
	}
	if at < 0 {
		at = slices.IndexFunc(report.Rows, func(r changes.Row) bool { return r.Statement != nil })
	}
	m.report, m.cursor = report, max(at, 0)
}

func (m *diffMode) selected() *changes.Row {
	if m.report == nil || m.cursor >= len(m.report.Rows) {
		return nil
	}
	return &m.report.Rows[m.cursor]
}

// move reports whether the cursor could move. Beyond the list, the arrows scroll.
func (m *diffMode) move(by int) bool {
	to := m.cursor + by
	if m.report == nil || to < 0 || to >= len(m.report.Rows) {
		return false
	}
	m.cursor, m.moved = to, true
	m.Top = min(max(m.Top, (to+1)*linesPerChange+1-m.Height), to*linesPerChange)
	return true
}

// open leads to the selected statement. It returns to the present, since an index cannot be added in the past.
func (m *diffMode) open(s *console.Console, explain bool) tea.Cmd {
	r := m.selected()
	if r == nil || r.Statement == nil {
		s.Notify("choose a statement first")
		return nil
	}
	if s.Paused {
		m.of.togglePause()
	}
	statement := r.Statement
	if m.usesHistory() { // The history has no example to explain.
		now := s.Top.Rows(true)
		if at := slices.IndexFunc(now, func(o topsql.Row) bool { return o.Text == statement.Text }); at >= 0 {
			statement = &now[at]
		}
	}
	if explain {
		return statements.ExplainStatement(s, statement)
	}
	statements.OpenStatement(s, statement)
	return nil
}

func (m *diffMode) Press(s *console.Console, k tea.KeyPressMsg) tea.Cmd {
	switch key := k.String(); key {
	case "tab":
		m.second = !m.second
	case "[", "]", "{", "}":
		m.shift(key)
	case "w":
		m.toggleWeek(s)
	case "+", "=", "-":
		m.resize(key != "-")
	case "a":
		cmd, _ := s.PressAction(k, dialogs.CountersKeys(s))
		return cmd
	case "enter", "e":
		return m.open(s, key == "e")
	case "down", "j":
		if !m.move(1) {
			m.Scroller.Press(s, k)
		}
	case "up", "k":
		if !m.move(-1) {
			m.Scroller.Press(s, k)
		}
	case "Z":
		s.Mode = nil
	default:
		m.Scroller.Press(s, k)
	}
	return nil
}

// shift moves one end by a snapshot or to the next event.
func (m *diffMode) shift(key string) {
	if m.usesHistory() {
		m.shiftInHistory(key)
		return
	}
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
		e.Snap, e.PastHist = s.past.At(i).Snapshot, s.past.History(i, 1)
	}
	return &e
}

func (m *diffMode) Body(_ *console.Console, width, height int) []string {
	if m.usesHistory() {
		return m.historyBody(width, height)
	}
	s := m.of
	a, b := s.envAt(m.from), s.envAt(m.until())
	lines := slices.Concat(m.list(width), m.part(width, "Verdict", m.verdicts(a, b, width)),
		m.findings(a, b, width), m.nodes(a, b, width), m.events(a, b, width))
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

// nodes renders changed states, and nodes that came or went.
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
	}
	for _, then := range a.Snap.Nodes {
		if b.Snap.Node(then.ID) == nil {
			lines = append(lines, m.row(width, then.Name, s.St.Text, "is no longer known")...)
		}
	}
	return m.part(width, "Nodes", lines)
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
	l.To(1)
	if r := m.selected(); r != nil && r.Statement != nil {
		l.Put(s.St.Key, "Enter").Put(s.St.Dim, " open  ").Put(s.St.Key, "e").Put(s.St.Dim, " explain  ")
	}
	against := " a week before  "
	if m.week {
		against = " the time before  "
	}
	l.Put(s.St.Key, "w").Put(s.St.Dim, against)
	keys := [][2]string{{"[ ] { }", " move \"" + which + "\"  "}, {"Tab", " the other end  "}, {"- +", " length  "}}
	if m.Lines > m.Height {
		keys = append(keys, [2]string{"PgUp PgDn", " scroll  "})
	}
	for _, key := range keys {
		if l.Left() >= len(key[0]+key[1]+"Esc back") {
			l.Put(s.St.Key, key[0]).Put(s.St.Dim, key[1])
		}
	}
	l.Put(s.St.Key, "Esc").Put(s.St.Dim, " back")
}
