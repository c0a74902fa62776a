package actions

// This file marks the sentences of a plan that say what is lost or at risk.

// AddRisk adds effects that the person who confirms a plan must see. Call it after the plan's other effects are set, with
// the worst first.
func (p *Plan) AddRisk(texts ...string) {
	p.Effects, p.Risks = append(p.Effects, texts...), append(p.Risks, texts...)
}

// AddLoss adds the risk that says which data is lost.
func (p *Plan) AddLoss(text string) {
	p.AddRisk(text)
	p.Loss = text
}

// AddUnknown adds a risk that cannot be checked.
func (p *Plan) AddUnknown(texts ...string) {
	p.Unknowns, p.Risks = append(p.Unknowns, texts...), append(p.Risks, texts...)
}

// NoLoss stands in the place of the losses of a step that has none. The form shows it without a warning sign.
const NoLoss = "No data is lost in this step."
