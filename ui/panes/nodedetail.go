package panes

import (
	"cmp"
	"fmt"
	"slices"
	"strconv"
	"time"

	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/model/judge"
	"github.com/galeratop/galeratop/ui/console"
	"github.com/galeratop/galeratop/ui/draw"
)

// detailView renders the selected node's details under a line that names it.
func (p *nodes) detailView(n *nodeRow, width, height int) []string {
	e := p.e
	l := e.Line(width).Put(e.St.Selection, " "+n.Name+" ").Put("", " ").Put(n.cond.St, n.cond.String())
	if len(p.List.Rows) > 1 {
		l.Put(e.St.Dim, fmt.Sprintf("  %s %d of %d %s", e.G.Sends, p.List.At+1, len(p.List.Rows), e.G.To))
	}
	if labels := p.differingLabels(n); labels != "" {
		l.Put(e.St.Warn, "  "+differsMark(e)+" ").Put(e.St.Text, labels)
	}
	all := e.Arrange(p.details(n), width, height)
	return e.Fit(append([]string{l.String()}, p.scroll.WindowWithMore(e, all, width, max(0, height-1))...), width, height)
}

// details returns a node's sections, ordered by relevance in an incident.
func (p *nodes) details(n *nodeRow) []draw.Section {
	e := p.e
	if n.Sample == nil {
		return append([]draw.Section{connectionSection(e, n)}, balancerSections(e, n.Node)...)
	}
	all := slices.Concat(
		[]draw.Section{connectionSection(e, n)}, balancerSections(e, n.Node), linkSections(e, n), p.factDetails(n, false),
		[]draw.Section{p.historySection(n), transactionSection(e, n), digestSection(e, n)}, p.factDetails(n, true),
	)
	if !n.WithoutGalera() {
		all = append(all, memberSection(e, n))
	}
	return all
}

func (p *nodes) factDetails(n *nodeRow, belowGraphs bool) (out []draw.Section) {
	for i := range p.sections {
		s := &p.sections[i]
		in, covered := s.inspect(p.e, n)
		if !covered || s.columnsOnly || s.belowGraphs != belowGraphs {
			continue
		}
		section := draw.Section{Title: s.title}
		if s.reading != nil {
			r := s.reading(in)
			section.Note, section.NoteStyle, _ = readingNote(p.e, r)
			if r != nil && r.Error != "" {
				section.Facts = []draw.Fact{{Value: p.e.RedactError(r.Error), St: p.e.St.Dim}}
			}
		}
		for j := range s.facts {
			if fact := p.factDetail(&s.facts[j], in); fact.Value != "" {
				section.Facts = append(section.Facts, fact)
			}
		}
		if len(section.Facts) == 0 && s.absent != "" {
			section.Facts = []draw.Fact{{Value: cmp.Or(p.e.RedactError(s.failed(p.e, n)), s.absent), St: p.e.St.Dim}}
		}
		out = append(out, section)
	}
	return out
}

func (p *nodes) factDetail(f *nodeFact, n inspected) draw.Fact {
	_, st := f.cell(n)
	text := f.inFull(n)
	if p.outliers.marked(f, n.ID) && text != "" {
		text, st = differsMark(p.e)+" "+text, markedStyle(p.e, st)
	}
	return draw.Fact{Name: f.label, Value: text, St: st}
}

// historySection draws the graphs of a node's facts, as many side by side as fit.
func (p *nodes) historySection(n *nodeRow) draw.Section {
	var graphs []*chart
	for i := range p.sections {
		in, covered := p.sections[i].inspect(p.e, n)
		for _, f := range p.sections[i].facts {
			if covered && f.graph != nil && f.text(in) != "" {
				graphs = append(graphs, f.graph)
			}
		}
	}
	const rows = 3
	kept := "history of up to " + draw.Duration(p.e.Snap.Interval*time.Duration(p.e.HistoryLen())) + " back"
	return draw.Section{Title: "History", Detail: kept, Wide: func(width int) (lines []string) {
		for some := range slices.Chunk(graphs, max(1, (width+chartGap)/(chartWidth+chartGap))) {
			lines = append(lines, chartRow(p.e, some, []*model.Node{n.Node}, width, rows)...)
		}
		return lines
	}}
}

func connectionSection(e *console.Env, n *nodeRow) draw.Section {
	s := draw.Section{Title: n.Name, Detail: n.Address}
	s.Facts = append(s.Facts, draw.Fact{Name: "now", Value: n.cond.String(), St: n.cond.St})
	link := string(n.Link)
	if n.Link == model.LinkDown {
		link = "failing" // the server need not be down
	}
	if ago := e.Ago(n.Since); ago != "" {
		link += " for " + ago
	}
	s.Facts = append(s.Facts, e.Plain("our connection", link))
	if n.Failure != nil {
		s.Facts = append(s.Facts, draw.Fact{Name: "failure", Value: failureText(e, n), St: e.St.Crit})
	}
	if !n.Up() {
		s.Facts = append(s.Facts, e.Plain("in the cluster's view", listedText(e, n)))
	}
	if m := n.Manager; m != nil {
		s.Facts = append(s.Facts, e.Plain("managed by", m.Describe()+": "+m.Evidence))
	}
	if n.Sample == nil {
		s.Facts = append(s.Facts, e.Plain("last seen", "never answered"))
		return s
	}
	if !n.Up() {
		s.Facts = append(s.Facts, draw.Fact{Name: "age of data below", Value: draw.Duration(n.Age), St: e.St.Warn})
	} else {
		s.Facts = append(s.Facts, e.Plain("answered in", draw.Roughly(n.Sample.Took)))
	}
	if !n.Restart.IsZero() {
		s.Facts = append(s.Facts, draw.Fact{Name: "counters reset", Value: e.Ago(n.Restart) + " ago", St: e.St.Warn})
	}
	if n.Elsewhere > 0 {
		text := "answered here " + strconv.Itoa(n.Elsewhere) + " times: a load balancer?"
		s.Facts = append(s.Facts, draw.Fact{Name: "another server", Value: text, St: e.St.Warn})
	}
	return s
}

func failureText(e *console.Env, n *nodeRow) string {
	return cmp.Or(e.RedactError(n.Failure.Text), string(n.Failure.Kind))
}

// listedText says whether the group counts a node that does not answer as a member.
func listedText(e *console.Env, n *nodeRow) string {
	switch standing := judge.StandingOf(n.Node); {
	case standing.IsMember():
		return "yes, still listed: it may be hung, unreachable from here, or receiving an SST"
	case standing.Place == model.Evicted, standing.Place == model.Stopped:
		return "no, " + string(standing.Place) + " for " + cmp.Or(e.Ago(standing.Since), "a while") + ": " + standing.Reason
	case !slices.ContainsFunc(e.Snap.Components, func(c model.Component) bool { return c.Primary }):
		return "unknown: no Primary node answers"
	}
	return "no"
}
