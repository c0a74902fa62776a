package tunnel

import (
	"cmp"
	"context"
	"errors"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"sync"
	"time"

	"github.com/galeratop/galeratop/internal/safe"
)

// Logins keeps one login to each host that it is asked for, and renews it when it ends.
type Logins struct {
	*sharedLogins
	asUser bool
}

// AsUser returns the same logins without sudo, which a host that is not yet known must not get the password of.
func (l *Logins) AsUser() *Logins { return &Logins{l.sharedLogins, true} }

type sharedLogins struct {
	dir     string
	options []string
	prompts *prompts
	ctx     context.Context //nolint:containedctx // a login outlasts the command that first needs it
	stop    context.CancelFunc
	running safe.Workers

	mu    sync.Mutex
	hosts map[string]*hostLogin
}

type hostLogin struct {
	Tunnel
	tried chan struct{} // closed after the first attempt

	sudoMutex sync.Mutex
	sudo      *sudoRight // nil until the host has told
}

// hostSilentAfter is long enough for a host that is busy.
const hostSilentAfter = 3 * time.Second

// NewLogins returns logins with more options for ssh. ask may be nil. Close them afterwards.
func NewLogins(ctx context.Context, ask Ask, options ...string) (*Logins, error) {
	dir, err := privateDir()
	if err != nil {
		return nil, err
	}
	l := &Logins{sharedLogins: &sharedLogins{dir: dir, hosts: map[string]*hostLogin{}}}
	l.options = append(slices.Clip(options), "-o", "ConnectTimeout=5")
	l.prompts, err = newPrompts(ctx, dir, ask)
	if err != nil {
		return nil, errors.Join(err, os.RemoveAll(dir))
	}
	l.ctx, l.stop = context.WithCancel(context.WithoutCancel(ctx))
	return l, nil
}

// Close ends all logins.
func (l *Logins) Close() {
	l.stop()
	l.running.Wait()
	_ = l.prompts.listener.Close()
	_ = os.RemoveAll(l.dir)
}

// Await waits until done is closed, or nothing was asked for as long as patience: a dead host must not hold up the
// rest.
func (l *Logins) Await(done <-chan struct{}, patience time.Duration) {
	for before := int64(-1); ; {
		l.prompts.mu.Lock()
		asked := l.prompts.asked.Load()
		l.prompts.mu.Unlock()
		if asked == before {
			return
		}
		before = asked
		select {
		case <-done:
			return
		case <-time.After(patience):
		}
	}
}

// StopAsking frees the terminal. Later logins get only the answers that are known.
func (l *Logins) StopAsking() {
	l.prompts.mu.Lock()
	defer l.prompts.mu.Unlock()
	l.prompts.attended.Store(false)
}

// begin starts the login to a host, unless there is one. destination and options are what ssh is given for it.
func (l *Logins) begin(name, destination string, options ...string) *hostLogin {
	l.mu.Lock()
	defer l.mu.Unlock()
	if h := l.hosts[name]; h != nil {
		return h
	}
	h := &hostLogin{tried: make(chan struct{})}
	h.host, h.dir = destination, filepath.Join(l.dir, strconv.Itoa(len(l.hosts)))
	h.options, h.prompts = slices.Concat(options, l.options), l.prompts
	l.hosts[name] = h
	l.running.Go(func() { h.run(l.ctx) })
	return h
}

func (h *hostLogin) run(ctx context.Context) {
	_ = os.Mkdir(h.dir, 0o700) // the login says so if that fails
	first, err := h.logIn(ctx, h.prompts.attended.Load())
	h.set(first, err)
	close(h.tried)
	if err != nil {
		first = h.logInAgain(ctx, err)
	}
	h.ended = make(chan struct{})
	h.keep(ctx, first)
}

// Access is how commands get to a host that is logged in to.
type Access struct {
	Argv []string // of ssh, to be followed by a command line
	Env  []string // in addition to ours
	sudoRight
}

// Access logs in to a host if need be. The error is a *LoginError, or that of the context.
func (l *Logins) Access(ctx context.Context, name string) (*Access, error) {
	h := l.begin(name, name)
	select {
	case <-h.tried:
	case <-ctx.Done():
		return nil, ctx.Err()
	}
	h.mu.Lock()
	current, why := h.login, h.why
	h.mu.Unlock()
	switch {
	case current == nil:
		return nil, &LoginError{name, why.Error()}
	case current.control.silence() > hostSilentAfter:
		return nil, &LoginError{name, "the connection has timed out"}
	}
	// If sshd allows no more sessions, ssh logs in once more by itself.
	shared := []string{"ssh", "-T", "-S", h.socket(), "-o", "ControlMaster=no", "-o", "ClearAllForwardings=yes"}
	a := &Access{
		Argv: slices.Concat(shared, h.options, l.prompts.unattended(), destination(h.host)), Env: l.prompts.environment(),
	}
	if l.asUser {
		a.NoRoot = errors.New("sudo was not tried")
		return a, nil
	}
	if err := h.addSudo(ctx, a, name); err != nil {
		return nil, cmp.Or[error](ctx.Err(), &LoginError{name, err.Error()})
	}
	return a, nil
}

// LoginError is why ssh does not get to a host. It says nothing about the server there.
type LoginError struct{ Host, Text string }

func (e *LoginError) Error() string { return "ssh to " + e.Host + ": " + e.Text }
