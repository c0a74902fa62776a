package cluster

import (
	"context"
	"errors"
	"fmt"
	"os"
	"slices"
)

// groupPrefix returns the path prefix of the node's TLS files for group communication.
func (n *Node) groupPrefix() string { return n.dir + "/group-" }

// trustOptions returns the provider options that use those files.
func trustOptions(prefix string) string {
	return fmt.Sprintf("socket.ssl=yes;socket.ssl_ca=%[1]sca.pem;socket.ssl_cert=%[1]scert.pem;socket.ssl_key=%[1]skey.pem", prefix)
}

// secure writes TLS files with which a member trusts only this authority.
func (a *authority) secure(prefix, name, ip string, sw software) error {
	ca, err := os.ReadFile(a.file)
	if err != nil {
		return err
	}
	return errors.Join(os.WriteFile(prefix+"ca.pem", ca, 0o644), a.issue(prefix, name, ip, sw))
}

// Partition cuts group communication between the sides, and returns before the members have noticed. An arbitrator
// stays with the first side. It requires WithPartitions; with locked provider options (MariaDB 11.4 and later) it uses
// the firewall, which requires root. PXC always does, and needs no option.
//
// Otherwise each side gets its own certificate authority, which prevents new connections between sides. Every side but
// the first then drops its connections by a brief isolation, too short for its members to suspect one another.
func (c *Cluster) Partition(ctx context.Context, sides ...[]*Node) error {
	if c.trust == nil && !c.software.pxc {
		return errors.New("partition: start the cluster with WithPartitions")
	}
	if len(sides) < 2 {
		return errors.New("partition: needs at least two sides")
	}
	if locked, err := c.anyLocked(ctx); err != nil {
		return err
	} else if locked {
		return c.cutSides(ctx, sides)
	}
	for i, side := range sides {
		a, err := newAuthority(fmt.Sprintf("%s/side%d.pem", c.Dir, i+1))
		if err != nil {
			return err
		}
		if err := trustAuthority(ctx, a, side); err != nil {
			return err
		}
	}
	others := slices.Concat(sides[1:]...)
	for _, n := range others {
		if err := n.Isolate(ctx); err != nil {
			return err
		}
	}
	for _, n := range others {
		if err := n.Heal(ctx); err != nil {
			return err
		}
	}
	return nil
}

// Heal ends a partition. Members that are not Primary find one another within seconds; two Primary Components stay two.
func (c *Cluster) Heal(ctx context.Context) error {
	if c.trust == nil && !c.software.pxc {
		return errors.New("heal: start the cluster with WithPartitions")
	}
	if locked, err := c.anyLocked(ctx); err != nil {
		return err
	} else if locked {
		return c.firewall.heal(ctx, "")
	}
	return trustAuthority(ctx, c.trust, slices.DeleteFunc(c.Nodes(), func(n *Node) bool { return !n.Running() }))
}

// trustAuthority switches running nodes to an authority. Existing connections stay open.
func trustAuthority(ctx context.Context, a *authority, nodes []*Node) error {
	for _, n := range nodes {
		if err := a.secure(n.groupPrefix(), n.Name, n.ip, n.cluster.software); err != nil {
			return err
		}
		if err := n.Exec(ctx, "SET GLOBAL wsrep_provider_options='socket.ssl_reload=1'"); err != nil {
			return err
		}
	}
	return nil
}
