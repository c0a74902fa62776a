package dialogs

import (
	"slices"

	"github.com/galeratop/galeratop/actions"
	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/ui/console"
)

// whyNoUndo returns why a run cannot be undone, or "".
func whyNoUndo(s *console.Console, r *console.Running) string {
	switch why := s.WhyReadOnly(); {
	case why != "":
		return why
	case r.KeepOutput && r.OnEnd != nil:
		return "the recovery continues from here: R"
	case !r.Over:
		return "still running"
	case !slices.ContainsFunc(r.Steps, func(p actions.Progress) bool { return p.Stage == actions.Done || p.Stage == actions.NotYet }):
		return "nothing was done"
	case actions.Undo(s.Present(), s.Session(), r.Plan) == nil:
		return "cannot be undone"
	}
	return ""
}

// undo asks whether to undo what a run did.
func undo(s *console.Console, r *console.Running) {
	Propose(s, &ChangeProposal{
		Node: r.Plan.Steps[0].Node, Session: s.Session(), changedAt: r.Until, ExtraDemand: model.SubjectSettings,
		First: actions.Undo(s.Present(), s.Session(), r.Plan),
	})
}
