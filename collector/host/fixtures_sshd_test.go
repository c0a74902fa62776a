package host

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
)

// loopback is where the SSH server listens.
const loopback = "127.0.0.1"

// sshd is a real SSH server for the current user that stops with the test.
type sshd struct {
	t    *testing.T
	dir  string
	port string
}

// startSSHD starts one that accepts the key id and is in known_hosts, or skips the test outside the lab.
func startSSHD(t *testing.T) *sshd {
	t.Helper()
	if os.Getenv("GALERATOP_LAB") == "" {
		t.Skip("a real sshd is started with GALERATOP_LAB=1")
	}
	program, err := exec.LookPath("/usr/sbin/sshd")
	if err != nil {
		t.Fatal("sshd is not installed, and GALERATOP_LAB is set")
	}
	s := &sshd{t: t, dir: t.TempDir()}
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
	s.port = freePort(t)
	s.write("sshd_config", "Port "+s.port, "ListenAddress 127.0.0.1", "HostKey "+s.dir+"/host", "AuthorizedKeysFile "+s.dir+"/authorized_keys",
		"StrictModes no", "PasswordAuthentication no", "KbdInteractiveAuthentication no", "PubkeyAuthentication yes", "PermitRootLogin prohibit-password",
		"UsePAM no", "PidFile none", "MaxStartups 100", "MaxSessions 100",
		"SetEnv HOME="+s.dir) // the user's own .bashrc may print, or hang
	pub := strings.Fields(s.read("host.pub"))
	s.write("known_hosts", fmt.Sprintf("[127.0.0.1]:%s %s %s", s.port, pub[0], pub[1]))
	s.write("nobody_known")
	var said bytes.Buffer
	d := exec.Command(program, "-D", "-e", "-f", s.dir+"/sshd_config")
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
		c, err := (&net.Dialer{}).DialContext(t.Context(), "tcp", "127.0.0.1:"+s.port)
		if err == nil {
			_ = c.Close()
			return s
		}
		time.Sleep(10 * time.Millisecond)
	}
	t.Fatalf("sshd does not listen: %s", said.String())
	return nil
}

// freePort returns a port at which nothing listens.
func freePort(t *testing.T) string {
	t.Helper()
	l, err := (&net.ListenConfig{}).Listen(t.Context(), "tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	defer func() { _ = l.Close() }()
	return strconv.Itoa(l.Addr().(*net.TCPAddr).Port) //nolint:forcetypeassert // a TCP listener's address
}

func (s *sshd) key(name string) {
	keygen := exec.CommandContext(s.t.Context(), "ssh-keygen", "-q", "-t", "ed25519", "-N", "", "-C", name, "-f", filepath.Join(s.dir, name))
	if out, err := keygen.CombinedOutput(); err != nil {
		s.t.Fatalf("%v: %s", err, out)
	}
}

// write writes a file in its directory.
func (s *sshd) write(name string, lines ...string) {
	if err := os.WriteFile(filepath.Join(s.dir, name), []byte(strings.Join(lines, "\n")+"\n"), 0o600); err != nil {
		s.t.Fatal(err)
	}
}

// read reads a file in its directory.
func (s *sshd) read(name string) string {
	text, err := os.ReadFile(filepath.Join(s.dir, name))
	if err != nil {
		s.t.Fatal(err)
	}
	return string(text)
}

func (s *sshd) copy(from, to string) { s.write(to, s.read(from)) }

// Prefix leads to the server with the files of a key and of known hosts; more follows the host.
func (s *sshd) Prefix(key, known string, more ...string) []string {
	me, err := user.Current()
	if err != nil {
		s.t.Fatal(err)
	}
	return append([]string{
		"ssh", "-F", "none", "-o", "BatchMode=yes", "-o", "ConnectTimeout=20", "-o", "IdentitiesOnly=yes", "-p", s.port,
		"-i", filepath.Join(s.dir, key), "-o", "UserKnownHostsFile=" + filepath.Join(s.dir, known), "-o", "StrictHostKeyChecking=yes",
		"-o", "GlobalKnownHostsFile=none", "-l", me.Username, "{host}",
	}, more...)
}
