package panes

import (
	"slices"

	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/ui/console"
	"github.com/galeratop/galeratop/ui/draw"
	"github.com/galeratop/galeratop/ui/statements"
)

// Layout of the section below the queries.
const (
	minBottomHeight = 4
	sideBySideWidth = 120 // minimum width for showing both lists
)

// bottomLines renders the top load and the recent events.
func (o *Overview) bottomLines(width, height int) []string {
	switch {
	case height < minBottomHeight:
		return nil
	case width < sideBySideWidth || !slices.ContainsFunc(o.e.Snap.Nodes, (*model.Node).Up): // no node up, no load
		return o.recentEvents(width, height)
	}
	left := width/2 - draw.ColumnGap
	return console.Beside(o.e, o.costliest(left, height), o.recentEvents(width-left-draw.ColumnGap, height), left, width)
}

// costliest renders the statements that clients spend the most time in.
func (o *Overview) costliest(width, height int) []string {
	lines := []string{o.e.Rule(width, "Top load", "recent share of running threads", "", "")}
	if o.loads.past {
		lines = append(lines, o.e.Line(width).To(1).Put(o.e.St.Dim, "no history").String())
		return o.e.Fit(lines, width, height)
	}
	for _, c := range o.loads.list[:min(len(o.loads.list), height-1)] {
		l := o.e.Line(width).Field(o.e.St.Accent, draw.Percent(model.R(c.share)), 5, true).Fill("", " ", 2)
		lines = append(lines, l.Put(o.e.St.Text, statements.DigestText(o.e, c.text)).String())
	}
	return o.e.Fit(lines, width, height)
}

func (o *Overview) recentEvents(width, height int) []string {
	lines := []string{o.e.Rule(width, "Events", "newest first", "", "")}
	const enough = 200 // covers several incidents
	all := slices.DeleteFunc(groupIncidents(o.e.Timeline(enough), o.e.Snap), func(v eventRow) bool { return !v.incidentStart.IsZero() && v.Kind != model.EventIncident })
	for i := len(all) - 1; i >= 0 && len(lines) < height; i-- {
		v := &all[i]
		l := o.e.Line(width).To(1).Put(o.e.St.Dim, eventTime(o.e, &v.Event)).Fill("", " ", 2)
		l.Put(o.e.St.Level(v.Level), o.e.G.Level[min(int(v.Level), 3)]).Fill("", " ", 2)
		lines = append(lines, l.Put(o.e.St.Text, o.e.Redact(v.Text)).String())
	}
	if len(all) == 0 {
		lines = append(lines, o.e.Line(width).To(1).Put(o.e.St.Dim, "none since the console started").String())
	}
	return o.e.Fit(lines, width, height)
}
