package panes

import (
	"cmp"
	"fmt"
	"math"
	"slices"

	tea "charm.land/bubbletea/v2"

	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/model/headroom"
	"github.com/galeratop/galeratop/ui/console"
	"github.com/galeratop/galeratop/ui/draw"
)

func (*health) LookBack() {}

// headroom draws what limits growth. Its parts appear whole or not at all, the most important first.
func (p *health) headroom(width, height int) []string {
	if p.load == nil || height < 1 {
		return nil
	}
	e := p.e
	summary, figures := e.FindingPage(width, false), e.FindingPage(width, false).Add(p.figures(p.load.Table(), width)...)
	summary.Words(e.St.Text, p.load.Summary())
	for _, note := range p.load.Notes() {
		figures.Words(e.St.Dim, note)
	}
	growth := e.FindingPage(width, false)
	for _, line := range p.load.Outlook() {
		growth.Words(e.St.Text, line)
	}
	var lines []string
	hint := ""
	weeks := p.figures(p.load.GrowthTable(), width)
	for _, part := range [][]string{summary.Lines(), figures.Lines(), growth.Lines(), weeks} {
		if len(part) > 0 && len(lines)+len(part) >= height {
			hint = "Space shows all of it"
			continue
		}
		lines = append(lines, part...)
	}
	heading := []string{e.Rule(width, "Headroom", hint, "", "")}
	return slices.Concat(heading, lines, p.meters(width, height-1-len(lines)))
}

// headroomView covers the pane with Headroom, for which the findings leave no room on a small screen.
type headroomView struct {
	console.Scroller
	p *health
}

func (m *headroomView) Press(s *console.Console, k tea.KeyPressMsg) tea.Cmd {
	m.Scroller.Press(s, k)
	return nil
}

func (m *headroomView) Body(s *console.Console, width, height int) []string {
	return m.WindowWithMore(&s.Env, m.p.headroom(width, math.MaxInt), width, height)
}

// figures draws a table. The columns that do not fit go on in another table below it.
func (p *health) figures(rows [][]string, width int) (lines []string) {
	const gap = 2
	if rows == nil {
		return nil
	}
	widths := make([]int, len(rows[0]))
	for _, row := range rows {
		for i, cell := range row {
			widths[i] = max(widths[i], min(draw.Cells(cell), width/4))
		}
	}
	for from, to := 1, 1; from < len(widths); from = to {
		for used := 1 + widths[0]; to < len(widths) && (to == from || used+gap+widths[to] <= width); to++ {
			used += gap + widths[to]
		}
		st := p.e.St.Dim
		for _, row := range rows {
			l := p.e.Line(width).To(1).Field(st, row[0], widths[0], false)
			for i := from; i < to; i++ {
				l.Fill("", " ", gap).Field(st, row[i], widths[i], false)
			}
			lines, st = append(lines, l.String()), p.e.St.Text
		}
	}
	return lines
}

// meters draws what the nodes can run out of, the tightest first.
func (p *health) meters(width, height int) []string {
	const most, meterWidth = 9, 10
	type row struct {
		model.ResourceLimit
		node string
	}
	var rows []row
	nameWidth := 0
	for _, n := range p.e.Snap.Nodes {
		for _, l := range headroom.Of(n) {
			if l.Most > 0 && len(n.Found.ServerLimits)+len(n.Found.HostLimits) > 0 {
				rows, nameWidth = append(rows, row{l, n.Name}), max(nameWidth, min(len(n.Name), width/4))
			}
		}
	}
	slices.SortStableFunc(rows, func(a, b row) int { return cmp.Compare(b.Share(), a.Share()) })
	rows = rows[:min(len(rows), most, height)]
	lines := make([]string, 0, len(rows))
	for _, r := range rows {
		st := p.e.St.Text
		if r.Tight() {
			st = p.e.St.Warn
		}
		l := p.e.Line(width).To(1).Meter(st, p.e.St.Dim, r.Share(), meterWidth)
		l.Put(st, fmt.Sprintf("%4.0f%%  %-*s  ", 100*min(r.Share(), 1), nameWidth, r.node))
		l.Put(st, headroom.What(&r.ResourceLimit, p.e.User)).Put(p.e.St.Dim, ": "+headroom.Left(&r.ResourceLimit))
		lines = append(lines, l.String())
	}
	return lines
}
