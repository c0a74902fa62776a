package prometheus

import (
	"maps"
	"net"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"github.com/galeratop/galeratop/model"
)

// hosts maps possible instance labels to node IDs: the host, or host and port where one exporter serves several nodes.
// An ambiguous name maps to "".
type hosts map[string]string

func hostsOf(nodes []*model.Node) hosts {
	known := hosts{}
	add := func(name, id string) {
		if name = strings.ToLower(name); name == "" {
			return
		}
		if other, ok := known[name]; ok && other != id {
			id = ""
		}
		known[name] = id
	}
	for _, n := range nodes {
		names := []string{n.Name}
		for _, a := range append([]string{n.Address}, n.Aliases...) {
			add(a, n.ID)
			if host, _, err := net.SplitHostPort(a); err == nil {
				names = append(names, host)
			}
		}
		if n.Sample != nil {
			names = append(names, n.Sample.Server.Hostname)
			if host, _, err := net.SplitHostPort(n.Sample.Server.Incoming); err == nil {
				add(n.Sample.Server.Incoming, n.ID)
				names = append(names, host)
			}
		}
		slices.Sort(names)
		for _, name := range slices.Compact(names) {
			add(name, n.ID)
			if short, _, ok := strings.Cut(name, "."); ok && net.ParseIP(name) == nil {
				add(short, n.ID)
			}
		}
	}
	return known
}

// node returns the node ID for an instance label, or "" if it is unknown or ambiguous.
func (h hosts) node(instance string) string {
	instance = strings.ToLower(instance)
	if id := h[instance]; id != "" {
		return id
	}
	host, _, err := net.SplitHostPort(instance)
	if err != nil {
		host = instance
	}
	if id, ok := h[host]; ok {
		return id
	}
	if net.ParseIP(host) != nil {
		return ""
	}
	short, _, _ := strings.Cut(host, ".")
	return h[short]
}

// selector returns a PromQL selector for the instances that may match the nodes.
func selector(h hosts) string {
	names := slices.Sorted(maps.Keys(h))
	for i, name := range names {
		names[i] = regexp.QuoteMeta(name)
	}
	return `{instance=~` + strconv.Quote(`(?i)(`+strings.Join(names, "|")+`)([.:].*)?`) + `}`
}
