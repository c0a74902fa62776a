package service

import (
	"cmp"
	"net"
	"slices"
	"time"

	"github.com/galeratop/galeratop/collector/grouptls"
	"github.com/galeratop/galeratop/collector/host"
	"github.com/galeratop/galeratop/collector/inventory"
	"github.com/galeratop/galeratop/collector/preflight"
	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/model/galera"
)

// change alters the facts of a start as the steps before it will. The facts, their State and Around are copies.
type change func(*preflight.Facts)

func withoutState(f *preflight.Facts) {
	f.State.Grastate, f.State.Gvwstate = host.Part[*host.Grastate]{}, host.Part[*host.Gvwstate]{}
}

// asFirst relies on the other guards of a bootstrap.
func asFirst(f *preflight.Facts) { f.Bootstrapping, f.Chosen = true, true }

func othersStopped(f *preflight.Facts) {
	f.Snapshot, f.Peers, f.Around.Donors, f.Around.Greetings = nil, nil, nil, nil
}

func marked(f *preflight.Facts) {
	if g := f.State.Grastate.Value; g != nil {
		safe := *g
		safe.SafeToBootstrap, f.State.Grastate.Value = true, &safe
	}
}

// upgraded forgets what is installed.
func upgraded(f *preflight.Facts) {
	f.Around.Build, f.MissingPackage = galera.Build{Flavour: f.Around.Build.Flavour}, ""
}

// startFacts combines the readings of the hosts with the snapshot.
func (c *hostCase) startFacts(before ...change) *preflight.Facts {
	r := c.reading()
	f, state := hostFacts(r), *r.State
	state.StartDelay = host.Part[time.Duration]{} // the run waits for that
	f.Name, f.Self, f.Snapshot, f.State = c.node.Name, c.node.ID, c.Snapshot, &state
	f.Recovered, f.Empty.Value, f.MissingPackage = r.Recovered, state.Empty, r.Installed.MissingPackage
	f.AcceptSST, f.GivenUp = true, slices.Contains(c.subject.order.Losers, c.node.ID)
	if bytes, measured, _ := dataSize(r); measured {
		f.OwnSize.Value = bytes
	} else {
		f.OwnSize.Unknown = "its data was not measured"
	}
	f.Around.At, f.Around.Build = c.At, r.Build()
	f.Around.Build.Flavour = cmp.Or(r.Installed.Flavour, r.Flavour)
	if f.Around.Remote {
		f.Peers = preflight.ListedPeers(f.Options.Value.Values, func(member string) bool { return c.isOwn(member, f) })
		for i := range f.Peers {
			f.Peers[i].Answer = c.answerOf(f.Peers[i].Address)
		}
	}
	for _, n := range c.Others(func(*model.Node) bool { return true }) {
		c.addMember(f, n)
	}
	for _, apply := range before {
		apply(f)
	}
	return f
}

// hostFacts returns a copy of what a reading knows about a start. r may be nil.
func hostFacts(r *inventory.Reading) *preflight.Facts {
	const unread = "it was not read"
	if r != nil && r.Start != nil {
		f, around := *r.Start, *r.Start.Around
		f.Around = &around
		return &f
	}
	f := &preflight.Facts{Around: &preflight.Around{Remote: true}}
	f.Provider.Unknown, f.Around.Network.Unknown, f.Around.Transfer.Unknown = unread, unread, unread
	f.Around.Certificates.Unknown, f.Around.Authorities.Unknown = unread, unread
	if r != nil && r.State != nil {
		f.Options.Value.Values, f.Options.Unknown = r.State.Options.Value.Values, r.State.Options.Unknown
	}
	return f
}

// addMember adds what is known of another member: as a donor, or as one that has to join later.
func (c *hostCase) addMember(f *preflight.Facts, n *model.Node) {
	r := c.subject.Reading(n.ID)
	theirs := hostFacts(r)
	if name := theirs.Options.Value.Values["wsrep_cluster_name"]; name != "" {
		f.ClusterNames = append(f.ClusterNames, name)
	} else if n.Sample != nil && n.Sample.Server.ClusterName != "" {
		f.ClusterNames = append(f.ClusterNames, n.Sample.Server.ClusterName)
	}
	if !n.Synced() {
		return
	}
	d := preflight.Donor{Node: n, Transfer: theirs.Around.Transfer, Authorities: theirs.Around.Authorities}
	d.Accounts.Unknown, d.Disk.Unknown = "not queried over SQL", "its host was not read"
	if r != nil && r.State != nil {
		d.Disk = r.State.Disk
	}
	if bytes, measured, _ := dataSize(r); measured {
		d.Size = model.N(bytes)
	}
	f.Around.Donors = append(f.Around.Donors, d)
	// From here its group port may be closed, but its options and files say how it would greet.
	if _, told := n.Running("wsrep_provider_options"); told && f.Around.Remote && c.reading().Start != nil {
		greeting := preflight.Greeting{Address: n.Name, Plain: !galera.UsesTLS(n)}
		if own := theirs.Around.Certificates.Value; len(own) > 0 {
			greeting.Chain = grouptls.Path(own[0], slices.Concat(own, d.Authorities.Value))
		}
		f.Around.Greetings = append(f.Around.Greetings, greeting)
	}
}

// isOwn reports whether an entry of wsrep_cluster_address is known to be the node itself.
func (c *hostCase) isOwn(member string, f *preflight.Facts) bool {
	name, port, _ := net.SplitHostPort(member)
	listens, ownPort, _ := net.SplitHostPort(preflight.Listener(f.Options.Value.Values))
	if ip := net.ParseIP(listens); ip != nil && !ip.IsUnspecified() && net.ParseIP(name) != nil {
		return port == ownPort && name == listens
	}
	shared := c.Others(func(n *model.Node) bool { return c.isHostOf(n, name) }) // as behind tunnels
	return port == ownPort && c.isHostOf(c.node, name) && len(shared) == 0
}

func (c *hostCase) isHostOf(n *model.Node, name string) bool {
	hostName, _ := c.hosts.Of(n)
	bare, _, _ := net.SplitHostPort(n.Address)
	return name == hostName || name == bare
}

// answerOf returns what a peer would answer the node. That a member is down says nothing of its port.
func (c *hostCase) answerOf(address string) preflight.Answer {
	name, _, _ := net.SplitHostPort(address)
	if len(c.Others(func(n *model.Node) bool { return n.Up() && n.Status().InPrimary() && c.isHostOf(n, name) })) > 0 {
		return preflight.Listens
	}
	return preflight.Silent
}
