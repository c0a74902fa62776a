package collector

import (
	"net"
	"net/netip"
	"slices"
	"strings"
	"time"

	"github.com/galeratop/galeratop/model"
)

// Anyone who can reach a group's port can join it and be listed as a member. So the password is sent only to servers
// named by the user or an administrator: configured ones, their replication sources and wsrep_cluster_address peers,
// and servers accepted earlier. Replicas can register any address, so they are untrusted too.

// untrustedTTL is how long an untrusted member is shown after the group last listed it.
const strangerLife = time.Minute

// maxUntrusted caps untrusted members and untrusted replicas separately.
const mostStrangers = 20

// addUntrusted adds a member, or a replica of fedBy, without polling it; admit decides on that. It returns nil at the
// limit.
func (a *assembler) arrive(address, fedBy string) *node {
	alike := slices.DeleteFunc(a.nodes.strange(), func(n *node) bool { return (n.fedBy == "") != (fedBy == "") })
	if len(alike) >= mostStrangers || len(a.nodes) >= mostLeads {
		return nil
	}
	n := &node{id: address, address: address, link: model.LinkConnecting, since: time.Now(), stranger: true, fedBy: fedBy, stop: func() {}}
	a.nodes = append(a.nodes, n)
	a.looking = true
	return n
}

// admit starts polling nodes that turn out to be trusted, and drops untrusted ones that the group no longer lists.
func (a *assembler) admit(now time.Time) {
	for _, n := range a.nodes.strange() {
		switch is, known := a.trusts(n); {
		case is:
			a.accept(n, now)
		case !known:
			a.looking = true
		case n.fedBy == "" && a.nodes.anyUp() && now.Sub(n.member) > strangerLife:
			a.drop(n)
		case n.failure == nil:
			reason := "known only from " + n.namedBy() + ", so it was not sent the password"
			n.failed(&model.Failure{Kind: model.FailStranger, Since: now, Text: n.address + ": " + reason, Reason: reason})
		}
	}
}

func (n *node) namedBy() string {
	if n.fedBy != "" {
		return "its source"
	}
	return "the group"
}

func (ns nodes) strange() (out []*node) {
	for _, n := range ns {
		if n.stranger {
			out = append(out, n)
		}
	}
	return out
}

// accept trusts a node and starts polling it.
func (a *assembler) accept(n *node, now time.Time) {
	n.stranger, n.failure = false, nil
	n.setLink(model.LinkConnecting, now)
	a.follow(n)
	n.follow(n.fedBy != "")
	n.ask(now, a.rows())
}

// drainAccepted starts polling the nodes that the user has accepted since the last tick.
func (a *assembler) takeAccepted() {
	for {
		select {
		case id := <-a.c.accepted:
			if i := slices.IndexFunc(a.nodes, func(n *node) bool { return n.stranger && n.id == id }); i >= 0 {
				a.accept(a.nodes[i], time.Now())
			}
		default:
			return
		}
	}
}

// trusts reports whether a trusted server or person names the member; known is false while that
// is being determined.
func (a *assembler) trusts(n *node) (is, known bool) {
	if a.vouched(n.address) {
		return true, true
	}
	if n.fedBy != "" {
		return false, a.recalled
	}
	host, port, _ := net.SplitHostPort(n.address)
	_, literal := netip.ParseAddr(host)
	known = a.recalled
	views := make([]*model.Node, len(a.nodes))
	for i, o := range a.nodes {
		views[i] = o.view(time.Now())
	}
	for i, by := range a.nodes {
		if by.stranger || by.link != model.LinkUp {
			continue
		}
		// Check the cluster address both as of connecting and as it is now.
		for _, p := range append(model.Peers(by.sample.Server.Peers, views[i].GroupPort()), views[i].Peers()...) {
			// The port must match too, since any user of a host can listen on another one. Local users are trusted.
			if _, serves, _ := net.SplitHostPort(clientAddress(views, p)); isElsewhere(p.Host, by.address) || port != serves && !isLoopback(p.Host) {
				continue
			}
			if strings.EqualFold(p.Host, host) {
				return true, true
			}
			if literal != nil {
				continue // an untrusted name can resolve differently at any moment
			}
			named, one := a.resolve(p.Host)
			known = known && one
			if slices.Contains(named, host) {
				return true, true
			}
		}
	}
	return false, known
}

// vouched reports whether an address itself is trusted, whoever answers there.
func (a *assembler) vouched(address string) bool {
	return a.clusters.Accepted(address) || slices.Contains(a.c.options.Named, address) || a.nodes.isSource(address)
}

// isSource reports whether a trusted server replicates from an address.
func (ns nodes) isSource(address string) bool {
	return slices.ContainsFunc(ns, func(n *node) bool {
		return slices.ContainsFunc(n.sources(), func(l model.Source) bool { return l.Address() == address && !isElsewhere(l.Host, n.address) })
	})
}

// Accept lets the collector poll an untrusted node. The decision is saved in the roster.
func (c *Collector) Accept(id string) {
	select {
	case c.accepted <- id:
	default:
	}
}
