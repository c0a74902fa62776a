package collector

import (
	"cmp"
	"context"
	"net"
	"slices"
	"strings"
	"time"

	"github.com/galeratop/galeratop/collector/member"
	"github.com/galeratop/galeratop/model"
)

// A server that is down cannot say who it is, nor who the other members are, and its address may be a virtual IP or a
// second name. Its host can.

const (
	identifyTimeout = 10 * time.Second
	locateTimeout   = 6 * identifyTimeout // for all addresses of a host
	identifyRetry   = 5 * time.Second
)

// hostIdentity is what is known of a node apart from its server.
type hostIdentity struct {
	told       *member.Identity // by its host; nil until then
	remembered string           // its own address, by the roster
	listed     bool             // the option files of a host name it
	busy       bool
	began      time.Time // when its host was last asked

	// These are for the members that its option files name while its server runs.
	peers     []member.Member
	peersBusy bool
	peersAt   time.Time
}

// identify asks the host of a node that does not answer, once in each outage.
func (a *assembler) identify(n *node, now time.Time) {
	id, ask := &n.identity, a.c.options.Identify
	if ask == nil || a.isPinned(n) || !n.needsIdentity(now) {
		return
	}
	first := id.began.IsZero()
	if first {
		a.pendingProbes++
	}
	view, home := n.view(now), a.homeOf(n)
	// One of several seeds is the node's own by the person's word, even on another network.
	mayFloat := n.seed && !n.expected && len(a.c.options.Seeds) == 1
	var told *member.Identity
	var address string
	read := func(ctx context.Context) {
		told, address = locate(ctx, ask, *view, home, mayFloat && !isLocal(view.Address))
	}
	id.busy, id.began = true, now
	a.background("the identity of hosts", locateTimeout, read, func(bug error) {
		id.busy = false
		if first {
			a.pendingProbes--
		}
		if absent := slices.Contains(a.nodes, n) && n.link != model.LinkUp; absent && bug == nil {
			a.takeIdentity(n, told, address)
			a.probeArbitrators(time.Now())
		}
		if !slices.ContainsFunc(a.nodes, func(o *node) bool { return o.identity.busy && o.configured() }) {
			a.addListed()
		}
		a.markSettled()
	})
}

func (n *node) needsIdentity(now time.Time) bool {
	id := &n.identity
	isReplication := n.origin || n.fedBy != ""
	known := n.ownAddress() == n.address || (id.told != nil && id.began.After(n.since))
	waits := id.busy || now.Sub(id.began) < identifyRetry
	return !isReplication && !known && !waits
}

// homeOf returns the trusted address under which the group has listed a node, if it is dialled at another host.
func (a *assembler) homeOf(n *node) string {
	home := cmp.Or(n.ownAddress(), n.identity.remembered)
	if home == n.address || isLocal(home) || !a.trustsAddress(home) {
		return ""
	}
	return home
}

type identifier = func(context.Context, *model.Node) (*member.Identity, error)

// locate returns what a node's host says, or nil, and the address at which the node is to be reached from now on.
func locate(ctx context.Context, ask identifier, n model.Node, home string, mayFloat bool) (*member.Identity, string) {
	dialled := n.Address
	at := func(address string) *member.Identity {
		ctx, cancel := context.WithTimeout(ctx, identifyTimeout)
		defer cancel()
		n.Address = address
		told, _ := ask(ctx, &n) // the reading of its host says why not
		return told
	}
	told := at(dialled)
	name, _, _ := net.SplitHostPort(dialled)
	switch {
	case !mayFloat || (told != nil && told.IsCalled(name)):
		return told, dialled
	case told == nil && home != "":
		if own := at(home); own != nil {
			return own, home
		}
	case told != nil:
		if slices.ContainsFunc(told.Peers, func(p member.Member) bool { return slices.Contains(p.Addresses(), home) }) {
			return at(home), home // the address has moved to another member
		}
		for _, address := range told.Own.Addresses() {
			if own := at(address); own != nil && own.Key == told.Key {
				return own, address
			}
		}
	}
	return told, dialled
}

func (a *assembler) takeIdentity(n *node, told *member.Identity, address string) {
	if address != n.address {
		a.move(n, address)
		if l := a.logs.nodes[n.id]; l != nil {
			l.due, l.unreadable, l.routine = time.Now(), false, false // what was read may be another host's
		}
	}
	n.identity.told = told
	onlyArbitrates := told != nil && told.Arbitrator && !told.Galera
	neverServed := n.sample == nil && n.member.IsZero()
	if onlyArbitrates && neverServed && len(a.nodes) > 1 { // also if a person has named it among the nodes
		name, _, _ := net.SplitHostPort(n.address)
		n.group = cmp.Or(n.group, model.Peer{Host: name, Port: model.GroupPort}.String())
		a.takeForArbitrator(n)
	}
	if told == nil || !told.Galera || n.sample != nil {
		return
	}
	isItself := func(p member.Member) bool { return slices.Contains(p.Addresses(), n.address) }
	if slices.ContainsFunc(told.Peers, isItself) {
		n.identity.told = nil // its commands end up on another member's host, which a plan refuses
		return
	}
	n.name, n.identity.listed = cmp.Or(told.NodeName, n.name), len(told.Peers) > 0
	n.poller.setLead(false) // it exists
	for _, own := range told.Own.Addresses() {
		n.addAlias(own)
	}
	a.mergeSynonyms()
}

// addListed adds the members in the hosts' option files, while no server can tell them.
func (a *assembler) addListed() {
	for _, by := range slices.Clone(a.nodes) {
		told := by.identity.told
		if told == nil || a.nodes.anyUp() {
			continue
		}
		// With as many nodes as are listed, the rest are more likely other names of these. A bootstrap asks about that.
		complete := len(a.nodes)+len(a.garbds) > len(told.Peers)
		for _, p := range told.Peers {
			a.addListedPeer(&p, by, complete)
		}
	}
}

func (a *assembler) addListedPeer(p *member.Member, by *node, complete bool) {
	addresses, group := p.Addresses(), p.String()
	at := slices.IndexFunc(a.nodes, func(n *node) bool { return slices.ContainsFunc(addresses, n.hasAddress) })
	if at < 0 {
		noServer := slices.Contains(slices.Concat(a.garbds, a.ignored), group) || a.isGone(addresses[0], group)
		if complete || noServer || isServerLocal(p.Host, by.address) {
			return
		}
		at = len(a.nodes)
		n := a.add(addresses[0])
		n.setLead(true)
		n.requestPoll(time.Now(), a.rowLimit())
	}
	n := a.nodes[at]
	n.group, n.identity.listed = cmp.Or(n.group, group), true
	for _, address := range addresses {
		n.addAlias(address)
	}
}

// mergeSynonyms merges a node that has never answered into an earlier one that is the same, such as db1.shop into db1.
func (a *assembler) mergeSynonyms() {
	silent := slices.DeleteFunc(slices.Clone(a.nodes), func(n *node) bool {
		return n.sample != nil || n.untrusted || n.failure == nil
	})
	for i, n := range silent {
		same := func(o *node) bool { return slices.Contains(a.nodes, o) && a.areSynonyms(o, n) }
		if at := slices.IndexFunc(silent[:i], same); at >= 0 {
			a.merge(n, silent[at])
		}
	}
}

func (a *assembler) areSynonyms(x, y *node) bool {
	if one, other := x.identity.told, y.identity.told; one != nil && other != nil && one.Galera {
		return one.Key == other.Key && portOf(x.address) == portOf(y.address)
	}
	place := func(n *node) string {
		name, port, _ := net.SplitHostPort(n.address)
		if isLocal(n.address) || slices.Contains(a.c.options.Named, n.address) {
			return n.address
		}
		if found, _ := a.resolve(name); len(found) == 1 && !isLoopback(found[0]) {
			return net.JoinHostPort(found[0], port)
		}
		return n.address
	}
	return a.c.options.Identify != nil && place(x) == place(y)
}

func portOf(address string) string { return address[strings.LastIndexByte(address, ':')+1:] }

// clusterInFiles returns the cluster's name as a host has told it, or "".
func (ns nodes) clusterInFiles() string {
	for _, n := range ns {
		if told := n.identity.told; told != nil && told.Galera {
			return told.Cluster
		}
	}
	return ""
}
