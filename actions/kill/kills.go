package kill

import (
	"context"
	"sync/atomic"
	"time"

	"github.com/galeratop/galeratop/actions"
	"github.com/galeratop/galeratop/internal/humanize"
	"github.com/galeratop/galeratop/model"
)

// Order says how long and how hard to kill. Its zero value kills all copies once.
type Order struct {
	Lasts time.Duration
	// Throttles lets the oldest copy on each node run, so that some of its clients are still served.
	Throttles bool
}

// Kills is the job that kills what a survey covers.
type Kills struct {
	Job
	throttles bool
	// mayComeBack is true for a single kill, after which nothing keeps the load away.
	mayComeBack bool
	cameBack    atomic.Bool
}

func (v *Survey) kills(order Order) *Kills {
	k := &Kills{Job: Job{Survey: v, Lasts: order.Lasts, BrakesBelow: v.UsualBrake()}, throttles: order.Throttles}
	k.mayComeBack = order.Lasts == 0
	k.crew.newPolicy = func() policy {
		if order.Lasts == 0 {
			return &once{Survey: v}
		}
		return repeated{v, order.Throttles}
	}
	return k
}

// KillsAbove returns the job that closes the connections of the account above a limit on each node.
func (v *Survey) KillsAbove(limit int) *Kills {
	k := &Kills{Job: Job{Survey: v}}
	k.crew.withIdle = true
	k.crew.newPolicy = func() policy { return surplus{repeated{Survey: v}, limit} }
	return k
}

// Tally is how the kills of a plan go.
type Tally struct {
	Order
	Killed, Spared int
	// CameBack is true if the load is there again after a single kill.
	CameBack bool
}

// TallyOf is false unless the plan only kills.
func TallyOf(p *actions.Plan) (Tally, bool) {
	if p == nil {
		return Tally{}, false
	}
	k, is := p.Subject.(*Kills)
	if !is {
		return Tally{}, false
	}
	k.mutex.Lock()
	defer k.mutex.Unlock()
	return Tally{Order{k.Lasts, k.throttles}, k.crew.killed, k.crew.spared, k.cameBack.Load()}, true
}

func executeKills(ctx context.Context, r *actions.Run, step int) actions.Outcome {
	return r.Plan.Subject.(*Kills).Execute(ctx, r, step)
}

// Execute sweeps all nodes at the same time.
func (k *Kills) Execute(ctx context.Context, r *actions.Run, step int) actions.Outcome {
	timeout := r.Runner.Options.VerifyTimeout
	k.Run(ctx, r, step, func() Report {
		report, all := k.report(r.Runner.Latest())
		report.Over = k.Lasts == 0 && k.isOver(all, timeout)
		return report
	})
	report, all := k.report(r.Runner.Latest())
	out := k.Outcome(r.Runner.Latest(), report)
	unfinished := all.ending > 0 || all.pending
	if unfinished && k.Lasts == 0 && out.Stage == actions.Done {
		out.Stage = actions.NotYet
	}
	return out
}

func (k *Kills) report(s *model.Snapshot) (Report, nodeState) {
	copies, copiesBefore := k.Copies(s)
	k.mutex.Lock()
	defer k.mutex.Unlock()
	all, killed, now := k.crew.sumNodes(s), k.crew.killed, k.status.Now
	report := Report{Count: humanize.Int(int64(killed)) + " killed", Err: all.err}
	report.Text = humanize.Number(killed, "statement was", "statements were") + " killed."
	isBack, back := copies > max(copiesBefore/4, 1), " The statement has come back."
	if k.Idle || k.Holders {
		report.Text = humanize.Number(killed, "connection was", "connections were") + " killed."
	}
	if k.Idle {
		isBack, back = now.Refused > 0 || HasQueue(s), " Clients are still kept out."
	}
	if k.crew.spared > 0 {
		report.Text += " " + humanize.Number(k.crew.spared, "was", "were") + " spared."
	}
	if all.ending > 0 {
		report.Text += " " + humanize.Number(all.ending, "is", "are") + " still ending."
	}
	k.cameBack.Store(isBack && now.Known && k.mayComeBack)
	if k.cameBack.Load() {
		report.Text += back
	}
	return report, all
}

// isOver is for a single kill.
func (k *Kills) isOver(all nodeState, timeout time.Duration) bool {
	k.mutex.Lock()
	defer k.mutex.Unlock()
	switch {
	case all.pending && all.err == nil:
		return k.Age() >= Patience
	case k.Age() >= 2*timeout:
		return true
	}
	measured := !k.before.Known || k.Age() >= WatchedFor
	return all.ending == 0 && all.err == nil && measured
}
