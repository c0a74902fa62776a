package galera

import (
	"cmp"
	"slices"

	"github.com/galeratop/galeratop/model"
)

// Members that regroup without quorum list each other as "unspecified", and share one conf_id with all such views. But
// each knows the size of its view and its own index in it, and a view is sorted by the members' UUIDs.

// mostGroupings bounds the search. Beyond it, nothing is concluded.
const mostGroupings = 2000

// regrouping is the search for the ways in which incomplete views can be put together.
type regrouping struct {
	views  []*reportedView
	unseen int64 // members that may run, but do not answer
	links  []model.PeerLink

	steps    int
	found    int
	together map[[2]*reportedView]int // in how many of the ways that were found
}

// regroup merges the non-Primary views that can only be the same, and notes which others may be.
func regroup(views []*reportedView, nodes []*model.Node, links []model.PeerLink) []*reportedView {
	r := regrouping{links: links, together: map[[2]*reportedView]int{}}
	for _, v := range views {
		if !v.primary && int64(len(v.nodes)) < v.size() {
			r.views = append(r.views, v)
		}
	}
	if len(r.views) < 2 {
		return views
	}
	r.unseen = unseenMembers(nodes)
	r.search(nil, r.views)
	complete := r.found > 0 && r.steps < mostGroupings
	for _, v := range r.views {
		for _, other := range r.views {
			switch times := r.together[[2]*reportedView{v, other}]; {
			case v == other:
			case complete && times == r.found:
				v.tokens = append(v.tokens, "with "+v.nodes[0].ID, "with "+other.nodes[0].ID)
			case times > 0, !complete && oneView(slices.Concat(v.nodes, other.nodes)):
				v.maybe = append(v.maybe, other.nodes...)
			}
		}
	}
	return merge(views)
}

func (v *reportedView) size() int64 { return v.newest().Status().ClusterSize.V }

// unseenMembers counts the nodes that do not answer, and the arbitrators. Without a membership table, there may be one.
func unseenMembers(nodes []*model.Node) int64 {
	var silent, absent int64
	var tables []int
	for _, n := range nodes {
		if !n.Up() {
			silent++
		} else if m := n.Sample.Slow.Members; m != nil && len(m.Rows) > 0 {
			tables = append(tables, countEmpty(m.Rows))
			absent = max(absent, int64(len(m.Rows)-len(nodes)))
		}
	}
	if tables == nil {
		return silent + 1
	}
	return silent + max(absent, int64(slices.Max(tables)))
}

// search puts each of the remaining views into one of the groups, or into a new one.
func (r *regrouping) search(groups [][]*reportedView, rest []*reportedView) {
	if r.steps++; r.steps >= mostGroupings {
		return
	}
	if len(rest) == 0 {
		r.note(groups)
		return
	}
	for i := range len(groups) + 1 {
		next := append(slices.Clone(groups), nil)[:max(len(groups), i+1)]
		next[i] = append(slices.Clone(next[i]), rest[0])
		if len(next[i]) == 1 || oneView(nodesIn(next[i])) {
			r.search(next, rest[1:])
		}
	}
}

// note counts a grouping, unless it needs more members than there are, or separates nodes that are connected.
func (r *regrouping) note(groups [][]*reportedView) {
	var vacant int64
	groupOf := map[string]int{}
	for i, g := range groups {
		nodes := nodesIn(g)
		vacant += g[0].size() - int64(len(nodes))
		for _, n := range nodes {
			groupOf[n.ID] = i + 1
		}
	}
	separates := func(l model.PeerLink) bool {
		a, b := groupOf[l.Ends[0]], groupOf[l.Ends[1]]
		return l.State == model.PeerDirect && min(a, b) > 0 && a != b
	}
	if vacant > r.unseen || slices.ContainsFunc(r.links, separates) {
		return
	}
	r.found++
	for _, g := range groups {
		for _, v := range g {
			for _, other := range g {
				r.together[[2]*reportedView{v, other}]++
			}
		}
	}
}

func nodesIn(views []*reportedView) (nodes []*model.Node) {
	for _, v := range views {
		nodes = append(nodes, v.nodes...)
	}
	return nodes
}

// oneView reports whether the nodes' sizes, indexes and UUIDs allow for a common view. It sorts them.
func oneView(nodes []*model.Node) bool {
	slices.SortFunc(nodes, func(a, b *model.Node) int { return cmp.Compare(a.Status().GcommUUID, b.Status().GcommUUID) })
	for i, n := range nodes[1:] {
		before, s := nodes[i].Status(), n.Status()
		if s.ClusterSize != before.ClusterSize || s.LocalIndex.V <= before.LocalIndex.V {
			return false
		}
	}
	return true
}
