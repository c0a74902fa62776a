// Package tunnel keeps logins of the user's own ssh: a Tunnel to a bastion, and the Logins to the nodes' hosts. It
// opens no port on this machine, which other users could connect to.
package tunnel

import (
	"context"
	"errors"
	"os"
	"regexp"
	"sync"
	"time"

	"github.com/galeratop/galeratop/internal/backoff"
	"github.com/galeratop/galeratop/internal/safe"
	"github.com/galeratop/galeratop/model"
)

const (
	// The silence of the bastion must be known before a node counts as stale, 650 ms after it was asked.
	pingInterval = 250 * time.Millisecond
	silentAfter  = 550 * time.Millisecond
	deniedPause  = 5 * time.Minute
)

var loginDelays = backoff.Range{First: 250 * time.Millisecond, Last: 5 * time.Second}

// Tunnel is a login that is renewed when it ends.
type Tunnel struct {
	host, dir string
	stop      context.CancelFunc
	ended     chan struct{}
	users     int      // guarded by open
	options   []string // more for ssh
	prompts   *prompts // answers for ssh; nil if ssh asks by itself

	mu    sync.Mutex
	login *login // nil while there is none
	why   error  // why there is none
}

// open has the tunnels by host, so that all clusters behind one bastion share a login.
var open = struct {
	sync.Mutex
	to map[string]*Tunnel
}{to: map[string]*Tunnel{}}

var hostForm = regexp.MustCompile(`^[\w\[][\w.@:%+\[\]-]*$`)

// IsHost reports whether a text has the form [USER@]HOST[:PORT], and cannot be taken for an option.
func IsHost(text string) bool { return hostForm.MatchString(text) }

// Open logs in to a host. With ask, ssh may use the terminal. Close the tunnel afterwards.
func Open(ctx context.Context, host string, ask bool) (*Tunnel, error) {
	open.Lock()
	defer open.Unlock()
	if t := open.to[host]; t != nil {
		t.users++
		return t, nil
	}
	dir, err := privateDir()
	if err != nil {
		return nil, &Error{host, err}
	}
	t := &Tunnel{host: host, dir: dir, users: 1, ended: make(chan struct{})}
	t.login, err = t.logIn(ctx, ask)
	if err != nil {
		_ = os.RemoveAll(dir)
		return nil, &Error{host, err}
	}
	ctx, t.stop = context.WithCancel(context.WithoutCancel(ctx)) // what was begun is undone after an interrupt
	first := t.login
	safe.Go(func() { t.keep(ctx, first) })
	open.to[host] = t
	return t, nil
}

// Close ends the login if no other cluster uses it.
func (t *Tunnel) Close() {
	open.Lock()
	defer open.Unlock()
	t.users--
	if t.users == 0 {
		delete(open.to, t.host)
		t.stop()
		<-t.ended
		_ = os.RemoveAll(t.dir)
	}
}

// keep logs in again whenever the login ends.
func (t *Tunnel) keep(ctx context.Context, l *login) {
	defer close(t.ended)
	for l != nil {
		t.set(l, nil)
		l.ping(ctx)
		t.set(nil, errors.New("the connection was lost"))
		l = t.logInAgain(ctx, nil)
	}
}

// logInAgain tries until it succeeds, or the context ends. err is that of the attempt before, if any.
func (t *Tunnel) logInAgain(ctx context.Context, err error) *login {
	for failures := 0; ; failures++ {
		pause := loginDelays.Jittered(failures)
		if _, denied := errors.AsType[*deniedError](err); denied {
			pause = deniedPause
		}
		select {
		case <-ctx.Done():
			return nil
		case <-time.After(pause):
		}
		var l *login
		l, err = t.logIn(ctx, false)
		if err == nil {
			return l
		}
		t.set(nil, err)
	}
}

// privateDir makes a directory for sockets. TMPDIR may be too long for their paths, and any one disk may be full.
func privateDir() (dir string, err error) {
	for _, root := range []string{"/tmp", "/dev/shm", "/var/tmp"} {
		dir, err = os.MkdirTemp(root, "galeratop-")
		if err == nil {
			break
		}
	}
	return dir, err
}

// ping keeps the bastion talking until the login or the context ends. It refuses a channel of an unknown kind, and
// logs nothing.
func (l *login) ping(ctx context.Context) {
	defer func() { _ = l.Close() }()
	stop := context.AfterFunc(ctx, func() { _ = l.Close() })
	defer stop()
	ended := make(chan struct{})
	safe.Go(func() {
		defer close(ended)
		_ = l.Wait()
	})
	for {
		select {
		case <-ended:
			return
		case <-time.After(pingInterval):
		}
		began := time.Now()
		if channel, _, err := l.OpenChannel("ping@galeratop", nil); err == nil {
			_ = channel.Close()
		}
		l.roundTrip.Store(int64(min(time.Since(began), time.Second)))
	}
}

func (t *Tunnel) set(l *login, why error) {
	t.mu.Lock()
	defer t.mu.Unlock()
	t.login, t.why = l, why
}

func (t *Tunnel) current() (*login, error) {
	t.mu.Lock()
	defer t.mu.Unlock()
	if t.login == nil {
		return nil, &Error{t.host, t.why}
	}
	return t.login, nil
}

// Broken returns why nothing gets through now. It is nil if all is well, and without a tunnel.
func (t *Tunnel) Broken() error {
	if t == nil {
		return nil
	}
	l, err := t.current()
	if err == nil && l.control.silence() > silentAfter+time.Duration(l.roundTrip.Load()) {
		return &Error{t.host, errors.New("it does not answer")} // the login is kept: it may have cost a second factor
	}
	return err
}

// ProxyCommand lets another ssh share the login. It is "" without a tunnel.
func (t *Tunnel) ProxyCommand() string {
	if t == nil {
		return ""
	}
	// If the socket is gone, ssh would connect by itself.
	return "ssh -F /dev/null -o ProxyCommand=false -S " + t.socket() + " -W '[%h]:%p' bastion"
}

// Error is a fault of the tunnel. It says nothing about the server behind it.
type Error struct {
	host string
	why  error
}

func (e *Error) Error() string { return "no tunnel through " + e.host + ": " + e.why.Error() }

// Reason is the text for a node's row.
func (e *Error) Reason() string { return e.Error() }

// FailureKind keeps the server from counting as one that is down or hangs.
func (*Error) FailureKind() model.FailureKind { return model.FailTunnel }
