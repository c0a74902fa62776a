package panes

import (
	"slices"

	"github.com/galeratop/galeratop/internal/humanize"
	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/model/metrics"
	"github.com/galeratop/galeratop/ui/draw"
	"github.com/galeratop/galeratop/ui/topology"
)

// nodeCharts are the graphs of the node that is selected in the topology.
var nodeCharts = []*chart{
	{name: "writes/s", metric: metrics.Replicated, minTop: 10, format: draw.Rate, galeraOnly: true},
	{name: "recv queue", metric: metrics.RecvQueue, minTop: 8, format: draw.Rate, galeraOnly: true},
	{name: "running", metric: metrics.Running, minTop: 10, format: draw.Rate},
	{name: "queries/s", metric: metrics.Questions, minTop: 100, format: draw.Rate},
}

// detail describes the selected node in at most height lines: its graphs if there is room, its place in the group, and
// the findings about it.
func (t *topologyPane) detail(width, height int) []string {
	e, n := t.e, t.e.Snap.Node(t.selected)
	if n == nil || height < 2 {
		return nil
	}
	const factLines, lowest, highest = 10, 3, 10 // the graphs keep their height as findings come and go
	var lines []string
	if rows := min(height-factLines-1, highest); rows >= lowest && n.Sample != nil {
		list := slices.DeleteFunc(slices.Clone(nodeCharts), func(c *chart) bool { return c.galeraOnly && n.WithoutGalera() })
		lines = chartRow(e, list[:max(1, min(len(list), (width+chartGap)/(chartWidth+chartGap)))], []*model.Node{n}, width, rows)
	}
	sections := slices.Concat(
		[]draw.Section{t.place(n), t.findings(n)}, balancerSections(e, n), linkSections(e, &nodeRow{Node: n, cond: e.Condition(n)}),
	)
	return append(lines, e.Arrange(sections, width, height-len(lines))...)
}

// place says who a node is, and what the group would do without it.
func (t *topologyPane) place(n *model.Node) draw.Section {
	e, cond := t.e, t.e.Condition(n)
	s := draw.Section{Title: n.Name, Detail: n.Address, Facts: []draw.Fact{{Name: "state", Value: cond.String(), St: cond.St}}}
	if !n.Up() {
		s.Facts = append(s.Facts, e.Plain("known", downNote(e, n)))
	} else if !n.WithoutGalera() {
		s.Facts = append(s.Facts, e.Plain("seqno", draw.Seqno(n.Status().LastCommitted)),
			e.Plain("segment", draw.Count(n.Segment())))
	}
	if n.InGroup() && len(e.Snap.Nodes)+e.Snap.Arbitrators > 1 {
		s.Facts = append(s.Facts, topology.LinkFact(e, n))
	}
	for _, c := range e.Snap.Components {
		if slices.Contains(c.Nodes, n.ID) || slices.Contains(c.Silent, n.ID) {
			s.Facts = append(s.Facts, e.Plain("component", e.BoxTitle(&c, 0)))
		}
		if c.Quorum == nil || c.Quorum.Vote(n.ID) == nil {
			continue
		}
		weight := humanize.Int(c.Quorum.Vote(n.ID).Weight) + " of " + humanize.Int(c.Quorum.Total)
		if c.Quorum.Assumed {
			weight += ", assuming 1 where it is unknown"
		}
		crash := draw.Fact{Name: "if it crashes", Value: "the others lose quorum", St: e.St.Warn}
		silent := slices.DeleteFunc(slices.Clone(c.Silent), func(id string) bool { return id == n.ID })
		if c.Quorum.AfterCrash(append(silent, n.ID)...) {
			crash = e.Plain(crash.Name, "the others stay Primary")
		} else if c.Quorum.AfterCrash(n.ID) {
			crash.Value = "the others stay Primary only if those that do not answer are alive"
		}
		s.Facts = append(s.Facts, e.Plain("weight", weight), crash)
	}
	return s
}

func (t *topologyPane) findings(n *model.Node) draw.Section {
	e := t.e
	s := draw.Section{Title: "Findings about " + n.Name}
	for i := range e.Snap.Findings {
		if f := &e.Snap.Findings[i]; f.About == n.ID || slices.Contains(f.Nodes, n.ID) {
			s.Facts = append(s.Facts, draw.Fact{Name: e.G.Level[f.Level] + " " + f.Rule, Value: e.Redact(f.Title), St: e.St.Level(f.Level)})
		}
	}
	if len(s.Facts) == 0 {
		s.Detail = "none"
	}
	return s
}
