// Package standin plays the administration of ProxySQL (2.7, 3.0) and MaxScale (2.5 to 24.02) for tests, as their sources
// and manuals describe it. Neither passes on any traffic, and their monitors know only what a test tells them of the nodes.
package standin

import (
	"net"

	"github.com/galeratop/galeratop/internal/balancer"
	"github.com/galeratop/galeratop/model"
)

// Password is that of every account.
const Password = "stand-in-secret"

// Node is what a monitor finds on a server. The zero value is a healthy one.
type Node struct {
	Error                                           string // of connecting
	NonPrimary, Donor, Desync, Rejects, Maintenance bool   // the last is pxc_maint_mode
	ReadOnly                                        bool
	Queue                                           int
	Index                                           int // wsrep_local_index; among equals, the order of the servers decides
}

func settings(kind model.BalancerKind, address, user string) *balancer.Settings {
	return &balancer.Settings{
		Name: string(kind), Kind: kind, Address: address, User: user,
		Password: func() string { return Password }, Dial: new(net.Dialer).DialContext,
	}
}
