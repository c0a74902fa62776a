package cli

import (
	"cmp"
	"context"
	"fmt"
	"net"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"github.com/charmbracelet/x/term"

	"github.com/galeratop/galeratop/collector"
	"github.com/galeratop/galeratop/collector/balancer"
	"github.com/galeratop/galeratop/internal/safe"
	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/model/judge"
	"github.com/galeratop/galeratop/ui/config"
)

type dialFunc = func(ctx context.Context, network, address string) (net.Conn, error)

// resolver turns flags into a target, and remembers what it has opened on the way there.
type resolver struct {
	std      *streams   // for warnings and the password
	env      config.Env // decides on the configuration
	dial     dialFunc   // nil except in tests
	cleanups []func()   // run when the command has finished
	// settings returns the command's target once that is resolved, and until then the global settings.
	settings func() (*config.Target, error)
}

// target resolves the flags, prints warnings, and prompts for the password if needed.
func (res *resolver) target(ctx context.Context, f config.Flags) (*config.Target, error) {
	t, err := config.Resolve(ctx, f, res.env)
	if err != nil {
		return nil, err
	}
	res.settings = func() (*config.Target, error) { return t, nil }
	t.Dial = res.dial
	for _, w := range t.Warnings {
		res.std.warn("warning: " + model.Printable(w, 500))
	}
	if t.NeedsPassword() {
		if mayBePassword(&f, t) && terminalOf(res.std.in) != nil {
			res.std.warn("the word after -p is taken for a host; -pPASSWORD takes no space")
		}
		password, err := res.std.askPassword()
		if err != nil {
			return nil, err
		}
		if err := spaceAfterPassword(&f, t, password); err != nil {
			return nil, err
		}
		t.SetPassword(password)
	}
	if err := res.openWays(ctx, t, terminalOf(res.std.in) != nil); err != nil {
		return nil, err
	}
	useOwnHost(ctx, t)
	return t, nil
}

// openWays opens what leads to the target's servers. With ask, the terminal may be used.
func (res *resolver) openWays(ctx context.Context, t *config.Target, ask bool) error {
	if err := cmp.Or(res.openTunnel(ctx, t, ask), res.openKube(ctx, t)); err != nil || t.SSH == nil {
		return err
	}
	return res.openSSH(ctx, t, ask)
}

// openTunnel logs in to the target's bastion, if it has one. The login lasts until the command ends.
func (res *resolver) openTunnel(ctx context.Context, t *config.Target, ask bool) error {
	if t.Via == "" {
		return nil
	}
	stop, err := t.OpenTunnel(ctx, ask)
	if err != nil {
		return noAnswer("%w", err)
	}
	res.cleanups = append(res.cleanups, stop)
	return nil
}

// mayBePassword reports whether the command line reads like "-p secret host". It could be "-p db1 db2" too, and asking a
// name server would give the word away.
func mayBePassword(f *config.Flags, t *config.Target) bool {
	otherHosts := len(f.Args) > 1 || f.Host != ""
	return f.AfterPassword != "" && t.Cluster == "" && otherHosts && !strings.ContainsAny(f.AfterPassword, ".:/,")
}

// spaceAfterPassword tells by the answer to the prompt that the word after -p was the password, before it is resolved.
func spaceAfterPassword(f *config.Flags, t *config.Target, typed string) error {
	switch {
	case typed != "" && typed == f.AfterPassword && t.Cluster == "":
		return config.SpaceAfterPassword("the word after it is the password, and would be taken for a host")
	case typed == "" && mayBePassword(f, t):
		return config.SpaceAfterPassword("no password was typed, so the word after it may be one")
	}
	return nil
}

func (std *streams) askPassword() (string, error) {
	in := terminalOf(std.in)
	if in == nil {
		return "", usage("-p needs a terminal to ask for the password; use an option file, MYSQL_PWD or -pPASSWORD without a space")
	}
	defer disableEcho(in.Fd())()
	_, _ = fmt.Fprint(std.err, "Enter password: ")
	password, err := term.ReadPassword(in.Fd())
	_, _ = fmt.Fprintln(std.err)
	if err != nil {
		return "", usage("cannot read the password: %v", err)
	}
	return string(password), nil
}

// balancersOf returns new clients for the target's load balancers.
func balancersOf(t *config.Target) []balancer.Client {
	clients := make([]balancer.Client, len(t.Balancers))
	for i, settings := range t.Balancers {
		clients[i] = balancer.New(settings)
	}
	return clients
}

// Start runs the collector until stop is called. It returns once the seeds have answered or failed; see startupError
// for when that is an error.
func Start(
	ctx context.Context, c *collector.Collector, t *config.Target, wait bool,
) (first *model.Snapshot, stop func(), err error) {
	ctx, cancel := context.WithCancel(ctx)
	done := make(chan struct{})
	safe.Go(func() {
		defer close(done)
		c.Run(ctx)
	})
	stop = func() {
		cancel()
		<-done
	}
	waiting, enough := context.WithTimeout(ctx, startTimeout)
	defer enough()
	first = awaitRoom(ctx, c, c.Await(waiting))
	if err := startupError(first, t, wait); err != nil {
		stop()
		return nil, nil, err
	}
	return first, stop, nil
}

// requireGalera returns an error if servers answer, but none with Galera.
func requireGalera(s *model.Snapshot) error {
	up := model.NodesWhere(s.Nodes, (*model.Node).Up)
	if len(up) == 0 || slices.ContainsFunc(up, func(n *model.Node) bool { return isGalera(n.Sample) }) {
		return nil
	}
	return noAnswer("%s answers, but is not a Galera node: %s %s runs without a wsrep provider",
		up[0].Address, up[0].Sample.Server.Flavour.Name(), up[0].Sample.Server.Version)
}

// startupError returns an error if the console is not worth starting. A configured cluster, or several seeds, may be
// completely down: that is when the console is needed. A single unreachable address is more likely a typo.
func startupError(s *model.Snapshot, t *config.Target, wait bool) error {
	if s == nil {
		return noAnswer("no answer from %s within %v", strings.Join(t.Seeds, ", "), startTimeout)
	}
	answers := func(n *model.Node) bool { return n.Up() || (n.Failure != nil && n.Failure.Partial != nil) }
	if slices.ContainsFunc(s.Nodes, answers) {
		return nil
	}
	if n := permanentlyFailed(s.Nodes); n != nil {
		return noAnswer("%s%s", n.Failure.Text, cmp.Or(clusterHint(t, n), accessHint(t, n)))
	}
	if named := t.Cluster != "" || len(t.Seeds) > 1; wait || named || wayOf(t).Known() {
		return nil
	}
	n := s.Nodes[0]
	if isBusy(n) || n.Failure == nil || n.Failure.Mute { // an open port is no typo: a saturated server answers late
		return nil
	}
	return noAnswer("%s (--wait starts the console anyway)%s", n.Failure.Text, nextTry(t, n))
}

// isBusy reports whether a server that has no sample yet is there. Without one, the attempt would have failed by now.
func isBusy(n *model.Node) bool { return n.Connecting() || judge.IsFull(n) }

// nextTry adds the demo to accessHint for a first start: on a workstation, the default address has no server.
func nextTry(t *config.Target, n *model.Node) string {
	if t.Site == nil && (n.Address == "127.0.0.1:3306" || filepath.IsAbs(n.Address)) {
		return accessHint(t, n) + "; to look around first: galeratop demo"
	}
	return accessHint(t, n)
}

// permanentlyFailed returns a node that waiting will not help: any that rejects the account or TLS, or the first if all
// have unknown host names or block this client.
func permanentlyFailed(nodes []*model.Node) *model.Node {
	hopeless := 0
	for _, n := range nodes {
		switch {
		case n.Failure == nil:
		case n.Failure.Kind == model.FailAccess, n.Failure.Kind == model.FailTLS:
			return n
		case unresolved(n), n.Failure.Kind == model.FailBlocked:
			hopeless++
		}
	}
	if hopeless == len(nodes) && hopeless > 0 {
		return nodes[0]
	}
	return nil
}

func unresolved(n *model.Node) bool {
	return n.Failure != nil && (n.Failure.Kind == model.FailHost || n.Failure.Kind == model.FailLookup)
}

// clusterHint suggests a configured cluster whose name resembles an unknown host.
func clusterHint(t *config.Target, n *model.Node) string {
	if !unresolved(n) {
		return ""
	}
	name := strings.TrimSuffix(n.Address, ":3306")
	if near := t.NearestCluster(name); near != "" {
		return fmt.Sprintf("; did you mean the cluster %q?", near)
	}
	if hint := config.NotShared(); hint != "" && !strings.Contains(name, ".") {
		return "; " + hint
	}
	return ""
}

// isGalera reports whether a server is, or is set up to be, a Galera node; one
// whose provider was switched off is an incident, not a mistake.
func isGalera(s *model.Sample) bool {
	provider := s.Server.Provider
	return s.Status.State() != model.StateUnknown || (provider != "" && provider != "none")
}

// awaitRoom waits for the reserved connection of a full server, which somebody else may have for a moment.
func awaitRoom(ctx context.Context, c *collector.Collector, s *model.Snapshot) *model.Snapshot {
	limit := time.After(2 * startTimeout)
	for s != nil && s.AllUnreachable() && slices.ContainsFunc(s.Nodes, isBusy) {
		select {
		case s = <-c.Snapshots():
		case <-limit:
			return s
		case <-ctx.Done():
			return s
		}
	}
	return s
}
