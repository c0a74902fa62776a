package timeline

import (
	"slices"
	"time"

	"github.com/galeratop/galeratop/collector/errorlog"
	"github.com/galeratop/galeratop/internal/lists"
	"github.com/galeratop/galeratop/model/history"
)

// Fault says how the service was interrupted.
type Fault int

// The faults.
const (
	FaultStopped Fault = iota + 1 // a node was told to stop
	FaultCutOff                   // a node was outside the Primary Component
	FaultDied                     // a node crashed or was killed
	FaultSplit                    // the nodes served apart from the others
	FaultOutage                   // no node served
	FaultFounded                  // the nodes began anew while the others were down, maybe without some of their writes
)

// Interruption is a time in which nodes did not serve as one cluster.
type Interruption struct {
	Fault Fault
	Nodes []string
	// It began between Earliest and Began. They differ if the servers had no time to log their end.
	Earliest, Began time.Time
	// Ended is zero if the logs show no end.
	Ended time.Time
	// Cause is nil unless the logs say why a node died.
	Cause *errorlog.Cause
	// Lost is what an SST has overwritten after a split. It is nil unless the logs show that.
	Lost *Loss
}

// Loss is the write-sets that only some nodes had.
type Loss struct {
	Nodes     []string
	WriteSets int64
}

// interruptions covers the whole logs: a server that loses power in the period may have logged last long before it.
func (s *study) interruptions(partings []Conclusion) (out []Interruption) {
	all := make([]string, 0, len(s.nodes))
	for _, n := range s.nodes {
		all, out = append(all, n.name), append(out, s.downtimes(n)...)
	}
	downtimes := slices.Clone(out)
	if len(s.Missing) == 0 {
		out = append(out, outages(all, downtimes)...)
	}
	for _, c := range partings {
		if c.Topic == TopicParted || c.Topic == TopicTwoGroups || c.Topic == TopicNewHistory {
			out = append(out, splitOf(&c, all, downtimes))
		}
	}
	return out
}

// downtimes adds to those of a node's history how each began.
func (s *study) downtimes(n *node) (out []Interruption) {
	for _, d := range history.Downtimes(n.facts) {
		e := n.events[d.Index]
		i := Interruption{Fault: FaultDied, Nodes: []string{n.name}, Earliest: e.At, Began: e.At, Ended: d.Ended}
		switch {
		case d.CutOff:
			i.Fault = FaultCutOff
		case e.Kind == errorlog.Stopping, e.Kind == errorlog.Summary && e.Run.End == errorlog.EndStopped:
			i.Fault = FaultStopped
		default:
			s.explainDeath(&i, n, n.events[d.Index:])
		}
		out = append(out, i)
	}
	return out
}

// explainDeath takes the events of a node from the one that ended its service.
func (s *study) explainDeath(d *Interruption, n *node, from []*event) {
	end := firstOf(from, func(e *event) bool { return e.Kind == errorlog.Summary })
	if end != nil && s.reason[end.Run] != nil {
		d.Cause = s.reason[end.Run].cause
	}
	if breaksOff := from[0].Kind == errorlog.Summary && from[0].Run.End == errorlog.EndVanished; !breaksOff {
		return
	}
	d.Earliest = slices.MaxFunc([]time.Time{end.At, end.Run.Last}, time.Time.Compare)
	d.Began = d.Earliest
	logs := make([][]history.Fact, len(s.nodes))
	for i, other := range s.nodes {
		logs[i] = other.facts
	}
	sign := history.SignOfDeath(logs, n.logged, d.Earliest)
	if sign == nil {
		return
	}
	d.Began = sign.At
	if sign.Kind != history.Started { // A survivor notices within seconds.
		d.Earliest = sign.At
	}
}

// outages returns the times in which all of some nodes were down.
func outages(nodes []string, downtimes []Interruption) (out []Interruption) {
	for _, last := range downtimes {
		o := Interruption{Fault: FaultOutage, Began: last.Began}
		for _, d := range downtimes {
			// A server can be back within the second that first shows its death.
			wasDown := d.lastsBeyond(o.Began) || (d.Ended.Equal(o.Began) && last.Earliest.Before(last.Began))
			if !slices.Contains(nodes, d.Nodes[0]) || d.Began.After(o.Began) || !wasDown {
				continue
			}
			o.Nodes = lists.AppendNew(o.Nodes, d.Nodes[0])
			if d.Earliest.After(o.Earliest) {
				o.Earliest = d.Earliest
			}
			if !d.Ended.IsZero() && o.lastsBeyond(d.Ended) {
				o.Ended = d.Ended
			}
		}
		known := slices.ContainsFunc(out, func(k Interruption) bool { return k.Began.Equal(o.Began) })
		if !known && len(o.Nodes) == len(nodes) && slices.Contains(nodes, last.Nodes[0]) {
			out = append(out, o)
		}
	}
	return out
}

func (i *Interruption) lastsBeyond(at time.Time) bool { return i.Ended.IsZero() || i.Ended.After(at) }

// splitOf ends a split brain when all nodes of either side are down. If one side was down from the start, it was none.
func splitOf(c *Conclusion, all []string, downtimes []Interruption) Interruption {
	split := Interruption{Fault: FaultSplit, Nodes: c.Nodes, Earliest: c.At, Began: c.At, Lost: c.lost}
	if c.laterSide != nil {
		split.Nodes = c.laterSide
	}
	for _, o := range slices.Concat(outages(split.Nodes, downtimes), outages(except(all, split.Nodes), downtimes)) {
		// A node is Synced a moment after its first view, so the downtime before a bootstrap reaches into the split.
		own := slices.Contains(split.Nodes, o.Nodes[0]) && !o.Began.After(c.At)
		if !own && o.lastsBeyond(c.At) && split.lastsBeyond(o.Began) {
			split.Ended = slices.MaxFunc([]time.Time{o.Began, c.At}, time.Time.Compare)
		}
	}
	if split.Ended.Equal(c.At) {
		split.Fault = FaultFounded
	}
	return split
}

func except(names, others []string) []string {
	return slices.DeleteFunc(slices.Clone(names), func(name string) bool { return slices.Contains(others, name) })
}

// together makes one interruption of the nodes that died in the same way at the same time, as when hosts lose power.
func together(all []Interruption) (out []Interruption) {
	slices.SortStableFunc(all, func(a, b Interruption) int { return a.Began.Compare(b.Began) })
	for _, next := range all {
		i := slices.IndexFunc(out, func(o Interruption) bool {
			alike := o.Fault == next.Fault && o.Fault <= FaultDied && o.Cause == next.Cause
			return alike && next.Began.Sub(o.Began) <= sameMoment && !slices.Contains(o.Nodes, next.Nodes[0])
		})
		if i < 0 {
			out = append(out, next)
			continue
		}
		o := &out[i]
		o.Nodes = slices.Concat(o.Nodes, next.Nodes)
		o.Earliest = slices.MaxFunc([]time.Time{o.Earliest, next.Earliest}, time.Time.Compare)
		if !o.Ended.IsZero() && next.lastsBeyond(o.Ended) {
			o.Ended = next.Ended
		}
	}
	return out
}
