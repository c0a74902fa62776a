package cli

import (
	"cmp"
	"context"
	"encoding/json"
	"fmt"
	"io"
	"net"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"text/tabwriter"
	"time"

	"github.com/spf13/cobra"

	"github.com/galeratop/galeratop/collector"
	"github.com/galeratop/galeratop/collector/db"
	"github.com/galeratop/galeratop/collector/host"
	"github.com/galeratop/galeratop/collector/host/operations"
	"github.com/galeratop/galeratop/collector/host/transport"
	"github.com/galeratop/galeratop/collector/preflight"
	"github.com/galeratop/galeratop/collector/preflight/gather"
	"github.com/galeratop/galeratop/collector/preflight/trial"
	"github.com/galeratop/galeratop/collector/remote"
	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/ui/config"
)

type preflightFlags struct {
	connect      config.Flags
	explicit     bool // the command line says where or how to connect
	defaultsFile string
	unit         string
	container    string
	format       string
	recover      bool
	bootstrap    bool
	acceptSST    bool
	guard        bool
}

func newPreflightCommand(std *streams, res *resolver, sessions sessionBuilder) *cobra.Command {
	var f preflightFlags
	c := &cobra.Command{
		Use:   "preflight [flags] [HOST[:PORT]... | CLUSTER]",
		Short: "On a database host: say what the next start would do",
		Long: "preflight reads what the server on this host would read at its next start, asks the other members, and\n" +
			"shows what would happen. It changes nothing. Exit codes:\n\n" + exitCodes() +
			"\nThe members are those in wsrep_cluster_address and those named on the command line.",
		Example: "galeratop preflight --defaults-file /etc/mysql/my.cnf\ngaleratop preflight -u monitor --accept-sst db2 db3",
		Args:    cobra.ArbitraryArgs,
	}
	c.RunE = res.clusterCommand(&f.connect, func(ctx context.Context) error {
		for _, name := range []string{"host", "user", "password", "client-defaults-file", "config", "login-path", "socket", "kube"} {
			f.explicit = f.explicit || c.Flags().Changed(name)
		}
		f.explicit = f.explicit || len(f.connect.Args) > 0
		return runPreflight(ctx, std, res, sessions, &f)
	})
	c.Flags().StringVar(&f.defaultsFile, "defaults-file", "", "option file the server is started with (default: those it reads by itself)")
	c.Flags().StringVar(&f.unit, "unit", "", "systemd unit that starts the server, such as mariadb@shop (default: the one this runs in, or the package's)")
	c.Flags().StringVar(&f.container, "container", "",
		"ask about this container of a cluster with runtime in config.toml, not about this host")
	formatFlag(c, &f.format, "text", "text", "json")
	c.Flags().BoolVar(&f.recover, "recover-position", false, "after a crash, let the stopped server recover its position; this replays the InnoDB redo log")
	c.Flags().BoolVar(&f.bootstrap, "bootstrap", false, "the node is to be bootstrapped")
	c.Flags().BoolVar(&f.acceptSST, "accept-sst", false, "a full copy of the data (SST) is acceptable")
	c.Flags().BoolVar(&f.guard, "guard", false,
		"exit 0 unless the start could split the cluster or lose known writes; lets an SST through, without a copy")
	connectFlagsWith(c.Flags(), &f.connect, "client-defaults-file")
	return c
}

// exitCodes renders the exit codes for the help text.
func exitCodes() string {
	var b strings.Builder
	for _, code := range preflight.Codes {
		_, _ = fmt.Fprintf(&b, "  %d  %s\n", code.Code, code.Meaning)
	}
	return b.String()
}

var preflightFormats = map[string]func(io.Writer, *preflight.Verdict) error{
	"text": writeVerdict,
	"json": func(w io.Writer, v *preflight.Verdict) error { return json.NewEncoder(w).Encode(v) },
}

// wantsTrial reports whether the options are to be tried. The trial runs programs and opens files of this machine,
// which say nothing about another. A guard lets through a start that only fails, so it need not find out.
func (f *preflightFlags) wantsTrial(way transport.Transport) bool { return way.Local() && !f.guard }

func runPreflight(ctx context.Context, std *streams, res *resolver, sessions sessionBuilder, f *preflightFlags) error {
	o, err := f.options()
	if err != nil {
		return err
	}
	t, err := aimPreflight(ctx, res, sessions, f, &o)
	if err != nil {
		return err
	}
	facts := gather.Collect(ctx, o)
	if facts.Options.Known() && len(facts.Options.Value.Faults) == 0 && f.wantsTrial(o.Transport) {
		facts.Trial = trial.Run(ctx, facts.Options.Value.Values, facts.State)
	}
	v := preflight.Decide(facts)
	if t != nil && v.Kind == preflight.JoinSST {
		facts.Size = sstSize(ctx, t, facts)
		v = preflight.Decide(facts)
	}
	if err := ctx.Err(); err != nil {
		return noAnswer("interrupted before all members were asked")
	}
	if err := preflightFormats[f.format](std.out, v); err != nil {
		return err
	}
	if v.Code != preflight.CodeSafe {
		return &exitError{int(v.Code), errSilent}
	}
	return nil
}

// aimPreflight adds to the options how members and hosts are reached. The target is nil if that is not known.
func aimPreflight(
	ctx context.Context, res *resolver, sessions sessionBuilder, f *preflightFlags, o *gather.Options,
) (*config.Target, error) {
	t, err := res.target(ctx, f.connect)
	switch {
	case err == nil && t.Kube != nil:
		return nil, usage("preflight judges the host that it runs on, not the pods of %s: use galeratop check, or galeratop recover", t.Kube)
	case err == nil && f.connect.SSH && len(f.connect.Args) == 1:
		return t, overSSH(ctx, sessions, o, t)
	case err != nil && (f.explicit || f.container != ""):
		return nil, err
	case err != nil:
		// The client also reads some of the server's option files. An error in one of them belongs in the verdict.
		o.Query = func(context.Context, []string) (*model.Snapshot, string) { return nil, err.Error() }
	default:
		if f.explicit && len(f.connect.Args) > 0 {
			o.Known = slices.DeleteFunc(slices.Concat(t.Seeds, t.Expected), filepath.IsAbs)
		}
		o.Query = sessions.memberPoller(t)
		o.Read = hostReader(t)
		o.Hosts, o.Driver = new(HostsOf(t)), t.Driver
		o.ByHand = len(t.Service[string(operations.Start)]) == 0
	}
	if f.container != "" {
		return t, inContainer(ctx, o, t, f.container)
	}
	return t, nil
}

// options converts the flags that describe the local node.
func (f *preflightFlags) options() (gather.Options, error) {
	o := gather.Options{Transport: transport.Transport{Prefix: []string{}}, Unit: f.unit, Recover: f.recover, Bootstrapping: f.bootstrap, AcceptSST: f.acceptSST, Guard: f.guard}
	o.ByHand = true
	if own := host.OwnUnit(); own != "" && (f.unit == "" || f.unit == own) {
		o.Unit, o.Environ = own, os.Environ()
	}
	if f.defaultsFile == "" {
		return o, nil
	}
	file, err := filepath.Abs(f.defaultsFile)
	if err != nil {
		return o, usage("--defaults-file %s: %v", f.defaultsFile, err)
	}
	o.DefaultsFile = file
	return o, nil
}

// inContainer turns the options to a container of the target. name is what stands for {host}.
func inContainer(ctx context.Context, o *gather.Options, t *config.Target, name string) error {
	nodes := slices.Concat(t.Expected, t.Seeds)
	own := slices.IndexFunc(nodes, func(address string) bool { return t.HostOf(address) == name || t.Containers[t.HostOf(address)] == name })
	if own < 0 || !wayOf(t).InContainer() {
		return usage("--container %s: config.toml has no such container or host in a cluster with runtime", model.Printable(name, 100))
	}
	o.Transport, o.Host, o.Environ, o.Unit = wayOf(t).Visiting(), t.HostOf(nodes[own]), nil, ""
	c, err := transport.InspectContainer(ctx, o.Transport, o.Host)
	if err != nil {
		return noAnswer("%w", err)
	}
	bare, _, _ := net.SplitHostPort(nodes[own])
	o.Names = slices.Concat([]string{bare, o.Host, c.Name, c.Hostname}, c.Aliases, c.IPs())
	o.Read = nil // its peers go by their addresses in the group, which are not their containers' names
	o.Known = nodes
	poll := o.Query
	o.Query = func(ctx context.Context, _ []string) (*model.Snapshot, string) { return poll(ctx, nodes) }
	return nil
}

// overSSH turns the options to the host that --ssh names.
func overSSH(ctx context.Context, sessions sessionBuilder, o *gather.Options, t *config.Target) error {
	o.Transport, o.Host, o.Environ = wayOf(t), t.HostOf(t.Seeds[0]), nil
	poll, seeds := sessions.memberPoller(t), t.Seeds
	o.Query = func(ctx context.Context, _ []string) (*model.Snapshot, string) { return poll(ctx, seeds) }
	o.Read, o.Hosts, o.Driver = hostReader(t), new(HostsOf(t)), t.Driver
	id, err := remote.Identify(ctx, o.Transport, o.Host, host.Facts{DefaultsFile: o.DefaultsFile})
	if err != nil {
		return noAnswer("%w", err)
	}
	o.Names = append([]string{o.Host, id.Hostname}, id.Own.Names...)
	return nil
}

// memberPoller returns a function that polls the members with the target's account.
func (b sessionBuilder) memberPoller(t *config.Target) func(context.Context, []string) (*model.Snapshot, string) {
	return func(ctx context.Context, seeds []string) (*model.Snapshot, string) {
		t.Seeds, t.Refresh = seeds, 500*time.Millisecond
		col := b.session(t, HostsOf(t), readsLogs).Collector
		col.Demand(model.SubjectVariables | model.SubjectMembers)
		s, stop, err := Start(ctx, col, t, true)
		if err != nil {
			return nil, err.Error()
		}
		defer stop()
		// Later ticks reach newly discovered members and provide rates. Error logs take longer, and may be the only
		// evidence that the node's data has diverged.
		for began := s.At; ctx.Err() == nil && (s.Tick < 4 || s.Looking && s.At.Sub(began) < collector.SettleLimit); {
			select {
			case s = <-col.Snapshots():
			case <-ctx.Done():
			}
		}
		return s, ""
	}
}

// hostReader returns a function that inspects another member's host, or nil without remote host access.
func hostReader(t *config.Target) func(context.Context, string, model.Flavour) *host.State {
	way := wayOf(t)
	if !way.Known() || !way.PerHost() {
		return nil
	}
	return func(ctx context.Context, address string, flavour model.Flavour) *host.State {
		name, _, _ := net.SplitHostPort(address)
		s, _ := host.Inspect(ctx, way, t.HostOf(name), host.Facts{Flavour: flavour})
		return s
	}
}

// sstSize queries a Synced member for the size of its data.
func sstSize(ctx context.Context, t *config.Target, f *preflight.Facts) model.Num {
	if f.Snapshot == nil {
		return model.Num{}
	}
	for _, n := range f.Snapshot.Nodes {
		if n.ID == f.Self || !n.Synced() {
			continue
		}
		s, err := db.Dial(ctx, t.Driver, n.Address, n.Sample.Server.SparePort)
		if err != nil {
			continue
		}
		size, err := s.DataSize(ctx)
		s.Close()
		if err == nil {
			return size
		}
	}
	return model.Num{}
}

func writeVerdict(w io.Writer, v *preflight.Verdict) error {
	var b strings.Builder
	warning := ""
	if v.Code == preflight.CodeHarm { // its kind may read like an approval: JOIN BY IST
		warning = ": DO NOT START IT"
	}
	_, _ = fmt.Fprintf(&b, "%s (exit code %d)%s\n%s\n\n", v.Kind, v.Code, warning, v.Text)
	for _, do := range v.Do {
		_, _ = fmt.Fprintln(&b, "do:        "+do)
	}
	for _, what := range v.Unchecked {
		_, _ = fmt.Fprintln(&b, "not asked: "+what)
	}
	b.WriteString("\n")
	table := tabwriter.NewWriter(&b, 0, 0, 2, ' ', 0)
	for _, e := range v.Evidence {
		_, _ = fmt.Fprintf(table, "%s\t%s\t%s\n", cmp.Or(e.Node, "the group"), e.Variable, e.Value)
	}
	if err := table.Flush(); err != nil {
		return err
	}
	// The text includes values from servers and files, so strip control characters.
	var lines []string
	for line := range strings.SplitSeq(strings.TrimRight(b.String(), "\n"), "\n") {
		lines = append(lines, strings.TrimRight(model.Printable(line, 1000), " "))
	}
	_, err := fmt.Fprintln(w, strings.Join(lines, "\n"))
	return err
}
