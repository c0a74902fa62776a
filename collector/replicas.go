package collector

import (
	"cmp"
	"net"
	"net/netip"
	"regexp"
	"slices"
	"time"

	"github.com/galeratop/galeratop/model"
)

// A source lists its replicas as they registered. Any replication account can register any address, so replicas are
// untrusted until accepted.

const (
	// maxReplicas caps how many discovered replicas are polled.
	maxReplicas = 50
	// unsampledReplicaTTL lets a replica that has never answered reconnect after a restart of its source.
	unsampledReplicaTTL = 2 * time.Minute
	// detachedReplicaTTL lets somebody notice a replica that answers, and no longer replicates.
	detachedReplicaTTL = 15 * time.Minute
)

// followReplicas adds the replicas that servers list, accepted ones first.
func (a *assembler) followReplicas() {
	for _, by := range slices.Clone(a.nodes) {
		if by.untrusted || by.link != model.LinkUp || by.slow.Registry == nil || time.Since(by.slow.Registry.At) > unsampledReplicaTTL {
			continue // the list is not refreshed once a server has no replicas
		}
		listed := a.nodes.registered(by)
		slices.SortStableFunc(listed, func(x, y model.Registered) int { return cmp.Compare(x.ServerID.V, y.ServerID.V) })
		for _, accepted := range []bool{true, false} {
			for i := range listed {
				if a.wasAccepted(listed[i].Address()) == accepted {
					a.followReplica(by, &listed[i])
				}
			}
		}
	}
}

func (a *assembler) followReplica(by *node, r *model.Registered) {
	address := r.Address()
	if n := a.nodes.replica(r); n != nil {
		if n.fedBy != "" && n != by {
			n.fedBy, n.fed = by.id, by.slow.Registry.At
		}
		return
	}
	unreachable := !hostName.MatchString(r.Host) || isServerLocal(r.Host, by.address)
	if unreachable || slices.Contains(a.ignored, address) || a.isGone(address, "") || a.resolvesToNode(r) {
		return
	}
	if n := a.addReplica(address, by.id); n != nil {
		n.fed, n.listedID, a.rosterDirty = by.slow.Registry.At, r.ServerID, true
		n.guessed = !slices.ContainsFunc(by.slow.Registry.Rows, func(row model.Registered) bool { return row.Host == r.Host })
	}
}

// addReplica adds a replica and polls it if it was accepted before. It returns nil at the limit.
func (a *assembler) addReplica(address, fedBy string) *node {
	if !a.wasAccepted(address) {
		return a.addUntrusted(address, fedBy)
	}
	if len(slices.DeleteFunc(slices.Clone(a.nodes), func(n *node) bool { return n.fedBy == "" || n.untrusted })) >= maxReplicas {
		return nil
	}
	n := a.add(address)
	n.fedBy = fedBy
	n.setLead(true)
	n.requestPoll(time.Now(), a.rowLimit())
	return n
}

// hostName matches a plausible host name or IP address.
var hostName = regexp.MustCompile(`^[0-9A-Za-z_:][0-9A-Za-z_.:-]*$`)

// replica returns the node that matches a registration, or nil.
func (ns nodes) replica(r *model.Registered) *node {
	i := slices.IndexFunc(ns, func(n *node) bool {
		return r.Host != "" && n.hasAddress(r.Address()) ||
			n.sample != nil && r.Matches(&n.sample.Server, n.slow.Variables)
	})
	if i < 0 {
		return nil
	}
	return ns[i]
}

// registered returns a node's replicas. If one registered no host, or the account may not list them, the host of its
// connection is used.
func (ns nodes) registered(by *node) []model.Registered {
	var named, nameless []model.Registered
	for _, r := range by.slow.Registry.Rows {
		switch {
		case r.Host != "":
			named = append(named, r)
		case ns.replica(&r) == nil:
			nameless = append(nameless, r)
		}
	}
	if len(nameless) == 0 && by.slow.Registry.Error == "" || ns.allReplicasKnown(by) {
		return named
	}
	var guess model.Registered
	if len(nameless) == 1 {
		guess.ServerID = nameless[0].ServerID
	}
	if !slices.ContainsFunc(nameless, func(r model.Registered) bool { return r.Port != nameless[0].Port }) && len(nameless) > 0 {
		guess.Port = nameless[0].Port
	}
	own, _, _ := net.SplitHostPort(by.address)
	for _, host := range by.sample.DumpHosts() {
		if guess.Host = host; isLoopback(host) {
			guess.Host = own // it runs on the source's host
		}
		if !slices.ContainsFunc(named, func(r model.Registered) bool { return r.Host == guess.Host }) {
			named = append(named, guess)
		}
	}
	return named
}

// allReplicasKnown reports whether known replicas account for all of a source's dump connections. An idle source keeps
// a stopped replica's connection open.
func (ns nodes) allReplicasKnown(by *node) bool {
	known := 0
	for _, n := range ns {
		if slices.ContainsFunc(n.sources(), func(l model.Source) bool { return by.hasAddress(l.Address()) }) {
			known++
		}
	}
	return known > 0 && known >= by.sample.Dumps()
}

func (n *node) serverID() model.Num {
	if n.slow.Variables == nil {
		return model.Num{}
	}
	return model.ParseNum(n.slow.Variables.Values["server_id"])
}

// resolvesToNode reports whether a replica's IP address belongs to a node known by other means, which may not have
// identified itself yet. Host names chosen by replicas are never resolved.
func (a *assembler) resolvesToNode(r *model.Registered) bool {
	if _, err := netip.ParseAddr(r.Host); err != nil {
		return false
	}
	_, wanted, _ := net.SplitHostPort(r.Address())
	return slices.ContainsFunc(a.nodes, func(n *node) bool {
		host, port, err := net.SplitHostPort(n.address)
		if err != nil || port != wanted || n.fedBy != "" {
			return false
		}
		own, _ := a.resolve(host)
		return slices.Contains(own, r.Host)
	})
}

// dropImpostors drops servers that were listed as replicas but are not: the address was guessed, forged or reused.
func (a *assembler) dropImpostors() {
	for _, n := range slices.Clone(a.nodes) {
		if by := a.nodes.byID(n.fedBy); by != nil && !n.proven && n.link == model.LinkUp && by.serverID().Known && a.nodes.isImpostor(n) {
			a.ignore(n, " was listed as a replica of "+by.address+", but does not replicate from it")
		}
	}
}

// isImpostor reports whether a server replicates from no known node. Any node counts, since a source may list a replica
// for a while after it has moved.
func (ns nodes) isImpostor(n *node) bool {
	if r := n.slow.Replication; r == nil || r.Error != "" || !n.serverID().Known {
		return false
	}
	connecting := false
	for _, l := range n.sources() {
		connecting = connecting || l.ServerID.Or(0) == 0 // it does not know its source yet
		n.proven = n.proven || slices.ContainsFunc(ns, func(from *node) bool {
			same := l.ServerID.Known && l.ServerID == from.serverID() && (!n.listedID.Known || n.listedID == n.serverID())
			return from != n && from.sample != nil && (same || from.hasAddress(l.Address()))
		})
	}
	return !n.proven && !connecting
}

// expireReplicas drops unreachable or detached replicas that no source has listed for a while. Nothing expires while
// the source itself is unreachable.
func (a *assembler) expireReplicas(now time.Time) {
	a.nodes = slices.DeleteFunc(slices.Clone(a.nodes), func(n *node) bool { // a copy, because the callback reads a.nodes
		by, life := a.nodes.byID(n.fedBy), n.replicaTTL()
		if by != nil && by.link == model.LinkUp && (n.guessed || n.untrusted) && n.sample == nil && a.nodes.allReplicasKnown(by) {
			n.stop()
			return true // the connection turned out to be a known replica's
		}
		if by == nil || by.link != model.LinkUp || n.seed || n.expected || !n.member.IsZero() || now.Sub(n.fed) < life || now.Sub(by.since) < life || n.isLinked() {
			return false
		}
		n.stop()
		return true
	})
}

// replicaTTL returns how long a replica stays after its source last listed it.
func (n *node) replicaTTL() time.Duration {
	switch {
	case n.sample == nil:
		return unsampledReplicaTTL
	case n.link != model.LinkUp:
		return rememberedFor // it is a warning, which must not end while the replica is still dead
	}
	return detachedReplicaTTL
}

// isLinked reports whether a server is up and may be a replica or a source.
func (n *node) isLinked() bool {
	return n.link == model.LinkUp && (n.slow.Replication == nil || n.slow.Replication.Error != "" || len(n.slow.Replication.Sources) > 0 || n.sample.Dumps() > 0)
}

func (ns nodes) byID(id string) *node {
	if i := slices.IndexFunc(ns, func(n *node) bool { return id != "" && n.id == id }); i >= 0 {
		return ns[i]
	}
	return nil
}
