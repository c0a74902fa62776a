package panes

import (
	"cmp"
	"fmt"
	"slices"
	"strconv"
	"strings"

	"github.com/galeratop/galeratop/internal/humanize"
	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/model/metrics"
	"github.com/galeratop/galeratop/model/threads"
	"github.com/galeratop/galeratop/ui/console"
	"github.com/galeratop/galeratop/ui/draw"
	"github.com/galeratop/galeratop/ui/statements"
)

// follow chooses the node to look into: the culprit, or else the last one, so that the view rests between pauses.
func (p *flowControl) follow() {
	suspects := slices.Concat(p.pausing, p.lagging)
	if len(suspects) > 0 && !slices.ContainsFunc(suspects, func(n flowRow) bool { return n.ID == p.suspect }) {
		p.suspect = suspects[0].ID
	}
}

// focus returns the node whose appliers are shown: the selected one, the suspect, or the first that answers.
func (p *flowControl) focus() *flowRow {
	if n := p.List.Current(); n != nil {
		return n
	}
	return p.suspectOrFirst()
}

func (p *flowControl) suspectOrFirst() *flowRow {
	var first *flowRow
	for _, n := range p.List.Rows {
		if n.Up() && (first == nil || n.ID == p.suspect) {
			first = n
		}
	}
	return first
}

var applierCharts = []*chart{
	{name: "receive queue", metric: metrics.RecvQueue, minTop: 10, format: draw.Rate},
	{name: "write-sets in/s", metric: metrics.Received, minTop: 10, format: draw.Rate},
	{name: "threads running", metric: metrics.Running, minTop: 10, format: draw.Rate},
}

// insight fills height with one node's appliers and graphs, and with the latest episodes.
func (p *flowControl) insight(width, height int) []string {
	const minChartRows, maxChartRows, minChartTicks, episodeLines = 2, 12, 5, 6
	n := p.focus()
	if n == nil || height < 2 {
		return p.episodes(width, height)
	}
	lines := applierLines(p.e, n, width, min(height, max(maxAppliersListed+2, height/2)))
	left := height - len(lines)
	rows := min(left-1-len(p.episodes(width, min(episodeLines, left))), maxChartRows)
	if hasTrend := p.e.Span > 0 || p.e.HistoryLen() >= minChartTicks; hasTrend && rows >= minChartRows {
		fit := max(1, min(len(applierCharts), (width+chartGap)/(chartWidth+chartGap)))
		lines = append(lines, chartRow(p.e, applierCharts[:fit], []*model.Node{n.Node}, width, rows)...)
	}
	return append(lines, p.episodes(width, height-len(lines))...)
}

// appliersOf returns the threads that apply write-sets on a node, by ID. The rollbacker looks like one of them.
func appliersOf(n *model.Node) (all []threads.Thread) {
	for i := range n.Sample.Processes.Rows {
		p := &n.Sample.Processes.Rows[i]
		if threads.Applies(n.Sample, p) && !threads.IsRollbacker(p) {
			all = append(all, threads.Thread{Node: n, Process: p})
		}
	}
	slices.SortFunc(all, func(a, b threads.Thread) int { return cmp.Compare(a.ID, b.ID) })
	return all
}

// applierLines lists a node's appliers in at most height lines. If not all fit, those longest at work come first.
func applierLines(e *console.Env, n *flowRow, width, height int) []string {
	title := "Appliers of " + n.Name
	var all []threads.Thread
	if n.Up() {
		all = appliersOf(n.Node)
	}
	if len(all) == 0 {
		return []string{e.Rule(width, title, "", "", ""), e.Line(width).To(1).Put(e.St.Dim, whyNoAppliers(e, n)).String()}
	}
	working := slices.DeleteFunc(slices.Clone(all), func(t threads.Thread) bool { return t.Rests() })
	detail := fmt.Sprintf("%d of %d busy", len(working), len(all))
	if n.flow.Parallel.V >= 1 {
		detail += "; the writes would allow " + strconv.Itoa(int(n.flow.Parallel.V)) + " in parallel"
	}
	note := ""
	if room := height - 1; len(all) > room {
		slices.SortStableFunc(working, func(a, b threads.Thread) int { return cmp.Compare(b.Time, a.Time) })
		note = humanize.Int(int64(len(all)-room)) + " more"
		all = append(working, slices.DeleteFunc(all, func(t threads.Thread) bool { return !t.Rests() })...)[:room]
	}
	lines := []string{e.Rule(width, title, detail, note, e.St.Dim)}
	for i := range all {
		lines = append(lines, applierLine(e, &all[i], width))
	}
	return lines
}

func whyNoAppliers(e *console.Env, n *flowRow) string {
	switch {
	case !n.Up():
		return "unknown: the node does not answer"
	case n.Sample.Processes.OwnOnly:
		return "not visible: the account needs " + cmp.Or(n.Sample.Processes.Grant, "PROCESS")
	case n.Sample.Processes.Error != "":
		return "unknown: " + e.RedactError(n.Sample.Processes.Error)
	}
	return "none in the part of the process list that was read"
}

func applierLine(e *console.Env, t *threads.Thread, width int) string {
	l := e.Line(width).Field(e.St.Dim, strconv.FormatUint(t.ID, 10), 8, true).Fill("", " ", 1)
	if t.Rests() {
		return l.To(l.At+8).Put(e.St.Dim, threads.PhaseStandby.String()).String()
	}
	st := e.St.Text
	if t.Phase() == threads.PhaseLocked {
		st = e.St.Crit
	}
	l.Field(e.DurationStyle(t.Time), draw.Duration(t.Time), 6, true).Fill("", " ", 2)
	l.Field(st, statements.Stage(e, t), min(32, width/3), false).Fill("", " ", 1)
	if t.Query == "" && t.Phase() != threads.PhaseNone {
		return l.Put(e.St.Dim, e.State(t.State)).String()
	}
	return l.Put(e.St.Accent, strings.TrimSpace(e.Query(t.Query))).String()
}
