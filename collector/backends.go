package collector

import (
	"net"
	"slices"
	"strconv"
	"strings"

	"github.com/galeratop/galeratop/collector/balancer"
	"github.com/galeratop/galeratop/model"
)

// nodeIndex finds the node that a balancer's server stands for. A key that fits several nodes leads to none.
type nodeIndex struct {
	byAddress, byName map[string]string // IDs
	// spellings returns a host:port and the same with each IP address of the host.
	spellings func(address string) []string
	resolving bool // a lookup is still under way
}

func (x *nodeIndex) add(n *model.Node) {
	put := func(index map[string]string, key string) {
		if id, taken := index[key]; taken && id != n.ID {
			index[key] = ""
		} else if key != "" {
			index[key] = n.ID
		}
	}
	put(x.byName, firstLabel(n.OwnName()))
	if n.Sample != nil {
		put(x.byName, firstLabel(n.Sample.Server.Hostname))
	}
	for _, address := range n.Addresses() {
		put(x.byName, firstLabel(model.WithoutPort(address)))
		for _, spelling := range x.spellings(address) {
			put(x.byAddress, spelling)
		}
	}
}

func (x *nodeIndex) atAddress(b *model.Backend) string {
	for _, spelling := range x.spellings(b.Address) {
		if id := x.byAddress[spelling]; id != "" {
			return id
		}
	}
	return ""
}

func (x *nodeIndex) ofName(b *model.Backend) string {
	if id := x.byName[firstLabel(b.Name)]; id != "" {
		return id
	}
	return x.byName[firstLabel(model.WithoutPort(b.Address))]
}

// match returns the backends of the pools that lead to the cluster, with their nodes; or why there are none.
//
// Only an address proves that a pool does: other services on the same hosts, and other clusters, have servers of the same
// names. So names count only in pools that the configuration names, and only if no address there is a node's.
func (x *nodeIndex) match(all []model.Backend, s *balancer.Settings) (backends []model.Backend, why string) {
	var candidates []string
	for _, pool := range (&model.Balancer{Backends: all}).Pools() {
		if found, ok := assign(pool, x.atAddress); ok {
			backends = append(backends, found...)
			continue
		}
		found, ok := assign(pool, x.ofName)
		if ok {
			candidates = append(candidates, strconv.Quote(pool[0].Pool))
		}
		if s.NamesPools() {
			backends = append(backends, found...)
		}
	}
	for _, name := range slices.Concat(s.Writes, s.Reads) {
		if !slices.ContainsFunc(all, func(b model.Backend) bool { return b.Pool == name }) {
			return nil, "it has no pool " + strconv.Quote(model.Printable(name, 60)) + " with servers: correct writes or reads in config.toml"
		}
	}
	switch {
	case slices.ContainsFunc(backends, func(b model.Backend) bool { return b.Node != "" }):
		if s.Kind == model.BalancerHAProxy && !s.NamesPools() {
			guessReaders(backends)
		}
		return backends, ""
	case len(candidates) > 0:
		return nil, model.Printable("no address in its pools is a node's; by their servers' names they may be "+
			strings.Join(candidates, ", "), 200) + ": name the right ones under writes and reads in config.toml"
	}
	return nil, "none of its pools has a node of this cluster: is it this cluster's balancer?"
}

// guessReaders takes a pool of equals beside one with backups for what it usually is: the reads beside a single writer.
func guessReaders(backends []model.Backend) {
	backup := func(b model.Backend) bool { return b.Backup && b.Role == model.PoolWrites }
	if !slices.ContainsFunc(backends, backup) {
		return
	}
	for _, pool := range (&model.Balancer{Backends: backends}).Pools() {
		if slices.ContainsFunc(pool, backup) {
			continue
		}
		for i := range pool {
			pool[i].Role = model.PoolReads
		}
	}
}

// assign returns a copy of a pool with its nodes, and whether it has any.
func assign(pool []model.Backend, nodeOf func(*model.Backend) string) (assigned []model.Backend, found bool) {
	assigned = slices.Clone(pool)
	for i := range assigned {
		assigned[i].Node = nodeOf(&assigned[i])
		found = found || assigned[i].Node != ""
	}
	return assigned, found
}

// firstLabel returns a host's name without its domain.
func firstLabel(host string) string {
	if net.ParseIP(host) != nil {
		return host
	}
	label, _, _ := strings.Cut(host, ".")
	return label
}
