// Package member knows a member of a cluster: its name, its group and client addresses, and what shows that a host is
// that member. It reaches no host.
package member

import (
	"context"
	"net"
	"net/netip"
	"slices"
	"strconv"
	"strings"

	"github.com/galeratop/galeratop/internal/hostport"
	"github.com/galeratop/galeratop/model"
)

// Identity is what a host says about its node, whether the server runs or not.
type Identity struct {
	// Key is the same for two addresses only if they lead to one data directory.
	Key       string
	Hostname  string
	Cluster   string // wsrep_cluster_name; "" if it is not set
	NodeName  string
	Flavour   model.Flavour
	Socket    string       // as configured; "" for the server's default
	Own       Member       // without a host if its options do not say
	Peers     []Member     // the others in its wsrep_cluster_address
	Addresses []netip.Addr // of its interfaces
	Announced []string     // its wsrep_node_address, as it resolves that
	// Galera says that its server is set up as a node, and Arbitrator that garbd is.
	Galera, Arbitrator bool
}

// SQLPort is the default port for clients.
const SQLPort = 3306

// Member is a node by its group address, as some host lists and resolves that.
type Member struct {
	model.Peer
	SQLPort int
	Names   []string // as listed, and then its other names and IP addresses; nil for the node on this machine
}

// ClientAddress returns where clients would reach the member on a host.
func (m *Member) ClientAddress(name string) string {
	return net.JoinHostPort(name, strconv.Itoa(m.SQLPort))
}

// HasGroupAddress reports whether the other members reach it at an address.
func (m *Member) HasGroupAddress(ctx context.Context, address string) bool {
	name, port := hostport.Cut(address)
	return port == strconv.Itoa(m.Port) && m.listensOn(ctx, name)
}

// HasClientAddress reports whether clients do.
func (m *Member) HasClientAddress(ctx context.Context, address string) bool {
	name, port := hostport.Cut(address)
	return port == strconv.Itoa(m.SQLPort) && m.listensOn(ctx, name)
}

func (m *Member) listensOn(ctx context.Context, name string) bool {
	if name == m.Host || slices.Contains(m.Names, name) {
		return true
	}
	ips, _ := net.DefaultResolver.LookupHost(ctx, name) // then it has none
	if ip, err := netip.ParseAddr(m.Host); err == nil && !ip.IsUnspecified() {
		return slices.Contains(ips, m.Host)
	}
	if m.Names != nil {
		return slices.ContainsFunc(ips, func(ip string) bool { return slices.Contains(m.Names, ip) })
	}
	return slices.ContainsFunc(ips, IsLocalAddress)
}

// Addresses returns where clients may reach the member, by each of its names.
func (m *Member) Addresses() []string {
	all := make([]string, len(m.Names))
	for i, name := range m.Names {
		all[i] = m.ClientAddress(name)
	}
	return all
}

// IsCalled reports whether a name belongs to this host for good. A virtual IP does not.
func (id *Identity) IsCalled(name string) bool {
	short, _, _ := strings.Cut(id.Hostname, ".")
	label, _, _ := strings.Cut(name, ".")
	return strings.EqualFold(label, short) || slices.Contains(id.Own.Names, name)
}

// Is reports whether the host shows that it is a member, as another host has listed that: it has one of its addresses,
// or announces one from behind NAT. Names count only where there is no address, since two clusters may share them.
func (id *Identity) Is(m *Member) bool {
	resolved := false
	for _, name := range m.Names {
		ip, err := netip.ParseAddr(name)
		if err != nil {
			continue
		}
		has := ip.IsLoopback() || slices.Contains(id.Addresses, ip.Unmap().WithZone(""))
		if has || slices.Contains(id.Announced, name) {
			return true
		}
		resolved = true
	}
	return !resolved && id.IsCalled(m.Host)
}

// Listing returns the other member that has a name, or nil. id may be nil.
func (id *Identity) Listing(name string) *Member {
	for i := 0; id != nil && i < len(id.Peers); i++ {
		if slices.Contains(id.Peers[i].Names, name) {
			return &id.Peers[i]
		}
	}
	return nil
}

// IsLocalAddress reports whether an interface of this machine has the address.
func IsLocalAddress(address string) bool {
	ip, err := netip.ParseAddr(address)
	if err != nil {
		return false
	}
	ip = ip.Unmap().WithZone("")
	if ip.IsLoopback() {
		return true
	}
	interfaces, err := net.InterfaceAddrs()
	if err != nil {
		return false
	}
	for _, i := range interfaces {
		if prefix, err := netip.ParsePrefix(i.String()); err == nil && prefix.Addr().Unmap() == ip {
			return true
		}
	}
	return false
}
