package rule

import (
	"cmp"
	"slices"
	"time"

	"github.com/galeratop/galeratop/internal/humanize"
	"github.com/galeratop/galeratop/model"
)

// View is what a rule sees.
type View struct {
	*model.Snapshot // cluster members only
	Past            *Past
	Whole           *model.Snapshot // all servers
	LinkedCluster   string          // the cluster's name, if it is not the home cluster

	// Active reports whether a rule currently has a confirmed finding.
	Active func(rule string) bool

	// Drafts asks for findings whose sentences are still drafts, so that they can be joined; see package mark.
	Drafts bool
	// Suspected is the worst level that Suspect was called with.
	Suspected model.Level

	// Wanted is what Want was called with.
	Wanted map[string]model.Subject

	// Bottlenecks says why nodes are slow, by their IDs. It is set before the rules run.
	Bottlenecks map[string]*Bottleneck

	shared []any // cache for Once
}

// Once returns find(v), computed once per view and shared between rules. The cache is keyed by T, so each find needs
// its own result type.
func Once[T any](v *View, find func(*View) T) T {
	for _, known := range v.shared {
		if answer, ok := known.(T); ok {
			return answer
		}
	}
	answer := find(v)
	v.shared = append(v.shared, answer)
	return answer
}

// Suspect says that a rule has seen signs of a problem, and needs some more snapshots to tell.
func (v *View) Suspect(level model.Level) { v.Suspected = max(v.Suspected, level) }

// Want asks for subjects of a node as often as if they were on screen. A rule repeats it for as long as it needs them.
func (v *View) Want(n *model.Node, subjects model.Subject) {
	if v.Wanted == nil {
		v.Wanted = map[string]model.Subject{}
	}
	v.Wanted[n.ID] |= subjects
}

// Servers returns the members, and in the home cluster also the sources and replicas: they have clients too.
func (v *View) Servers() []*model.Node {
	if v.LinkedCluster != "" {
		return v.Nodes
	}
	linked := v.Whole.LinkedClusters()
	return slices.DeleteFunc(slices.Clone(v.Whole.Nodes), func(n *model.Node) bool { return linked[n.ID] != "" })
}

// Names maps node IDs to names.
func (v *View) Names(ids []string) []string { return v.NamesOf(ids) }

// Settled reports whether the membership has been unchanged for the given number of snapshots.
func (v *View) Settled(snapshots int) bool { return v.Past.steady >= snapshots }

// RestartGrace is how long a node may be down and still be assumed to be restarting.
const RestartGrace = time.Minute

// LongGone reports whether a node has been unreachable for at least RestartGrace.
func (v *View) LongGone(n *model.Node) bool {
	since := v.missingSince(n)
	return !since.IsZero() && v.At.Sub(since) >= RestartGrace
}

// recentViewChange is how long a view change may be attributed to a node known only from wsrep_cluster_address.
const recentViewChange = time.Hour

// missingSince returns the latest time at which the node can have left, or zero if unknown. One that was gone before
// this console started left no later than the last view change.
func (v *View) missingSince(n *model.Node) time.Time {
	if n.Sample != nil {
		return n.Since
	}
	if away := v.Past.Node(n.ID).away; !away.IsZero() { // as an earlier process has seen
		return away
	}
	changed := v.lastViewChange()
	switch {
	case n.NamedOnly() && v.At.Sub(changed) > recentViewChange:
		return time.Time{}
	case changed.IsZero() || n.Since.Before(changed):
		return n.Since
	}
	return changed
}

// lastViewChange returns when the Primary Component last changed, or zero if no node reports it.
func (v *View) lastViewChange() (at time.Time) {
	for _, n := range v.Nodes {
		if !n.Up() || !n.Status().InPrimary() {
			continue
		}
		if w := n.Sample.Slow.View; w != nil && w.Known && w.At.Add(-w.Age).After(at) {
			at = w.At.Add(-w.Age)
		}
	}
	return at
}

// JoinNames lists nodes in natural order: "db1, db2 and db3".
func (v *View) JoinNames(ids []string) string { return humanize.And(v.SortedNames(ids)) }

// SortedNames returns the nodes' names in natural order.
func (v *View) SortedNames(ids []string) []string {
	names := v.Names(ids)
	slices.SortFunc(names, humanize.CompareNatural)
	return names
}

// AnyPrimary reports whether a Primary Component answers.
func (v *View) AnyPrimary() bool {
	return slices.ContainsFunc(v.Components, func(c model.Component) bool { return c.Primary })
}

// NodesOf returns the nodes with the given IDs, sorted by name.
func (v *View) NodesOf(ids []string) []*model.Node {
	out := make([]*model.Node, 0, len(ids))
	for _, id := range ids {
		if n := v.Node(id); n != nil {
			out = append(out, n)
		}
	}
	slices.SortFunc(out, byName)
	return out
}

func byName(a, b *model.Node) int {
	return cmp.Or(humanize.CompareNatural(a.Name, b.Name), cmp.Compare(a.ID, b.ID))
}

// Select returns the matching nodes, sorted by name.
func (v *View) Select(match func(*model.Node) bool) []*model.Node {
	out := model.NodesWhere(v.Nodes, match)
	slices.SortFunc(out, byName)
	return out
}

// NodesWhere returns the IDs of the matching nodes, sorted by name.
func (v *View) NodesWhere(match func(*model.Node) bool) []string { return model.IDs(v.Select(match)) }
