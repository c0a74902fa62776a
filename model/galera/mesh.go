package galera

import (
	"maps"
	"net/netip"
	"slices"
	"strings"

	"github.com/galeratop/galeratop/internal/hostport"
	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/model/sockets"
)

// This file derives the links between the members of a cluster from their hosts' sockets and error logs.
//
// Every pair of members keeps one TCP connection, also across segments. Where addresses identify its ends, it is
// judged by its sockets. Where they do not, as behind NAT or for an arbitrator, the number of connections decides.

// end is a member.
type end struct {
	id        string      // "" for a member that is neither a known node nor an arbitrator
	node      *model.Node // nil unless it is a known node
	component *model.Component
	sockets   []sockets.Socket
	counted   bool // sockets has all of its connections in its present view
	missing   int  // of those, the number that is neither open nor yet attributed to a link
}

// link is a model.PeerLink in the making.
type link struct {
	ends    [2]*end
	sockets [2][]sockets.Socket // at each end, those to the other
	open    model.Flag
	logged  []model.Evidence
}

func (l *link) other(e *end) *end {
	if l.ends[0] == e {
		return l.ends[1]
	}
	return l.ends[0]
}

// PeerLinks returns the links between all members of the snapshot's components, or nil if no host says anything about
// them.
func PeerLinks(s *model.Snapshot) []model.PeerLink {
	hasEvidence := func(n *model.Node) bool { return n.HostUsage().Sockets != nil || n.Unreached != nil }
	if !slices.ContainsFunc(s.Nodes, hasEvidence) {
		return nil
	}
	owners := ownersOf(s.Nodes)
	ends := endsOf(s, owners)
	if len(ends) > model.MostLinked {
		return nil
	}
	addOutgoing(ends, owners)
	var links []*link
	for i, a := range ends {
		for _, b := range ends[i+1:] {
			links = append(links, newLink(a, b, owners))
		}
	}
	count(ends, links, owners)
	if !hasStranger(ends, owners) {
		for _, l := range links {
			if l.ends[1].id == model.ArbitratorName && l.open == model.Off { // it shares a node's address
				l.open = model.Unknown
			}
		}
	}
	var out []model.PeerLink
	for _, l := range links {
		if l.ends[0].node != nil && l.ends[1].id != "" {
			out = append(out, l.judge(links))
		}
	}
	return out
}

// addOutgoing takes a connection to another port for a link if its address has one to a node's group port, as an
// arbitrator's has.
func addOutgoing(ends []*end, owners owners) {
	for _, e := range ends {
		if !e.counted {
			continue
		}
		for _, s := range e.node.HostUsage().Sockets.Outgoing {
			same := func(o sockets.Socket) bool { return o.Alive() && o.Remote.Addr() == s.Remote.Addr() }
			linked := func(o *end) bool { return slices.ContainsFunc(o.sockets, same) }
			if owners[s.Remote.Addr()] == nil && !linked(e) && slices.ContainsFunc(ends, linked) {
				e.sockets = append(e.sockets, s)
			}
		}
	}
}

// hasStranger reports whether a node has a socket to an address that is no node's.
func hasStranger(ends []*end, owners owners) bool {
	return slices.ContainsFunc(ends, func(e *end) bool {
		return slices.ContainsFunc(e.sockets, func(s sockets.Socket) bool { return owners[s.Remote.Addr()] == nil })
	})
}

// owners maps addresses to nodes. An address of several nodes maps to nil.
type owners map[netip.Addr]*model.Node

// ownersOf prefers the addresses that the servers announce to those that their sockets happen to have.
func ownersOf(nodes []*model.Node) owners {
	announced, all := owners{}, owners{}
	for _, n := range nodes {
		for _, host := range n.Hosts() {
			if address, err := netip.ParseAddr(host); err == nil {
				announced.claim(address.Unmap(), n)
			}
		}
		for _, s := range ownSockets(n) {
			all.claim(s.Local.Addr(), n)
		}
	}
	maps.Copy(all, announced)
	return all
}

func (o owners) claim(address netip.Addr, n *model.Node) {
	if before, claimed := o[address]; claimed && before != n {
		n = nil
	}
	o[address] = n
}

// ownSockets leaves out those of other servers on the host, if this one is bound to an address.
func ownSockets(n *model.Node) []sockets.Socket {
	reading := n.HostUsage().Sockets
	if reading == nil {
		return nil
	}
	bound := boundAddress(n)
	return slices.DeleteFunc(slices.Clone(reading.Sockets), func(s sockets.Socket) bool {
		return bound.IsValid() && s.Local.Addr() != bound
	})
}

func boundAddress(n *model.Node) netip.Addr {
	listen, _ := n.ProviderOption("gmcast.listen_addr")
	if address := addressOf(listen); !address.IsUnspecified() {
		return address
	}
	return netip.Addr{}
}

// addressOf reads tcp://ADDRESS:PORT.
func addressOf(uri string) netip.Addr {
	address, _ := netip.ParseAddr(hostport.Host(uri[strings.LastIndexByte(uri, '/')+1:]))
	return address.Unmap()
}

// endsOf returns the known nodes in the snapshot's order, and then the other members.
func endsOf(s *model.Snapshot, owners owners) (ends []*end) {
	for _, n := range s.Nodes {
		at := slices.IndexFunc(s.Components, func(c model.Component) bool {
			return slices.Contains(c.Nodes, n.ID) || slices.Contains(c.Silent, n.ID)
		})
		if at < 0 {
			continue
		}
		e := &end{id: n.ID, node: n, component: &s.Components[at]}
		// The sockets of servers that share an address cannot be told apart.
		own, err := netip.ParseAddr(n.GroupAddress().Host)
		if reading := n.HostUsage().Sockets; reading != nil && (err != nil || owners[own] == n) {
			e.sockets, e.counted = ownSockets(n), n.Up() && !isOutdated(n)
		}
		ends = append(ends, e)
	}
	for i := range s.Components {
		c := &s.Components[i]
		for range c.Arbitrators {
			ends = append(ends, &end{id: model.ArbitratorName, component: c})
		}
		if c.MayInclude != nil { // its other members may be among the nodes
			continue
		}
		for range min(int(c.Size.V)-len(c.Nodes)-len(c.Silent)-c.Arbitrators, model.MostLinked) {
			ends = append(ends, &end{component: c})
		}
	}
	return ends
}

// newLink decides what the addresses of the sockets can.
func newLink(a, b *end, owners owners) *link {
	l := &link{ends: [2]*end{a, b}}
	for i, e := range l.ends {
		peer := l.other(e).node
		if peer == nil || e.node == nil {
			continue
		}
		for _, s := range e.sockets {
			if owners[s.Remote.Addr()] != peer {
				continue
			}
			l.sockets[i] = append(l.sockets[i], s)
			if e.counted && s.Alive() {
				l.open = model.On
			}
		}
		for address, line := range e.node.Unreached {
			if owners[addressOf(address)] == peer {
				l.logged = append(l.logged, model.Evidence{Node: e.node.Name, Variable: "error log", Value: line})
			}
		}
	}
	return l
}

// count decides the other links by the number of connections that their ends have.
func count(ends []*end, links []*link, owners owners) {
	for _, e := range ends {
		e.missing = len(ends) - 1 - e.connections(ends, owners)
	}
	for decided := true; decided; {
		decided = false
		for _, e := range ends {
			decided = (e.counted && e.decide(links)) || decided
		}
	}
	for _, e := range ends {
		e.placeStranger(links, owners)
	}
}

// placeStranger gives the only connection that no address identifies to the only open link that lacks one.
func (e *end) placeStranger(links []*link, owners owners) {
	strangers := slices.DeleteFunc(slices.Clone(e.sockets), func(s sockets.Socket) bool {
		return !s.Alive() || owners[s.Remote.Addr()] != nil
	})
	var bare []*[]sockets.Socket
	for _, l := range links {
		if at := slices.Index(l.ends[:], e); at >= 0 && l.open == model.On && l.sockets[at] == nil {
			bare = append(bare, &l.sockets[at])
		}
	}
	if len(strangers) == 1 && len(bare) == 1 {
		*bare[0] = strangers
	}
}

// connections counts those that may lead to members, and several to one known node as one.
func (e *end) connections(ends []*end, owners owners) (n int) {
	seen := map[*model.Node]bool{}
	for _, s := range e.sockets {
		peer := owners[s.Remote.Addr()]
		isMember := slices.ContainsFunc(ends, func(o *end) bool { return o != e && o.node == peer })
		if s.Alive() && (peer == nil || (isMember && !seen[peer])) {
			n, seen[peer] = n+1, true
		}
	}
	return n
}

// decide settles undecided links of one end, and reports whether there were any that it could.
func (e *end) decide(links []*link) bool {
	var undecided, lacking []*link
	for _, l := range links {
		if !slices.Contains(l.ends[:], e) || l.open != model.Unknown {
			continue
		}
		undecided = append(undecided, l)
		if other := l.other(e); other.counted && other.missing > 0 {
			lacking = append(lacking, l)
		}
	}
	switch {
	case e.missing <= 0:
		return settle(slices.DeleteFunc(undecided, func(l *link) bool { return l.doubted(e, links) }), model.On)
	case len(undecided) <= e.missing:
		return settle(undecided, model.Off)
	case len(lacking) <= e.missing:
		return settle(lacking, model.Off)
	}
	return false
}

// doubted reports whether a connection that one end has to an unknown address may be another program's, and not this
// link: the other end cannot have it, or both ends are known elsewhere by their addresses.
func (l *link) doubted(e *end, all []*link) bool {
	other, undecided := l.other(e), 0
	var identified [2]bool
	for _, o := range all {
		if slices.Contains(o.ends[:], other) && o.open == model.Unknown {
			undecided++
		}
		for i, end := range l.ends {
			identified[i] = identified[i] || slices.Contains(o.ends[:], end) && o.sockets[0] != nil && o.sockets[1] != nil
		}
	}
	return other.counted && other.missing >= undecided || identified[0] && identified[1]
}

func settle(links []*link, open model.Flag) bool {
	for _, l := range links {
		if l.open = open; open == model.Off {
			l.ends[0].missing--
			l.ends[1].missing--
		}
	}
	return len(links) > 0
}

// isOutdated reports whether a node's sockets were read under another view.
func isOutdated(n *model.Node) bool {
	reading, s := n.HostUsage().Sockets, n.Status()
	return reading != nil && reading.View != sockets.View{ID: s.ConfID.V, Size: s.ClusterSize.V}
}

// PeerLinksPending reports whether a member's host has yet to show the connections of its present view.
func PeerLinksPending(s *model.Snapshot) bool {
	return slices.ContainsFunc(s.Nodes, func(n *model.Node) bool { return n.InGroup() && isOutdated(n) })
}
