package cluster

import (
	"fmt"
	"net"
	"path/filepath"
)

// Move gives a stopped node a new IP address, as a pod gets when it is made anew. Nothing may read Address meanwhile.
func (n *Node) Move() error {
	if n.Running() {
		return fmt.Errorf("%s is running: stop it before moving it", n.Name)
	}
	c := n.cluster
	c.mu.Lock()
	defer c.mu.Unlock()
	c.hosts++
	_, port, _ := net.SplitHostPort(n.Address)
	n.ip = c.block.ip(c.hosts)
	n.Address = net.JoinHostPort(n.ip, port)
	return nil
}

// Daemon starts another program that ends with the cluster, even if the owner is killed. It returns the file of its output.
func (c *Cluster) Daemon(argv ...string) (output string, err error) {
	output = filepath.Join(c.Dir, filepath.Base(argv[0])+".out")
	_, err = launch(c.Dir, output, argv...)
	return output, err
}
