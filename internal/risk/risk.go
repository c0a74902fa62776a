// Package risk marks the sentences of a plan that say what is lost or at risk.
package risk

import "github.com/galeratop/galeratop/actions"

// Add adds effects that the person who confirms a plan must see. Call it after the plan's other effects are set, with
// the worst first.
func Add(p *actions.Plan, texts ...string) {
	p.Effects, p.Risks = append(p.Effects, texts...), append(p.Risks, texts...)
}

// AddLoss adds the risk that says which data is lost.
func AddLoss(p *actions.Plan, text string) {
	Add(p, text)
	p.Loss = text
}

// AddUnknown adds a risk that cannot be checked.
func AddUnknown(p *actions.Plan, texts ...string) {
	p.Unknowns, p.Risks = append(p.Unknowns, texts...), append(p.Risks, texts...)
}

// None stands in the place of the losses of a step that has none. The form shows it without a warning sign.
const None = "No data is lost in this step."
