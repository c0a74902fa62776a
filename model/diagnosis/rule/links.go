package rule

import (
	"slices"

	"github.com/galeratop/galeratop/internal/humanize"
	"github.com/galeratop/galeratop/model"
)

// NetworkBlame is what some bad links have in common.
type NetworkBlame struct {
	Links    []model.PeerLink
	Shared   string   // the member at one end of all, if there are several
	Nodes    []string // IDs of their ends, Shared first
	Evidence []model.Evidence
}

// NetworkDown returns the links that others have to stand in for, or nil. A member that does not answer and that nobody
// reaches may well be dead, and one in another component is the subject of other findings.
func (v *View) NetworkDown() *NetworkBlame {
	return blame(v, func(l *model.PeerLink) bool {
		inside := v.ComponentOf(l.Ends[0]) == v.ComponentOf(l.Ends[1])
		return l.State == model.PeerRelayed || (l.State == model.PeerCut && inside && answer(v, l))
	})
}

// NetworkCut returns the links between components, or nil.
func (v *View) NetworkCut() *NetworkBlame {
	return blame(v, func(l *model.PeerLink) bool { return l.State == model.PeerCut && answer(v, l) })
}

// NetworkTroubled returns the links that lose or delay packets, or nil. One to a host that has just lost power stalls
// too.
func (v *View) NetworkTroubled() *NetworkBlame {
	return blame(v, func(l *model.PeerLink) bool {
		return l.State == model.PeerTroubled && (l.Fault != model.PeerStalled || answer(v, l))
	})
}

func answer(v *View, l *model.PeerLink) bool {
	return !slices.ContainsFunc(l.Ends[:], func(id string) bool { n := v.Node(id); return n == nil || !n.Up() })
}

func blame(v *View, wanted func(*model.PeerLink) bool) *NetworkBlame {
	var b NetworkBlame
	for i := range v.PeerLinks {
		if l := &v.PeerLinks[i]; l.Bad() && v.Node(l.Ends[0]) != nil && wanted(l) {
			b.Links, b.Evidence = append(b.Links, *l), append(b.Evidence, l.Evidence...)
		}
	}
	if b.Links == nil {
		return nil
	}
	for _, id := range b.Links[0].Ends {
		if len(b.Links) > 1 && !slices.ContainsFunc(b.Links, func(l model.PeerLink) bool { return !l.Joins(id) }) {
			b.Shared = id
		}
	}
	b.Nodes = v.NodesWhere(func(n *model.Node) bool {
		return n.ID != b.Shared && slices.ContainsFunc(b.Links, func(l model.PeerLink) bool { return l.Joins(n.ID) })
	})
	if v.Node(b.Shared) != nil {
		b.Nodes = slices.Insert(b.Nodes, 0, b.Shared)
	}
	return new(b)
}

// Subject names the links: "the link between db1 and db3", or "the links of db3 to db1 and db2".
func (b *NetworkBlame) Subject(v *View) string {
	names := make([]string, 0, len(b.Links))
	for _, l := range b.Links {
		others := slices.DeleteFunc(l.Ends[:], func(id string) bool { return id == b.Shared })
		names = append(names, humanize.And(v.MemberNames(others...)))
	}
	switch {
	case len(b.Links) == 1:
		return "the link between " + names[0]
	case b.Shared != "":
		return "the links of " + v.MemberNames(b.Shared)[0] + " to " + humanize.Some(names)
	case len(b.Links) == 2:
		return "the links between " + names[0] + " and between " + names[1]
	}
	return humanize.Count(len(b.Links), "link") + " (between " + names[0] + ", and others)"
}

// NetworkFault is how to tell of a model.PeerFault.
type NetworkFault struct {
	id        model.PeerFault
	one, many string // what the links do
	Why, Do   string
}

// faults are in the order in which they win: one that loses large packets also stalls.
var faults = []NetworkFault{
	{
		model.PeerLosesLarge, "loses large packets", "lose large packets",
		"Small packets pass, so the nodes seem connected until a larger write-set is sent. Then commits wait, the " +
			"connection times out, and the cluster may lose quorum. Usually the MTU is smaller somewhere on the path.",
		"Try ping -M do -s 1472 between the hosts, and then smaller sizes. Set the MTU of their interfaces to what " +
			"passes, or fix the tunnel or switch in between.",
	},
	{
		model.PeerCongested, "is saturated", "are saturated",
		"Packets wait in a queue on their way, and every commit waits for the slowest link. " +
			"If the delay grows to seconds, a member is expelled.",
		"Find what fills the link, often a backup, an SST or a copy, and limit its rate.",
	},
	{
		model.PeerLossy, "loses packets", "lose packets", whyLoss,
		"Look for errors and drops with ip -s link on the hosts, and on the switch ports in between.",
	},
	{
		model.PeerStalled, "gets no packets through", "get no packets through", whyLoss,
		"Check firewalls, routes and interfaces between the hosts.",
	},
}

const whyLoss = "Each lost packet holds up the commits of all nodes until it is sent again. " +
	"After 3 s without a message the connection is dropped."

// Fault returns the leading fault of troubled links, and a clause that says it.
func (b *NetworkBlame) Fault(v *View) (f NetworkFault, clause string) {
	for _, f = range faults {
		if slices.ContainsFunc(b.Links, func(l model.PeerLink) bool { return l.Fault == f.id }) {
			break
		}
	}
	return f, b.Subject(v) + " " + humanize.Agree(len(b.Links), f.one, f.many)
}
