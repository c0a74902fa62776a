package sweep

import (
	"context"
	"fmt"
	"sync"
	"sync/atomic"
	"time"

	"github.com/galeratop/galeratop/actions"
	"github.com/galeratop/galeratop/internal/process/safe"
	"github.com/galeratop/galeratop/internal/server/pool"
	"github.com/galeratop/galeratop/model"
)

const (
	// passInterval is short, since a statement does its harm until it is killed: with a second, most of the harm stays.
	passInterval  = 50 * time.Millisecond
	closeInterval = 500 * time.Millisecond
	// judgedOver is how long the threads are counted before it is said whether the kills have helped.
	judgedOver    = 3 * time.Second
	auditInterval = 10 * time.Second
	killsAudited  = 1000 // in one interval; the rest are only counted
)

// job is the subject of a plan, and the state of its run.
type job struct {
	*Survey
	lasts time.Duration // 0: once
	limit int64         // 0: the account is not limited

	stopped atomic.Bool

	mutex  sync.Mutex
	status Status
	byNode map[string]*history
	sent   []string // since the last line of the audit log
	halted error
}

// closes reports whether connections are killed, and not only statements.
func (j *job) closes() bool { return j.Idle || j.limit > 0 }

// hits reports whether a thread is to be killed. A limit does not touch open connections, so it also takes those that
// would send the statement next.
func (j *job) hits(r *reading, t *thread) bool {
	if j.limit > 0 && t.User == j.User && t.Idle() {
		return r.spares(t, 0) == none
	}
	return j.covers(t) && r.spares(t, leastIdle) == none
}

// execute sweeps all nodes at the same time.
func execute(ctx context.Context, r *actions.Run, step int) actions.Outcome {
	j, began := r.Plan.Subject.(*job), time.Now()
	nodes := j.nodes(r.Runner.Latest())
	j.begin(nodes, began)
	var all safe.Group
	defer all.Wait()
	defer j.stopped.Store(true)
	var running atomic.Int32
	for _, n := range nodes {
		running.Add(1)
		all.Go(func() {
			defer running.Add(-1)
			j.sweep(ctx, r, n)
		})
	}
	stopping, audited := r.Stopping(), began
	for running.Load() > 0 {
		select {
		case <-stopping:
			j.stopped.Store(true)
			stopping = nil
		case <-time.After(closeInterval):
		}
		now := actions.Outcome{Stage: actions.Running, Text: j.judge(r.Runner.Latest()).text}
		r.Publish(actions.Progress{Step: step, Stage: now.Stage, Text: now.Text})
		if time.Since(audited) >= auditInterval {
			now.Ran, audited = j.takeSent(), time.Now()
			if err := r.Record(step, now, time.Since(began)); err != nil {
				j.halt(fmt.Errorf("the audit log can no longer be written: %w", err))
			}
		}
	}
	return j.outcome(r.Runner.Latest())
}

func (j *job) outcome(s *model.Snapshot) actions.Outcome {
	status := j.judge(s)
	out := actions.Outcome{Stage: actions.Done, Text: status.text, Ran: j.takeSent()}
	switch status.Effect {
	case AsksAgain:
		out.Stage, out.Code = actions.Stopped, CodePriceGrown
	case Failed:
		out.Stage = actions.Wrong
	case Ending:
		out.Stage = actions.NotYet
	}
	return out
}

// sweep makes passes over one node until the job is done.
func (j *job) sweep(ctx context.Context, r *actions.Run, n *model.Node) {
	w, began := &sweeper{job: j, node: n}, time.Now()
	lastKill, first := began, true
	for !j.stopped.Load() {
		if now := r.Runner.Latest().Node(n.ID); now != nil && now.Sample != nil {
			w.node = now
		}
		// A run of minutes must leave the reserved connection to others in between.
		p, err := w.pass(pool.Urgent(ctx, first || j.lasts == 0), r)
		j.note(n.ID, p, err)
		if len(p.sent) > 0 || first {
			lastKill, first = time.Now(), false
		}
		quiet := err == nil && p.ending == 0 && time.Since(lastKill) >= judgedOver
		if j.isOver(time.Since(began), quiet, r.Runner.Options.VerifyTimeout) {
			return
		}
		select {
		case <-time.After(w.pause(err)):
		case <-r.Stopping():
			return
		}
	}
}

func (w *sweeper) pause(failed error) time.Duration {
	least := passInterval
	switch {
	case !w.kills():
		least = judgedOver
	case failed != nil, w.job.closes():
		least = closeInterval
	}
	return max(least, w.budget.Wait(time.Now()))
}

func (j *job) isOver(elapsed time.Duration, quiet bool, timeout time.Duration) bool {
	if j.lasts > 0 {
		return elapsed >= j.lasts
	}
	return quiet || elapsed >= 2*timeout
}

func (j *job) halt(why error) {
	j.stopped.Store(true)
	j.mutex.Lock()
	defer j.mutex.Unlock()
	j.halted = why
}

func (j *job) takeSent() (sent []string) {
	j.mutex.Lock()
	defer j.mutex.Unlock()
	sent, j.sent = j.sent, nil
	return sent
}
