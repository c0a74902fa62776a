package collector

import (
	"net"
	"net/netip"
	"slices"

	"github.com/galeratop/galeratop/model"
)

// useCertifiedName moves a node that the group lists by IP address to the name in its certificate, if a trusted server lists
// that name and it stands for this address. The next connection is then verified as if the user had given the name.
func (a *assembler) useCertifiedName(n *node) {
	if n.misnamed == nil || n.configured() || slices.Contains(a.c.options.Named, n.address) {
		return
	}
	host, port, _ := net.SplitHostPort(n.address)
	ip, err := netip.ParseAddr(host)
	if err != nil {
		return
	}
	for _, name := range a.listedNames(n) {
		address := net.JoinHostPort(name, port)
		if other := a.nodes.byAddress(address); n.misnamed.VerifyHostname(name) != nil || (other != nil && other != n) {
			continue
		}
		found, known := a.resolve(name)
		a.discovering = a.discovering || !known
		if standsFor(found, ip) && a.readdress(n, address) {
			return
		}
	}
}

// listedNames returns the hosts in the cluster addresses of the servers that answer, and those that the node was known by
// earlier: the server that listed them may be down.
func (a *assembler) listedNames(n *node) (names []string) {
	for _, by := range a.nodes {
		if by.link != model.LinkUp {
			continue
		}
		for _, p := range model.Peers(by.sample.Server.Peers, model.GroupPort) {
			names = append(names, p.Host)
		}
	}
	if earlier := a.own.Node(n.address); earlier != nil {
		for _, alias := range earlier.Aliases {
			host, _, _ := net.SplitHostPort(alias)
			names = append(names, host)
		}
	}
	return names
}

// standsFor reports whether the addresses of a name are those of one host: ip, and at most some of the other IP version.
func standsFor(addresses []string, ip netip.Addr) bool {
	return slices.Contains(addresses, ip.String()) && !slices.ContainsFunc(addresses, func(address string) bool {
		other, _ := netip.ParseAddr(address)
		return other != ip && other.Is4() == ip.Is4()
	})
}

// takenForMembers reports whether the names in a Primary node's cluster address that the name server does not answer for
// can all be members that are known by address. As nodes of their own they would count twice.
func (a *assembler) takenForMembers(views []*model.Node, by *model.Node) bool {
	peers, unanswered, unnamed := by.Peers(), 0, 0
	for _, p := range peers {
		isRead := func(n *model.Node) bool { return n.Sample != nil && n.IsPeer(p) }
		if a.hosts[p.Host].unanswered && !slices.ContainsFunc(views, isRead) {
			unanswered++
		}
	}
	for i, n := range views {
		if n.Sample != nil && !a.nodes[i].member.IsZero() && !slices.ContainsFunc(peers, n.IsPeer) {
			unnamed++
		}
	}
	return by.Status().InPrimary() && unanswered <= unnamed
}
