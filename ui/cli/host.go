package cli

import (
	"cmp"
	"context"
	"fmt"
	"io"
	"maps"
	"slices"

	"github.com/galeratop/galeratop/collector/host"
	"github.com/galeratop/galeratop/collector/host/operations"
	"github.com/galeratop/galeratop/collector/host/transport"
	"github.com/galeratop/galeratop/collector/inventory"
	"github.com/galeratop/galeratop/collector/remote"
	"github.com/galeratop/galeratop/internal/lists"
	"github.com/galeratop/galeratop/internal/quote"
	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/ui/config"
	"github.com/galeratop/galeratop/ui/console"
)

var simulatedHosts transport.Through // nil except in tests

// wayOf returns how to run commands on the target's hosts.
func wayOf(t *config.Target) transport.Transport {
	if t.Site != nil {
		return t.Site.Way
	}
	way := transport.Transport{
		Prefix: t.HostCommand, Containers: t.Containers, Proxy: t.Tunnel.ProxyCommand(), Through: simulatedHosts,
	}
	var witnesses []string
	for _, address := range slices.Concat(t.Seeds, t.Expected) {
		witnesses = lists.AppendNew(witnesses, t.HostOf(address))
	}
	return remote.Checked(way, factsOf(t), slices.Collect(maps.Values(t.HostNames)), witnesses)
}

func factsOf(t *config.Target) host.Facts {
	return host.Facts{DefaultsFile: t.ServerDefaults, User: t.ServerUser}
}

// serviceCommands returns the configured commands that start and stop servers.
func serviceCommands(t *config.Target) map[operations.Operation][]string {
	own := map[operations.Operation][]string{}
	for operation, words := range t.Service {
		own[operations.Operation(operation)] = words
	}
	return own
}

// customCommands returns the user-defined console commands.
func customCommands(t *config.Target) []console.UserCommand {
	out := make([]console.UserCommand, len(t.Commands))
	for i, c := range t.Commands {
		out[i] = console.UserCommand(c)
	}
	return out
}

// HostsOf returns how the hosts of a target are reached.
func HostsOf(t *config.Target) inventory.Hosts {
	return inventory.Hosts{
		Transport: wayOf(t), Name: t.HostOf, Custom: serviceCommands(t), User: t.ServerUser,
		DefaultsFile: func(string) string { return t.ServerDefaults }, Manager: configuredManager(t),
		Dial: groupDialer(t), Traces: new(model.Traces),
	}
}

// configuredManager returns the hook for what Kubernetes or config.toml says of the manager, or nil if there is neither.
func configuredManager(t *config.Target) func(context.Context, *model.Node) *model.Manager {
	if t.PodManager != nil {
		return func(_ context.Context, n *model.Node) *model.Manager {
			m := t.PodManager(t.HostOf(n.Address))
			if t.Manager != "" && t.Manager != m.Kind {
				m.Kind, m.Evidence, m.Suspended = t.Manager, "config.toml says so", false
			}
			return m
		}
	}
	if t.Manager == "" {
		return nil
	}
	return func(context.Context, *model.Node) *model.Manager {
		return &model.Manager{Kind: t.Manager, Evidence: "config.toml says so"}
	}
}

// printHostCommands prints what would be run for each node. Flavour and init system are only detected on the host, so
// unconfigured commands are shown for MariaDB with systemd.
func printHostCommands(w io.Writer, t *config.Target) {
	way := wayOf(t)
	if !way.Known() {
		return
	}
	service := operations.Service{Flavour: model.FlavourMariaDB, Init: operations.Systemd, Custom: serviceCommands(t)}
	addresses := t.Expected
	if len(addresses) == 0 {
		addresses = t.Seeds
	}
	_, _ = fmt.Fprintf(w, "%s: commands on hosts; those not set under service are shown for MariaDB with systemd, and differ for other servers:\n", t.Cluster)
	for _, address := range addresses {
		name := t.HostOf(address)
		show := func(what string, way transport.Transport, c transport.Command) {
			argv, err := way.Argv(name, c)
			text := quote.ShellLine(argv)
			if err != nil {
				text = "error: " + err.Error()
			}
			_, _ = fmt.Fprintf(w, "%s:   %-9s on %s: %s\n", t.Cluster, what, name, model.Printable(text, 2000))
		}
		show("read", way, transport.Command{Argv: []string{"cat", "/var/lib/mysql/grastate.dat"}})
		for _, operation := range operations.Operations {
			steps, err := cmp.Or(operations.ContainerService(way, name, service.Custom), &service).Steps(operation)
			if err != nil {
				_, _ = fmt.Fprintf(w, "%s:   %-9s on %s: error: %v\n", t.Cluster, operation, name, err)
			}
			for _, step := range steps {
				through, c, err := step.Route(way, name)
				if err != nil {
					through, c = way, step.Command
				}
				show(string(operation), through, c)
			}
		}
	}
}
