package cluster

import (
	"context"
	"errors"
	"fmt"
	"io/fs"
	"os"
)

// LaunchAsIs starts the server on its files as a test has left them: my.cnf is not written, and no position is recovered.
// It does not wait. The error log starts empty.
func (n *Node) LaunchAsIs() error {
	if n.Running() {
		return fmt.Errorf("%s is already running", n.Name)
	}
	n.mu.Lock()
	defer n.mu.Unlock()
	if err := os.Remove(n.ErrorLog); err != nil && !errors.Is(err, fs.ErrNotExist) {
		return err
	}
	n.logFrom = 0
	p, err := launch(n.cluster.Dir, n.dir+"/out", n.software.release.argv(n.software.server, "--defaults-file="+n.DefaultsFile)...)
	if err != nil {
		return err
	}
	n.process = p
	return nil
}

// AddStopped makes one more node with the data directory of a fresh installation, and does not start it.
func (c *Cluster) AddStopped(ctx context.Context) (*Node, error) { return c.newNode(ctx) }
