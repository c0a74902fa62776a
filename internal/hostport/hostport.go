// Package hostport takes addresses apart as servers and people write them. It looks nothing up.
package hostport

import "strings"

// Cut splits host, host:port or tcp://host:port. An IPv6 address has either brackets or no port.
func Cut(address string) (host, port string) {
	if _, rest, scheme := strings.Cut(address, "://"); scheme {
		address = rest
	}
	if rest, ok := strings.CutPrefix(address, "["); ok {
		host, port, _ = strings.Cut(rest, "]")
		return host, strings.TrimPrefix(port, ":")
	}
	if strings.Count(address, ":") > 1 {
		return address, ""
	}
	host, port, _ = strings.Cut(address, ":")
	return host, port
}

// Host returns an address without its port.
func Host(address string) string {
	host, _ := Cut(address)
	return host
}

// Complete returns host:port, with the given port if the address has none.
func Complete(address, port string) string {
	host, own := Cut(address)
	if own != "" {
		port = own
	}
	if strings.Contains(host, ":") {
		host = "[" + host + "]"
	}
	return host + ":" + port
}

// Scheme begins a wsrep_cluster_address.
const Scheme = "gcomm://"

// Group is a wsrep_cluster_address.
type Group struct {
	HasScheme bool
	Entries   []string // at least one; an empty first one makes Galera bootstrap
	Options   string   // after the ?
}

// ParseGroup reads gcomm://host[:port],...[?options], also in quotes.
func ParseGroup(text string) (g Group) {
	text = strings.TrimSpace(strings.Trim(strings.TrimSpace(text), `"'`))
	if len(text) >= len(Scheme) && strings.EqualFold(text[:len(Scheme)], Scheme) {
		g.HasScheme, text = true, text[len(Scheme):]
	}
	text, g.Options, _ = strings.Cut(text, "?")
	for entry := range strings.SplitSeq(strings.TrimRight(text, "/"), ",") {
		g.Entries = append(g.Entries, strings.TrimSpace(entry))
	}
	return g
}
