package tunnel

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"net"
	"strings"
	"syscall"

	"golang.org/x/crypto/ssh"

	"github.com/galeratop/galeratop/internal/safe"
	"github.com/galeratop/galeratop/model"
)

// Dial has the bastion connect to an address, whose name is looked up there. Without a tunnel it connects directly.
func (t *Tunnel) Dial(ctx context.Context, network, address string) (net.Conn, error) {
	if t == nil {
		return new(net.Dialer).DialContext(ctx, network, address)
	}
	l, err := t.current()
	if err != nil {
		return nil, err
	}
	channel, err := l.DialContext(ctx, network, address)
	if refusal, ok := errors.AsType[*ssh.OpenChannelError](err); ok {
		return nil, t.refused(address, refusal)
	}
	switch {
	case err == nil:
		return withDeadlines(channel), nil
	case ctx.Err() != nil:
		return nil, cmp.Or(t.Broken(), ctx.Err())
	}
	return nil, &Error{t.host, err}
}

// refused returns the error that the bastion has met, as if we had met it. OpenSSH sends the C library's words.
func (t *Tunnel) refused(address string, e *ssh.OpenChannelError) error {
	if e.Reason != ssh.ConnectionFailed {
		return &Error{t.host, fmt.Errorf("it forwards nothing to %s: see AllowTcpForwarding and PermitOpen of its sshd", address)}
	}
	said := strings.ToLower(e.Message)
	switch {
	case strings.Contains(said, "refused"):
		return syscall.ECONNREFUSED
	case strings.Contains(said, "timed out"):
		return context.DeadlineExceeded
	case strings.Contains(said, "name"), strings.Contains(said, "no address"):
		return &net.DNSError{Err: said, Name: address, IsNotFound: true}
	}
	return fmt.Errorf("%s cannot connect to it: %s", t.host, model.Printable(e.Message, 100))
}

// withDeadlines puts a pipe in front of a channel, which has none.
func withDeadlines(channel net.Conn) net.Conn {
	near, far := net.Pipe()
	pass := func(to, from net.Conn) {
		_, _ = io.CopyBuffer(to, from, make([]byte, 8<<10))
		_ = far.Close()
		_ = channel.Close()
	}
	safe.Go(func() { pass(far, channel) })
	safe.Go(func() { pass(channel, far) })
	return near
}
