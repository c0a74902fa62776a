package preflight

import (
	"context"
	"net"
	"net/netip"
	"slices"
	"strconv"
	"strings"

	"github.com/galeratop/galeratop/collector/member"
	"github.com/galeratop/galeratop/internal/hostport"
	"github.com/galeratop/galeratop/model"
)

// MemberOf returns the member that a node's options make it. names are those of a remote node; nil for a local one.
func MemberOf(values map[string]string, names []string) *member.Member {
	listens, port := hostport.Cut(Listener(values))
	own := model.Peer{Host: listens, Port: int(model.ParseNum(port).Or(model.GroupPort))}
	return &member.Member{Peer: own, SQLPort: int(model.ParseNum(values["port"]).Or(member.SQLPort)), Names: names}
}

// Listed returns the other members in wsrep_cluster_address.
func Listed(ctx context.Context, me *member.Member, values map[string]string) []Peer {
	return ListedPeers(values, func(entry string) bool { return me.HasGroupAddress(ctx, entry) })
}

// ListedPeers returns the members in wsrep_cluster_address, each once, without the node itself.
func ListedPeers(values map[string]string, isOwn func(entry string) bool) (peers []Peer) {
	_, port, _ := net.SplitHostPort(Listener(values))
	for _, entry := range ParseGroupAddress(values["wsrep_cluster_address"], port).Members {
		peer := Peer{Address: entry, From: FromAddress}
		if !IsWildcard(entry) && !slices.Contains(peers, peer) && !isOwn(entry) {
			peers = append(peers, peer)
		}
	}
	return peers
}

// ClientAddress returns where the node's own host reaches its server.
func ClientAddress(me *member.Member, values map[string]string) string {
	if incoming := values["wsrep_node_incoming_address"]; strings.Contains(incoming, ":") {
		return hostport.Complete(incoming, strconv.Itoa(me.SQLPort))
	}
	if ip, err := netip.ParseAddr(me.Host); err != nil || ip.IsUnspecified() {
		return me.ClientAddress("127.0.0.1")
	}
	return me.ClientAddress(me.Host)
}
