package rule

import (
	"slices"
	"time"

	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/model/judge"
)

// delivery tracks a node's recent replication latency. wsrep_evs_repl_latency is a running mean that resets every
// minute, which hides the first seconds of a bad link.
type delivery struct {
	Last  model.Latency
	seen  bool
	means []float64 // seconds, of the last intervals in which something was sent
	at    time.Time // of the newest
}

// How many intervals are kept, and how long if nothing is sent.
const (
	deliveryDepth = 5
	deliverySpan  = 10 * time.Second
)

func (d *delivery) update(text string, now time.Time) {
	l, ok := model.ParseLatency(text)
	if !ok {
		return
	}
	before := d.Last
	if !d.seen || l.Samples < before.Samples {
		before = model.Latency{} // a new window; the first that is seen may be a minute old
	}
	if sent := l.Samples - before.Samples; d.seen && sent > 0 {
		d.means = append(d.means, max(0, l.Avg*l.Samples-before.Avg*before.Samples)/sent)
		d.means = d.means[max(0, len(d.means)-deliveryDepth):]
		d.at = now
	}
	d.Last, d.seen = l, true
	if now.Sub(d.at) > deliverySpan {
		d.means = nil
	}
}

// Median returns the median latency of the recent intervals, which ignores a single spike; ok is false if there are too
// few.
func (d *delivery) Median() (seconds float64, ok bool) {
	const enough = 3
	if len(d.means) < enough {
		return 0, false
	}
	sorted := slices.Sorted(slices.Values(d.means))
	return sorted[(len(sorted)-1)/2], true
}

// updateDrops records the nodes that drop out of a surviving Primary Component.
func (p *Past) updateDrops(s *model.Snapshot) {
	primary := slices.ContainsFunc(s.Components, func(c model.Component) bool { return c.Primary })
	for _, n := range s.Nodes {
		past := p.Node(n.ID)
		if n.Up() && n.Status().InPrimary() && n.Status().ClusterSize.V == 1 {
			past.inside = false // it has no group to leave, and nobody lists it when it misses a tick
			continue
		}
		if n.Connecting() {
			continue
		}
		inside := judge.Locate(s, n).IsMember()
		if past.inside && !inside && primary {
			past.Drops = append(past.Drops, s.At)
		}
		if inside || primary {
			past.inside = inside
		}
		past.Drops = slices.DeleteFunc(past.Drops, func(t time.Time) bool { return s.At.Sub(t) > FlapSpan })
	}
}
