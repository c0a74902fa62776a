package demo

import (
	"bufio"
	"bytes"
	"context"
	"io"
	"net"
	"syscall"

	"github.com/galeratop/galeratop/collector/balancer"
	"github.com/galeratop/galeratop/internal/demo/group"
	"github.com/galeratop/galeratop/internal/demo/haproxy"
	"github.com/galeratop/galeratop/model"
)

// OneBalancer is what galeratop demo has in front of its nodes. It allows donors, or else it would cut the clients whose
// waits the scenarios with a desynced node are about.
func OneBalancer() group.Balancing { return group.Balancing{Balancers: 1, AllowDonors: true} }

// Balancers returns a new client for each simulated HAProxy, named lb1, lb2 and so on. They open no sockets.
func (c *Cluster) Balancers() []balancer.Client {
	c.mu.Lock()
	defer c.mu.Unlock()
	clients := make([]balancer.Client, 0, len(c.engine.Proxies))
	for _, b := range c.engine.Proxies {
		s := &balancer.Settings{
			Name: b.Name, Kind: model.BalancerHAProxy, Address: b.IP + ":9999", Password: func() string { return "" },
			Dial: func(_ context.Context, network, _ string) (net.Conn, error) { return c.dialBalancer(network, b) },
		}
		for _, p := range b.Pools {
			if p.Reads {
				s.Reads = append(s.Reads, p.Name)
			} else {
				s.Writes = append(s.Writes, p.Name)
			}
		}
		clients = append(clients, balancer.New(s))
	}
	return clients
}

func (c *Cluster) dialBalancer(network string, b *group.Balancer) (net.Conn, error) {
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.closed {
		return nil, &net.OpError{Op: "dial", Net: network, Err: syscall.ECONNREFUSED}
	}
	near, far := net.Pipe()
	c.sockets[far] = true
	c.group.Go(func() { c.serveBalancer(far, b) })
	return near, nil
}

// serveBalancer answers one line and closes, as the runtime socket does.
func (c *Cluster) serveBalancer(conn net.Conn, b *group.Balancer) {
	defer func() {
		_ = conn.Close()
		c.mu.Lock()
		defer c.mu.Unlock()
		delete(c.sockets, conn)
	}()
	lines := bufio.NewScanner(conn)
	if !lines.Scan() {
		return
	}
	var answer bytes.Buffer
	c.mu.Lock()
	mute := b.Mute
	if !mute {
		haproxy.Answer(&answer, b, lines.Text())
	}
	c.mu.Unlock()
	if mute {
		_, _ = io.Copy(io.Discard, conn) // until the client gives up
	}
	_, _ = answer.WriteTo(conn)
}
