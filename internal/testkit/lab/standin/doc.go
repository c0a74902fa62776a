// Package standin plays the administration of ProxySQL (2.7, 3.0) and MaxScale (2.5 to 24.02) for tests, and is held to the
// real programs by the tests of package balancer. Neither passes on any traffic, and their monitors know only what
// a test tells them of the nodes.
package standin

// Password is that of every account.
const Password = "stand-in-secret"

// Node is what a monitor finds on a server. The zero value is a healthy one.
type Node struct {
	Error                                           string // of connecting
	NonPrimary, Donor, Desync, Rejects, Maintenance bool   // the last is pxc_maint_mode
	Replica                                         bool   // of a member, and no member itself
	ReadOnly                                        bool
	Queue                                           int
	Index                                           int // wsrep_local_index; among equals, the order of the servers decides
}
