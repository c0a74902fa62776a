package panes

import (
	"cmp"
	"slices"
	"strconv"
	"strings"

	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/ui/console"
	"github.com/galeratop/galeratop/ui/dialogs"
	"github.com/galeratop/galeratop/ui/draw"
	"github.com/galeratop/galeratop/ui/table"
)

// nodes is the second pane: all nodes side by side with their outliers marked, or the details of the selected one.
type nodes struct {
	console.Listing[nodeRow] // orders, filters and selects the nodes; it is not drawn
	e                        *console.Env
	sections                 []factSection
	outliers                 outliers
	matrix                   nodeMatrix
	scroll                   console.Scroller // of the details
	inDetail                 bool
	visiting                 bool // another pane opened the details, and Esc returns there
}

var (
	_ console.Pane       = (*nodes)(nil)
	_ console.Mover      = (*nodes)(nil)
	_ console.Describer  = (*nodes)(nil)
	_ console.NodeShower = (*nodes)(nil)
	_ dialogs.NodePicker = (*nodes)(nil)
)

// NewNodes returns the Nodes pane.
func NewNodes(e *console.Env) console.Pane { return newNodes(e) }

func newNodes(e *console.Env) *nodes {
	p := &nodes{e: e, sections: factSections()}
	differs := table.Column[nodeRow]{
		Title: "differs", About: "in how many rows the node is marked", Descending: true,
		Cell:    func(n *nodeRow) (string, draw.Style) { return strconv.Itoa(p.outliers.nodes[n.ID]), "" },
		Compare: func(a, b *nodeRow) int { return cmp.Compare(p.outliers.nodes[a.ID], p.outliers.nodes[b.ID]) },
	}
	columns := slices.Concat(nodeColumns(e)[:2], []table.Column[nodeRow]{differs})
	columns[0].Compare = membersFirst
	p.Of, p.List = "nodes", &table.Table[nodeRow]{
		Columns: columns,
		Keep:    3,
		Prefs:   e.PrefsFor("nodes"),
		Sort:    "node",
		Ordered: true,
		Key:     func(n *nodeRow) table.RowKey { return table.RowKey{Node: n.ID} },
		Tie:     nodeOrder,
		Text:    func(n *nodeRow) string { return n.Name + " " + n.Address + " " + n.cond.Word },
	}
	p.matrix = newNodeMatrix(p)
	return p
}

// membersFirst orders nodes by name, with sources and replicas after the members, so that peers stand together.
func membersFirst(a, b *nodeRow) int {
	rank := func(n *nodeRow) int {
		if outsideGroup(n) {
			return 1
		}
		return 0
	}
	return cmp.Or(cmp.Compare(rank(a), rank(b)), nodeOrder(a, b))
}

// outsideGroup reports whether a node is a plain server, or known only as a source or replica.
func outsideGroup(n *nodeRow) bool {
	if n.Sample == nil {
		return n.Origin || n.RegisteredOnly()
	}
	return n.WithoutGalera()
}

func (p *nodes) Demand() model.Subject {
	const always = model.SubjectVariables | model.SubjectMembers | model.SubjectUsage | model.SubjectCausalRead |
		model.SubjectTransactions
	if p.showsDetails() {
		return always | model.SubjectDigests
	}
	return always
}

func (p *nodes) Refresh() {
	rows := nodeRows(p.e)
	p.outliers.update(p.e, p.sections, rows)
	p.List.Set(rows)
	p.ensureSelection()
	p.matrix.refresh()
}

// ensureSelection keeps a node selected, initially that of the worst finding.
func (p *nodes) ensureSelection() {
	if f := p.e.Snap.Findings; !p.List.Selected && len(f) > 0 {
		for _, id := range append([]string{f[0].About}, f[0].Nodes...) {
			if p.List.Find(table.RowKey{Node: id}) {
				return
			}
		}
	}
	if p.List.Current() == nil {
		p.List.Pick(max(0, min(p.List.At, len(p.List.Rows)-1)))
	}
}

// showsDetails reports whether one node fills the pane. A lone server has nothing to be compared with.
func (p *nodes) showsDetails() bool { return p.inDetail || len(p.List.All) == 1 }

// Choose opens the details of a node.
func (p *nodes) Choose(id string) {
	if p.Filtered() != nil {
		p.SetFilter(nil)
	}
	p.List.Find(table.RowKey{Node: id})
	p.inDetail, p.visiting, p.scroll.Top = true, true, 0
}

// SetFilter filters the nodes or, if none of them matches, the rows.
func (p *nodes) SetFilter(f *table.Filter) (shown, all int) {
	selected := p.PickedNode()
	p.matrix.filter(nil)
	if shown, all = p.Listing.SetFilter(f); shown == 0 {
		if rows, of := p.matrix.filter(f); rows > 0 {
			p.Listing.SetFilter(nil)
			shown, all, p.inDetail = rows, of, false
		} else {
			p.matrix.filter(nil)
		}
	}
	p.List.Find(table.RowKey{Node: selected})
	p.ensureSelection()
	return shown, all
}

func (p *nodes) Filtered() *table.Filter { return cmp.Or(p.List.Filter, p.matrix.rows.Filter) }

func (p *nodes) Back() bool {
	if !p.inDetail {
		return p.matrix.leave()
	}
	p.inDetail = false
	return !p.visiting
}

func (p *nodes) Keys() []console.Action {
	sideBySide := func() string {
		if p.showsDetails() {
			return "only while the nodes are side by side"
		}
		return p.WhyNoRow()
	}
	open := func(*console.Console) { p.inDetail, p.visiting, p.scroll.Top = true, false, 0 }
	keys := []console.Action{
		console.Do("details of the node", open, "enter").Unless(sideBySide),
		console.Do("next node", func(*console.Console) { p.List.Move(1) }, "right", "l"),
		console.Do("previous node", func(*console.Console) { p.List.Move(-1) }, "left", "h"),
		console.Do("next node that differs or does not answer", p.nextOutlier, "d"),
		console.Do("fold or unfold the section", func(*console.Console) { p.matrix.fold() }, "space").Unless(sideBySide),
		console.Do("one row down", func(*console.Console) { p.moveDown(1) }, "down", "j"),
		console.Do("one row up", func(*console.Console) { p.moveDown(-1) }, "up", "k"),
		console.Do("one page down", func(*console.Console) { p.Page(1) }, "pgdown", "ctrl+f", "ctrl+d"),
		console.Do("one page up", func(*console.Console) { p.Page(-1) }, "pgup", "ctrl+b", "ctrl+u"),
		console.Do("first node; in the details, the top", func(*console.Console) { p.End(false) }, "home", "g"),
		console.Do("last node; in the details, the end", func(*console.Console) { p.End(true) }, "end", "G"),
	}
	keys[1] = keys[1].InFooter("next node")
	if !p.showsDetails() {
		keys[0], keys[3], keys[4] = keys[0].InFooter("details"), keys[3].InFooterIfRoom("next that differs"), keys[4].InFooter("fold")
	}
	return slices.Concat(keys, p.viewKeys())
}

// standsOut reports whether a node is worth a look.
func (p *nodes) standsOut(n *nodeRow) bool {
	return p.outliers.nodes[n.ID] > 0 || n.cond.Level >= model.LevelWarning
}

func (p *nodes) nextOutlier(s *console.Console) {
	for i := range p.List.Rows {
		if at := (p.List.At + 1 + i) % len(p.List.Rows); p.standsOut(p.List.Rows[at]) {
			p.List.Pick(at)
			return
		}
	}
	s.Notify("no node differs")
}

// differingLabels lists the facts in which a node is marked.
func (p *nodes) differingLabels(n *nodeRow) string {
	var labels []string
	for _, s := range p.sections {
		for i := range s.facts {
			if p.outliers.marked(&s.facts[i], n.ID) {
				labels = append(labels, s.facts[i].label)
			}
		}
	}
	return strings.Join(labels, ", ")
}

// Move goes to another match of the filter.
func (p *nodes) Move(by int) {
	if p.List.Filter != nil {
		p.List.Move(by)
		return
	}
	p.moveDown(by)
}

func (p *nodes) moveDown(by int) {
	if p.showsDetails() {
		p.scroll.Top = max(0, min(p.scroll.Top+by, p.scroll.Lines-p.scroll.Height))
		return
	}
	p.matrix.move(by)
}

func (p *nodes) Page(by int) {
	if p.showsDetails() {
		p.moveDown(by * max(1, p.scroll.Height-2))
		return
	}
	p.matrix.page(by)
}

func (p *nodes) End(last bool) {
	switch {
	case !p.showsDetails():
		p.Listing.End(last)
	case last:
		p.moveDown(p.scroll.Lines)
	default:
		p.scroll.Top = 0
	}
}

func (p *nodes) Click(x, y int) (order string) {
	if !p.showsDetails() {
		p.matrix.click(x, y)
	}
	return ""
}

func (p *nodes) View(width, height int) []string {
	switch n := p.List.Current(); {
	case n == nil:
		return p.e.Fit([]string{p.e.Line(width).To(1).Put(p.e.St.Dim, "no node and no row matches").String()}, width, height)
	case p.showsDetails():
		return p.detailView(n, width, height)
	}
	return p.e.Fit(p.matrix.view(width, height), width, height)
}

// Describe explains the marks.
func (p *nodes) Describe() [][2]string {
	return [][2]string{
		{differsMark(p.e), "differs from most of its peers; a number, if it is three times theirs or a third, and more than noise"},
		{"peers", "the members of one cluster, or the replicas; a node that does not answer is dimmed and not compared"},
		{"/", "filters the nodes or, if none matches, the rows"},
	}
}

func (p *nodes) Columns() (of string, list console.ColumnList) { return p.Of, copiedNodes{p.List, p} }

// copiedNodes is the list of nodes with every fact in its cells.
type copiedNodes struct {
	*table.Table[nodeRow]
	pane *nodes
}

// Cells returns the selected node as one row, or all nodes as they stand on the screen: a column each.
func (c copiedNodes) Cells(all bool) [][]string {
	if all {
		return c.pane.matrix.cells(c.Rows)
	}
	n := c.Current()
	if n == nil {
		return nil
	}
	out := make([][]string, 2)
	for _, row := range c.pane.matrix.cells([]*nodeRow{n}) {
		out[0], out[1] = append(out[0], row[0]), append(out[1], row[1])
	}
	return out
}

func (p *nodes) PickedNode() string {
	if n := p.List.Current(); n != nil {
		return n.ID
	}
	return ""
}
