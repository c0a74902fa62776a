package cli

import (
	"context"
	"slices"
	"time"

	"github.com/galeratop/galeratop/actions"
	"github.com/galeratop/galeratop/actions/nodes"
	"github.com/galeratop/galeratop/collector"
	"github.com/galeratop/galeratop/config"
	"github.com/galeratop/galeratop/internal/logs/sqlerrors/plugin"
	"github.com/galeratop/galeratop/internal/lookup"
	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/phrase"
)

// traceErrors traces the nodes on which statements fail or, as the counters miss many errors, else all that answer. It
// returns the snapshot that has the results. What keeps a node from being traced goes to the standard error.
func (a *app) traceErrors(
	ctx context.Context, t *config.Target, hosts actions.Hosts, col *collector.Collector, s *model.Snapshot,
) (*model.Snapshot, error) {
	path, err := actions.AuditPath()
	if err != nil {
		return nil, err
	}
	session := actions.Session{Cluster: clusterName(t, s), Production: t.Production, ReadOnly: t.ReadOnly}
	audit := &actions.Audit{Path: path, ReadOnly: t.ReadOnly}
	runner := actions.NewRunner(actions.Options{Driver: t.Driver, Session: session, Hosts: hosts, Audit: audit})
	runner.Observe(s) // a run asks for a fresh one only before its single step
	var runs []*actions.Run
	traced := nodesToTrace(s)
	for _, n := range traced {
		runs = append(runs, runner.Start(ctx, nodes.Plan(s, session, n.ID, plugin.Action, "")))
	}
	var quiet []string
	for i, run := range runs {
		if result := run.Result(); result.Stage != actions.Done {
			a.warn("no trace of " + traced[i].Name + ": " + result.Text)
		} else if hosts.Traces.Of(traced[i].ID, time.Now()).Total() == 0 {
			quiet = append(quiet, traced[i].Name)
		}
	}
	if len(quiet) > 0 && len(quiet) == len(runs) {
		a.warn("the trace saw no error on " + phrase.And(quiet) + "; " + plugin.Blind)
	}
	ended := time.Now()
	for next := range col.Snapshots() {
		if s = next; s.At.After(ended) {
			break
		}
	}
	return col.Settle(ctx, s), ctx.Err()
}

func nodesToTrace(s *model.Snapshot) []*model.Node {
	up := lookup.Where(s.Members().Nodes, (*model.Node).Up)
	for _, f := range s.Findings {
		if f.Action == plugin.Action && f.Level >= model.LevelWarning {
			return lookup.Where(up, func(n *model.Node) bool { return slices.Contains(f.Nodes, n.ID) })
		}
	}
	return up
}
