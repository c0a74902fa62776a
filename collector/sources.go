package collector

import (
	"net"
	"slices"
	"time"

	"github.com/galeratop/galeratop/model"
)

// maxSources caps the sources discovered per server.
const maxSources = 20

// followSources adds the servers that a node replicates from. Like its wsrep_cluster_address, they are trusted because
// its administrator configured them.
func (a *assembler) followSources(n *node) {
	if a.inKubernetes() || a.c.options.InFleet {
		return
	}
	sources := n.sources()
	for i := range sources {
		l := &sources[i]
		address := l.Address()
		if l.Host == "" || slices.Contains(a.ignored, address) || len(a.nodes) >= maxLeads || isServerLocal(l.Host, n.address) {
			continue
		}
		if a.hasSource(l, address) || slices.ContainsFunc(a.hosts[l.Host].addresses, func(at string) bool { return isServerLocal(at, n.address) }) {
			continue
		}
		o := a.add(address)
		o.setLead(true)
		o.origin = true
		o.requestPoll(time.Now(), a.rowLimit())
	}
}

// sources returns the replication sources of a trusted, reachable node.
func (n *node) sources() []model.Source {
	if n.untrusted || n.link != model.LinkUp || n.slow.Replication == nil {
		return nil
	}
	all := n.slow.Replication.Sources
	return all[:min(len(all), maxSources)]
}

// hasSource reports whether a link's source is a known node, or may be once DNS has answered.
func (a *assembler) hasSource(l *model.Source, address string) bool {
	addresses, known := a.resolve(l.Host)
	return !known || slices.ContainsFunc(a.nodes, func(n *node) bool {
		if n.hasAddress(address) {
			return true
		}
		host, port, _ := net.SplitHostPort(n.address)
		_, wanted, _ := net.SplitHostPort(address)
		own, known := a.resolve(host)
		return port == wanted && (!known || slices.ContainsFunc(own, func(at string) bool { return slices.Contains(addresses, at) }))
	})
}

// inOtherCluster reports whether a newly found server belongs to another cluster, which needs its own console.
func (ns nodes) inOtherCluster(n *node, s *model.Sample) bool {
	_, history, _ := ns.identity()
	return n.sample == nil && history != "" && !(&model.Node{Sample: s}).WithoutGalera() && s.Status.ClusterStateUUID != history
}
