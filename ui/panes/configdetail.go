package panes

import (
	"fmt"
	"slices"
	"strings"
	"time"

	tea "charm.land/bubbletea/v2"

	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/model/settings"
	"github.com/galeratop/galeratop/ui/console"
	"github.com/galeratop/galeratop/ui/dialogs"
	"github.com/galeratop/galeratop/ui/draw"
)

// configDetail is the detail view of one setting.
type configDetail struct {
	console.Scroller
	p   *Configuration
	row configRow
}

func newConfigDetail(p *Configuration, r *configRow) *configDetail {
	return &configDetail{p: p, row: *r}
}

func (m *configDetail) Demand() model.Subject { return m.p.Demand() }

func (m *configDetail) Press(s *console.Console, k tea.KeyPressMsg) tea.Cmd {
	if k.String() == "y" {
		return dialogs.CopyPersistLines(s, m.persistLines(&s.Env))
	}
	if cmd, found := s.PressAction(k, SettingKeys(s)); found {
		return cmd
	}
	m.Scroller.Press(s, k)
	return nil
}

func (m *configDetail) Footer(s *console.Console, l *draw.Line) {
	if s.Message != "" {
		l.To(1).Put(s.St.Notice, s.Message)
		return
	}
	all := []console.Hint{{Keys: "Esc", Word: "back"}}
	if why := whyUnchangeable(s, m.p); why != "" {
		all = append(all, console.Hint{Keys: "c C", Word: "change: " + model.Printable(why, 60), Disabled: true})
	} else {
		for _, a := range SettingKeys(s) {
			if a.FooterLabel != "" {
				all = append(all, console.Hint{Keys: a.Binding.Help().Key, Word: a.FooterLabel, Rank: a.Rank})
			}
		}
	}
	if len(m.persistLines(&s.Env)) > 0 {
		all = append(all, console.Hint{Keys: "y", Word: "copy the lines", Rank: console.RankUsual})
	}
	if m.Lines > m.Height {
		all = append(all, console.Hint{Keys: "PgUp PgDn", Word: "scroll", Rank: console.RankSpare})
	}
	console.Hints(l, s.Kit, all)
}

func (m *configDetail) Body(s *console.Console, width, height int) []string {
	for i := range m.p.List.All {
		if r := &m.p.List.All[i]; r.Name == m.row.Name {
			m.row = *r
		}
	}
	e := &s.Env
	lines := m.problems(e, width)
	for _, section := range m.nodes(e) {
		lines = append(lines, section.Lines(e.Kit, width)...)
	}
	return m.Window(append(lines, dialogs.PersistLines(e, m.persistLines(e), width)...), height)
}

// problems renders the setting's name and what is wrong with it.
func (m *configDetail) problems(e *console.Env, width int) []string {
	r := &m.row
	lines := []string{e.Rule(width, r.Name, r.Class.String(), "", "")}
	put := func(st draw.Style, text string) { lines = e.AppendWrapped(lines, st, text, width) }
	if r.Wrong != "" && len(r.Findings) == 0 {
		_, st := configSign(e, r)
		put(st, "The values "+classWords[r.Class]+". "+r.Wrong)
	}
	for _, f := range r.Findings {
		put(e.St.Text, f.Title)
		put(e.St.Dim, f.Why)
		for i, step := range f.Do {
			put(e.St.Text, fmt.Sprintf("%d. %s", i+1, step))
		}
	}
	for i := range r.pending {
		_, st := configSign(e, r)
		put(st, r.pending[i].String())
	}
	return lines
}

// nodes describes the setting on each node, or once if all say the same.
func (m *configDetail) nodes(e *console.Env) (nodes []draw.Section) {
	for i, n := range m.p.matrix.Nodes {
		if i < len(m.row.Cells) {
			nodes = append(nodes, m.node(e, n, i))
		}
	}
	differs := func(s draw.Section) bool { return !slices.Equal(s.Facts, nodes[0].Facts) }
	if len(nodes) < 2 || slices.ContainsFunc(nodes, differs) {
		return nodes
	}
	return []draw.Section{{Title: "On all nodes", Facts: nodes[0].Facts}}
}

// node describes the setting on one node.
func (m *configDetail) node(e *console.Env, n *model.Node, i int) draw.Section {
	c := &m.row.Cells[i]
	sec := draw.Section{Title: n.Name}
	add := func(name, value string, st draw.Style) {
		if value != "" {
			sec.Facts = append(sec.Facts, draw.Fact{Name: name, Value: value, St: st})
		}
	}
	if !c.Known {
		add("value", "unknown: the node has not reported its settings since it started", e.St.Dim)
		return sec
	}
	value, st := configValue(e, &configRow{Row: m.row.Row, drifts: make([]settings.Drift, len(m.row.Cells))}, i)
	if c.Value != "" { // show the full raw value
		if value = c.Value; settings.FormatSize(m.row.Name, value) != value {
			value = settings.FormatSize(m.row.Name, value) + " (" + value + ")"
		}
	}
	add("value", value, st)
	add("source", origin(&c.Assignment), e.St.Text)
	if c.Default != "" && !settings.Equivalent(m.row.Name, c.Default, c.Value) {
		add("default value", settings.FormatSize(m.row.Name, c.Default), e.St.Dim)
	}
	if file := e.Files[n.ID].Setting(m.row.Name); file.Set {
		add("option files say", e.Setting(m.row.Name, file.Value), e.St.Text)
	} else if file.Read {
		add("option files say", "not set", e.St.Dim)
	}
	add("drift", m.row.drifts[i].String(), e.St.Notice)
	if c.Fixed {
		add("to change it", "needs a restart", e.St.Dim)
	}
	return sec
}

// origin describes where a value comes from.
func origin(a *model.Assignment) string {
	var b strings.Builder
	switch a.Origin {
	case model.OriginUnknown:
		return "not reported by the server"
	case model.OriginRuntime:
		b.WriteString("set at runtime")
	case model.OriginFile:
		b.WriteString("option file")
	default:
		b.WriteString(string(a.Origin))
	}
	if a.Path != "" {
		b.WriteString(" " + a.Path)
	}
	if !a.Since.IsZero() {
		b.WriteString(", at " + a.Since.Format(time.DateTime))
	}
	if a.By != "" {
		b.WriteString(" by " + a.By)
	}
	return b.String()
}

// inFull renders the details of the selected setting, or else the first, in exactly height lines; nil if these are too few.
func (p *Configuration) inFull(width, height int) []string {
	const fewest = 8
	r := p.List.Current()
	if r == nil || height < fewest {
		return nil
	}
	detail := newConfigDetail(p, r)
	lines := append(detail.problems(p.e, width), p.e.Columns(detail.nodes(p.e), width)...)
	if len(lines) > height {
		lines[height-1] = p.e.Line(width).To(1).Put(p.e.St.Dim, p.e.G.Ellipsis+" more in the details of the setting (Enter)").String()
	}
	return p.e.Fit(lines, width, height)
}

// Preview renders what is wrong with the selected setting.
func (p *Configuration) Preview(width, height int) []string {
	r := p.List.Current()
	if r == nil || height < 14 {
		return nil
	}
	var text []string
	if r.Differs && len(r.Findings) == 0 { // a finding's title has the values
		text = append(text, r.Summary(p.matrix.Nodes)+".")
	}
	switch {
	case len(r.Findings) > 0:
		text = append(text, r.Findings[0].Title+". "+r.Findings[0].Why)
	case r.Wrong != "":
		text = append(text, r.Wrong)
	case len(r.pending) > 0:
		text = append(text, r.pending[0].String())
	case r.drift() > settings.DriftNone:
		text = append(text, "Drift: "+r.drift().String()+".")
	}
	if len(text) == 0 {
		return nil
	}
	lines := []string{p.e.Rule(width, r.Name, r.Class.String(), "", "")}
	for _, part := range draw.Wrap(strings.Join(text, " "), width-3, 4) {
		lines = append(lines, p.e.Line(width).To(2).Put(p.e.St.Text, part).String())
	}
	return lines
}
