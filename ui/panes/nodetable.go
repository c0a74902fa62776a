package panes

import (
	"cmp"
	"slices"
	"strconv"
	"strings"

	"github.com/galeratop/galeratop/internal/humanize"
	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/model/galera"
	"github.com/galeratop/galeratop/model/judge"
	"github.com/galeratop/galeratop/model/metrics"
	"github.com/galeratop/galeratop/ui/console"
	"github.com/galeratop/galeratop/ui/draw"
	"github.com/galeratop/galeratop/ui/table"
	"github.com/galeratop/galeratop/ui/topology"
)

// nodeRow is a node and how it compares with the others.
type nodeRow struct {
	*model.Node
	cond console.Condition
	lag  model.Num // write-sets behind the most advanced node

	standing topology.Standing
}

// nodeRows builds the rows for a snapshot. Lag is measured against the highest seqno of any reachable node, or of the
// node's own component if several are Primary, since their seqnos are unrelated. Nodes are not polled at the same
// instant, so a lag of a few write-sets is noise.
func nodeRows(e *console.Env) []nodeRow {
	several := len(e.Snap.Components) > 1 && e.Snap.Components[1].Primary
	newest := make(map[string]int64) // by the first node of the component
	group := func(n *model.Node) string {
		if c := e.Snap.ComponentOf(n.ID); several && c != nil {
			return c.Nodes[0]
		}
		return ""
	}
	for _, n := range e.Snap.Nodes {
		if s := n.Status().LastCommitted; n.Up() && s.Known && !s.Undefined() {
			newest[group(n)] = max(newest[group(n)], s.V)
		}
	}
	rows := make([]nodeRow, len(e.Snap.Nodes))
	for i, n := range e.Snap.Nodes {
		rows[i] = nodeRow{Node: n, cond: e.Condition(n), standing: topology.StandingOf(e, n)}
		if s := n.Status().LastCommitted; s.Known && !s.Undefined() && n.Up() {
			rows[i].lag = model.N(newest[group(n)] - s.V)
		}
	}
	return rows
}

// nodeOrder compares names in natural order: node2 before node10.
func nodeOrder(a, b *nodeRow) int { return humanize.CompareNatural(a.Name, b.Name) }

// newNodeTable returns the Overview's node table.
func newNodeTable(e *console.Env) *table.Table[nodeRow] {
	return tableOfNodes(e, "overview", nodeColumns(e), func(n *nodeRow) *nodeRow { return n })
}

// tableOfNodes returns a table with a row for each node. The user's choice of columns is kept under name.
func tableOfNodes[T any](e *console.Env, name string, columns []table.Column[T], node func(*T) *nodeRow) *table.Table[T] {
	return &table.Table[T]{
		Columns: columns,
		Prefs:   e.PrefsFor(name),
		Sort:    "node",
		Key:     func(r *T) table.RowKey { return table.RowKey{Node: node(r).ID} },
		Tie:     func(a, b *T) int { return nodeOrder(node(a), node(b)) },
		Text:    func(r *T) string { return node(r).Name + " " + node(r).Address + " " + node(r).cond.Word },
		Keep:    2,
		Faded:   func(r *T) bool { return !node(r).Up() },
		Note: func(r *T) (string, draw.Style) {
			n := node(r)
			if n.Link == model.LinkStale && n.Sample != nil {
				return "", ""
			}
			return downNote(e, n.Node), e.St.Dim
		},
	}
}

// downNote summarises what is known about a node without a current sample.
func downNote(e *console.Env, n *model.Node) string {
	if n.Up() {
		return ""
	}
	if n.Failure != nil && n.Failure.Kind == model.FailNotAccepted {
		return "Enter asks whether it is yours " + e.G.Dot + " " + e.RedactError(n.Failure.Text)
	}
	parts := []string{strings.TrimPrefix(e.Absence(n), e.Condition(n).Word+" "), console.Restarts(n)}
	if slices.ContainsFunc(e.Snap.Transfers, func(t model.Transfer) bool { return t.JoinerID == n.ID }) {
		parts[0] = "takes no clients yet"
	}
	if s := n.Sample; s != nil {
		parts = append(parts, "last "+s.Status.State().String()+" at seqno "+draw.Seqno(s.Status.LastCommitted))
	}
	if judge.IsMember(n) {
		parts = append(parts, "the cluster still lists it")
	}
	if n.Failure != nil { // last, since it can be long
		parts = append(parts, e.RedactError(n.Failure.Text))
	}
	return strings.Join(slices.DeleteFunc(parts, func(p string) bool { return p == "" }), " "+e.G.Dot+" ")
}

// rateColumn returns a column for a rate, highlighted at or above warn.
func rateColumn(e *console.Env, title, about string, priority int, warn float64, of func(*nodeRow) model.Real) table.Column[nodeRow] {
	return table.Column[nodeRow]{
		Title: title, About: about, Min: max(5, len(title)), Max: max(5, len(title)), Right: true, Priority: priority,
		Cell:    func(n *nodeRow) (string, draw.Style) { v := of(n); return e.Number(draw.Rate(v), v, warn, 0) },
		Compare: console.ByReal(of), Descending: true,
	}
}

func countColumn(e *console.Env, title, about string, priority int, warn, crit float64, of func(*nodeRow) model.Num) table.Column[nodeRow] {
	return table.Column[nodeRow]{
		Title: title, About: about, Min: max(5, len(title)), Max: max(5, len(title)), Right: true, Priority: priority,
		Cell: func(n *nodeRow) (string, draw.Style) {
			v := of(n)
			return e.Number(draw.ShortCount(v), console.Real64(v), warn, crit)
		},
		Compare: console.ByReal(func(n *nodeRow) model.Real { return console.Real64(of(n)) }), Descending: true,
	}
}

// sparkColumn returns a sparkline column that covers the same period as the charts.
func sparkColumn(e *console.Env, title, about string, priority int, m metrics.Metric, least float64) table.Column[nodeRow] {
	return table.Column[nodeRow]{
		Title: title, About: about, Min: 12, Max: 20, Priority: priority,
		Draw: func(l *draw.Line, n *nodeRow, width int) {
			points := e.Plot([]*model.Node{n.Node}, m, width, m == metrics.Paused)
			if draw.Peak(points, 0) == 0 {
				points = nil
			}
			st := subjectStyle(e, m)
			if !n.Up() {
				st = e.St.Dim
			}
			l.Spark(st, points, width, draw.Peak(points, least))
		},
	}
}

func nodeColumns(e *console.Env) []table.Column[nodeRow] {
	columns := []table.Column[nodeRow]{
		{
			Title: "node", About: "wsrep_node_name; the address if that is not unique", Min: 4, Max: 20,
			Cell:    func(n *nodeRow) (string, draw.Style) { return n.Name, e.St.Accent },
			Compare: nodeOrder,
		},
		{
			Title: "state", About: "whether it answers, then wsrep_local_state", Min: 8, Max: 26,
			Cell:    func(n *nodeRow) (string, draw.Style) { return n.cond.String(), n.cond.St },
			Compare: func(a, b *nodeRow) int { return cmp.Compare(a.cond.Level, b.cond.Level) }, Descending: true,
		},
		{
			Title: "seqno", About: "wsrep_last_committed", Min: 6, Max: 19, Right: true, Priority: 8,
			Cell: func(n *nodeRow) (string, draw.Style) { return draw.Seqno(n.Status().LastCommitted), e.St.Text },
		},
		countColumn(e, "lag", "write-sets behind the most advanced node; a few are measurement noise", 5, 0, 0,
			func(n *nodeRow) model.Num { return n.lag }),
		rateColumn(e, "out/s", "write-sets per second sent to the cluster", 3, 0,
			func(n *nodeRow) model.Real { return n.Rates.Replicated }),
		rateColumn(e, "in/s", "write-sets per second received from the cluster", 4, 0,
			func(n *nodeRow) model.Real { return n.Rates.Received }),
		countColumn(e, "recvq", "write-sets waiting to be applied, now", 1, 16, 100,
			func(n *nodeRow) model.Num { return n.Status().RecvQueue }),
		countColumn(e, "sendq", "write-sets waiting for the network, now", 7, 16, 100,
			func(n *nodeRow) model.Num { return n.Status().SendQueue }),
		pausedColumn(e), senderColumn(e),
		rateColumn(e, "cert/s", "certification failures per second: commits that lost to another node", 6, 1,
			func(n *nodeRow) model.Real { return n.Rates.CertFailures }),
		rateColumn(e, "abort/s", "brute-force aborts per second: transactions rolled back by an applied write-set", 6, 1,
			func(n *nodeRow) model.Real { return n.Rates.BFAborts }),
		countColumn(e, "run", "threads running, without the one that galeratop asks with", 2, 0, 0,
			func(n *nodeRow) model.Num { return n.Status().OthersRunning() }),
		connectionsColumn(e),
		rateColumn(e, "query/s", "client statements per second", 2, 0,
			func(n *nodeRow) model.Real { return n.Rates.Questions }),
		cpuColumn(e),
		sparkColumn(e, "queries", "client statements in the last minutes", 10, metrics.Questions, 100),
		sparkColumn(e, "writes", "write-sets sent in the last minutes", 11, metrics.Replicated, 10),
		sparkColumn(e, "recv queue", "receive queue in the last minutes", 12, metrics.RecvQueue, 8),
		istColumn(e),
	}
	// Servers without Galera have no seqnos or write-sets.
	everywhere := map[string]bool{"node": true, "state": true, "run": true, "conn/max": true, "query/s": true, "queries": true}
	for i := range columns {
		if !everywhere[columns[i].Title] && columns[i].When == nil {
			columns[i].When = func() bool { return !e.Snap.PlainOnly() }
		}
	}
	return slices.Insert(columns, 2, slices.Concat(balancerColumns(e), linkColumns(e))...)
}

func pausedColumn(e *console.Env) table.Column[nodeRow] {
	of := func(n *nodeRow) model.Real { return n.Rates.Paused }
	return table.Column[nodeRow]{
		Title: "paused", About: "share of the last interval writers were paused by flow control", Min: 6, Max: 6, Right: true, Priority: 1,
		Cell:    func(n *nodeRow) (string, draw.Style) { return e.PercentCell(n.Rates.Paused) },
		Compare: console.ByReal(of), Descending: true,
	}
}

func cpuColumn(e *console.Env) table.Column[nodeRow] {
	of := func(n *nodeRow) model.Real { return metrics.CPU.Of(n.Node) }
	known := func(n *model.Node) bool { return metrics.CPU.Of(n).Known }
	return table.Column[nodeRow]{
		Title: "cpu", About: "the host's cores in use; needs access to the host",
		Min: 4, Max: 4, Right: true, Priority: 2,
		When:    func() bool { return slices.ContainsFunc(e.Snap.Nodes, known) },
		Cell:    func(n *nodeRow) (string, draw.Style) { return e.Number(draw.Percent(of(n)), of(n), 0.9, 0) },
		Compare: console.ByReal(of), Descending: true,
	}
}

func senderColumn(e *console.Env) table.Column[nodeRow] {
	return table.Column[nodeRow]{
		Title: "pausing", About: "who makes the cluster pause: NOW, or pauses per second in the last interval",
		Min: 7, Max: 7, Right: true, Priority: 1,
		Cell: func(n *nodeRow) (string, draw.Style) {
			sent := n.Rates.FCSent
			switch {
			case n.Pauses():
				return e.G.Sends + " NOW", e.St.Crit
			case sent.Known && sent.V > 0:
				return e.G.Sends + " " + draw.Short(sent.V), e.St.Warn
			case !sent.Known:
				return draw.Unknown, e.St.Dim
			}
			return "", ""
		},
		Compare: console.ByReal(func(n *nodeRow) model.Real {
			if n.Pauses() {
				return model.R(1e12)
			}
			return n.Rates.FCSent
		}), Descending: true,
	}
}

// connectionsColumn shows how close a node is to max_connections.
func connectionsColumn(e *console.Env) table.Column[nodeRow] {
	share := func(n *nodeRow) (open, most model.Num) {
		value, _ := n.Running("max_connections")
		if v, err := strconv.ParseInt(value, 10, 64); err == nil && v > 0 {
			most = model.N(v)
		}
		return n.Status().ThreadsConnected, most
	}
	return table.Column[nodeRow]{
		Title: "conn/max", About: "clients connected, of max_connections", Min: 8, Max: 11, Right: true, Priority: 2,
		Cell: func(n *nodeRow) (string, draw.Style) {
			open, most := share(n)
			if !open.Known || !most.Known {
				return draw.ShortCount(open), e.St.Text
			}
			_, st := e.Number("", model.R(float64(open.V)/float64(most.V)), 0.85, 0.95)
			return draw.ShortCount(open) + "/" + draw.ShortCount(most), st
		},
		Compare: console.ByReal(func(n *nodeRow) model.Real { return console.Real64(n.Status().ThreadsConnected) }), Descending: true,
	}
}

// meanWrites returns a node's mean write-sets per second over the console's history.
func meanWrites(e *console.Env, n *nodeRow) (perSecond model.Real) {
	for _, m := range []metrics.Metric{metrics.Replicated, metrics.Received} {
		if points := e.Bars([]*model.Node{n.Node}, m, 1, max(1, e.HistoryLen()), false); len(points) > 0 {
			addKnown(&perSecond, points[len(points)-1])
		}
	}
	return perSecond
}

// istColumn shows how long another node could be down and still get an IST from this one.
func istColumn(e *console.Env) table.Column[nodeRow] {
	of := func(n *nodeRow) (window, perSecond model.Real) {
		return console.Real64(istWindow(n.Status())), meanWrites(e, n)
	}
	return table.Column[nodeRow]{
		Title: "IST", About: "how long another node may be down and still get an IST from this one; + means at least",
		Min: 5, Max: 5, Right: true, Priority: 9,
		Cell: func(n *nodeRow) (string, draw.Style) {
			window, perSecond := of(n)
			switch {
			case !window.Known || !n.Up():
				return draw.Unknown, e.St.Dim
			case perSecond.V < 0.1:
				return "any", e.St.Dim // no writes
			}
			span, atLeast := galera.ISTSpan(n.Node, int64(window.V), perSecond.V)
			if atLeast {
				return draw.Coarse(span) + "+", e.St.Text
			}
			return draw.Coarse(span), e.St.Text
		},
		Compare: console.ByReal(func(n *nodeRow) model.Real { return console.Real64(istWindow(n.Status())) }), Descending: true,
	}
}

// istWindow returns the number of write-sets in a node's gcache. It is unknown if the cache is empty or the node has no
// seqno.
func istWindow(s *model.Status) model.Num {
	last, from := s.LastCommitted, s.CachedDownto
	if !last.Known || !from.Known || last.Undefined() || from.V <= 0 || from.V > last.V {
		return model.Num{}
	}
	return model.N(last.V - from.V + 1)
}
