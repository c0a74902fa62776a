package actions

import "slices"

// Prediction is a sentence about what follows from a plan.
type Prediction struct {
	Text string
	// Unknown is set if the sentence says what cannot be known beforehand.
	Unknown bool
	Harm    Harm
}

// Harm says whether a prediction must stay on the screen while its plan is confirmed.
type Harm uint8

// The degrees of harm.
const (
	Harmless  Harm = iota
	Risky          // something is lost or at risk
	LosesData      // it says which data is lost; a procedure that knows more says so in its place
)

// AddEffect adds what the plan does, where that harms nobody.
func (p *Plan) AddEffect(texts ...string) { p.predict(Prediction{}, texts) }

// AddRisk adds effects that the person who confirms a plan must see. Add the worst first.
func (p *Plan) AddRisk(texts ...string) { p.predict(Prediction{Harm: Risky}, texts) }

// AddLoss adds the risk that says which data is lost.
func (p *Plan) AddLoss(text string) { p.predict(Prediction{Harm: LosesData}, []string{text}) }

// AddUnknown adds what cannot be known, where that harms nobody.
func (p *Plan) AddUnknown(texts ...string) { p.predict(Prediction{Unknown: true}, texts) }

// AddUnknownRisk adds risks that cannot be checked.
func (p *Plan) AddUnknownRisk(texts ...string) {
	p.predict(Prediction{Unknown: true, Harm: Risky}, texts)
}

func (p *Plan) predict(kind Prediction, texts []string) {
	p.Predictions = slices.Clip(p.Predictions) // a copy of the plan may share them
	for _, text := range texts {
		kind.Text = text
		p.Predictions = append(p.Predictions, kind)
	}
}

// Effects returns what is predicted, harmless or not.
func (p *Plan) Effects() []string { return p.predicted(func(x Prediction) bool { return !x.Unknown }) }

// HarmlessEffects returns the effects that are no risks.
func (p *Plan) HarmlessEffects() []string {
	return p.predicted(func(x Prediction) bool { return !x.Unknown && x.Harm == Harmless })
}

// Unknowns returns what cannot be known, harmless or not.
func (p *Plan) Unknowns() []string { return p.predicted(func(x Prediction) bool { return x.Unknown }) }

// Risks returns the effects and unknowns that say what is lost or at risk, in the order in which they were added.
func (p *Plan) Risks() []string {
	return p.predicted(func(x Prediction) bool { return x.Harm != Harmless })
}

func (p *Plan) predicted(wanted func(Prediction) bool) (texts []string) {
	for _, x := range p.Predictions {
		if wanted(x) {
			texts = append(texts, x.Text)
		}
	}
	return texts
}
