package cli

import (
	"cmp"
	"context"
	"crypto/rand"
	"errors"
	"iter"
	"os"
	"path/filepath"
	"strings"
	"time"

	"github.com/go-sql-driver/mysql"

	"github.com/galeratop/galeratop/actions"
	"github.com/galeratop/galeratop/actions/recovery"
	"github.com/galeratop/galeratop/actions/rolling"
	"github.com/galeratop/galeratop/collector/db"
	"github.com/galeratop/galeratop/collector/inspect"
	"github.com/galeratop/galeratop/collector/inventory"
	"github.com/galeratop/galeratop/collector/preflight"
	"github.com/galeratop/galeratop/collector/preflight/gather"
	"github.com/galeratop/galeratop/collector/verify"
	"github.com/galeratop/galeratop/internal/safe"
	"github.com/galeratop/galeratop/internal/statefile"
	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/model/longterm"
	"github.com/galeratop/galeratop/ui"
	"github.com/galeratop/galeratop/ui/bundle"
	"github.com/galeratop/galeratop/ui/console"
	"github.com/galeratop/galeratop/ui/fleet"
	"github.com/galeratop/galeratop/ui/tty"
)

// consoleSetup configures the console for a live cluster, a demo or a recording.
type consoleSetup struct {
	section                                             string // the name of the cluster in config.toml, or ""
	state                                               stateDir
	cluster, theme, demo, notice                        string
	interval                                            time.Duration
	noColor, ascii, bell, readOnly, privacy, production bool
	driver                                              func(address string) (*mysql.Config, error) // for actions; nil for recordings
	inspector                                           console.Inspector                           // nil for recordings
	hosts                                               inventory.Hosts
	runner                                              func(*actions.Audit) *actions.Runner
	past, pastMetrics                                   func(context.Context) iter.Seq[*model.Snapshot]
	history                                             longterm.Source        // may be nil
	commands                                            []console.UserCommand  // user-defined
	health                                              []*console.HealthCheck // none for recordings
	fleet                                               []string
	visit                                               *fleet.Visit // nil outside a fleet
}

func (s *session) consoleSetup(
	explain func(address string) (*mysql.Config, error), checkpoints func(*model.Snapshot) *verify.Store,
) consoleSetup {
	t, driver := s.target, s.options.Driver
	inspector := inspect.NewInspector(driver)
	inspector.ExplainDriver = explain
	return consoleSetup{
		state:   s.state,
		section: t.Cluster,
		cluster: clusterName(t, s.first), interval: t.Refresh, theme: t.Theme, noColor: t.NoColor, ascii: t.ASCII,
		bell: t.Bell, readOnly: t.ReadOnly, privacy: t.Privacy, production: t.Production,
		inspector: inspector, driver: driver, hosts: s.hosts, runner: s.runner,
		health: healthChecks(driver, &s.hosts, t.Privacy, s.Collector, s.options.Apart, checkpoints),
	}
}

func runConsole(ctx context.Context, std *streams, feed console.Feed, s consoleSetup) error {
	opt := console.Options{
		Acks:    s.acks(),
		Section: s.section,
		Cluster: s.cluster, Interval: s.interval, Theme: s.theme, NoColor: s.noColor, ASCII: s.ascii, Bell: s.bell,
		ReadOnly: s.readOnly, Privacy: s.privacy, Production: s.production, Demo: s.demo, Inspector: s.inspector, Health: s.health, Past: s.past, Bundle: s.bundleWriter(nil), Commands: s.commands, HostOf: s.hosts.Name,
		Input: std.in, Output: std.out, PastMetrics: s.pastMetrics, History: s.history,
	}
	opt.ASCII = opt.ASCII || (std.out == os.Stdout && tty.OnlyASCII(ctx))
	if v := s.visit; v != nil {
		opt.Fleet, opt.SwitchTo = s.fleet, v.SwitchTo
		opt.Privacy, opt.OnPrivacy = opt.Privacy || v.Privacy.Load(), v.Privacy.Store
	}
	if s.driver != nil {
		opt.Counters = &db.CounterReader{Driver: s.driver}
	}
	opt.Notice = cmp.Or(s.enableActions(&opt), s.notice)
	s.persistLayouts(&opt)
	s.rememberTheme(&opt)
	if s.hosts.Known() {
		opt.Files, opt.FollowLog = &s.hosts, s.hosts.FollowLog
		opt.Preflight = func(ctx context.Context, snap *model.Snapshot, n *model.Node) *preflight.Verdict {
			return gather.Node(ctx, &s.hosts, snap, n)
		}
	}
	err := ui.Run(ctx, feed, opt)
	if err != nil && errors.Is(err, context.Cause(ctx)) { // of two errors, that one would only hide what is left to do
		return cmp.Or(closeConsole(ctx, std, &opt, feed), err)
	}
	return errors.Join(err, closeConsole(ctx, std, &opt, feed))
}

// closeConsole returns an error that says what is left, if the console was closed in the middle of an action or of its
// own restart.
func closeConsole(ctx context.Context, std *streams, opt *console.Options, feed console.Feed) error {
	guide, acts := opt.Rolling.(*rolling.Assistant)
	if !acts {
		return nil
	}
	defer closeBalancers(opt.Runner.Options.Balancers)
	closed := make(chan struct{})
	defer close(closed)
	safe.Go(func() { // it may have to return a node, and no screen passes the snapshots on any more
		for {
			select {
			case <-closed:
				return
			case s, open := <-feed.Snapshots():
				if !open {
					return
				}
				opt.Runner.Observe(s)
			}
		}
	})
	left := closeRunner(ctx, std, opt.Runner)
	if left != nil {
		std.warn(model.PrintableLines(left.Error(), 4000))
		left = errSilent
	}
	return cmp.Or(guide.Close(ctx), left)
}

// bundleWriter returns a function that writes the console's snapshots to a bundle in the working directory.
func (s *consoleSetup) bundleWriter(audit *actions.Audit) func(context.Context, iter.Seq[*model.Snapshot]) (string, error) {
	return func(ctx context.Context, past iter.Seq[*model.Snapshot]) (string, error) {
		path, err := filepath.Abs(bundle.Name(cmp.Or(s.cluster, "cluster"), time.Now()))
		if err != nil {
			return "", err
		}
		made, err := bundle.Write(ctx, path, bundle.Source{
			Past: past, Since: time.Now().Add(-time.Hour), Cluster: s.cluster, Hosts: &s.hosts, Audit: audit,
		})
		if err != nil {
			return "", err
		}
		text := "written: " + made.Path
		if len(made.Missing) > 0 {
			text += "; missing: " + strings.Join(made.Missing, "; ")
		}
		return text, nil
	}
}

// acks returns the store of acknowledged findings: nil for a recording, and an empty one for each demo.
func (s *consoleSetup) acks() console.Acks {
	if s.driver == nil {
		return nil
	}
	kept := s.state.acks()
	if s.demo != "" {
		kept.File.Path = statefile.In(s.state.own, "demo-acknowledged.json")
		_ = os.Remove(kept.File.Path) // left over from the previous demo, if any
	}
	return kept
}

// enableActions lets the console change the cluster. It does nothing for a recording. If the audit log is unavailable,
// actions stay disabled and notice says why.
func (s *consoleSetup) enableActions(o *console.Options) (notice string) {
	if s.driver == nil {
		return ""
	}
	path, err := s.state.auditPath()
	audit := &actions.Audit{Path: path, ReadOnly: s.readOnly}
	if err == nil && s.demo != "" {
		audit = demoAudit(cmp.Or(s.state.own, s.state.path))
	}
	if err != nil {
		return "nothing can be changed from here: " + err.Error()
	}
	o.Runner = s.runner(audit)
	session := o.Runner.Options.Session
	if balancers := o.Runner.Options.Balancers; len(balancers) > 0 {
		o.TrueClient = inspect.Balancers(balancers).TrueClient
	}
	o.Recovery = &recovery.Assistant{Runner: o.Runner, Hosts: &s.hosts, Session: session}
	o.Rolling = &rolling.Assistant{Runner: o.Runner, Hosts: &s.hosts, Audit: audit, Session: session}
	o.Bundle = s.bundleWriter(audit)
	o.Audited = (&actions.Tail{Path: audit.Path, Cluster: s.cluster}).Runs
	return ""
}

// demoAudit returns a new audit log next to the real one. Practice runs must not be mistaken for actions on a real
// cluster of the same name, nor hold up another demo.
func demoAudit(dir string) *actions.Audit {
	earlier, _ := filepath.Glob(filepath.Join(dir, "*demo*.jsonl*"))
	for _, file := range earlier {
		if info, err := os.Stat(file); err == nil && time.Since(info.ModTime()) > 24*time.Hour {
			_ = os.RemoveAll(file)
		}
	}
	return &actions.Audit{Path: filepath.Join(dir, "demo-"+rand.Text()[:8]+".jsonl")}
}

// needTerminal returns an error unless the terminal can show the console.
func (std *streams) needTerminal() error {
	if err := tty.Unfit(std.onTerminal()); err != nil {
		return usage("%w", err)
	}
	return nil
}
