package preflight

import (
	"cmp"
	"net"
	"slices"
	"strings"

	"github.com/galeratop/galeratop/internal/hostport"
	"github.com/galeratop/galeratop/model/settings"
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
	for _, member := range hostport.ParseGroup(text).Entries {
		if member = strings.TrimLeft(member, "/"); member != "" {
			a.Members = append(a.Members, hostport.Complete(member, cmp.Or(port, groupPort)))
		}
	}
	return a
}

const scheme = hostport.Scheme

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
