package panes

import (
	"cmp"
	"math"
	"slices"
	"strings"

	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/threads"
	"github.com/galeratop/galeratop/ui/console"
	"github.com/galeratop/galeratop/ui/statements"
)

// loads estimates recent load by statement. It samples the process lists, which are polled anyway; digests cost the
// servers more and have their own pane.
type loads struct {
	weights map[string]float64 // decaying sample count per digest
	tick    uint64
	past    bool   // an older snapshot is shown
	list    []load // largest first; rebuilt only every loadTicks, to stay readable
}

type load struct {
	text  string
	share float64
}

const (
	decayPerTick      = 1 - 1.0/30
	maxSamplesPerTick = 100
	loadTicks         = 15
)

// sample counts the statements running now.
func (c *loads) sample(e *console.Env, rows []statements.BusyRow) {
	if c.past = e.Snap.Tick < c.tick || e.Snap.Tick > c.tick && e.Behind > 0; c.past || e.Snap.Tick == c.tick {
		return
	}
	// Ticks are missed while another pane is open.
	missed := e.Snap.Tick - c.tick
	if c.weights == nil {
		c.weights = make(map[string]float64)
	}
	c.tick = e.Snap.Tick
	fade := math.Pow(decayPerTick, float64(missed))
	for text, v := range c.weights {
		if c.weights[text] = v * fade; v*fade < 0.05 {
			delete(c.weights, text)
		}
	}
	step := max(1, len(rows)/maxSamplesPerTick)
	for i := 0; i < len(rows); i += step {
		// Skip lock waiters: the holder causes the load.
		if q := rows[i].Query; q != "" && rows[i].Wait == nil {
			c.weights[e.Top.Form(q)] += float64(step)
		}
	}
	if c.list == nil || missed > 1 || c.tick%loadTicks == 0 || c.tick == loadTicks/3 {
		c.sum()
	}
}

func (c *loads) sum() {
	all := 0.0
	c.list = c.list[:0]
	for text, v := range c.weights {
		all += v
		c.list = append(c.list, load{text, v})
	}
	slices.SortFunc(c.list, func(a, b load) int { return cmp.Or(cmp.Compare(b.share, a.share), strings.Compare(a.text, b.text)) })
	for i := range c.list {
		c.list[i].share /= all
	}
}

// appendIdleHolders adds the idle threads that findings name, since a client idle in a transaction may be blocking the
// rest of the list.
func appendIdleHolders(s *model.Snapshot, out []statements.BusyRow) []statements.BusyRow {
	for i := range s.Findings {
		f := &s.Findings[i]
		id := f.About
		if s.Node(id) == nil && len(f.Nodes) > 0 {
			id = f.Nodes[0] // thread IDs are unique only per node
		}
		place := slices.IndexFunc(s.Nodes, func(n *model.Node) bool { return n.ID == id })
		if f.Thread == 0 || place < 0 {
			continue
		}
		n := s.Nodes[place]
		known := slices.ContainsFunc(out, func(b statements.BusyRow) bool { return b.Node == n && b.ID == f.Thread })
		if p := n.Process(f.Thread); p != nil && p.Idle() && !known {
			out = append(out, statements.BusyRow{Thread: threads.Thread{Node: n, Place: place, Process: p}})
		}
	}
	return out
}
