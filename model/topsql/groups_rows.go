package topsql

import (
	"cmp"
	"maps"
	"slices"
	"time"

	"github.com/galeratop/galeratop/model"
)

// Amount is a figure with its quality.
type Amount struct {
	model.Real
	Sampled bool // an estimate, at least in part
	AtLeast bool // some of it could not be seen
}

func (a *Amount) add(o Amount) {
	a.V, a.Known = a.V+o.V, a.Known || o.Known
	a.Sampled, a.AtLeast = a.Sampled || o.Sampled, a.AtLeast || o.AtLeast
}

// GroupNumbers are a group's figures on one node or on all.
type GroupNumbers struct {
	Node                       string // its name; "": all nodes
	Connections, Idle, Running Amount
	Rates                      [len(model.Work{})]Amount // per second; that of the time is the number of busy threads
}

// Group is an account, a client host, a schema or a table.
type Group struct {
	model.Who
	All   GroupNumbers
	Share Amount         // 0..1 of the cluster's statement time
	Nodes []GroupNumbers // those that know it
}

// GroupSource describes the figures of one node.
type GroupSource struct {
	Name    string
	Unread  string              // why there are none
	Counter model.SummarySource // "": it is only sampled
	Span    time.Duration       // what the counts cover
	Pending bool                // counts may follow
	Cut     bool                // only the busiest are counted
	Grant   string              // what the account lacks
	Partial bool                // not all connections are seen
	Glance  bool                // some statements were read truncated
}

// groupView is what one node knows.
type groupView struct {
	GroupSource
	groups map[model.Who]*GroupNumbers
	other  GroupNumbers // of a group that it does not know
	total  float64      // busy threads
}

// Rows returns the groups in no order, and the source of each node's figures. s is the newest snapshot added.
func (g *Groups) Rows(s *model.Snapshot) (rows []Group, sources []GroupSource) {
	var views []*groupView
	known, total := make(map[model.Who]bool), 0.0
	for _, node := range s.Nodes {
		switch n := g.nodes[node.ID]; {
		case node.RegisteredOnly():
		case n == nil || !node.Up():
			sources = append(sources, GroupSource{Name: node.Name, Unread: "it cannot be read"})
		default:
			v := g.view(n, node)
			views, sources, total = append(views, v), append(sources, v.GroupSource), total+v.total
			for who := range v.groups {
				known[who] = true
			}
		}
	}
	for who := range known {
		rows = append(rows, groupOver(views, who, total))
	}
	return rows, sources
}

func groupOver(views []*groupView, who model.Who, total float64) Group {
	row := Group{Who: who}
	for _, v := range views {
		n := cmp.Or(v.groups[who], &v.other)
		if n != &v.other {
			row.Nodes = append(row.Nodes, *n)
		}
		row.All.Connections.add(n.Connections)
		row.All.Idle.add(n.Idle)
		row.All.Running.add(n.Running)
		for i := range n.Rates {
			row.All.Rates[i].add(n.Rates[i])
		}
	}
	if busy := row.All.Rates[model.FigureTime]; busy.Known && total > 0 {
		row.Share = Amount{Real: model.R(min(busy.V/total, 1)), Sampled: busy.Sampled}
	}
	return row
}

func (v *groupView) group(who model.Who) *GroupNumbers {
	if v.groups[who] == nil {
		v.groups[who] = new(v.other)
	}
	return v.groups[who]
}

func (g *Groups) view(n *groupNode, node *model.Node) *groupView {
	list := &node.Sample.Processes
	v := &groupView{GroupSource: n.source(node), groups: make(map[model.Who]*GroupNumbers)}
	var clients map[model.Who]model.Clients
	v.Partial = list.OwnOnly || list.Error != "" || (list.Left > 0 && g.By != ByTable)
	if list.Left > 0 && n.summary != nil && n.summary.Clients != nil {
		clients, v.Partial = n.summary.Clients, list.OwnOnly || n.summary.ClientsCut
	}
	// Running threads come first in a list, so it has them all unless it ends with one.
	hidden := list.OwnOnly || list.Error != "" || (list.Left > 0 && len(list.Rows) > 0 && list.Rows[len(list.Rows)-1].Active())
	v.other = GroupNumbers{Node: node.Name, Running: Amount{Real: model.Real{Known: list.Error == ""}, AtLeast: hidden}}
	if g.By != ByTable {
		v.other.Connections = Amount{Real: v.other.Running.Real, AtLeast: v.Partial}
		v.other.Idle = v.other.Connections
	}
	if v.Counter == "" {
		for i := range v.other.Rates {
			v.other.Rates[i].AtLeast = true
		}
		v.other.Rates[model.FigureTime] = Amount{Real: model.Real{Known: len(n.sampled) > 0}, Sampled: true, AtLeast: hidden}
	}
	g.addThreads(v, list, clients)
	g.addRates(v, n, hidden)
	return v
}

func (n *groupNode) source(node *model.Node) GroupSource {
	list := &node.Sample.Processes
	out := GroupSource{Name: node.Name, Unread: list.Error, Grant: list.Grant, Pending: n.summary == nil}
	out.Glance = slices.ContainsFunc(n.sampled, func(step groupStep) bool { return step.glance })
	if n.summary == nil {
		return out
	}
	if n.summary.Source == "" {
		out.Grant = cmp.Or(out.Grant, n.summary.Grant)
	}
	for _, step := range n.counted {
		out.Counter, out.Cut, out.Span = n.summary.Source, n.summary.Cut, out.Span+step.span
	}
	out.Pending = n.summary.Source != "" && out.Counter == ""
	return out
}

// addThreads counts the threads of a list. clients, if any, has the connections that the list had no room for.
func (g *Groups) addThreads(v *groupView, list *model.Processes, clients map[model.Who]model.Clients) {
	for i := range list.Rows {
		p := &list.Rows[i]
		if who, ok := g.connection(p); ok && (p.Active() || p.Idle()) {
			v.group(who).Connections.V++
			if p.Idle() {
				v.group(who).Idle.V++
			}
		}
		if p.Active() {
			for _, who := range g.statement(p) {
				v.group(who).Running.V++
			}
		}
	}
	for who, c := range clients {
		n := v.group(who)
		n.Connections.V, n.Idle.V = float64(c.Connections), float64(c.Connections-c.Running)
	}
}

// addRates sets what was sampled, and replaces it with what was counted.
func (g *Groups) addRates(v *groupView, n *groupNode, hidden bool) {
	sampled, total, span := perSecond(n.sampled, time.Time{})
	counted, _, _ := perSecond(n.counted, time.Time{})
	for _, who := range slices.Concat(slices.Collect(maps.Keys(sampled)), slices.Collect(maps.Keys(counted))) {
		v.group(who)
	}
	v.total = total
	var meanwhile map[model.Who]model.Work
	if v.Counter != "" {
		meanwhile, _, _ = perSecond(n.sampled, n.summary.At.Add(-v.Span))
	}
	for who, numbers := range v.groups {
		estimate := Amount{Real: model.Real{V: sampled[who][model.FigureTime].V, Known: span > 0}, Sampled: true, AtLeast: hidden}
		if v.Counter != "" {
			numbers.setCounted(n.summary, who, counted[who])
		}
		busy := &numbers.Rates[model.FigureTime]
		if v.Counter == "" || !busy.Known || (!hidden && implausible(busy.V, meanwhile[who][model.FigureTime].V, v.Span)) {
			*busy = estimate
		}
		v.total += busy.V - estimate.V
	}
}

func (n *GroupNumbers) setCounted(s *model.Summary, who model.Who, rates model.Work) {
	has, listed := s.Work[who]
	for i := range has {
		n.Rates[i] = Amount{Real: model.Real{V: rates[i].V, Known: has[i].Known}, AtLeast: !listed && s.Cut}
	}
}

// implausible reports whether counted and sampled busy threads differ by more than chance. Counters get the time of a long
// CALL only when it ends, all at once: the process list shows the age of its current step.
func implausible(counted, sampled float64, span time.Duration) bool {
	surplus := counted > 3*sampled+2
	missing := span >= Window/3 && sampled > 0.8 && counted < sampled/3
	return surplus || missing
}
