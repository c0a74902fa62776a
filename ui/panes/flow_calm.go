package panes

import (
	"cmp"
	"slices"
	"time"

	"github.com/galeratop/galeratop/internal/humanize"
	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/model/metrics"
	"github.com/galeratop/galeratop/ui/draw"
)

// isCalm reports whether the timeline of pauses would be a flat line.
func (p *flowControl) isCalm(width int) bool {
	points := p.e.PlotToScale(p.e.Snap.Nodes, metrics.Paused, p.graphWidth(width), true)
	return p.paused() == model.R(0) && len(p.pausing) == 0 && draw.Peak(points, 0) == 0
}

// headroom takes the place of that line: the last pause, and how near each node has come to causing one.
func (p *flowControl) headroom(width, height int) []string {
	meterWidth := min(20, width/8)
	type near struct {
		*flowRow
		peak, share float64
	}
	var all []near
	e, nameWidth := p.e, 0
	for _, n := range p.List.Rows {
		if n.Up() && n.flow.Limit.V > 0 {
			peak := draw.Peak(e.Plot([]*model.Node{n.Node}, metrics.RecvQueue, p.graphWidth(width), true), 0)
			all, nameWidth = append(all, near{n, peak, peak / n.flow.Limit.V}), max(nameWidth, draw.Cells(n.Name))
		}
	}
	if len(all) >= height {
		slices.SortStableFunc(all, func(a, b near) int { return cmp.Compare(b.share, a.share) })
	}
	lines := append(make([]string, 0, height), e.Line(width).To(1).Put(e.St.Text, p.lastPause()).String())
	for _, n := range all[:min(len(all), height-1)] {
		st := e.St.Queue
		if n.share >= 0.5 {
			st = e.St.Warn
		}
		l := e.Line(width).To(1).Field(e.St.Accent, n.Name, min(nameWidth, width/5)+2, false)
		l.Meter(st, e.St.Dim, n.share, meterWidth).Put(e.St.Text, "  longest queue "+draw.Short(n.peak))
		l.Put(e.St.Dim, ", pauses all at "+draw.Rate(n.flow.Limit))
		if asked := n.Status().FCSent.V; asked > 0 {
			l.Put(e.St.Dim, "; has asked "+humanize.Count(int(asked), "time"))
		}
		lines = append(lines, l.String())
	}
	return lines
}

func (p *flowControl) lastPause() string {
	e, text := p.e, "No pause in the last "+p.e.PlotSpanLabel()+"."
	for _, v := range slices.Backward(e.Log.Until(e.Snap)) {
		if v.Kind == model.EventFlow {
			return text + " The last one was at " + eventTime(e, &v) + "."
		}
	}
	var total time.Duration
	for _, n := range p.List.Rows {
		total = max(total, time.Duration(n.Status().PausedNS.V))
	}
	if total == 0 {
		return "No pause since the servers started."
	}
	return text + " Since the servers started: " + draw.Roughly(total) + " in all."
}
