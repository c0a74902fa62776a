package panes

import (
	"cmp"
	"maps"
	"regexp"
	"slices"
	"strings"

	tea "charm.land/bubbletea/v2"

	"github.com/galeratop/galeratop/collector/db"
	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/ui/console"
	"github.com/galeratop/galeratop/ui/draw"
	"github.com/galeratop/galeratop/ui/table"
)

// statusView is every status variable of all nodes. A row is a variable's name.
type statusView struct {
	nodeView
	console.Listing[string]
	series   map[string]*db.CounterSeries // by node ID
	pins     *table.Prefs                 // its Columns are the pinned names
	values   bool                         // in place of rates
	changing bool                         // only the variables that change
}

func newStatusView(base nodeView) console.Pane {
	v := &statusView{nodeView: base, series: map[string]*db.CounterSeries{}, pins: base.s.PrefsFor("pinned counters")}
	v.Of, v.List = "status variables", &table.Table[string]{
		Frozen: 2, Hide: v.hides,
		Key:  func(name *string) table.RowKey { return table.RowKey{Node: *name} },
		Text: func(name *string) string { return *name },
		Tie:  func(a, b *string) int { return strings.Compare(*a, *b) },
	}
	v.List.Default = v.List.CurrentOrFirst
	return v
}

func (v *statusView) of(n *model.Node) *db.CounterSeries {
	if v.series[n.ID] == nil {
		v.series[n.ID] = &db.CounterSeries{}
	}
	return v.series[n.ID]
}

func (v *statusView) Next(s *console.Console) (cmd tea.Cmd) {
	for _, n := range s.Snap.Nodes {
		cmd = tea.Batch(cmd, v.ask(n, s.Interval/2, s.Opt.Counters.Status, v.of(n).Add))
	}
	return cmd
}

func (v *statusView) Refresh() {
	pin := func(name *string) (string, draw.Style) {
		if v.pins.Columns[*name] {
			return "*", v.s.St.Accent
		}
		return "", ""
	}
	v.List.Columns = []table.Column[string]{
		{Title: " ", Min: 1, Max: 1, Cell: pin},
		{Title: "variable", Min: 38, Max: max(38, v.s.Width/3), Cell: func(name *string) (string, draw.Style) { return *name, "" }},
	}
	order := map[string]string{}
	for _, n := range v.s.Snap.Nodes {
		v.List.Columns = append(v.List.Columns, table.Column[string]{
			Title: n.Name, Min: 12, Max: max(12, v.s.Width/7), Right: true, Priority: 1, Descending: true,
			Cell: func(name *string) (string, draw.Style) { return v.cell(n, *name) },
			Rank: func(name *string) float64 { return v.typical(n, *name).V },
		})
		for name := range v.of(n).Last.Values {
			mark, _ := pin(&name)
			order[name] = mark + strings.ToLower(name)
		}
	}
	v.List.All = slices.SortedFunc(maps.Keys(order), func(a, b string) int { return strings.Compare(order[a], order[b]) })
	v.List.Arrange()
}

func (v *statusView) hides(name *string) bool {
	changes := func(n *model.Node) bool { return v.of(n).Changing(*name) }
	return v.changing && !v.pins.Columns[*name] && !slices.ContainsFunc(v.s.Snap.Nodes, changes)
}

func (v *statusView) asRate(name string) bool { return !v.values && !db.IsLevel(name) }

func (v *statusView) typical(n *model.Node, name string) model.Real {
	return medianOf(v.of(n).Points(name, v.asRate(name), smoothTicks))
}

// counterNoise is the least difference that is marked, since nothing is known of a variable's unit.
const counterNoise = 3

func (v *statusView) standsOut(n *model.Node, name string) bool {
	members := v.s.Snap.Members().Nodes
	values := make([]model.Real, len(members))
	for i, m := range members {
		values[i] = v.typical(m, name)
	}
	return slices.Contains(oddNumbers(values, counterNoise), slices.Index(members, n))
}

// harmlessText is what privacy mode shows: other values may be addresses, accounts or paths.
var harmlessText = regexp.MustCompile(`^(|ON|OFF|Primary|non-Primary|Synced|Joined|Donor/Desynced|OPERATIONAL)$`)

func (v *statusView) cell(n *model.Node, name string) (string, draw.Style) {
	e := &v.s.Env
	text, known := v.of(n).Last.Values[name]
	value := v.of(n).Points(name, false, 1)[0]
	numeric := value.Known
	switch rate := v.of(n).Points(name, true, 1)[0]; {
	case !known || !n.Up():
		return "-", e.St.Dim
	case !numeric && e.Privacy && !harmlessText.MatchString(text):
		return "hidden", e.St.Dim
	case numeric && v.asRate(name):
		text = amount(name, rate) + "/s"
	case numeric && db.InBytes(name):
		text = amount(name, value)
	}
	if v.standsOut(n, name) {
		return differsMark(e) + " " + text, markedStyle(e, "")
	}
	return text, ""
}

// amount writes a value or a rate of a variable. The rate of a level that is not known as one can be negative.
func amount(name string, x model.Real) string {
	if x.Known && db.InBytes(name) {
		return draw.Bytes(x.V) + "B"
	}
	return draw.Rate(x)
}

func (v *statusView) Keys() []console.Action {
	toggle := func(on *bool) func(*console.Console) {
		return func(*console.Console) {
			*on = !*on
			v.List.Arrange()
		}
	}
	return append(console.Moves(v),
		console.Do("values, or changes per second", toggle(&v.values), "m").InFooter("value/rate"),
		console.Do("show or hide those that do not change", toggle(&v.changing), "i").InFooter("only changing"),
		console.Act("pin to the top, or unpin", v.pin, "space").InFooter("pin").Unless(v.WhyNoRow),
		console.Do("further nodes", func(*console.Console) { v.List.Scroll(1) }, "right", "l"),
		console.Do("earlier nodes", func(*console.Console) { v.List.Scroll(-1) }, "left", "h"),
	)
}

func (v *statusView) pin(*console.Console) tea.Cmd {
	name := *v.List.Current()
	if v.pins.Columns == nil {
		v.pins.Columns = map[string]bool{}
	}
	v.pins.Columns[name] = !v.pins.Columns[name]
	v.Refresh()
	return func() tea.Msg { return console.SavePrefs{} }
}

func (v *statusView) Back() bool { return v.leave(v.Filtered() != nil) }

func (v *statusView) View(width, height int) []string {
	e, unit, note := &v.s.Env, "counters per second", ""
	if v.values {
		unit = "values"
	}
	if v.changing {
		unit += ", only those that change"
	}
	for _, n := range e.Snap.Nodes {
		note = cmp.Or(note, v.caveat(n, &v.of(n).Last))
	}
	graph := v.graph(width, height/3)
	head := []string{e.Rule(width, "Status variables", unit, note, e.St.Warn)}
	return append(v.List.Append(head, e.Kit, width, height-1-len(graph)), graph...)
}

// graph draws the selected variable for as many nodes as fit, on one scale.
func (v *statusView) graph(width, height int) []string {
	const label = 14
	e, name := &v.s.Env, v.List.Current()
	nodes := e.Snap.Nodes[:max(0, min(len(e.Snap.Nodes), height-1))]
	if name == nil || len(nodes) == 0 {
		return nil
	}
	points := make([][]model.Real, len(nodes))
	for i, n := range nodes {
		points[i] = v.of(n).Points(*name, v.asRate(*name), width-label-1)
	}
	top, rows := draw.RoundTop(draw.Peak(slices.Concat(points...), 1)), min((height-1)/len(nodes), 3)
	lines := []string{e.Rule(width, *name, "0 to "+amount(*name, model.R(top)), "a column for each refresh", e.St.Dim)}
	for i, n := range nodes {
		for row := range rows {
			l, glyph := e.Line(width).To(1), draw.Graph(e.G, points[i], top, row, rows)
			if row == rows-1 {
				l.Clip(e.St.Text, n.Name, label-2)
			}
			l.To(label)
			for column := range points[i] {
				l.Put(e.St.Accent, glyph(column))
			}
			lines = append(lines, l.String())
		}
	}
	return lines
}
