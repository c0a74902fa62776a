package kill

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"time"

	"github.com/galeratop/galeratop/actions"
	"github.com/galeratop/galeratop/internal/humanize"
	"github.com/galeratop/galeratop/model"
)

// Job is a step against the load of a survey. It measures the service before and during the step, and brakes it.
// The subject of such a step's plan embeds it.
type Job struct {
	*Survey
	// Lasts is 0 for a step that is taken once.
	Lasts time.Duration
	// BrakesBelow is the share of the earlier commits under which a lasting step pauses; 0 for never.
	BrakesBelow float64

	crew crew

	// The survey's mutex guards these.
	status         Status
	began, settled time.Time
	serving        int  // the nodes that answered at the last tick
	braked         bool // it has paused once, and will not again
	halted         error
}

// Report is what a step says of itself at each tick.
type Report struct {
	// Text is some sentences, and Count a few words on what the step has hit.
	Text, Count string
	Err         error
	// Sent has the statements since the last report, for the audit log.
	Sent []string
	// Settles is true while the step cannot have had its effect yet.
	Settles bool
	// Over is true once there is nothing left to do.
	Over bool
}

// Status is how a job goes. It has figures, and no grade: the verdict says whether the trouble is over.
type Status struct {
	*Survey
	Report
	Before, Now Service
	Until       time.Time // zero unless the step lasts
	// WhenPaused is the service that has made the step pause. It is unknown while that goes on.
	WhenPaused Service
}

func (j *Job) job() *Job { return j }

func jobOf(p *actions.Plan) *Job {
	if p == nil {
		return nil
	}
	if subject, is := p.Subject.(interface{ job() *Job }); is {
		return subject.job()
	}
	return nil
}

// StatusOf is false for the plan of another kind of action.
func StatusOf(p *actions.Plan) (Status, bool) {
	j := jobOf(p)
	if j == nil {
		return Status{}, false
	}
	j.mutex.Lock()
	defer j.mutex.Unlock()
	status := j.status
	status.Survey = j.Survey
	return status, true
}

// Paused reports whether the brake wants the step taken back for now.
func (j *Job) Paused() bool { return j.crew.paused.Load() }

// Age is the time since the step began.
func (j *Job) Age() time.Duration { return time.Since(j.began) }

// Run measures until the job's time is over, or the run is stopped. It calls tend four times a second.
func (j *Job) Run(ctx context.Context, r *actions.Run, step int, tend func() Report) {
	const auditInterval = 10 * time.Second
	started := time.Now()
	j.MeasureBefore(ctx, r.Runner)
	j.begin()
	audited := time.Now()
	j.crew.work(ctx, r.Runner, func() bool {
		if isStopping(r) {
			return false
		}
		status := j.update(r.Runner.Latest(), tend())
		r.Publish(actions.Progress{Step: step, Stage: actions.Running, Text: status.Text})
		if time.Since(audited) >= auditInterval {
			audited = time.Now()
			now := actions.Outcome{Stage: actions.Running, Text: status.Text, Ran: j.takeSent()}
			if err := r.Record(step, now, time.Since(started)); err != nil {
				j.halted = fmt.Errorf("the audit log can no longer be written: %w", err)
			}
		}
		expired := j.Lasts > 0 && time.Now().After(status.Until)
		return j.halted == nil && !status.Over && !expired
	})
}

func (j *Job) begin() {
	j.mutex.Lock()
	defer j.mutex.Unlock()
	j.crew.Survey, j.crew.lasting = j.Survey, j.Lasts > 0
	j.began, j.settled = time.Now(), time.Now()
	if j.Lasts > 0 {
		j.status.Until = time.Now().Add(j.Lasts)
	}
}

// Outcome returns the result of Run, given the step's last report.
func (j *Job) Outcome(s *model.Snapshot, last Report) actions.Outcome {
	status := j.update(s, last)
	out := actions.Outcome{Stage: actions.Done, Text: status.Text, Ran: j.takeSent()}
	if status.Before.Known && status.Now.Known {
		out.Output = []string{"before: " + status.Before.String(), "now: " + status.Now.String()}
	}
	if status.Err != nil {
		out.Stage = actions.Wrong
	}
	return out
}

func (j *Job) takeSent() (sent []string) {
	j.mutex.Lock()
	defer j.mutex.Unlock()
	sent, j.crew.sent = j.crew.sent, nil
	return sent
}

const (
	// settles is left out of the measure: the clients that had queued get through at once.
	settles = time.Second
	// WatchedFor is how long the service is measured after a single kill.
	WatchedFor = 7 * time.Second
)

func (j *Job) update(s *model.Snapshot, report Report) Status {
	j.mutex.Lock()
	defer j.mutex.Unlock()
	status := &j.status
	j.crew.sent = append(j.crew.sent, report.Sent...)
	status.Report, status.Err = report, cmp.Or(j.halted, report.Err)
	status.Before, status.Now = j.before, j.serviceSince(s, j.began.Add(settles))
	j.noteSettling(s, report)
	j.brake(s)
	switch {
	case status.Err != nil:
		status.Text = humanize.Join(status.Text, "The action fails.", model.Printable(status.Err.Error(), 300))
	case status.WhenPaused.Known:
		status.Text += " The action is paused, since " + status.Worse() + "."
	}
	return *status
}

// noteSettling keeps the brake from blaming the step for what the clients suffer anyway, as when their node is lost.
func (j *Job) noteSettling(s *model.Snapshot, report Report) {
	const failover = 10 * time.Second
	if report.Settles && time.Now().After(j.settled) {
		j.settled = time.Now()
	}
	serving := len(model.NodesWhere(j.NodesIn(s), reachable))
	if serving < j.serving {
		j.settled = time.Now().Add(failover)
	}
	j.serving = serving
}

// Copies counts those that run now, and those that ran before the step, on average.
func (v *Survey) Copies(s *model.Snapshot) (now, before float64) {
	v.mutex.Lock()
	defer v.mutex.Unlock()
	for _, n := range model.NodesWhere(v.NodesIn(s), reachable) {
		now += float64(len(v.meterOf(n.ID).running))
	}
	return now, v.before.copies
}

// UsualBrake is Job.BrakesBelow for a step that ends no work which would commit. If the statement itself commits, that
// figure falls just when the step helps, and so there is no brake.
func (v *Survey) UsualBrake() float64 {
	if v.Writes {
		return 0
	}
	return 2.0 / 3
}

// brake pauses a lasting step if commits fall in its first minute. They may fall for another reason, but a needless
// pause costs only one key. From less than a commit a second, they fall by chance.
func (j *Job) brake(s *model.Snapshot) {
	const over, within = 6 * time.Second, time.Minute
	isTime := time.Since(j.settled) >= settles+over && j.Age() <= within
	mayPause := j.Lasts > 0 && !j.braked
	if !mayPause || !isTime || j.before.Commits < 1 {
		return
	}
	lately := j.serviceSince(s, time.Now().Add(-over))
	if lately.Known && lately.Commits < j.BrakesBelow*j.before.Commits {
		j.braked, j.status.WhenPaused = true, lately
		j.crew.paused.Store(true)
	}
}

// Worse gives the reason for a pause.
func (s *Status) Worse() string {
	return "commits are worse, " + Rate(s.Before.Commits) + "/s before and " + Rate(s.WhenPaused.Commits) + "/s after"
}

// Resume ends the pause of a plan's run, for good.
func Resume(p *actions.Plan) {
	j := jobOf(p)
	j.mutex.Lock()
	defer j.mutex.Unlock()
	j.status.WhenPaused = Service{}
	j.crew.paused.Store(false)
}

// HasQueue reports whether clients wait in a balancer.
func HasQueue(s *model.Snapshot) bool {
	waits := func(q model.Queue) bool { return q.Waiting > 0 || q.Frontend }
	isFull := func(b model.Balancer) bool { return slices.ContainsFunc(b.Found.Queues, waits) }
	return slices.ContainsFunc(s.Balancers, isFull)
}

// Duration says in a plan how a lasting step ends.
func (j *Job) Duration() string {
	text := fmt.Sprintf("This lasts %.0f minutes, or until you press Ctrl-E or quit.", j.Lasts.Minutes())
	if j.BrakesBelow > 0 {
		text += " It pauses if commits fall."
	}
	return text
}
