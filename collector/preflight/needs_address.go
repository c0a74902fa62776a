package preflight

import (
	"cmp"
	"fmt"
	"net"
	"net/netip"
	"slices"
	"strconv"
	"strings"

	"github.com/galeratop/galeratop/internal/hostport"
	"github.com/galeratop/galeratop/model"
)

// endpoint is an address that the node listens on or announces, with the option that sets it.
type endpoint struct {
	option string
	host   string // "" if the server guesses it
	port   uint16
}

func (e endpoint) String() string { return e.host + " (" + e.option + ")" }

// name returns the option without its explanation.
func (e endpoint) name() string {
	name, _, _ := strings.Cut(e.option, ",")
	return name
}

// endpointOf parses an option's value. What it does not say is taken from fallback.
func endpointOf(option, value string, fallback endpoint) endpoint {
	if value == "" || strings.EqualFold(value, "AUTO") {
		return fallback
	}
	name, port, _ := net.SplitHostPort(hostport.Complete(value, ""))
	number, err := strconv.ParseUint(port, 10, 16)
	if err != nil {
		return endpoint{option, name, fallback.port}
	}
	return endpoint{option, name, uint16(number)}
}

const sstPort = 4444

// endpoints are the node's addresses: for the group, for an IST as announced and as bound, and for the SST script.
type endpoints struct{ group, ist, istBound, sst endpoint }

func (f *Facts) endpoints() (e endpoints) {
	values := f.Options.Value.Values
	e.group = endpointOf("gmcast.listen_addr", cmp.Or(f.setting("gmcast.listen_addr"), Listener(values)), endpoint{port: 4567})
	node := endpointOf("wsrep_node_address", values["wsrep_node_address"], f.guessed())
	base := endpointOf("base_host", f.setting("base_host"), node)
	e.ist = endpointOf("ist.recv_addr", f.setting("ist.recv_addr"), endpoint{base.option, base.host, e.group.port + 1})
	e.istBound = endpointOf("ist.recv_bind", f.setting("ist.recv_bind"), e.ist)
	const receive = "wsrep_sst_receive_address"
	e.sst = endpointOf(receive, f.Around.Transfer.Value.Options[receive], endpoint{node.option, node.host, sstPort})
	return e
}

// guessed returns the address that MariaDB takes without wsrep_node_address, if that is bind_address.
func (f *Facts) guessed() endpoint {
	ip, err := netip.ParseAddr(f.Around.Transfer.Value.Options["bind_address"])
	if err != nil || ip.IsUnspecified() || f.Around.Build.Flavour != model.FlavourMariaDB {
		return endpoint{}
	}
	return endpoint{option: "wsrep_node_address, which defaults to bind_address", host: ip.String()}
}

// HostNames returns the names whose addresses belong in Around.Resolved.
func (f *Facts) HostNames() []string {
	e := f.endpoints()
	names := append(make([]string, 0, 4+len(f.Peers)), e.group.host, e.ist.host, e.istBound.host, e.sst.host)
	for _, p := range f.Peers {
		names = append(names, hostport.Host(p.Address))
	}
	slices.Sort(names)
	return slices.DeleteFunc(slices.Compact(names), func(name string) bool {
		_, err := netip.ParseAddr(name)
		return name == "" || err == nil
	})
}

// resolve returns a host's addresses, and whether they are known.
func (c *analysis) resolve(name string) ([]netip.Addr, bool) {
	if ip, err := netip.ParseAddr(name); err == nil {
		return []netip.Addr{ip.Unmap()}, true
	}
	ips, known := c.Around.Resolved[name]
	return ips, known
}

// every reports whether a host is known to have addresses, and all of them are of a kind.
func (c *analysis) every(name string, is func(netip.Addr) bool) bool {
	ips, _ := c.resolve(name)
	return len(ips) > 0 && !slices.ContainsFunc(ips, func(ip netip.Addr) bool { return !is(ip) })
}

// livePeersAre reports whether there are peers that listen, and all their addresses are of a kind.
func (c *analysis) livePeersAre(is func(netip.Addr) bool) bool {
	live := c.answered(Listens)
	return live != nil && !slices.ContainsFunc(live, func(p Peer) bool { return !c.every(hostport.Host(p.Address), is) })
}

// foreign reports whether an address is known not to be this host's.
func (c *analysis) foreign(ip netip.Addr) bool {
	return c.Around.Network.Known() && !ip.IsUnspecified() && !c.Around.Network.Value.Has(ip)
}

func (c *analysis) addressLacks() []lack {
	e := c.endpoints()
	out := slices.Concat(c.groupLacks(e.group), c.peerLacks())
	ist := slices.Concat(c.bindLacks(e.istBound, "IST"), c.announceLacks(e.ist, e))
	if c.Around.Build.Library.Major == 3 { // it falls back to an SST; Galera 4 needs the IST port after an SST too
		for i := range ist {
			ist[i].weight = min(ist[i].weight, doubtful)
		}
	}
	out = append(out, ist...)
	if scripted(c.option("wsrep_sst_method")) && c.Around.Transfer.Known() {
		sst := c.takenLacks(c.sstListener(e.sst), "state transfer")
		if e.sst.option != e.ist.option {
			sst = append(sst, c.announceLacks(e.sst, e)...)
		}
		out = append(out, c.ofScript(sst)...)
	}
	if why := c.Around.Network.Unknown; why != "" {
		out = append(out, lack{text: "whether its addresses are this host's and its ports are free: " + why, atStart: true})
	}
	return append(out, notChecked("whether the members can connect to its ports", "nothing listens on all of them before it joins"))
}

func (c *analysis) groupLacks(group endpoint) []lack {
	out := c.bindLacks(group, "group")
	for i := range out {
		out[i].atStart = true
	}
	if c.every(group.host, netip.Addr.IsLoopback) && c.livePeersAre(c.foreign) {
		out = append(out, lack{
			reason: "address-loopback", weight: fatal, text: "it talks to the cluster from " + group.String() + ", which no other host can reach",
			do: "Set gmcast.listen_addr to an address that the members can reach, or remove it.",
		})
	}
	return out
}

// bindLacks checks that the node can listen at an address.
func (c *analysis) bindLacks(e endpoint, purpose string) []lack {
	l := lack{reason: "address-not-own", weight: fatal, do: "Correct " + e.name() + "."}
	if purpose == "IST" {
		l.do += " Behind NAT, set ist.recv_bind to an address of this host."
	}
	switch ips, known := c.resolve(e.host); {
	case known && len(ips) == 0:
		l.text = "the name " + e.String() + " does not resolve, so it cannot open its " + purpose + " port"
	case c.every(e.host, c.foreign) && !c.Around.Network.Value.AnyBinds:
		l.text = e.String() + " is not an address of this host, so it cannot open its " + purpose + " port"
	case purpose == "group" && !c.stopped(): // the port is its own
		return nil
	default:
		return c.takenLacks(e, purpose)
	}
	return []lack{l}
}

func (c *analysis) stopped() bool {
	runs, known := c.running()
	return known && !runs
}

// takenLacks checks that a port is free. A server that runs and is not Synced may hold it for its own transfer.
func (c *analysis) takenLacks(e endpoint, purpose string) []lack {
	if !c.stopped() && (c.self() == nil || !c.self().Synced()) {
		return []lack{notChecked("whether its "+purpose+" port is free", "its own server may be using it")}
	}
	taken := func(ip netip.Addr) bool { return c.Around.Network.Value.Taken(netip.AddrPortFrom(ip, e.port)) }
	if !c.every(cmp.Or(e.host, "0.0.0.0"), taken) {
		return nil
	}
	l := lack{
		reason: "port-taken", weight: fatal, text: fmt.Sprintf("another process listens on its %s port, %d", purpose, e.port),
		do: fmt.Sprintf("Find it with ss -ltnp 'sport = :%d'. If it is a socat or rsync left by an aborted transfer, end it.", e.port),
	}
	if e.host == "" { // the server may guess another address than the one that is taken
		l.weight = doubtful
	}
	return []lack{l}
}

// sstListener returns where the script listens: rsync on the announced address if the host has it, the others on all.
func (c *analysis) sstListener(e endpoint) endpoint {
	if usesRsync(c.option("wsrep_sst_method")) && !c.every(e.host, c.foreign) {
		return e
	}
	if c.every(e.host, netip.Addr.Is6) {
		return endpoint{e.option, "::", e.port}
	}
	return endpoint{e.option, "0.0.0.0", e.port}
}

// announceLacks checks an address that the donor is told to connect to.
func (c *analysis) announceLacks(e endpoint, all endpoints) []lack {
	local := func(ip netip.Addr) bool { return ip.IsLoopback() || ip.IsUnspecified() }
	do := "Set " + e.name() + " to the address at which the members reach this host."
	ips, known := c.resolve(e.host)
	switch {
	case e.host == "":
		return []lack{notChecked("the address that it gives its donor", "wsrep_node_address is not set, so the server guesses one")}
	case !known:
		return []lack{notChecked("the address that it gives its donor", e.String()+" was not resolved on its host")}
	case c.every(e.host, local) && c.livePeersAre(c.foreign):
		return []lack{c.unlessNamed(e, lack{
			reason: "address-loopback", weight: fatal, text: "it tells its donor to send to " + e.String() + ", which is the donor itself", do: do,
		})}
	case e == all.ist && c.every(all.istBound.host, netip.Addr.IsLoopback) && c.livePeersAre(c.foreign):
		return []lack{{
			reason: "address-loopback", weight: fatal, text: "it waits for its IST on " + all.istBound.String() + ", which no other host can reach",
			do: "Set ist.recv_bind to an address that the members can reach, or remove it.",
		}}
	case e == all.istBound, len(ips) > 0 && !c.every(e.host, c.foreign):
		return nil
	case all.istBound.option == "ist.recv_bind" || c.joinedWith(e): // set up for NAT
		return []lack{notChecked("whether "+e.String()+" leads to this host", "it is not one of its own, as behind NAT")}
	}
	return []lack{{
		reason: "address-not-own", weight: doubtful, do: do,
		text: "it tells its donor to send to " + e.String() + ", which is not an address of this host: that works only through NAT",
	}}
}

// unlessNamed lists a lack as unchecked if it rests on a name, which the donor resolves for itself. Debian gives a
// host's own name a loopback address, but Galera then listens there too.
func (c *analysis) unlessNamed(e endpoint, l lack) lack {
	_, err := netip.ParseAddr(e.host)
	switch {
	case err == nil, e.host == "localhost":
		return l
	case e == c.endpoints().istBound:
		l.text = e.String() + " is a loopback address on this host, so it waits for its IST where no other host can reach it"
		return l
	}
	return notChecked("the address that it gives its donor", "the donor resolves "+e.String()+" for itself")
}

// joinedWith reports whether the running server is a member with this very address.
func (c *analysis) joinedWith(e endpoint) bool {
	value, _ := c.self().Running(e.option)
	return value != "" && c.self().Synced() && endpointOf(e.option, value, e) == e
}

// peerLacks checks that the list of members leads to one, whatever they say over SQL.
func (c *analysis) peerLacks() []lack {
	listed := slices.DeleteFunc(slices.Clone(c.Peers), func(p Peer) bool { return p.From != FromAddress })
	switch {
	case len(listed) == 0, slices.ContainsFunc(listed, func(p Peer) bool { return p.Answer == Listens }):
		return nil
	case c.Around.Remote:
		return []lack{notChecked("whether it can reach the members' group port", "only galeratop preflight on its own host can try that")}
	}
	// A member that has this node in its own list may still call it.
	return []lack{{
		reason: "group-port-closed", weight: doubtful,
		text: "no group port in its wsrep_cluster_address answers (" + addresses(listed) + "), although the cluster runs",
		do:   "Check that list, and the firewalls between this host and the members.",
	}}
}
