package panes

import (
	"cmp"
	"maps"
	"slices"
	"time"

	"github.com/galeratop/galeratop/model/threads"
	"github.com/galeratop/galeratop/ui/console"
	"github.com/galeratop/galeratop/ui/statements"
)

// loads groups the statements that run for less than a second. It samples the process lists, which are polled anyway;
// digests cost the servers more and have their own pane.
type loads struct {
	byForm map[string]*load
	list   []*load // highest count first
	tick   uint64
	weighs uint64 // the tick at which counts and order are due again
	taken  int    // snapshots sampled
	rough  bool   // only some of the threads were looked at
	// counted has the statements of the last two ticks. One that still runs a second later was not short.
	counted map[threads.ThreadKey]counted
}

// load is a group of short statements. It is no thread, and has nothing that a kill could use.
type load struct {
	form         string
	threads      [stayTicks]int // how many ran it in each of the last ticks, by tick modulo stayTicks
	count        int            // their sum when it was last weighed
	share        float64        // of all counts
	seen         uint64         // tick
	nodes, users sightings
}

type counted struct {
	group   *load
	tick    uint64
	threads int
}

// sightings holds the tick at which each name was last seen.
type sightings map[string]uint64

const (
	maxSamplesPerTick = 100
	maxLoads          = 200
	stayTicks         = 30 // how long a group is listed after it was last seen
	weighTicks        = 10 // how often counts and order change
)

// at returns the groups for the displayed snapshot. Those of the past come from that snapshot alone.
func (c *loads) at(e *console.Env, rows []statements.BusyRow, keep string) *loads {
	switch {
	case e.Snap.AllUnreachable():
		return &loads{}
	case c.byForm != nil && e.Snap.Tick == c.tick:
		return c
	case e.Behind > 0:
		c = &loads{}
	case e.Snap.Tick < c.tick: // a replay has jumped back
		*c = loads{}
	}
	c.age(e.Snap.Tick, keep)
	corrected := c.uncount(rows)
	c.sample(e, rows)
	c.taken++
	due := corrected || c.tick >= c.weighs || c.taken <= weighTicks/2 // the first few say little
	if due {
		c.weighs = c.tick + weighTicks
	}
	c.weigh(due)
	return c
}

// age forgets old samples, and drops the groups that were not seen for long, except the one to keep.
func (c *loads) age(tick uint64, keep string) {
	if c.byForm == nil {
		c.byForm, c.counted = make(map[string]*load), make(map[threads.ThreadKey]counted)
	}
	passed := min(tick-c.tick, stayTicks) // ticks are missed while another pane is open
	c.tick = tick
	old := func(_ string, seen uint64) bool { return tick-seen >= stayTicks }
	c.list = slices.DeleteFunc(c.list, func(g *load) bool {
		for back := range passed {
			g.threads[(tick-back)%stayTicks] = 0
		}
		maps.DeleteFunc(g.nodes, old)
		maps.DeleteFunc(g.users, old)
		gone := old("", g.seen) && g.form != keep
		if gone {
			delete(c.byForm, g.form)
		}
		return gone
	})
}

// uncount takes back the statements that have turned out to be long, and reports whether there were any.
func (c *loads) uncount(rows []statements.BusyRow) (some bool) {
	maps.DeleteFunc(c.counted, func(_ threads.ThreadKey, was counted) bool { return c.tick-was.tick > 2 })
	for i := range rows {
		was, found := c.counted[rows[i].Key()]
		if !found || rows[i].Time < time.Second {
			continue
		}
		delete(c.counted, rows[i].Key())
		g := was.group
		g.threads[was.tick%stayTicks] -= was.threads
		some = true
		if g.threads == [stayTicks]int{} {
			delete(c.byForm, g.form)
			c.list = slices.DeleteFunc(c.list, func(o *load) bool { return o == g })
		}
	}
	return some
}

// sample counts the short statements that run now.
func (c *loads) sample(e *console.Env, rows []statements.BusyRow) {
	short := func(b *statements.BusyRow) bool {
		return b.Short() && b.Wait == nil && b.Query != "" && !threads.OfConsole(b.Process, b.Node.Sample)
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
		g.threads[c.tick%stayTicks] += step
		g.seen, c.counted[b.Key()] = c.tick, counted{g, c.tick, step}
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

// weigh counts the new groups, or all of them, and sorts the list.
func (c *loads) weigh(all bool) {
	total := 0
	for _, g := range c.list {
		if all || g.count == 0 {
			sum := 0
			for _, n := range g.threads {
				sum += n
			}
			g.count = cmp.Or(sum, g.count) // one that stays because it is selected keeps its count
		}
		total += g.count
	}
	for _, g := range c.list {
		g.share = float64(g.count) / float64(total)
	}
	slices.SortStableFunc(c.list, func(a, b *load) int { return b.count - a.count })
}

// rows returns copies of the first groups.
func (c *loads) rows() []load {
	out := make([]load, min(len(c.list), maxLoads))
	for i := range out {
		out[i] = *c.list[i]
	}
	return out
}
