package collector

import (
	"cmp"
	"context"
	"net"
	"net/netip"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/galeratop/galeratop/collector/db"
	"github.com/galeratop/galeratop/model"
)

// A group does not list every member: after a partition each side lists only itself, and a crashed node is in no list.
// Cluster addresses and membership tables name the rest. Such a lead may be outdated or point to another cluster, so
// nothing waits for it.

const (
	// variablesWait is how long discovery waits for a reachable server's variables.
	variablesWait = 3 * time.Second
	// lookupTimeout bounds a DNS lookup; lookupRetry is how long a failure is cached.
	lookupTimeout = 3 * time.Second
	lookupRetry   = time.Minute
	// leadsInterval is how often leads are rechecked while the variables stay the same.
	leadsInterval = 10 * time.Second
	// maxLookups caps the number of host names resolved.
	maxLookups = 500
	// maxLeads is the number of nodes at which discovery stops.
	maxLeads = 100
)

// followLeads adds the peers and replicas that servers name and that are not known yet.
func (a *assembler) followLeads(now time.Time) {
	a.discovering = false
	defer a.admit(now)
	a.followed = now
	a.dropWrongGuesses(now)
	views, places := make([]*model.Node, len(a.nodes)), make(map[model.Peer]*node, len(a.nodes))
	for i, n := range a.nodes {
		views[i], n.named, n.namesUnchecked = n.view(now), false, false
		if at := views[i].GroupAddress(); at.Host != "" && places[at] == nil {
			places[at] = n
		}
		if views[i].Up() && n.slow.Variables == nil && now.Sub(n.since) < variablesWait {
			a.discovering = true // its own group address is not known yet
		}
	}
	if a.discovering {
		return
	}
	if a.inKubernetes() {
		return
	}
	a.followReplicas()
	if a.c.options.Announced != nil {
		return // what containers call each other means nothing here
	}
	known := map[model.Peer]bool{} // in a large cluster all nodes name the same peers
	for _, by := range views {
		if !by.Up() {
			continue
		}
		for _, p := range by.Peers() {
			if known[p] = known[p] || a.nodes.markNamed(views, places, p); !known[p] {
				a.followPeer(views, by, p)
			}
		}
	}
}

// dropWrongGuesses drops the leads that have never answered, once their member has answered at another client address.
func (a *assembler) dropWrongGuesses(now time.Time) {
	for _, lead := range slices.Clone(a.nodes) {
		if !lead.configOnly() {
			continue
		}
		peers := model.Peers("gcomm://"+lead.group, model.GroupPort)
		isMember := func(n *node) bool { // only its variables tell it from others on the same host
			return n.slow.Variables != nil && slices.ContainsFunc(peers, n.view(now).IsPeer)
		}
		if slices.ContainsFunc(a.nodes, isMember) {
			a.drop(lead)
		}
	}
}

// leadsDue reports whether a node's group variables have changed, or leadsInterval has passed.
func (a *assembler) leadsDue(n *node, now time.Time) bool {
	var told [3]string
	if v := n.slow.Variables; v != nil {
		told = [3]string{v.Values["wsrep_cluster_address"], v.Values["wsrep_node_address"], v.Values["wsrep_provider_options"]}
	}
	same := told == n.groupVars && now.Sub(a.followed) < leadsInterval
	n.groupVars = told
	return !same
}

// markNamed marks the node that matches a peer from a cluster address, and reports whether there is one.
func (ns nodes) markNamed(views []*model.Node, places map[model.Peer]*node, p model.Peer) bool {
	if n := places[p]; n != nil { // the common case
		n.named = true
		return true
	}
	for i, n := range views {
		if n.IsPeer(p) || ns[i].group == p.String() {
			ns[i].named = true
			return true
		}
	}
	return false
}

// followPeer resolves an unknown peer from a cluster address and adds it as an alias or a lead.
func (a *assembler) followPeer(views []*model.Node, by *model.Node, p model.Peer) {
	group := p.String()
	if slices.Contains(a.garbds, group) || slices.Contains(a.ignored, group) {
		return
	}
	addresses, known := a.resolve(p.Host)
	// A name that only the hosts resolve may be that of a node whose first answer is still on its way.
	unintroduced := func(n *node) bool { return !n.lead && n.link == model.LinkConnecting }
	if !known || len(addresses) == 0 && slices.ContainsFunc(a.nodes, unintroduced) {
		a.discovering = true
		return
	}
	if a.hosts[p.Host].unanswered && a.takenForMembers(views, by) {
		a.nodes[slices.Index(views, by)].namesUnchecked = true
		return
	}
	if slices.ContainsFunc(append([]string{p.Host}, addresses...), func(at string) bool { return isServerLocal(at, by.Address) }) {
		return
	}
	for i, n := range views {
		same, known := a.matchesPeer(a.nodes[i], n, addresses, p)
		if !known {
			a.discovering = true
			return
		}
		if same {
			a.nodes[i].named = true
			a.nodes[i].addAlias(clientAddress(views, p))
			return
		}
	}
	address := clientAddress(views, p)
	if a.isGone(address, group) || len(a.nodes) >= maxLeads || a.nodes.byAddress(address) != nil {
		return
	}
	n := a.add(address)
	n.setLead(true)
	n.named, n.group = true, group
	n.requestPoll(time.Now(), a.rowLimit())
}

// isForeign reports whether a lead's first sample shows that it belongs to another cluster, or to none: hosts get
// reused. A node once seen as a member is never foreign.
func (a *assembler) isForeign(n *node, s *model.Sample) bool {
	if n.origin || n.fedBy != "" {
		return a.nodes.inOtherCluster(n, s)
	}
	if !n.configOnly() {
		return false
	}
	home, _, _ := a.nodes.identity()
	return home != "" && s.Server.ClusterName != home
}

func (a *assembler) ignoreForeign(n *node, s *model.Sample) {
	of := "no cluster"
	if s.Status.Galera() {
		of = "the cluster " + s.Server.ClusterName
	}
	why := " is in wsrep_cluster_address but belongs to "
	switch {
	case n.origin:
		why = " is a source of replication and belongs to "
	case n.fedBy != "":
		why = " is a replica and belongs to "
	}
	a.ignore(n, why+of)
}

// ignore drops a node permanently and logs the reason as an event.
func (a *assembler) ignore(n *node, why string) {
	a.diagnosis.Note(time.Now(), n.address+why+": ignored")
	a.ignored = append(a.ignored, cmp.Or(n.group, n.address))
	a.drop(n)
}

// matchesPeer reports whether a node has one of a peer's addresses; known is false while its own names are being
// resolved.
func (a *assembler) matchesPeer(n *node, view *model.Node, addresses []string, p model.Peer) (same, known bool) {
	if slices.ContainsFunc(addresses, func(at string) bool { return view.IsPeer(model.Peer{Host: at, Port: p.Port}) }) {
		return true, true
	}
	if view.Up() {
		return false, true // it has reported its addresses
	}
	for _, address := range append([]string{n.address}, n.aliases...) {
		host, _, err := net.SplitHostPort(address)
		if err != nil {
			continue
		}
		own, known := a.resolve(host)
		if !known {
			return false, false
		}
		if slices.ContainsFunc(own, func(at string) bool { return slices.Contains(addresses, at) }) {
			return true, true
		}
	}
	return false, true
}

// clientAddress guesses a peer's client address, assuming that its group and client ports are related as on the
// reachable nodes.
func clientAddress(views []*model.Node, p model.Peer) string {
	port, same := int64(0), false
	for _, n := range views {
		if !n.Up() || !n.Sample.Server.Port.Known {
			continue
		}
		own, group := n.Sample.Server.Port.V, int64(n.GroupPort())
		if group == int64(p.Port) && !same {
			port, same = own, true
		}
		if port == 0 {
			port = own - group + int64(p.Port)
		}
	}
	if port <= 0 || port > 65535 {
		port = 3306
	}
	return net.JoinHostPort(p.Host, strconv.FormatInt(port, 10))
}

// isLocal reports whether an address is a socket or a loopback address.
func isLocal(address string) bool {
	host, _, err := net.SplitHostPort(address)
	return err != nil || isLoopback(host)
}

func isLoopback(host string) bool {
	ip, err := netip.ParseAddr(host)
	return err == nil && (ip.IsLoopback() || ip.IsUnspecified()) || strings.EqualFold(host, "localhost")
}

// isServerLocal reports whether a host named by the server at by is meaningful only there: a socket path, or a remote
// machine's loopback address.
func isServerLocal(host, by string) bool {
	return strings.HasPrefix(host, "/") || isLoopback(host) && !isLocal(by)
}

func (n *node) addAlias(address string) {
	if address != n.address && !slices.Contains(n.aliases, address) {
		n.aliases = append(n.aliases, address)
	}
}

// nameLookup is a cached DNS result; at is zero while the first query is in flight.
type nameLookup struct {
	addresses []string
	at        time.Time
	// unanswered is true if the name server has not said that there is no such host either.
	unanswered bool
}

// resolve returns a host's addresses without blocking; known is false during the first lookup. An unknown host has
// none.
func (a *assembler) resolve(host string) (addresses []string, known bool) {
	if _, err := netip.ParseAddr(host); err == nil {
		return []string{host}, true
	}
	found, asked := a.hosts[host]
	switch {
	case asked && found.at.IsZero():
		return nil, false
	case len(found.addresses) > 0 || asked && time.Since(found.at) < lookupRetry || !asked && len(a.hosts) >= maxLookups:
		return found.addresses, true
	case asked:
		found.at = time.Now()
	}
	a.hosts[host] = found
	a.startLookup(host)
	return nil, asked
}

func (a *assembler) startLookup(host string) {
	found := nameLookup{unanswered: true}
	a.background("host names", lookupTimeout, func(ctx context.Context) {
		ips, err := a.c.options.Resolve(ctx, "ip", host)
		for _, ip := range ips {
			found.addresses = append(found.addresses, ip.Unmap().String())
		}
		found.unanswered = db.LookupFailed(err)
	}, func(error) {
		found.at = time.Now()
		a.hosts[host] = found
		a.followLeads(found.at)
	})
}

// discoverFormer adds the nodes in a membership table, which on a non-Primary node lists the last Primary Component.
func (a *assembler) discoverFormer(n *node) {
	m := n.slow.Members
	if m == nil || m.Error != "" || n.link != model.LinkUp {
		return
	}
	for _, row := range m.Rows {
		if a.isGone(row.Address, "") {
			continue
		}
		known := a.addMember(row.Address)
		if known == nil {
			continue
		}
		// A member's own view is newer than its table, which an applier writes.
		isLastView := !n.sample.Status.InPrimary() && !n.isJoining()
		if known.member.IsZero() || (m.At.After(known.member) && isLastView) {
			known.member = m.At
		}
		known.name = cmp.Or(known.name, row.Name)
	}
}
