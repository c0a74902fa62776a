package program

import (
	"net"
	"os"
	"path/filepath"
	"testing"

	"github.com/galeratop/galeratop/ui/config"
)

// NewEnv returns an environment without variables, with an empty home directory.
func NewEnv(t *testing.T) *config.Env {
	env := config.OSEnv()
	env.Home, env.Get = t.TempDir(), func(string) string { return "" }
	return &env
}

// SetHome gives the process a home directory that may have files. It is also that of the programs which a command
// runs, so the test cannot be parallel.
func SetHome(t *testing.T, home string) {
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
