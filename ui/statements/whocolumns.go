package statements

import (
	"fmt"
	"slices"
	"strconv"

	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/model/topsql"
	"github.com/galeratop/galeratop/ui/draw"
	"github.com/galeratop/galeratop/ui/table"
)

type whoColumn = table.Column[topsql.Group]

// amount returns a column that marks estimates and lower bounds. Unknown values sort lowest.
func (p *who) amount(title, about string, priority int, write func(model.Real) string, of func(*topsql.Group) topsql.Amount) whoColumn {
	width := max(6, len(title))
	return whoColumn{
		Title: title, About: about, Min: width, Max: width, Right: true, Priority: priority, Descending: true,
		Rank: func(g *topsql.Group) float64 { return of(g).Or(-1) },
		Cell: func(g *topsql.Group) (string, draw.Style) {
			a, st := of(g), p.e.St.Text
			if a.V == 0 {
				st = p.e.St.Dim
			}
			switch {
			case !a.Known:
				return draw.Unknown, st
			case a.Sampled && !a.AtLeast:
				return estimate(write(a.Real)), st
			}
			return atLeast(p.e, a.AtLeast, write(a.Real)), st
		},
	}
}

func (p *who) columns() []whoColumn {
	count := func(v model.Real) string { return draw.ShortCount(model.N(int64(v.V))) }
	threads := func(v model.Real) string { return fmt.Sprintf("%.*f", max(0, 3-len(strconv.Itoa(int(v.V)))), v.V) }
	rate := func(title, about string, priority int, write func(model.Real) string, figure model.Figure) whoColumn {
		return p.amount(title, about, priority, write, func(g *topsql.Group) topsql.Amount { return g.All.Rates[figure] })
	}
	name := whoColumn{
		Title: p.by.String(), About: whoAbout[p.by], Min: 22, Max: 48,
		Word: func(g *topsql.Group) string { return whoName(p.e, p.by, g.Who) },
		Cell: func(g *topsql.Group) (string, draw.Style) {
			if g.Who == (model.Who{}) {
				return whoName(p.e, p.by, g.Who), p.e.St.Dim
			}
			return whoName(p.e, p.by, g.Who), p.e.St.Accent
		},
	}
	connections := []whoColumn{
		p.amount("conns", "connections now, idle ones included", 0, count, func(g *topsql.Group) topsql.Amount { return g.All.Connections }),
		p.amount("idle", "connections that wait for their client", 2, count, func(g *topsql.Group) topsql.Amount { return g.All.Idle }),
	}
	work := []whoColumn{
		p.amount("running", "statements now", 0, count, func(g *topsql.Group) topsql.Amount { return g.All.Running }),
		p.amount("share", "of the cluster's time in statements, waits included; ~ is sampled", 0, draw.Percent,
			func(g *topsql.Group) topsql.Amount { return g.Share }),
		rate("busy", "that time as threads, on average", 3, threads, model.FigureTime),
	}
	read := rate("read/s", "rows read per second", 0, draw.Rate, model.FigureRead)
	if p.by == topsql.ByAccount || p.by == topsql.ByHost {
		return slices.Concat([]whoColumn{name}, connections, work, []whoColumn{
			rate("calls/s", "statements per second", 4, draw.Rate, model.FigureCalls), read,
			rate("sent/s", "rows sent per second", 5, draw.Rate, model.FigureSent),
			rate("chg/s", "rows changed per second", 1, draw.Rate, model.FigureChanged),
		})
	}
	if p.by == topsql.ByTable {
		connections = nil
	}
	return slices.Concat([]whoColumn{name}, connections, work, []whoColumn{
		read, rate("chg/s", "rows changed per second; a node may also count those that it applies", 1, draw.Rate, model.FigureChanged),
		rate("engine", "threads reading or writing its rows, on average; needs performance_schema", 4, threads, model.FigureAccess),
	})
}

var whoAbout = [...]string{
	topsql.ByAccount: "the user name, from any host",
	topsql.ByHost:    "the client's host; behind a proxy, the proxy's",
	topsql.BySchema:  "a connection counts for its default schema, a statement for those of its tables",
	topsql.ByTable:   "a statement counts in full for each table that it names, so shares can exceed 100% together",
}
