package galera

import (
	"cmp"
	"slices"
	"strings"

	"github.com/galeratop/galeratop/internal/lists"
	"github.com/galeratop/galeratop/model"
)

// Group is the set of reachable Primary nodes that a joiner would find.
type Group struct {
	members []*model.Node
	head    int64    // highest committed seqno; -1 if unknown
	lowest  int64    // lowest cached seqno; -1 if unknown
	names   []string // wsrep_node_name of the members and the joiner
}

// GroupFor returns the group that a node would join.
func GroupFor(s *model.Snapshot, without string) Group {
	g := Group{head: -1, lowest: -1, members: make([]*model.Node, 0, len(s.Nodes)), names: make([]string, 0, len(s.Nodes))}
	for _, n := range s.Nodes {
		st := n.Status()
		if n.ID == without || n.Listed || n.Up() && st.InPrimary() {
			g.names = append(g.names, n.OwnName())
		}
		if n.ID == without || !n.Up() || !st.InPrimary() {
			continue
		}
		g.members = append(g.members, n)
		g.head = max(g.head, st.LastCommitted.Or(-1))
		if c, ok := lowestCached(n); ok && (g.lowest < 0 || c < g.lowest) {
			g.lowest = c
		}
	}
	return g
}

// lowestCached returns the lowest seqno in the node's gcache, or false if it is empty (-1, or 0 on PXC).
func lowestCached(n *model.Node) (int64, bool) {
	c := n.Status().CachedDownto
	return c.V, c.Known && c.V > 0
}

// LowestISTSeqno returns the lowest position from which a joiner gets IST: the lowest cached seqno plus a margin of
// 1/128 of the cached range, at most 2^20, since the gcache advances while the joiner starts (galera gcs_group.cpp,
// group_find_ist_donor). Each donor's own gcache limits it too; see Holders.
func (g *Group) LowestISTSeqno() (int64, bool) {
	if g.lowest < 0 || g.head < g.lowest {
		return 0, false
	}
	return g.lowest + min((g.head-g.lowest)/128, 1<<20), true
}

// Holders returns the members that cache everything a joiner at position lacks.
func (g *Group) Holders(position int64) []*model.Node {
	if first, ok := g.LowestISTSeqno(); !ok || position < first {
		return nil
	}
	var able []*model.Node
	for i, n := range g.members {
		if c, ok := lowestCached(n); ok && c <= position+1 {
			able = slices.Grow(able, len(g.members)-i)
			able = append(able, n)
		}
	}
	return able
}

// istDonors returns the Holders that are Synced.
func (g *Group) istDonors(position int64) []*model.Node {
	return slices.DeleteFunc(g.Holders(position), func(n *model.Node) bool { return !n.Synced() })
}

// AllReported reports whether the gcache range of every other member is known. An unreachable one may still hold what
// the rest have dropped.
func (g *Group) AllReported(s *model.Snapshot, without string) bool {
	isUnknown := func(n *model.Node) bool { return !n.Status().CachedDownto.Known }
	return allAnswer(s, without) && !slices.ContainsFunc(g.members, isUnknown)
}

// allAnswer reports whether every member of a Primary Component answers, apart from the joiner and arbitrators.
func allAnswer(s *model.Snapshot, without string) bool {
	for i := range s.Components {
		c := &s.Components[i]
		told := len(c.Nodes) + c.Arbitrators
		if slices.Contains(c.Silent, without) {
			told++
		}
		if c.Primary && c.Size.Or(0) > int64(told) {
			return false
		}
	}
	return true
}

// preferred returns the IST donor that Galera would pick: one in wsrep_sst_donor, else one in the joiner's segment,
// else any. Ties go to the one that caches least, then to the last in the view (gcs_group.cpp,
// group_find_ist_donor_by_state).
func (j *Joiner) preferred(able []*model.Node) *model.Node {
	named := j.donors()
	return slices.MinFunc(able, func(a, b *model.Node) int {
		return cmp.Or(
			cmp.Compare(j.distance(a, named), j.distance(b, named)),
			cmp.Compare(b.Status().CachedDownto.V, a.Status().CachedDownto.V),
			cmp.Compare(b.Status().LocalIndex.V, a.Status().LocalIndex.V))
	})
}

// deepestCache returns the node whose gcache reaches back furthest.
func deepestCache(able []*model.Node) *model.Node {
	return slices.MinFunc(able, func(a, b *model.Node) int {
		return cmp.Compare(a.Status().CachedDownto.V, b.Status().CachedDownto.V)
	})
}

// distance ranks IST donors: named, same segment, other segment.
func (j *Joiner) distance(n *model.Node, named []string) int {
	switch {
	case slices.ContainsFunc(named, func(entry string) bool { return strings.HasPrefix(n.OwnName(), entry) }):
		return 0
	case !j.far(n):
		return 1
	}
	return 2
}

// sstDonors returns the members of which Galera would pick one for an SST, or why the joiner must wait. Nodes in
// wsrep_sst_donor come first, and without a trailing comma no others qualify. For each entry, Galera tries only the
// first member whose name begins with it (gcs_group.cpp, group_find_node_by_name).
func (g *Group) sstDonors(j *Joiner) (able []*model.Node, why string) {
	for _, name := range j.donors() {
		matches := model.NodesWhere(g.members, func(n *model.Node) bool {
			return n.Synced() && strings.HasPrefix(n.OwnName(), name)
		})
		able = union(able, matches)
		if len(matches) > 0 && len(matches) == g.countMatches(name) && !g.ambiguous(name) {
			return able, ""
		}
	}
	list := strings.TrimSpace(j.Donors)
	if list == "" || strings.HasSuffix(list, ",") {
		others, why := g.donorsBySegment(j)
		return union(able, others), why
	}
	only := "wsrep_sst_donor allows only " + model.Printable(list, 200)
	if slices.ContainsFunc(j.donors(), g.ambiguous) {
		return nil, only +
			", which several nodes are called: Galera tries only the first, and that may be the joiner itself"
	}
	return able, only + ", which is not available and Synced"
}

func union(nodes, more []*model.Node) []*model.Node {
	for _, n := range more {
		nodes = lists.AppendNew(nodes, n)
	}
	return nodes
}

// donorsBySegment returns the first Synced node in the joiner's segment, or else the last one elsewhere if no node in
// the segment could ever serve (gcs_group.cpp, group_find_node_by_state). Without that segment, it can be any.
func (g *Group) donorsBySegment(j *Joiner) (able []*model.Node, why string) {
	if synced := model.NodesWhere(g.members, (*model.Node).Synced); len(synced) > 0 && g.lacksSegment(j) {
		return synced, ""
	}
	members := slices.SortedStableFunc(slices.Values(g.members), func(a, b *model.Node) int {
		return int(a.Status().LocalIndex.Or(0) - b.Status().LocalIndex.Or(0))
	})
	var donor *model.Node
	near := ""
	for _, n := range members {
		switch {
		case n.Synced() && !j.far(n):
			return []*model.Node{n}, ""
		case n.Synced():
			donor = n
		case !j.far(n) && n.Status().State() != model.StateInitialized:
			near = n.Name
		}
	}
	if donor != nil && near != "" {
		return nil, "Galera waits for a donor in the joiner's own segment, and " + near + " there is not Synced"
	}
	if donor == nil {
		return nil, "no reachable member is Synced and able to serve it"
	}
	return []*model.Node{donor}, ""
}

// lacksSegment reports whether the members have segments, and that of the joiner is not known.
func (g *Group) lacksSegment(j *Joiner) bool {
	hasSegment := func(n *model.Node) bool { return n.Segment().Known }
	return !j.Segment.Known && slices.ContainsFunc(g.members, hasSegment)
}

// knowsPreference reports whether the joiner's segment and its wsrep_sst_donor leave no doubt about whom it prefers.
func (g *Group) knowsPreference(j *Joiner) bool {
	hasRivals := func(entry string) bool { return g.countMatches(entry) > 1 }
	return !g.lacksSegment(j) && !slices.ContainsFunc(j.donors(), hasRivals)
}

// countMatches counts the nodes that an entry of wsrep_sst_donor can mean, including the joiner.
func (g *Group) countMatches(entry string) (count int) {
	for _, name := range g.names {
		if strings.HasPrefix(name, entry) {
			count++
		}
	}
	return count
}

// ambiguous reports whether several nodes have a name.
func (g *Group) ambiguous(name string) bool {
	first := slices.Index(g.names, name)
	return first >= 0 && slices.Contains(g.names[first+1:], name)
}

// donors returns the names in wsrep_sst_donor.
func (j *Joiner) donors() []string {
	return strings.FieldsFunc(j.Donors, func(r rune) bool { return r == ',' || r == ' ' })
}

// far reports whether the member is known to be in another segment.
func (j *Joiner) far(n *model.Node) bool {
	segment := n.Segment()
	return j.Segment.Known && segment.Known && segment != j.Segment
}
