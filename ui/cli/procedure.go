package cli

import (
	"cmp"
	"context"
	"errors"
	"slices"
	"time"

	"github.com/galeratop/galeratop/actions"
	"github.com/galeratop/galeratop/collector/balancer"
	"github.com/galeratop/galeratop/collector/inventory"
	"github.com/galeratop/galeratop/internal/safe"
	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/ui/cli/walkthrough"
	"github.com/galeratop/galeratop/ui/config"
)

// auditOf returns the audit log for actions on a target.
func (d stateDir) auditOf(t *config.Target) (*actions.Audit, error) {
	path, err := d.auditPath()
	if err != nil {
		return nil, err
	}
	return &actions.Audit{Path: path, ReadOnly: t.ReadOnly}, nil
}

// procedureRefresh is the poll interval of recover, rolling and equal, whatever is configured.
const procedureRefresh = time.Second

// procedureTarget resolves the flags of a command that changes a cluster step by step.
func procedureTarget(
	ctx context.Context, res *resolver, state stateDir, f config.Flags,
) (*config.Target, *actions.Audit, error) {
	t, err := res.target(ctx, f)
	if err != nil {
		return nil, nil, err
	}
	t.Refresh = procedureRefresh
	audit, err := state.auditOf(t)
	return t, audit, err
}

// withLinks has a walkthrough read the hosts every second. Their sockets show whether a node relays for others.
const withLinks = model.SubjectUsage

// startWalkthrough returns a walkthrough without a guide, fed with snapshots until stop is called. With settle, it
// first waits for the findings to be confirmed. more is read besides what every action needs. lasting is for Run.
func startWalkthrough(
	ctx context.Context, std *streams, sessions sessionBuilder, t *config.Target, hosts inventory.Hosts,
	audit *actions.Audit, settle bool, more model.Subject,
) (w *walkthrough.Walkthrough, lasting context.Context, stop func(), err error) {
	reads := readsWork
	if more&withLinks != 0 {
		reads = readsResources
	}
	s := sessions.session(t, hosts, reads)
	s.Demand(model.SubjectMembers | model.SubjectVariables | model.SubjectGrants | more)
	lasting, end := std.pastInterrupt(ctx)
	started := context.AfterFunc(ctx, end) // until then there is nothing to undo
	defer started()
	if err := s.start(ctx, true); err != nil {
		end()
		return nil, nil, nil, err
	}
	err = requireGalera(s.first)
	if err == nil && settle {
		s.first = s.Settle(ctx, s.first)
		err = ctx.Err()
	}
	isSilent := func(n *model.Node) bool { return !n.Up() }
	if err == nil && !settle && slices.ContainsFunc(s.first.Nodes, isSilent) { // the hosts may show that it is retired
		s.first = s.Discover(ctx, s.first)
		err = ctx.Err()
	}
	if err != nil {
		s.stop()
		end()
		return nil, nil, nil, err
	}
	runner := s.runner(audit)
	w = walkthrough.New(std.in, std.out, runner)
	if t.Privacy {
		w.HideClients()
	}
	safe.Go(func() { w.Follow(s.Snapshots()) })
	return w, lasting, func() {
		_ = closeRunner(ctx, std, runner) // the walkthrough has said what is left
		closeBalancers(runner.Options.Balancers)
		s.stop()
		end()
	}, nil
}

func closeBalancers(all []balancer.Client) {
	for _, c := range all {
		c.Close()
	}
}

// withRefusedCode maps walkthrough.ErrRefused to its exit code.
func withRefusedCode(err error) error {
	if errors.Is(err, walkthrough.ErrRefused) {
		return &exitError{exitRefused, errSilent}
	}
	return err
}

// clusterName returns the cluster's name in the audit log and state files. The console and all commands must agree on
// it.
func clusterName(t *config.Target, first *model.Snapshot) string {
	return cmp.Or(t.Cluster, first.Cluster, t.Seeds[0])
}
