package panes

import (
	"cmp"

	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/model/metrics"
	"github.com/galeratop/galeratop/model/threads"
	"github.com/galeratop/galeratop/ui/console"
	"github.com/galeratop/galeratop/ui/draw"
	"github.com/galeratop/galeratop/ui/table"
)

// flowRow is a node and its part in flow control.
type flowRow struct {
	nodeRow
	flow model.FlowNode
}

// flowRows derives the rows of a snapshot. A node without a flow control analysis
// shows its own figures.
func flowRows(e *console.Env) []flowRow {
	nodes := nodeRows(e)
	rows := make([]flowRow, len(nodes))
	for i := range nodes {
		rows[i] = flowRow{nodeRow: nodes[i], flow: flowOf(e, nodes[i].Node)}
	}
	return rows
}

func flowOf(e *console.Env, n *model.Node) model.FlowNode {
	if f := e.Snap.Flow; f != nil {
		for i := range f.Nodes {
			if f.Nodes[i].ID == n.ID {
				return f.Nodes[i]
			}
		}
	}
	s := n.Status()
	f := model.FlowNode{
		ID: n.ID, Paused: n.Rates.Paused, Queue: s.RecvQueue,
		Appliers: s.ApplierThreads, Parallel: s.CertDepsDist,
	}
	if n.Up() && s.Pausing() {
		f.Brake = model.BrakeAsks
	}
	if p := threads.Busiest(n); p != nil {
		f.Runs = p.ID
	}
	return f
}

func newFlowTable(e *console.Env) *table.Table[flowRow] {
	return tableOfNodes(e, "flow control", flowColumns(e), func(r *flowRow) *nodeRow { return &r.nodeRow })
}

// asFlowColumn adapts a node column to flow rows.
func asFlowColumn(c table.Column[nodeRow], priority int) table.Column[flowRow] {
	out := table.Column[flowRow]{
		Title: c.Title, About: c.About, Min: c.Min, Max: c.Max, Right: c.Right, Priority: priority, Descending: c.Descending,
		Cell: func(n *flowRow) (string, draw.Style) { return c.Cell(&n.nodeRow) },
	}
	if c.Draw != nil {
		out.Draw = func(l *draw.Line, n *flowRow, width int) { c.Draw(l, &n.nodeRow, width) }
	}
	if c.Compare != nil {
		out.Compare = func(a, b *flowRow) int { return c.Compare(&a.nodeRow, &b.nodeRow) }
	}
	return out
}

func realColumn(title, about string, width, priority int, cell func(*flowRow) (string, draw.Style), of func(*flowRow) model.Real) table.Column[flowRow] {
	return table.Column[flowRow]{
		Title: title, About: about, Min: width, Max: width, Right: true, Priority: priority, Descending: true,
		Cell: cell, Compare: console.ByReal(of),
	}
}

func flowColumns(e *console.Env) []table.Column[flowRow] {
	node := nodeColumns(e)
	queue := sparkColumn(e, "recent queue", "receive queue, newest at the right", 0, metrics.RecvQueue, 8)
	queue.Min, queue.Max = 16, 60
	return []table.Column[flowRow]{
		asFlowColumn(node[0], 0), asFlowColumn(node[1], 0), asFlowColumn(pausedColumn(e), 0), asFlowColumn(senderColumn(e), 0),
		realColumn("queue", "write-sets waiting to be applied", 6, 0, func(n *flowRow) (string, draw.Style) {
			warn, crit := 16.0, 100.0
			if n.flow.Limit.Known {
				warn, crit = n.flow.Limit.V/2, n.flow.Limit.V
			}
			return e.Number(draw.ShortCount(n.flow.Queue), console.Real64(n.flow.Queue), warn, crit)
		}, func(n *flowRow) model.Real { return console.Real64(n.flow.Queue) }),
		realColumn("limit", "queue length at which the node asks the cluster to pause", 6, 2, func(n *flowRow) (string, draw.Style) {
			return draw.Rate(n.flow.Limit), e.St.Dim
		}, func(n *flowRow) model.Real { return n.flow.Limit }),
		realColumn("grows/s", "growth of the queue in write-sets, negative while it shrinks", 7, 4, func(n *flowRow) (string, draw.Style) {
			text, st := growth(e, n.flow.Trend.Growth)
			return text, n.unlessShort(e, st)
		}, func(n *flowRow) model.Real { return n.flow.Trend.Growth }),
		realColumn("apply/s", "write-sets of other nodes that it applies", 7, 6, func(n *flowRow) (string, draw.Style) {
			return draw.Rate(n.applied()), e.St.Text
		}, func(n *flowRow) model.Real { return n.applied() }),
		realColumn("appliers", "threads that apply write-sets", 8, 8, func(n *flowRow) (string, draw.Style) {
			return draw.ShortCount(n.flow.Appliers), e.St.Text
		}, func(n *flowRow) model.Real { return console.Real64(n.flow.Appliers) }),
		realColumn("empty in", "time until the queue is empty at these rates", 8, 3, func(n *flowRow) (string, draw.Style) {
			text, st := emptyIn(e, n)
			return text, n.unlessShort(e, st)
		}, func(n *flowRow) model.Real { return n.flow.Trend.Empty }),
		asFlowColumn(queue, 5),
	}
}

// lags reports whether the queue is long enough to need an explanation.
func (n *flowRow) lags() bool {
	return n.Up() && n.flow.Reason != "" && float64(n.flow.Queue.V) >= n.flow.Limit.Or(16)
}

// applied returns the current rate of the node's seqno, without its own write-sets. The trend is averaged over several
// seconds and would contradict the write rates in other panes.
func (n *flowRow) applied() model.Real {
	return model.Real{V: max(n.Rates.Committed.V-n.Rates.Replicated.V, 0), Known: n.Rates.Committed.Known}
}

// unlessShort dims the trend of a queue below half its limit. A healthy node often has a write-set or two.
func (n *flowRow) unlessShort(e *console.Env, st draw.Style) draw.Style {
	if n.flow.Queue.Known && float64(n.flow.Queue.V) < n.flow.Limit.V/2 {
		return e.St.Dim
	}
	return st
}

func growth(e *console.Env, v model.Real) (string, draw.Style) {
	switch {
	case !v.Known:
		return draw.Unknown, e.St.Dim
	case v.V >= 0.05:
		return "+" + draw.Short(v.V), e.St.Warn
	case v.V <= -0.05:
		return draw.Short(v.V), e.St.Ok
	}
	return "0", e.St.Dim
}

func emptyIn(e *console.Env, n *flowRow) (string, draw.Style) {
	t := n.flow.Trend
	switch {
	case n.flow.Queue.Known && n.flow.Queue.V == 0:
		return "empty", e.St.Dim
	case t.Empty.Known && t.Empty.V < maxDrainTime.Seconds():
		return draw.Duration(draw.Seconds(t.Empty.V)), cmp.Or(e.DurationStyle(draw.Seconds(t.Empty.V)), e.St.Text)
	case t.Hovers:
		return "steady", e.St.Warn
	case t.Growth.Known:
		return "never", e.St.Crit
	}
	return draw.Unknown, e.St.Dim
}
