package hosttest

import (
	"bytes"
	"fmt"
	"net"
	"os"
	"os/exec"
	"os/user"
	"path/filepath"
	"strconv"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/galeratop/galeratop/internal/testkit/tier"
)

// Loopback is where the SSH server listens.
const Loopback = "127.0.0.1"

// SSHD is a real SSH server for the current user that stops with the test.
type SSHD struct {
	T    *testing.T
	Dir  string
	Port string
}

// StartSSHD starts one that accepts the key id and is in known_hosts.
func StartSSHD(t *testing.T) *SSHD {
	t.Helper()
	tier.Require(t)
	program, err := exec.LookPath("/usr/sbin/sshd")
	if err != nil {
		t.Fatal("sshd is not installed, and GALERATOP_LAB is set")
	}
	s := &SSHD{T: t, Dir: t.TempDir()}
	if os.Getuid() == 0 {
		// sshd's compiled-in privilege separation directory.
		if err := os.MkdirAll("/run/sshd", 0o755); err != nil { //nolint:gosec // sshd demands that others can read it
			t.Fatal(err)
		}
	}
	s.key("host")
	s.key("id")
	s.key("stranger")
	s.copy("id.pub", "authorized_keys")
	s.Port = FreePort(t)
	s.Write("sshd_config", "Port "+s.Port, "ListenAddress 127.0.0.1", "HostKey "+s.Dir+"/host",
		"AuthorizedKeysFile "+s.Dir+"/authorized_keys",
		"StrictModes no", "PasswordAuthentication no", "KbdInteractiveAuthentication no", "PubkeyAuthentication yes",
		"PermitRootLogin prohibit-password",
		"UsePAM no", "PidFile none", "MaxStartups 100", "MaxSessions 100",
		"SetEnv HOME="+s.Dir) // the user's own .bashrc may print, or hang
	pub := strings.Fields(s.Read("host.pub"))
	s.Write("known_hosts", fmt.Sprintf("[127.0.0.1]:%s %s %s", s.Port, pub[0], pub[1]))
	s.Write("nobody_known")
	var said bytes.Buffer
	d := exec.Command(program, "-D", "-e", "-f", s.Dir+"/sshd_config") //nolint:noctx // the cleanup ends it, gently
	d.Stderr = &said
	if err := d.Start(); err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() {
		_ = d.Process.Signal(syscall.SIGTERM)
		_ = d.Wait()
		if t.Failed() {
			t.Logf("sshd said:\n%s", said.String())
		}
	})
	for range 200 {
		c, err := (&net.Dialer{}).DialContext(t.Context(), "tcp", "127.0.0.1:"+s.Port)
		if err == nil {
			_ = c.Close()
			return s
		}
		time.Sleep(10 * time.Millisecond)
	}
	t.Fatalf("sshd does not listen: %s", said.String())
	return nil
}

// FreePort returns a port at which nothing listens.
func FreePort(t *testing.T) string {
	t.Helper()
	l, err := (&net.ListenConfig{}).Listen(t.Context(), "tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	defer func() { _ = l.Close() }()
	return strconv.Itoa(l.Addr().(*net.TCPAddr).Port) //nolint:forcetypeassert // a TCP listener's address
}

func (s *SSHD) key(name string) {
	keygen := exec.CommandContext(s.T.Context(), "ssh-keygen", "-q", "-t", "ed25519", "-N", "", "-C", name, "-f",
		filepath.Join(s.Dir, name))
	if out, err := keygen.CombinedOutput(); err != nil {
		s.T.Fatalf("%v: %s", err, out)
	}
}

// Write writes a file in its directory.
func (s *SSHD) Write(name string, lines ...string) {
	if err := os.WriteFile(filepath.Join(s.Dir, name), []byte(strings.Join(lines, "\n")+"\n"), 0o600); err != nil {
		s.T.Fatal(err)
	}
}

// Read reads a file in its directory.
func (s *SSHD) Read(name string) string {
	text, err := os.ReadFile(filepath.Join(s.Dir, name))
	if err != nil {
		s.T.Fatal(err)
	}
	return string(text)
}

func (s *SSHD) copy(from, to string) { s.Write(to, s.Read(from)) }

// Prefix leads to the server with the files of a key and of known hosts; more follows the host.
func (s *SSHD) Prefix(key, known string, more ...string) []string {
	me, err := user.Current()
	if err != nil {
		s.T.Fatal(err)
	}
	return append([]string{
		"ssh", "-F", "none", "-o", "BatchMode=yes", "-o", "ConnectTimeout=20", "-o", "IdentitiesOnly=yes", "-p", s.Port,
		"-i", filepath.Join(s.Dir, key), "-o", "UserKnownHostsFile=" + filepath.Join(s.Dir, known),
		"-o", "StrictHostKeyChecking=yes",
		"-o", "GlobalKnownHostsFile=none", "-l", me.Username, "{host}",
	}, more...)
}
