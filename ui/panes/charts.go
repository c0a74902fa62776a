package panes

import (
	"time"

	"github.com/galeratop/galeratop/metrics"
	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/ui/console"
	"github.com/galeratop/galeratop/ui/draw"
)

// chart is a graph of the cluster over the last minutes.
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

// charts are drawn left to right; narrow screens drop the last ones.
var charts = []chart{
	{name: "writes/s", metric: metrics.Replicated, minTop: 10, format: draw.Rate, galeraOnly: true},
	{name: "paused", metric: metrics.Paused, useMax: true, top: 1, format: draw.Percent, galeraOnly: true},
	{name: "behind", metric: metrics.ReplicaLag, useMax: true, minTop: 10, format: formatSeconds, replicaOnly: true},
	{name: "running", metric: metrics.Running, minTop: 10, format: draw.Rate},
	{name: "queries/s", metric: metrics.Questions, minTop: 100, format: draw.Rate},
}

const (
	chartWidth = 36
	chartGap   = 2
)

// chartLines renders as many charts as fit side by side, each rows high plus a title.
func chartLines(e *console.Env, width, rows int) []string {
	if rows <= 0 {
		return nil
	}
	list := make([]*chart, 0, len(charts))
	for i := range charts {
		if plain := e.Snap.PlainOnly(); plain && charts[i].galeraOnly || charts[i].replicaOnly && (!plain || !replicates(e.Snap)) {
			continue
		}
		list = append(list, &charts[i])
	}
	list = list[:max(1, min(len(list), (width+chartGap)/(chartWidth+chartGap)))]
	room := width - chartGap*(len(list)-1)
	each, odd := room/len(list), room%len(list) // equal widths, so all cover the same period
	lines := make([]string, rows+1)
	for i, c := range list {
		for row, part := range c.lines(e, each, rows) {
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

func (c *chart) lines(e *console.Env, width, rows int) []string {
	ticks := e.TicksPerColumn(width)
	points := e.Bars(e.Snap.Nodes, c.metric, width, ticks, c.useMax)
	span := "last " + draw.Coarse(time.Duration(ticks*width)*e.Snap.Interval)
	if e.Span > 0 {
		points, span = e.LongBars(c.metric, width, c.useMax), "last "+e.SpanLabel()
	}
	top := c.top
	if top == 0 {
		top = draw.RoundTop(draw.Peak(points, c.minTop))
	}
	lines := make([]string, 0, rows+1)
	lines = append(lines, e.Rule(width, c.name+" "+c.format(c.now(e)), span, "", ""))
	for row := range rows {
		l := e.Line(width).To(width - len(points))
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
		lines = append(lines, l.String())
	}
	return lines
}

// style returns the colour of a bar. Paused writers stand out.
func (c *chart) style(e *console.Env, v model.Real) draw.Style {
	if c.metric == metrics.Paused {
		return pausedGraphStyle(e, v)
	}
	return e.St.Graph
}

// now returns the current value.
func (c *chart) now(e *console.Env) model.Real {
	points := e.Bars(e.Snap.Nodes, c.metric, 1, 1, c.useMax)
	if len(points) == 0 {
		return model.Real{}
	}
	return points[0]
}
