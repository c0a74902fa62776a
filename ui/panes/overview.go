package panes

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/model/metrics"
	"github.com/galeratop/galeratop/model/threads"
	"github.com/galeratop/galeratop/ui/console"
	"github.com/galeratop/galeratop/ui/dialogs"
	"github.com/galeratop/galeratop/ui/draw"
	"github.com/galeratop/galeratop/ui/statements"
	"github.com/galeratop/galeratop/ui/table"
)

// Overview is the first pane: topology, charts, nodes and running statements.
type Overview struct {
	e       *console.Env
	nodes   *table.Table[nodeRow]
	queries *table.Table[statements.BusyRow]
	groups  *table.Table[load]
	busy    statements.Busy
	copies  *dialogs.Folder[statements.BusyRow]
	loads   loads
	rough   bool // the counts of the groups are estimates
	spare   spare

	longRoom, shortRoom reserve
	steadyRows          int  // what each list keeps on a tall screen; 0 on others
	many                bool // the node count has exceeded manyNodes
}

var (
	_ console.Pane           = (*Overview)(nil)
	_ console.Mover          = (*Overview)(nil)
	_ console.Describer      = (*Overview)(nil)
	_ console.ThreadFilterer = (*Overview)(nil)
	_ dialogs.NodePicker     = (*Overview)(nil)
	_ dialogs.ThreadSelector = (*Overview)(nil)
	_ dialogs.ThreadMatcher  = (*Overview)(nil)
)

const manyNodes = 16

// NewOverview returns the Overview pane.
func NewOverview(e *console.Env) *Overview {
	o := &Overview{e: e, spare: spare{e: e}, nodes: newNodeTable(e), queries: statements.NewBusyTable(e)}
	o.groups = newShortTable(e, func() bool { return o.rough })
	o.groups.Hide = func(*load) bool { return o.queries.Filter != nil } // a filter lists threads one by one
	thread := func(b *statements.BusyRow) *threads.Thread { return &b.Thread }
	o.copies = dialogs.AttachFolder(e, o.queries, thread, statements.DigestText)
	// Other rows are only counted, unless selected or filtered for.
	o.queries.Hide = func(b *statements.BusyRow) bool {
		return o.copies.Hides(b) || (!o.lists(b) && !o.queries.IsSelected(b))
	}
	return o
}

// Demand returns the data to poll while this is shown.
func (o *Overview) Demand() model.Subject { return model.SubjectMembers }

// Refresh rebuilds the rows from the current snapshot.
func (o *Overview) Refresh() {
	// In a small cluster nodes keep their places, so the user does not act on the wrong one. If not all fit, the worst
	// come first.
	if len(o.e.Snap.Nodes) > manyNodes && !o.many {
		o.many, o.nodes.Sort = true, "state"
	}
	o.nodes.Set(nodeRows(o.e))
	o.busy = statements.NewBusy(o.e.Snap)
	selected := ""
	if g := o.groups.Current(); g != nil {
		selected = g.form
	}
	groups := o.loads.at(o.e, o.busy.Rows, selected)
	o.rough = groups.rough
	o.groups.Set(groups.rows())
	rows := appendIdleHolders(o.e.Snap, o.busy.Rows)
	o.foldCopies(rows)
	o.queries.Set(rows)
}

// Keys returns the pane's key bindings.
func (o *Overview) Keys() []console.Action {
	return slices.Concat([]console.Action{
		console.Do("open the row; with none selected, explain the verdict", o.open, "enter").InFooter("open").Unless(func() string {
			if o.nodes.Current() == nil && o.queries.Current() == nil && o.groups.Current() == nil && len(o.e.Snap.Findings) == 0 {
				return "no row selected"
			}
			return ""
		}),
	}, console.Moves(o))
}

// open opens the selected row, or explains the headline if there is none.
func (o *Overview) open(s *console.Console) {
	if o.copies.Unfold() {
		return
	}
	if n := o.nodes.Current(); n != nil {
		s.OpenNode(n.ID)
	} else if q := o.queries.Current(); q != nil {
		statements.OpenBusy(s, q)
	} else if g := o.groups.Current(); g != nil {
		statements.OpenDigest(s, g.form)
	} else {
		s.Explain()
	}
}

// Columns returns the node table if the cursor is in it, and otherwise the query table.
func (o *Overview) Columns() (of string, list console.ColumnList) {
	if o.nodes.Selected {
		return "nodes", o.nodes
	}
	return "running statements", o.queries
}

// SetFilter filters the queries.
func (o *Overview) SetFilter(f *table.Filter) (shown, all int) {
	o.queries.Filter = f
	o.foldCopies(o.queries.All)
	o.queries.Arrange()
	o.groups.Arrange()
	return len(o.queries.Rows), len(o.queries.All)
}

// Filtered returns the active filter, or nil.
func (o *Overview) Filtered() *table.Filter { return o.queries.Filter }

// part is one of the Overview's tables, as the cursor sees it.
type part struct {
	partCursor
	selected bool
}

type partCursor interface {
	Move(by int) bool
	Pick(i int)
	Unselect()
	Extent() (rows, height int)
	Click(x, y int) (row bool, order string)
}

// parts returns the tables that have rows or the cursor, from top to bottom, and the index of the one with the cursor or -1.
func (o *Overview) parts() (parts []part, at int) {
	parts = []part{{o.nodes, o.nodes.Selected}, {o.queries, o.queries.Selected}, {o.groups, o.groups.Selected}}
	parts = slices.DeleteFunc(parts, func(p part) bool { rows, _ := p.Extent(); return rows == 0 && !p.selected })
	return parts, slices.IndexFunc(parts, func(p part) bool { return p.selected })
}

// enter moves the cursor to the first or the last row of a table.
func (o *Overview) enter(p part, last bool) {
	o.Back()
	if rows, _ := p.Extent(); last {
		p.Pick(rows - 1)
	} else {
		p.Pick(0)
	}
}

// Back clears the selection, and folds what was unfolded.
func (o *Overview) Back() bool {
	nodes, queries, groups := o.nodes.Leave(), o.queries.Leave(), o.groups.Leave()
	o.copies.Refold()
	o.foldCopies(o.queries.All)
	o.queries.Arrange()
	return nodes || queries || groups
}

// Move moves the cursor across all tables.
func (o *Overview) Move(by int) {
	switch parts, at := o.parts(); {
	case at < 0:
		o.End(false)
	case parts[at].Move(by):
	case by < 0 && at > 0:
		o.enter(parts[at-1], true)
	case by > 0 && at < len(parts)-1:
		o.enter(parts[at+1], false)
	}
}

// Click selects a row or sorts by a column in any table.
func (o *Overview) Click(x, y int) (order string) {
	all := []partCursor{o.nodes, o.queries, o.groups}
	for _, p := range all {
		row, sorted := p.Click(x, y)
		order = cmp.Or(order, sorted)
		for _, other := range all {
			if row && other != p {
				other.Unselect()
			}
		}
	}
	return order
}

// Page moves the cursor by a screen.
func (o *Overview) Page(by int) {
	height := o.nodes.Height
	if parts, at := o.parts(); at >= 0 {
		_, height = parts[at].Extent()
	}
	o.Move(by * max(1, height-1))
}

// End moves the cursor to the first or the last row. From above the groups, that is the last one that can be acted on.
func (o *Overview) End(last bool) {
	parts, _ := o.parts()
	if len(parts) > 1 && len(o.groups.Rows) > 0 && !o.groups.Selected {
		parts = parts[:len(parts)-1]
	}
	switch {
	case len(parts) == 0:
	case last:
		o.enter(parts[len(parts)-1], true)
	default:
		o.enter(parts[0], false)
	}
}

// nodeRule renders the heading of the node table: conflicts, who pauses the group, and scroll position.
func (o *Overview) nodeRule(width int) string {
	brakes := model.Names(model.NodesWhere(o.e.Snap.Nodes, (*model.Node).Pauses))
	note, st := o.nodes.Window(), o.e.St.Dim
	if len(brakes) > 0 {
		if note != "" {
			note += ", "
		}
		note, st = note+o.e.G.Sends+" writers paused by "+strings.Join(brakes, ", "), o.e.St.Crit
	}
	detail := ""
	if v := o.conflicts(); v.V >= 1 {
		detail = "conflicts " + draw.Rate(v) + "/s"
	}
	return o.e.Rule(width, "Nodes", detail, note, st)
}

// conflicts returns the transactions that the cluster loses to conflicts per second.
func (o *Overview) conflicts() (sum model.Real) {
	for _, n := range o.e.Snap.Nodes {
		if n.Up() {
			addKnown(&sum, metrics.Conflicts.Of(n))
		}
	}
	return sum
}

func addKnown(sum *model.Real, v model.Real) {
	if v.Known {
		sum.V, sum.Known = sum.V+v.V, true
	}
}

func (o *Overview) queryRule(width int) string {
	long := 0
	for i := range o.queries.All {
		if b := &o.queries.All[i]; b.Active() && b.Time >= time.Second {
			long++
		}
	}
	title := fmt.Sprintf("Running for 1s or longer: %d", long)
	if o.e.Snap.AllUnreachable() {
		title = "Running: unknown"
	}
	if f := o.queries.Filter; f != nil {
		title = fmt.Sprintf("Running: %d of %d match /%s/", len(o.queries.Rows), len(o.queries.All), o.e.FilterText(f))
	}
	note, st := "", o.e.St.Dim
	if len(o.busy.Own) > 0 {
		note, st = "only own threads on "+strings.Join(o.busy.Own, ", "), o.e.St.Warn
		if o.busy.Grant != "" {
			note += ": needs " + o.busy.Grant
		}
	}
	if len(o.busy.Failed) > 0 {
		note, st = "no list from "+o.e.RedactError(strings.Join(o.busy.Failed, ", ")), o.e.St.Warn
	}
	return o.e.Rule(width, title, o.hidden(), note, st)
}

// hidden counts the threads that the list leaves out.
func (o *Overview) hidden() string {
	b, short := &o.busy, 0
	for i := range o.queries.All {
		if o.queries.All[i].Short() && o.queries.Filter == nil {
			short++
		}
	}
	var parts []string
	add := func(n int, what string) {
		if n > 0 {
			parts = append(parts, fmt.Sprintf("%d %s", n, what))
		}
	}
	if o.queries.Filter == nil {
		add(b.Folded, "blocked")
		add(b.Held, "held by flow control")
		add(b.Certifying, "more certifying")
	}
	add(b.Unread, "more than the list can hold")
	add(short, "under 1s")
	add(b.Idle+b.System, "idle or system")
	return strings.Join(parts, ", ")
}

// Describe explains the columns of all lists.
func (o *Overview) Describe() [][2]string {
	return slices.Concat(o.nodes.Describe(), o.queries.Describe(), o.groups.Describe())
}

// PickedNode returns the selected node, or the node of the selected query.
func (o *Overview) PickedNode() string {
	if n := o.nodes.Current(); n != nil {
		return n.ID
	}
	if q := o.queries.Current(); q != nil {
		return q.Node.ID
	}
	return ""
}
