package topology

import (
	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/model/galera"
	"github.com/galeratop/galeratop/model/metrics"
	"github.com/galeratop/galeratop/model/threads"
	"github.com/galeratop/galeratop/ui/console"
	"github.com/galeratop/galeratop/ui/draw"
)

// Meter is a bar on a card.
type Meter struct {
	Label string
	Share model.Real // 0..1; unknown if the value or its limit is
	Value string
	Rate  model.Real // what Value shows, if the meter adds up
	Level model.Level
	Adds  bool         // the shares of folded cards add up; otherwise the highest counts
	Style draw.Style   // of its subject
	Brief bool         // its label and value have at most four characters
	Load  threads.Load // if it has any, the bar is stacked
}

// gauge is how a meter is read from a node.
type gauge struct {
	label, about string
	galeraOnly   bool
	adds, stacks bool
	warn, crit   float64 // shares; 0: never
	read         func(c *carder, n *model.Node) (share model.Real, value string)
	// has is set for the gauges of resources, which only some nodes have.
	has func(*model.Node) bool
}

// gauges are the meters of a card, from the top. A short card puts the last ones beside the first, or drops them.
var gauges = []gauge{
	{
		label: "active", about: "sessions that work, or wait for locks or for Galera, as in the load graph", stacks: true,
		read: func(_ *carder, n *model.Node) (model.Real, string) {
			all := metrics.Active.Of(n)
			top := max(all.V, n.HostUsage().Cores.V, LeastTop)
			return model.Real{V: all.V / top, Known: all.Known}, draw.Rate(all)
		},
	},
	{
		label: "writes", about: "write-sets a second; the bar is its share of the cluster's", galeraOnly: true, adds: true,
		read: func(c *carder, n *model.Node) (model.Real, string) {
			if !c.shares[n.ID].Known {
				return model.Real{}, draw.Unknown
			}
			return c.shares[n.ID], perSecond(n.Rates.Replicated)
		},
	},
	{
		label: "queue", about: "write-sets waiting to be applied, of the number at which it pauses the cluster", galeraOnly: true,
		warn: 0.75, crit: 1,
		read: func(_ *carder, n *model.Node) (model.Real, string) {
			limit := galera.QueueLimit(n)
			return outOf(n.Status().RecvQueue, model.Num{V: int64(limit.V), Known: limit.Known})
		},
	},
	{
		label: "conn", about: "clients connected, of max_connections", warn: 0.85, crit: 0.95,
		read: func(_ *carder, n *model.Node) (model.Real, string) {
			limit, _ := n.Running("max_connections")
			return outOf(n.Status().ThreadsConnected, model.ParseNum(limit))
		},
	},
	{
		label: "cpu", about: "the host's cores in use, or the server's quota; needs host_command", warn: 0.9,
		has: hostKnown, read: percentOf(metrics.CPU.Of),
	},
	{
		label: "mem", about: "the host's memory in use without caches, or the server's limit", warn: 0.95, crit: 0.98,
		has: hostKnown, read: percentOf(metrics.MemoryUsed.Of),
	},
	{
		label: "I/O", about: "the time in which the data directory's device is busy", warn: 0.95,
		has: func(n *model.Node) bool { return n.HostUsage().Device != "" }, read: percentOf(metrics.DiskBusy.Of),
	},
	{
		label: "miss", about: "without the host's figures: requests to the buffer pool that had to read a page",
		has:  func(n *model.Node) bool { return !hostKnown(n) && n.Usage().PoolBytes.Known },
		read: percentOf(func(n *model.Node) model.Real { return n.Usage().MissShare() }),
	},
	{
		label: "redo", about: "without the host's figures: the redo log in use", warn: 0.9,
		has:  func(n *model.Node) bool { return !hostKnown(n) && n.Usage().Checkpoint.Known },
		read: percentOf(metrics.Checkpoint.Of),
	},
}

// style returns the colour that the gauge's subject has in the graphs.
func (g *gauge) style(st *draw.Styles) draw.Style {
	switch {
	case g.has != nil:
		return st.Load
	case g.adds:
		return st.Writes
	case g.galeraOnly:
		return st.Queue
	}
	return st.Graph
}

func perSecond(rate model.Real) string { return draw.Rate(rate) + "/s" }

func hostKnown(n *model.Node) bool { return n.HostUsage().Cores.Known }

func percentOf(share func(*model.Node) model.Real) func(*carder, *model.Node) (model.Real, string) {
	return func(_ *carder, n *model.Node) (model.Real, string) { return share(n), draw.Percent(share(n)) }
}

// usualDepth is the number of meters that every member has.
const usualDepth = 4

// Meters returns the label and the meaning of each meter.
func Meters() [][2]string {
	about := make([][2]string, len(gauges))
	for i, g := range gauges {
		about[i] = [2]string{g.label, g.about}
	}
	return about
}

func outOf(value, limit model.Num) (model.Real, string) {
	if !value.Known || limit.Or(0) <= 0 {
		return model.Real{}, draw.ShortCount(value)
	}
	return model.R(float64(value.V) / float64(limit.V)), draw.ShortCount(value) + "/" + draw.ShortCount(limit)
}

func (c *carder) meters(n *model.Node) []Meter {
	meters := make([]Meter, 0, 2*usualDepth)
	for _, g := range gauges {
		if g.galeraOnly && (n.Sample == nil || n.WithoutGalera()) {
			continue
		}
		if g.has != nil && !g.has(n) {
			continue
		}
		m := Meter{Label: g.label, Adds: g.adds, Brief: g.has != nil}
		m.Style = g.style(c.e.St)
		m.Share, m.Value = g.read(c, n)
		if g.adds {
			m.Rate = n.Rates.Replicated
		}
		if g.stacks {
			m.Load, _ = threads.LoadOf(n)
		}
		switch {
		case g.crit > 0 && m.Share.V >= g.crit:
			m.Level = model.LevelCritical
		case g.warn > 0 && m.Share.V >= g.warn:
			m.Level = model.LevelWarning
		}
		meters = append(meters, m)
	}
	return meters
}

// shareTicks is how many ticks a share of writes covers. With few writes, that of one tick would swing between 0 and 1.
const shareTicks = 10

// writeShares returns each node's share of the write-sets of its cluster.
func writeShares(e *console.Env) map[string]model.Real {
	cluster := e.Snap.LinkedClusters()
	shares, sums := map[string]model.Real{}, map[string]float64{}
	for _, n := range e.Snap.Nodes {
		if !n.Up() || !n.Rates.Replicated.Known {
			continue
		}
		sent := 0.0
		for _, v := range e.History(n.ID, metrics.Replicated, shareTicks) {
			sent += v.V
		}
		shares[n.ID] = model.R(sent)
		sums[cluster[n.ID]] += sent
	}
	for id, sent := range shares {
		if sum := sums[cluster[id]]; sum > 0 {
			shares[id] = model.R(sent.V / sum)
		}
	}
	return shares
}
