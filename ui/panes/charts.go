package panes

import (
	"math"
	"strings"

	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/model/metrics"
	"github.com/galeratop/galeratop/ui/console"
	"github.com/galeratop/galeratop/ui/draw"
)

// chart is a graph of one metric over the last minutes, for one node or several.
type chart struct {
	name        string
	metric      metrics.Metric
	useMax      bool    // plot the maximum over nodes instead of the sum
	top         float64 // fixed top of the scale; 0 scales to the peak
	minTop      float64 // lower bound when scaling to the peak
	format      func(model.Real) string
	galeraOnly  bool
	replicaOnly bool // shown only for replication without a cluster
}

// charts are those beside the load in the Overview, the most important first.
var charts = []chart{
	{name: "writes/s", metric: metrics.Replicated, minTop: 10, format: draw.Rate, galeraOnly: true},
	{name: "paused", metric: metrics.Paused, useMax: true, top: 1, format: draw.Percent, galeraOnly: true},
	{name: "behind", metric: metrics.ReplicaLag, useMax: true, minTop: 10, format: formatSeconds, replicaOnly: true},
	{name: "queries/s", metric: metrics.Questions, minTop: 100, format: draw.Rate},
	{name: "conflicts/s", metric: metrics.Conflicts, minTop: 1, format: draw.Rate, galeraOnly: true},
	{name: "receive queue", metric: metrics.RecvQueue, useMax: true, minTop: 10, format: draw.Rate, galeraOnly: true},
}

const (
	chartWidth = 36
	chartGap   = 2
	minChart   = 3 // rows of bars
	maxChart   = 7
)

// chartsFor returns the charts that apply to the servers.
func chartsFor(e *console.Env) []*chart {
	plain := e.Snap.PlainOnly()
	list := make([]*chart, 0, len(charts))
	for i := range charts {
		c := &charts[i]
		if (c.galeraOnly && plain) || (c.replicaOnly && (!plain || !replicates(e.Snap))) {
			continue
		}
		list = append(list, c)
	}
	return list
}

// chartLines renders the load, the charts that fit beside it, and the values of the others, in at most height lines.
// Only the size of the screen decides which, so that nothing moves in an incident.
func chartLines(e *console.Env, width, height int) []string {
	const loadWidth, leastWidth, usualWidth = 54, 24, 34
	if height <= minChart {
		return nil
	}
	list, rows := chartsFor(e), min(max(height-2, minChart+1), height-1, maxChart)
	room := width - loadWidth - chartGap
	beside := min(max(room+usualWidth-leastWidth, 0)/usualWidth, len(list))
	room = max(min(room+chartGap, beside*max(usualWidth, width/(beside+2))), 0)
	lines := loadLines(e, width-room, rows)
	if beside > 0 {
		for i, part := range chartRow(e, list[:beside], e.Snap.Nodes, room-chartGap, rows) {
			lines[i] += e.Line(chartGap).String() + part
		}
	}
	var values []string
	for _, c := range list[beside:] {
		values = append(values, c.title(e, e.Snap.Nodes))
	}
	if values == nil || len(lines) == height {
		return lines
	}
	return append(lines, e.Line(width).To(1).Put(e.St.Text, strings.Join(values, " "+e.G.Dot+" ")).String())
}

// chartRow renders charts of some nodes side by side, in equal widths, each rows high plus a title.
func chartRow(e *console.Env, list []*chart, of []*model.Node, width, rows int) []string {
	room := width - chartGap*(len(list)-1)
	each, odd := room/len(list), room%len(list)
	lines := make([]string, rows+1)
	for i, c := range list {
		for row, part := range c.lines(e, of, each, rows) {
			switch {
			case i > 0 && i <= odd:
				lines[row] += e.Line(chartGap + 1).String()
			case i > 0:
				lines[row] += e.Line(chartGap).String()
			}
			lines[row] += part
		}
	}
	return lines
}

// scaleWidth is the space right of a chart for the top of its scale.
const scaleWidth = 5

// lines renders the chart of some nodes: a title with the current value and the span, and rows of bars beside the scale.
func (c *chart) lines(e *console.Env, of []*model.Node, width, rows int) []string {
	points := e.Plot(of, c.metric, width-scaleWidth, c.useMax)
	top := c.top
	if top == 0 {
		top = closeTop(draw.Peak(points, c.minTop))
	}
	lines := make([]string, 0, rows+1)
	title, span := c.title(e, of), e.PlotSpanLabel()
	if width >= chartWidth-scaleWidth {
		span = "last " + span
	} else if e.Span > 0 { // a narrow heading drops its detail, and weeks must not pass for minutes
		title, span = title+" ("+span+")", ""
	}
	lines = append(lines, e.Rule(width, title, span, "", ""))
	for row := range rows {
		l := e.Line(width)
		block := draw.Graph(e.G, points, top, row, rows)
		putCells(l, len(points), func(i int) (string, draw.Style) { return block(i), c.style(e, points[i]) })
		l.Put(e.St.Border, e.G.Box[5])
		switch row {
		case 0:
			l.Put(e.St.Dim, c.scale(top))
		case rows - 1:
			l.Put(e.St.Dim, "0")
		}
		lines = append(lines, l.String())
	}
	return lines
}

// putCells appends glyphs of one cell each, and changes the style only where it differs.
func putCells(l *draw.Line, cells int, look func(int) (string, draw.Style)) {
	var current draw.Style
	for i := range cells {
		glyph, st := look(i)
		if st != current {
			l.End(current)
			l.Begin(st)
			current = st
		}
		l.Buf = append(l.Buf, glyph...)
		l.At++
	}
	l.End(current)
}

// closeTop returns a round top for a scale of which the peak takes at least two thirds, unless the numbers are small.
func closeTop(peak float64) float64 {
	top := draw.RoundTop(peak)
	if unit := math.Pow(10, math.Floor(math.Log10(peak))); unit >= 10 {
		for _, times := range []float64{1.5, 3, 4, 7} {
			if peak <= times*unit {
				return min(top, times*unit)
			}
		}
	}
	return top
}

// scale formats the top of the scale to fit beside the graph.
func (c *chart) scale(top float64) string {
	text := c.format(model.R(top))
	if c.metric == metrics.ReplicaLag && draw.Cells(text) >= scaleWidth {
		return draw.Coarse(draw.Seconds(top))
	}
	return text
}

// style returns the colour of a bar, which is that of its subject. Paused writers stand out.
func (c *chart) style(e *console.Env, v model.Real) draw.Style {
	if !v.Known {
		return e.St.Border
	}
	if c.metric == metrics.Paused {
		return pausedGraphStyle(e, v)
	}
	return subjectStyle(e, c.metric)
}

func subjectStyle(e *console.Env, m metrics.Metric) draw.Style {
	switch m {
	case metrics.Replicated, metrics.Received:
		return e.St.Writes
	case metrics.Running, metrics.CPU, metrics.MemoryUsed, metrics.DiskBusy:
		return e.St.Load
	case metrics.Conflicts, metrics.RecvQueue, metrics.SendQueue, metrics.ReplicaLag:
		return e.St.Queue
	default:
		return e.St.Graph
	}
}

func (c *chart) title(e *console.Env, of []*model.Node) string {
	return c.name + " " + c.format(c.now(e, of))
}

// now returns the current value.
func (c *chart) now(e *console.Env, of []*model.Node) model.Real {
	points := e.Bars(of, c.metric, 1, 1, c.useMax)
	if len(points) == 0 {
		return model.Real{}
	}
	return points[0]
}
