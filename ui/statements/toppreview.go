package statements

import (
	"fmt"
	"strings"
	"time"

	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/model/sqltext"
	"github.com/galeratop/galeratop/model/topsql"
	"github.com/galeratop/galeratop/ui/draw"
)

const (
	twoColumnsWidth = 100 // from here on, the trend and the nodes stand beside the statement
	minPreviewLines = 3
	maxTrendRows    = 10
)

// previewLines returns how much of height the preview takes: what the list leaves, and on a large screen a share in any case.
func (p *top) previewLines(height, screen int) int {
	rest := max(p.List.Spare(height), previewHeight(true, screen))
	if rest < minPreviewLines {
		return 0
	}
	return rest
}

// preview renders the selected digest: its text in full, its trend, its nodes and its numbers.
func (p *top) preview(width, height int) []string {
	e, r := p.e, p.List.Current()
	if height == 0 || r == nil {
		return nil
	}
	var lines []string
	if width < twoColumnsWidth {
		lines = p.statement(r, width, height)
		lines = append(lines, p.trendAndNodes(r, width, height-len(lines))...)
	} else {
		left := (width - draw.ColumnGap) / 2
		text := p.statement(r, left, height)
		if numbers := p.numbers(r); len(text)+len(numbers.Facts) < height {
			text = append(text, numbers.Lines(e.Kit, left)...)
		}
		right := width - draw.ColumnGap - left
		beside := p.trendAndNodes(r, right, height)
		if about := p.About(r); len(beside)+len(about.Facts) < height {
			beside = append(beside, about.Lines(e.Kit, right)...)
		}
		text, beside = e.Fit(text, left, height), e.Fit(beside, right, height)
		for i := range text {
			lines = append(lines, text[i]+strings.Repeat(" ", draw.ColumnGap)+beside[i])
		}
	}
	return fitPreview(e, lines, width, height)
}

// statement renders a digest's text with a line for each clause, or without line breaks if only that fits.
func (p *top) statement(r *topRow, width, height int) []string {
	e := p.e
	title, share := fmt.Sprintf("Statement %d", r.rank), p.share(&r.All)+" of the time"
	if r.Unranked {
		title, share = "Statement", ""
	}
	head := []string{e.Rule(width, title, share, p.note(r), e.St.Warn)}
	text := p.Title(r)
	if len(text) > width*height/3 {
		text = sqltext.Brief(text)
	}
	if clauses := p.sql.Of(e.Kit, text, width); r.Kind == topsql.Statement && len(clauses) < height {
		return append(head, clauses...)
	}
	lines := e.AppendWrapped(head, e.St.Text, text, width)
	return fitPreview(e, lines, width, min(len(lines), height))
}

// trendAndNodes shares at most height lines between the trend and the nodes.
func (p *top) trendAndNodes(r *topRow, width, height int) []string {
	nodes := min(1+len(r.Nodes), max(4, height/2), height)
	rows := min(height-nodes-1, max(3, height/3), maxTrendRows)
	return append(p.trend(r, width, rows), p.nodeMeters(r, width, nodes)...)
}

// trend renders a digest's load over the last minutes, under a title.
func (p *top) trend(r *topRow, width, rows int) []string {
	const scaleWidth = 6
	e, room := p.e, width-scaleWidth-1
	if rows < 1 || room < 1 {
		return nil
	}
	loads, step := p.sum.Loads(&r.Row)
	if len(loads) == 0 {
		lines := []string{e.Rule(width, "Trend", "", "", ""), e.Line(width).To(1).Put(e.St.Dim, "shown in a few seconds").String()}
		return e.Fit(lines, width, rows+1)
	}
	points := make([]model.Real, room)
	for i := range points {
		points[i] = loads[i*len(loads)/room]
	}
	top := draw.RoundTop(draw.Peak(loads, 0.1))
	lines := []string{e.Rule(width, "Trend", "busy threads, last "+draw.Duration(step*time.Duration(len(loads))), "", "")}
	for row := range rows {
		var bars strings.Builder
		block := draw.Graph(e.G, points, top, row, rows)
		for i := range points {
			bars.WriteString(block(i))
		}
		l := e.Line(width).To(1).Put(e.St.Graph, bars.String())
		if row == 0 {
			l.Put(e.St.Dim, e.G.Top+draw.Short(top))
		}
		lines = append(lines, l.String())
	}
	return lines
}

// nodeMeters renders each node's part of a digest's time, busiest first, in at most height lines.
func (p *top) nodeMeters(r *topRow, width, height int) []string {
	if height < 2 {
		return nil
	}
	e, shown, note := p.e, r.Nodes[:min(len(r.Nodes), height-1)], ""
	if len(shown) < len(r.Nodes) {
		note = fmt.Sprintf("%d of %d", len(shown), len(r.Nodes))
	}
	name := 0
	for i := range shown {
		name = min(max(name, draw.Cells(p.names[shown[i].Node])), width/4)
	}
	lines := []string{e.Rule(width, "Where it runs", "", note, e.St.Dim)}
	for i := range shown {
		n := &shown[i]
		var part model.Real
		if r.divisible() {
			part = model.R(n.Load / r.All.Load)
		}
		figures := fmt.Sprintf(" %4s %14s %12s", draw.Percent(part), withUnit(p.calls(n), "calls/s"), withUnit(p.mean(n), "mean"))
		l := e.Line(width).To(1).Field(e.St.Accent, p.names[n.Node], name, false).Fill("", " ", 1)
		l.Meter(e.St.Graph, e.St.Border, part.V, max(0, l.Left()-draw.Cells(figures)-1))
		lines = append(lines, l.Put(e.St.Text, figures).String())
	}
	return lines
}

// withUnit leaves out a figure that is not known.
func withUnit(figure, unit string) string {
	if figure == draw.Unknown {
		return ""
	}
	return figure + " " + unit
}
