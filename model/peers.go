package model

import (
	"net/netip"
	"slices"
	"strconv"
	"strings"

	"github.com/galeratop/galeratop/internal/hostport"
)

// GroupPort is the default port for group communication.
const GroupPort = 4567

// Peer is an entry of wsrep_cluster_address: a group communication address, not a client address.
type Peer struct {
	Host string
	Port int
}

func (p Peer) String() string { return hostport.Complete("["+p.Host+"]", strconv.Itoa(p.Port)) }

// Peers parses a cluster address. Entries without a port get port, the group port of the node it was read from.
func Peers(address string, port int) []Peer {
	group := hostport.ParseGroup(address)
	if !group.HasScheme {
		return nil
	}
	var out []Peer
	for _, part := range group.Entries {
		p := Peer{Port: port}
		if p.Host, part = hostport.Cut(part); part != "" {
			if n, err := strconv.ParseUint(part, 10, 16); err == nil && n > 0 {
				p.Port = int(n)
			}
		}
		if ip, err := netip.ParseAddr(p.Host); p.Host != "" && (err != nil || !ip.IsUnspecified()) && !slices.Contains(out, p) {
			out = append(out, p)
		}
	}
	return out
}

// Peers returns the entries of the node's cluster address, including its own.
func (n *Node) Peers() []Peer { return Peers(n.Setting("wsrep_cluster_address"), n.GroupPort()) }

// GroupAddress returns the node's group communication address. The host is empty until the node has reported it.
func (n *Node) GroupAddress() Peer {
	host, _ := n.ProviderOption("base_host")
	if host == "" {
		host = n.Setting("wsrep_node_address")
	}
	return Peer{hostport.Host(host), n.GroupPort()}
}

// GroupPort returns the node's group communication port.
func (n *Node) GroupPort() int {
	listen, _ := n.ProviderOption("gmcast.listen_addr")
	if _, digits, ok := strings.CutLast(listen, ":"); ok {
		if port, err := strconv.Atoi(digits); err == nil && port > 0 {
			return port
		}
	}
	base, _ := n.ProviderOption("base_port")
	if port, err := strconv.Atoi(base); err == nil && port > 0 {
		return port
	}
	return GroupPort
}

// IsPeer reports whether p refers to the node. Only the port distinguishes servers on the same host.
func (n *Node) IsPeer(p Peer) bool {
	if n.HasAddress(p.String()) {
		return true // the list mistakenly holds client addresses
	}
	if n.Setting("wsrep_provider_options") != "" && n.GroupPort() != p.Port {
		return false
	}
	return onHost(n.Hosts(), p.Host) && !n.borrowsName(p)
}

// borrowsName reports whether the node matches p only by its wsrep_node_name, while its cluster address lists both p and
// the node itself. That happens if its option file was copied from p's host.
func (n *Node) borrowsName(p Peer) bool {
	hosts := n.machineNames()
	if onHost(hosts, p.Host) {
		return false
	}
	peers := n.Peers()
	return slices.Contains(peers, p) && slices.ContainsFunc(peers, func(o Peer) bool { return o.Port == p.Port && onHost(hosts, o.Host) })
}

// onHost reports whether a host name or IP address is among a node's. A short name matches a qualified one, unless the
// node is known by a different qualified name.
func onHost(hosts []string, host string) bool {
	shorter := false
	for _, own := range hosts {
		switch {
		case strings.EqualFold(own, host):
			return true
		case isShortName(own, host), isShortName(host, own):
			shorter = true
		}
	}
	return shorter && !slices.ContainsFunc(hosts, func(own string) bool {
		return strings.Contains(own, ".") && strings.Contains(host, ".") && isShortName(firstLabel(host), own)
	})
}

// isShortName reports whether short is full without its domain.
func isShortName(short, full string) bool {
	_, err := netip.ParseAddr(full)
	return err != nil && short != "" && !strings.Contains(short, ".") && len(short) < len(full) && strings.EqualFold(firstLabel(full), short)
}

func firstLabel(host string) string {
	label, _, _ := strings.Cut(host, ".")
	return label
}

// Hosts returns all known names and addresses of the node's host. That includes a wsrep_node_name of its own.
func (n *Node) Hosts() []string {
	out := n.machineNames()
	if n.Sample == nil || n.SharedName != "" {
		return out
	}
	if name := n.Sample.Server.NodeName; name != "" && !slices.Contains(out, name) {
		out = append(out, name)
	}
	return out
}

func (n *Node) machineNames() []string {
	var out []string
	add := func(host string) {
		if host != "" && !slices.Contains(out, host) {
			out = append(out, host)
		}
	}
	for _, a := range n.Addresses() {
		add(hostport.Host(a))
	}
	if n.Sample != nil {
		add(n.Sample.Server.Hostname)
	}
	add(hostport.Host(n.Setting("wsrep_node_address")))
	add(n.GroupAddress().Host)
	return out
}
