package cli

import (
	"cmp"
	"context"
	"errors"
	"io"
	"os"
	"slices"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"github.com/galeratop/galeratop/actions"
	"github.com/galeratop/galeratop/actions/service"
	"github.com/galeratop/galeratop/collector"
	"github.com/galeratop/galeratop/collector/inventory"
	"github.com/galeratop/galeratop/collector/timeline"
	"github.com/galeratop/galeratop/internal/humanize"
	"github.com/galeratop/galeratop/internal/safe"
	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/model/privacy"
	"github.com/galeratop/galeratop/ui/config"
)

const logsHelp = `logs merges the error logs of several nodes into one timeline, and says what it means: why starts failed, whether
histories diverged, who left last.

It reads files, folders and standard input (-), compressed or not and in any order, and needs no server for that.
NAME=FILE says whose log a file is, if the file does not. The logs of a cluster are fetched through host access.`

type logsOptions struct {
	since, until, format string
	zones                []string
	all                  bool
}

func newLogsCommand(std *streams, res *resolver, sessions sessionBuilder) *cobra.Command {
	var f config.Flags
	var o logsOptions
	c := &cobra.Command{
		Use:     "logs [flags] FILE... | CLUSTER",
		Short:   "Merge the error logs of the nodes, and say what they mean",
		Long:    logsHelp,
		Example: "galeratop logs db1.err db2.err db3.err.gz\ngaleratop logs --since 2h --format md shop-prod",
		Args:    cobra.ArbitraryArgs,
	}
	c.RunE = res.clusterCommand(&f, func(ctx context.Context) error { return runLogs(ctx, std, res, sessions, f, &o) })
	c.Flags().StringVar(&o.since, "since", "", sinceHelp)
	c.Flags().StringVar(&o.until, "until", "", "end at this time")
	c.Flags().StringArrayVar(&o.zones, "zone", nil, "`zone` of times that have none, and of the output: UTC, +02:00, Europe/Berlin, FILE=ZONE")
	formatFlag(c, &o.format, "text", "text", "md", "json")
	c.Flags().BoolVar(&o.all, "all", false, "fold nothing, and show the steps of failed starts")
	c.Flags().BoolVar(&f.NoColor, "no-color", false, "use no colours (also: NO_COLOR)")
	privacyFlag(c.Flags(), &f)
	connectFlags(c.Flags(), &f)
	return c
}

func runLogs(
	ctx context.Context, std *streams, res *resolver, sessions sessionBuilder, f config.Flags, o *logsOptions,
) (err error) {
	wish := timeline.Options{All: o.all, Redact: privacy.NewRedactor().LogLine}
	if wish.Since, err = timeline.ParseBound(o.since); err != nil {
		return usage("--since %s: %w", o.since, err)
	}
	if wish.Until, err = timeline.ParseBound(o.until); err != nil {
		return usage("--until %s: %w", o.until, err)
	}
	var sources []timeline.Source
	if f.Kube != "" || f.SSH || namesCluster(res.env, &f) {
		sources, err = logsOfCluster(ctx, res, sessions, f, o.zones, &wish)
	} else {
		sources, err = logsOfFiles(std, f, o.zones, &wish)
	}
	if err != nil {
		return err
	}
	if !res.private() {
		wish.Redact = nil
	}
	account, err := timeline.Read(ctx, sources, wish)
	switch {
	case errors.Is(err, timeline.ErrNoLog) && len(account.Skipped) == 1:
		return usage("%s: %s", account.Skipped[0].File, account.Skipped[0].Why)
	case errors.Is(err, timeline.ErrNoLog):
		warnOfSkipped(std, account)
		return usage("none of the %d files is an error log", len(sources))
	case errors.Is(err, timeline.ErrPeriod):
		return usage("--since %s --until %s: %w", o.since, o.until, err)
	case err != nil:
		return err
	}
	warnOfSkipped(std, account)
	return printAccount(std, account, o.format, f.NoColor)
}

func warnOfSkipped(std *streams, account *timeline.Account) {
	for _, s := range account.Skipped {
		std.warn(s.File + ": " + s.Why)
	}
}

// namesCluster reports whether the only argument is a configured cluster. Nothing else is connected to: a mistyped file
// name must not be taken for a host.
func namesCluster(env config.Env, f *config.Flags) bool {
	if len(f.Args) != 1 {
		return false
	}
	names, err := new(config.Fleet).Names(env, f.ConfigFile)
	if err != nil { // which resolving the cluster reports, unless this is a file
		_, path := timeline.SplitArgument(f.Args[0])
		_, missing := os.Stat(path)
		return missing != nil && path != timeline.Stdin
	}
	return slices.Contains(names, f.Args[0])
}

func logsOfFiles(std *streams, f config.Flags, zones []string, wish *timeline.Options) ([]timeline.Source, error) {
	if len(f.Args) == 0 {
		if terminalOf(std.in) != nil {
			return nil, usage("name error logs, a folder of them, or a cluster of the configuration file")
		}
		f.Args = []string{timeline.Stdin}
	}
	sources, err := timeline.Files(f.Args, std.in)
	switch {
	case errors.Is(err, os.ErrNotExist) && len(f.Args) == 1:
		return nil, usage("%s is neither a file nor a cluster of the configuration file", f.Args[0])
	case err != nil:
		return nil, usage("%w", err)
	}
	if wish.Zone, err = timeline.SetZones(sources, zones); err != nil {
		return nil, usage("--zone %w", err)
	}
	return sources, nil
}

func logsOfCluster(
	ctx context.Context, res *resolver, sessions sessionBuilder, f config.Flags, zones []string, wish *timeline.Options,
) ([]timeline.Source, error) {
	shown, err := timeline.SetZones(nil, zones) // hosts tell their own
	if err != nil {
		return nil, usage("--zone %w", err)
	}
	t, err := res.target(ctx, f)
	if err != nil {
		return nil, err
	}
	hosts, s, err := sessions.membersWithHosts(ctx, t, "logs")
	if err != nil {
		return nil, err
	}
	wish.Zone, wish.Now = cmp.Or(shown, time.Local), time.Now()
	redactor := privacy.NewRedactor()
	redactor.Learn(s)
	wish.Redact = redactor.LogLine
	if path, err := sessions.state().auditPath(); err == nil {
		wish.Kills = ownKills(&actions.Audit{Path: path}, clusterName(t, s))
	}
	sources := fetchLogs(ctx, hosts, s, wish)
	if len(sources) == 0 {
		return nil, noAnswer("%s", strings.Join(wish.Missing, " "))
	}
	return sources, nil
}

// ownKills returns the servers that this user has killed. If the audit log cannot be read, the error logs are told
// without it.
func ownKills(audit *actions.Audit, cluster string) []timeline.Kill {
	history, err := audit.ReadLog(cluster)
	if err != nil {
		return nil
	}
	return service.KillsIn(history.Runs)
}

// awaitMembers returns the first snapshot in which each node has failed, or has told where its log is.
func awaitMembers(ctx context.Context, col *collector.Collector, s *model.Snapshot) *model.Snapshot {
	ctx, cancel := context.WithTimeout(ctx, startTimeout)
	defer cancel()
	awaited := func(n *model.Node) bool {
		_, told := n.Running("log_error")
		return !told && n.Failure == nil
	}
	for slices.ContainsFunc(s.Nodes, awaited) {
		select {
		case next := <-col.Snapshots():
			s = cmp.Or(next, s)
		case <-ctx.Done():
			return s
		}
	}
	return s
}

var errNoEvents = errors.New("its end has no event of the cluster. Only the last 64 MB of a file, or 300,000 lines " +
	"of the journal, are read; to go further back, copy it here and run galeratop logs FILE")

// fetchLogs reads the logs of all nodes at once, and notes in wish which nodes are Primary and which logs are missing.
func fetchLogs(ctx context.Context, hosts *inventory.Hosts, s *model.Snapshot, wish *timeline.Options) (sources []timeline.Source) {
	found, errs := make([]timeline.Source, len(s.Nodes)), make([]error, len(s.Nodes))
	var all safe.Group
	for i, n := range s.Nodes {
		all.Go(func() {
			log, err := hosts.LogHistory(ctx, n)
			switch {
			case err != nil:
				errs[i] = err
			case strings.TrimSpace(log.Text) == "" && log.Counts != "":
				errs[i] = errNoEvents
			case strings.TrimSpace(log.Text) == "":
				errs[i] = errors.New("it is empty, or not where the server's options say")
			default:
				found[i] = timeline.Fetched(n.Name, log.Text, log.Zone, log.Truncated)
				found[i].Counts = log.Counts
			}
		})
	}
	all.Wait()
	for i, n := range s.Nodes {
		if n.Up() && n.Status().InPrimary() {
			wish.Running = append(wish.Running, n.Name)
		}
		if errs[i] != nil {
			wish.Missing = append(wish.Missing, "The log of "+n.Name+" could not be fetched: "+errs[i].Error()+".")
			continue
		}
		sources = append(sources, found[i])
	}
	slices.SortFunc(wish.Running, humanize.CompareNatural)
	return sources
}

func printAccount(std *streams, account *timeline.Account, format string, noColor bool) (err error) {
	switch format {
	case "json":
		return std.printJSON(account)
	case "md":
		_, err = io.WriteString(std.out, account.Markdown())
		return err
	}
	hasColours := terminalOf(std.out) != nil && os.Getenv("TERM") != "dumb"
	colour := hasColours && !noColor && os.Getenv("NO_COLOR") == ""
	_, err = io.WriteString(std.out, account.Text(std.columns(), colour))
	return err
}
