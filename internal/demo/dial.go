package demo

import (
	"context"
	"net"
	"net/netip"
	"syscall"

	"github.com/go-sql-driver/mysql"
)

// nopListener stands in for the open port of a portless node.
type nopListener struct{}

func (nopListener) Accept() (net.Conn, error) { return nil, net.ErrClosed }
func (nopListener) Close() error              { return nil }
func (nopListener) Addr() net.Addr            { return &net.TCPAddr{} }

// Dial connects a client to the node at an address, inside this process.
func (c *Cluster) Dial(ctx context.Context, network, address string) (net.Conn, error) {
	h, away := c.hostAt(address)
	if away { // packets are dropped until the client times out
		<-ctx.Done()
		return nil, ctx.Err()
	}
	c.mu.Lock()
	defer c.mu.Unlock()
	if h == nil || h.listener == nil || c.closed {
		return nil, &net.OpError{Op: "dial", Net: network, Err: syscall.ECONNREFUSED}
	}
	near, far := net.Pipe()
	c.callers++
	h.handshake(pipeConn{far, &net.TCPAddr{IP: net.IPv4(127, 0, 0, 1), Port: firstPort + ports + c.callers%ports}})
	return near, nil
}

// pipeConn gives an in-process connection a unique client address.
type pipeConn struct {
	net.Conn
	from net.Addr
}

func (c pipeConn) RemoteAddr() net.Addr { return c.from }

// NoSuchHost is the resolver for a simulated cluster, whose made-up names no name server should be asked for.
func NoSuchHost(_ context.Context, _, host string) ([]netip.Addr, error) {
	return nil, &net.DNSError{Err: "no such host", Name: host, IsNotFound: true}
}

// Driver returns the driver configuration for the node at an address.
func (c *Cluster) Driver(address string) (*mysql.Config, error) {
	cfg := mysql.NewConfig()
	cfg.Net, cfg.Addr, cfg.User, cfg.Passwd = "tcp", address, c.User(), c.Password()
	cfg.MaxAllowedPacket = 1 << 24
	cfg.Logger = &mysql.NopLogger{}                                       // the default logger would write over the console
	if _, err := netip.ParseAddrPort(address); c.portless || err != nil { // a name is that of a server that scenarios make up
		cfg.DialFunc = c.Dial
	}
	return cfg, nil
}

func (c *Cluster) hostAt(address string) (h *host, away bool) {
	c.mu.Lock()
	defer c.mu.Unlock()
	for _, h := range c.hosts {
		if h.node.Address == address {
			return h, h.node.SQLUnreachable
		}
	}
	return nil, false
}

// ExplainDriver is like Driver, for the account that explains statements.
func (c *Cluster) ExplainDriver(address string) (*mysql.Config, error) {
	cfg, err := c.Driver(address)
	if err == nil {
		cfg.User = c.protocol.OtherUser
	}
	return cfg, err
}
