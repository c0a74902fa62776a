package galera

import (
	"net"
	"net/netip"
	"slices"
	"strings"
	"time"

	"github.com/galeratop/galeratop/internal/hostport"
	"github.com/galeratop/galeratop/model"
)

// UsesTLS reports whether a running member encrypts its group traffic.
func UsesTLS(n *model.Node) bool {
	value, _ := n.Running("socket.ssl")
	return model.ParseFlag(value) == model.On
}

// GroupEndpoints returns where a running member's group port may be reached, the most certain first.
func GroupEndpoints(n *model.Node) []string {
	listener, _ := n.Running("gmcast.listen_addr")
	_, listener, _ = strings.Cut(listener, "://")
	bound, port, err := net.SplitHostPort(listener)
	if err != nil {
		return nil
	}
	if ip, err := netip.ParseAddr(bound); err != nil || !ip.IsUnspecified() {
		return []string{listener}
	}
	var out []string
	if base, _ := n.ProviderOption("base_host"); base != "" {
		out = append(out, net.JoinHostPort(strings.Trim(base, "[]"), port))
	}
	// A loopback address for clients may be the end of a tunnel.
	if name, _, err := net.SplitHostPort(n.Address); err == nil && !IsLoopback(n.Address) {
		out = append(out, net.JoinHostPort(name, port))
	}
	return slices.Compact(out)
}

// IsLoopback reports whether host or host:port leads to whichever host uses it.
func IsLoopback(address string) bool {
	address = hostport.Host(address)
	ip, err := netip.ParseAddr(address)
	return address == "localhost" || err == nil && ip.IsLoopback()
}

// ExpiredMembers returns the running members whose certificate has expired by then.
func ExpiredMembers(s *model.Snapshot, at time.Time) []*model.Node {
	return model.NodesWhere(s.Nodes, func(n *model.Node) bool { return n.InGroup() && n.Certificate.ExpiredAt(at) })
}

// RenewCertificate says how a running member gets a new certificate. n may be nil.
func RenewCertificate(n *model.Node) string {
	reload := "wsrep_provider_options='socket.ssl_reload=1'"
	if _, plugin := n.Variable(model.PluginVariable("socket.ssl_reload")); plugin {
		reload = "wsrep_provider_socket_ssl_reload=ON"
	}
	return "Renew the files that socket.ssl_cert, socket.ssl_key and socket.ssl_ca name, then run on each running member " +
		"SET GLOBAL " + reload + ": until then it presents the old certificate."
}
