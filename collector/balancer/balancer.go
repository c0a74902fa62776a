// Package balancer talks to load balancers: it reads their pools and carries out changes to them. It knows neither the
// cluster's nodes nor whether a change is wise. Whatever a balancer sends is bounded and made printable here.
package balancer

import (
	"context"
	"crypto/tls"
	"errors"
	"net"

	"github.com/galeratop/galeratop/model"
)

// Client talks to one balancer. It is safe for concurrent use, and every call returns when its context ends.
type Client interface {
	// Settings returns what it was made from.
	Settings() *Settings
	// Read returns all its servers, pool by pool. Backend.Node is left empty.
	Read(ctx context.Context) (Reading, error)
	// Apply sends the Commands of a change to one server, given by its backends. Success proves nothing: read again.
	Apply(ctx context.Context, change Change, backends []model.Backend) error
	// ClientOf returns the host:port of the client whose connection a server sees as coming from the given host:port;
	// "" if there is none, or the balancer cannot tell.
	ClientOf(ctx context.Context, seenAs string) (string, error)
	// Close ends any connection that is kept. A later call opens a new one.
	Close()
}

// Reading is what a balancer said at one time.
type Reading struct {
	Backends []model.Backend
	ReadOnly string // see model.Balancer
	Found    model.AtBalancer
}

// Change is something that can be done to a server at a balancer.
type Change int

// The changes.
const (
	Drain  Change = iota // no new clients; those that are there stay
	Cut                  // no new clients, and the connections of the others are closed
	Return               // ends either
	// Dismiss closes the connections that a spare writer has kept from before a failback, and leaves it in its pool.
	Dismiss
)

// Settings say how a balancer is reached.
type Settings struct {
	Name string
	Kind model.BalancerKind
	// Address is the path of a socket, host:port, or a URL without credentials.
	Address  string
	User     string
	Password func() string // never nil; a function, so that nothing prints it
	// Refused, if set, has the password read again.
	Refused func(context.Context)
	// TLS applies to an https URL and to ProxySQL's port. If nil, the first is verified by the system's authorities, and the
	// second is encrypted if it offers that.
	TLS *tls.Config
	// Writes and Reads name pools. If there are any, all other pools are ignored.
	Writes, Reads []string
	// Dial opens connections; never nil.
	Dial func(ctx context.Context, network, address string) (net.Conn, error)
	// Host is where the socket is, if Dial logs in there for each connection; "" if it is reached directly.
	Host string
}

// Place returns the address, after the host if there is one.
func (s *Settings) Place() string {
	if s.Host != "" {
		return s.Host + ":" + s.Address
	}
	return s.Address
}

// Error is a failure that the balancer itself reported, or an answer that is not its kind's. Errors of the network are
// passed on as they are.
type Error struct {
	Kind model.FailureKind // FailAccess or FailOther
	Text string            // one printable line that says what to do
}

func (e *Error) Error() string { return e.Text }

// IsDenied reports whether a balancer lacks nothing for a change but our right to make it.
func IsDenied(err error) bool {
	own, is := errors.AsType[*Error](err)
	return is && own.Kind == model.FailAccess
}

func (s *Settings) refused(ctx context.Context) {
	if s.Refused != nil {
		s.Refused(ctx)
	}
}
