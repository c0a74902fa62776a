package report

import (
	"fmt"
	"strings"
	"time"

	g "maragu.dev/gomponents"
	h "maragu.dev/gomponents/html"

	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/model/changes"
	"github.com/galeratop/galeratop/model/longterm"
	"github.com/galeratop/galeratop/model/metrics"
)

// graph is a metric over a period, in equal steps. An unknown point is a gap.
type graph struct {
	title  string
	span   changes.Span
	points []model.Real
}

func graphsOf(all []longterm.Interval, span changes.Span) (graphs []graph) {
	step := time.Minute
	for _, next := range []time.Duration{10 * time.Minute, time.Hour, 3 * time.Hour, 6 * time.Hour, longterm.Day} {
		if span.Length()/step > 360 {
			step = next
		}
	}
	span.From = all[0].From.Truncate(step)
	columns, nodes := int(span.Length()/step)+1, longterm.Sum(all).Nodes
	for _, kind := range []struct {
		title  string
		metric metrics.Metric
		scale  float64
		summed bool
	}{
		{"Queries a second", metrics.Questions, 1, true},
		{"Writes a second", metrics.Replicated, 1, true},
		{"Failed statements a second", metrics.Failed, 1, true},
		{"CPU of the busiest node, in %", metrics.CPU, 100, false},
		{"Sessions that wait for a lock", metrics.LockWaits, 1, true},
		{"Commit time of the slowest node, in ms", metrics.CommitTime, 1, false},
	} {
		one, own, known := graph{kind.title, span, make([]model.Real, columns)}, make([]model.Real, columns), false
		for node := range nodes {
			longterm.Columns(all, node, kind.metric, span.To, step, own)
			for i, v := range own {
				switch to := &one.points[i]; {
				case v.Known && kind.summed:
					*to, known = model.R(to.V+kind.scale*v.V), true
				case v.Known:
					*to, known = model.R(max(to.V, kind.scale*v.V)), true
				}
			}
		}
		if known {
			graphs = append(graphs, one)
		}
	}
	return graphs
}

func (one graph) html() g.Node {
	const height = 100
	top := 0.0
	for _, p := range one.points {
		top = max(top, p.V)
	}
	var bars, gaps strings.Builder
	for x, p := range one.points {
		if p.Known {
			fmt.Fprintf(&bars, "M%d %dh1v-%.1fh-1z", x, height, max(height*p.V/max(top, 1e-9), 1))
		} else {
			fmt.Fprintf(&gaps, "M%d 0h1v%dh-1z", x, height)
		}
	}
	caption := fmt.Sprintf("%s: up to %.*f", one.title, decimalsOf(top), top)
	return h.Figure(h.FigCaption(g.Text(caption)),
		h.SVG(g.Attr("viewBox", fmt.Sprintf("0 0 %d %d", len(one.points), height)), g.Attr("preserveAspectRatio", "none"),
			h.Role("img"), h.Aria("label", caption),
			g.El("path", h.Class("gap"), g.Attr("d", gaps.String())), g.El("path", g.Attr("d", bars.String()))),
		h.Div(h.Class("axis dim"), h.Span(g.Text(one.span.From.Local().Format(minuteLayout))),
			h.Span(g.Text(one.span.To.Local().Format(minuteLayout)))))
}

func (p *Period) html() g.Node {
	return section(p.title(), h.P(g.Text(p.Summary())),
		h.Div(h.Class("graphs"), g.Map(p.graphs, graph.html)), h.P(dim("Grey is time of which nothing is known.")),
		g.Map(p.parts(), periodPart.html))
}

func (part periodPart) html() g.Node {
	row := func(cells []string) g.Node {
		last := textCell(cells[len(cells)-1])
		if part.hasCode {
			last = h.Td(literal(cells[len(cells)-1]))
		}
		return h.Tr(rowHead(cells[0]), g.Map(cells[1:len(cells)-1], textCell), last)
	}
	rows := func() g.Node {
		return table(part.title, "period", heads("", part.rows[0]...), g.Map(part.rows[1:], row))
	}
	return g.Group{
		h.H3(h.Class("part"), g.Text(part.title)), g.Iff(part.rows != nil, rows), g.If(part.note != "", h.P(dim(part.note))),
	}
}

// markdown writes nothing for nil.
func (p *Period) markdown(b *strings.Builder) {
	if p == nil {
		return
	}
	fmt.Fprintf(b, "\n## %s\n\n%s\n", p.title(), p.Summary())
	for _, part := range p.parts() {
		fmt.Fprintf(b, "\n### %s\n\n", part.title)
		part.markdownRows(b)
		if part.note != "" && part.rows != nil {
			b.WriteString("\n")
		}
		if part.note != "" {
			b.WriteString(part.note + "\n")
		}
	}
}

func (part periodPart) markdownRows(b *strings.Builder) {
	if !part.hasCode || part.rows == nil {
		markdownTable(b, part.rows)
		return
	}
	markdownTable(b, part.rows[:1])
	for _, cells := range part.rows[1:] {
		for _, text := range cells[:len(cells)-1] {
			b.WriteString("| " + cell(text) + " ")
		}
		row(b, code(cells[len(cells)-1]))
	}
}
