package preflight

import (
	"net"
	"slices"
	"strings"

	"github.com/galeratop/galeratop/settings"
)

// groupPort is the default port for group communication.
const groupPort = "4567"

// GroupAddress is a parsed wsrep_cluster_address.
type GroupAddress struct {
	Text    string
	Members []string // host:port
}

// ParseGroupAddress reads gcomm://host[:port],...[?options]. Members without a port
// get the given one, or 4567.
func ParseGroupAddress(text, port string) GroupAddress {
	text = strings.TrimSpace(strings.Trim(strings.TrimSpace(text), `"'`))
	a := GroupAddress{Text: text}
	list, _, _ := strings.Cut(strings.TrimPrefix(text, scheme), "?")
	if port == "" {
		port = groupPort
	}
	for member := range strings.SplitSeq(strings.Trim(list, "/"), ",") {
		if member = strings.TrimSpace(member); member == "" {
			continue
		}
		a.Members = append(a.Members, withPort(member, port))
	}
	return a
}

const scheme = "gcomm://"

// withPort completes host, host:port, an IPv6 address with or without brackets, and
// tcp://host:port.
func withPort(member, port string) string {
	if _, rest, ok := strings.Cut(member, "://"); ok {
		member = rest
	}
	if host, p, err := net.SplitHostPort(member); err == nil {
		return net.JoinHostPort(host, p)
	}
	return net.JoinHostPort(strings.Trim(member, "[]"), port)
}

// ChecksSafeFlag reports whether the address is exactly gcomm://, the only bootstrap address for which Galera checks
// safe_to_bootstrap.
func (a *GroupAddress) ChecksSafeFlag() bool { return a.Text == scheme }

// Bootstraps reports whether the address bootstraps a cluster: its first member is empty or 0.0.0.0, or all members are
// wildcards.
func (a *GroupAddress) Bootstraps() bool {
	return settings.IsBootstrapAddress(a.Text) || strings.HasPrefix(a.Text, scheme) && !slices.ContainsFunc(a.Members, func(m string) bool { return !IsWildcard(m) })
}

func isBootstrapAddress(text string) bool {
	a := ParseGroupAddress(text, "")
	return a.Bootstraps()
}

// IsWildcard reports whether a member's address is unspecified, such as 0.0.0.0.
func IsWildcard(member string) bool {
	host, _, err := net.SplitHostPort(member)
	ip := net.ParseIP(host)
	return err == nil && ip != nil && ip.IsUnspecified()
}
