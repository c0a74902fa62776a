package program

import (
	"bytes"
	"context"
	"net"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/galeratop/galeratop/internal/terminal/inprocess"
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
	return CommandAt(t, t.TempDir(), dial, args...)
}

// CommandAt is commandWithDialer in a home directory that may have files.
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
	var out, err bytes.Buffer
	a := inprocess.New(inprocess.Setup{In: strings.NewReader(""), Out: &out, Err: &err, Dial: dial})
	code := a.Run(t.Context(), args)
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

// ClosedPort is an address on which nothing listens.
func ClosedPort(t *testing.T) string {
	t.Helper()
	l, err := (&net.ListenConfig{}).Listen(t.Context(), "tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	defer func() { _ = l.Close() }()
	return l.Addr().String()
}
