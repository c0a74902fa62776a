package cli

import (
	"bufio"
	"cmp"
	"context"
	"fmt"
	"maps"
	"net"
	"os"
	"slices"
	"strings"
	"time"

	"github.com/galeratop/galeratop/collector/host"
	"github.com/galeratop/galeratop/collector/host/transport"
	"github.com/galeratop/galeratop/collector/inventory"
	"github.com/galeratop/galeratop/collector/member"
	"github.com/galeratop/galeratop/collector/remote"
	"github.com/galeratop/galeratop/collector/tunnel"
	"github.com/galeratop/galeratop/internal/safe"
	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/model/access"
	"github.com/galeratop/galeratop/ui/config"
)

// openSSH logs in to the target's hosts, and puts all questions that this takes. The logins last until the command
// ends.
func (res *resolver) openSSH(ctx context.Context, t *config.Target, attended bool) error {
	var askPerson tunnel.Ask
	if attended {
		askPerson = func(question string, secret bool) (string, error) { return askAtTerminal(ctx, question, secret) }
	}
	options := t.SSH
	if t.Tunnel != nil {
		options = append(options, "-o", "ProxyCommand="+t.Tunnel.ProxyCommand())
	}
	logins, err := tunnel.NewLogins(ctx, askPerson, options...)
	if err != nil {
		return err
	}
	res.cleanups = append(res.cleanups, logins.Close)
	var names []string
	for _, seed := range t.Seeds {
		names = append(names, t.HostOf(seed))
	}
	t.Site = remote.NewSSH(logins, factsOf(t), slices.Collect(maps.Values(t.HostNames)))
	t.Seeds, err = t.Site.Enter(ctx, names)
	logins.StopAsking()
	if ctx.Err() != nil {
		return noAnswer("interrupted before the hosts were read")
	}
	if err != nil {
		return noAnswer("%w; any other member's host will do too", err)
	}
	for _, name := range t.Site.Entered() {
		if err := remote.NoRoot(ctx, t.Site.Way, name); err != nil && t.User == "" {
			res.std.warn("warning: no shell as root on " + name + ": " + err.Error())
		}
	}
	if attended && t.Origin("password") == "" && refusesLogin(ctx, t) {
		password, err := askPerson("Password of the database account "+cmp.Or(t.User, "root")+": ", true)
		t.SetPassword(password)
		return err
	}
	return nil
}

// askAtTerminal reads one line from the person's terminal, wherever the standard streams lead.
func askAtTerminal(ctx context.Context, question string, secret bool) (string, error) {
	tty, err := os.OpenFile("/dev/tty", os.O_RDWR, 0)
	if err != nil {
		return "", err
	}
	defer func() { _ = tty.Close() }()
	if secret {
		defer func() { _, _ = fmt.Fprintln(tty) }()
		defer disableEcho(tty.Fd())()
	}
	lines := strings.Split(question, "\n")
	for i := range lines {
		lines[i] = strings.TrimSpace(model.Printable(lines[i], 300)) // a host can word the question
	}
	_, _ = fmt.Fprint(tty, strings.Join(lines, "\n")+" ")
	typed := make(chan string, 1)
	safe.Go(func() {
		line, _ := bufio.NewReader(tty).ReadString('\n')
		typed <- strings.TrimRight(line, "\r\n")
	})
	select {
	case line := <-typed:
		return line, nil
	case <-ctx.Done():
		return "", ctx.Err()
	}
}

// accessHint says how to get in without an account or an open port.
func accessHint(t *config.Target, n *model.Node) string {
	switch {
	case t.Site != nil:
		return "; -p asks for a password, and -u names another account"
	case t.Cluster != "" || t.Kube != nil:
		return ""
	}
	return "; with ssh and sudo, no account is needed: " + access.Command("", n.Address)
}

// ownNode returns what this machine's option files say, if an address is that of a Galera node on it.
func ownNode(ctx context.Context, t *config.Target, address string) (*member.Identity, error) {
	id, err := remote.Identify(ctx, thisMachine, t.HostOf(address), host.Facts{DefaultsFile: t.ServerDefaults})
	if err != nil || isGaleraAt(id, address) {
		return id, err
	}
	return &member.Identity{}, nil
}

var thisMachine = transport.Transport{Prefix: []string{}}

// isGaleraAt reports whether an address has the socket or the port of a Galera node.
func isGaleraAt(id *member.Identity, address string) bool {
	bySocket := strings.TrimPrefix(address, "/var") == strings.TrimPrefix(id.Socket, "/var") ||
		(id.Socket == "" && slices.Contains(config.OSEnv().Sockets, address))
	byPort := strings.HasSuffix(address, fmt.Sprint(":", id.Own.SQLPort))
	return id.Galera && (bySocket || byPort)
}

// isDirect reports whether the target's addresses mean what they mean on this machine.
func isDirect(t *config.Target) bool { return t.Dial == nil && t.Site == nil && len(t.AddressMap) == 0 }

// useOwnHost gives root on a node access to that host.
func useOwnHost(ctx context.Context, t *config.Target) {
	if os.Geteuid() != 0 || t.HostCommand != nil || !isDirect(t) {
		return
	}
	ctx, cancel := context.WithTimeout(ctx, 2*time.Second)
	defer cancel()
	id, err := remote.Configured(ctx, thisMachine, t.HostOf(t.Seeds[0]), host.Facts{DefaultsFile: t.ServerDefaults})
	if err == nil && isGaleraAt(id, t.Seeds[0]) {
		t.HostCommand = []string{}
	}
}

// identifier returns how the collector asks a node's host who it is, or nil. Anybody may read this machine's options.
func identifier(t *config.Target, hosts inventory.Hosts) func(context.Context, *model.Node) (*member.Identity, error) {
	switch {
	case hosts.Transport.InContainer() || hosts.Transport.Through != nil:
		return nil
	case hosts.Known():
		return func(ctx context.Context, n *model.Node) (*member.Identity, error) {
			name, facts := hosts.Of(n)
			t.Site.Suggest(name, n.Name)
			return remote.Identify(ctx, hosts.Transport, name, facts)
		}
	case isDirect(t):
		return func(ctx context.Context, n *model.Node) (*member.Identity, error) { return ownNode(ctx, t, n.Address) }
	}
	return nil
}

// groupDialer returns how the nodes' group ports are reached, or nil.
func groupDialer(t *config.Target) func(ctx context.Context, network, address string) (net.Conn, error) {
	if (t.Dial != nil && t.Tunnel == nil) || len(t.AddressMap) > 0 {
		return nil
	}
	return t.Tunnel.Dial
}
