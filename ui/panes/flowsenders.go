package panes

import (
	"cmp"
	"slices"

	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/model/metrics"
	"github.com/galeratop/galeratop/ui/draw"
)

// sender is a node that paused the group during the period shown.
type sender struct {
	*model.Node
	sum float64
}

// Width limits for the scale and sender names to the right of the timeline.
const (
	minScaleWidth = 6
	maxScaleWidth = 16
)

func (p *flowControl) graphWidth(width int) int { return max(width-p.scale-1, 1) }

// senders returns up to most nodes that paused the group during the period shown, worst first.
func (p *flowControl) senders(width, most int) []sender {
	p.scale = minScaleWidth
	var all []sender
	for _, n := range p.e.Snap.Nodes {
		x := sender{Node: n}
		for _, v := range p.senderPoints(n, p.graphWidth(width)) {
			x.sum += v.V
		}
		if x.sum > 0 {
			all = append(all, x)
		}
	}
	slices.SortStableFunc(all, func(a, b sender) int { return cmp.Compare(b.sum, a.sum) })
	all = all[:min(len(all), most)]
	for i := range all {
		p.scale = min(max(p.scale, draw.Cells(all[i].Name)+4), maxScaleWidth)
	}
	return all
}

// senderPoints returns the paused share of the ticks in which a node asked for a pause, over the period of the timeline.
func (p *flowControl) senderPoints(n *model.Node, room int) []model.Real {
	return p.e.PlotToScale([]*model.Node{n}, metrics.PauseCaused, room, true)
}

// senderLine renders one node's pauses, aligned with the timeline.
func (p *flowControl) senderLine(x *sender, width, room int) string {
	points := p.senderPoints(x.Node, room)
	l := p.e.Line(width).To(1)
	p.strip(l, points, func(i int) string {
		if !points[i].Known || points[i].V <= 0 {
			return " "
		}
		return p.e.G.Bar(points[i], 1, 0)
	})
	return l.To(2+room).Put(p.e.St.Accent, p.e.G.Sends+" "+x.Name).String()
}
