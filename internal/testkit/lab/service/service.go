package service

import (
	"context"
	"errors"
	"io"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"

	"github.com/galeratop/galeratop/collector/host/operations"
	"github.com/galeratop/galeratop/collector/host/transport"
	"github.com/galeratop/galeratop/internal/testkit/lab/cluster"
)

// command is the pseudo-program that the lab handles in place of a service manager.
const command = "lab-service"

// byOperation implements the service operations. Restart is a single operation, as in systemd.
var byOperation = map[operations.Operation]func(context.Context, *cluster.Node) error{
	operations.Start:     func(ctx context.Context, n *cluster.Node) error { return n.Start(ctx) },
	operations.Stop:      func(ctx context.Context, n *cluster.Node) error { return n.Stop(ctx) },
	operations.Bootstrap: func(ctx context.Context, n *cluster.Node) error { return n.Bootstrap(ctx) },
	operations.Restart: func(ctx context.Context, n *cluster.Node) error {
		if err := n.Stop(ctx); err != nil {
			return err
		}
		return n.Start(ctx)
	},
	operations.Kill:    func(_ context.Context, n *cluster.Node) error { n.Crash(); return nil },
	operations.Upgrade: func(_ context.Context, n *cluster.Node) error { return n.Upgrade() },
	operations.Status: func(_ context.Context, n *cluster.Node) error {
		if !n.Running() {
			return errors.New("inactive")
		}
		return nil
	},
}

// Hosts gives access to the hosts of a lab cluster, all of which are this machine.
type Hosts struct {
	Way transport.Transport
	Own map[operations.Operation][]string // commands that the lab carries out
	// DefaultsFile returns the option file of the server at an address.
	DefaultsFile func(address string) string
}

// Of makes each node appear to have its own host: commands run locally, other nodes' processes are hidden, and the lab
// acts as service manager.
func Of(c *cluster.Cluster) *Hosts {
	own := map[operations.Operation][]string{}
	for op := range byOperation {
		own[op] = []string{command, string(op), "{host}"}
	}
	through := func(ctx context.Context, name string, argv []string, stdout, stderr io.Writer) (int, error) {
		switch argv[0] {
		case command:
			return operate(ctx, c, argv[1:], stdout, stderr)
		case "ps":
			return ownProcesses(ctx, c, nodeAt(c, name), argv, stdout, stderr)
		}
		return runOn(ctx, nodeAt(c, name), argv, stdout, stderr)
	}
	return &Hosts{
		Way: transport.Transport{Prefix: []string{}, Through: through}, Own: own,
		DefaultsFile: func(address string) string {
			ip, _, _ := strings.Cut(address, ":")
			if n := nodeAt(c, ip); n != nil {
				return n.DefaultsFile
			}
			return ""
		},
	}
}

func nodeAt(c *cluster.Cluster, ip string) *cluster.Node {
	i := slices.IndexFunc(c.Nodes(), func(n *cluster.Node) bool { return strings.HasPrefix(n.Address, ip+":") })
	if i < 0 {
		return nil
	}
	return c.Nodes()[i]
}

// operate runs an operation like a command, with output and an exit code.
func operate(ctx context.Context, c *cluster.Cluster, words []string, stdout, stderr io.Writer) (int, error) {
	n := nodeAt(c, words[1])
	if n == nil {
		_, _ = io.WriteString(stderr, "no node at "+words[1]+"\n")
		return 1, nil
	}
	_, _ = io.WriteString(stdout, words[0]+" "+n.Name+"\n")
	if err := byOperation[operations.Operation(words[0])](ctx, n); err != nil {
		_, _ = io.WriteString(stderr, strings.ReplaceAll(err.Error(), "\n", "; ")+"\n")
		return 1, nil
	}
	return 0, nil
}

// ownProcesses runs ps and hides the processes of other nodes.
func ownProcesses(ctx context.Context, c *cluster.Cluster, n *cluster.Node, argv []string, stdout, stderr io.Writer) (int, error) {
	var table strings.Builder
	code, err := runOn(ctx, n, argv, &table, stderr)
	for line := range strings.Lines(table.String()) {
		if n != nil && !onHost(c, n, line) {
			continue
		}
		_, _ = io.WriteString(stdout, line)
	}
	return code, err
}

// kinds lists the processes to filter: line identifies the kind in ps output, mark the owner.
var kinds = []struct {
	line string
	mark func(*cluster.Cluster, *cluster.Node) string
}{
	{"garbd", func(c *cluster.Cluster, _ *cluster.Node) string { return c.Name }},
	{"wsrep_sst_", nodeDir},
	{"mariadbd", nodeDir},
	{"mysqld", nodeDir},
}

func nodeDir(_ *cluster.Cluster, n *cluster.Node) string { return filepath.Dir(n.DefaultsFile) + "/" }

// onHost reports whether a line of the process table would be there on the node's
// host: its own server and state transfers, any arbitrator of the cluster, and
// whatever else there is.
func onHost(c *cluster.Cluster, n *cluster.Node, line string) bool {
	for _, kind := range kinds {
		if strings.Contains(line, kind.line) {
			return strings.Contains(line, kind.mark(c, n))
		}
	}
	return true
}

// runOn runs a command with the programs of the node's release.
func runOn(ctx context.Context, n *cluster.Node, argv []string, stdout, stderr io.Writer) (int, error) {
	cmd := exec.CommandContext(ctx, argv[0], argv[1:]...)
	if n != nil {
		cmd = n.Command(ctx, argv...)
	}
	cmd.Env = append(cmd.Environ(), "LC_ALL=C")
	cmd.Stdout, cmd.Stderr = stdout, stderr
	err := cmd.Run()
	if exit, ok := errors.AsType[*exec.ExitError](err); ok {
		return exit.ExitCode(), nil
	}
	return 0, err
}
