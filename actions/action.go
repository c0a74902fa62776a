package actions

import (
	"context"

	"github.com/galeratop/galeratop/internal/humanize"
	"github.com/galeratop/galeratop/internal/lists"
	"github.com/galeratop/galeratop/model"
)

// Action is one kind of change. It is looked up by Plan.Action, so that a plan stays plain data.
type Action struct {
	ID string
	// Independent skips a step that can no longer run, such as the kill of a thread that is gone, instead of stopping
	// the whole run.
	Independent bool
	// Exclusive refuses to start while another console is working on the cluster.
	Exclusive bool
	// Concurrent allows the same action to run on other nodes at the same time. Unless it is Exclusive, it holds up no
	// other action either.
	Concurrent bool
	// Replan rebuilds the plan against a newer snapshot, starting at the given step. Targets are matched by
	// Step.Target.
	Replan func(s *model.Snapshot, session Session, p *Plan, from int) *Plan
	// PlanAfresh rebuilds the plan as if it had just been chosen. If nil, Replan is used.
	PlanAfresh func(s *model.Snapshot, session Session, p *Plan) *Plan
	// Undo returns the plan that reverts a completed one. It is nil if the action cannot be undone.
	Undo func(s *model.Snapshot, session Session, p *Plan) *Plan
	// Execute runs one step. The outcome's stage is Verifying or a final one.
	Execute func(ctx context.Context, r *Run, step int) Outcome
	// Verify watches the Verifying steps until each has ended. It is called once after the last step of an independent
	// action, otherwise after every step.
	Verify func(ctx context.Context, r *Run, steps []int)
	// Release, if set, frees what the steps have held, before the result is known to anybody.
	Release func(r *Run)
}

// Outcome is the result of executing a step.
type Outcome struct {
	Code   string // of the refusal, if one stopped the step
	Stage  Stage
	Text   string
	Ran    []string // the exact statements sent or commands started
	Output []string // the tail of the commands' output
}

// NotRun is the outcome of a step that has failed before its statement.
func NotRun(err error) Outcome {
	text := humanize.Join("The statement was not run.", model.Printable(err.Error(), 300))
	return Outcome{Stage: Wrong, Text: text}
}

var actionTable []*Action

// Register adds actions. Each package registers its own.
func Register(all ...*Action) { actionTable = append(actionTable, all...) }

func actionOf(id string) *Action {
	return lists.Find(actionTable, func(a *Action) bool { return a.ID == id })
}
