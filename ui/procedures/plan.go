package procedures

import (
	"cmp"
	"slices"

	"github.com/galeratop/galeratop/actions/service"
	"github.com/galeratop/galeratop/actions/steps"
	"github.com/galeratop/galeratop/ui/console"
	"github.com/galeratop/galeratop/ui/dialogs"

	tea "charm.land/bubbletea/v2"
	"github.com/galeratop/galeratop/actions"
	"github.com/galeratop/galeratop/model"
)

// stepProposal is a step awaiting confirmation. The walkthrough replans it with every snapshot.
type stepProposal struct {
	owner *Walkthrough
	first *actions.Plan
}

var _ dialogs.Annotator = (*stepProposal)(nil)

// asksToRun reports whether the step on the screen is a plan that awaits its confirmation.
func (w *Walkthrough) asksToRun() bool {
	m := w.shown()
	idle := w.busy == "" && !w.stepRunning() && w.changed == "" && (!w.unattended() || w.instead)
	return idle && m != nil && m.Kind == steps.Act && !m.Agreed
}

// propose opens the form of the step, if it is due.
func (w *Walkthrough) propose(s *console.Console) {
	if s.Mode == console.Mode(w) && w.asksToRun() {
		dialogs.Propose(s, &stepProposal{w, w.shown().Plan})
	}
}

func (p *stepProposal) Demand() model.Subject { return dialogs.PlanDemand }

func (p *stepProposal) Plan(*model.Snapshot) (*actions.Plan, []string) {
	m := p.owner.shown()
	if m == nil || m.Kind != steps.Act {
		return &actions.Plan{Title: p.first.Title, Refused: "no longer the next step"}, nil
	}
	return m.Plan, dialogs.ChangedChecks(p.first.Checks, m.Plan.Checks)
}

// Title is that of the step, which may say more than its plan.
func (p *stepProposal) Title(e *console.Env) string {
	return e.RedactPlan(cmp.Or(p.owner.shown(), &steps.Move{Title: p.first.Title}).Title)
}

// About says why the last try has failed, and whether the confirmation covers other nodes or later steps.
func (p *stepProposal) About(e *console.Env) (lines []string) {
	m := cmp.Or(p.owner.shown(), &steps.Move{})
	if m.Failed != "" {
		lines = append(lines, e.RedactPlan(m.Failed))
	}
	if m.AlsoHolds != "" {
		lines = append(lines, e.RedactPlan(m.AlsoHolds))
	}
	if slices.ContainsFunc(m.Covers, func(o steps.Order) bool { return o.Action != service.Hold }) {
		lines = append(lines, "The next steps start without a question, unless one needs an SST.")
	}
	return lines
}

func (p *stepProposal) Move() *steps.Move { return cmp.Or(p.owner.shown(), &steps.Move{}) }

func (p *stepProposal) Alternative() string {
	if m := p.owner.shown(); m != nil && m.Instead != nil {
		return m.Instead.Title
	}
	return ""
}

func (p *stepProposal) ShowAlternative(s *console.Console) {
	s.Mode = p.owner
	p.owner.showAlternative(s)
}

func (p *stepProposal) Around(s *console.Console, box []string, width, height int) []string {
	return p.owner.around(s, box, boxed{}, width, height)
}

func (p *stepProposal) Scroller() *console.Scroller { return &p.owner.Scroller }

func (p *stepProposal) Leave(s *console.Console) { p.owner.Leave(s) }

func (p *stepProposal) Run(s *console.Console, plan *actions.Plan) tea.Cmd {
	return p.owner.startStep(s, plan)
}
