package galera

import (
	"cmp"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/galeratop/galeratop/internal/humanize"
	"github.com/galeratop/galeratop/internal/lists"
	"github.com/galeratop/galeratop/model"
)

// Components groups the reachable nodes into components, Primary ones first, then by size; the order of nodes does not
// matter. Views that share a member are merged, because nodes are sampled, and install a view, at slightly different
// times. A joiner that still reports non-Primary is placed with the members that list it. Nodes outside any group
// (Disconnected, evicted, no wsrep) are omitted.
func Components(nodes []*model.Node) []model.Component { return components(nodes, nil) }

func components(nodes []*model.Node, links []model.PeerLink) []model.Component {
	views, homeless := viewsOf(nodes)
	views = merge(views)
	var strays []*reportedView
	for _, n := range homeless {
		if home := viewContaining(views, n); home != nil {
			home.nodes = append(home.nodes, n)
			continue
		}
		strays = append(strays, strayView(n))
	}
	views = regroup(append(views, merge(strays)...), nodes, links)

	order := make(map[string]int, len(nodes))
	for i, n := range nodes {
		order[n.ID] = i
	}
	out := make([]model.Component, len(views))
	for i, v := range views {
		slices.SortFunc(v.nodes, func(a, b *model.Node) int { return order[a.ID] - order[b.ID] })
		out[i] = v.component(nodes)
	}
	slices.SortFunc(out, compareComponents)
	return out
}

func compareComponents(a, b model.Component) int {
	return cmp.Or(lists.FalseFirst(b.Primary, a.Primary), len(b.Nodes)-len(a.Nodes),
		humanize.CompareNatural(slices.Min(a.Nodes), slices.Min(b.Nodes)))
}

// reportedView is a view as nodes report it, or several overlapping views merged.
type reportedView struct {
	primary bool
	tokens  []string // member identifiers, usually client addresses
	nodes   []*model.Node
	maybe   []*model.Node // see Component.MayInclude
}

// viewsOf returns the distinct reported views, and the nodes that cannot be placed by their own status: joiners, and
// nodes whose view has no addresses.
func viewsOf(nodes []*model.Node) (views []*reportedView, homeless []*model.Node) {
	type viewKey struct {
		primary bool
		members string
	}
	known, shared := make(map[viewKey]*reportedView), sharedAddresses(nodes)
	isShared := func(address string) bool { return shared[address] }
	for _, n := range nodes {
		if !n.InGroup() {
			continue
		}
		s := n.Status()
		if !s.HasMember(func(string) bool { return true }) || n.AwaitsState() {
			homeless = append(homeless, n)
			continue
		}
		key := viewKey{s.InPrimary(), s.IncomingAddrs}
		var instances []string
		if len(shared) > 0 && s.HasMember(isShared) {
			instances = Instances(n)
			key.members += strings.Join(instances, ",")
		}
		if known[key] == nil {
			members, _ := s.Members()
			if instances != nil {
				members = append(slices.DeleteFunc(members, isShared), instances...)
			}
			known[key] = &reportedView{primary: key.primary, tokens: members}
			views = append(views, known[key])
		}
		known[key].nodes = append(known[key].nodes, n)
	}
	return views, homeless
}

// sharedAddresses returns those that several nodes announce, such as a virtual IP. Both sides of a split brain list such
// an address, so their membership tables have to tell them apart.
func sharedAddresses(nodes []*model.Node) map[string]bool {
	shared := make(map[string]bool, len(nodes))
	for _, n := range nodes {
		if n.InGroup() {
			_, seen := shared[n.Sample.Server.Incoming]
			shared[n.Sample.Server.Incoming] = seen
		}
	}
	maps.DeleteFunc(shared, func(_ string, is bool) bool { return !is })
	return shared
}

// merge combines views that share a member, directly or transitively.
func merge(views []*reportedView) []*reportedView {
	type seat struct {
		primary bool
		token   string
	}
	holder := make(map[seat]*reportedView)
	var out []*reportedView
	for _, v := range views {
		for _, t := range v.tokens {
			if other := holder[seat{v.primary, t}]; other != nil && other != v {
				v.nodes = append(v.nodes, other.nodes...)
				v.tokens = append(v.tokens, other.tokens...)
				v.maybe = append(v.maybe, other.maybe...)
				for _, o := range other.tokens {
					holder[seat{v.primary, o}] = v
				}
				out = slices.DeleteFunc(out, func(r *reportedView) bool { return r == other })
			}
			holder[seat{v.primary, t}] = v
		}
		out = append(out, v)
	}
	return out
}

// viewContaining returns the view that lists the node or overlaps its own; for a joiner, a Primary one.
func viewContaining(views []*reportedView, n *model.Node) *reportedView {
	members, _ := n.Status().Members()
	primary := n.Status().InPrimary() || n.AwaitsState()
	for _, v := range views {
		if v.primary == primary && slices.ContainsFunc(v.tokens, func(t string) bool { return n.IsMember(t) || slices.Contains(members, t) }) {
			return v
		}
	}
	return nil
}

// strayView returns the view of a node that no other lists. Without addresses it falls back to the membership table;
// failing that, all such Primary nodes count as one component, since nothing distinguishes them.
func strayView(n *model.Node) *reportedView {
	v := &reportedView{primary: n.Status().InPrimary(), nodes: []*model.Node{n}}
	v.tokens, _ = n.Status().Members()
	if len(v.tokens) == 0 {
		v.tokens = Instances(n)
	}
	if len(v.tokens) == 0 && (v.primary || n.Status().GcommUUID == "") {
		v.tokens = []string{""}
	}
	return v
}

// Instances returns the wsrep_gcomm_uuid values in the node's membership table, or nil if the table does not match its
// current view.
func Instances(n *model.Node) []string {
	s, m := n.Status(), n.Sample.Slow.Members
	if m == nil || m.Error != "" || !s.InPrimary() || int64(len(m.Rows)) != s.ClusterSize.Or(-1) {
		return nil
	}
	var out []string
	for _, row := range m.Rows {
		if row.UUID != "" {
			out = append(out, row.UUID)
		}
	}
	if !slices.Contains(out, s.GcommUUID) {
		return nil
	}
	return out
}

// newest returns the node with the most recent view.
func (v *reportedView) newest() *model.Node {
	return slices.MaxFunc(v.nodes, func(a, b *model.Node) int {
		x, y := a.Status(), b.Status()
		return cmp.Or(cmp.Compare(x.ConfID.Or(-1), y.ConfID.Or(-1)), a.Sample.At.Compare(b.Sample.At),
			cmp.Compare(x.ClusterSize.Or(0), y.ClusterSize.Or(0)), cmp.Compare(y.IncomingAddrs, x.IncomingAddrs))
	})
}

func (v *reportedView) component(nodes []*model.Node) model.Component {
	s := v.newest().Status()
	members, _ := s.Members()
	for _, n := range v.nodes {
		if own, _ := n.Status().Members(); !v.primary && len(own) == 1 {
			members = lists.AppendNew(members, own[0]) // it names only itself
		}
	}
	slices.Sort(members)
	c := model.Component{Primary: v.primary, Members: members, Size: s.ClusterSize, Weight: s.ClusterWeight, ConfID: s.ConfID}
	for _, n := range v.nodes {
		c.Nodes = append(c.Nodes, n.ID)
		addSegment(&c, n)
	}
	for _, n := range nodes {
		if !n.Up() && slices.ContainsFunc(members, n.IsMember) {
			addSegment(&c, n)
			c.Silent = append(c.Silent, n.ID)
		}
		if slices.Contains(v.maybe, n) {
			c.MayInclude = append(c.MayInclude, n.ID)
		}
	}
	c.Arbitrators = v.arbitrators(&c)
	return c
}

// arbitrators counts the garbd members, which have an empty address in the membership table. Without the table it uses
// the size minus the number of addresses, unless a node is joining.
func (v *reportedView) arbitrators(c *model.Component) int {
	if !c.Primary {
		return 0
	}
	joining, listed, read := false, -1, time.Time{}
	for _, n := range v.nodes {
		joining = joining || n.Status().State() == model.StateJoining
		m := n.Sample.Slow.Members
		if m == nil || m.Error != "" || !c.Size.Known || int64(len(m.Rows)) != c.Size.V {
			continue
		}
		if empty := countEmpty(m.Rows); listed < 0 || m.At.After(read) || (m.At.Equal(read) && empty > listed) {
			listed, read = empty, m.At
		}
	}
	if listed >= 0 {
		return listed
	}
	if extra := c.Size.Or(0) - int64(len(c.Members)); extra > 0 && !joining && len(c.Members) > 0 {
		return int(extra)
	}
	return 0
}

func countEmpty(rows []model.Member) int {
	empty := 0
	for _, m := range rows {
		if m.Address == "" {
			empty++
		}
	}
	return empty
}

// MostAdvanced returns the Synced node with the highest seqno, or nil.
func MostAdvanced(s *model.Snapshot) *model.Node {
	var head *model.Node
	for _, n := range s.Nodes {
		if n.Synced() && (head == nil || n.Status().LastCommitted.V > head.Status().LastCommitted.V) {
			head = n
		}
	}
	return head
}

// Complete makes the names of the snapshot's nodes unique, and derives components, links, quorum, flow control and
// transfers from them. The collector calls it once per tick, before publishing.
func Complete(s *model.Snapshot) {
	s.Version = model.SnapshotVersion
	tellApart(s.Nodes)
	s.Components = Components(s.Nodes)
	s.PeerLinks = PeerLinks(homeOf(s))
	s.LinksPending = s.LinksPending || PeerLinksPending(s)
	if slices.ContainsFunc(s.Components, func(c model.Component) bool { return c.MayInclude != nil }) {
		s.Components = components(s.Nodes, s.PeerLinks)
		s.PeerLinks = PeerLinks(homeOf(s))
	}
	s.Arbitrators = 0
	for i := range s.Components {
		s.Components[i].Quorum = quorumOf(&s.Components[i], s)
	}
	home := homeOf(s)
	for i := range home.Components {
		s.Arbitrators += home.Components[i].Arbitrators
	}
	s.Flow = flowOf(home)
	s.Transfers = transfers(home)
}

// homeOf leaves out the linked clusters.
func homeOf(s *model.Snapshot) *model.Snapshot {
	abroad := s.LinkedClusters()
	if abroad == nil {
		return s
	}
	return s.Only(func(n *model.Node) bool { return abroad[n.ID] == "" })
}

// HasOldView reports whether other members have a newer view. A node that resumes after a hang still reports its old
// view, with itself as a member.
func HasOldView(s *model.Snapshot, n *model.Node) bool {
	view := n.Status().ConfID
	return view.Known && slices.ContainsFunc(s.Nodes, func(o *model.Node) bool {
		return o.Up() && o.Status().InPrimary() && o.Status().ConfID.V > view.V
	})
}

func addSegment(c *model.Component, n *model.Node) {
	segment := n.Segment()
	if !segment.Known {
		return
	}
	if c.Segments == nil {
		c.Segments = make(map[string]int64)
	}
	c.Segments[n.ID] = segment.V
}
