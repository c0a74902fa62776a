package demo

import (
	"context"
	"errors"
	"io"
	"strings"

	"github.com/galeratop/galeratop/internal/demo/shell"
)

var errClosed = errors.New("the simulation is over")

// HostOf returns the host name of the node at an address, or "".
func (c *Cluster) HostOf(address string) string {
	c.mu.Lock()
	defer c.mu.Unlock()
	for _, h := range c.hosts {
		if h.node.Address == address {
			return h.node.Name
		}
	}
	return ""
}

// RunOnHost runs a command on a node's host as ssh would; an unreachable host gives exit code 255. Cancelling ctx does
// not stop what the command has started.
func (c *Cluster) RunOnHost(ctx context.Context, name string, argv []string, stdout, stderr io.Writer) (exit int, err error) {
	return c.runOn(ctx, &shell.Shell{}, name, argv, stdout, stderr)
}

// RunLocally runs a command on a node's host without using the network.
func (c *Cluster) RunLocally(ctx context.Context, name string, argv ...string) (exit int, err error) {
	return c.runOn(ctx, &shell.Shell{Local: true}, name, argv, io.Discard, io.Discard)
}

func (c *Cluster) runOn(ctx context.Context, sh *shell.Shell, name string, argv []string, stdout, stderr io.Writer) (exit int, err error) {
	defer func() {
		_, _ = io.Copy(stdout, &sh.Out)
		_, _ = io.Copy(stderr, &sh.Err)
	}()
	c.mu.Lock()
	if c.closed {
		c.mu.Unlock()
		return 0, errClosed
	}
	sh.Node = c.engine.Node(strings.TrimSuffix(name, ".shop.example"))
	exit, more := sh.Run(name, argv)
	c.syncNetwork()
	c.mu.Unlock()
	for more != nil {
		next, over := c.nextStep()
		if over {
			return 0, errClosed
		}
		select {
		case <-next:
		case <-ctx.Done():
			return 0, ctx.Err()
		case <-c.done:
			return 0, errClosed
		}
		c.mu.Lock()
		if c.closed {
			c.mu.Unlock()
			return 0, errClosed
		}
		exit, more = more()
		c.syncNetwork()
		c.mu.Unlock()
	}
	return exit, nil
}

// nextStep returns a channel that is closed after the next step.
func (c *Cluster) nextStep() (next <-chan struct{}, over bool) {
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.stepped == nil {
		c.stepped = make(chan struct{})
	}
	return c.stepped, c.closed
}

// notifyStep wakes the commands that wait for the engine.
func (c *Cluster) notifyStep() {
	if c.stepped != nil {
		close(c.stepped)
		c.stepped = nil
	}
}
