package remote

import (
	"cmp"
	"context"
	"errors"
	"net"
	"path"
	"slices"
	"strings"

	"github.com/go-sql-driver/mysql"

	"github.com/galeratop/galeratop/collector/host"
	"github.com/galeratop/galeratop/collector/host/transport"
	"github.com/galeratop/galeratop/collector/member"
	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/model/access"
)

// server is how SQL gets to the server of a host.
type server struct {
	*member.Identity
	account func() (user, password string) // root's on that host; a function, so that it is never printed
}

// server reads a host once.
func (s *SSH) server(ctx context.Context, name string) (*server, error) {
	s.mutex.Lock()
	known := s.servers[name]
	s.mutex.Unlock()
	if known != nil {
		return known, nil
	}
	id, err := Identify(ctx, s.Way, name, s.facts)
	if err != nil {
		return nil, err
	}
	if id.Socket == "" && id.Flavour != "" {
		facts := s.facts
		facts.Flavour = id.Flavour
		id.Socket = host.ReadEffective(ctx, s.Way, name, facts).Value.Values["socket"]
	}
	known = &server{id, machine{s.Way, name}.clientAccount(ctx, id.Flavour)}
	if ctx.Err() != nil {
		return nil, ctx.Err()
	}
	s.mutex.Lock()
	defer s.mutex.Unlock()
	s.servers[name] = known
	return known, nil
}

// debianAccount is the file in which Debian's packages keep an account for their own scripts.
const debianAccount = "/etc/mysql/debian.cnf"

// clientAccount returns the account that the client would take from the option files there, such as /root/.my.cnf.
// If those name none, it is Debian's, provided that this has a password.
func (m machine) clientAccount(ctx context.Context, flavour model.Flavour) func() (user, password string) {
	groups := []string{"--show", "client", "mysql"}
	if flavour == model.FlavourMariaDB {
		groups = []string{"client", "client-mariadb", "mysql", "mariadb-client"}
	}
	read := func(files ...string) map[string]string {
		options, argv := map[string]string{"--user": "root"}, slices.Concat([]string{"my_print_defaults"}, files, groups)
		if out, err := m.way.Run(ctx, m.name, transport.Command{Argv: argv, OnlyReads: true, AnyUser: true}); err == nil {
			for line := range strings.SplitSeq(string(out.Stdout), "\n") {
				option, value, _ := strings.Cut(line, "=")
				options[option] = value
			}
		}
		return options
	}
	options := read()
	if options["--password"] == "" && options["--user"] == "root" {
		if debian := read("--defaults-file=" + debianAccount); debian["--password"] != "" {
			options = debian
		}
	}
	return func() (string, string) { return options["--user"], options["--password"] }
}

// MayNeedPassword reports whether a login without a password is likely to fail. Only MariaDB lets root in through the
// socket by default. user is "" for the account in the option files on the host.
func (s *SSH) MayNeedPassword(ctx context.Context, user string) bool {
	for _, name := range s.Entered() {
		if found, err := s.server(ctx, name); err == nil && found.Flavour != "" {
			_, password := found.account()
			return found.Flavour != model.FlavourMariaDB && (user != "" || password == "")
		}
	}
	return false
}

// Route makes a driver connect through the socket on a host. Without a user, it logs in as root's client would there.
func (s *SSH) Route(c *mysql.Config, name string) error {
	c.Net = "unix"
	c.DialFunc = func(ctx context.Context, _, _ string) (net.Conn, error) {
		conn, err := s.dial(ctx, name)
		return conn, asDialError(name, err)
	}
	if c.User != "" {
		return nil
	}
	c.User = "root"
	return c.Apply(mysql.BeforeConnect(func(ctx context.Context, c *mysql.Config) error {
		found, err := s.server(ctx, name)
		if err == nil && c.User == "root" && c.Passwd == "" {
			c.User, c.Passwd = found.account()
		}
		return asDialError(name, err)
	}))
}

func (s *SSH) dial(ctx context.Context, name string) (net.Conn, error) {
	found, err := s.server(ctx, name)
	if err != nil {
		return nil, err
	}
	if found.Socket == "" {
		return nil, &dialError{model.FailRefused, "no server is set up on its host"}
	}
	// A server that is down is tried every second. This costs its host no session, and no line in the log of sudo.
	listed := []string{"grep", "-qF", "-e", path.Base(found.Socket), "/proc/net/unix"}
	_, err = s.Way.Run(ctx, name, transport.Command{Argv: listed, OnlyReads: true, AnyUser: true})
	if failed, ok := errors.AsType[*transport.Error](err); ok && failed.Exit == 1 {
		return nil, &dialError{model.FailRefused, "its socket is closed: server down, starting or receiving a state transfer"}
	}
	if transport.IsUnreachable(err) {
		return nil, err
	}
	return s.Way.DialOn(ctx, name, "unix", found.Socket)
}

// dialError is a failure whose kind the network's errors would not tell.
type dialError struct {
	kind   model.FailureKind
	reason string
}

func (e *dialError) Error() string                  { return e.reason }
func (e *dialError) Reason() string                 { return e.reason }
func (e *dialError) FailureKind() model.FailureKind { return e.kind }

// asDialError keeps a failure of ssh or sudo from passing for one of the server.
func asDialError(name string, err error) error {
	failed, ok := errors.AsType[*transport.Error](err)
	switch {
	case errors.Is(err, context.DeadlineExceeded):
		return &dialError{model.FailTimeout, "ssh to " + name + " gets no answer in time"}
	case !ok:
		return err
	case failed.Code == access.CodeSilent || failed.Kind == transport.TimeOut:
		return &dialError{model.FailTimeout, "ssh to " + name + " gets no answer: " + cmp.Or(failed.Text, "timed out")}
	}
	return &dialError{model.FailSSH, "ssh to " + name + ": " + failed.Text}
}
