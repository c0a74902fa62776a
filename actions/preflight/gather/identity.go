package gather

import (
	"cmp"
	"context"
	"net"
	"net/netip"
	"slices"

	"github.com/galeratop/galeratop/actions/host"
	"github.com/galeratop/galeratop/actions/preflight"
	"github.com/galeratop/galeratop/model"
)

// identity recognises the node's own addresses.
type identity struct {
	flavour  model.Flavour
	listener string // its group address; may be 0.0.0.0
	sqlPort  string
	// names lists a remote node's host names and addresses; nil for a local node.
	names []string
}

func (me *identity) isGroupAddress(ctx context.Context, member string) bool {
	bare, port, err := net.SplitHostPort(member)
	_, own, _ := net.SplitHostPort(me.listener)
	return err == nil && port == own && me.isHost(ctx, bare)
}

func (me *identity) isClientAddress(ctx context.Context, address string) bool {
	bare, port, err := net.SplitHostPort(address)
	return err == nil && port == me.sqlPort && me.isHost(ctx, bare)
}

// isHost reports whether a name resolves to an address the node listens on.
func (me *identity) isHost(ctx context.Context, name string) bool {
	own, _, _ := net.SplitHostPort(me.listener)
	if name == own || slices.Contains(me.names, name) {
		return true
	}
	ips, err := net.DefaultResolver.LookupHost(ctx, name)
	if err != nil {
		return false
	}
	if ip, err := netip.ParseAddr(own); err == nil && !ip.IsUnspecified() {
		return slices.Contains(ips, own)
	}
	if me.names != nil {
		return slices.ContainsFunc(ips, func(ip string) bool { return slices.Contains(me.names, ip) })
	}
	return slices.ContainsFunc(ips, host.IsLocalAddress)
}

func (me *identity) clientAddress(values map[string]string) string {
	if bare, port, err := net.SplitHostPort(values["wsrep_node_incoming_address"]); err == nil {
		return net.JoinHostPort(bare, cmp.Or(port, me.sqlPort))
	}
	own, _, _ := net.SplitHostPort(me.listener)
	if ip, err := netip.ParseAddr(own); err != nil || ip.IsUnspecified() {
		own = "127.0.0.1"
	}
	return net.JoinHostPort(own, me.sqlPort)
}

// isConfigured reports whether a server that answers at an unfamiliar address, such as a socket or a tunnel, runs with
// this host's options. Its name is not enough: the others may have it too.
func isConfigured(n *model.Node, f *preflight.Facts, sqlPort string) bool {
	values := f.Options.Value.Values
	if n.Sample == nil || n.Sample.Server.NodeName == "" || n.Sample.Server.NodeName != values["wsrep_node_name"] {
		return false
	}
	if port := n.Sample.Server.Port; port.Known && port != model.ParseNum(sqlPort) {
		return false
	}
	if address := n.Setting("wsrep_node_address"); address != "" {
		return address == values["wsrep_node_address"]
	}
	stopped := f.State != nil && f.State.Server.Known() && !f.State.Server.Value.Running
	return !stopped && n.SharedName == ""
}
