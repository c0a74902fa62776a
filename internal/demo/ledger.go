package demo

// CompareRows compares the named nodes. differ names two whose rows differ. For confirmed writes that one of them
// lacks, missing lists the node that confirmed them and those that had them at the last Checkpoint. It requires
// Options.Ledger.
func (c *Cluster) CompareRows(names []string) (differ string, missing [][]string) {
	c.mu.Lock()
	defer c.mu.Unlock()
	return c.engine.CompareRows(names)
}

// Checkpoint forgets confirmed writes that are on no disk any more and records who has the rest, so that only later
// losses count.
func (c *Cluster) Checkpoint() {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.engine.Checkpoint()
}

// Unhealthy returns why the named nodes are not all Synced in one Primary Component, or "" if they are.
func (c *Cluster) Unhealthy(names []string) string {
	c.mu.Lock()
	defer c.mu.Unlock()
	return c.engine.Unhealthy(names)
}
