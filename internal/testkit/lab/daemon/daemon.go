// Package daemon runs a server program for as long as a test lasts.
package daemon

import (
	"maps"
	"net"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/galeratop/galeratop/internal/testkit/tier"
)

// lifetime ends a program whose test was killed.
const lifetime = 30 * time.Minute

// Program returns the path that a variable of the environment has, and skips the test if there is none.
func Program(tb testing.TB, variable string) string {
	tb.Helper()
	tier.Require(tb)
	if os.Getenv(variable) == "" {
		tb.Skip("needs the path of the real program in " + variable)
	}
	return os.Getenv(variable)
}

// Start runs a command until the test ends or stop is called, and returns once ready says yes. If the test fails, its log gets
// the end of the output.
func Start(tb testing.TB, name string, ready func() bool, argv ...string) (stop func()) {
	tb.Helper()
	output, err := os.CreateTemp(tb.TempDir(), "output")
	if err != nil {
		tb.Fatal(err)
	}
	defer func() { _ = output.Close() }()
	argv = append([]string{"-s", "KILL", strconv.Itoa(int(lifetime.Seconds()))}, argv...)
	cmd := exec.Command("timeout", argv...) //nolint:noctx // the test's own cleanups may still need it
	cmd.Stdout, cmd.Stderr, cmd.SysProcAttr = output, output, &syscall.SysProcAttr{Setpgid: true}
	if err := cmd.Start(); err != nil {
		tb.Fatal(err)
	}
	ended := make(chan struct{})
	go func() { _ = cmd.Wait(); close(ended) }()
	stop = func() {
		select {
		case <-ended:
		default:
			_ = syscall.Kill(-cmd.Process.Pid, syscall.SIGKILL)
			<-ended
		}
	}
	tb.Cleanup(func() {
		stop()
		if said, _ := os.ReadFile(output.Name()); tb.Failed() {
			tb.Logf("%s said:\n%s", name, said[max(0, len(said)-4000):])
		}
	})
	for limit := time.After(time.Minute); !ready(); {
		select {
		case <-ended:
			tb.Fatalf("%s does not start", name)
		case <-limit:
			tb.Fatalf("%s does not get ready", name)
		case <-time.After(50 * time.Millisecond):
		}
	}
	return stop
}

// Resolving returns the command line that runs a program for which host names have these IP addresses. That needs root.
func Resolving(tb testing.TB, hosts map[string]string, argv ...string) []string {
	tb.Helper()
	if len(hosts) == 0 {
		return argv
	}
	if os.Geteuid() != 0 {
		tb.Skip("needs root, to give the program host names of its own")
	}
	lines := []string{"127.0.0.1 localhost\n"}
	for _, name := range slices.Sorted(maps.Keys(hosts)) {
		lines = append(lines, hosts[name]+" "+name+"\n")
	}
	file := Write(tb, tb.TempDir(), "hosts", strings.Join(lines, ""))
	return append([]string{"unshare", "--mount", "sh", "-c", `mount --bind "$0" /etc/hosts && exec "$@"`, file}, argv...)
}

// Write makes a file, and returns its path.
func Write(tb testing.TB, dir, name, text string) string {
	tb.Helper()
	file := filepath.Join(dir, name)
	if err := os.WriteFile(file, []byte(text), 0o600); err != nil {
		tb.Fatal(err)
	}
	return file
}

// FreeAddress returns a loopback address that nothing listens on.
func FreeAddress(tb testing.TB) string {
	tb.Helper()
	l, err := new(net.ListenConfig).Listen(tb.Context(), "tcp", "127.0.0.1:0")
	if err != nil {
		tb.Fatal(err)
	}
	defer func() { _ = l.Close() }()
	return l.Addr().String()
}
