package collector

import (
	"net"
	"net/netip"
	"slices"
	"strings"
	"time"

	"github.com/galeratop/galeratop/model"
)

// Anyone who can reach a group's port can join it, and is then listed as a member everywhere. So
// the account's password is sent only to servers that a person or an administrator's file named:
// those that were given, those in the wsrep_cluster_address of such a server or that it replicates
// from, and those that were accepted before. The replicas of a server register under any address
// that they like, so that they are strangers too.

// strangerLife is how long a stranger is shown after the group has named it last.
const strangerLife = time.Minute

// mostStrangers bounds how many members are shown that nobody here named.
const mostStrangers = 20

// arrive adds a member, or a replica of a node, that a server names. admit decides whether it may be
// queried. Neither kind takes the other's room.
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

// admit queries the members that a trusted server or person turns out to have named, and drops
// strangers that the group no longer names.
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

// namedBy is who tells of a stranger.
func (n *node) namedBy() string {
	if n.fedBy != "" {
		return "its source"
	}
	return "the group"
}

// strange are the members that are not queried.
func (ns nodes) strange() (out []*node) {
	for _, n := range ns {
		if n.stranger {
			out = append(out, n)
		}
	}
	return out
}

// accept starts querying a member.
func (a *assembler) accept(n *node, now time.Time) {
	n.stranger, n.failure = false, nil
	n.setLink(model.LinkConnecting, now)
	a.follow(n)
	n.follow(n.fedBy != "")
	n.ask(now, a.rows())
}

// takeAccepted adds the members that a person has accepted since the last tick.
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
		// By the time that it was connected to, and as it is now.
		for _, p := range append(model.Peers(by.sample.Server.Peers, views[i].GroupPort()), views[i].Peers()...) {
			// Any user of a host can listen at another port there. Here, whoever could is a colleague.
			if _, serves, _ := net.SplitHostPort(clientAddress(views, p)); isElsewhere(p.Host, by.address) || port != serves && !isLoopback(p.Host) {
				continue
			}
			if strings.EqualFold(p.Host, host) {
				return true, true
			}
			if literal != nil {
				continue // what a name that nobody here chose leads to may change at any moment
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

// Accept lets the collector ask a member that only the group names. It is remembered.
func (c *Collector) Accept(id string) {
	select {
	case c.accepted <- id:
	default:
	}
}
