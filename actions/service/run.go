package service

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/galeratop/galeratop/actions"
	"github.com/galeratop/galeratop/collector/host"
	"github.com/galeratop/galeratop/collector/host/operations"
	"github.com/galeratop/galeratop/collector/host/transport"
	"github.com/galeratop/galeratop/collector/inventory"
	"github.com/galeratop/galeratop/internal/humanize"
	"github.com/galeratop/galeratop/internal/safe"
	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/model/access"
	"github.com/galeratop/galeratop/model/secret"
	"github.com/galeratop/galeratop/model/sqltext"
)

// hostWork is a running task.
type hostWork struct {
	*hostCase
	run   *actions.Run
	step  int
	host  string
	facts host.Facts
	ran   []string // the command lines started
	// started is set once the task has started the server, which is then meant to join.
	started bool
	result  string // of a task that verifies itself
}

// report shows a line of output and keeps it.
func (w *hostWork) report(line string) {
	line = sqltext.HideSecrets(secret.Line(line))
	w.subject.keepOutput(line)
	w.run.Publish(actions.Progress{Step: w.step, Stage: actions.Running, Text: line})
}

// note reports something that has to be in the result too.
func (w *hostWork) note(text string) {
	w.report(text)
	w.run.Note = strings.TrimSpace(humanize.Sentence(w.run.Note) + " " + text)
}

// leave is note for something that still matters at the end of a recovery.
func (w *hostWork) leave(item actions.LeftItem) {
	w.note(item.Text)
	w.run.Left = w.run.Left.With(item)
}

// Limits on the task output kept for the audit log.
const (
	outputLines = 40
	outputChars = 300
)

func (h *hostSubject) keepOutput(line string) {
	h.mutex.Lock()
	defer h.mutex.Unlock()
	h.output = append(h.output, model.Printable(line, outputChars))
	if len(h.output) > outputLines {
		h.output = h.output[1:]
	}
}

// reinspect rereads the hosts and combines them with the newest snapshot.
func reinspect(ctx context.Context, r *actions.Run, subject *hostSubject, step int) (*hostCase, error) {
	ctx, cancel := context.WithTimeout(ctx, actions.InspectTimeout)
	defer cancel()
	s := r.Runner.Latest()
	n := s.Node(subject.order.Node)
	if n == nil {
		return nil, actions.ErrNodeGone
	}
	nodes := []*model.Node{n}
	if subject.row.allHosts {
		nodes = s.Nodes
	}
	var reading safe.Group
	for _, one := range nodes {
		before, isDue := subject.toReread(one, step, r.Runner.Options.Clock())
		if isDue {
			reading.Go(func() { subject.addReadings(r.Runner.Hosts().Poll(ctx, one, before, r.Runner.Options.Clock)) })
		}
	}
	reading.Wait()
	c := newHostCase(r.Runner.Latest(), subject, r.Plan.Declared)
	if c.node == nil {
		return nil, actions.ErrNodeGone
	}
	c.hosts = &r.Runner.Options.Hosts
	return c, nil
}

// toReread says whether a host is read before a task, and which reading may lend that what has not changed.
func (h *hostSubject) toReread(n *model.Node, step int, now time.Time) (before *inventory.Reading, isDue bool) {
	const moment = time.Second
	before, isOwn := h.Reading(n.ID), n.ID == h.order.Node
	endsLoop := h.row.endsServer() && h.loops() && !n.Up()
	touchesData := h.row.copies || h.row.replaces || h.announcedSST
	switch {
	case isOwn && endsLoop: // a command inside it may hang, and proves nothing
		return nil, false
	case isOwn && touchesData:
		return nil, true
	case isOwn && h.row.tasks[step].starts: // Puppet may just have changed what that start does
		return before.ForNewStart(), true
	case h.row.id == RecoverPosition || h.row.does.Elects(): // the locks show that nobody else has begun since
		return before, before == nil || now.Sub(before.At) > moment
	}
	return nil, true
}

func (h *hostSubject) loops() bool { return h.initial != nil && h.initial.State.Server.Value.Loops }

func pollHost(ctx context.Context, r *actions.Run, subject *hostSubject) {
	ctx, cancel := context.WithTimeout(ctx, actions.InspectTimeout)
	defer cancel()
	if n := r.Runner.Latest().Node(subject.order.Node); n != nil {
		subject.addReadings(r.Runner.Options.Hosts.Poll(ctx, n, subject.Reading(n.ID), r.Runner.Options.Clock))
	}
}

const notRun = "The step was not run."

// execute runs one task, after rereading the hosts and rechecking the plan.
func execute(ctx context.Context, r *actions.Run, step int) actions.Outcome {
	subject := r.Plan.Subject.(*hostSubject)
	ctx, stop := watching(ctx, r, subject, step)
	defer stop()
	ctx = access.SharingAnswers(ctx)
	w, refused := prepareStep(ctx, r, subject, step)
	if w == nil {
		if lost := lossOf(ctx); lost != nil {
			refused.Code, refused.Text = CodeLostMeanwhile, humanize.Join(notRun, lost.text)
		}
		return refused
	}
	out := w.runStep(ctx)
	if lost := lossOf(ctx); lost != nil && out.Stage != actions.Done {
		out.Stage, out.Code, out.Text = actions.NotYet, CodeLostMeanwhile, lost.result()
	}
	return out
}

// prepareStep returns the work, or else nil and why it is not to run.
func prepareStep(ctx context.Context, r *actions.Run, subject *hostSubject, step int) (*hostWork, actions.Outcome) {
	stopped := func(code, why string) (*hostWork, actions.Outcome) {
		return nil, actions.Outcome{Stage: actions.Stopped, Code: code, Text: humanize.Join(notRun, why)}
	}
	if err := lock(ctx, r, subject); err != nil {
		return stopped(CodeLocked, err.Error())
	}
	c, err := awaitUnit(ctx, r, subject, step)
	if errors.Is(err, context.Canceled) || ctx.Err() != nil {
		return stopped("", "It was cancelled while it waited.")
	}
	if err != nil {
		return stopped(actions.CodeNodeGone, err.Error())
	}
	if p := c.plan(r.Runner.Options.Session, r.Plan, step); p.Refusal() != "" {
		return stopped(p.RefusalCode(), p.Refusal())
	}
	if reason := c.changedOnHost(); reason != "" {
		return stopped(actions.CodeChangedByOther, reason)
	}
	name, _ := c.hosts.Of(c.node)
	return &hostWork{hostCase: c, run: r, step: step, host: name, facts: c.facts()}, actions.Outcome{}
}

func (w *hostWork) runStep(ctx context.Context) actions.Outcome {
	c, r, step := w.hostCase, w.run, w.step
	subject := r.Plan.Subject.(*hostSubject)
	row := subject.row
	if row.endsServer() { // before it is closed to its clients, or held
		if err := w.recheck(ctx); err != nil {
			return w.outcome(err)
		}
	}
	subject.begin(r.Runner.Options.Clock(), row.tasks[step].joins && groupBeside(c.Snapshot, c.node.ID) == groupServes)
	r.Runner.TrackReadings(subject.order.Node, subject)
	err := w.runTask(ctx, &row.tasks[step])
	out := w.outcome(err)
	if row.tasks[step].verify == nil {
		out.Stage, out.Text = actions.Done, w.result
		if err != nil {
			out.Stage, out.Text = actions.Wrong, err.Error()
		}
	}
	if out.Stage == actions.Wrong && row.tasks[step].starts && row.id != Restart && ctx.Err() == nil {
		r.Runner.RecordRefusal(c.node, c.attemptName(), c.reading(), out.Text)
	}
	return out
}

func (h *hostSubject) begin(now time.Time, joinsGroup bool) {
	h.mutex.Lock()
	defer h.mutex.Unlock()
	h.begun, h.startedAt, h.failure, h.mayStillRun, h.output = true, now, "", false, nil
	h.joinsGroup = joinsGroup
}

// runTask runs a task, interrupting a cancellable one when the run is cancelled.
func (w *hostWork) runTask(ctx context.Context, t *task) error {
	if !t.cancellable {
		return t.run(ctx, w)
	}
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	safe.Go(func() {
		select {
		case <-w.run.Stopping():
			cancel()
		case <-ctx.Done():
		}
	})
	return t.run(ctx, w)
}

// outcome classifies a task's result. A command that may have started is verified, never retried.
func (w *hostWork) outcome(err error) actions.Outcome {
	out := actions.Outcome{Stage: actions.Verifying, Text: "The command has finished.", Ran: w.ran}
	e, known := errors.AsType[*transport.Error](err)
	switch {
	case err == nil:
	case errors.As(err, new(rejoinedError)):
		out.Stage, out.Code = actions.Stopped, actions.CodeRejoined
		out.Text = humanize.Join(err.Error(), "The rest of the step was not run.")
	case errors.Is(err, context.Canceled):
		out.Text = "The command was cancelled, but it may continue on the host."
	case known && !e.Begun:
		out.Stage, out.Text = actions.Wrong, humanize.Join(notRun, err.Error())
	case known || len(w.ran) > 0:
		out.Text = humanize.Join(err.Error(), "galeratop is checking whether the command took effect.")
	default:
		out.Stage, out.Text = actions.Wrong, humanize.Join(notRun, err.Error())
	}
	out.Text = sqltext.HideSecrets(out.Text)
	w.subject.mutex.Lock()
	defer w.subject.mutex.Unlock()
	if err != nil {
		w.subject.failure, w.subject.mayStillRun = err.Error(), !known || e.Begun && e.Kind != transport.Failed && e.Kind != transport.Denied
	}
	out.Output = w.subject.output
	return out
}

// changedOnHost returns what changed on the host between planning and the first task, or "".
func (c *hostCase) changedOnHost() string {
	was, now := c.subject.initial, c.reading()
	if c.subject.running() || was == nil || was.State == nil || now.State == nil {
		return ""
	}
	ends := c.subject.row.endsServer()
	if server := &was.State.Server.Value; ends && (server.Loops || server.Starting) && !c.node.Up() {
		return "" // each turn of the loop is another process, and the stop is meant for all of them
	}
	for _, part := range []struct {
		what     string
		was, now string
	}{
		{"the data directory", was.State.DataDir.Value.Path, now.State.DataDir.Value.Path},
		{"the server's process", was.State.Server.Value.PID, now.State.Server.Value.PID},
		{"the last start", was.State.Server.Value.Since, now.State.Server.Value.Since},
		{"grastate.dat", describeGrastate(was.State), describeGrastate(now.State)},
	} {
		if part.was != part.now {
			return fmt.Sprintf("%s of %s is now %s, it was %s when this was chosen: someone else has changed it",
				part.what, c.node.Name, orNone(part.now), orNone(part.was))
		}
	}
	return ""
}

func orNone(text string) string { return cmp.Or(text, "none") }

func describeGrastate(s *host.State) string {
	if g := s.Grastate.Value; g != nil {
		return fmt.Sprintf("%s with safe_to_bootstrap %t", g.Position, g.SafeToBootstrap)
	}
	return s.Grastate.Unknown
}

func runOperation(op operations.Operation) func(context.Context, *hostWork) error {
	return func(ctx context.Context, w *hostWork) error {
		lines, err := w.commands(op)
		if err != nil {
			return err
		}
		service := w.reading().Service
		w.started = w.started || op == operations.Start
		if canHurt := op != operations.Hold && op != operations.Lift; canHurt && !w.started {
			service = service.Rechecking(w.recheck)
		}
		done, err := service.Do(ctx, w.hosts.Transport, w.host, op, w.facts, w.report)
		if errors.As(err, new(rejoinedError)) {
			lines = lines[:len(done)]
		}
		w.ran = append(w.ran, lines...)
		return err
	}
}

// verify waits for each task's effect until it is seen, the timeout expires or the run is cancelled.
func verify(ctx context.Context, r *actions.Run, steps []int) {
	subject := r.Plan.Subject.(*hostSubject)
	for _, i := range steps {
		t := &subject.row.tasks[i]
		deadline := time.NewTimer(cmp.Or(t.timeout, r.Runner.Options.VerifyTimeout))
		watched, stop := watching(ctx, r, subject, i)
		watchTask(watched, r, subject, i, deadline)
		stop()
		deadline.Stop()
	}
}

// pollInterval is how often the host is polled during verification.
const pollInterval = 2 * time.Second

// needsNoLook reports whether the first verdict on a task can do without another reading of the host: the task has read
// it, or a server that has started shows the effect itself.
func (h *hostSubject) needsNoLook(t *task) bool {
	wasHeld := h.Reading(h.order.Node).State.Hold != "" // that reading must not outlast the hold
	h.mutex.Lock()
	defer h.mutex.Unlock()
	hasStarted := t.starts && h.failure == "" && h.row.id != Restart
	return h.row.id == RecoverPosition || (hasStarted && !wasHeld)
}

func watchTask(ctx context.Context, r *actions.Run, subject *hostSubject, step int, deadline *time.Timer) {
	t := &subject.row.tasks[step]
	var looked time.Time
	if subject.needsNoLook(t) {
		looked = time.Now()
	}
	for {
		_, news := r.Runner.Observed()
		if time.Since(looked) >= pollInterval {
			pollHost(ctx, r, subject)
			looked = time.Now()
		}
		c := newHostCase(r.Runner.Latest(), subject, r.Plan.Declared)
		if c.node == nil {
			r.Settle(step, actions.NotYet, humanize.Sentence(actions.ErrNodeGone.Error()))
			return
		}
		c.hosts, c.startedAt = &r.Runner.Options.Hosts, subject.startedAt
		stage, text := t.verify(c)
		if old := r.Runner.Stale(c.Snapshot); old != "" && stage == actions.Verifying {
			text = old
		}
		if stage == actions.Wrong {
			text = c.recordFailure(ctx, r, step, text)
		}
		text = humanize.Join(text, subject.evidenceNote())
		if stage != actions.Verifying {
			r.Arrival = c.arrival
			r.Settle(step, stage, text)
			return
		}
		r.Publish(subject.progress(step, text))
		select {
		case <-news:
		case <-ctx.Done():
			lost := cmp.Or(lossOf(ctx), &lossError{text: "The step was interrupted."})
			r.SettleAs(step, CodeLostMeanwhile, lost.result())
			return
		case <-r.Stopping():
			r.Settle(step, actions.NotYet, "The step was cancelled, but it may continue on the host. "+text)
			return
		case <-deadline.C:
			if work := c.node.Found.Work; work.Moves() && !work.In(model.Working) {
				deadline.Reset(model.StallLimit)
				continue
			}
			r.Publish(actions.Progress{Step: step, Stage: stage, Text: c.recordFailure(ctx, r, step, text)})
			return
		}
	}
}

func (h *hostSubject) All() []*inventory.Reading {
	h.mutex.Lock()
	defer h.mutex.Unlock()
	return slices.Collect(maps.Values(h.readings))
}

// failed returns the last command's error, preceded by the server's own. It returns "" if the command succeeded or may
// still be running.
func (c *hostCase) failed() string {
	c.subject.mutex.Lock()
	text, doubt := c.subject.failure, c.subject.mayStillRun
	c.subject.mutex.Unlock()
	if text == "" || doubt {
		return ""
	}
	if f := c.state().Failed.Value; f.Text != "" {
		text = humanize.Join(f.Text, text)
	}
	return text
}

// unfinished returns the last command's error, even if it may still be running, or "" on success.
func (c *hostCase) unfinished() string {
	c.subject.mutex.Lock()
	defer c.subject.mutex.Unlock()
	return c.subject.failure
}
