package panes

import (
	"slices"
	"time"

	"github.com/galeratop/galeratop/metrics"
	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/ui/console"
	"github.com/galeratop/galeratop/ui/draw"
)

// track describes the graph of one metric.
type track struct {
	metric      metrics.Metric
	name        string
	format      func(model.Real) string
	minTop      float64 // the top of the scale is at least this
	galeraOnly  bool
	replicaOnly bool
}

var tracks = []track{
	{metric: metrics.Paused, name: "writers paused", format: draw.Percent, minTop: 1, galeraOnly: true},
	{metric: metrics.RecvQueue, name: "receive queue", format: draw.Rate, minTop: 10, galeraOnly: true},
	{metric: metrics.SendQueue, name: "send queue", format: draw.Rate, minTop: 10, galeraOnly: true},
	{metric: metrics.Replicated, name: "write-sets out/s", format: draw.Rate, minTop: 10, galeraOnly: true},
	{metric: metrics.Received, name: "write-sets in/s", format: draw.Rate, minTop: 10, galeraOnly: true},
	{metric: metrics.Questions, name: "queries/s", format: draw.Rate, minTop: 10},
	{metric: metrics.Running, name: "threads running", format: draw.Rate, minTop: 10},
	{metric: metrics.Conflicts, name: "conflicts/s", format: draw.Rate, minTop: 1, galeraOnly: true},
	{metric: metrics.ReplicaLag, name: "behind its source", format: formatSeconds, minTop: 10, replicaOnly: true},
}

func formatSeconds(v model.Real) string {
	if !v.Known {
		return draw.Unknown
	}
	return draw.Duration(draw.Seconds(v.V))
}

// tracksOf returns the tracks that apply to a node.
func tracksOf(n *model.Node) []track {
	return slices.DeleteFunc(slices.Clone(tracks), func(t track) bool {
		return t.galeraOnly && n.WithoutGalera() || t.replicaOnly && len(n.Links()) == 0
	})
}

// graphLabelWidth is the space left of a graph for its name and current value.
const graphLabelWidth = 25

// historySection draws the history of the node: name, current value, graph, scale.
func historySection(e *console.Env, n *nodeRow) draw.Section {
	detail := "nothing yet"
	if ticks := e.HistoryLen(); ticks > 1 {
		detail = "newest at the right, up to " + draw.Duration(e.Snap.Interval*time.Duration(ticks)) + " back"
	}
	if e.Span > 0 {
		detail = "newest at the right, up to " + e.SpanLabel() + " back"
	}
	return draw.Section{Title: "History", Detail: detail, Wide: func(width int) []string {
		cols, rows := 1, 1
		if width >= 90 {
			cols, rows = 2, 2
		}
		each := (width - draw.ColumnGap*(cols-1)) / cols
		var lines []string
		tracks := tracksOf(n.Node)
		for i := 0; i < len(tracks); i += cols {
			for row := range rows {
				l := e.Line(width)
				for c := range min(cols, len(tracks)-i) {
					l.To(c * (each + draw.ColumnGap))
					graph(e, l, n.Node, &tracks[i+c], each, row, rows)
				}
				lines = append(lines, l.String())
			}
		}
		return lines
	}}
}

// graph draws one row of a track. The bottom row carries the name and value, the top row the scale.
func graph(e *console.Env, l *draw.Line, n *model.Node, t *track, width, row, rows int) {
	from, space := l.At, width-graphLabelWidth-7
	if space < 4 {
		return
	}
	now := model.Real{}
	if last := e.History(n.ID, t.metric, 1); len(last) > 0 && n.Up() {
		now = last[0]
	}
	var points []model.Real
	if e.Span > 0 {
		points, _ = e.LongHistory(n.ID, t.metric, space)
	} else {
		points = e.History(n.ID, t.metric, space)
	}
	top := draw.RoundTop(draw.Peak(points, t.minTop))
	if row == rows-1 {
		l.To(l.At+1).Field(e.St.Dim, t.name, graphLabelWidth-8, false).Field(e.St.Accent, t.format(now), 6, true)
	}
	l.To(from + graphLabelWidth + space - len(points))
	block := draw.Graph(e.G, points, top, row, rows)
	l.Begin(e.St.Graph)
	for i := range points {
		l.Buf = append(l.Buf, block(i)...)
	}
	l.End(e.St.Graph)
	l.At += len(points)
	if row == 0 {
		l.To(l.At+1).Field(e.St.Dim, e.G.Top+t.format(model.R(top)), 6, false)
	}
	l.To(from + width)
}
