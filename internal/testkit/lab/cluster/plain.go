package cluster

import (
	"context"
	"fmt"
)

// Plain starts a server without Galera (plain1, plain2, ...) with the same accounts as the members.
func (c *Cluster) Plain(ctx context.Context) (*Node, error) {
	c.mu.Lock()
	n := c.allocateNode(fmt.Sprintf("plain%d", len(c.plain)+1))
	n.plain = true
	c.plain = append(c.plain, n)
	c.mu.Unlock()
	if err := n.prepareHost(ctx); err != nil {
		return nil, err
	}
	if err := n.Launch(ctx); err != nil {
		return nil, err
	}
	return n, n.waitReady(ctx)
}

// waitReady waits until a server without Galera accepts queries.
func (n *Node) waitReady(ctx context.Context) error {
	return n.WaitFor(ctx, "the first answer", []string{"Uptime"}, func(got map[string]string) bool { return len(got) > 0 })
}

// Follow makes the server an asynchronous replica of source, from its current position. The source needs log_bin.
func (n *Node) Follow(ctx context.Context, source *Node) error {
	var file string
	var at int64
	var ignored any
	row := source.DB().QueryRowContext(ctx, "SHOW MASTER STATUS")
	if err := row.Scan(&file, &at, &ignored, &ignored); err != nil {
		return fmt.Errorf("%s: read the binlog position: %w", source.Name, err)
	}
	change := fmt.Sprintf("CHANGE MASTER TO MASTER_HOST='%s', MASTER_PORT=%d, MASTER_USER='lab', MASTER_PASSWORD='lab', MASTER_LOG_FILE='%s', MASTER_LOG_POS=%d",
		source.ip, sqlPort, file, at)
	if err := n.Exec(ctx, change, "START SLAVE"); err != nil {
		return err
	}
	return n.WaitStatus(ctx, "Slave_running", "ON")
}
