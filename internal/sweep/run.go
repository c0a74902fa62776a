package sweep

import (
	"context"
	"fmt"
	"sync/atomic"
	"time"

	"github.com/galeratop/galeratop/actions"
	"github.com/galeratop/galeratop/internal/judge"
	"github.com/galeratop/galeratop/internal/process/safe"
	"github.com/galeratop/galeratop/model"
)

const (
	// passInterval is short, since a statement does its harm until it is killed: with a second, most of the harm stays.
	passInterval = 50 * time.Millisecond
	// calmInterval is for a node on which nothing has matched lately, and for idle connections.
	calmInterval  = 500 * time.Millisecond
	tickInterval  = 250 * time.Millisecond
	auditInterval = 10 * time.Second
	killsAudited  = 1000 // in one interval; the rest are only counted
)

// Order says how long and how hard to kill. Its zero value kills all copies once.
type Order struct {
	Lasts time.Duration
	// Throttles lets the oldest copy on each node run, so that some of its clients are still served.
	Throttles bool
	// Rule has ProxySQL hold the statement back for that time, in place of any kill.
	Rule RuleKind
}

// job is the subject of a plan, and the state of its run.
type job struct {
	*Survey
	Order
	limit int64  // 0: the account is not limited
	only  uint64 // the one thread that a watch rule has found; 0 for all
	runs  bool   // false for the job that only observes

	stopped, paused atomic.Bool

	// The survey's mutex guards these.
	status  Status
	began   time.Time
	braked  bool // the kills have paused once, and will not again
	byNode  map[string]nodeState
	sent    []string // since the last line of the audit log
	ruleIn  []string // the ProxySQLs that have its rule
	ruleErr error    // why others do not
	// ruleHelps is true if the rule is in some ProxySQL, or was and has been removed as wanted.
	ruleHelps bool
	// refusalHurt is true once a refusal has given way to its diversion.
	refusalHurt bool
	halted      error
}

// Owns reports whether a plan is run by Execute.
func Owns(p *actions.Plan) bool {
	_, is := p.Subject.(*job)
	return is
}

// Execute runs the plan of a survey. It sweeps all nodes at the same time.
func Execute(ctx context.Context, r *actions.Run, step int) actions.Outcome {
	j, began := r.Plan.Subject.(*job), time.Now()
	audited := began
	j.measureBefore(ctx, r.Runner)
	j.begin()
	var rules *keeper
	if j.Rule != NoRule {
		rules = newKeeper(r.Runner, j.rule(j.Order))
		defer rules.keep(ctx, false) // also after a panic
	}
	j.sweepAll(ctx, r.Runner, func() bool {
		if isStopping(r) || (rules != nil && !rules.tend(ctx, r.Runner.Latest(), j)) {
			return false
		}
		now := actions.Outcome{Stage: actions.Running, Text: j.update(r.Runner.Latest()).text}
		r.Publish(actions.Progress{Step: step, Stage: now.Stage, Text: now.Text})
		if time.Since(audited) >= auditInterval {
			now.Ran, audited = j.takeSent(), time.Now()
			if err := r.Record(step, now, time.Since(began)); err != nil {
				j.halted = fmt.Errorf("the audit log can no longer be written: %w", err)
			}
		}
		return j.halted == nil && !j.isOver(r.Runner.Latest(), r.Runner.Options.VerifyTimeout)
	})
	if rules != nil {
		return rules.end(ctx, r, j)
	}
	return j.outcome(r.Runner.Latest())
}

// sweepAll keeps a sweeper on each node, also on one that joins later, while goOn says so.
func (j *job) sweepAll(ctx context.Context, r *actions.Runner, goOn func() bool) {
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	var all safe.Group
	defer func() {
		j.stopped.Store(true)
		hung := time.AfterFunc(actions.StatementTimeout, safe.Guarded(cancel))
		all.Wait()
		hung.Stop()
	}()
	for started := map[string]bool{}; ctx.Err() == nil && goOn(); time.Sleep(tickInterval) {
		for _, n := range j.scope(r.Latest()) {
			if !started[n.ID] {
				started[n.ID] = true
				all.Go(func() { j.sweep(ctx, r, n.ID) })
			}
		}
	}
}

func (j *job) scope(s *model.Snapshot) []*model.Node {
	if j.only != 0 { // thread IDs are unique only on one node
		return j.busy(s)
	}
	return j.nodes(s)
}

// reachable is also true for a node that is only late or full, as an overloaded one is.
func reachable(n *model.Node) bool {
	const hung = 30 * time.Second
	if n == nil || n.Sample == nil {
		return false
	}
	late := n.Link == model.LinkStale && n.Age < hung
	return n.Up() || late || judge.IsFull(n)
}

func (j *job) begin() {
	j.mutex.Lock()
	defer j.mutex.Unlock()
	j.runs, j.byNode = true, map[string]nodeState{}
	j.began = time.Now()
	if j.Lasts > 0 {
		j.status.Until = time.Now().Add(j.Lasts)
	}
}

func (j *job) isOver(s *model.Snapshot, timeout time.Duration) bool {
	j.mutex.Lock()
	defer j.mutex.Unlock()
	switch all := j.sumNodes(s); {
	case j.Lasts > 0:
		return time.Now().After(j.status.Until)
	case all.pending && all.err == nil:
		return time.Since(j.began) >= patience
	case time.Since(j.began) >= 2*timeout:
		return true
	default:
		measured := !j.before.Known || time.Since(j.began) >= watchedFor
		return all.ending == 0 && all.err == nil && measured
	}
}

func (j *job) outcome(s *model.Snapshot) actions.Outcome {
	status := j.update(s)
	out := actions.Outcome{Stage: actions.Done, Text: status.text, Ran: j.takeSent()}
	if status.Before.Known && status.Now.Known {
		out.Output = []string{"before: " + status.Before.String(), "now: " + status.Now.String()}
	}
	switch all := j.sumNodes(s); {
	case status.Err != nil:
		out.Stage = actions.Wrong
	case j.byRule && status.Killed == 0:
		out.Stage = actions.Stopped
		out.Text = "The statement has ended, no longer matches the rule, or runs inside a stored procedure."
	case j.Lasts == 0 && (all.ending > 0 || all.pending):
		out.Stage = actions.NotYet
	}
	return out
}

func (j *job) takeSent() (sent []string) {
	j.mutex.Lock()
	defer j.mutex.Unlock()
	sent, j.sent = j.sent, nil
	return sent
}
