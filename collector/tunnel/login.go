package tunnel

import (
	"context"
	"errors"
	"net"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"sync/atomic"
	"syscall"
	"time"

	"golang.org/x/crypto/ssh"

	"github.com/galeratop/galeratop/model"
)

// unaskedTimeout bounds a login at which nobody can be asked anything.
const unaskedTimeout = 30 * time.Second

// masterOptions leave an ssh in the background that holds the login. It ends by itself soon after its last client,
// also if this process is killed. The user's own forwards would fail for ports that their other logins hold.
var masterOptions = []string{
	"-f", "-N", "-o", "ControlMaster=yes", "-o", "ControlPersist=5", "-o", "ClearAllForwardings=yes",
	"-o", "ConnectTimeout=10", "-o", "ServerAliveInterval=5", "-o", "ServerAliveCountMax=6",
}

// login is one ssh process, and our connection to its control socket.
type login struct {
	*ssh.Client
	control   *heardConn
	roundTrip atomic.Int64 // of the last ping
}

// heardConn remembers when the other side last sent anything.
type heardConn struct {
	net.Conn
	last atomic.Int64
}

func (c *heardConn) Read(p []byte) (int, error) {
	n, err := c.Conn.Read(p)
	c.last.Store(time.Now().UnixNano())
	return n, err
}

func (c *heardConn) silence() time.Duration { return time.Since(time.Unix(0, c.last.Load())) }

func (t *Tunnel) socket() string { return filepath.Join(t.dir, "ssh") }

// logIn runs the user's ssh. With ask, that may use the terminal for a password, a second factor or a new host key.
func (t *Tunnel) logIn(ctx context.Context, ask bool) (*login, error) {
	args := slices.Concat(t.options, masterOptions, []string{"-S", t.socket()})
	if !ask {
		var cancel context.CancelFunc
		ctx, cancel = context.WithTimeout(ctx, unaskedTimeout)
		defer cancel()
		args = append(args, t.prompts.unattended()...)
	}
	said, err := os.Create(filepath.Join(t.dir, "stderr")) // a pipe would stay open as long as a ProxyJump runs
	if err != nil {
		return nil, err
	}
	defer func() { _ = said.Close() }()
	_ = os.Remove(t.socket()) // an ssh that was killed leaves it

	cmd := exec.CommandContext(ctx, "ssh", append(args, destination(t.host)...)...) //nolint:gosec // IsHost has accepted it
	cmd.Stderr, cmd.Env = said, append(os.Environ(), t.prompts.environment()...)
	// Without a terminal, no jump host can prompt over the screen.
	cmd.SysProcAttr = &syscall.SysProcAttr{Setsid: !ask || t.prompts != nil}
	if err := cmd.Run(); err != nil {
		text, _ := os.ReadFile(said.Name())
		return nil, loginError(string(text), err)
	}
	return connect(ctx, t.socket())
}

// destination also takes HOST:PORT, as -J does.
func destination(host string) []string {
	at := strings.LastIndex(host, "@") + 1
	if name, port, err := net.SplitHostPort(host[at:]); err == nil {
		return []string{"-p", port, "--", host[:at] + name}
	}
	return []string{"--", host}
}

// loginError keeps ssh's last line, which is the one with the reason.
func loginError(stderr string, err error) error {
	lines := strings.Split(strings.TrimSpace(stderr), "\n")
	last := model.Printable(strings.TrimSpace(lines[len(lines)-1]), 200)
	switch {
	case last == "":
		return err
	case strings.Contains(stderr, "Permission denied"), strings.Contains(stderr, "authentication failures"):
		return &deniedError{last}
	}
	return errors.New(last)
}

// deniedError is a login that must not be repeated soon: the host may ban who keeps failing.
type deniedError struct{ text string }

func (e *deniedError) Error() string { return e.text }

func connect(ctx context.Context, socket string) (*login, error) {
	raw, err := new(net.Dialer).DialContext(ctx, "unix", socket)
	if err != nil {
		return nil, errors.New("ssh has no control socket: OpenSSH 7.4 or newer is needed")
	}
	control := &heardConn{Conn: raw}
	conn, channels, requests, err := ssh.NewControlClientConn(control)
	if err != nil {
		return nil, errors.Join(err, raw.Close())
	}
	return &login{Client: ssh.NewClient(conn, channels, requests), control: control}, nil
}
