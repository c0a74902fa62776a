// Package haproxy starts a real HAProxy on loopback for a test.
package haproxy

import (
	"cmp"
	"context"
	"fmt"
	"io"
	"net"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/galeratop/galeratop/collector/balancer"
	"github.com/galeratop/galeratop/internal/testkit/lab/daemon"
	"github.com/galeratop/galeratop/internal/testkit/tier"
	"github.com/galeratop/galeratop/model"
)

// Variable names another program than the installed one in the environment.
const Variable = "GALERATOP_LAB_HAPROXY"

const preamble = `global
  nbthread 1
  maxconn 2000
  stats socket %s level admin
  stats socket %s level user
defaults
  mode tcp
  timeout connect 2s
  timeout client 1h
  timeout server 1h
`

// HAProxy is one running instance.
type HAProxy struct {
	Name       string
	Socket     string // of level admin
	UserSocket string // of level user

	tb  testing.TB
	dir string
}

// OneWriter returns a section "galera" that sends the clients of bind to the first address, with the others as backups. The
// servers are called db1, db2 and so on, and their ports are checked. Each option is one more line of the section.
func OneWriter(bind string, addresses []string, options ...string) string {
	lines := append([]string{"listen galera", "bind " + bind, "default-server check inter 500ms rise 2 fall 2"}, options...)
	for i, address := range addresses {
		lines = append(lines, fmt.Sprintf("server db%d %s", i+1, address))
		if i > 0 {
			lines[len(lines)-1] += " backup"
		}
	}
	return strings.Join(lines, "\n  ") + "\n"
}

// Published returns the blocks of configuration in a page of the manual, in which only addresses are replaced.
func Published(tb testing.TB, page, writes, reads, serve string, nodes []string) (blocks []string) {
	tb.Helper()
	text, err := os.ReadFile(page)
	if err != nil {
		tb.Fatal(err)
	}
	_, port, _ := net.SplitHostPort(serve)
	addresses := strings.NewReplacer("127.0.0.1:3306", writes, "127.0.0.1:3307", reads, "9567", port,
		"10.0.0.11:3306", nodes[0], "10.0.0.12:3306", nodes[1], "10.0.0.13:3306", nodes[2])
	for _, rest := range strings.Split(string(text), "```haproxy\n")[1:] {
		block, _, _ := strings.Cut(rest, "```")
		blocks = append(blocks, addresses.Replace(block))
	}
	return blocks
}

// Start runs HAProxy with these sections after its own global and defaults, until the test ends.
func Start(tb testing.TB, name, sections string) *HAProxy {
	tb.Helper()
	tier.Require(tb)
	dir, err := os.MkdirTemp("", "haproxy") //nolint:usetesting // the path of a socket must be short
	if err != nil {
		tb.Fatal(err)
	}
	tb.Cleanup(func() { _ = os.RemoveAll(dir) })
	h := &HAProxy{Name: name, Socket: filepath.Join(dir, "admin.sock"), UserSocket: filepath.Join(dir, "user.sock"), tb: tb, dir: dir}
	h.launch(sections)
	return h
}

// Reload starts a new process with these sections. The old one keeps its clients.
func (h *HAProxy) Reload(sections string) {
	h.tb.Helper()
	h.launch(sections, "-sf", strconv.Itoa(h.PID()))
}

func (h *HAProxy) launch(sections string, args ...string) {
	h.tb.Helper()
	file := daemon.Write(h.tb, h.dir, "haproxy.cfg", fmt.Sprintf(preamble, h.Socket, h.UserSocket)+sections+"\n")
	before := h.PID()
	ready := func() bool { return !slices.Contains([]int{0, before}, h.PID()) }
	daemon.Start(h.tb, h.Name, ready, append([]string{cmp.Or(os.Getenv(Variable), "haproxy"), "-db", "-f", file}, args...)...)
}

// PID returns the process that answers on the socket, or 0.
func (h *HAProxy) PID() int {
	info, _ := h.ask("show info")
	_, rest, _ := strings.Cut(info, "\nPid: ")
	number, _, _ := strings.Cut(rest, "\n")
	pid, _ := strconv.Atoi(number)
	return pid
}

// Do sends a command as a person would, and returns the answer.
func (h *HAProxy) Do(command string) string {
	h.tb.Helper()
	answer, err := h.ask(command)
	if err != nil {
		h.tb.Fatalf("%s: %s: %v", h.Name, command, err)
	}
	return strings.TrimSpace(answer)
}

func (h *HAProxy) ask(command string) (string, error) {
	conn, err := new(net.Dialer).DialContext(context.Background(), "unix", h.Socket)
	if err != nil {
		return "", err
	}
	defer func() { _ = conn.Close() }()
	_ = conn.SetDeadline(time.Now().Add(10 * time.Second))
	if _, err := io.WriteString(conn, command+"\n"); err != nil {
		return "", err
	}
	answer, err := io.ReadAll(conn)
	return string(answer), err
}

// Settings returns how galeratop reaches it.
func (h *HAProxy) Settings() *balancer.Settings {
	return &balancer.Settings{
		Name: h.Name, Kind: model.BalancerHAProxy, Address: h.Socket, Password: func() string { return "" }, Dial: new(net.Dialer).DialContext,
	}
}

// TOML returns its table in config.toml.
func (h *HAProxy) TOML(cluster string) string {
	return fmt.Sprintf("[[clusters.%s.balancers]]\nname = %q\nkind = \"haproxy\"\naddress = %q\n", cluster, h.Name, h.Socket)
}
