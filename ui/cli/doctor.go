package cli

import (
	"cmp"
	"context"
	"encoding/json"
	"io"
	"slices"
	"time"

	"github.com/spf13/cobra"

	"github.com/galeratop/galeratop/collector/doctor"
	"github.com/galeratop/galeratop/internal/humanize"
	"github.com/galeratop/galeratop/internal/safe"
	"github.com/galeratop/galeratop/internal/statefile"
	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/ui/config"
)

const doctorHelp = `doctor says what works and what is missing: login, TLS, privileges, plugins, performance_schema, host access and
sudoers. It prints the statements that monitoring needs, and with --details those to kill, to operate and to report.
Nodes are named, in brackets, only where they differ. It changes nothing.

It exits 0 if watching lacks nothing, 1 if something is missing, 3 if something could not be examined.`

// examined is the result of doctor.
type examined struct {
	Nodes     []doctor.Node `json:"nodes"`
	Balancers []doctor.Node `json:"balancers,omitempty"`
	// Services has one entry, for a cluster of the package's configuration.
	Services []doctor.Node `json:"services,omitempty"`
}

func (e examined) all() []doctor.Node { return slices.Concat(e.Nodes, e.Balancers, e.Services) }

func (e examined) write(w io.Writer, format string, details bool) error {
	if format == "json" {
		return json.NewEncoder(w).Encode(e)
	}
	return doctor.WriteText(w, e.Nodes, slices.Concat(e.Balancers, e.Services), proseWidth(w), details)
}

func newDoctorCommand(std *streams, res *resolver, sessions sessionBuilder) *cobra.Command {
	var f config.Flags
	var format, installOn string
	var details bool
	c := &cobra.Command{
		Use:     "doctor [flags] [HOST[:PORT]... | CLUSTER]",
		Short:   "Say what galeratop lacks on each node, and how to add it",
		Long:    doctorHelp,
		Example: "galeratop doctor shop-prod\ngaleratop doctor -u galeratop -p db1.shop",
		Args:    cobra.ArbitraryArgs,
	}
	c.RunE = res.clusterCommand(&f, func(ctx context.Context) error {
		if installOn != "" {
			return printInstaller(ctx, std, res, sessions, f, installOn)
		}
		nodes, err := runDoctor(ctx, std, res, sessions, f, format, details)
		switch {
		case err != nil:
			return &exitError{exitUnknown, err}
		case doctor.Count(nodes, doctor.Unknown) > 0:
			return &exitError{exitUnknown, errSilent}
		case doctor.Count(nodes, doctor.Missing) > 0:
			return &exitError{exitFailed, errSilent}
		}
		return nil
	})
	c.SetFlagErrorFunc(unknownOnFlagError)
	connectFlags(c.Flags(), &f)
	formatFlag(c, &format, "text", "text", "json")
	c.Flags().BoolVar(&details, "details", false, "also show what works, and how to add what is optional")
	c.Flags().StringVar(&installOn, "sudoers", "", "print a script that sets up sudo, of any version, on this `node`")
	return c
}

func runDoctor(
	ctx context.Context, std *streams, res *resolver, sessions sessionBuilder, f config.Flags, format string,
	details bool,
) ([]doctor.Node, error) {
	t, err := res.target(ctx, f)
	if err != nil {
		return nil, err
	}
	s := sessions.discover(ctx, t)
	// A refused login is a result. A host that does not exist is a mistake, which may have a better explanation.
	if s == nil || !slices.ContainsFunc(s.Nodes, func(n *model.Node) bool { return !unresolved(n) }) {
		if err := startupError(s, t, true); err != nil {
			return nil, err
		}
	}
	verifying := t.SSLMode == config.SSLVerifyCA || t.SSLMode == config.SSLVerifyIdentity
	d := doctor.Doctor{
		Driver: t.Driver, Hosts: HostsOf(t), BackupDir: t.BackupDir, BackupStamp: t.BackupStamp,
		Verifying: verifying, OverSSH: t.Site != nil,
	}
	result := examined{d.Examine(ctx, s), doctor.Balancers(s), examineServices(t, res.env)}
	if err := ctx.Err(); err != nil {
		return nil, err
	}
	return result.all(), result.write(std.out, format, details)
}

// examineServices judges the files of a shared cluster as the services' user will see them.
func examineServices(t *config.Target, env config.Env) []doctor.Node {
	if t = t.OfServices(env); t == nil {
		return nil
	}
	const id = "service-files"
	services := doctor.Node{Name: "the services", Address: "user " + statefile.Package.Account}
	for _, fault := range t.ServiceFaults(env) {
		c := doctor.Check{ID: id, Status: doctor.Missing, Text: model.Printable(fault.Text, 500)}
		c.Fix.Advice = model.Printable(fault.Fix, 500)
		if fault.Unproven {
			c.Status = doctor.Unknown
		}
		services.Checks = append(services.Checks, c)
	}
	if services.Checks == nil {
		services.Checks = []doctor.Check{{ID: id, Status: doctor.OK, Text: "their files and programs"}}
	}
	return []doctor.Node{services}
}

// printInstaller prints the script that gives galeratop's account its commands on a node's host.
func printInstaller(
	ctx context.Context, std *streams, res *resolver, sessions sessionBuilder, f config.Flags, name string,
) error {
	t, err := res.target(ctx, f)
	if err != nil {
		return err
	}
	all := cmp.Or(sessions.discover(ctx, t), &model.Snapshot{}).Nodes
	found := model.NodesWhere(all, func(n *model.Node) bool { return n.Name == name || t.HostOf(n.Address) == name })
	if len(found) != 1 {
		return usage("--sudoers %s: name one of the nodes: %s", name, humanize.Or(model.Names(all)))
	}
	d := doctor.Doctor{Hosts: HostsOf(t), BackupDir: t.BackupDir, BackupStamp: t.BackupStamp}
	script, err := d.Installer(ctx, found[0])
	if err != nil {
		return noAnswer("%s: %w", name, err)
	}
	_, err = io.WriteString(std.out, script)
	return err
}

// discover finds the nodes as the console does. It returns nil if there is no snapshot in time.
func (b sessionBuilder) discover(ctx context.Context, t *config.Target) *model.Snapshot {
	t.Refresh = 500 * time.Millisecond
	col := b.session(t, HostsOf(t), readsAll).Collector
	ctx, cancel := context.WithCancel(ctx)
	var running safe.Workers
	running.Go(func() { col.Run(ctx) })
	defer running.Wait()
	defer cancel()
	waiting, enough := context.WithTimeout(ctx, startTimeout)
	defer enough()
	s := col.Await(waiting)
	if s == nil || !slices.ContainsFunc(s.Nodes, (*model.Node).Up) {
		return s // more attempts with a wrong password could lock the account
	}
	return col.Settle(ctx, s)
}
