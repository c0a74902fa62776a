package console

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"time"

	tea "charm.land/bubbletea/v2"

	"github.com/galeratop/galeratop/actions"
	"github.com/galeratop/galeratop/actions/kill"
	"github.com/galeratop/galeratop/collector/inventory"
	"github.com/galeratop/galeratop/internal/humanize"
	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/ui/draw"
)

// PlanRunner runs plans.
type PlanRunner interface {
	Observe(*model.Snapshot)
	Start(context.Context, *actions.Plan) Job
	Watch(*actions.Plan, *kill.Watch) WatchLog
	Hosts() *inventory.Hosts
	// Order reads hosts and the audit log: it is called outside of Update.
	Order(ctx context.Context, node string, all bool) (actions.HostOrder, error)
}

// WatchLog records a watch rule in the audit log. Its writes
// wait for the disk, so they are done outside of Update.
type WatchLog interface {
	Name() string
	Armed() error
	Disarmed(why string, ordered int) error
}

// Job is a plan that is being run.
type Job interface {
	Progress() <-chan actions.Progress // closed at its end
	Cancel()
}

// Running is a plan started in this console, with its progress.
type Running struct {
	Plan      *actions.Plan
	Job       Job
	Steps     []actions.Progress // latest progress of each step
	Overall   actions.Progress   // latest progress of the run itself
	Began     time.Time
	Took      time.Duration // once it is over
	Until     time.Time     // time of the latest snapshot when it ended
	Over      bool
	Cancelled bool
	Seen      bool // its result has been shown
	// KeepOutput enables collecting step output in Output.
	KeepOutput bool
	Output     []string
	// OnEnd, if set, runs when the run ends.
	OnEnd tea.Cmd
}

// ProgressMsg reports the progress or the end of a run.
type ProgressMsg struct {
	run      *Running
	progress *[]actions.Progress
	over     bool
}

// Launch runs a plan without showing it.
func (s *Console) Launch(p *actions.Plan) (*Running, tea.Cmd) {
	s.LearnPlan(p)
	r := &Running{Plan: p, Job: s.Runner.Start(s.Ctx, p), Began: s.Now(), Steps: make([]actions.Progress, len(p.Steps))}
	return r, s.Listen(r)
}

// Unfinished returns the runs that have not ended, also those of procedures and watch rules.
func (s *Console) Unfinished() []*Running {
	return slices.DeleteFunc(slices.Clone(s.launched), func(r *Running) bool { return r.Over })
}

// Listen waits for progress of a run.
func (s *Console) Listen(r *Running) tea.Cmd {
	if !slices.Contains(s.launched, r) {
		s.launched = append(s.Unfinished(), r)
	}
	return func() tea.Msg {
		select {
		case news, ok := <-r.Job.Progress():
			if !ok {
				return ProgressMsg{run: r, over: true}
			}
			return ProgressMsg{run: r, progress: r.withWaiting(news)}
		case <-s.Ctx.Done():
			return nil
		}
	}
}

// HandleProgress records a run's progress and waits for more.
func (s *Console) HandleProgress(msg ProgressMsg) tea.Cmd {
	r := msg.run
	if msg.over {
		r.Over, r.Took, r.Until = true, s.Now().Sub(r.Began), s.Present().At
		return r.OnEnd
	}
	for _, news := range *msg.progress {
		r.update(news)
		if news.Step >= 0 && news.Step < len(r.Steps) {
			r.Steps[news.Step] = news
		} else {
			r.Overall = news
		}
	}
	return s.Listen(r)
}

// withWaiting adds the updates that arrive behind the first, since each message costs a frame.
func (r *Running) withWaiting(first actions.Progress) *[]actions.Progress {
	const manySteps, frame = 100, 250 * time.Millisecond
	all := []actions.Progress{first}
	if len(r.Plan.Steps) <= manySteps {
		for range len(r.Job.Progress()) {
			if news, ok := <-r.Job.Progress(); ok {
				all = append(all, news)
			}
		}
		return &all
	}
	for due := time.After(frame); ; {
		select {
		case news, ok := <-r.Job.Progress():
			if !ok {
				return &all
			}
			all = append(all, news)
		case <-due:
			return &all
		}
	}
}

// update keeps the output of a step; its progress is shown beside the step.
func (r *Running) update(news actions.Progress) {
	if n := len(r.Output); r.KeepOutput && news.Step >= 0 && news.Stage == actions.Running && news.Text != "" {
		r.Output = append(r.Output[max(0, n-KeepLines):], news.Text)
	}
}

// First returns the latest progress of the first step, or the run's stage if it has no steps.
func (r *Running) First() *actions.Progress {
	if len(r.Steps) == 0 {
		return &actions.Progress{Stage: r.Stage()}
	}
	first := r.Steps[0]
	return &first
}

// DismissRuns marks finished runs as seen, after a key press, and drops all of them but the last.
func (s *Console) DismissRuns() {
	kept := s.Runs[:0]
	for i, r := range s.Runs {
		r.Seen = r.Seen || r.Over
		if !r.Over || i == len(s.Runs)-1 {
			kept = append(kept, r)
		}
	}
	s.Runs = kept
}

// StageWords are the display names of the stages.
var StageWords = [...]string{
	actions.Waiting: "waiting", actions.Running: "running", actions.Verifying: "verifying", actions.Done: "done",
	actions.NotYet: "not yet", actions.Stopped: "not run", actions.Wrong: "FAILED",
}

// Tally counts the steps by stage, failures first.
func (r *Running) Tally() string {
	var n [len(StageWords)]int
	for _, p := range r.Steps {
		n[p.Stage]++
	}
	var parts []string
	for _, stage := range []actions.Stage{
		actions.Wrong, actions.NotYet, actions.Stopped, actions.Done, actions.Verifying, actions.Running, actions.Waiting,
	} {
		if n[stage] > 0 {
			parts = append(parts, fmt.Sprintf("%d %s", n[stage], StageWords[stage]))
		}
	}
	return strings.Join(parts, ", ")
}

// Stage returns the worst outcome so far, or Running.
func (r *Running) Stage() actions.Stage {
	worst := r.Overall.Stage
	if worst < actions.Done {
		worst = actions.Waiting
	}
	for _, p := range r.Steps {
		if r.Over || p.Stage > actions.Done {
			worst = max(worst, p.Stage)
		}
	}
	if worst == actions.Waiting {
		return actions.Running
	}
	return worst
}

// Summary describes the run in one line.
func (r *Running) Summary() string {
	title, result := r.Plan.Title, r.Overall.Text
	if !r.Over || r.Stage() != actions.Done || result == "" {
		title += " (" + r.Tally() + ")"
	}
	if len(r.Steps) == 1 && (!r.Over || result == "") {
		result = r.Steps[0].Text
	}
	return humanize.Join(title, result)
}

// StageStyle returns the style for a stage.
func (e *Env) StageStyle(stage actions.Stage) draw.Style {
	switch stage {
	case actions.Done:
		return e.St.Ok
	case actions.NotYet, actions.Stopped:
		return e.St.Warn
	case actions.Wrong:
		return e.St.Crit
	}
	return e.St.Notice
}

// PlanRunner returns the configured runner, or nil.
func (o *Options) PlanRunner() PlanRunner {
	switch {
	case o.FakeRunner != nil:
		return o.FakeRunner
	case o.Runner != nil:
		return liveRunner{o.Runner}
	}
	return nil
}

// liveRunner adapts actions.Runner to PlanRunner.
type liveRunner struct{ *actions.Runner }

// Start runs a plan.
func (l liveRunner) Start(ctx context.Context, p *actions.Plan) Job { return l.Runner.Start(ctx, p) }

// Watch prepares the audit log entries of a watch rule.
func (l liveRunner) Watch(p *actions.Plan, w *kill.Watch) WatchLog { return l.LogWatch(p, w.Preview()) }

// KeepLines is how many lines of server output are kept.
const KeepLines = 500
