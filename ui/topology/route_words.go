package topology

import (
	"cmp"
	"slices"
	"strings"

	"github.com/galeratop/galeratop/internal/humanize"
	"github.com/galeratop/galeratop/internal/lists"
	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/ui/console"
	"github.com/galeratop/galeratop/ui/draw"
)

// detail is how much is said of a route.
type detail int

const (
	inFull  detail = iota // with programs and reasons
	byNames               // of balancers and nodes
	counted               // several nodes by their number
	least                 // several balancers too
)

// longestList is how many nodes are named even if there is room for more.
const longestList = 5

// Silence says for how long a balancer has not answered.
func Silence(e *console.Env, b *model.Balancer) string {
	what, since := "no answer", b.Asked
	switch f := b.Failure; {
	case f == nil && b.Link == model.LinkConnecting:
		return "connecting"
	case f == nil:
	case f.Kind == model.FailAccess || f.Kind == model.FailOther: // it may well answer
		what, since = "unreadable", f.Since
	case since.IsZero():
		since = f.Since
	}
	if ago := e.Ago(since); ago != "" {
		what += " for " + ago
	}
	return what
}

func (d *painter) routeStyle(r *Route) draw.Style {
	switch {
	case r.Level > model.LevelOK:
		return d.St.Level(r.Level)
	case r.Kind == Writes:
		return d.St.Ok
	}
	return d.St.Dim
}

// origin names the balancers of a route.
func (d *painter) origin(r *Route, how detail) text {
	names, programs := make([]string, 0, len(r.From)), []string(nil)
	for _, b := range r.From {
		names = append(names, b.Name)
		programs = lists.AppendNew(programs, b.Kind.Name())
	}
	switch {
	case how == least && len(names) > 1:
		return text{{d.St.Accent, humanize.Count(len(names), "balancer")}}
	case how == inFull:
		return text{{d.St.Dim, strings.Join(programs, ", ") + " "}, {d.St.Accent, strings.Join(names, " ")}}
	}
	return text{{d.St.Accent, strings.Join(names, " ")}}
}

// course says who goes where.
func (d *painter) course(r *Route, how detail) text {
	st := d.routeStyle(r)
	if r.Kind == Silent {
		t, b := text{{st, Silence(d.Env, r.From[0])}}, r.From[0]
		if how <= byNames {
			t = t.add(st, ", routes unknown")
		}
		if how == inFull && b.Failure != nil && b.Failure.Kind != model.FailTimeout {
			t = t.add(d.St.Dim, ": "+d.RedactError(b.Failure.Text))
		}
		return t
	}
	who := [...]string{Writes: "writes", Lingering: "old clients", Reads: "reads"}[r.Kind]
	if r.Kind == Lingering {
		who = draw.ShortCount(r.Left) + " " + humanize.Agree(int(r.Left.V), "old client", who)
	}
	t := text{{st, who + " " + d.G.To + " "}}
	switch {
	case len(r.To) == 0:
		return t.add(st, "NO NODE")
	case len(r.To) > longestList, len(r.To) > 1 && how >= counted:
		return t.add(st, humanize.Count(len(r.To), "node"))
	}
	names := make([]string, len(r.To))
	for i, to := range r.To {
		names[i] = to.Name
	}
	return t.add(st, strings.Join(names, " "))
}

// routeWords says a route by itself. Its symbol says the level without colour.
func (d *painter) routeWords(r *Route, how detail) text {
	symbol := span{d.St.Level(r.Level), d.G.Level[r.Level] + " "}
	if r.Kind == Silent {
		symbol = span{d.routeStyle(r), d.G.Stale + " "}
	}
	return slices.Concat(text{symbol}, d.origin(r, how), text{{"", "  "}}, d.course(r, how))
}

// fitting returns the longest form of at most width cells, or else the shortest.
func fitting(width int, say func(detail) text) (t text) {
	for how := inFull; how <= least; how++ {
		if t = say(how); t.width() <= width {
			break
		}
	}
	return t
}

// routeSummary says all routes in one line, the worst first. Reads that are in order give way before names do, and what is
// left takes a second line rather than be cut.
func (d *painter) routeSummary(mostLines int) []string {
	routes := slices.Clone(d.Routes)
	slices.SortStableFunc(routes, func(a, b Route) int { return cmp.Compare(b.Level, a.Level) })
	first := d.row(routes)
	if first.width() < d.width || mostLines < 2 || len(routes) < 2 {
		return []string{d.withReasons(first.put(d.Line(d.width).To(1))).String()}
	}
	n := len(routes) - 1
	for n > 1 && d.inRow(routes[:n], byNames).width() >= d.width {
		n--
	}
	return []string{
		d.row(routes[:n]).put(d.Line(d.width).To(1)).String(),
		d.withReasons(d.row(routes[n:]).put(d.Line(d.width).To(1))).String(),
	}
}

// row returns the longest form of some routes that fits a line, or else the shortest.
func (d *painter) row(routes []Route) text {
	urgent := slices.DeleteFunc(slices.Clone(routes), func(r Route) bool { return r.Kind == Reads && r.Level == model.LevelOK })
	return fitting(d.width-1, func(how detail) text {
		if all := d.inRow(routes, how); all.width() < d.width || how == inFull || len(urgent) == 0 {
			return all
		}
		return d.inRow(urgent, how)
	})
}

// withReasons fills the rest of a line with why nodes are out that answer, since there may be no cards to say it.
func (d *painter) withReasons(l *draw.Line) *draw.Line {
	const shortest = 24
	for i := range d.Groups {
		for _, c := range d.Groups[i].Cards() {
			if c.Answers && c.Standing.Why != "" && l.Left() >= shortest {
				l.Put(d.St.Dim, " "+d.G.Dot+" "+c.Name+" is out: ")
				l.Put(d.St.Dim, d.gist(c.Standing.Why, l.Left()))
			}
		}
	}
	return l
}

// inRow joins routes. The balancers are named once for those that follow one another.
func (d *painter) inRow(routes []Route, how detail) (t text) {
	for i := range routes {
		switch r := &routes[i]; {
		case i == 0:
			t = d.routeWords(r, how)
		case slices.Equal(r.From, routes[i-1].From):
			t = append(t.add(d.St.Dim, " "+d.G.Dot+" "), d.course(r, how)...)
		default:
			t = append(t.add(d.St.Border, " "+d.G.Box[5]+" "), d.routeWords(r, how)...)
		}
	}
	return t
}
