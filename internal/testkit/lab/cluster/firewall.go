package cluster

import (
	"context"
	"errors"
	"fmt"
	"os/exec"
	"slices"
	"strings"
)

// A firewall drops packets between nodes. It is needed with the wsrep_provider plugin (MariaDB 11.4 and later), where
// gmcast.isolate cannot be set. The rules are in a table named after the cluster, which the reaper deletes.
type firewall struct{ table string }

// cut drops all traffic between ip and the others.
func (f firewall) cut(ctx context.Context, ip string, others ...string) error {
	if len(others) == 0 {
		return nil
	}
	peers := strings.Join(others, ",")
	return f.run(ctx, fmt.Sprintf("add table inet %[1]s\n"+
		"add chain inet %[1]s cuts { type filter hook input priority 0; }\n"+
		"add rule inet %[1]s cuts ip saddr %[2]s ip daddr { %[3]s } drop comment \"%[2]s\"\n"+
		"add rule inet %[1]s cuts ip saddr { %[3]s } ip daddr %[2]s drop comment \"%[2]s\"\n", f.table, ip, peers))
}

// DropPackets drops a percentage of the group's packets to the node; clients are not affected. It requires root.
func (n *Node) DropPackets(ctx context.Context, percent int) error {
	return n.cluster.firewall.run(ctx, fmt.Sprintf("add table inet %[1]s\n"+
		"add chain inet %[1]s cuts { type filter hook input priority 0; }\n"+
		"add rule inet %[1]s cuts ip saddr { %[3]s } ip daddr %[2]s numgen random mod 100 <= %[4]d drop comment \"%[2]s\"\n",
		n.cluster.firewall.table, n.ip, strings.Join(n.cluster.others(n.ip), ","), percent-1))
}

// DropTo drops the node's packets to another node, and not those that come back. It requires root.
func (n *Node) DropTo(ctx context.Context, to *Node) error {
	return n.cluster.firewall.run(ctx, fmt.Sprintf("add table inet %[1]s\n"+
		"add chain inet %[1]s cuts { type filter hook input priority 0; }\n"+
		"add rule inet %[1]s cuts ip saddr %[2]s ip daddr %[3]s drop comment \"%[2]s>%[3]s\"\n",
		n.cluster.firewall.table, n.ip, to.ip))
}

// PassTo undoes DropTo.
func (n *Node) PassTo(ctx context.Context, to *Node) error {
	return n.cluster.firewall.heal(ctx, n.ip+">"+to.ip)
}

// RestorePackets undoes DropPackets.
func (n *Node) RestorePackets(ctx context.Context) error { return n.cluster.firewall.heal(ctx, n.ip) }

// heal removes the rules for an address, or all rules if ip is "".
func (f firewall) heal(ctx context.Context, ip string) error {
	list, err := exec.CommandContext(ctx, "nft", "--handle", "list", "table", "inet", f.table).Output()
	if err != nil {
		return nil //nolint:nilerr // there is no such table: nothing was cut
	}
	var drop strings.Builder
	for line := range strings.Lines(string(list)) {
		rule, handle, _ := strings.Cut(strings.TrimSpace(line), " # handle ")
		if strings.HasPrefix(rule, "ip ") && (ip == "" || strings.Contains(rule, `"`+ip+`"`)) {
			fmt.Fprintf(&drop, "delete rule inet %s cuts handle %s\n", f.table, handle)
		}
	}
	return f.run(ctx, drop.String())
}

func (f firewall) run(ctx context.Context, script string) error {
	cmd := exec.CommandContext(ctx, "nft", "-f", "-")
	cmd.Stdin = strings.NewReader(script)
	if out, err := cmd.CombinedOutput(); err != nil {
		return fmt.Errorf("nft: %w: %s", err, out)
	}
	return nil
}

// optionsLocked reports whether the provider plugin is active, which makes wsrep_provider_options read-only.
// PXC counts as locked, since Galera 3 has no socket.ssl_reload.
func (n *Node) optionsLocked(ctx context.Context) (bool, error) {
	if n.programs().pxc {
		return true, nil
	}
	ctx, cancel := bounded(ctx)
	defer cancel()
	var plugins int
	err := n.DB().QueryRowContext(ctx, "SELECT COUNT(*) FROM information_schema.PLUGINS WHERE PLUGIN_NAME='wsrep_provider' AND PLUGIN_STATUS='ACTIVE'").Scan(&plugins)
	if err != nil {
		return false, fmt.Errorf("%s: %w", n.Name, err)
	}
	return plugins > 0, nil
}

// anyLocked reports whether optionsLocked holds for any running node; all nodes must be cut by the same method.
func (c *Cluster) anyLocked(ctx context.Context) (bool, error) {
	var errs error
	for _, n := range c.Nodes() {
		if !n.Running() {
			continue
		}
		locked, err := n.optionsLocked(ctx)
		if locked {
			return true, nil
		}
		errs = errors.Join(errs, err)
	}
	return false, errs
}

// cutSides drops all traffic between the sides. An arbitrator stays with the first.
func (c *Cluster) cutSides(ctx context.Context, sides [][]*Node) error {
	addresses := make([][]string, len(sides))
	for i, side := range sides {
		for _, n := range side {
			addresses[i] = append(addresses[i], n.ip)
		}
	}
	c.mu.Lock()
	for _, g := range c.garbds {
		addresses[0] = append(addresses[0], g.ip)
	}
	c.mu.Unlock()
	for i, side := range addresses {
		for _, ip := range side {
			if err := c.firewall.cut(ctx, ip, slices.Concat(addresses[i+1:]...)...); err != nil {
				return err
			}
		}
	}
	return nil
}

// others returns all allocated addresses except ip.
func (c *Cluster) others(ip string) []string {
	c.mu.Lock()
	defer c.mu.Unlock()
	var out []string
	for i := range c.hosts {
		if other := c.block.ip(i + 1); other != ip {
			out = append(out, other)
		}
	}
	return out
}
