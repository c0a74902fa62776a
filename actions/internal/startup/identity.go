package startup

import (
	"cmp"
	"context"
	"net"
	"net/netip"
	"slices"

	"github.com/galeratop/galeratop/actions/host"
	"github.com/galeratop/galeratop/actions/preflight"
)

// Identity recognises the node's own addresses.
type Identity struct {
	Listener string // its group address; may be 0.0.0.0
	SQLPort  string
	// Names lists a remote node's host names and addresses; nil for a local node.
	Names []string
}

// IdentityOf returns the identity that a node's options give it.
func IdentityOf(values map[string]string, names []string) *Identity {
	return &Identity{Listener: preflight.Listener(values), SQLPort: cmp.Or(values["port"], "3306"), Names: names}
}

// Listed returns the other members in wsrep_cluster_address.
func (me *Identity) Listed(ctx context.Context, values map[string]string) []preflight.Peer {
	return ListedPeers(values, func(member string) bool { return me.isGroupAddress(ctx, member) })
}

// ListedPeers returns the members in wsrep_cluster_address, each once, without the node itself.
func ListedPeers(values map[string]string, isOwn func(member string) bool) (peers []preflight.Peer) {
	_, port, _ := net.SplitHostPort(preflight.Listener(values))
	for _, member := range preflight.ParseGroupAddress(values["wsrep_cluster_address"], port).Members {
		peer := preflight.Peer{Address: member, From: preflight.FromAddress}
		if !preflight.IsWildcard(member) && !slices.Contains(peers, peer) && !isOwn(member) {
			peers = append(peers, peer)
		}
	}
	return peers
}

func (me *Identity) isGroupAddress(ctx context.Context, member string) bool {
	bare, port, err := net.SplitHostPort(member)
	_, own, _ := net.SplitHostPort(me.Listener)
	return err == nil && port == own && me.isHost(ctx, bare)
}

// IsClientAddress reports whether clients reach the node at an address.
func (me *Identity) IsClientAddress(ctx context.Context, address string) bool {
	bare, port, err := net.SplitHostPort(address)
	return err == nil && port == me.SQLPort && me.isHost(ctx, bare)
}

// isHost reports whether a name resolves to an address the node listens on.
func (me *Identity) isHost(ctx context.Context, name string) bool {
	own, _, _ := net.SplitHostPort(me.Listener)
	if name == own || slices.Contains(me.Names, name) {
		return true
	}
	ips, err := net.DefaultResolver.LookupHost(ctx, name)
	if err != nil {
		return false
	}
	if ip, err := netip.ParseAddr(own); err == nil && !ip.IsUnspecified() {
		return slices.Contains(ips, own)
	}
	if me.Names != nil {
		return slices.ContainsFunc(ips, func(ip string) bool { return slices.Contains(me.Names, ip) })
	}
	return slices.ContainsFunc(ips, host.IsLocalAddress)
}

// ClientAddress returns where the node's own host reaches its server.
func (me *Identity) ClientAddress(values map[string]string) string {
	if bare, port, err := net.SplitHostPort(values["wsrep_node_incoming_address"]); err == nil {
		return net.JoinHostPort(bare, cmp.Or(port, me.SQLPort))
	}
	own, _, _ := net.SplitHostPort(me.Listener)
	if ip, err := netip.ParseAddr(own); err != nil || ip.IsUnspecified() {
		own = "127.0.0.1"
	}
	return net.JoinHostPort(own, me.SQLPort)
}
