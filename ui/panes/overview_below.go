package panes

import (
	"slices"

	"github.com/galeratop/galeratop/model"
)

// eventsHeight returns how many of the lines that are left the groups of short statements leave to the events.
func eventsHeight(events, left int) int {
	if events == 0 || left < 2*shortLines {
		return 0
	}
	return min(events+1, max(3, left/4))
}

// recentEvents returns the latest events, oldest first, with each incident as one.
func (o *Overview) recentEvents() []eventRow {
	const enough = 200 // covers several incidents
	inside := func(v eventRow) bool { return !v.incidentStart.IsZero() && v.Kind != model.EventIncident }
	return slices.DeleteFunc(groupIncidents(o.e.Timeline(enough), o.e.Snap), inside)
}

// eventLines renders the events, if there is room for one.
func (o *Overview) eventLines(all []eventRow, width, height int) []string {
	if height < 2 {
		return nil
	}
	lines := []string{o.e.Rule(width, "Events", "newest first", "", "")}
	for i := len(all) - 1; i >= 0 && len(lines) < height; i-- {
		v := &all[i]
		l := o.e.Line(width).To(1).Put(o.e.St.Dim, eventTime(o.e, &v.Event)).Fill("", " ", 2)
		l.Put(o.e.St.Level(v.Level), o.e.G.Level[min(int(v.Level), 3)]).Fill("", " ", 2)
		lines = append(lines, l.Put(o.e.St.Text, o.e.Redact(v.Text)).String())
	}
	if len(all) == 0 {
		lines = append(lines, o.e.Line(width).To(1).Put(o.e.St.Dim, "none since the console started").String())
	}
	return lines
}

// spareLines fills what a calm cluster leaves blank with the first rows of the Nodes pane.
func (o *Overview) spareLines(width, height int) []string {
	const least = 9
	if height < least || len(o.e.Snap.Nodes) == 0 {
		return nil
	}
	if o.spare == nil {
		o.spare = newNodes(o.e)
	}
	if o.spareOf != o.e.Snap {
		o.spareOf = o.e.Snap
		o.spare.Refresh()
		o.spare.List.Selected = false
	}
	return append([]string{o.e.Rule(width, "The nodes side by side", "2 has more", "", "")}, o.spare.matrix.view(width, height)...)
}
