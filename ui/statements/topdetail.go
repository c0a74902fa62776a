package statements

import (
	"fmt"
	"slices"
	"strconv"
	"strings"
	"time"

	tea "charm.land/bubbletea/v2"

	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/model/sqltext"
	"github.com/galeratop/galeratop/model/topsql"
	"github.com/galeratop/galeratop/ui/console"
	"github.com/galeratop/galeratop/ui/dialogs"
	"github.com/galeratop/galeratop/ui/draw"
)

// topDetail is the live detail view of one digest.
type topDetail struct {
	console.Scroller
	p    *top
	row  topRow
	gone bool
	// under is the screen that opened it, if that is not the pane. Then nobody else refreshes p.
	under console.Mode
	shown *model.Snapshot
}

func newTopDetail(p *top, r *topRow) *topDetail { return &topDetail{p: p, row: *r} }

func (m *topDetail) Demand() model.Subject { return m.p.Demand() }

// DigestShower is a pane that can temporarily list only the threads of one digest.
type DigestShower interface {
	ShowDigest(form string)
	Leave() bool
}

// threadsPane returns the index of the DigestShower pane, or -1.
func threadsPane(s *console.Console) int {
	return slices.IndexFunc(s.Panes, func(p console.Pane) bool { _, ok := p.(DigestShower); return ok })
}

func (m *topDetail) Press(s *console.Console, k tea.KeyPressMsg) tea.Cmd {
	i := threadsPane(s)
	switch {
	case k.String() == "e":
		return m.p.explain(s, &m.row)
	case k.String() == "esc":
		s.Mode = m.under
	case k.String() == "m":
		m.p.togglePeriod(s)
	case k.String() == "4" && i >= 0 && m.row.Kind == topsql.Statement:
		s.Mode = nil
		s.Previous = append(s.Previous, s.Current)
		s.Panes[i].(DigestShower).ShowDigest(m.row.Text)
		s.Show(i)
	default:
		m.Scroller.Press(s, k)
	}
	return nil
}

func (m *topDetail) Footer(s *console.Console, l *draw.Line) {
	all := append([]console.Hint{{Keys: "Esc", Word: "back"}}, dialogs.KillHints(s)...)
	if m.row.Kind == topsql.Statement {
		all = append(all, console.Hint{Keys: "e", Word: "explain"}, console.Hint{Keys: "4", Word: "its threads", Rank: console.RankUsual})
	}
	all = append(all, console.Hint{Keys: "m", Word: "live/start", Rank: console.RankSpare})
	if m.Lines > m.Height {
		all = append(all, console.Hint{Keys: "PgDn", Word: "scroll", Rank: console.RankUsual})
	}
	console.Hints(l, s.Kit, all)
}

// follow looks the digest up in the newest numbers.
func (m *topDetail) follow() {
	key := m.row.Key()
	i := slices.IndexFunc(m.p.List.All, func(r topRow) bool { return r.Key() == key })
	if m.gone = i < 0; !m.gone {
		m.row = m.p.List.All[i]
	}
}

func (m *topDetail) Body(s *console.Console, width, height int) []string {
	if m.under != nil && m.shown != s.Snap {
		m.shown = s.Snap
		m.p.Refresh()
	}
	m.follow()
	e, p, r := &s.Env, m.p, &m.row
	lines := []string{e.Rule(width, "Statement", m.heading(), "", "")}
	lines = e.AppendWrapped(lines, e.St.Text, p.Title(r), width)
	if m.gone {
		lines = e.AppendWrapped(lines, e.St.Warn, "Not seen in the last "+draw.Interval(topsql.Window)+"; showing the last known numbers.", width)
	}
	lines = append(lines, p.nodeLines(r, width)...)
	lines = append(lines, e.Columns([]draw.Section{p.numbers(r), p.About(r)}, width)...)
	lines = append(lines, p.threads(r, width)...)
	lines = append(lines, p.example(r, width)...)
	lines = append(lines, e.Rule(width, "Source", "", "", ""))
	for _, s := range append(p.sources(), p.caveats()...) {
		lines = e.AppendWrapped(lines, s.st, s.text, width)
	}
	return m.Window(lines, height)
}

func (m *topDetail) heading() string {
	if m.p.cumulative() {
		return "since the start"
	}
	return "live, over the last " + draw.Interval(topsql.Window)
}

// numbers returns the digest's statistics over all nodes.
func (p *top) numbers(r *topRow) draw.Section {
	e, n := p.e, &r.All
	unit := func(v model.Real, what string) string {
		if !v.Known {
			return draw.Unknown
		}
		return draw.Short(v.V) + " " + what
	}
	calls := atLeast(p.e, n.AtLeast, draw.Rate(n.Calls))
	if n.Calls.V > 0 && p.calls(n) != draw.Unknown {
		calls += ", " + p.calls(n) + " a second"
	}
	mean := p.mean(n)
	if n.Mean.Known && !n.AtMost && len(r.Nodes) == 1 && r.Nodes[0].UsualMean.Known {
		mean += ", normally " + draw.Roughly(draw.Seconds(r.Nodes[0].UsualMean.V))
	}
	facts := []draw.Fact{
		e.Plain("share of all time", r.ranked(p.share(n))),
		e.Plain("busy threads", draw.Short(n.Load)+" on average"),
		e.Plain("time working", draw.Roughly(n.Total)), e.Plain("time waiting", took(n.Waited)),
		e.Plain("calls", calls),
		e.Plain("mean", mean), e.Plain("95th percentile", took(n.P95)), e.Plain("longest", took(n.Max)),
		e.Plain("rows examined", unit(n.Examined, "a second")), e.Plain("rows sent", unit(n.Sent, "a second")),
		e.Plain("rows changed", unit(n.Affected, "a second")), e.Plain("examined per row sent", unit(n.PerSent, "rows")),
	}
	if n.Source == topsql.FromSamples {
		facts = slices.DeleteFunc(facts, func(f draw.Fact) bool { return f.Value == draw.Unknown })
		facts = append(facts, e.Plain("exact figures", "need performance_schema: see galeratop doctor"))
	}
	return draw.Section{Title: "All nodes", Facts: facts}
}

// About returns the digest's tables, schemas and history.
func (p *top) About(r *topRow) draw.Section {
	e := p.e
	tables, seen, before := draw.Unknown, "over ten minutes ago", draw.Unknown
	from := r.Text
	if r.Example != "" {
		from = r.Example
	}
	if names := sqltext.StatementTables(from); len(names) > 0 && r.Kind == topsql.Statement {
		tables = strings.Join(names, ", ")
	}
	switch {
	case r.New > 0:
		seen = draw.Duration(r.New) + " ago"
	case r.Age >= 10*time.Minute:
	case r.All.AtLeast:
		seen = "at least " + draw.Duration(r.Age) + " ago"
	default:
		seen = draw.Duration(r.Age) + " ago"
	}
	if r.Before.Known {
		before = draw.Short(r.Before.V) + " busy threads"
	}
	return draw.Section{Title: "About", Facts: []draw.Fact{
		e.Plain("tables", tables), e.Plain("schemas", strings.Join(r.Schemas, ", ")),
		e.Plain("first seen", seen), e.Plain("previous minutes", before), e.Plain("notes", p.note(r)),
	}}
}

// nodeLines renders the digest's statistics per node.
func (p *top) nodeLines(r *topRow, width int) []string {
	e := p.e
	lines := append(make([]string, 0, len(r.Nodes)+2), e.Rule(width, "Nodes", "share of each node's own time", "", ""))
	head := e.Line(width).To(1)
	widths := []int{16, 9, 6, 9, 8, 8, 8, 9}
	put := func(l *draw.Line, st draw.Style, cells ...string) {
		for i, c := range cells {
			if i > 0 {
				l.Fill("", " ", 1)
			}
			l.Field(st, c, widths[i], i > 0)
		}
	}
	put(head, e.St.Title, "node", "share", "busy", "calls/s", "mean", "max", "rows/s", "read/sent")
	lines = append(lines, head.String())
	for i := range r.Nodes {
		n := &r.Nodes[i]
		l := e.Line(width).To(1)
		put(l, e.St.Text, p.names[n.Node], p.share(n), draw.Short(n.Load), p.calls(n), p.mean(n), took(n.Max), draw.Rate(n.Examined), draw.Rate(n.PerSent))
		how := "counted"
		switch {
		case n.Source == topsql.FromSamples:
			how = "sampled"
		case n.AtLeast:
			how = "sampled: prepared statements are not counted"
		}
		lines = append(lines, l.Fill("", " ", 2).Put(e.St.Dim, how).String())
	}
	return lines
}

const maxThreadsListed = 20

// threads renders the threads currently running the digest.
func (p *top) threads(r *topRow, width int) []string {
	e := p.e
	if r.Kind != topsql.Statement {
		return nil
	}
	now := p.running(r)
	lines := []string{e.Rule(width, "Threads running it now", strconv.Itoa(len(now)), "", "")}
	for i := range now[:min(len(now), maxThreadsListed)] {
		t := &now[i]
		l := e.Line(width).To(1)
		l.Field(e.St.Accent, t.Node.Name, 12, false).Fill("", " ", 1)
		l.Field(e.St.Dim, strconv.FormatUint(t.ID, 10), 10, true).Fill("", " ", 1)
		l.Field(e.DurationStyle(t.Time), draw.Duration(t.Time), 6, true).Fill("", " ", 2)
		l.Field(e.St.Text, e.User(t.User)+"@"+e.Host(t.Host), 30, false).Fill("", " ", 1)
		lines = append(lines, l.Put(e.St.Dim, e.State(t.State)).String())
	}
	if left := len(now) - maxThreadsListed; left > 0 {
		lines = append(lines, e.Line(width).To(1).Put(e.St.Dim, fmt.Sprintf("%d more", left)).String())
	}
	return lines
}

// example renders a statement as a client sent it.
func (p *top) example(r *topRow, width int) []string {
	e := p.e
	if r.Kind != topsql.Statement {
		return nil
	}
	if r.Example == "" {
		return []string{
			e.Rule(width, "Example", "", "", ""),
			e.Line(width).To(1).Put(e.St.Dim, "Not seen in a process list yet.").String(),
		}
	}
	lines := []string{e.Rule(width, "Example", "as seen on "+p.names[r.ExampleOf], "", "")}
	return e.AppendWrapped(lines, "", strings.TrimSpace(e.Query(r.Example)), width)
}
