package program

import (
	"bytes"
	"context"
	"net"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/galeratop/galeratop/ui/cli/inprocess"
	"github.com/galeratop/galeratop/ui/config"
)

// Command runs a command line without a terminal, in a temporary home directory.
func Command(t *testing.T, args ...string) Outcome {
	t.Helper()
	return CommandWithDialer(t, nil, args...)
}

// CommandWithDialer is command with dial in place of the network.
func CommandWithDialer(
	t *testing.T, dial func(context.Context, string, string) (net.Conn, error), args ...string,
) Outcome {
	t.Helper()
	return command(t, inprocess.Setup{Dial: dial, Env: NewEnv(t)}, args)
}

// NewEnv returns an environment without variables, with an empty home directory.
func NewEnv(t *testing.T) *config.Env {
	env := config.OSEnv()
	env.Home, env.Get = t.TempDir(), func(string) string { return "" }
	return &env
}

// CommandAt is CommandWithDialer in a home directory that may have files. It is also that of the programs which the
// command runs, so the test cannot be parallel.
func CommandAt(
	t *testing.T, home string, dial func(context.Context, string, string) (net.Conn, error), args ...string,
) Outcome {
	t.Helper()
	for _, name := range []string{
		"MYSQL_HOST", "MYSQL_PWD", "MYSQL_TCP_PORT", "MYSQL_UNIX_PORT",
		"MYSQL_TEST_LOGIN_FILE",
	} {
		t.Setenv(name, "")
	}
	t.Setenv("HOME", home)
	t.Setenv("XDG_CONFIG_HOME", filepath.Join(home, ".config"))
	t.Setenv("XDG_STATE_HOME", filepath.Join(home, ".state"))
	return command(t, inprocess.Setup{Dial: dial}, args)
}

func command(t *testing.T, s inprocess.Setup, args []string) Outcome {
	var out, err bytes.Buffer
	s.In, s.Out, s.Err = strings.NewReader(""), &out, &err
	code := inprocess.New(s).Run(t.Context(), args)
	return Outcome{out.String(), err.String(), code}
}

// File writes a temporary file, and returns its path.
func File(t *testing.T, name, text string) string {
	t.Helper()
	path := filepath.Join(t.TempDir(), name)
	if err := os.WriteFile(path, []byte(text), 0o600); err != nil {
		t.Fatal(err)
	}
	return path
}

// ClosedPort is an address on which nothing listens. A connection holds the port, or another test might be given it.
func ClosedPort(t *testing.T) string {
	t.Helper()
	l, err := (&net.ListenConfig{}).Listen(t.Context(), "tcp", "127.0.0.1:0")
	Must(t, err)
	dialer := net.Dialer{LocalAddr: &net.TCPAddr{IP: net.IPv4(127, 0, 0, 1)}}
	holder, err := dialer.DialContext(t.Context(), "tcp", l.Addr().String())
	Must(t, err)
	t.Cleanup(func() { _, _ = holder.Close(), l.Close() })
	return holder.LocalAddr().String()
}
