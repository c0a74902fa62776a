package panes

import (
	"math"
	"strings"

	"github.com/galeratop/galeratop/metrics"
	"github.com/galeratop/galeratop/model"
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
	flatBelow   float64 // while no node reaches this, the Overview shows only the value
	format      func(model.Real) string
	galeraOnly  bool
	replicaOnly bool // shown only for replication without a cluster
}

// charts are those of the Overview, the most important first.
var charts = []chart{
	{name: "writes/s", metric: metrics.Replicated, minTop: 10, flatBelow: 0.1, format: draw.Rate, galeraOnly: true},
	{name: "paused", metric: metrics.Paused, useMax: true, top: 1, flatBelow: 0.01, format: draw.Percent, galeraOnly: true},
	{name: "behind", metric: metrics.ReplicaLag, useMax: true, minTop: 10, flatBelow: 2, format: formatSeconds, replicaOnly: true},
	{name: "running", metric: metrics.Running, minTop: 10, format: draw.Rate},
	{name: "queries/s", metric: metrics.Questions, minTop: 100, format: draw.Rate},
	{name: "conflicts/s", metric: metrics.Conflicts, minTop: 1, flatBelow: 1.5, format: draw.Rate, galeraOnly: true},
	{name: "receive queue", metric: metrics.RecvQueue, useMax: true, minTop: 10, flatBelow: 4, format: draw.Rate, galeraOnly: true},
}

const (
	chartWidth   = 36
	chartGap     = 2
	minChart     = 3 // rows of bars
	maxChart     = 7
	twoTiersFrom = 10 // lines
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

// chartLines renders the cluster's charts in at most height lines. The flat ones share one line.
func chartLines(e *console.Env, width, height int) []string {
	var drawn []*chart
	var flat []string
	for _, c := range chartsFor(e) {
		if c.flat(e) {
			flat = append(flat, c.title(e, e.Snap.Nodes))
		} else {
			drawn = append(drawn, c)
		}
	}
	if len(flat) == 0 || height <= minChart+1 {
		return chartTiers(e, drawn, width, height)
	}
	l := e.Line(width).To(1).Put(e.St.Dim, "near zero: ").Put(e.St.Text, strings.Join(flat, " "+e.G.Dot+" "))
	return append(chartTiers(e, drawn, width, height-1), l.String())
}

// flat reports whether the whole graph is next to 0. One peak keeps it open until that has scrolled out, so the layout seldom moves.
func (c *chart) flat(e *console.Env) bool {
	return c.flatBelow > 0 && draw.Peak(e.Plot(e.Snap.Nodes, c.metric, chartWidth, true), 0) < c.flatBelow
}

// chartTiers renders as many charts as fit, in one tier or two. The room of a tier that is not needed is left to the threads.
func chartTiers(e *console.Env, list []*chart, width, height int) (lines []string) {
	across, tiers := max(1, min(len(list), (width+chartGap)/(chartWidth+chartGap))), 1
	if height >= twoTiersFrom && across < len(list) {
		tiers, across = 2, min(across, (len(list)+1)/2)
	}
	for ; tiers > 0; tiers-- {
		rows := min((height-len(lines))/tiers-1, maxChart)
		if rows < minChart {
			break
		}
		tier := list[:min(across, len(list))]
		lines, list = append(lines, chartRow(e, tier, e.Snap.Nodes, width, rows)...), list[len(tier):]
	}
	return lines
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
	lines = append(lines, e.Rule(width, c.title(e, of), "last "+e.PlotSpanLabel(), "", ""))
	for row := range rows {
		l := e.Line(width)
		block := draw.Graph(e.G, points, top, row, rows)
		for i := 0; i < len(points); {
			st := c.style(e, points[i])
			l.Begin(st)
			for ; i < len(points) && c.style(e, points[i]) == st; i++ {
				l.Buf = append(l.Buf, block(i)...)
				l.At++
			}
			l.End(st)
		}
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
