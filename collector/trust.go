package collector

import (
	"cmp"
	"context"
	"net"
	"net/netip"
	"slices"
	"strings"
	"time"

	"github.com/galeratop/galeratop/collector/member"
	"github.com/galeratop/galeratop/collector/roster"
	"github.com/galeratop/galeratop/model"
)

// Anyone who can reach a group's port can join it and be listed as a member. So the password is sent only to servers
// named by the user or an administrator: configured ones, their replication sources and wsrep_cluster_address peers,
// and servers accepted earlier. Replicas can register any address, so they are untrusted too.

// untrustedTTL is how long an untrusted member is shown after the group last listed it.
const untrustedTTL = time.Minute

// maxUntrusted caps untrusted members and untrusted replicas separately.
const maxUntrusted = 20

// addUntrusted adds a member, or a replica of fedBy, without polling it; admit decides on that. It returns nil at the
// limit.
func (a *assembler) addUntrusted(address, fedBy string) *node {
	alike := slices.DeleteFunc(a.nodes.untrusted(), func(n *node) bool { return (n.fedBy == "") != (fedBy == "") })
	if len(alike) >= maxUntrusted || len(a.nodes) >= maxLeads {
		return nil
	}
	n := &node{id: address, address: address, link: model.LinkConnecting, since: time.Now(), untrusted: true, fedBy: fedBy, stop: func() {}}
	a.nodes = append(a.nodes, n)
	a.discovering = true
	return n
}

// admit starts polling nodes that turn out to be trusted, and drops untrusted ones that the group no longer lists.
func (a *assembler) admit(now time.Time) {
	untrusted := a.nodes.untrusted()
	if len(untrusted) > 0 && a.nodes.awaitNamed(now) {
		a.discovering = true
		return
	}
	if len(untrusted) > 0 {
		a.rosterWorker.reloadSoon(now) // a person may be accepting it in another shell
	}
	for _, n := range untrusted {
		named, resolved := a.silentAt(n)
		switch is, known := a.trusts(n); {
		case named != nil:
			a.merge(n, named)
		case !resolved:
			a.discovering = true
		case is:
			a.accept(n, now)
		case !known:
			a.discovering = true
		case n.fedBy == "" && a.nodes.anyUp() && now.Sub(n.member) > untrustedTTL:
			a.drop(n)
		case n.failure == nil:
			reason := "known only from " + n.namedBy() + ", so it was not sent the password"
			n.recordFailure(&model.Failure{Kind: model.FailNotAccepted, Since: now, Text: n.address + ": " + reason, Reason: reason})
		}
	}
}

func (n *node) namedBy() string {
	if n.fedBy != "" {
		return "its source"
	}
	return "the group"
}

func (ns nodes) untrusted() (out []*node) {
	for _, n := range ns {
		if n.untrusted {
			out = append(out, n)
		}
	}
	return out
}

// accept trusts a node and starts polling it.
func (a *assembler) accept(n *node, now time.Time) {
	n.untrusted, n.failure = false, nil
	n.setLink(model.LinkConnecting, now)
	a.startPollers(n)
	n.setLead(n.fedBy != "")
	n.requestPoll(now, a.rowLimit())
}

// drainAccepted starts polling the nodes that the user has accepted since the last tick.
func (a *assembler) drainAccepted() {
	for {
		select {
		case id := <-a.c.accepted:
			if i := slices.IndexFunc(a.nodes, func(n *node) bool { return n.untrusted && n.id == id }); i >= 0 {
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
	if a.trustsAddress(n.address) {
		return true, true
	}
	if n.fedBy != "" {
		return false, a.rosterLoaded
	}
	host, port, _ := net.SplitHostPort(n.address)
	_, literal := netip.ParseAddr(host)
	known = a.rosterLoaded
	views := make([]*model.Node, len(a.nodes))
	for i, o := range a.nodes {
		views[i] = o.view(time.Now())
	}
	for i, by := range a.nodes {
		if by.untrusted || by.link != model.LinkUp {
			continue
		}
		// Check the cluster address both as of connecting and as it is now.
		for _, p := range append(model.Peers(by.sample.Server.Peers, views[i].GroupPort()), views[i].Peers()...) {
			// The port must match too, since any user of a host can listen on another one. Local users are trusted.
			if _, serves, _ := net.SplitHostPort(clientAddress(views, p)); isServerLocal(p.Host, by.address) || port != serves && !isLoopback(p.Host) {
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
	if !known {
		return false, false
	}
	return a.inOptionFiles(n)
}

// inOptionFiles reports whether the host of a trusted server names a member. A server that has not been restarted since
// the member was added does not, although its option files do.
func (a *assembler) inOptionFiles(n *node) (is, known bool) {
	names := func(p member.Member) bool { return slices.Contains(p.Addresses(), n.address) }
	known = true
	for _, by := range a.nodes {
		id, ask := &by.identity, a.c.options.Identify
		if ask == nil || by.untrusted {
			continue
		}
		whileDown := cmp.Or(id.told, &member.Identity{}).Peers
		if slices.ContainsFunc(slices.Concat(id.peers, whileDown), names) {
			return true, true
		}
		if by.link == model.LinkUp && !id.peersBusy && id.peersAt.Before(n.since) && n.failure == nil {
			view, told := by.view(time.Now()), (*member.Identity)(nil)
			id.peersBusy, id.peersAt = true, time.Now()
			read := func(ctx context.Context) { told, _ = ask(ctx, view) } // without an answer, it stays untrusted
			a.background("the members in option files", identifyTimeout, read, func(error) {
				id.peersBusy, id.peers = false, cmp.Or(told, &member.Identity{}).Peers
				a.admit(time.Now())
			})
		}
		known = known && !id.peersBusy
	}
	return false, known
}

// trustsAddress reports whether an address itself is trusted, whoever answers there.
func (a *assembler) trustsAddress(address string) bool {
	isSource := !a.c.options.InFleet && a.nodes.isSource(address)
	return a.wasAccepted(address) || slices.Contains(a.c.options.Named, address) || isSource
}

func (a *assembler) wasAccepted(address string) bool {
	if a.c.options.InFleet {
		return roster.Clusters{a.own}.Accepted(address)
	}
	return a.clusters.Accepted(address)
}

// isSource reports whether a trusted server replicates from an address.
func (ns nodes) isSource(address string) bool {
	return slices.ContainsFunc(ns, func(n *node) bool {
		return slices.ContainsFunc(n.sources(), func(l model.Source) bool { return l.Address() == address && !isServerLocal(l.Host, n.address) })
	})
}

// Accept lets the collector poll an untrusted node. The decision is saved in the roster.
func (c *Collector) Accept(id string) {
	select {
	case c.accepted <- id:
	default:
	}
}
