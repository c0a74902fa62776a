package timeline

import (
	"slices"
	"time"

	"github.com/galeratop/galeratop/collector/errorlog"
	"github.com/galeratop/galeratop/internal/lists"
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

// downtimes returns the times from each end of a node's service until it served again.
func (s *study) downtimes(n *node) (out []Interruption) {
	serves := false
	for i, e := range n.events {
		fault := faultOf(e)
		// A log that begins in the middle of a run does not show that its node became Synced.
		if len(out) == 0 && fault != 0 && n.events[0].Kind != errorlog.Started {
			serves = true
		}
		switch {
		case e.State == "SYNCED", len(out) > 0 && out[len(out)-1].isEndedBy(e):
			if !serves && len(out) > 0 {
				out[len(out)-1].Ended = e.At
			}
			serves = true
		case e.Kind == errorlog.Ready && serves && len(out) > 0: // A server may be Synced before it lets clients in.
			out[len(out)-1].Ended = e.At
		case serves && fault != 0:
			serves = false
			out = append(out, s.downtime(n, n.events[i:], fault))
		}
	}
	return out
}

// isEndedBy reports whether a node that was cut off is Primary again. If it has missed nothing, it logs no new state.
func (i *Interruption) isEndedBy(e *event) bool {
	return i.Fault == FaultCutOff && e.Kind == errorlog.Viewed && e.View.Primary
}

func faultOf(e *event) Fault {
	switch e.Kind {
	case errorlog.Stopping:
		return FaultStopped
	case errorlog.Crashed, errorlog.Aborted, errorlog.Outvoted:
		return FaultDied
	case errorlog.Viewed:
		if !e.View.Primary {
			return FaultCutOff
		}
	case errorlog.Summary:
		if e.Run.End == errorlog.EndStopped {
			return FaultStopped
		}
		if e.Run.End != errorlog.Unended {
			return FaultDied
		}
	}
	return 0
}

// downtime takes the events of a node from the one that ended its service.
func (s *study) downtime(n *node, from []*event, fault Fault) Interruption {
	e := from[0]
	d := Interruption{Fault: fault, Nodes: []string{n.name}, Earliest: e.At, Began: e.At}
	end := firstOf(from, func(e *event) bool { return e.Kind == errorlog.Summary })
	if fault == FaultDied && end != nil && s.reason[end.Run] != nil {
		d.Cause = s.reason[end.Run].cause
	}
	if e.Kind != errorlog.Summary || e.Run.End != errorlog.EndVanished {
		return d
	}
	// Its log just breaks off. Had it lived, it would have logged the next view, and the next start of any node.
	d.Earliest = slices.MaxFunc([]time.Time{e.At, e.Run.Last}, time.Time.Compare)
	d.Began = d.Earliest
	sign := s.signOfDeath(n, d.Earliest)
	if sign != nil {
		d.Began = sign.At
	}
	if sign != nil && sign.Kind == errorlog.Viewed { // A survivor notices within seconds.
		d.Earliest = sign.At
	}
	return d
}

// signOfDeath returns the first event after a moment that a node would have logged, had it lived.
func (s *study) signOfDeath(n *node, after time.Time) (sign *event) {
	for _, other := range s.nodes {
		next := firstOf(other.events, func(o *event) bool {
			without := o.Kind == errorlog.Viewed && !o.View.FromSST && !slices.Contains(memberNames(o.View), n.logged)
			return o.At.After(after) && (without || o.Kind == errorlog.Started)
		})
		if next != nil && (sign == nil || next.At.Before(sign.At)) {
			sign = next
		}
	}
	return sign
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
