package operations

import (
	"context"

	"github.com/galeratop/galeratop/collector/host"
	"github.com/galeratop/galeratop/collector/host/container"
	"github.com/galeratop/galeratop/collector/host/transport"
)

// target is a host that is about to be changed, with a reader for the checks before and after.
type target struct {
	*host.Reader
	ctx       context.Context //nolint:containedctx // it lives as long as one operation
	transport transport.Transport
	host      string
	facts     host.Facts
}

func newTarget(ctx context.Context, w transport.Transport, name string, facts host.Facts) *target {
	return &target{host.NewReader(ctx, w, name, facts), ctx, w, name, facts}
}

// read returns the output of a command that changes nothing.
func (r *target) read(argv ...string) (string, error) { return r.Exec(transport.Reading(argv...)) }

// refuse returns the error of a failed safety check.
func (r *target) refuse(code, why string) error {
	return &transport.Error{Host: r.host, Kind: transport.BadName, Code: code, Text: why}
}

// stoppedContainer is container, but fails unless that is stopped and a helper can stand in for it.
func (r *target) stoppedContainer() (*container.Container, error) {
	c, err := r.transport.ServerContainer(r.ctx, r.host)
	switch {
	case c == nil:
		return nil, err
	case c.Status != container.Stopped:
		return nil, r.refuse("server-running", "its container is "+string(c.Status))
	case transport.NoHelper(c) != "":
		return nil, r.refuse("no-helper", "its container cannot be read: "+transport.NoHelper(c))
	}
	return c, nil
}

// provenStopped fails unless no server is running on the node's data. It returns the node's container, or nil on a
// host.
func provenStopped(
	ctx context.Context, w transport.Transport, name string, facts host.Facts,
) (*container.Container, error) {
	r := newTarget(ctx, w.Visiting(), name, facts)
	dir := r.FindDataDir()
	server, _ := r.Processes(dir)
	switch {
	case !server.Known():
		return nil, r.refuse("server-unknown", "not known whether the server is stopped: "+server.Unknown)
	case server.Value.Running:
		return nil, r.refuse("server-running", "the server is running, as process "+server.Value.PID)
	}
	return r.stoppedContainer()
}
