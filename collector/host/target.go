package host

import (
	"context"

	"github.com/galeratop/galeratop/collector/host/container"
)

// target is a host that is about to be changed, with a reader for the checks before and after.
type target struct {
	*reader
	ctx       context.Context //nolint:containedctx // it lives as long as one operation
	transport Transport
	host      string
	facts     Facts
}

func newTarget(ctx context.Context, w Transport, name string, facts Facts) *target {
	return &target{NewReader(ctx, w, name, facts), ctx, w, name, facts}
}

// read returns the output of a command that changes nothing.
func (r *target) read(argv ...string) (string, error) { return r.exec(reading(argv...)) }

// refuse returns the error of a failed safety check.
func (r *target) refuse(code, why string) error {
	return &Error{Host: r.host, Kind: BadName, Code: code, Text: why}
}

// stoppedContainer is container, but fails unless that is stopped and a helper can stand in for it.
func (r *target) stoppedContainer() (*container.Container, error) {
	c, err := r.transport.ServerContainer(r.ctx, r.host)
	switch {
	case c == nil:
		return nil, err
	case c.Status != container.Stopped:
		return nil, r.refuse("server-running", "its container is "+string(c.Status))
	case noHelper(c) != "":
		return nil, r.refuse("no-helper", "its container cannot be read: "+noHelper(c))
	}
	return c, nil
}

// provenStopped fails unless no server is running on the node's data. It returns the node's container, or nil on a host.
func provenStopped(ctx context.Context, w Transport, name string, facts Facts) (*container.Container, error) {
	r := newTarget(ctx, w.Visiting(), name, facts)
	dir := r.FindDataDir()
	server, _ := r.processes(dir)
	switch {
	case !server.Known():
		return nil, r.refuse("server-unknown", "not known whether the server is stopped: "+server.Unknown)
	case server.Value.Running:
		return nil, r.refuse("server-running", "the server is running, as process "+server.Value.PID)
	}
	return r.stoppedContainer()
}
