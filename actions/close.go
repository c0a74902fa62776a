package actions

import (
	"cmp"
	"context"
	"errors"
	"slices"
	"strings"

	"github.com/galeratop/galeratop/model/mark"
)

func (r *Runner) forget(run *Run) {
	r.mutex.Lock()
	defer r.mutex.Unlock()
	r.untold = slices.DeleteFunc(r.untold, func(other *Run) bool { return other == run })
}

// Close is for a process that ends. It cancels the runs, and lets each finish its statement and clean up until ctx
// ends; keep calling Observe meanwhile. Every run then has an end in the audit log. The error says what is left to do.
func (r *Runner) Close(ctx context.Context) error {
	r.mutex.Lock()
	runs := r.untold
	r.untold = nil
	r.mutex.Unlock()
	for _, run := range runs {
		run.Cancel()
	}
	var left []error
	for _, run := range runs {
		if result := run.resultWithin(ctx); result.Stage != Done {
			left = append(left, errors.New(leftOf(run.Plan, result)))
		}
	}
	return errors.Join(left...)
}

// resultWithin gives up on a run when ctx ends, and logs that as its end.
func (r *Run) resultWithin(ctx context.Context) Result {
	select {
	case <-r.finished:
	case <-ctx.Done():
	}
	r.mutex.Lock()
	defer r.mutex.Unlock()
	if r.result.Stage >= Done {
		return r.result
	}
	const text = "galeratop ended during a step, which may go on."
	result := Result{Stage: NotYet, Steps: slices.Clone(r.steps), Text: text}
	if r.audit != nil {
		line := r.audit.line("end")
		line.Result = &auditResult{Stage: result.Stage.String(), Text: result.Text, Took: line.At.Sub(r.began)}
		_ = r.audit.audit.write(line) // the caller prints it anyway
	}
	return result
}

// leftOf has a line for each step of a short plan.
func leftOf(p *Plan, result Result) string {
	const listed = 6
	lines := []string{p.Title + " is unfinished:"}
	if len(p.Steps) > listed {
		return mark.Plain(p.Title + " is unfinished. " + result.Text)
	}
	states := map[Stage]string{Waiting: "not run", Stopped: "not run", Done: "done", Wrong: "failed"}
	for i, step := range result.Steps {
		state := cmp.Or(states[step.Stage], "sent, not confirmed")
		lines = append(lines, "  "+state+", on "+p.Steps[i].Where()+": "+p.Steps[i].Text)
	}
	if result.Note != "" {
		lines = append(lines, "  "+result.Note)
	}
	if p.Undo != "" {
		lines = append(lines, "  What was sent can be undone. "+p.Undo)
	}
	return mark.Plain(strings.Join(lines, "\n"))
}
