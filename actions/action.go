package actions

import (
	"context"

	"github.com/galeratop/galeratop/model"
)

// Action is one kind of change. Its parts are looked up by the name in the plan,
// so that a plan stays plain data.
type Action struct {
	ID string
	// Independent says that a step which can no longer be run stops only itself:
	// one of many threads that are killed went away. Otherwise it stops the run.
	Independent bool
	// Alone says that it waits for nobody and lets nobody beside it: while another
	// console works on the cluster, it is not begun.
	Alone bool
	// Besides says that the same action on other nodes may go on at the same time.
	Besides bool
	// Replan works the plan out again, against a newer snapshot, for what its
	// steps from the given one on are to do. Targets are matched by Step.Target.
	Replan func(s *model.Snapshot, session Session, p *Plan, from int) *Plan
	// Anew works the plan out as if it was chosen now; nil: replan does.
	Anew func(s *model.Snapshot, session Session, p *Plan) *Plan
	// Undo is the plan that takes it back after it was run; nil: there is none.
	Undo func(s *model.Snapshot, session Session, p *Plan) *Plan
	// Execute runs one step and reports how far it got: Verifying, or an end.
	Execute func(ctx context.Context, r *Run, step int) Outcome
	// Verify watches the steps that are Verifying until each has ended. It is
	// called once, after the last step, or after every step of an action that is
	// not independent.
	Verify func(ctx context.Context, r *Run, steps []int)
}

// Outcome is how a step went.
type Outcome struct {
	Code  string // of the refusal, if one stopped the step
	Stage Stage
	Text  string
	Ran   []string // the statements that were sent, or commands that were begun, exactly
	Said  []string // the end of what commands printed
}

// actionTable is every action there is.
var actionTable []*Action

// Register adds actions; each kind does so where it is declared.
func Register(all ...*Action) { actionTable = append(actionTable, all...) }

func actionOf(id string) *Action {
	for _, a := range actionTable {
		if a.ID == id {
			return a
		}
	}
	return nil
}
