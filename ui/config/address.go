package config

import (
	"errors"
	"fmt"
	"net"
	"net/netip"
	"os"
	"path/filepath"
	"strconv"
	"strings"
	"unicode"
)

// address is where a server listens: a host and perhaps a port, or a Unix socket.
type address struct {
	host   string
	port   int // 0: none was given
	socket string
	bare   bool // IPv6 without brackets
}

// parseAddress reads HOST, HOST:PORT, IPv6 with or without brackets, or the absolute path of a socket.
func parseAddress(raw string) (address, error) {
	switch {
	case raw == "":
		return address{}, errors.New("an address is empty")
	case filepath.IsAbs(raw):
		return address{socket: raw}, nil
	case lookalike(raw) != "":
		return address{}, fmt.Errorf("%q is not an address: it holds %s", shown(raw), lookalike(raw))
	case strings.ContainsFunc(raw, func(r rune) bool { return !inHostName(r) && !strings.ContainsRune(":[]%", r) }):
		return address{}, fmt.Errorf("%q is not an address: write HOST, HOST:PORT, [IPv6]:PORT or /path/of/socket", shown(raw))
	}
	if ip, err := netip.ParseAddr(raw); err == nil {
		return address{host: ip.String(), bare: ip.Is6()}, nil
	}
	host, port, hasPort := raw, "", false
	if i := strings.LastIndexByte(raw, ':'); i >= 0 && !strings.HasSuffix(raw, "]") {
		host, port, hasPort = raw[:i], raw[i+1:], true
	}
	host, err := parseHost(raw, host)
	if err != nil || !hasPort {
		return address{host: host}, err
	}
	n, err := strconv.ParseUint(port, 10, 16)
	if err != nil || n == 0 {
		return address{}, fmt.Errorf("%q is not an address: its port must be a number from 1 to 65535", shown(raw))
	}
	return address{host: host, port: int(n)}, nil
}

func inHostName(r rune) bool {
	return unicode.IsLetter(r) || unicode.IsDigit(r) || strings.ContainsRune(".-_", r)
}

// shown cuts a malformed address for a message, before anything that may be a password.
func shown(raw string) string {
	likeIPv6 := strings.Trim(raw, "0123456789abcdef:[]") == "" && strings.Count(raw, ":") > 1
	if likeIPv6 || !strings.ContainsAny(raw, ":=@/") {
		return raw
	}
	if i := strings.IndexFunc(raw, func(r rune) bool { return !inHostName(r) }); i >= 0 {
		return raw[:i] + "..."
	}
	return raw
}

// bracketHint returns a warning if the last group of an IPv6 address without brackets looks like a port, or "".
func (a address) bracketHint(port int) string {
	if !a.bare {
		return ""
	}
	i := strings.LastIndexByte(a.host, ':')
	host, last := a.host[:i], a.host[i+1:]
	n, _ := strconv.Atoi(last)
	likePort := n == port || n/100 == DefaultPort/100
	if _, err := netip.ParseAddr(host); err != nil || !likePort {
		return ""
	}
	return fmt.Sprintf("%s is taken as an IPv6 address without a port; for port %d write brackets: [%s]:%d", a.host, n, host, n)
}

// parseHost checks the part before the port.
func parseHost(raw, host string) (string, error) {
	if inner, ok := strings.CutPrefix(host, "["); ok {
		ip, err := netip.ParseAddr(strings.TrimSuffix(inner, "]"))
		if err != nil || !strings.HasSuffix(host, "]") || !ip.Is6() {
			return "", fmt.Errorf("%q is not an address: the brackets hold no IPv6 address", shown(raw))
		}
		return ip.String(), nil
	}
	if host == "" || strings.ContainsAny(host, ":[]") {
		return "", fmt.Errorf("%q is not an address: write HOST, HOST:PORT or [IPv6]:PORT", shown(raw))
	}
	return host, nil
}

// join formats the address, using port if it has none.
func (a address) join(port int) string {
	if a.socket != "" {
		return a.socket
	}
	if a.port != 0 {
		port = a.port
	}
	return net.JoinHostPort(a.host, strconv.Itoa(port))
}

// joinAll parses addresses and fills in missing ports.
func joinAll(list []string, port int) ([]string, error) {
	var out []string
	for _, raw := range list {
		a, err := parseAddress(raw)
		if err != nil {
			return nil, err
		}
		out = append(out, a.join(port))
	}
	return out, nil
}

// localSocket returns the first standard socket path that exists, or "".
func localSocket(env Env) string {
	for _, path := range env.Sockets {
		if info, err := os.Stat(path); err == nil && info.Mode()&os.ModeSocket != 0 {
			return path
		}
	}
	return ""
}
