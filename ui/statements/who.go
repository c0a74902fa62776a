package statements

import (
	"cmp"
	"slices"
	"strings"

	"github.com/galeratop/galeratop/internal/humanize"
	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/model/topsql"
	"github.com/galeratop/galeratop/ui/console"
	"github.com/galeratop/galeratop/ui/dialogs"
	"github.com/galeratop/galeratop/ui/draw"
	"github.com/galeratop/galeratop/ui/table"
)

// topPane is the fifth pane. It shows one view at a time: by statement, account, host, schema or table.
type topPane struct {
	topView
	views []topView
}

type topView interface {
	console.Pane
	console.Mover
	console.Describer
	grouping() string
}

// NewTop returns the Top queries pane.
func NewTop(e *console.Env) console.Pane {
	p := &topPane{views: []topView{newTop(e)}}
	for by := range topsql.ByTable + 1 {
		p.views = append(p.views, newWho(e, by))
	}
	p.topView = p.views[0]
	return p
}

func (p *topPane) Keys() []console.Action {
	next := p.views[(slices.Index(p.views, p.topView)+1)%len(p.views)]
	show := func(*console.Console) {
		p.topView = next
		p.Refresh()
	}
	group := console.Do("group by statement, account, host, schema or table", show, "b").InFooter("by " + next.grouping())
	return slices.Insert(p.topView.Keys(), 1, group)
}

// CountersKeys gives Top queries the key that leads to performance_schema.
func CountersKeys(s *console.Console) []console.Action {
	if _, isTop := s.Pane().(*topPane); !isTop {
		return nil
	}
	return dialogs.CountersKeys(s)
}

// who lists accounts, client hosts, schemas or tables.
type who struct {
	console.Listing[topsql.Group]
	e      *console.Env
	by     topsql.By
	groups *topsql.Groups // nil until it is shown
	from   []topsql.GroupSource
}

func newWho(e *console.Env, by topsql.By) *who {
	p := &who{e: e, by: by}
	p.Of, p.List = by.String()+"s", &table.Table[topsql.Group]{
		Columns: p.columns(),
		Prefs:   e.PrefsFor("top " + by.String() + "s"),
		Sort:    "share",
		Key:     func(g *topsql.Group) table.RowKey { return table.RowKey{Node: g.Name + "\x00" + g.Table} },
		Text:    func(g *topsql.Group) string { return whoName(&console.Env{}, by, g.Who) }, // without privacy
		Tie: func(a, b *topsql.Group) int {
			return cmp.Or(cmp.Compare(b.All.Connections.V, a.All.Connections.V),
				cmp.Compare(b.All.Rates[model.FigureRead].V, a.All.Rates[model.FigureRead].V),
				strings.Compare(a.Name, b.Name), strings.Compare(a.Table, b.Table))
		},
	}
	p.List.Default = p.List.CurrentOrFirst
	return p
}

func (p *who) grouping() string { return p.by.String() }

// Demand requests full statements, which name the tables, and the summary of this grouping alone.
func (p *who) Demand() model.Subject {
	return model.SubjectProcesses | model.SubjectProfile | p.by.Subject()
}

// Refresh takes what it has not seen from the console's past, so that nothing is added up while the view is hidden.
func (p *who) Refresh() {
	now := p.e.Snap
	if p.groups == nil || now.At.Before(p.groups.Now()) || now.At.Sub(p.groups.Now()) > topsql.Window {
		p.groups = topsql.NewGroups(p.by)
	}
	from := now.At.Add(-topsql.Window - now.Interval)
	if p.groups.Now().After(from) {
		from = p.groups.Now()
	}
	for s := range p.e.Kept(from, now.At) {
		p.groups.Add(s)
	}
	p.groups.Add(now)
	var rows []topsql.Group
	rows, p.from = p.groups.Rows(now)
	p.List.Set(rows)
}

func (p *who) Keys() []console.Action {
	open := console.Do("the threads of the "+p.by.String(), p.open, "enter").InFooter("threads").Unless(p.WhyNoRow)
	explain := console.Do("explain the query", nil, "e").Unless(func() string { return "press Enter first, for the threads" })
	return append([]console.Action{open, explain}, console.Moves(p)...)
}

func (p *who) open(s *console.Console) {
	for i, pane := range s.Panes {
		if q, ok := pane.(*Queries); ok {
			s.Previous = append(s.Previous, s.Current)
			q.showWho(p.by, p.List.Current().Who)
			s.Show(i)
		}
	}
}

// whoName returns a group's name, or its pseudonym in privacy mode.
func whoName(e *console.Env, by topsql.By, who model.Who) string {
	switch {
	case who == model.Who{}:
		return "(no " + by.String() + ")"
	case by == topsql.ByAccount:
		return e.User(who.Name)
	case by == topsql.ByHost:
		return hostName(e, who.Name)
	case who.Table != "" && who.Name != "":
		return who.Name + "." + who.Table
	}
	return who.Name + who.Table
}

// hostName is Env.Host for an address without a port. The brackets keep the end of an IPv6 address from passing for one.
func hostName(e *console.Env, host string) string {
	if e.Privacy && !e.Snap.Private && strings.Contains(host, ":") {
		host = "[" + host + "]:0"
	}
	return e.Host(host)
}

// View draws where the numbers come from, the groups, and the nodes of the selected one.
func (p *who) View(width, height int) []string {
	e := p.e
	period := "time and rows over the last " + draw.Interval(topsql.Window)
	count := p.Count(e, humanize.Count(len(p.List.All), p.by.String()))
	lines := []string{e.Rule(width, "Top queries by "+p.by.String(), period, count, e.St.Dim)}
	for _, s := range p.sources() {
		lines = e.AppendWrapped(lines, s.st, s.text, width)
	}
	if most := max(2, height/3); len(lines) > most {
		lines = append(lines[:most-1], e.Line(width).To(1).Put(e.St.Notice, e.G.Ellipsis+" more notes need a larger screen").String())
	}
	g := p.List.Current()
	if len(p.List.Rows) == 0 {
		return e.Fit(append(lines, e.Line(width).To(1).Put(e.St.Dim, "No "+p.by.String()+" to show.").String()), width, height)
	}
	rest := min(2+len(p.from), (height-len(lines))/2)
	if g == nil || rest < minPreviewLines {
		return e.Fit(p.List.Append(lines, e.Kit, width, height-len(lines)), width, height)
	}
	rest = max(rest, p.List.Spare(height-len(lines))-1)
	lines = e.Fit(p.List.Append(lines, e.Kit, width, height-len(lines)-rest), width, height-rest)
	return e.Fit(append(lines, p.nodes(g, width, rest)...), width, height)
}

// nodes renders a group's figures on each node, in the columns of the list.
func (p *who) nodes(g *topsql.Group, width, height int) []string {
	rows := make([]topsql.Group, len(g.Nodes))
	for i := range g.Nodes {
		rows[i].All = g.Nodes[i]
		if part, all := g.Nodes[i].Rates[model.FigureTime], g.All.Rates[model.FigureTime]; part.Known && all.V > 0 {
			rows[i].Share = topsql.Amount{Real: model.R(g.Share.V * part.V / all.V), Sampled: part.Sampled}
		}
	}
	list := table.Table[topsql.Group]{
		Columns: slices.Clone(p.List.Columns), Prefs: p.List.Prefs, Sort: p.List.Sort, Tie: p.List.Tie,
		Key: func(n *topsql.Group) table.RowKey { return table.RowKey{Node: n.All.Node} },
	}
	list.Columns[0].Title = "node"
	list.Columns[0].Cell = func(n *topsql.Group) (string, draw.Style) { return n.All.Node, p.e.St.Accent }
	list.Set(rows)
	head := p.e.Rule(width, whoName(p.e, p.by, g.Who), "on "+humanize.Count(len(rows), "node"), "", "")
	return list.Append([]string{head}, p.e.Kit, width, height-1)
}
