package host

import (
	"context"
	"encoding/hex"
	"net/netip"
	"slices"
	"strconv"
	"strings"

	"github.com/galeratop/galeratop/collector/host/container"
	"github.com/galeratop/galeratop/collector/host/transport"
	"github.com/galeratop/galeratop/internal/quote"
)

// Network is what a Linux host has of addresses and listening TCP ports.
type Network struct {
	Addresses []netip.Addr
	AnyBinds  bool // ip_nonlocal_bind: programs may listen on addresses that the host lacks
	Listening []netip.AddrPort

	unassigned bool // it is a stopped container, which gets its addresses when it starts
}

// Has reports whether an address is the host's own.
func (n *Network) Has(ip netip.Addr) bool {
	return n.unassigned || ip.IsLoopback() || slices.Contains(n.Addresses, ip.Unmap().WithZone(""))
}

// Taken reports whether a socket is in the way of one that would listen at an address.
func (n *Network) Taken(at netip.AddrPort) bool {
	return slices.ContainsFunc(n.Listening, func(l netip.AddrPort) bool {
		a, b := l.Addr(), at.Addr()
		// A socket on :: takes IPv4 too unless it asked not to, which the kernel does not show: that proves nothing.
		return l.Port() == at.Port() && a.Is4() == b.Is4() && (a == b || a.IsUnspecified() || b.IsUnspecified())
	})
}

// ReadNetwork reads the kernel's tables. It connects to nothing: a waiting SST would take a connection for its donor's.
func ReadNetwork(ctx context.Context, w transport.Transport, name string) Part[Network] {
	r := Reader{ctx: ctx, transport: w, host: name}
	if c, _ := r.container(); c != nil && c.Status != container.Running { // a helper's network is not the node's
		if !c.HostNetwork {
			return known(Network{unassigned: true})
		}
		r.stopped = c
	}
	addresses, err := r.runPartly("cat", "/proc/sys/net/ipv4/ip_nonlocal_bind", "/proc/net/fib_trie", "/proc/net/if_inet6")
	if err != nil {
		return unknownErr[Network](err)
	}
	sockets, err := r.runPartly("grep", "-hE", "local_address|.0000.0A", "/proc/net/tcp", "/proc/net/tcp6")
	if transport.KindOf(err) == transport.BadName { // an unknown prefix gets only plain words; sudoers has the form above
		sockets, err = r.runPartly("grep", "-he", "local_address", "-e", ".0000.0A", "/proc/net/tcp", "/proc/net/tcp6")
	}
	if err != nil {
		return unknownErr[Network](err)
	}
	n := Network{AnyBinds: strings.HasPrefix(addresses, "1\n"), Addresses: parseAddresses(addresses), Listening: parseListening(sockets)}
	if !slices.ContainsFunc(n.Addresses, netip.Addr.Is4) {
		return unknown[Network]("/proc/net/fib_trie lists no address")
	}
	return known(n)
}

// runPartly runs a command on several files, of which some may be absent.
func (r *Reader) runPartly(argv ...string) (string, error) {
	out, err := r.transport.Run(r.ctx, r.host, transport.Command{Argv: argv, OnlyReads: true, Stopped: r.stopped})
	switch {
	case err != nil && (transport.KindOf(err) != transport.Failed || out == nil || len(out.Stdout) == 0):
		return "", err
	case out.Truncated:
		return "", &transport.Error{
			Host: r.host, Kind: transport.Failed, Command: quote.ShellLine(argv), Text: "output too long",
		}
	}
	return string(out.Stdout), nil
}

// parseAddresses reads fib_trie, where an address is followed by its routes, and if_inet6.
func parseAddresses(text string) (out []netip.Addr) {
	var last netip.Addr
	for line := range strings.Lines(text) {
		switch words := strings.Fields(line); {
		case len(words) == 2 && words[0] == "|--":
			last, _ = netip.ParseAddr(words[1])
		case len(words) == 3 && words[2] == "LOCAL" && last.IsValid() && !slices.Contains(out, last):
			out = append(out, last)
		case len(words) == 6:
			raw, _ := hex.DecodeString(words[0])
			if ip, ok := netip.AddrFromSlice(raw); ok {
				out = append(out, ip)
			}
		}
	}
	return out
}

// parseListening reads /proc/net/tcp and tcp6 of a little-endian host.
func parseListening(text string) (out []netip.AddrPort) {
	const listen = "0A"
	for line := range strings.Lines(text) {
		words := strings.Fields(line)
		if len(words) < 4 || words[3] != listen {
			continue
		}
		address, portText, _ := strings.Cut(words[1], ":")
		raw, _ := hex.DecodeString(address)
		for word := range slices.Chunk(raw, 4) {
			slices.Reverse(word)
		}
		ip, ok := netip.AddrFromSlice(raw)
		if port, err := strconv.ParseUint(portText, 16, 16); ok && err == nil {
			out = append(out, netip.AddrPortFrom(ip.Unmap(), uint16(port)))
		}
	}
	return out
}
