package panes

import (
	"cmp"
	"fmt"
	"slices"

	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/model/headroom"
)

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
	if len(rows) == 0 || height < 2 {
		return nil
	}
	slices.SortStableFunc(rows, func(a, b row) int { return cmp.Compare(b.Share(), a.Share()) })
	lines := []string{p.e.Rule(width, "Headroom", "tightest first", "", "")}
	for _, r := range rows[:min(len(rows), most, height-1)] {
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
