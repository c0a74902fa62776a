package panes

import (
	"math"
	"slices"
	"time"

	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/model/metrics"
	"github.com/galeratop/galeratop/ui/console"
	"github.com/galeratop/galeratop/ui/draw"
)

const (
	// A number stands out if it is this many times the median of its peers, or that part of it.
	outlierRatio = 3
	// smoothTicks is how many points of a graphed number go into the median that is compared.
	smoothTicks = 5
	// A number is marked once it has stood out for markAfter. Every mark stays for markStays.
	markAfter = 2 * time.Second
	markStays = 8 * time.Second
)

// outliers knows in which facts each node differs from its peers.
type outliers struct {
	at    time.Time // of the last snapshot
	cells map[factOfNode]oddity
	facts map[*nodeFact]int // marked nodes
	nodes map[string]int    // marked facts, by node ID
}

type factOfNode struct {
	fact *nodeFact
	node string
}

// oddity is the recent past of a value that stands out.
type oddity struct {
	since time.Time // of the current run; zero if it is back in line
	until time.Time // the end of its mark
}

func (o *outliers) marked(f *nodeFact, node string) bool {
	c, ok := o.cells[factOfNode{f, node}]
	return ok && !c.until.Before(o.at)
}

// update compares the nodes of a snapshot. After a jump in time nothing is known of the seconds before, and whatever
// stands out is marked at once.
func (o *outliers) update(e *console.Env, sections []factSection, all []nodeRow) {
	now, before := e.Snap.At, o.cells
	step := now.Sub(o.at)
	jumped := before == nil || step < 0 || step > 3*e.Snap.Interval
	if jumped {
		before = nil
	}
	*o = outliers{at: now, cells: map[factOfNode]oddity{}, facts: map[*nodeFact]int{}, nodes: map[string]int{}}
	for cell, c := range before {
		if n := e.Snap.Node(cell.node); n != nil && n.Up() && !c.until.Before(now) {
			o.cells[cell] = oddity{until: c.until}
		}
	}
	for _, cell := range oddCells(e, sections, all) {
		c := before[cell]
		if c.since.IsZero() {
			c.since = now
		}
		switch {
		case cell.fact.number == nil || now.Sub(c.since) >= markAfter:
			c.until = now.Add(markStays)
		case jumped:
			c.until = now.Add(markAfter)
		}
		o.cells[cell] = c
	}
	for cell := range o.cells {
		if o.marked(cell.fact, cell.node) {
			o.facts[cell.fact]++
			o.nodes[cell.node]++
		}
	}
}

// oddCells returns the values that stand out in this snapshot.
func oddCells(e *console.Env, sections []factSection, all []nodeRow) (out []factOfNode) {
	for _, group := range peerGroups(e.Snap, all) {
		writer := onlyWriter(e, group)
		for i := range sections {
			s := &sections[i]
			peers := make([]inspected, 0, len(group))
			for _, n := range group {
				if in, covered := s.inspect(e, n); covered {
					peers = append(peers, in)
				}
			}
			for j := range s.facts {
				for _, at := range s.facts[j].odd(peers, writer) {
					out = append(out, factOfNode{&s.facts[j], peers[at].ID})
				}
			}
		}
	}
	return out
}

// onlyWriter returns the node that has sent next to all write-sets of the last ticks, or nil.
func onlyWriter(e *console.Env, peers []*nodeRow) *nodeRow {
	const ticks, share = 10, 0.95 // the others may write a heartbeat
	sent, all := make([]float64, len(peers)), 0.0
	for i, n := range peers {
		for _, v := range e.History(n.ID, metrics.Replicated, ticks) {
			sent[i] += v.V
		}
		all += sent[i]
	}
	if i := slices.IndexFunc(sent, func(v float64) bool { return v > share*all }); i >= 0 {
		return peers[i]
	}
	return nil
}

// peerGroups groups the nodes that should be alike: the members of one cluster, the replicas, and the other servers.
// Nodes without a current sample are in none.
func peerGroups(s *model.Snapshot, all []nodeRow) map[peerKind][]*nodeRow {
	groups, linked := map[peerKind][]*nodeRow{}, s.LinkedClusters()
	for i := range all {
		if n := &all[i]; n.Up() {
			plain := n.WithoutGalera()
			kind := peerKind{cluster: linked[n.ID], plain: plain, replica: plain && len(n.Links()) > 0}
			groups[kind] = append(groups[kind], n)
		}
	}
	return groups
}

type peerKind struct {
	cluster        string
	plain, replica bool
}

// odd returns the indexes of the peers that stand out.
func (f *nodeFact) odd(peers []inspected, writer *nodeRow) []int {
	switch {
	case f.key != nil:
		keys := make([]string, len(peers))
		for i, n := range peers {
			keys[i] = f.key(n)
		}
		return oddKeys(keys)
	case f.number != nil:
		values := make([]model.Real, len(peers))
		for i, n := range peers {
			if values[i] = f.number(n); values[i].Known && f.graph != nil {
				values[i].V = medianOf(n.e.History(n.ID, f.graph.metric, smoothTicks)).Or(values[i].V)
			}
		}
		expected := func(i int) bool { return f.followsClients && peers[i].nodeRow == writer }
		return slices.DeleteFunc(oddNumbers(values, f.noise), expected)
	}
	return nil
}

// oddKeys returns the indexes of the known keys other than the most common one. In a tie none is the norm.
func oddKeys(keys []string) (odd []int) {
	count := map[string]int{}
	for _, key := range keys {
		if key != "" {
			count[key]++
		}
	}
	norm, most := "", 0
	for key, n := range count {
		switch {
		case n > most:
			norm, most = key, n
		case n == most:
			norm = ""
		}
	}
	for i, key := range keys {
		if key != "" && key != norm {
			odd = append(odd, i)
		}
	}
	return odd
}

// oddNumbers returns the indexes of the known values that are far from their median, both as a ratio and as a distance.
func oddNumbers(values []model.Real, noise float64) (odd []int) {
	middle := medianOf(values).V
	for i, v := range values {
		if v.Known && math.Abs(v.V-middle) >= noise && max(v.V, middle) >= outlierRatio*min(v.V, middle) {
			odd = append(odd, i)
		}
	}
	return odd
}

// medianOf returns the middle one of the known values; of two, the lower.
func medianOf(values []model.Real) model.Real {
	known := make([]float64, 0, len(values))
	for _, v := range values {
		if v.Known {
			known = append(known, v.V)
		}
	}
	if len(known) == 0 {
		return model.Real{}
	}
	slices.Sort(known)
	return model.R(known[(len(known)-1)/2])
}

// differsMark returns the symbol of an outlier.
func differsMark(e *console.Env) string {
	if e.G == draw.ASCII {
		return "#"
	}
	return "≠"
}

// markedStyle returns the style of an outlier, which is never milder than that of its value.
func markedStyle(e *console.Env, st draw.Style) draw.Style {
	if st == e.St.Crit {
		return st
	}
	return e.St.Warn
}
