package collector

import (
	"net"
	"net/netip"
	"slices"
	"strings"
	"time"

	"github.com/galeratop/galeratop/model"
)

// The group lists a node by what it announces in wsrep_node_incoming_address. Behind NAT or a virtual IP that is not
// where the node is reached from here. Such an address only identifies the node: it gains no trust from it.

// announceWait is how long new members wait for the nodes that the user named, which may turn out to be the same.
const announceWait = time.Second

// awaitNamed reports whether a node that the user named is about to give its first answer.
func (ns nodes) awaitNamed(now time.Time) bool {
	return slices.ContainsFunc(ns, func(n *node) bool {
		return n.configured() && n.link == model.LinkConnecting && now.Sub(n.since) < announceWait
	})
}

// silentAt returns the configured node whose name stands for a member's IP address and for no other. It has never answered,
// so it cannot tell that the entry is its own. resolved is false while a name is being looked up.
func (a *assembler) silentAt(member *node) (named *node, resolved bool) {
	ip, port, _ := net.SplitHostPort(member.address)
	if _, err := netip.ParseAddr(ip); err != nil || member.fedBy != "" {
		return nil, true
	}
	resolved = true
	for _, n := range a.nodes {
		host, serves, _ := net.SplitHostPort(n.address)
		if !n.configured() || n.sample != nil || serves != port {
			continue
		}
		addresses, known := a.resolve(host)
		if slices.Equal(addresses, []string{ip}) {
			return n, true
		}
		resolved = resolved && known
	}
	return nil, resolved
}

// dropStandIn drops the node that was made from the group's list before n had told that this entry is its own.
func (a *assembler) dropStandIn(n *node) {
	own := n.ownAddress()
	if own == "" || own == n.address {
		return
	}
	i := slices.IndexFunc(a.nodes, func(o *node) bool { return o.address == withPort(own) && o.sample == nil })
	if i < 0 {
		return
	}
	o := a.nodes[i]
	if namedElsewhere := o.seed || o.expected || o.origin || o.fedBy != ""; !namedElsewhere {
		a.drop(o)
	}
}

// rememberedAddress returns the address to store for a node that has answered, and whether it may be sent the password
// tomorrow. The announced one is preferred, since the dialled one may lead elsewhere by then. While DNS has yet to
// tell, known is false.
func (a *assembler) rememberedAddress(n *node) (address string, accepted, known bool) {
	own := n.ownAddress()
	if own == "" || withPort(own) == n.address {
		return n.address, true, true
	}
	shared := slices.ContainsFunc(a.nodes, func(o *node) bool { return o != n && o.ownAddress() == own })
	own = withPort(own)
	trusted, known := a.trusts(&node{address: own})
	if !shared && (trusted || slices.Contains(n.aliases, own)) {
		return own, true, true
	}
	tunnel := isLocal(n.address) && !isLocal(own)
	if passing := tunnel || strings.HasPrefix(n.address, "/") || n.elsewhere > 0; passing {
		return own, false, known
	}
	return n.address, true, known
}
