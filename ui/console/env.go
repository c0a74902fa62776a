package console

import (
	"iter"
	"strconv"
	"time"

	"github.com/galeratop/galeratop/actions"
	"github.com/galeratop/galeratop/collector/inventory"
	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/model/longterm"
	"github.com/galeratop/galeratop/model/metrics"
	"github.com/galeratop/galeratop/model/privacy"
	"github.com/galeratop/galeratop/model/topsql"
	"github.com/galeratop/galeratop/ui/draw"
	"github.com/galeratop/galeratop/ui/table"
)

// Env is what panes render from: the displayed snapshot, history and styles. The shell owns it; panes only read it.
type Env struct {
	draw.Kit
	Memory
	Snap *model.Snapshot // never nil
	Span time.Duration   // graph time range; 0: the last minutes
	// Hours and Days are the history of 30 and 90 days. Each is read once a screen needs it.
	Hours, Days []longterm.Interval
	Audited     []actions.PastRun // actions run from this machine
	Checked     []model.Event     // the results of health checks
	// Earlier is what the error logs tell of the time before the console started. Recorded is what it has loaded of that time.
	Earlier  []model.Event
	Recorded []Period
	// Behind is how many ticks of Hist are newer than Snap while the display is paused.
	Behind int
	// PastHist is the history up to Snap if Hist does not go back that far, otherwise nil.
	PastHist *metrics.History
	// PastTop returns the statement costs just before Snap. It is nil unless rewound.
	PastTop func() *topsql.Top
	// Kept yields the remembered snapshots between two times, both excluded, oldest first.
	Kept func(after, before time.Time) iter.Seq[*model.Snapshot]
	// HasRemedy is true while the key a of the panes leads to the action for the verdict.
	HasRemedy bool
	Privacy   bool
	private   *privacy.Redactor // nil before the first snapshot
	learned   *model.Snapshot   // the last snapshot the redactor saw
	// Files holds the option files last read from each node's host. WhyNoFiles is set if they cannot be read.
	Files      map[string]*inventory.NodeOptions
	WhyNoFiles string
	// Health lists the checks that can be started here.
	Health []*HealthCheck
	// Prefs holds the user's table preferences by list name.
	Prefs  map[string]*table.Prefs
	points []model.Real // scratch
	sums   []model.Real // reused by combined
}

// IsRecording is WhyNoFiles in a replay.
const IsRecording = "this is a recording"

// past returns the history that contains Snap, and how many of its ticks are newer.
func (e *Env) past() (h *metrics.History, behind int) {
	if e.PastHist != nil {
		return e.PastHist, 0
	}
	return e.Hist, e.Behind
}

// HistoryLen returns how many ticks of history there are up to Snap.
func (e *Env) HistoryLen() int {
	h, behind := e.past()
	return max(0, h.Len()-behind)
}

// PrefsFor returns the preferences for a list, creating them if needed.
func (e *Env) PrefsFor(list string) *table.Prefs {
	if e.Prefs == nil {
		e.Prefs = make(map[string]*table.Prefs)
	}
	if e.Prefs[list] == nil {
		e.Prefs[list] = &table.Prefs{}
	}
	return e.Prefs[list]
}

// History returns the last n points of a metric up to Snap, or fewer. The slice is valid until the next call.
func (e *Env) History(node string, m metrics.Metric, n int) []model.Real {
	h, behind := e.past()
	if need := n + behind; need > len(e.points) {
		e.points = make([]model.Real, need)
	}
	points := h.Last(node, m, e.points[:n+behind])
	points = points[:max(0, len(points)-behind)]
	return points[max(0, len(points)-n):]
}

// LongHistory returns at most columns points of a node's metric over Span.
func (e *Env) LongHistory(n *model.Node, m metrics.Metric, columns int) []model.Real {
	past, unit := e.Hours, time.Hour
	switch {
	case e.Span <= longterm.Day:
		unit = time.Minute
	case e.Span == longterm.Kept:
		past, unit = e.Days, longterm.Day
	}
	units := int(e.Span / unit)
	each := max(1, (units+columns-1)/max(1, columns))
	points := make([]model.Real, min(columns, units/each))
	if unit == time.Minute {
		return e.Day.Columns(n.ID, m, e.Snap.At, each, points)
	}
	longterm.Columns(past, n.Name, m, e.Snap.At, time.Duration(each)*unit, points)
	return points
}

// SpanLabel formats Span in hours or days.
func (e *Env) SpanLabel() string {
	if e.Span > longterm.Day {
		return strconv.Itoa(int(e.Span/longterm.Day)) + "d"
	}
	return strconv.Itoa(int(e.Span/time.Hour)) + "h"
}

// Bars returns the latest columns of a graph over some nodes, at a fixed scale. Each is the mean of their sum over
// ticks ticks, or the maximum if most is set. Graphs use Plot, which chooses the scale.
func (e *Env) Bars(of []*model.Node, m metrics.Metric, columns, ticks int, most bool) []model.Real {
	h, behind := e.past()
	now := int(h.Ticks()) - behind //nolint:gosec // a console does not run for billions of years
	if now <= 0 {
		return nil
	}
	first := max((now-1)/ticks-columns+1, 0)
	out := make([]model.Real, (now-1)/ticks-first+1)
	values := e.combined(of, m, now-first*ticks, most) // the console can rewind further than the history reaches
	for i := range out {
		from := (first+i)*ticks - (now - len(values))
		out[i] = summary(values[max(0, from):min(max(0, from+ticks), len(values))], most)
	}
	return out
}
