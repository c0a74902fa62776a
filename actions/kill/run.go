package kill

import (
	"context"

	"github.com/galeratop/galeratop/actions"
	"github.com/galeratop/galeratop/internal/humanize"
)

// execute runs one step of a kill. The first step on a node has a sweep kill all targets there: a server builds
// its whole process list even for one thread, so a reading for each would grow with the square of a pile-up.
func execute(ctx context.Context, r *actions.Run, step int) actions.Outcome {
	st := &r.Plan.Steps[step]
	subject := r.Plan.Subject.(*killSubject)
	if subject.run != r {
		subject.run, subject.snapshot, subject.swept = r, r.Runner.Latest(), map[string]bool{}
	}
	n := subject.snapshot.Node(st.Node)
	if n == nil || n.Sample == nil {
		return actions.Outcome{Stage: actions.Stopped, Text: st.Name + " is no longer known."}
	}
	if st.Target < 0 {
		l, err := r.Link(ctx, n)
		if err != nil {
			return actions.Outcome{Stage: actions.Wrong, Text: humanize.Join(NotKilled, err.Error())}
		}
		return l.Prepare(ctx, st.Text)
	}
	if !subject.swept[n.ID] {
		subject.swept[n.ID] = true
		subject.killOnNode(ctx, step)
	}
	if out := subject.targets[st.Target].Outcome; out.Stage != actions.Waiting {
		return out
	}
	return actions.Outcome{Stage: actions.Stopped, Text: "The kill was cancelled."}
}

// killOnNode kills the target of a step, and those of all later steps on its node.
func (s *killSubject) killOnNode(ctx context.Context, from int) {
	steps := s.run.Plan.Steps
	picks, stepOf := []*Pick{}, map[*Pick]int{}
	for i := from; i < len(steps); i++ {
		if st := &steps[i]; st.Node == steps[from].Node && st.Target >= 0 && !s.targets[st.Target].excluded.Load() {
			pick := &s.targets[st.Target].Pick
			picks, stepOf[pick] = append(picks, pick), i
		}
	}
	n := s.snapshot.Node(steps[from].Node)
	killPicked(ctx, s.run, n, Picks{Threads: picks, Closes: s.kind == Connection, Rule: s.rule})
	for _, pick := range picks {
		s.targets[steps[stepOf[pick]].Target].gone.Store(pick.Gone)
		// If the run is cancelled before it comes to that step, its KILL must not be reported as never sent.
		s.run.Publish(actions.Progress{Step: stepOf[pick], Stage: pick.Outcome.Stage, Text: pick.Outcome.Text})
	}
}
