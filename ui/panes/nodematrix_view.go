package panes

import (
	"cmp"
	"fmt"
	"slices"
	"strconv"

	"github.com/galeratop/galeratop/internal/humanize"
	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/model/metrics"
	"github.com/galeratop/galeratop/ui/draw"
)

// matrixLayout is the horizontal division of the screen, in cells.
type matrixLayout struct {
	width, label, each int
	first, count       int // of the visible nodes
}

const (
	minLabelWidth, maxLabelWidth = 22, 34
	minNodeWidth                 = 14
	graphedValueWidth            = 9 // a mark and a number, left of its graph
	minSparkWidth                = 4
	edgeWidth                    = 2 // at the right, for a mark on nodes that are out of sight
)

// place divides the width and scrolls sideways to the selected node.
func (m *nodeMatrix) place(width int) {
	list, at := m.p.List, &m.layout
	at.width, at.label = width, min(max(minLabelWidth, width/4), maxLabelWidth, width/2)
	room := width - at.label
	if len(list.Rows)*minNodeWidth > room {
		room -= edgeWidth
	}
	at.count = max(1, min(len(list.Rows), room/minNodeWidth))
	at.each = max(0, room/at.count)
	at.first = max(0, min(at.first, list.At, len(list.Rows)-at.count), list.At-at.count+1)
}

func (m *nodeMatrix) visible() []*nodeRow { return m.p.List.Rows[m.layout.first:][:m.layout.count] }

// column returns where the i-th visible node begins.
func (at *matrixLayout) column(i int) int { return at.label + i*at.each }

func (m *nodeMatrix) view(width, height int) []string {
	m.place(width)
	out := m.head()
	m.headHeight, m.height = len(out), max(0, height-len(out)-1)
	m.arrange(m.height)
	if len(m.lines) > m.height {
		m.height = max(0, m.height-1) // for the line that says what is out of sight
	}
	at := m.at()
	m.top = max(0, min(m.top, len(m.lines)-m.height))
	if at >= 0 {
		m.top = max(min(m.top, at), at-m.height+1)
	}
	end := min(len(m.lines), m.top+m.height)
	for i := m.top; i < end; i++ {
		if m.lines[i].fact == nil {
			out = append(out, m.heading(m.lines[i].section, i == at))
		} else {
			out = append(out, m.row(m.lines[i], i == at))
		}
	}
	if len(m.lines) > m.height {
		out = append(out, m.outOfSight(m.lines[:m.top], m.lines[end:]))
	}
	return append(m.p.e.Fit(out, width, height-1), m.foot())
}

// brief renders the facts in which a node stands out, as far as they fit.
func (m *nodeMatrix) brief(width, height int) []string {
	usual := func(l *matrixLine) bool { return m.p.outliers.facts[l.fact] == 0 }
	rows := slices.DeleteFunc(slices.Clone(m.rows.Rows), usual)
	if len(rows) == 0 {
		return nil
	}
	m.place(width)
	e, at := m.p.e, &m.layout
	head := e.Line(width).Fill(e.St.Border, e.G.Rule, 2).Put(e.St.Title, " Stands out ")
	if all := len(m.p.List.Rows); at.count < all {
		head.Put(e.St.Dim, fmt.Sprintf(" %d of %d ", at.count, all))
	}
	for i, n := range m.visible() {
		head.Fill(e.St.Border, e.G.Rule, at.column(i)+1-head.At).Clip(e.St.Accent, " "+n.Name+" ", at.each-2)
	}
	lines := append(make([]string, 0, height), head.Fill(e.St.Border, e.G.Rule, head.Left()).String())
	for _, l := range rows[:min(len(rows), height-1)] {
		lines = append(lines, m.row(*l, false))
	}
	return lines
}

// foot says what is too long for the selected node's column: why it does not answer, or what a stop would mean.
func (m *nodeMatrix) foot() string {
	e, n := m.p.e, m.p.List.Current()
	l := e.Line(m.layout.width).To(1)
	if n == nil {
		return l.String()
	}
	if !n.Up() {
		l.Put(e.St.Accent, n.Name)
		if !outsideGroup(n) {
			l.Put(e.St.Dim, " in the cluster's view: ").Put(e.St.Text, listedText(e, n))
		}
		if n.Failure != nil {
			l.Put(e.St.Dim, " "+e.G.Dot+" ").Put(n.cond.St, failureText(e, n))
		}
	} else if text := afterStop(e, n); text != "" {
		l.Put(e.St.Accent, n.Name).Put(e.St.Dim, " if stopped: ").Put(e.St.Text, text)
	}
	return l.String()
}

// head renders who differs, and the name and state of each visible node.
func (m *nodeMatrix) head() []string {
	e, at := m.p.e, &m.layout
	names, states, ages := e.Line(at.width), e.Line(at.width), e.Line(at.width)
	if all := len(m.p.List.Rows); at.count < all {
		names.To(1).Clip(e.St.Dim, fmt.Sprintf("%d to %d of %d", at.first+1, at.first+at.count, all), at.label-2)
	}
	span := "graphs up to " + e.PlotSpanLabel() + " back"
	if draw.Wider(span, at.label-2) {
		span = "last " + e.PlotSpanLabel()
	}
	states.To(1).Clip(e.St.Dim, span, at.label-2)
	silent := false
	for i, n := range m.visible() {
		st := e.St.Accent
		if m.p.List.IsSelected(n) {
			st = e.St.Selection
		}
		names.To(at.column(i)).Fill("", " ", 1).Clip(st, " "+n.Name+" ", at.each-2)
		states.To(at.column(i)).Clip(n.cond.St, n.cond.String(), at.each-1)
		if !n.Up() {
			silent = true
			ages.To(at.column(i)+2).Clip(e.St.Dim, dataAge(n), at.each-3)
		}
	}
	lines := []string{m.summary(), names.String(), states.String()}
	if silent {
		lines = append(lines, ages.String())
	}
	return lines
}

// dataAge says how old the values of a node that does not answer are.
func dataAge(n *nodeRow) string {
	if n.Sample == nil {
		return "no data"
	}
	return draw.Duration(n.Age) + " old"
}

// summary names the nodes that stand out, worst first, with an arrow to those that are out of sight.
func (m *nodeMatrix) summary() string {
	p, e := m.p, m.p.e
	l := e.Line(m.layout.width).To(1)
	if f := p.Filtered(); f != nil {
		l.Put(e.St.Notice, "/"+e.FilterText(f)+"/  ")
	}
	odd := slices.DeleteFunc(slices.Clone(p.List.Rows), func(n *nodeRow) bool { return !p.standsOut(n) })
	if len(odd) == 0 {
		return l.Put(e.St.Dim, "No node differs from its peers.").String()
	}
	slices.SortStableFunc(odd, func(a, b *nodeRow) int {
		return cmp.Or(cmp.Compare(b.cond.Level, a.cond.Level), cmp.Compare(p.outliers.nodes[b.ID], p.outliers.nodes[a.ID]))
	})
	for i, n := range odd {
		name, text, st := m.pointTo(n), n.cond.Word, n.cond.St
		if rows := p.outliers.nodes[n.ID]; rows > 0 {
			text, st = "differs in "+humanize.Count(rows, "row"), markedStyle(e, st)
		}
		if rest := fmt.Sprintf("and %d more (d)", len(odd)-i); i > 0 && l.Left() < draw.Cells(name+text+rest)+4 {
			return l.Put(e.St.Dim, rest).String()
		}
		l.Put(e.St.Accent, name).Put(st, " "+text)
		if len(odd) == 1 && p.outliers.nodes[n.ID] > 0 {
			return l.Put(e.St.Text, ": "+p.differingLabels(n)).String()
		}
		l.Fill("", " ", 3)
	}
	return l.String()
}

// pointTo returns a node's name, with its direction if it is out of sight.
func (m *nodeMatrix) pointTo(n *nodeRow) string {
	switch at := slices.Index(m.p.List.Rows, n); {
	case at < m.layout.first:
		return m.p.e.G.Sends + " " + n.Name
	case at >= m.layout.first+m.layout.count:
		return m.p.e.G.To + " " + n.Name
	}
	return n.Name
}

// heading renders the title of a section. If it is folded, each column tells how many of the node's rows differ.
func (m *nodeMatrix) heading(s *factSection, selected bool) string {
	e, at := m.p.e, &m.layout
	all, differing := m.factsOf(s)
	symbol, st := e.G.To, e.St.Title
	if m.hidden[s] == 0 {
		symbol = e.G.More
	}
	if selected {
		st = e.St.Selection
	}
	l := e.Line(at.width).To(1).Put(st, symbol+" "+s.title).Fill("", " ", 1)
	switch {
	case len(all) == 0 && s.absent != "":
		l.Put(e.St.Dim, s.absent+" ")
		return l.Fill(e.St.Border, e.G.Rule, l.Left()).String()
	case m.hidden[s] == 0:
	case len(differing) > 0:
		l.Put(e.St.Warn, fmt.Sprintf("%d %s ", len(differing), humanize.Agree(len(differing), "differs", "differ")))
	case m.hidden[s] < len(all):
		l.Put(e.St.Dim, fmt.Sprintf("%d more ", m.hidden[s]))
	default:
		l.Put(e.St.Dim, humanize.Count(len(all), "row")+" ")
	}
	for i, n := range m.visible() {
		if text, st := m.headingNote(s, differing, n); text != "" {
			l.Fill(e.St.Border, e.G.Rule, at.column(i)-1-l.At).To(at.column(i)).Clip(st, text, at.each-2).Fill("", " ", 1)
		}
	}
	return l.Fill(e.St.Border, e.G.Rule, l.Left()).String()
}

// headingNote says why a node's column of a section is empty, or how many of its marks are folded away.
func (m *nodeMatrix) headingNote(s *factSection, differing []matrixLine, n *nodeRow) (string, draw.Style) {
	e := m.p.e
	if in, covered := s.inspect(e, n); covered && s.reading != nil {
		if note, st, ok := readingNote(e, s.reading(in)); !ok {
			return note, st
		}
	}
	if s.failed(e, n) != "" {
		return "not readable", e.St.Warn
	}
	marks := 0
	for _, l := range differing {
		if m.p.outliers.marked(l.fact, n.ID) {
			marks++
		}
	}
	if marks == 0 || slices.Contains(m.lines, differing[0]) {
		return "", ""
	}
	return differsMark(e) + " " + strconv.Itoa(marks), e.St.Warn
}

// row renders one fact of the visible nodes. A mark at an edge stands for outliers beyond it.
func (m *nodeMatrix) row(line matrixLine, selected bool) string {
	e, at, f := m.p.e, &m.layout, line.fact
	st := e.St.Dim
	switch {
	case selected:
		st = e.St.Selection
	case m.p.outliers.facts[f] > 0:
		st = e.St.Text
	}
	marked := func(n *nodeRow) bool { return m.p.outliers.marked(f, n.ID) }
	l := e.Line(at.width)
	if slices.ContainsFunc(m.p.List.Rows[:at.first], marked) {
		l.Put(e.St.Warn, e.G.Sends+differsMark(e))
	}
	l.Field(st, "   "[min(3, l.At):]+f.label, at.label-1-l.At, false)
	graphs, top := m.graphs(f)
	for i, n := range m.visible() {
		in, covered := line.section.inspect(e, n)
		if !covered {
			continue
		}
		text, st := f.cell(in)
		if l.To(at.column(i)); marked(n) {
			st = markedStyle(e, st)
			l.Put(st, differsMark(e))
		}
		l.To(at.column(i)+2).Clip(st, text, at.each-3)
		if graphs != nil && text != "" && draw.Peak(graphs[i], 0) > 0 {
			st := sparkStyle(in, f.graph.metric, marked(n))
			l.To(at.column(i)+graphedValueWidth).Spark(st, graphs[i], len(graphs[i]), top)
		}
	}
	if slices.ContainsFunc(m.p.List.Rows[at.first+at.count:], marked) {
		l.To(at.width-edgeWidth).Put(e.St.Warn, differsMark(e)+e.G.To)
	}
	return l.String()
}

func sparkStyle(n inspected, m metrics.Metric, marked bool) draw.Style {
	switch {
	case !n.Up():
		return n.e.St.Dim
	case marked:
		return n.e.St.GraphWarn
	}
	return subjectStyle(n.e, m)
}

// graphs returns a fact's history for each visible node, and the scale that they share; nil if there is none or no room.
func (m *nodeMatrix) graphs(f *nodeFact) (points [][]model.Real, top float64) {
	width := (m.layout.each - graphedValueWidth) * 9 / 10 // the gap keeps it apart from the next column
	if f.graph == nil || width < minSparkWidth {
		return nil, 0
	}
	top = f.graph.minTop
	for i, n := range m.visible() {
		points = append(points, m.p.e.Plot([]*model.Node{n.Node}, f.graph.metric, width, f.graph.useMax))
		top = draw.Peak(points[i], top)
	}
	return points, draw.RoundTop(top)
}

// outOfSight says how many lines are above and below the screen, and how many of them differ.
func (m *nodeMatrix) outOfSight(above, below []matrixLine) string {
	e := m.p.e
	l := e.Line(m.layout.width)
	say := func(symbol string, lines []matrixLine, key string) {
		if len(lines) == 0 {
			return
		}
		l.Fill("", " ", 1).Put(e.St.Notice, symbol+" "+humanize.Count(len(lines), "more line")+", "+key)
		if odd := slices.DeleteFunc(slices.Clone(lines), func(l matrixLine) bool { return m.p.outliers.facts[l.fact] == 0 }); len(odd) > 0 {
			l.Put(e.St.Warn, fmt.Sprintf(" %s %d", differsMark(e), len(odd)))
		}
		l.Fill("", " ", 2)
	}
	say(e.G.Ascending, above, "PgUp")
	say(e.G.More, below, "PgDn")
	return l.String()
}
