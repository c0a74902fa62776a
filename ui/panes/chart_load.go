package panes

import (
	"fmt"
	"math"
	"slices"
	"strings"

	"github.com/galeratop/galeratop/internal/humanize"
	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/model/metrics"
	"github.com/galeratop/galeratop/model/threads"
	"github.com/galeratop/galeratop/ui/console"
	"github.com/galeratop/galeratop/ui/draw"
	"github.com/galeratop/galeratop/ui/topology"
)

// loadChart is the graph of the active sessions of all nodes.
type loadChart struct {
	e          *console.Env
	loads      []threads.Load
	totals     []model.Real
	top, cores float64
	of         string // the node whose cores these are; "" for those of all
	rows       int
}

// loadLines renders its title and so many rows.
func loadLines(e *console.Env, width, rows int) []string {
	c := loadChart{e: e, rows: rows}
	c.cores, c.of = coresOf(e, width)
	columns := width - scaleWidth
	if c.cores > 0 {
		columns = width - 1 - draw.Cells(c.coresLabel())
	}
	plot := func(m metrics.Metric) []model.Real { return e.Plot(e.Snap.Nodes, m, columns, false) }
	locks, galera := plot(metrics.LockWaits), plot(metrics.GaleraWaits)
	c.totals = plot(metrics.Active)
	if e.Span > 0 { // Prometheus has only this
		c.totals = plot(metrics.Running)
	}
	for i, total := range c.totals {
		c.loads = append(c.loads, threads.Load{max(total.V-locks[i].V-galera[i].V, 0), locks[i].V, galera[i].V})
	}
	c.top = closeTop(draw.Peak(c.totals, max(c.cores, topology.LeastTop)))
	lines := append(make([]string, 0, rows+1), c.title(width))
	for row := range rows {
		lines = append(lines, c.line(row, width))
	}
	return lines
}

// coresOf returns the cores of the nodes that answer, or 0 unless all are known. A sum would hide that one node alone
// has had more active sessions than cores, so then it returns those of that node, with its name.
func coresOf(e *console.Env, width int) (cores float64, of string) {
	var over []*model.Node
	for _, n := range model.NodesWhere(e.Snap.Nodes, (*model.Node).Up) {
		own := n.HostUsage().Cores
		if !own.Known {
			return 0, ""
		}
		if cores += own.V; draw.Peak(e.Plot([]*model.Node{n}, metrics.Active, width, false), 0) > own.V {
			over = append(over, n)
		}
	}
	if len(over) == 1 && len(e.Snap.Nodes) > 1 {
		return over[0].HostUsage().Cores.V, model.Printable(over[0].Name, 12)
	}
	return cores, ""
}

func (c *loadChart) coresLabel() string {
	return strings.TrimPrefix(c.of+": "+humanize.Count(int(math.Ceil(c.cores)), "core"), ": ")
}

func (c *loadChart) title(width int) string {
	e, names := c.e, [threads.LoadKinds]string{"working", "locks", "Galera"}
	if slices.ContainsFunc(e.Snap.Nodes, threads.LoadIsBlind) {
		names[threads.Working] = "unknown"
	}
	now := func(m metrics.Metric) model.Real { return (&chart{metric: m}).now(e, e.Snap.Nodes) }
	all, locks, galera := now(metrics.Active), now(metrics.LockWaits).V, now(metrics.GaleraWaits).V
	l := e.Line(width).Fill(e.St.Border, e.G.Rule, 2).Put(e.St.Title, " active ")
	l.Field(e.St.Title, draw.Rate(all), 5, false)
	for kind, count := range (threads.Load{max(all.V-locks-galera, 0), locks, galera}) {
		if !all.Known || (threads.LoadKind(kind) == threads.WaitsForGalera && e.Snap.PlainOnly()) {
			break
		}
		glyph, st := topology.BandLook(e.Kit, threads.LoadKind(kind))
		l.Put(st, glyph).Put(e.St.Text, fmt.Sprintf(" %s %-3s ", names[kind], draw.Short(count)))
	}
	return l.Fill(e.St.Border, e.G.Rule, l.Left()).String()
}

func (c *loadChart) line(row, width int) string {
	e, l := c.e, c.e.Line(width)
	cell, size := c.rows-1-row, c.top/float64(c.rows)
	atCores := c.cores > 0 && cell == min(int(c.cores/size), c.rows-1)
	bar := draw.Graph(e.G, c.totals, c.top, row, c.rows)
	look := func(i int) (string, draw.Style) {
		kind, full := topology.BandAt(c.loads[i], cell, size)
		glyph, st := topology.BandLook(e.Kit, kind)
		switch {
		case bar(i) == " " && atCores:
			return "-", e.St.Border
		case bar(i) == " ", !c.totals[i].Known:
			return bar(i), e.St.Border
		case full < 0.5 && cell == 0: // each commit waits a little, which is no reason for a colour
			return bar(i), e.St.Load
		case full < 0.5, kind == threads.Working:
			return bar(i), st
		}
		return glyph, st
	}
	putCells(l, len(c.totals), look)
	l.Put(e.St.Border, e.G.Box[5])
	switch {
	case atCores:
		l.Put(e.St.Dim, c.coresLabel())
	case row == 0:
		l.Put(e.St.Dim, draw.Short(c.top))
	case cell == 0:
		l.Put(e.St.Dim, "0")
	}
	return l.String()
}
