package actions

import "github.com/galeratop/galeratop/model"

// Replan rebuilds a plan against another snapshot, for the originally selected targets. A target that has changed is
// excluded, with the reason.
func Replan(s *model.Snapshot, session Session, p *Plan) *Plan {
	a := actionOf(p.Action)
	if a == nil {
		return p
	}
	next := a.Replan(s, session, p, 0)
	next.Tick = s.Tick
	return next
}

// PlanAfresh rebuilds a plan as if it had just been chosen, accepting settings that have changed since. For plans that
// depend on no settings it equals Replan.
func PlanAfresh(s *model.Snapshot, session Session, p *Plan) *Plan {
	if a := actionOf(p.Action); a != nil && a.PlanAfresh != nil {
		return a.PlanAfresh(s, session, p)
	}
	return Replan(s, session, p)
}

// Undo returns the plan that reverts a completed one, or nil if there is none. It does not block. The plan is refused
// if someone else has changed the setting since.
func Undo(s *model.Snapshot, session Session, p *Plan) *Plan {
	if a := actionOf(p.Action); a != nil && a.Undo != nil {
		return a.Undo(s, session, p)
	}
	return nil
}
