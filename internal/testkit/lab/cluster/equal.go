package cluster

import (
	"context"
	"fmt"
)

// Equal returns an error if a table differs between nodes. It uses wsrep_sync_wait, because a Synced node may still be
// a few write-sets behind.
func (c *Cluster) Equal(ctx context.Context, table string) error {
	sums := map[string][]string{}
	for _, n := range c.Nodes() {
		sum, err := n.checksum(ctx, table)
		if err != nil {
			return fmt.Errorf("%s: %w", n.Name, err)
		}
		sums[sum] = append(sums[sum], n.Name)
	}
	if len(sums) > 1 {
		return fmt.Errorf("CHECKSUM TABLE %s differs: %v", table, sums)
	}
	return nil
}

func (n *Node) checksum(ctx context.Context, table string) (sum string, err error) {
	conn, err := n.DB().Conn(ctx)
	if err != nil {
		return "", err
	}
	defer func() { _ = conn.Close() }()
	var name string
	if _, err := conn.ExecContext(ctx, "SET SESSION wsrep_sync_wait = 1"); err != nil {
		return "", err
	}
	defer func() { _, _ = conn.ExecContext(context.WithoutCancel(ctx), "SET SESSION wsrep_sync_wait = DEFAULT") }()
	// SELECT always honours wsrep_sync_wait; CHECKSUM TABLE does not on every version.
	if _, err := conn.ExecContext(ctx, "SELECT 1 FROM "+table+" LIMIT 1"); err != nil {
		return "", err
	}
	err = conn.QueryRowContext(ctx, "CHECKSUM TABLE "+table).Scan(&name, &sum)
	return sum, err
}
