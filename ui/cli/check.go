package cli

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"os"
	"slices"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/model/diagnosis"
	"github.com/galeratop/galeratop/model/diagnosis/rule"
	"github.com/galeratop/galeratop/model/privacy"
	"github.com/galeratop/galeratop/ui/config"
)

// verdict is what check found, in the terms of monitoring plugins.
type verdict struct {
	code    int
	cluster string
	text    string
	about   model.FindingID // the finding that text starts with; zero if it only describes the nodes
}

// exitUnknown is check's exit code for any failure to reach a verdict: a wrong flag must not look like a broken
// cluster.
const exitUnknown = 3

func unknownOnFlagError(_ *cobra.Command, err error) error { return &exitError{exitUnknown, err} }

// exitCodeOf maps levels to check's exit codes.
var exitCodeOf = map[model.Level]int{
	model.LevelOK: 0, model.LevelNotice: 0, model.LevelWarning: 1, model.LevelCritical: 2,
}

// statusNames is indexed by exit code.
var statusNames = []string{"ok", "warning", "critical", "unknown"}

func verdictOf(s *model.Snapshot, t *config.Target) verdict {
	v := verdict{code: exitCodeOf[s.Headline.Level], cluster: s.Cluster, text: s.Headline.Text}
	if v.cluster == "" {
		v.cluster = strings.Join(t.Seeds, ",")
	}
	if len(s.Findings) > 0 && s.Findings[0].Kind != model.KindStanding && !s.Findings[0].Silenced() {
		v.about = s.Findings[0].ID()
	}
	if !diagnosis.Undecided(s) {
		return v
	}
	switch i := slices.IndexFunc(s.Nodes, (*model.Node).Connecting); {
	case v.code != exitOK:
	case i >= 0:
		v.text = s.Nodes[i].Name + " has not answered yet; " + v.text
	case !s.Looking && s.Pending && s.Suspected >= model.LevelWarning:
		v.text = "signs of trouble come and go, watch it in the console; " + v.text
	case s.Looking:
		v.text = "the members, pods or backups are still being read, so try again; " + v.text
	}
	v.code = exitUnknown
	if s.AllUnreachable() {
		for _, n := range s.Nodes {
			if n.Failure != nil {
				v.text += "; " + n.Failure.Text
			}
		}
	}
	return v
}

// withCaveat adds to an OK what it could not see, in a few words. The details have the rest.
func (v verdict) withCaveat(s *model.Snapshot) string {
	const longest = 70
	caveats := diagnosis.Caveats(s)
	if v.code != exitOK || caveats == nil {
		return v.text
	}
	for len(caveats) > 1 && len(caveats[0]) > longest {
		caveats = caveats[1:]
	}
	return v.text + "; " + caveats[0]
}

var checkFormats = map[string]func(io.Writer, verdict, *model.Snapshot) error{
	"text": func(out io.Writer, v verdict, s *model.Snapshot) error {
		_, err := fmt.Fprintf(out, "%s: %s: %s\n%s", v.cluster, statusNames[v.code], v.withCaveat(s), loweredLines(s))
		return err
	},
	"nagios": func(out io.Writer, v verdict, s *model.Snapshot) error {
		noBar := strings.NewReplacer("|", "/").Replace // a bar would start performance data
		_, err := fmt.Fprintf(out, "GALERA %s - %s: %s |%s\n%s",
			strings.ToUpper(statusNames[v.code]), v.cluster, noBar(v.withCaveat(s)), PerfData(s),
			noBar(loweredLines(s)))
		return err
	},
	"json": func(out io.Writer, _ verdict, s *model.Snapshot) error { return json.NewEncoder(out).Encode(s) },
}

// loweredLines has a line for each finding that config.toml lowers or silences, to follow the verdict.
func loweredLines(s *model.Snapshot) string {
	var lines strings.Builder
	for i := range s.Findings {
		if f := &s.Findings[i]; f.Lowered != nil {
			fmt.Fprintf(&lines, "  %s: %s (%s)\n", f.Rule, f.Title, f.WhyLowered())
		}
	}
	return lines.String()
}

const checkHelp = `check prints the state of the cluster and exits: 0 ok, 1 warning, 2 critical, 3 unknown.

With --watch it keeps running and prints a line when the verdict changes. on_finding in the configuration names a program
that is then run for each finding that appears or ends.

--trace shows the errors that clients get. It installs MariaDB's plugin sql_errlog for 3 s on the nodes where statements
fail, or else on all, and removes the plugin and its file. Nothing is replicated. The audit log records it. If a node
cannot be traced, an ok becomes unknown.`

func newCheckCommand(std *streams, res *resolver, sessions sessionBuilder) *cobra.Command {
	var f config.Flags
	var watch, all, details, trace bool
	var format string
	var timeout time.Duration
	c := &cobra.Command{
		Use:     "check [flags] [HOST[:PORT]... | CLUSTER]",
		Short:   "Say in one line what is wrong; also for scripts and alerts",
		Long:    checkHelp,
		Example: "galeratop check --format nagios shop-prod\ngaleratop check --watch shop-prod",
		Args:    cobra.ArbitraryArgs,
	}
	c.RunE = res.clusterCommand(&f, func(ctx context.Context) error {
		if watch && all {
			return noVerdict(std, format, usage("--watch is for one cluster: start one for each"))
		}
		if watch && details {
			return noVerdict(std, format, usage("--details is for one verdict: leave out --watch"))
		}
		if trace && (watch || all) {
			err := usage("--trace is for one verdict on one cluster: leave out --watch and --all")
			return noVerdict(std, format, err)
		}
		if watch {
			if err := runWatch(ctx, std, res, sessions, f, format); err != nil {
				return noVerdict(std, format, err)
			}
			return nil
		}
		if timeout > 0 {
			var stop context.CancelFunc
			ctx, stop = context.WithTimeoutCause(ctx, timeout, fmt.Errorf("no verdict within %v: raise --timeout", timeout))
			defer stop()
		}
		if all {
			return checkAll(ctx, std, res, c.Flags(), f, format, details)
		}
		v, err := runCheck(ctx, std, res, sessions, f, format, details, trace)
		switch {
		case err != nil:
			return noVerdict(std, format, cmp.Or(context.Cause(ctx), err))
		case v.code != exitOK:
			return &exitError{v.code, errSilent}
		}
		return nil
	})
	// Parsing stops at a bad flag, which may stand before --format.
	c.SetFlagErrorFunc(func(_ *cobra.Command, err error) error {
		return noVerdict(std, cmp.Or(formatIn(os.Args), format), err)
	})
	connectFlags(c.Flags(), &f)
	formatFlag(c, &format, "text", "text", "json", "nagios")
	c.Flags().BoolVar(&all, "all", false, "check all clusters of config.toml, or those named; exit with the worst")
	c.Flags().BoolVar(&details, "details", false, "add each finding with its evidence and advice, below the verdict")
	c.Flags().BoolVar(&trace, "trace", false, "log the errors that clients get for 3 s, and quote them; needs --ssh")
	c.Flags().BoolVar(&watch, "watch", false, "keep running, and print each change of the verdict")
	c.Flags().DurationVar(&timeout, "timeout", 0, "without --watch: give up after this time, with exit code 3")
	privacyFlag(c.Flags(), &f)
	return c
}

func runCheck(
	ctx context.Context, std *streams, res *resolver, sessions sessionBuilder, f config.Flags, format string, details,
	trace bool,
) (verdict, error) {
	t, err := res.target(ctx, f)
	if err != nil {
		return verdict{}, err
	}
	if trace && t.ReadOnly {
		return verdict{}, usage("--trace installs a plugin for some seconds, which read-only mode forbids")
	}
	s, untraced, err := settle(ctx, std, sessions, t, trace)
	if err = cmp.Or(err, ctx.Err()); err != nil { // an interrupted check may have missed a problem
		return verdict{}, err
	}
	defer warnOfUnmatched(std, t, s.Findings, func(id string) bool { return rule.ByID(id).Find != nil })
	s = shownByCheck(std, s, t, format)
	v := verdictOf(s, t).withoutTrace(untraced)
	if err := checkFormats[format](std.out, v, s); err != nil || !details {
		return v, err
	}
	return v, writeDetails(std.out, format, "", t.Cluster, s)
}

// warnOfUnmatched names the accepted subjects that may be mistyped, or no longer needed. They can be accounts.
func warnOfUnmatched(std *streams, t *config.Target, findings []model.Finding, checked func(rule string) bool) {
	if t.Privacy {
		return
	}
	for _, line := range t.Limits.Unmatched(findings, checked) {
		std.warn(line)
	}
}

// settle polls a cluster until its findings are confirmed.
func settle(
	ctx context.Context, std *streams, sessions sessionBuilder, t *config.Target, trace bool,
) (s *model.Snapshot, untraced []string, err error) {
	t.Refresh = 500 * time.Millisecond
	on := sessions.session(t, HostsOf(t), readsAll)
	if err := on.start(ctx, true); err != nil {
		return nil, nil, err
	}
	defer on.stop()
	s = on.Worst(ctx, on.first)
	if trace && ctx.Err() == nil {
		untraced, err = traceErrors(ctx, std, sessions.state(), on, on.Await(ctx))
		if err != nil {
			return nil, nil, err
		}
		s = settleAnew(ctx, on.Collector, s)
	}
	return diagnosis.Acknowledged(s, sessions.state().acks().Of(s)), untraced, nil
}

// errSilent accompanies an exit code when there is nothing more to print.
var errSilent = errors.New("")

// shownByCheck masks the values in text that goes to no terminal: Nagios and cron send it on. JSON is for a
// program of the user's own, which may need them.
func shownByCheck(std *streams, s *model.Snapshot, t *config.Target, format string) *model.Snapshot {
	s = redactorFor(t)(s)
	if format == "json" || terminalOf(std.out) != nil {
		return s
	}
	return privacy.NewValueRedactor().Snapshot(s)
}
