package serve

import (
	"net/netip"
	"strings"

	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/model/judge"
)

// names maps what people call nodes, in lower case, to their IDs. A name that several nodes have maps to "".
type names map[string]string

// namesOf prefers a node's name to an address, that to a host, and that to a host without its domain.
func namesOf(nodes []*model.Node) names {
	all := names{}
	for _, kind := range []func(*model.Node) []string{
		func(n *model.Node) []string { return []string{n.Name} },
		memberName,
		func(n *model.Node) []string { return append(n.Addresses(), n.ID) },
		(*model.Node).Hosts,
		shortHosts,
	} {
		found := names{}
		for _, n := range nodes {
			for _, name := range kind(n) {
				name = strings.ToLower(name)
				if id, taken := found[name]; taken && id != n.ID {
					found[name] = ""
				} else {
					found[name] = n.ID
				}
			}
		}
		for name, id := range found {
			if _, taken := all[name]; !taken {
				all[name] = id
			}
		}
	}
	return all
}

// memberName finds a node that has come back at another address: it shares its name with the entry for the old one.
func memberName(n *model.Node) []string {
	if n.SharedName == "" || (!judge.IsMember(n) && !n.Up()) {
		return nil
	}
	return []string{n.SharedName}
}

func shortHosts(n *model.Node) []string {
	hosts := n.Hosts()
	for i, host := range hosts {
		hosts[i] = withoutDomain(host)
	}
	return hosts
}

func withoutDomain(host string) string {
	if _, err := netip.ParseAddr(host); err == nil || strings.Contains(host, ":") {
		return host
	}
	short, _, _ := strings.Cut(host, ".")
	return short
}

// find returns the ID of the one node with that name, or "".
func (ns names) find(name string) string {
	name = strings.ToLower(name)
	if id, known := ns[name]; known {
		return id
	}
	return ns[withoutDomain(strings.Trim(name, "[]"))]
}
