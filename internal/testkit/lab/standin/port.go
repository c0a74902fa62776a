package standin

import (
	"context"
	"net"
	"sync"
	"syscall"
	"testing"

	"github.com/galeratop/galeratop/collector/balancer"
	"github.com/galeratop/galeratop/model"
)

// port is a listener in memory, so that a stand-in also works under testing/synctest.
type port struct {
	arrivals chan net.Conn
	closed   chan struct{}
	once     sync.Once
}

func newPort() *port { return &port{arrivals: make(chan net.Conn), closed: make(chan struct{})} }

func (p *port) Accept() (net.Conn, error) {
	select {
	case conn := <-p.arrivals:
		return conn, nil
	case <-p.closed:
		return nil, net.ErrClosed
	}
}

func (p *port) Close() error {
	p.once.Do(func() { close(p.closed) })
	return nil
}

func (*port) Addr() net.Addr { return &net.TCPAddr{} }

func (p *port) hand(conn net.Conn) error {
	select {
	case p.arrivals <- conn:
		return nil
	case <-p.closed:
		_ = conn.Close()
		return syscall.ECONNREFUSED
	}
}

func (p *port) settings(kind model.BalancerKind, address, user string) *balancer.Settings {
	return &balancer.Settings{
		Name: string(kind), Kind: kind, Address: address, User: user, Password: func() string { return Password },
		Dial: func(context.Context, string, string) (net.Conn, error) {
			near, far := net.Pipe()
			return near, p.hand(far)
		},
	}
}

// Listen also opens a port on loopback, for a config.toml, and returns its address.
func (p *port) Listen(tb testing.TB) string {
	tb.Helper()
	listener, err := new(net.ListenConfig).Listen(tb.Context(), "tcp", "127.0.0.1:0")
	if err != nil {
		tb.Fatal(err)
	}
	tb.Cleanup(func() { _ = listener.Close() })
	go func() {
		for conn, err := listener.Accept(); err == nil; conn, err = listener.Accept() {
			_ = p.hand(conn)
		}
	}()
	return listener.Addr().String()
}
