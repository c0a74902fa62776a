package cli

import (
	"context"
	"errors"

	"github.com/galeratop/galeratop/actions"
	"github.com/galeratop/galeratop/collector"
	"github.com/galeratop/galeratop/collector/inventory"
	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/ui/cli/inprocess"
	"github.com/galeratop/galeratop/ui/cli/walkthrough"
	"github.com/galeratop/galeratop/ui/config"
	"github.com/galeratop/galeratop/ui/serve"
)

func init() {
	inprocess.New = inProcess
	inprocess.HostsOf = hostsOf
	inprocess.CollectorOf = func(t *config.Target, h inventory.Hosts) *collector.Collector {
		return New(Setup{}).sessions.session(t, h, readsLogs).Collector
	}
	inprocess.Start = start
	inprocess.MemberPoller = func(t *config.Target) func(context.Context, []string) (*model.Snapshot, string) {
		return New(Setup{}).sessions.memberPoller(t)
	}
	inprocess.PerfData = perfData
	inprocess.CheckCode = func(s *model.Snapshot) int { return verdictOf(s, &config.Target{}).code }
	inprocess.ExitCode = func(err error) (int, bool) {
		if e, ok := errors.AsType[*exitError](err); ok {
			return e.code, true
		}
		return 0, false
	}
}

func inProcess(s inprocess.Setup) *inprocess.App {
	a := New(Setup{In: s.In, Out: s.Out, Err: s.Err, Dial: s.Dial, Env: s.Env})
	p := &inprocess.App{Run: a.Run, Close: a.Close, Target: a.res.target}
	p.ProcedureTarget = func(ctx context.Context, f config.Flags) (*config.Target, *actions.Audit, error) {
		return procedureTarget(ctx, a.res, a.sessions.state(), f)
	}
	p.Walkthrough = func(
		ctx context.Context, t *config.Target, h inventory.Hosts, audit *actions.Audit, settle bool, more model.Subject,
	) (*walkthrough.Walkthrough, func(), error) {
		return startWalkthrough(ctx, a.std, a.sessions, t, h, audit, settle, more)
	}
	p.Recover = func(
		ctx context.Context, t *config.Target, h inventory.Hosts, o inprocess.Recover, audit *actions.Audit,
	) error {
		return recoverTarget(ctx, a.std, a.sessions, t, h, recoverOptions{dry: o.Dry, json: o.JSON}, audit)
	}
	p.Roll = func(
		ctx context.Context, t *config.Target, h inventory.Hosts, o inprocess.Rolling, audit *actions.Audit,
	) error {
		return rollTarget(ctx, a.std, a.sessions, t, h, rollingOptions{drain: o.Drain, settle: o.Settle}, audit)
	}
	p.Alter = func(ctx context.Context, t *config.Target, o inprocess.Alter, audit *actions.Audit) error {
		options := runOptions{statement: o.Statement, undo: o.Undo, drain: o.Drain}
		options.judging.MaxStall = o.MaxStall
		return alterTarget(ctx, a.std, a.sessions, t, options, audit)
	}
	p.Serve = func(ctx context.Context, f config.Flags, listen string, o serve.Options) error {
		return runServe(ctx, a.std, a.res, a.sessions, f, serveOptions{Options: o, listen: listen})
	}
	return p
}
