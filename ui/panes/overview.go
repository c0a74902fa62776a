package panes

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/ui/console"
	"github.com/galeratop/galeratop/ui/dialogs"
	"github.com/galeratop/galeratop/ui/draw"
	"github.com/galeratop/galeratop/ui/statements"
	"github.com/galeratop/galeratop/ui/table"
)

// Overview is the first pane: cluster topology, flow control and long-running statements.
type Overview struct {
	e       *console.Env
	nodes   *table.Table[nodeRow]
	queries *table.Table[statements.BusyRow]
	busy    statements.Busy
	loads   loads
	rows    int       // rows reserved for queries
	since   time.Time // when they were last needed
	many    bool      // the node count has exceeded manyNodes
}

var (
	_ console.Pane           = (*Overview)(nil)
	_ console.Mover          = (*Overview)(nil)
	_ console.Describer      = (*Overview)(nil)
	_ console.ThreadFilterer = (*Overview)(nil)
	_ dialogs.NodePicker     = (*Overview)(nil)
	_ dialogs.ThreadSelector = (*Overview)(nil)
	_ dialogs.ThreadMatcher  = (*Overview)(nil)
	_ dialogs.KillSuggester  = (*Overview)(nil)
)

const manyNodes = 16

// NewOverview returns the Overview pane.
func NewOverview(e *console.Env) *Overview {
	o := &Overview{e: e, nodes: newNodeTable(e), queries: statements.NewBusyTable(e)}
	// Other rows are only counted, unless selected or filtered for.
	o.queries.Hide = func(b *statements.BusyRow) bool {
		return !b.Notable() && o.queries.Filter == nil && !o.queries.IsSelected(b)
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
	o.loads.sample(o.e, o.busy.Rows)
	o.queries.Set(appendIdleHolders(o.e.Snap, o.busy.Rows))
}

// Keys returns the pane's key bindings.
func (o *Overview) Keys() []console.Action {
	return slices.Concat([]console.Action{
		console.Do("open the row; with none selected, explain the verdict", o.open, "enter").InFooter("open").Unless(func() string {
			if o.nodes.Current() == nil && o.queries.Current() == nil && len(o.e.Snap.Findings) == 0 {
				return "no row selected"
			}
			return ""
		}),
	}, console.Moves(o))
}

// open opens the selected row, or explains the headline if there is none.
func (o *Overview) open(s *console.Console) {
	if n := o.nodes.Current(); n != nil {
		s.OpenNode(n.ID)
	} else if q := o.queries.Current(); q != nil {
		statements.OpenBusy(s, q)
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
	o.queries.Arrange()
	return len(o.queries.Rows), len(o.queries.All)
}

// Filtered returns the active filter, or nil.
func (o *Overview) Filtered() *table.Filter { return o.queries.Filter }

// Back clears the selection.
func (o *Overview) Back() bool {
	nodes, queries := o.nodes.Leave(), o.queries.Leave()
	return nodes || queries
}

// Move moves the cursor across both tables.
func (o *Overview) Move(by int) {
	switch {
	case o.queries.Selected:
		if !o.queries.Move(by) && by < 0 && len(o.nodes.Rows) > 0 {
			o.queries.Unselect()
			o.nodes.Pick(len(o.nodes.Rows) - 1)
		}
	case o.nodes.Selected:
		if !o.nodes.Move(by) && by > 0 && len(o.queries.Rows) > 0 {
			o.nodes.Unselect()
			o.queries.Pick(0)
		}
	case !o.nodes.Move(by):
		o.nodes.Pick(0)
	}
}

// Click selects a row or sorts by a column in either table.
func (o *Overview) Click(x, y int) (order string) {
	node, ofNodes := o.nodes.Click(x, y)
	query, ofQueries := o.queries.Click(x, y)
	switch {
	case node:
		o.queries.Unselect()
	case query:
		o.nodes.Unselect()
	}
	return ofNodes + ofQueries
}

// Page moves the cursor by a screen.
func (o *Overview) Page(by int) {
	height := o.nodes.Height
	if o.queries.Selected {
		height = o.queries.Height
	}
	o.Move(by * max(1, height-1))
}

// End moves the cursor to the first or the last row.
func (o *Overview) End(last bool) {
	switch {
	case last && len(o.queries.Rows) > 0:
		o.nodes.Unselect()
		o.queries.Pick(len(o.queries.Rows) - 1)
	case last:
		o.nodes.Pick(len(o.nodes.Rows) - 1)
	default:
		o.queries.Unselect()
		o.nodes.Pick(0)
	}
}

// queryLines is the minimum height of the query section: its headings and three rows.
const queryLines = 5

// View renders charts, nodes, long-running statements, top load and recent events. If the cluster is not intact, the
// topology takes the place of the charts.
func (o *Overview) View(width, height int) []string {
	var lines []string
	if whole := o.intact(); whole && height >= 18 {
		lines = chartLines(o.e, width, min(max(height/7, 3), 7))
	} else if !whole && slices.ContainsFunc(o.e.Snap.Nodes, (*model.Node).Up) { // with no node up, the table says it all
		lines = topology(o.e, width, min(1+height/16, 5))
	}
	if height >= 40 && !o.intact() { // there is room for both
		lines = append(lines, chartLines(o.e, width, 4)...)
	}
	left := height - len(lines)
	// Up to 16 nodes are all shown as long as some queries still fit.
	most := max(4, left*3/5, min(left-queryLines, 17))
	nodes := min(len(o.nodes.Rows)+1, most)
	if left-nodes > 2*queryLines || nodes <= len(o.nodes.Rows) {
		o.nodes.Height = nodes - 1
		lines = append(lines, o.nodeRule(width))
	}
	lines = o.nodes.Append(lines, o.e.Kit, width, nodes)
	lines = append(lines, o.queryRule(width))
	queries := height - len(lines)
	if rest := queries - o.reservedRows() - 1; rest >= minBottomHeight {
		queries -= rest
	}
	if o.reservedRows() > 0 && len(o.queries.Rows) > 0 {
		lines = o.queries.Append(lines, o.e.Kit, width, queries)
	} else if o.reservedRows() > 0 { // keep the space reserved for a while
		lines = append(lines, o.e.Fit(nil, width, queries)...)
	}
	lines = append(lines, o.bottomLines(width, height-len(lines))...)
	return o.e.Fit(lines, width, height)
}

// reservedRows returns the number of rows for queries. It grows at once but shrinks only after a delay, and never while
// a query is selected, so the sections below rarely move.
func (o *Overview) reservedRows() int {
	const late = 15 * time.Second
	now := o.e.Snap.At
	if n := len(o.queries.Rows); n >= o.rows || !o.queries.Selected && now.Sub(o.since).Abs() > late {
		o.rows, o.since = n, now
	}
	return o.rows
}

// intact reports whether all servers are in one Primary Component and the topology would add nothing.
func (o *Overview) intact() bool {
	s := o.e.Snap
	if s.PlainOnly() {
		return len(s.Nodes) == 1
	}
	return len(s.Components) == 1 && s.Components[0].Primary && len(s.Components[0].Nodes) == len(s.Nodes) && len(s.Transfers) == 0 &&
		s.Components[0].Arbitrators == 0 && len(linkLines(o.e, 200, 1)) == 0 && len(o.e.Outside()) == 0
}

// nodeRule renders the heading of the node table: group state, who pauses the group, and scroll position.
func (o *Overview) nodeRule(width int) string {
	var brakes []string
	for _, n := range o.e.Snap.Nodes {
		if n.Pauses() {
			brakes = append(brakes, n.Name)
		}
	}
	note, st := o.nodes.Window(), o.e.St.Dim
	if len(brakes) > 0 {
		if note != "" {
			note += ", "
		}
		note, st = note+o.e.G.Sends+" writers paused by "+strings.Join(brakes, ", "), o.e.St.Crit
	}
	var detail []string
	if o.intact() && !o.e.Snap.PlainOnly() {
		detail = append(detail, o.e.BoxTitle(&o.e.Snap.Components[0], 0))
	}
	if v := o.conflicts(); v.V >= 1 {
		detail = append(detail, "conflicts "+draw.Rate(v)+"/s")
	}
	return o.e.Rule(width, "Nodes", strings.Join(detail, " "+o.e.G.Dot+" "), note, st)
}

// conflicts returns the cluster's certification failures and brute-force aborts per second.
func (o *Overview) conflicts() (sum model.Real) {
	for _, n := range o.e.Snap.Nodes {
		if n.Up() {
			addKnown(&sum, n.Rates.CertFailures)
			addKnown(&sum, n.Rates.BFAborts)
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
	title := fmt.Sprintf("Running for 1s or longer: %d", len(o.queries.Rows))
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
	b, short := &o.busy, len(o.queries.All)-len(o.queries.Rows)
	var parts []string
	add := func(n int, what string) {
		if n > 0 {
			parts = append(parts, fmt.Sprintf("%d %s", n, what))
		}
	}
	add(b.Unread, "more not read")
	if o.queries.Filter == nil {
		add(b.Folded, "behind them")
		add(b.Held, "held by flow control")
		add(b.Certifying, "more certifying")
		short -= b.Folded + b.Held + b.Certifying
	}
	add(short, "shorter")
	add(b.Idle+b.System, "idle or system")
	return strings.Join(parts, ", ")
}

// Describe explains the columns of both lists.
func (o *Overview) Describe() [][2]string {
	return append(o.nodes.Describe(), o.queries.Describe()...)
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
