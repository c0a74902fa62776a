package collector

import (
	"cmp"
	"slices"
	"strings"
	"time"

	"github.com/galeratop/galeratop/internal/hostport"
	"github.com/galeratop/galeratop/model"
)

func (ns nodes) byAddress(address string) *node {
	if i := slices.IndexFunc(ns, func(n *node) bool { return n.hasAddress(address) }); i >= 0 {
		return ns[i]
	}
	return nil
}

// index fills out with the result of byAddress for all addresses.
func (ns nodes) index(out map[string]*node) {
	clear(out)
	for _, n := range slices.Backward(ns) {
		out[n.address], out[cmp.Or(n.ownAddress(), n.address)] = n, n
		for _, alias := range n.aliases {
			out[alias] = n
		}
	}
}

func (a *assembler) drop(n *node) {
	n.stop()
	a.nodes = slices.DeleteFunc(a.nodes, func(o *node) bool { return o == n })
}

// add returns the node at an address, creating it and starting its pollers if it is new.
func (a *assembler) add(address string) *node {
	if n := a.nodes.byAddress(address); n != nil {
		return n
	}
	n := &node{id: address, address: address, link: model.LinkConnecting, since: time.Now()}
	a.startPollers(n)
	a.nodes = append(a.nodes, n)
	return n
}

// startPollers gives the node new pollers. A poll that earlier ones had in flight will never be answered.
func (a *assembler) startPollers(n *node) {
	n.pollStarted = time.Time{}
	n.poller = &poller{
		address: n.address, config: a.c.options.Driver, demand: &a.c.demand,
		wake: make(chan request, 1), results: a.results, retryNow: make(chan struct{}, 1), failures: &a.failures,
	}
	n.slowPoller, n.causalPoller = a.newSlowPoller(n, slowLane), a.newSlowPoller(n, causalLane)
	n.poller.setLead(n.lead)
	stopFast, stopSlow, stopCausal := a.spawn(n.poller.run), a.spawn(n.slowPoller.run), a.spawn(n.causalPoller.run)
	n.profilePoller, n.osThreadsPoller = a.newSlowPoller(n, profileLane), a.newSlowPoller(n, osThreadsLane)
	stopProfile, stopOSThreads := a.spawn(n.profilePoller.run), a.spawn(n.osThreadsPoller.run)
	n.stop = func() { stopFast(); stopSlow(); stopCausal(); stopProfile(); stopOSThreads() }
}

func (a *assembler) newSlowPoller(n *node, l lane) *slowPoller {
	return &slowPoller{
		failures: &a.failures, delay: &n.poller.delay,
		lane: l, id: n.id, address: n.address, config: a.c.options.Driver, demand: &a.c.demand, wanted: &n.wanted,
		wake: make(chan *model.Sample, 1), refresh: make(chan model.Subject, 1), results: a.slow,
	}
}

// hasAddress reports whether the address is known to reach this node.
func (n *node) hasAddress(address string) bool {
	return address == n.address || slices.Contains(n.aliases, address) ||
		(n.sample != nil && n.sample.Server.Incoming == address)
}

// withPort adds the default port to an address that has none.
func withPort(address string) string {
	if strings.HasPrefix(address, "/") {
		return address
	}
	return hostport.Complete(address, "3306")
}

// isJoining reports whether the node's view may be a past one: an IST replays those that it has missed.
func (n *node) isJoining() bool { return n.sample.Status.State() == model.StateJoining }

// discover adds the members that a node's group lists.
func (a *assembler) discover(n *node) {
	a.nodes.index(a.known) // every node lists every other on every tick
	for address := range n.sample.Status.EachMember {
		m := a.known[address]
		if address == n.ownAddress() {
			m = n // others may announce the same
		}
		if m != nil && !strings.HasPrefix(address, "/") {
			m.setLead(false)
		} else {
			m = a.addMember(address)
		}
		isPresent := m == n || !n.isJoining()
		if m != nil && (isPresent || m.member.IsZero()) {
			m.member = n.sample.At
		}
		if m != nil && m.sample == nil && a.c.options.OnMember != nil {
			a.c.options.OnMember(m.address)
		}
	}
}

// addMember returns the node for an address that a server lists as a member, adding it as untrusted if it is new. It
// returns nil if the address is unusable or there are too many nodes.
func (a *assembler) addMember(address string) *node {
	if address == "" || isPlaceholder(address) || strings.HasPrefix(address, "/") {
		return nil // a server must not point us at local sockets
	}

	if a.inKubernetes() {
		return a.podAt(address)
	}
	complete := withPort(address)
	if a.nodes.byAddress(complete) == nil {
		a.followContainers()
	}
	i := slices.IndexFunc(a.nodes, func(n *node) bool { return n.hasAddress(address) || n.hasAddress(complete) })
	if i >= 0 {
		a.nodes[i].setLead(false)
		return a.nodes[i]
	}
	if stopped := a.unplaced(); len(stopped) > 0 {
		return a.nodes.place(complete, stopped)
	}
	return a.addUntrusted(complete, "")
}

// duplicate reports whether a sample came from another node's server and must be discarded. Two names of one server are
// merged into one node. An address that used to reach a different server is a load balancer, so its node switches to
// the server's own address.
func (a *assembler) duplicate(n *node, s *model.Sample) bool {
	if a.isPinned(n) {
		return false
	}
	moved := n.sample != nil && n.sample.Server.UUID != s.Server.UUID
	if moved && !isReplacement(n.sample, s) {
		n.elsewhere++
	}
	i := slices.IndexFunc(a.nodes, func(o *node) bool {
		return o != n && o.sample != nil && o.sample.Server.UUID == s.Server.UUID
	})
	if i < 0 {
		return false
	}
	other := a.nodes[i]
	if own := n.ownAddress(); moved && own != "" && own != n.address {
		return a.readdress(n, withPort(own))
	}
	switch {
	case moved:
		return false
	case n.configured() && !other.configured():
		// Whichever answered first: plans, host_names and ssh know the node by the address that a person wrote.
		a.merge(other, n)
		return false
	case n.sample == nil:
		a.merge(n, other)
		return true
	}
	return false
}

// isReplacement reports whether a server has taken the place of another, as on a new VM or with a moved data directory.
// Behind a balancer, both would have been running.
func isReplacement(before, now *model.Sample) bool {
	up := now.Status.Uptime
	startedSince := up.Known && time.Duration(up.V)*time.Second < now.At.Sub(before.At)
	return startedSince && before.Server.Incoming == now.Server.Incoming
}

// configured reports whether a person has named the node's address.
func (n *node) configured() bool { return n.seed || n.expected }

// merge drops a node that has turned out to be another address of the one that is kept.
func (a *assembler) merge(dropped, kept *node) {
	a.drop(dropped)
	for _, name := range append([]string{dropped.address}, dropped.aliases...) {
		kept.addAlias(name)
	}
	kept.seed, kept.expected = kept.seed || dropped.seed, kept.expected || dropped.expected
}

// leaveBalancer switches a node behind a load balancer to its own address, provided that another node is reachable that
// way.
func (a *assembler) leaveBalancer(n *node) {
	if a.isPinned(n) {
		return // it was made anew between two statements
	}
	n.elsewhere++
	own := n.ownAddress()
	if own == "" || withPort(own) == n.address {
		return
	}
	if slices.ContainsFunc(a.nodes, func(o *node) bool { return o != n && o.link == model.LinkUp && o.ownAddress() == o.address }) {
		a.readdress(n, withPort(own))
	}
}

// ownAddress returns the address under which the group last listed the node.
func (n *node) ownAddress() string {
	if n.sample == nil {
		return ""
	}
	return n.sample.Server.Incoming
}

// readdress moves the node to another address, if that is trusted, and keeps the old one as an alias.
func (a *assembler) readdress(n *node, address string) bool {
	if is, _ := a.trusts(&node{address: address}); !is {
		return false
	}
	a.move(n, address)
	return true
}

func (a *assembler) move(n *node, address string) {
	n.stop()
	n.aliases = append(slices.DeleteFunc(n.aliases, func(alias string) bool { return alias == address }), n.address)
	n.address = address
	n.failure, n.misnamed, n.refusals = nil, nil, refusals{}
	n.setLink(model.LinkConnecting, time.Now())
	a.startPollers(n)
	n.requestPoll(time.Now(), a.rowLimit())
}

// isPlaceholder reports whether a server has announced a word for lack of an address, as with bind_address on loopback.
func isPlaceholder(address string) bool {
	return strings.EqualFold(address, "AUTO") || strings.EqualFold(address, "unspecified")
}

// nameUnsampled names nodes that never answered from the others' membership tables: a joiner's client port is closed
// during an SST.
func (ns nodes) nameUnsampled() {
	for _, n := range ns {
		if n.sample != nil {
			continue
		}
		for _, o := range ns {
			if o.slow.Members == nil {
				continue
			}
			for _, m := range o.slow.Members.Rows {
				if m.Name != "" && m.Address != "" && (n.hasAddress(m.Address) || n.hasAddress(withPort(m.Address))) {
					n.name = m.Name
				}
			}
		}
	}
}
