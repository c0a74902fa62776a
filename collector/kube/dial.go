package kube

import (
	"cmp"
	"context"
	"errors"
	"io"
	"net"
	"os"
	"slices"
	"strings"
	"syscall"
	"time"

	"github.com/galeratop/galeratop/model"
)

const (
	// reasonWait is how long kubectl has to say why it closed a connection.
	reasonWait = 500 * time.Millisecond
	// freshFor is how long the start of a forward proves that the way to the pod is open.
	freshFor = 15 * time.Second
)

// dialError says why a pod cannot be reached, in words for its node's row.
type dialError struct {
	reason string
	cause  error // tells the kind of failure; may be nil
}

func (e *dialError) Error() string  { return e.reason }
func (e *dialError) Reason() string { return e.reason }
func (e *dialError) Unwrap() error  { return e.cause }

// checkRunning returns an error if starting kubectl would be in vain. The caller holds c.mu.
func (c *Cluster) checkRunning(name string) error {
	i := slices.IndexFunc(c.seen.Members, func(m model.PodMember) bool { return m.Pod.Name == name })
	switch {
	case i < 0:
		return &dialError{reason: "not a pod of " + c.name + ", so it is not connected to"}
	case c.seen.Stale != "":
		return nil
	case c.seen.Members[i].Pod.Gone:
		return &dialError{"the pod does not exist", syscall.ECONNREFUSED}
	case c.seen.Members[i].Pod.Waiting != "":
		return &dialError{"the pod's server does not run: " + c.seen.Members[i].Pod.Waiting, syscall.ECONNREFUSED}
	}
	return nil
}

// Dial connects to POD:PORT, and to nothing else. A forward accepts every connection, so Dial waits for the server's
// first byte: only then is it known that something listens in the pod.
func (c *Cluster) Dial(ctx context.Context, _, address string) (net.Conn, error) {
	f, err := c.forwardTo(ctx, address)
	if err != nil {
		return nil, err
	}
	if err := f.await(ctx); err != nil {
		return nil, f.failure(err)
	}
	began := time.Now()
	raw, err := new(net.Dialer).DialContext(ctx, "tcp", f.local)
	if err != nil {
		return nil, f.closed(ctx)
	}
	conn := &forwardedConn{Conn: raw, forward: f}
	err = conn.awaitGreeting(ctx)
	if err == nil {
		return conn, nil
	}
	if !errors.Is(err, os.ErrDeadlineExceeded) {
		_ = raw.Close()
		return nil, f.closed(ctx)
	}
	// Silence is the server's only if the way to it is proven open: by other connections, or by a forward that has only
	// just started. ctx has ended, so with conn the caller fails as with any server that does not greet.
	heard := f.heard.Load()
	if heard > began.UnixNano() || errors.Is(ctx.Err(), context.Canceled) {
		return conn, nil
	}
	f.stop()
	if heard == 0 && began.Sub(f.began) < freshFor {
		return conn, nil
	}
	_ = raw.Close()
	return nil, &dialError{"no answer in time through the port-forward, which is started anew", ctx.Err()}
}

// await waits until the forward listens.
func (f *forward) await(ctx context.Context) error {
	select {
	case <-f.ready:
	case <-f.done:
	case <-ctx.Done():
		if time.Since(f.began) > freshFor {
			f.stop()
		}
		return ctx.Err()
	}
	if f.hasEnded() {
		return cmp.Or(f.err, io.EOF)
	}
	return nil
}

// closed returns why a connection ended before the greeting. kubectl tells a moment later. It then exits, but
// before 1.23 it goes on listening, even if the pod is gone.
func (f *forward) closed(ctx context.Context) error {
	select {
	case <-f.done:
		return f.failure(cmp.Or(f.err, io.EOF))
	case <-ctx.Done():
	case <-time.After(reasonWait):
	}
	if f.stderr.String() != "" {
		f.stop()
	}
	return f.failure(io.EOF)
}

// failure puts why a forward is of no use into the terms of a connection.
func (f *forward) failure(err error) error {
	switch {
	case isRefusal(f.stderr.String()):
		return syscall.ECONNREFUSED
	case errors.Is(err, context.DeadlineExceeded):
		return &dialError{"kubectl port-forward does not start in time: the API server or the pod's kubelet does not answer", err}
	case KindOf(err) == Interrupted:
		return io.EOF
	case KindOf(err) != "":
		return &dialError{reason: "no port-forward: " + err.Error()}
	}
	return err
}

// isRefusal reports whether kubectl says that nothing listens in the pod, and not that the API server or the kubelet refuses.
func isRefusal(stderr string) bool {
	_, inPod, _ := strings.Cut(strings.ToLower(stderr), "error occurred forwarding")
	return strings.Contains(inPod, "connection refused")
}

// forwardedConn is a connection through a forward.
type forwardedConn struct {
	net.Conn
	forward *forward
	ahead   []byte // read, but not handed on yet
}

func (c *forwardedConn) awaitGreeting(ctx context.Context) error {
	defer context.AfterFunc(ctx, func() { _ = c.SetReadDeadline(time.Now()) })()
	first := make([]byte, 1)
	n, err := c.Read(first)
	c.ahead = first[:n]
	return err
}

func (c *forwardedConn) Read(p []byte) (int, error) {
	if n := copy(p, c.ahead); n > 0 {
		c.ahead = nil
		return n, nil
	}
	n, err := c.Conn.Read(p)
	if n > 0 {
		c.forward.heard.Store(time.Now().UnixNano())
	}
	return n, err
}
