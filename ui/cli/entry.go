package cli

import (
	"context"

	"github.com/galeratop/galeratop/actions"
	"github.com/galeratop/galeratop/collector"
	"github.com/galeratop/galeratop/collector/inventory"
	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/ui/config"
	"github.com/galeratop/galeratop/ui/serve"
)

// The tests on real servers enter the commands here, below the flags, to bring their own hosts and audit log.

// Target resolves the flags. What that opens lasts until Close.
func (a *App) Target(ctx context.Context, f config.Flags) (*config.Target, error) {
	return a.res.target(ctx, f)
}

// ProcedureTarget is Target for a command that changes a cluster, and also returns the user's audit log.
func (a *App) ProcedureTarget(ctx context.Context, f config.Flags) (*config.Target, *actions.Audit, error) {
	return procedureTarget(ctx, a.res, a.sessions.state(), f)
}

// Recover is galeratop recover.
func (a *App) Recover(
	ctx context.Context, t *config.Target, hosts inventory.Hosts, o RecoverOptions, audit *actions.Audit,
) error {
	return recoverTarget(ctx, a.std, a.sessions, t, hosts, o, audit)
}

// Roll is galeratop rolling.
func (a *App) Roll(
	ctx context.Context, t *config.Target, hosts inventory.Hosts, o RollingOptions, audit *actions.Audit,
) error {
	return rollTarget(ctx, a.std, a.sessions, t, hosts, o, audit)
}

// Alter is galeratop ddl --run.
func (a *App) Alter(ctx context.Context, t *config.Target, o AlterOptions, audit *actions.Audit) error {
	return alterTarget(ctx, a.std, a.sessions, t, o, audit)
}

// Serve is galeratop serve.
func (a *App) Serve(ctx context.Context, f config.Flags, listen string, o serve.Options) error {
	return runServe(ctx, a.std, a.res, a.sessions, f, serveOptions{Options: o, listen: listen})
}

// Runner returns the runner of a procedure, which is fed with snapshots until stop is called.
func (a *App) Runner(
	ctx context.Context, t *config.Target, hosts inventory.Hosts, audit *actions.Audit, settle bool,
) (runner *actions.Runner, stop func(), err error) {
	w, _, stop, err := startWalkthrough(ctx, a.std, a.sessions, t, hosts, audit, settle, 0)
	if err != nil {
		return nil, nil, err
	}
	return w.Runner, stop, nil
}

// CollectorOf returns a collector that reads only logs, managers and certificates on the hosts.
func CollectorOf(t *config.Target) *collector.Collector {
	return New(Setup{}).sessions.session(t, HostsOf(t), readsLogs).Collector
}

// PollMembers asks the members as preflight does. Without a snapshot, why is the reason.
func PollMembers(ctx context.Context, t *config.Target, seeds []string) (s *model.Snapshot, why string) {
	return New(Setup{}).sessions.memberPoller(t)(ctx, seeds)
}

// CheckCode returns the exit code of check for a snapshot.
func CheckCode(s *model.Snapshot) int { return verdictOf(s, &config.Target{}).code }
