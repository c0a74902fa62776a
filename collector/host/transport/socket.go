package transport

import (
	"context"
	"errors"
	"io"
	"net"
	"os"
	"sync"
	"time"
)

// SocketCommand connects its input and output to a socket on the host where it runs. The address is a path or host:port.
func SocketCommand(network, address string) Command {
	kind := "TCP:"
	if network == "unix" {
		kind = "UNIX-CONNECT:"
	}
	return Command{Argv: []string{"socat", "STDIO", kind + address}, Timeout: time.Hour}
}

// relayScript does without socat where the server's package has brought only perl.
const relayScript = `command -v socat >/dev/null && exec socat -t 0 STDIO "UNIX-CONNECT:$1"; exec perl -MSocket -e '` +
	`socket(S, AF_UNIX, SOCK_STREAM, 0); connect(S, pack_sockaddr_un(shift)) or die "$^E\n"; ` +
	`sub pass { select $_[1]; $| = 1; print $data while sysread $_[0], $data, 65536 } ` +
	`if ($child = fork) { pass(*S, *STDOUT); kill 9, $child } else { pass(*STDIN, *S); shutdown S, 2 }' "$1"`

// DialOn connects to a socket on a host, through SocketCommand. A failed login shows when the connection is first used.
func (w Transport) DialOn(ctx context.Context, name, network, address string) (net.Conn, error) {
	command := SocketCommand(network, address)
	if w.Logins != nil && network == "unix" {
		w, command.Argv = w.WithoutSudo(), []string{"sh", "-c", relayScript, "sh", address}
	}
	c := &relayedConn{session: Session{transport: w, name: name}, address: &net.UnixAddr{Net: network, Name: address}}
	if err := c.session.start(ctx, command); err != nil {
		return nil, err
	}
	return c, nil
}

// relayedConn is a connection through a process.
type relayedConn struct {
	session Session
	address net.Addr
	closing sync.Once
}

func (c *relayedConn) Read(p []byte) (int, error) {
	if err := c.session.skipLogin(); err != nil {
		return 0, c.explain(err)
	}
	n, err := c.session.lines.Read(p)
	return n, c.explain(err)
}

func (c *relayedConn) Write(p []byte) (int, error) {
	n, err := c.session.in.Write(p)
	return n, c.explain(err)
}

// explain replaces an error by why the process ended, if it has.
func (c *relayedConn) explain(err error) error {
	if err == nil || errors.Is(err, os.ErrClosed) {
		return err
	}
	select {
	case <-c.session.ended:
		if errors.Is(c.session.failure, ErrNoInput) { // it ended without a complaint
			return io.EOF
		}
		return c.session.failure
	default:
		return err
	}
}

func (c *relayedConn) Close() error {
	c.closing.Do(c.session.Close)
	return nil
}

func (c *relayedConn) LocalAddr() net.Addr               { return c.address }
func (c *relayedConn) RemoteAddr() net.Addr              { return c.address }
func (c *relayedConn) SetReadDeadline(t time.Time) error { return c.session.out.SetReadDeadline(t) }

func (c *relayedConn) SetWriteDeadline(t time.Time) error { return c.session.in.SetWriteDeadline(t) }

func (c *relayedConn) SetDeadline(t time.Time) error {
	return errors.Join(c.SetReadDeadline(t), c.SetWriteDeadline(t))
}
