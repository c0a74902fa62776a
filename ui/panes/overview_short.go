package panes

import (
	"strconv"

	"github.com/galeratop/galeratop/internal/humanize"
	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/ui/console"
	"github.com/galeratop/galeratop/ui/draw"
	"github.com/galeratop/galeratop/ui/statements"
	"github.com/galeratop/galeratop/ui/table"
)

// newShortTable returns the table of the groups of short statements; rough reports whether counts are estimates.
func newShortTable(e *console.Env, rough func() bool) *table.Table[load] {
	dim := func(text func(*load) string) func(*load) (string, draw.Style) {
		return func(g *load) (string, draw.Style) { return text(g), e.St.Dim }
	}
	count := func(g *load) string {
		if rough() {
			return "~" + draw.Short(float64(g.count))
		}
		return strconv.Itoa(g.count)
	}
	share := func(g *load) string { return draw.Percent(model.Real{V: g.share, Known: g.share > 0}) }
	nodes := func(g *load) string { return g.nodes.label("node", func(name string) string { return name }) }
	return &table.Table[load]{
		Key: func(g *load) table.RowKey { return table.RowKey{Node: g.form} },
		Columns: []table.Column[load]{
			{Title: "seen", About: "times seen running in the last 30 samples; ~ marks an estimate", Min: 5, Max: 6, Right: true, Cell: dim(count)},
			{Title: "share", About: "its share of the short statements seen running lately", Min: 5, Max: 5, Right: true, Cell: dim(share)},
			{Min: 10, Max: 10, Priority: 3, Draw: func(l *draw.Line, g *load, width int) { l.Meter(e.St.Graph, e.St.Border, g.share, width) }},
			{Title: "on", Min: 7, Max: 16, Priority: 1, Cell: dim(nodes)},
			{Title: "by", Min: 7, Max: 16, Priority: 2, Cell: dim(func(g *load) string { return g.users.label("user", e.User) })},
			{
				Title: "statement", About: "short statements that differ only in their values; Enter lists their threads", Min: 50,
				Cell: func(g *load) (string, draw.Style) { return statements.DigestText(e, g.form), e.St.Text },
			},
		},
	}
}

// label returns the only name, or how many there are.
func (s sightings) label(noun string, show func(string) string) string {
	if len(s) > 1 {
		return humanize.Count(len(s), noun)
	}
	for name := range s {
		return show(name)
	}
	return draw.Unknown
}
