package procedures

import (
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

// confirm shows the plan of the step.
func (w *Walkthrough) confirm(s *console.Console) tea.Cmd {
	dialogs.Propose(s, &stepProposal{w, w.shown().Plan})
	return nil
}

func (p *stepProposal) Demand() model.Subject { return dialogs.PlanDemand }

func (p *stepProposal) Plan(*model.Snapshot) (*actions.Plan, []string) {
	m := p.owner.shown()
	if m == nil || m.Kind != steps.Act {
		return &actions.Plan{Title: p.first.Title, Refused: "no longer the next step"}, nil
	}
	return m.Plan, dialogs.ChangedChecks(p.first.Checks, m.Plan.Checks)
}

// About lists what the step loses, and whether confirming it covers later steps.
func (p *stepProposal) About(e *console.Env) []string {
	m := p.owner.shown()
	if m == nil {
		return nil
	}
	var out []string
	for _, text := range m.Lost {
		out = append(out, "Lost: "+e.RedactPlan(text))
	}
	if len(m.Covers) > 0 {
		out = append(out, "This also confirms the steps that follow: they start unless you press Esc")
	}
	return out
}

func (p *stepProposal) Run(s *console.Console, plan *actions.Plan) tea.Cmd {
	return p.owner.startStep(s, plan)
}
