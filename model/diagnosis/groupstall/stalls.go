// Package groupstall says once for each view why nodes stand still or are saturated, and why no node commits. It
// continues the ladder of package stall with what the diagnosis remembers. Rules only word its results.
package groupstall

import (
	"cmp"
	"slices"

	"github.com/galeratop/galeratop/internal/humanize"
	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/model/diagnosis/rule"
	"github.com/galeratop/galeratop/model/stall"
	"github.com/galeratop/galeratop/model/threads"
)

type found []*stall.Stall

// Look returns a node with its past.
func Look(v *rule.View, n *model.Node) stall.Look {
	l := stall.Look{Snapshot: v.Snapshot, Node: n, Desynced: v.Past.Node(n.ID).Desynced}
	if f := Flow(v, n); f != nil {
		l.Frozen = f.Trend.Frozen
	}
	return l
}

// Flow returns a node's part in flow control, or nil.
func Flow(v *rule.View, n *model.Node) *model.FlowNode {
	for i := 0; v.Flow != nil && i < len(v.Flow.Nodes); i++ {
		if v.Flow.Nodes[i].ID == n.ID {
			return &v.Flow.Nodes[i]
		}
	}
	return nil
}

func find(v *rule.View) (all found) {
	for _, n := range v.Nodes {
		all = append(all, Look(v, n).Stalls()...)
	}
	slices.SortStableFunc(all, func(a, b *stall.Stall) int {
		return cmp.Or(stall.Compare(a, b), humanize.CompareNatural(a.Node.Name, b.Node.Name))
	})
	return all
}

// Where returns the stalls of all nodes that match, the best explanation first.
func Where(v *rule.View, matches func(*stall.Stall) bool) (out []*stall.Stall) {
	for _, s := range rule.Once(v, find) {
		if matches(s) {
			out = append(out, s)
		}
	}
	return out
}

// By returns the stalls with one of some causes.
func By(v *rule.View, causes ...model.Cause) []*stall.Stall {
	return Where(v, func(s *stall.Stall) bool { return slices.Contains(causes, s.Cause) })
}

// On returns the stalls of a node.
func On(v *rule.View, id string) []*stall.Stall {
	return Where(v, func(s *stall.Stall) bool { return s.Node.ID == id })
}

// Trees returns who waits for whom, as Locks shows it.
func Trees(v *rule.View) []threads.Tree {
	return rule.Once(v, func(v *rule.View) []threads.Tree { return threads.Forest(v.Snapshot) })
}

// Explain writes the causes into the view's flow control, before any rule runs.
func Explain(v *rule.View) {
	for i := 0; v.Flow != nil && i < len(v.Flow.Nodes); i++ {
		f := &v.Flow.Nodes[i]
		if own := On(v, f.ID); f.Reason != "" || (own != nil && own[0].IsFinal()) {
			stall.Explain(f, v.Node(f.ID), own)
		}
	}
}
