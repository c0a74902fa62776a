package transport

import (
	"context"
	"net"
	"net/netip"
	"os"
	"slices"
	"strings"

	"github.com/galeratop/galeratop/collector/member"
)

// isLocalHost reports whether name is this machine's name or resolves to one of its addresses.
func isLocalHost(ctx context.Context, name string) bool {
	if name == "" || name == "localhost" {
		return true
	}
	own, err := os.Hostname()
	if err == nil && (strings.EqualFold(name, own) || strings.EqualFold(name, firstLabel(own)) && !isAddress(name)) {
		return true
	}
	addresses := []string{name}
	if !isAddress(name) {
		if addresses, err = net.DefaultResolver.LookupHost(ctx, name); err != nil {
			return false
		}
	}
	return slices.ContainsFunc(addresses, member.IsLocalAddress)
}

func isAddress(name string) bool {
	_, err := netip.ParseAddr(name)
	return err == nil
}

func firstLabel(name string) string {
	label, _, _ := strings.Cut(name, ".")
	return label
}
