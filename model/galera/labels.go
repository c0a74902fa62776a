package galera

import (
	"cmp"
	"net"
	"slices"
	"strings"

	"github.com/galeratop/galeratop/internal/humanize"
	"github.com/galeratop/galeratop/model"
)

// labels are the replacements for a name that is not unique, best first. They are addresses because those are known
// while a server is down, unlike its host name. The one that the group lists is the same for every console.
var labels = []func(n *model.Node, all []*model.Node) string{
	func(n *model.Node, all []*model.Node) string { return shortAddress(listedAddress(n), all) },
	func(n *model.Node, _ []*model.Node) string { return n.Address },
	func(n *model.Node, _ []*model.Node) string { return n.ID },
}

// tellApart makes the nodes' names unique, also for a reader who ignores case, and sorts by the new ones. Servers made
// from one image or template often have the same name. It changes nothing if the names are unique already.
func tellApart(nodes []*model.Node) {
	for _, label := range labels {
		shared := sharingNames(nodes)
		if len(shared) == 0 {
			return
		}
		for _, n := range shared {
			n.SharedName, n.Name = n.OwnName(), label(n, nodes)
		}
		slices.SortStableFunc(nodes, func(a, b *model.Node) int { return humanize.CompareNatural(a.Name, b.Name) })
	}
}

func sharingNames(nodes []*model.Node) []*model.Node {
	count := make(map[string]int, len(nodes))
	for _, n := range nodes {
		count[strings.ToLower(n.Name)]++
	}
	if len(count) == len(nodes) {
		return nil
	}
	return slices.DeleteFunc(slices.Clone(nodes), func(n *model.Node) bool { return count[strings.ToLower(n.Name)] == 1 })
}

func listedAddress(n *model.Node) string {
	if n.Sample == nil {
		return n.Address
	}
	return cmp.Or(n.Sample.Server.Incoming, n.Address)
}

// shortAddress leaves out the default port, unless another server runs on that host.
func shortAddress(address string, nodes []*model.Node) string {
	host, port, err := net.SplitHostPort(address)
	beside := func(n *model.Node) bool {
		h, p, _ := net.SplitHostPort(listedAddress(n))
		return h == host && p != port
	}
	if err != nil || port != "3306" || slices.ContainsFunc(nodes, beside) {
		return address
	}
	return strings.TrimSuffix(address, ":3306")
}
