package panes

import (
	"maps"
	"slices"

	"github.com/galeratop/galeratop/threads"
	"github.com/galeratop/galeratop/ui/console"
	"github.com/galeratop/galeratop/ui/statements"
)

// loads groups the statements that run for less than a second. It samples the process lists, which are polled anyway;
// digests cost the servers more and have their own pane.
type loads struct {
	byForm map[string]*load
	list   []*load // heaviest first, as far as that keeps the order calm
	tick   uint64
	weighs uint64 // the tick at which shares and order are due again
	taken  int    // snapshots sampled
	rough  bool   // only some of the threads were looked at
}

// load is a group of short statements. It is no thread, and has nothing that a kill could use.
type load struct {
	form         string
	now          int     // threads that run it
	weight       float64 // decaying count of the threads seen
	share        float64 // of all weights
	seen         uint64  // tick
	nodes, users sightings
}

// sightings holds the tick at which each name was last seen.
type sightings map[string]uint64

const (
	decayPerTick      = 1 - 1.0/30
	maxSamplesPerTick = 100
	maxLoads          = 200
	stayTicks         = 30  // how long a group is listed after it was last seen
	weighTicks        = 10  // how often shares and order change
	overtakes         = 1.5 // how much heavier than the group above it one must be to move up
)

// at returns the groups for the displayed snapshot. Those of the past come from that snapshot alone.
func (c *loads) at(e *console.Env, rows []statements.BusyRow, keep string) *loads {
	switch {
	case c.byForm != nil && e.Snap.Tick == c.tick:
		return c
	case e.Behind > 0:
		c = &loads{}
	case e.Snap.Tick < c.tick: // a replay has jumped back
		*c = loads{}
	}
	c.age(e.Snap.Tick, keep)
	c.sample(e, rows)
	if c.taken++; c.tick >= c.weighs || c.taken <= weighTicks/2 { // the first few say little
		c.weighs = c.tick + weighTicks
		c.weigh()
	}
	return c
}

// age fades the groups, and drops those that were not seen for long, except the one to keep.
func (c *loads) age(tick uint64, keep string) {
	if c.byForm == nil {
		c.byForm = make(map[string]*load)
	}
	fade := 1.0
	for range min(tick-c.tick, 10*stayTicks) { // ticks are missed while another pane is open
		fade *= decayPerTick
	}
	c.tick = tick
	old := func(_ string, seen uint64) bool { return tick-seen > stayTicks }
	c.list = slices.DeleteFunc(c.list, func(g *load) bool {
		g.now, g.weight = 0, g.weight*fade
		maps.DeleteFunc(g.nodes, old)
		maps.DeleteFunc(g.users, old)
		gone := old("", g.seen) && g.form != keep
		if gone {
			delete(c.byForm, g.form)
		}
		return gone
	})
}

// sample counts the short statements that run now. New groups come last.
func (c *loads) sample(e *console.Env, rows []statements.BusyRow) {
	short := func(b *statements.BusyRow) bool {
		return b.Short() && b.Query != "" && !threads.OwnThread(b.Process, b.Node.Sample)
	}
	all := 0
	for i := range rows {
		if rows[i].Short() {
			all++
		}
	}
	step, n := max(1, (all+maxSamplesPerTick-1)/maxSamplesPerTick), 0
	c.rough = step > 1
	for i := range rows {
		b := &rows[i]
		if !short(b) {
			continue
		}
		if n++; (n-1)%step != 0 {
			continue
		}
		g := c.group(e.Top.Form(b.Query))
		g.now, g.weight, g.seen = g.now+step, g.weight+float64(step), c.tick
		g.nodes[b.Node.Name], g.users[b.User] = c.tick, c.tick
	}
}

func (c *loads) group(form string) *load {
	g := c.byForm[form]
	if g == nil {
		g = &load{form: form, nodes: sightings{}, users: sightings{}}
		c.byForm[form], c.list = g, append(c.list, g)
	}
	return g
}

// weigh renews the shares, and moves a group up only past those that are clearly lighter.
func (c *loads) weigh() {
	all := 0.0
	for i, g := range c.list {
		all += g.weight
		for ; i > 0 && g.weight > overtakes*c.list[i-1].weight; i-- {
			c.list[i], c.list[i-1] = c.list[i-1], g
		}
	}
	for _, g := range c.list {
		g.share = g.weight / all
	}
}

// rows returns copies of the first groups.
func (c *loads) rows() []load {
	out := make([]load, min(len(c.list), maxLoads))
	for i := range out {
		out[i] = *c.list[i]
	}
	return out
}
