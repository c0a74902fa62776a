//go:build linux

package systemd

import (
	"cmp"
	"context"
	"crypto/rand"
	_ "embed"
	"errors"
	"fmt"
	"io"
	"net"
	"os"
	"os/exec"
	"path/filepath"
	"runtime"
	"strings"
	"sync"
	"syscall"
	"time"

	"golang.org/x/sys/unix"
)

const (
	// Cluster is the name by which the workstation knows the hosts.
	Cluster = "shop"
	// VirtualIP is called vip.shop. No host has it until a test adds it.
	VirtualIP = network + "100"

	network     = "10.77.0."
	workstation = network + "10"
	startLimit  = 6 * time.Minute
)

//go:embed lab.sh
var script string

// Lab is the hosts of a cluster, from db1 on, and a workstation.
type Lab struct {
	Hosts    []*Host
	Namesake *Host // see Layout

	product    *Product
	layout     Layout
	traits     []Trait
	name, root string
	holder     *exec.Cmd
	input      io.Closer // of the holder
	hub        string    // its process id
}

// Start returns a lab whose three servers are in one cluster. It lasts until Close, or the end of this process.
func Start(ctx context.Context, p *Product, traits ...Trait) (*Lab, error) {
	l := &Lab{product: p, layout: Layout{Nodes: 3}, traits: traits}
	return l.start(ctx, l.install, l.equipWorkstation, l.found)
}

func (l *Lab) start(ctx context.Context, steps ...func(context.Context) error) (*Lab, error) {
	releases := cmp.Or(os.Getenv("GALERATOP_LAB_RELEASES"), "/var/cache/galeratop-lab")
	l.name, l.root = "galeratop-lab-"+rand.Text(), filepath.Join(releases, "trixie-systemd")
	if _, err := os.Stat(l.root); err != nil {
		return nil, fmt.Errorf("%w; internal/testkit/lab/systemd/root.sh makes it", err)
	}
	l.placeHosts()
	if err := l.hold(); err != nil {
		return nil, err
	}
	ctx, cancel := context.WithTimeout(ctx, startLimit)
	defer cancel()
	for _, step := range steps {
		if err := step(ctx); err != nil {
			l.Close()
			return nil, err
		}
	}
	return l, nil
}

func (l *Lab) environment() []string { return append(os.Environ(), "LAB="+l.name, "ROOT="+l.root) }

func (l *Lab) hold() error {
	var complaint strings.Builder
	l.holder = exec.Command("bash", "-c", script, "lab", "hold") //nolint:noctx // see Close
	// In a session of its own, it outlives what ends the test, and clears away.
	l.holder.Env, l.holder.Stderr, l.holder.SysProcAttr = l.environment(), &complaint, &syscall.SysProcAttr{Setsid: true}
	input, err := l.holder.StdinPipe()
	if err != nil {
		return err
	}
	l.input = input
	said, err := l.holder.StdoutPipe()
	if err != nil {
		return err
	}
	if err := l.holder.Start(); err != nil {
		return err
	}
	if _, err := fmt.Fscanln(said, &l.hub); err != nil {
		l.Close()
		return fmt.Errorf("the lab got no namespaces: %s", &complaint)
	}
	return nil
}

// Close ends every process of the lab, and with them its network and files.
func (l *Lab) Close() {
	_, _ = l.input.Close(), l.holder.Wait()
}

// call returns a command that runs a function of lab.sh in the hub.
func (l *Lab) call(ctx context.Context, args ...string) *exec.Cmd {
	cmd := enter(ctx, l.hub, append([]string{"bash", "-c", script, "lab"}, args...)...)
	cmd.Env = l.environment()
	return cmd
}

func enter(ctx context.Context, pid string, argv ...string) *exec.Cmd {
	cmd := exec.CommandContext(ctx, "nsenter", append([]string{"--mount", "--uts", "--ipc", "--net", "--pid", "--target", pid}, argv...)...)
	cmd.WaitDelay = time.Second // the command inside outlives nsenter, and keeps the output open
	return cmd
}

// Command returns one that runs on the workstation.
func (l *Lab) Command(ctx context.Context, argv ...string) *exec.Cmd {
	return l.call(ctx, append([]string{"at_workstation"}, argv...)...)
}

// Run runs a line of shell on the workstation, and returns what it printed.
func (l *Lab) Run(ctx context.Context, line string) (string, error) {
	return output(l.Command(ctx, "sh", "-ec", line))
}

// Dial connects from the workstation to an IP address and port. For a private address, it takes the host's public one.
func (l *Lab) Dial(ctx context.Context, protocol, address string) (conn net.Conn, err error) {
	address = strings.Replace(address, privateNetwork, network, 1)
	namespace, err := os.Open("/proc/" + l.hub + "/ns/net")
	if err != nil {
		return nil, err
	}
	defer func() { _ = namespace.Close() }()
	var dialling sync.WaitGroup
	dialling.Go(func() {
		runtime.LockOSThread() // never unlocked, so that the thread ends with the goroutine
		err = unix.Setns(int(namespace.Fd()), unix.CLONE_NEWNET)
		if err == nil {
			conn, err = new(net.Dialer).DialContext(ctx, protocol, address)
		}
	})
	dialling.Wait()
	return conn, err
}

// CPU returns the processor time that the hosts and the workstation have used.
func (l *Lab) CPU(ctx context.Context) (time.Duration, error) {
	used, err := output(l.call(ctx, "cpu"))
	if err != nil {
		return 0, err
	}
	return time.ParseDuration(used + "us")
}

// each does something on several hosts at once.
func each(hosts []*Host, do func(*Host) error) error {
	failures := make([]error, len(hosts))
	var all sync.WaitGroup
	for i, h := range hosts {
		all.Go(func() { failures[i] = do(h) })
	}
	all.Wait()
	return errors.Join(failures...)
}
