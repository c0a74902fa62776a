package cluster

import (
	"context"
	"fmt"
	"strconv"
	"strings"
	"time"
)

// isSetUp reports whether a statement makes something that a test goes on to use. Other writes are often meant to queue
// on a member, and must not be waited for.
func isSetUp(statement string) bool {
	return strings.HasPrefix(statement, "CREATE ") || strings.HasPrefix(statement, "GRANT ")
}

// CatchUp waits until each Synced member has applied all that its group has committed so far.
func (c *Cluster) CatchUp(ctx context.Context) error {
	for _, n := range c.Nodes() {
		if err := n.awaitPeers(ctx); err != nil {
			return err
		}
	}
	return nil
}

// awaitPeers waits until the Synced members of the node's group are as far as it is now.
func (n *Node) awaitPeers(ctx context.Context) error {
	ctx, cancel := bounded(ctx)
	defer cancel()
	group, seqno := n.progress(ctx)
	if group == "" {
		return ctx.Err()
	}
	for _, peer := range n.cluster.Nodes() {
		for peer != n {
			if theirs, at := peer.progress(ctx); theirs != group || at >= seqno {
				break
			}
			time.Sleep(25 * time.Millisecond)
		}
		if ctx.Err() != nil {
			return fmt.Errorf("%s does not apply seqno %d of %s: %w", peer.Name, seqno, n.Name, ctx.Err())
		}
	}
	return nil
}

// progress returns the members of a node's group and its last seqno. Only a Synced node that answers has a group.
func (n *Node) progress(ctx context.Context) (group string, seqno int64) {
	if n.plain || !n.Running() {
		return "", 0
	}
	if hung, _ := threadsStopped(n.PID()); hung {
		return "", 0
	}
	// A session that stayed would be one more suspect in a test of locks.
	db := n.openAsRoot(map[string]string{"wsrep_sync_wait": "0"})
	defer func() { _ = db.Close() }()
	status, _ := n.statusFrom(ctx, db, "wsrep_local_state_comment", "wsrep_incoming_addresses", "wsrep_last_committed")
	seqno, err := strconv.ParseInt(status["wsrep_last_committed"], 10, 64)
	if err != nil || status["wsrep_local_state_comment"] != "Synced" {
		return "", 0
	}
	return status["wsrep_incoming_addresses"], seqno
}
