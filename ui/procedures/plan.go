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
type stepping struct {
	of    *Walkthrough
	first *actions.Plan
}

var _ dialogs.Annotator = (*stepping)(nil)

// confirm shows the plan of the step.
func (w *Walkthrough) confirm(s *console.Console) tea.Cmd {
	dialogs.Propose(s, &stepping{w, w.shown().Plan})
	return nil
}

func (p *stepping) Demand() model.Subject { return dialogs.ActionDemand }

func (p *stepping) Plan(*model.Snapshot) (*actions.Plan, []string) {
	m := p.of.shown()
	if m == nil || m.Kind != steps.Act {
		return &actions.Plan{Title: p.first.Title, Refused: "no longer the next step"}, nil
	}
	return m.Plan, dialogs.Turned(p.first.Checks, m.Plan.Checks)
}

// About lists what the step loses, and whether confirming it covers later steps.
func (p *stepping) About(e *console.Env) []string {
	m := p.of.shown()
	if m == nil {
		return nil
	}
	var out []string
	for _, text := range m.Lost {
		out = append(out, "Lost: "+e.Planned(text))
	}
	if len(m.Covers) > 0 {
		out = append(out, "This also confirms the steps that follow: they start automatically, and Esc stops them")
	}
	return out
}

func (p *stepping) Run(s *console.Console, plan *actions.Plan) tea.Cmd { return p.of.step(s, plan) }
