package panes

import (
	"fmt"
	"slices"

	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/ui/console"
	"github.com/galeratop/galeratop/ui/dialogs"
	"github.com/galeratop/galeratop/ui/draw"
	"github.com/galeratop/galeratop/ui/table"
)

// nodes is the second pane: the node list and the details of the selected node.
type nodes struct {
	console.Listing[nodeRow]
	e      *console.Env
	scroll int
	// pageSize and maxScroll describe the details as last drawn.
	pageSize, maxScroll int
	inDetail            bool
}

var (
	_ console.Pane       = (*nodes)(nil)
	_ console.Mover      = (*nodes)(nil)
	_ console.Describer  = (*nodes)(nil)
	_ console.NodeShower = (*nodes)(nil)
	_ dialogs.NodePicker = (*nodes)(nil)
)

// NewNodes returns the Nodes pane.
func NewNodes(e *console.Env) console.Pane {
	all := nodeColumns(e)
	return &nodes{e: e, Listing: console.Listing[nodeRow]{Of: "nodes", List: &table.Table[nodeRow]{
		Columns: all[:2],
		Prefs:   e.PrefsFor("nodes"),
		Sort:    "node",
		Key:     func(n *nodeRow) table.RowKey { return table.RowKey{Node: n.ID} },
		Tie:     nodeOrder,
		Text:    func(n *nodeRow) string { return n.Name + " " + n.Address + " " + n.cond.Word },
	}}}
}

func (p *nodes) Demand() model.Subject {
	return model.SubjectTransactions | model.SubjectDigests | model.SubjectVariables | model.SubjectMembers
}

func (p *nodes) Refresh() {
	p.List.Set(nodeRows(p.e))
	p.ensureSelection()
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

// Choose selects a node.
func (p *nodes) Choose(id string) {
	if p.List.Filter != nil {
		p.SetFilter(nil)
	}
	p.List.Find(table.RowKey{Node: id})
	p.scroll = 0
}

func (p *nodes) SetFilter(f *table.Filter) (shown, all int) {
	shown, all = p.Listing.SetFilter(f)
	p.ensureSelection()
	return shown, all
}

func (p *nodes) Back() bool {
	if p.inDetail {
		p.inDetail = false
		return true
	}
	return false
}

func (p *nodes) Keys() []console.Action {
	return slices.Concat([]console.Action{
		console.Do("focus the details to scroll them", func(*console.Console) { p.inDetail = true }, "right", "l", "enter").InFooter("details").Unless(func() string {
			if p.inDetail {
				return "already there"
			}
			return ""
		}),
		console.Do("back to the list of nodes", func(*console.Console) { p.inDetail = false }, "left", "h").Unless(func() string {
			if !p.inDetail {
				return "already there"
			}
			return ""
		}),
	}, console.Moves(p))
}

func (p *nodes) Move(by int) {
	if p.inDetail {
		p.scrollTo(p.scroll + by)
		return
	}
	if p.List.Move(by) {
		p.scroll = 0
	}
}

// Page always scrolls the details: the list usually has room for all nodes of a
// cluster.
func (p *nodes) Page(by int) {
	p.scrollTo(p.scroll + by*max(1, p.pageSize-1))
}

func (p *nodes) End(last bool) {
	switch {
	case p.inDetail && last:
		p.scrollTo(p.maxScroll)
	case p.inDetail:
		p.scrollTo(0)
	default:
		p.Listing.End(last)
		p.scroll = 0
	}
}

func (p *nodes) scrollTo(line int) { p.scroll = max(0, min(line, p.maxScroll)) }

// View draws the list at the left and the details beside it; on a narrow screen
// the list is above, in one line.
func (p *nodes) View(width, height int) []string {
	listWidth := 30
	switch {
	case width < 60:
		return p.List.Append(p.narrow(width, height), p.e.Kit, 0, 0) // no row can be clicked
	case width < 110:
		listWidth = 22
	}
	list := p.List.Append(nil, p.e.Kit, listWidth, height)
	detail := p.detail(width-listWidth-3, height)
	lines := make([]string, height)
	for i := range lines {
		lines[i] = list[i] + " " + string(p.divider()) + p.e.G.Box[5] + resetFor(p.divider()) + " " + detail[i]
	}
	return lines
}

// divider returns the style of the divider, highlighted while the details have focus.
func (p *nodes) divider() draw.Style {
	if p.inDetail {
		return p.e.St.Accent
	}
	return p.e.St.Border
}

// resetFor returns the escape sequence that ends st.
func resetFor(st draw.Style) string {
	if st == "" {
		return ""
	}
	return draw.Reset
}

func (p *nodes) narrow(width, height int) []string {
	n := p.List.Current()
	if n == nil || height < 2 {
		return p.e.Fit(nil, width, height)
	}
	l := p.e.Line(width)
	l.Put(p.e.St.Dim, fmt.Sprintf("%d/%d ", p.List.At+1, len(p.List.Rows)))
	l.Put(p.e.St.Accent, n.Name).Put("", " ").Put(n.cond.St, n.cond.String())
	return append([]string{l.String()}, p.detail(width, height-1)...)
}

// detail renders the visible part of the selected node's details.
func (p *nodes) detail(width, height int) []string {
	n := p.List.Current()
	if n == nil {
		l := p.e.Line(width).Put(p.e.St.Dim, "no node matches")
		return p.e.Fit([]string{l.String()}, width, height)
	}
	all := p.e.Arrange(nodeSections(p.e, n), width, height)
	p.pageSize, p.maxScroll = height, max(0, len(all)-height)
	p.scroll = min(p.scroll, p.maxScroll)
	visible := all[p.scroll:min(len(all), p.scroll+height)]
	if p.scroll < p.maxScroll && height > 1 {
		l := p.e.Line(width)
		more := fmt.Sprintf("%s %d more lines, PgDn", p.e.G.More, len(all)-p.scroll-height+1)
		visible = append(append([]string{}, visible[:height-1]...), l.Put(p.e.St.Notice, more).String())
	}
	return p.e.Fit(visible, width, height)
}

func (p *nodes) PickedNode() string {
	if n := p.List.Current(); n != nil {
		return n.ID
	}
	return ""
}
