package actions

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"sync"
	"time"

	"github.com/galeratop/galeratop/collector/db/pool"
	"github.com/galeratop/galeratop/internal/humanize"
	"github.com/galeratop/galeratop/internal/safe"
	"github.com/galeratop/galeratop/internal/statefile"
	"github.com/galeratop/galeratop/model"
)

// Result is how a run ended.
type Result struct {
	Code  string     // identifies why the run was refused or stopped
	Stage Stage      // the worst stage of any step
	Text  string     // what was and was not done
	Steps []Progress // the last update of each step
	Note  string     // the run's, which Text has too
	Left  LeftList   // the run's
}

// Run is a plan being executed.
type Run struct {
	Runner   *Runner
	Plan     *Plan
	action   *Action
	links    links
	audit    *auditRun
	began    time.Time
	restTick uint64 // tick of the snapshot that rest was built from
	rest     *Plan  // the remaining steps, replanned
	Arrival  Arrival
	Note     string   // ends the result's text: the state that the steps have left, however far they got
	Left     LeftList // what of that a person still has to see to

	out      chan Progress
	cancel   chan struct{}
	once     sync.Once
	finished chan struct{}
	stopCode string // becomes Result.Code

	mutex        sync.Mutex
	steps        []Progress
	result       Result
	pending      []Progress // undelivered updates, at most one per step
	pendingIndex map[int]int
	wake         chan struct{}
}

func newRun(ctx context.Context, r *Runner, p *Plan) *Run {
	run := &Run{
		Runner: r, Plan: p, action: actionOf(p.Action), began: r.Options.Clock(),
		out: make(chan Progress, len(p.Steps)+1), cancel: make(chan struct{}), finished: make(chan struct{}),
		steps: make([]Progress, len(p.Steps)), pendingIndex: make(map[int]int), wake: make(chan struct{}, 1),
	}
	run.links.driver, run.links.byNode = r.Options.Driver, make(map[string]*Link)
	for i := range run.steps {
		run.steps[i].Step = i
	}
	if ctx.Err() != nil {
		run.Cancel() // at once: AfterFunc would let a first statement slip through
	}
	context.AfterFunc(ctx, run.Cancel)
	return run
}

// Progress returns a channel of updates that is closed when the run ends. A slow reader gets only the newest for each
// step.
func (r *Run) Progress() <-chan Progress { return r.out }

// Cancel stops the run after the statement in flight.
func (r *Run) Cancel() { r.once.Do(func() { close(r.cancel) }) }

// Result waits for the end of the run.
func (r *Run) Result() Result {
	<-r.finished
	r.mutex.Lock()
	defer r.mutex.Unlock()
	return r.result
}

// Stopping returns a channel that is closed when the run is cancelled.
func (r *Run) Stopping() <-chan struct{} { return r.cancel }

func (r *Run) cancelled() bool {
	select {
	case <-r.cancel:
		return true
	default:
		return false
	}
}

// Publish sends an update for a step, or for the whole run if Step is -1.
func (r *Run) Publish(p Progress) {
	r.mutex.Lock()
	if p.Step >= 0 {
		if r.steps[p.Step] == p {
			r.mutex.Unlock()
			return
		}
		r.steps[p.Step] = p
	}
	if i, ok := r.pendingIndex[p.Step]; ok {
		r.pending[i] = p
	} else {
		r.pendingIndex[p.Step] = len(r.pending)
		r.pending = append(r.pending, p)
	}
	r.mutex.Unlock()
	select {
	case r.wake <- struct{}{}:
	default:
	}
}

// deliver forwards updates and closes the channel at the end. It needs no reader: the run never blocks on it, and the
// final update of each step fits in the buffer.
func (r *Run) deliver() {
	defer close(r.out)
	for {
		select {
		case <-r.wake:
		case <-r.finished:
			r.deliverLast(nil)
			return
		}
		batch := r.take()
		for i, p := range batch {
			select {
			case r.out <- p:
			case <-r.finished:
				r.deliverLast(batch[i:])
				return
			}
		}
	}
}

// take removes and returns the pending updates.
func (r *Run) take() []Progress {
	r.mutex.Lock()
	defer r.mutex.Unlock()
	batch := r.pending
	r.pending, r.pendingIndex = nil, make(map[int]int)
	return batch
}

// deliverLast replaces the channel's contents with the newest update of each step.
func (r *Run) deliverLast(rest []Progress) {
	var all []Progress
	for unread := true; unread; {
		select {
		case p := <-r.out:
			all = append(all, p)
		default:
			unread = false
		}
	}
	all = append(append(all, rest...), r.take()...)
	last := make(map[int]int, len(all))
	for i, p := range all {
		last[p.Step] = i
	}
	for i, p := range all {
		if last[p.Step] == i {
			r.out <- p
		}
	}
}

func (r *Run) stage(step int) Stage {
	r.mutex.Lock()
	defer r.mutex.Unlock()
	return r.steps[step].Stage
}

// run checks, executes, verifies and logs the plan.
func (r *Run) run(ctx context.Context) {
	defer close(r.finished)
	defer r.links.close()
	var stopped string
	if err := safe.Try("the action", func() { stopped = r.perform(ctx) }); err != nil {
		stopped = r.stopAs("internal-error", err.Error())
		r.fail(stopped)
	}
	if ctx.Err() == nil {
		r.Runner.forget(r) // whoever started it is still there to show its result
	}
	r.end(stopped)
}

// perform returns why the run stopped early, or "".
func (r *Run) perform(ctx context.Context) (stopped string) {
	if reason := r.admit(); reason != "" {
		r.halt(0, reason)
		return reason
	}
	r.Publish(Progress{Step: -1, Stage: Running, Text: "running"})
	ctx = context.WithoutCancel(ctx) // never abandon a statement in flight
	ctx = pool.Urgent(ctx, true)
	var sharing safe.Group
	var unshared error
	sharing.Go(func() { unshared = r.Runner.shareDecision(ctx) }) // beside the steps: clients may be waiting
	stopped = r.runSteps(ctx)
	sharing.Wait()
	if unshared != nil {
		r.Note = humanize.Join(r.Note, unshared.Error())
	}
	return stopped
}

func (r *Run) runSteps(ctx context.Context) (stopped string) {
	if r.action.Release != nil {
		defer r.action.Release(r)
	}
	for i := range r.Plan.Steps {
		if stopped = r.step(ctx, i); stopped != "" {
			r.halt(i, stopped)
			break
		}
	}
	if steps := r.verifying(); len(steps) > 0 {
		r.action.Verify(ctx, r, steps)
		r.settleUnverified()
	}
	return stopped
}

// fail ends the steps after a panic. Those that have begun, or else the next, have failed.
func (r *Run) fail(why string) {
	failed := false
	for i := range r.Plan.Steps {
		switch stage := r.stage(i); {
		case stage == Running, stage == Verifying, stage == Waiting && !failed:
			failed = true
			r.Publish(Progress{Step: i, Stage: Wrong, Text: why})
		}
	}
	r.halt(0, "An earlier step failed.")
}

// admit checks that the run may start and logs its intent. It returns the reason for a refusal, or "".
func (r *Run) admit() string {
	o := &r.Runner.Options
	switch {
	case o.Session.ReadOnly:
		return r.stopAs(CodeReadOnly, ReadOnly)
	case r.action == nil:
		return r.stopAs(CodeUnknownAction, "unknown action "+r.Plan.Action)
	case o.Audit == nil:
		return r.stopAs("no-audit", "there is no audit log, and nothing is changed without one")
	case r.Plan.Refusal() != "":
		return r.stopAs(r.Plan.RefusalCode(), r.Plan.Refusal())
	case len(r.Plan.Steps) == 0:
		return r.stopAs(CodeNothingToDo, "there is nothing to do")
	}
	if reason := r.replan(0); reason != "" {
		return reason
	}
	for i := range r.Plan.Steps {
		if reason := r.dropReason(i); reason != "" && (!r.action.Independent || len(r.Plan.Steps) == 1) {
			return reason
		}
	}
	audit, err := o.Audit.begin(r)
	if err != nil {
		return r.stopAs("no-audit", fmt.Sprintf("the audit log cannot be written, so nothing is done: %v", err))
	}
	r.mutex.Lock()
	r.audit = audit
	r.mutex.Unlock()
	if r.action.Exclusive {
		return r.stopAs(CodeBusy, o.Audit.busy(r.Plan.Cluster, audit.id))
	}
	return ""
}

// stopAs returns reason and, unless it is empty, records its code for the result.
func (r *Run) stopAs(code, reason string) string {
	if reason != "" {
		r.stopCode = code
	}
	return reason
}

// ReadOnly is the refusal for every plan of a read-only console.
const ReadOnly = "this console is read-only: it changes nothing"

// replan rebuilds the remaining steps, once per snapshot. It returns the reason for a refusal, or "".
func (r *Run) replan(from int) string {
	s := r.Runner.Latest()
	if reason := r.Runner.Stale(s); reason != "" {
		return r.stopAs(CodeStale, reason)
	}
	if r.rest == nil || r.restTick != s.Tick {
		r.restTick, r.rest = s.Tick, r.action.Replan(s, r.Runner.Options.Session, r.Plan, from)
		r.rest.Tick = s.Tick
	}
	if reason := r.rest.Refusal(); reason != "" && (!r.action.Independent || len(r.Plan.Steps) == 1) {
		return r.stopAs(r.rest.RefusalCode(), reason)
	}
	return ""
}

// dropReason returns why a step is no longer part of the plan, or "".
func (r *Run) dropReason(step int) string {
	want := &r.Plan.Steps[step]
	for i := range r.rest.Steps {
		if s := &r.rest.Steps[i]; s.Target == want.Target && s.Node == want.Node {
			return ""
		}
	}
	for i := range r.rest.Excluded {
		if e := &r.rest.Excluded[i]; want.Target >= 0 && e.Target == want.Target {
			return e.Reason
		}
	}
	if want.Target < 0 {
		return "" // an unneeded preparatory step is harmless
	}
	return cmp.Or(r.rest.Refusal(), "the cluster has changed: this is no longer part of the plan")
}

// step runs one step and returns why the run must stop, or "".
func (r *Run) step(ctx context.Context, i int) string {
	if r.cancelled() {
		return r.stopAs("cancelled", "The action was cancelled.")
	}
	// Independent steps check their targets on the server, which is newer than any snapshot.
	if !r.action.Independent {
		if reason := r.replan(i); reason != "" {
			return reason
		}
	}
	if reason := r.dropReason(i); reason != "" {
		if !r.action.Independent {
			return reason
		}
		_ = r.Record(i, Outcome{Stage: Stopped, Text: humanize.Sentence(reason)}, 0)
		return ""
	}
	if i == 0 { // a later step may follow the node's own start
		if refusal := r.Recheck(ctx); refusal != nil {
			return r.stopAs(refusal.Code, refusal.Text)
		}
	}
	r.Publish(Progress{Step: i, Stage: Running})
	begin := time.Now()
	o := r.action.Execute(ctx, r, i)
	r.stopCode = o.Code
	if err := r.Record(i, o, time.Since(begin)); err != nil {
		return r.stopAs("no-audit", fmt.Sprintf("the audit log can no longer be written: %v", err))
	}
	if o.Stage == Verifying && !r.action.Independent {
		r.action.Verify(ctx, r, []int{i})
		r.settleUnverified()
	}
	if r.action.Independent {
		return ""
	}
	return r.haltReason(i)
}

// haltReason returns why no further step may follow this one, or "".
func (r *Run) haltReason(step int) string {
	r.mutex.Lock()
	defer r.mutex.Unlock()
	switch s := &r.steps[step]; s.Stage {
	case Stopped:
		return s.Text
	case NotYet, Wrong:
		if step < len(r.steps)-1 {
			return r.stopAs("step-failed", humanize.Join("An earlier step did not succeed.", s.Text))
		}
	}
	return ""
}

// Record logs and publishes a step's outcome.
func (r *Run) Record(step int, o Outcome, took time.Duration) error {
	err := r.audit.step(step, o, took)
	r.Publish(Progress{Step: step, Stage: o.Stage, Text: o.Text})
	return err
}

// Settle ends a step that was being verified.
func (r *Run) Settle(step int, stage Stage, text string) {
	_ = r.audit.verified(step, stage, text, r.Runner.Options.Clock().Sub(r.began))
	r.Publish(Progress{Step: step, Stage: stage, Text: text})
}

// Alarm publishes urgent news of a step, which stays at its stage.
func (r *Run) Alarm(step int, text string) {
	if stage := r.stage(step); stage == Running || stage == Verifying {
		r.Publish(Progress{Step: step, Stage: stage, Text: text, Alarm: true})
	}
}

// SettleAs ends the wait for a step's effect before that was seen, and gives the result a code.
func (r *Run) SettleAs(step int, code, text string) { r.Settle(step, NotYet, r.stopAs(code, text)) }

// verifying returns the steps whose effect has not been seen yet.
func (r *Run) verifying() []int {
	r.mutex.Lock()
	defer r.mutex.Unlock()
	var out []int
	for i := range r.steps {
		if r.steps[i].Stage == Verifying {
			out = append(out, i)
		}
	}
	return out
}

// settleUnverified marks the steps that Verify left open as NotYet.
func (r *Run) settleUnverified() {
	for _, i := range r.verifying() {
		r.mutex.Lock()
		text := r.steps[i].Text
		r.mutex.Unlock()
		text = cmp.Or(text, "No effect was seen in time.")
		if r.cancelled() {
			text = humanize.Join(text, "The command had been sent, and is no longer watched since you cancelled.")
		}
		r.Settle(i, NotYet, text)
	}
}

// halt marks the remaining unstarted steps as Stopped.
func (r *Run) halt(from int, reason string) {
	for i := from; i < len(r.Plan.Steps); i++ {
		if s := r.stage(i); s == Waiting {
			r.Publish(Progress{Step: i, Stage: Stopped, Text: humanize.Sentence(reason)})
		}
	}
}

// end computes, logs and publishes the result.
func (r *Run) end(stopped string) {
	r.mutex.Lock()
	steps := slices.Clone(r.steps)
	r.mutex.Unlock()
	result := Result{Code: r.stopCode, Stage: Done, Steps: steps, Note: r.Note, Left: r.Left}
	for i, s := range steps {
		if r.Plan.Steps[i].Target >= 0 || s.Stage == Wrong {
			result.Stage = max(result.Stage, s.Stage)
		}
	}
	if stopped != "" {
		result.Stage = max(result.Stage, Stopped)
	}
	result.Text = summary(r.Plan, steps, stopped, r.Note)
	if r.audit != nil {
		r.Runner.noteDivergence(r.Plan, &result)
		if err := r.audit.end(result, r.Runner.Options.Clock().Sub(r.began)); err != nil {
			why := model.Printable(err.Error(), 200)
			result.Text = humanize.Join(result.Text, "The audit log could not be completed: "+why)
		} else if where, diverted := statefile.Diverted(); diverted {
			result.Text = humanize.Join(result.Text, where)
		}
	}
	r.mutex.Lock()
	r.result = result
	r.mutex.Unlock()
	r.Publish(Progress{Step: -1, Stage: result.Stage, Text: result.Text})
}
