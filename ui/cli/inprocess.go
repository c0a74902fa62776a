package cli

import (
	"context"
	"errors"

	"github.com/galeratop/galeratop/actions"
	"github.com/galeratop/galeratop/collector"
	"github.com/galeratop/galeratop/collector/inventory"
	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/ui/cli/inprocess"
	"github.com/galeratop/galeratop/ui/config"
	"github.com/galeratop/galeratop/ui/serve"
)

func init() {
	inprocess.New = inProcess
	inprocess.HostsOf = hostsOf
	inprocess.CollectorOf = func(t *config.Target, h inventory.Hosts) *collector.Collector {
		return new(app).session(t, h, readsLogs).Collector
	}
	inprocess.Start = start
	inprocess.MemberPoller = func(t *config.Target) func(context.Context, []string) (*model.Snapshot, string) {
		return new(app).memberPoller(t)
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
	a := &app{streams: streams{s.In, s.Out, s.Err}, dial: s.Dial, environment: s.Env}
	p := &inprocess.App{
		Run: a.run, Close: a.close, Target: a.target,
		ProcedureTarget: a.procedureTarget, Walkthrough: a.startWalkthrough,
	}
	p.Recover = func(
		ctx context.Context, t *config.Target, h inventory.Hosts, o inprocess.Recover, audit *actions.Audit,
	) error {
		return a.recoverTarget(ctx, t, h, recoverOptions{dry: o.Dry, json: o.JSON}, audit)
	}
	p.Roll = func(
		ctx context.Context, t *config.Target, h inventory.Hosts, o inprocess.Rolling, audit *actions.Audit,
	) error {
		return a.rollTarget(ctx, t, h, rollingOptions{drain: o.Drain, settle: o.Settle}, audit)
	}
	p.Alter = func(ctx context.Context, t *config.Target, o inprocess.Alter, audit *actions.Audit) error {
		options := runOptions{statement: o.Statement, undo: o.Undo, drain: o.Drain}
		options.judging.MaxStall = o.MaxStall
		return a.alterTarget(ctx, t, options, audit)
	}
	p.Serve = func(ctx context.Context, f config.Flags, listen string, o serve.Options) error {
		return a.runServe(ctx, f, serveOptions{Options: o, listen: listen})
	}
	return p
}
