package cli

import (
	"context"
	"errors"
	"slices"
	"time"

	"github.com/galeratop/galeratop/actions"
	"github.com/galeratop/galeratop/actions/nodes"
	"github.com/galeratop/galeratop/collector"
	"github.com/galeratop/galeratop/collector/sqlerrors"
	"github.com/galeratop/galeratop/internal/humanize"
	"github.com/galeratop/galeratop/internal/safe"
	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/model/dialect"
)

// traceErrors traces the nodes on which statements fail or, as the counters miss many errors, else all that answer. It
// returns the names of those that it could not trace, and says why on the standard error.
func traceErrors(
	ctx context.Context, std *streams, state stateDir, on *session, s *model.Snapshot,
) (missed []string, err error) {
	hosts, traced := &on.hosts, nodesToTrace(s)
	if byHand := model.NodesWhere(traced, canInstall); len(byHand) > 0 && !hosts.Known() {
		for _, n := range byHand {
			missed = append(missed, n.Name)
		}
		std.warn("a trace reads a file on the host, so add --ssh. Or " + dialect.TraceByHand(byHand...))
		traced = slices.DeleteFunc(traced, canInstall)
	}
	if len(traced) == 0 {
		return missed, nil
	}
	audit, err := state.auditOf(on.target)
	if err != nil {
		return nil, err
	}
	runner := on.runner(audit)
	defer closeBalancers(runner.Options.Balancers)
	session := runner.Options.Session
	runner.Observe(s) // a run asks for a fresh one only before its single step
	failures := make([]error, len(traced))
	var all safe.Group
	for i, n := range traced {
		all.Go(func() { failures[i] = traceNode(ctx, runner, nodes.Plan(s, session, n.ID, dialect.TraceAction, ""), n) })
	}
	all.Wait()
	var quiet []string
	for i, n := range traced {
		if failures[i] != nil {
			std.warn("no trace of " + n.Name + ": " + failures[i].Error())
			missed = append(missed, n.Name)
		} else if hosts.Traces.Of(n.ID, time.Now()).Total() == 0 {
			quiet = append(quiet, n.Name)
		}
	}
	if len(quiet) > 0 && len(quiet) == len(traced) {
		std.warn("the trace saw no error on " + humanize.And(quiet) + "; " + dialect.TraceBlind)
	}
	return missed, nil
}

// canInstall reports whether a server ships the plugin, and is known not to have it installed.
func canInstall(n *model.Node) bool {
	if n.Sample.Server.Flavour != model.FlavourMariaDB || n.Sample.Slow.Variables == nil {
		return false
	}
	return n.Setting("sql_error_log_rate") == ""
}

// traceNode only reads where the site logs the errors already.
func traceNode(ctx context.Context, runner *actions.Runner, plan *actions.Plan, n *model.Node) error {
	if hosts := runner.Hosts(); dialect.TraceActive(n) && hosts.Known() {
		found, err := sqlerrors.Of(hosts, n).Watch(ctx, ctx.Done())
		if err != nil {
			return errors.New(model.Printable(err.Error(), 200))
		}
		hosts.Traces.Put(n.ID, found)
		return nil
	}
	if result := runner.Start(ctx, plan).Result(); result.Stage != actions.Done {
		return errors.New(result.Text)
	}
	return nil
}

// settleAnew returns a confirmed snapshot that has what was found until now.
func settleAnew(ctx context.Context, col *collector.Collector, s *model.Snapshot) *model.Snapshot {
	ended := time.Now()
	for next := range col.Snapshots() {
		if s = next; s.At.After(ended) {
			break
		}
	}
	return col.Settle(ctx, s)
}

// withoutTrace takes back an ok if the errors of some nodes were asked for, and not seen.
func (v verdict) withoutTrace(missed []string) verdict {
	if v.code == exitOK && missed != nil {
		v.code, v.text = exitUnknown, "the errors on "+humanize.And(missed)+" could not be traced; "+v.text
	}
	return v
}

func nodesToTrace(s *model.Snapshot) []*model.Node {
	up := model.NodesWhere(s.Members().Nodes, (*model.Node).Up)
	for _, f := range s.Findings {
		if f.Action == dialect.TraceAction && f.Level >= model.LevelWarning {
			return model.NodesWhere(up, func(n *model.Node) bool { return slices.Contains(f.Nodes, n.ID) })
		}
	}
	return up
}
