package remote

import (
	"cmp"
	"context"
	"errors"
	"maps"
	"net"
	"slices"
	"sync"
	"syscall"

	"github.com/galeratop/galeratop/collector/host/container"
	"github.com/galeratop/galeratop/collector/host/transport"
)

// Containers finds the servers of containers that are known by name only. Their nodes' addresses are NAME:PORT.
type Containers struct {
	way   transport.Transport
	nodes []string

	mutex     sync.Mutex
	announced map[string]string // a container's address in its network -> its node's
}

// NewContainers takes the way into them, and their nodes' addresses.
func NewContainers(way transport.Transport, nodes []string) *Containers {
	return &Containers{way: way, nodes: nodes, announced: map[string]string{}}
}

// Has reports whether an address is that of one of their nodes.
func (l *Containers) Has(address string) bool { return slices.Contains(l.nodes, address) }

// Dial asks the runtime each time: a container may have a new address at each start, and another its old one.
func (l *Containers) Dial(ctx context.Context, network, address string) (net.Conn, error) {
	name, port, _ := net.SplitHostPort(address)
	c, err := transport.InspectContainer(ctx, l.way, name)
	if e, ok := errors.AsType[*transport.Error](err); ok && e.Kind == transport.Unreachable {
		return nil, &containerError{reason: e.Text}
	}
	if err != nil {
		return nil, &containerError{reason: err.Error(), cause: ctx.Err()}
	}
	l.mutex.Lock()
	maps.DeleteFunc(l.announced, func(_, node string) bool { return node == address })
	for _, ip := range c.IPs() {
		l.announced[net.JoinHostPort(ip, port)] = address
	}
	l.mutex.Unlock()
	switch endpoint := c.Endpoint(port); {
	case c.Status == container.Paused:
		return nil, &containerError{reason: "its container is paused", cause: context.DeadlineExceeded}
	case c.Status != container.Running:
		return nil, &containerError{reason: "its container is " + string(c.Status), cause: syscall.ECONNREFUSED}
	case endpoint == "":
		return nil, &containerError{reason: "its container has no address: publish its port " + port}
	default:
		return new(net.Dialer).DialContext(ctx, network, endpoint)
	}
}

// Announced returns the addresses that they were last seen at, each with that of its node.
func (l *Containers) Announced() map[string]string {
	l.mutex.Lock()
	defer l.mutex.Unlock()
	return maps.Clone(l.announced)
}

// containerError is why a container cannot be connected to. cause is the network's error that means the same, or nil.
type containerError struct {
	reason string
	cause  error
}

func (e *containerError) Error() string  { return e.reason }
func (e *containerError) Reason() string { return e.reason }
func (e *containerError) Unwrap() error  { return cmp.Or[error](e.cause, syscall.EHOSTUNREACH) }
