package cli

import (
	"bytes"
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"path"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"github.com/go-sql-driver/mysql"
	"github.com/spf13/cobra"

	"github.com/galeratop/galeratop/collector/db"
	"github.com/galeratop/galeratop/collector/host"
	"github.com/galeratop/galeratop/collector/inspect"
	"github.com/galeratop/galeratop/collector/inventory"
	"github.com/galeratop/galeratop/collector/report"
	"github.com/galeratop/galeratop/collector/report/gather"
	"github.com/galeratop/galeratop/collector/timeline"
	"github.com/galeratop/galeratop/internal/bounded"
	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/model/diagnosis"
	"github.com/galeratop/galeratop/model/headroom"
	"github.com/galeratop/galeratop/model/longterm"
	"github.com/galeratop/galeratop/model/metrics"
	"github.com/galeratop/galeratop/model/privacy"
	"github.com/galeratop/galeratop/ui/config"
	"github.com/galeratop/galeratop/ui/console"
)

const reportHelp = `report reads the state of the cluster and the definitions of all tables, and writes what will hurt next: why it matters
in a Galera cluster, what to do, and the statement to copy with its cost. It changes nothing.
It exits with 0 if all is well, 1 for warnings, 2 if something is critical, and 3 if something is unknown.

One schema is read at a time, on the least busy node, and compared with the others. Ctrl-C ends it: the report then has
what was read, and lists what was not.

--since 7d adds a period from the summary that galeratop record keeps: for how much of it writes were served, its
incidents and changes, the tables that grew, and the statements that became dearer.
Or save a report as JSON and pass it to a later one with --since, to also see what is new, worse and gone.`

type reportOptions struct {
	format, output, since string
	resume, all           bool
}

var reportFormats = map[string]func(*report.Report, io.Writer) error{
	"html": (*report.Report).HTML, "md": (*report.Report).Markdown, "json": (*report.Report).JSON,
}

func newReportCommand(std *streams, res *resolver, sessions sessionBuilder) *cobra.Command {
	var f config.Flags
	var o reportOptions
	var schemas []string
	c := &cobra.Command{
		Use:     "report [flags] [HOST[:PORT]... | CLUSTER]",
		Short:   "Write a health report on schemas and servers",
		Long:    reportHelp,
		Example: "galeratop report -o health.html shop-prod\ngaleratop report --since 7d -o health.html shop-prod",
		Args:    cobra.ArbitraryArgs,
	}
	c.RunE = res.clusterCommand(&f, func(ctx context.Context) error {
		if o.all {
			worst, err := reportAll(ctx, std, res, c.Flags(), f, o, schemas)
			if err != nil {
				return &exitError{exitUnknown, err}
			}
			return exitWith(worst)
		}
		r, err := runReport(ctx, std, res, sessions, f, o, schemas)
		switch {
		case err != nil:
			return &exitError{exitUnknown, err}
		case r.Unknown():
			return &exitError{exitUnknown, fmt.Errorf("unknown, because tables were not read: %s", r.Checked.Unread().Remedy())}
		case exitCodeOf[r.Worst()] != exitOK:
			return &exitError{exitCodeOf[r.Worst()], errSilent}
		case ctx.Err() != nil: // the report is incomplete
			return &exitError{exitUnknown, errSilent}
		}
		return nil
	})
	c.SetFlagErrorFunc(unknownOnFlagError)
	connectFlags(c.Flags(), &f)
	formatFlag(c, &o.format, "", "html", "md", "json")
	c.Flag("format").Usage += " (default: by the name of the file, else md)"
	c.Flags().StringVarP(&o.output, "output", "o", "", "write to this file")
	c.Flags().StringVar(&o.since, "since", "", "tell of the time since: 7d, a date, or an earlier report in JSON")
	c.Flags().BoolVar(&o.all, "all", false, "rank all clusters of config.toml, or those named, on one page")
	c.Flags().BoolVar(&o.resume, "resume", false, "skip the schemas that a cancelled report has already read")
	c.Flags().StringSliceVar(&schemas, "schema", nil, "only these schemas; * and ? stand for any characters")
	privacyFlag(c.Flags(), &f)
	return c
}

func runReport(
	ctx context.Context, std *streams, res *resolver, sessions sessionBuilder, f config.Flags, o reportOptions,
	schemas []string,
) (*report.Report, error) {
	format := cmp.Or(o.format, strings.TrimPrefix(filepath.Ext(o.output), "."), "md")
	write := reportFormats[format]
	if write == nil {
		return nil, usage("-o %s: name the file .html, .md or .json, or add --format", o.output)
	}
	if _, err := path.Match(strings.Join(schemas, ""), ""); err != nil {
		return nil, usage("--schema %s: %v", strings.Join(schemas, ","), err)
	}
	earlier, since, err := readSince(o.since)
	if err != nil {
		return nil, err
	}
	if err := checkWritable(o.output); err != nil {
		return nil, usage("-o: %v", err)
	}
	t, err := res.target(ctx, f)
	if err != nil {
		return nil, err
	}
	r, s, err := gatherReport(ctx, std, sessions, t, o, schemas)
	if err != nil {
		return nil, err
	}
	if earlier != nil {
		r.Compare(earlier)
	}
	if o.since != "" {
		addPeriod(ctx, t, r, s, since)
	}
	return r, writeReport(std, r, write, o.output)
}

// gatherReport keeps polling the cluster while it reads the schemas: some findings take time to confirm.
func gatherReport(
	ctx context.Context, std *streams, sessions sessionBuilder, t *config.Target, o reportOptions, schemas []string,
) (*report.Report, *model.Snapshot, error) {
	t.Refresh = 500 * time.Millisecond
	hosts := HostsOf(t)
	col := sessions.session(t, hosts, readsAll).Collector
	day := metrics.NewDay()
	col.Observe(day.Add)
	s, stop, err := Start(ctx, col, t, true)
	if err != nil {
		return nil, nil, err
	}
	defer stop()
	sampling := gather.Sample(ctx, col, s, !hosts.Known() && !o.resume)
	s = sampling.Snapshot
	began, name := time.Now(), cmp.Or(s.Cluster, strings.Join(t.Seeds, ","))
	part := gather.Unfinished{Of: fmt.Sprint(name, t.Seeds, t.Privacy), Began: began, Done: map[string]*report.Checked{}}
	if o.resume && !part.Resume() {
		return nil, nil, usage("--resume: no report of %s with these options was cancelled here in the last day", name)
	}
	progress := std.progress()
	found, err := sampling.Read(ctx, func(ctx context.Context, s *model.Snapshot) (*report.Checked, error) {
		if !o.resume {
			clear(part.Done) // a survey that begins anew has other servers to compare
		}
		return survey(ctx, t.Driver, &hosts, t.Privacy, s, schemas, part.Done, func(name string, done, all int) {
			progress.show(fmt.Sprintf("reading schema %d of %d: %s", done+1, all, name))
		})
	})
	progress.clear()
	if err != nil {
		return nil, nil, err
	}
	if o.resume {
		found.Gaps = append(found.Gaps, report.Gap{What: "changes since " + part.Began.Format(time.DateTime) + " to the schemas that were read then", Why: "the report was resumed"})
	}
	if ctx.Err() != nil && len(part.Done) > 0 {
		text := "cancelled; the same command with --resume continues it"
		if err := part.Save(); err != nil {
			text = "the progress cannot be saved: " + err.Error()
		}
		std.warn(text)
	}
	s = col.Confirm(ctx, sampling.Snapshot)
	inspector := inspect.NewInspector(t.Driver)
	inspector.ExplainDriver = t.ExplainDriver()
	gather.Plans(ctx, inspector, s, found.Queries)
	r := report.Of(redactorFor(t)(diagnosis.Acknowledged(s, sessions.state().acks().Of(s))))
	r.Cluster, r.Checked, r.Took = name, *found, time.Since(began)
	stop() // until then, the collector writes to day
	minutes, days := recordedDays(ctx, std, t, s.At)
	day.Merge(longterm.Minutes(minutes, s.Nodes))
	r.Headroom = headroom.Measure(s, day, days)
	r.Limit(t.Limits)
	warnOfUnmatched(std, t, r.Checked.Findings, func(id string) bool { return slices.Contains(report.CheckIDs(), id) })
	return r, s, nil
}

// ranked returns what was found in the order of the report, for the Health pane.
func ranked(found *report.Checked, summary string) *console.Health {
	out := &console.Health{Summary: summary, CanWait: map[string]bool{}}
	groups, _ := (&report.Report{Checked: *found}).Groups()
	for _, g := range groups {
		out.CanWait[g.ID] = g.CanWait()
		for i := range g.Items {
			out.Findings = append(out.Findings, g.Items[i].Finding)
		}
	}
	return out
}

// readSince reads the value of --since: an earlier report, or else a time.
func readSince(value string) (earlier *report.Report, since time.Time, err error) {
	if value == "" {
		return nil, since, nil
	}
	_, missing := os.Stat(value)
	if bound, err := timeline.ParseBound(value); err == nil && missing != nil {
		if since = bound.In(time.Local, time.Now()); !since.Before(time.Now().Add(-time.Second)) {
			return nil, since, usage("--since %s: that is not in the past", value)
		}
		return nil, since, nil
	}
	text, err := bounded.ReadJSON(value)
	if err != nil {
		return nil, since, usage("--since takes a time such as 7d, or an earlier report made with --format json: %v", err)
	}
	if earlier, err = report.Read(bytes.NewReader(text)); err != nil {
		return nil, since, usage("--since %s: %v", value, err)
	}
	return earlier, earlier.At, nil
}

// nodesToSurvey returns the Synced members, least busy first.
func nodesToSurvey(s *model.Snapshot) []*model.Node {
	list := slices.DeleteFunc(slices.Clone(s.Members().Nodes), func(n *model.Node) bool { return !n.Synced() })
	slices.SortStableFunc(list, func(a, b *model.Node) int { return cmp.Compare(a.Rates.Questions.V, b.Rates.Questions.V) })
	if len(list) > 0 {
		return list
	}
	if i := slices.IndexFunc(s.Nodes, (*model.Node).Up); i >= 0 {
		return s.Nodes[i : i+1] // a plain server, or what is left of a cluster
	}
	return nil
}

// driver returns the connection settings for an address.
type driver = func(address string) (*mysql.Config, error)

// survey reads the schemas that match the patterns, or all if there are none. With private, accounts get pseudonyms.
func survey(ctx context.Context, to driver, hosts *inventory.Hosts, private bool, s *model.Snapshot, schemas []string, done map[string]*report.Checked, progress func(name string, done, all int)) (*report.Checked, error) {
	nodes := nodesToSurvey(s)
	if len(nodes) == 0 {
		return &report.Checked{Gaps: []report.Gap{{What: "all schemas", Why: "no server answers"}}}, nil
	}
	v := gather.Survey{Cluster: !s.PlainOnly(), Progress: progress, Done: done, Shares: nodes[0].Found.Shares}
	server := func(n *model.Node) *gather.Server {
		one := &gather.Server{Name: n.Name, Dial: func(ctx context.Context) (*db.Session, error) {
			return db.Dial(ctx, to, n.Address, n.Sample.Server.SparePort)
		}}
		if n.Manager != nil {
			one.Manager = n.Manager.Kind
		}
		if hosts.Known() {
			one.Host = func(ctx context.Context) host.Capacity { return hosts.Capacity(ctx, n) }
		}
		return one
	}
	for _, n := range nodes {
		v.Servers = append(v.Servers, server(n))
	}
	for _, n := range s.Nodes {
		switch {
		case slices.Contains(nodes, n):
		case n.Up():
			v.Others = append(v.Others, server(n))
		default:
			v.Unreachable = append(v.Unreachable, n.Name)
		}
	}
	defer v.Close()
	if len(schemas) > 0 {
		v.Wanted = func(name string) bool {
			return slices.ContainsFunc(schemas, func(p string) bool { is, _ := path.Match(p, name); return is })
		}
	}
	if private {
		who := privacy.NewRedactor()
		who.Learn(s) // use the same pseudonyms as the snapshot
		v.Account = func(user, host string) string { return who.User(user) + "@" + who.Host(host) }
	}
	found, err := v.Run(ctx)
	if err != nil {
		return nil, fmt.Errorf("the schemas of %s cannot be read: %w", nodes[0].Name, err)
	}
	for _, n := range s.Members().Nodes {
		why := "it is not Synced"
		switch {
		case slices.Contains(nodes, n):
			continue
		case !n.Up():
			why = "it does not answer"
		case n.WithoutGalera():
			why = "outside of a cluster one server is read; galeratop verify compares them"
		}
		found.Gaps = append(found.Gaps, report.Gap{What: "the schemas of " + n.Name, Why: why})
	}
	return found, nil
}

// checkWritable detects an unwritable output file before minutes of work are spent. It leaves an existing file
// unchanged.
func checkWritable(name string) error {
	before, err := os.Stat(name)
	if name == "" || err == nil && !before.Mode().IsRegular() && !before.IsDir() { // closing a pipe would send its reader EOF
		return nil
	}
	file, failed := os.OpenFile(name, os.O_CREATE|os.O_WRONLY, 0o600)
	if failed != nil {
		return failed
	}
	if failed = file.Close(); err != nil {
		failed = errors.Join(failed, os.Remove(name))
	}
	return failed
}

// writeTo writes to a file, or to standard output if its name is "".
func (std *streams) writeTo(name string, write func(io.Writer) error) error {
	if name == "" {
		return write(std.out)
	}
	file, err := os.OpenFile(name, os.O_CREATE|os.O_TRUNC|os.O_WRONLY, 0o600)
	if err != nil {
		return err
	}
	return errors.Join(write(file), file.Close())
}

func writeReport(std *streams, r *report.Report, write func(*report.Report, io.Writer) error, name string) error {
	if err := std.writeTo(name, func(w io.Writer) error { return write(r, w) }); err != nil || name == "" {
		return err
	}
	var text strings.Builder
	text.WriteString(name + ": " + r.Summary() + "\n")
	for i, t := range r.First() {
		fmt.Fprintf(&text, "  %d. %s: %s\n", i+1, t.Level, t.Heading())
	}
	if r.Period != nil {
		text.WriteString(r.Period.Summary() + "\n")
	}
	if r.Headroom != nil {
		text.WriteString(r.Headroom.Summary() + "\n")
	}
	_, err := io.WriteString(std.out, text.String())
	return err
}
