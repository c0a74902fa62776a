// Package step lets advice that can hurt declare its effect.
//
// A rule whose advice cannot hurt writes Finding.Do, and any other rule Finding.Advice, but none both. Code that
// changes a finding that it has not made uses Of, Set and Add, which work on either.
package step

import (
	"slices"

	"github.com/galeratop/galeratop/model"
)

// Step is one entry of a finding's advice. Its Effect is empty if it cannot hurt.
type Step = model.DraftStep

// On returns a step on some nodes, given by their IDs.
func On(effect model.Effect, text string, nodes ...string) Step {
	return Step{Text: text, Step: model.Step{Effect: effect, Nodes: nodes}}
}

// Cure is On for a step that promises to end the trouble.
func Cure(effect model.Effect, text string, nodes ...string) Step {
	s := On(effect, text, nodes...)
	s.Cures = true
	return s
}

// Kill returns a step that ends a thread.
func Kill(node string, thread uint64, text string) Step {
	s := On(model.EffectKill, text, node)
	s.Thread = thread
	return s
}

// Local marks a step that touches nothing on which the cluster depends; see model.DraftStep.
func Local(s Step) Step {
	s.Local = true
	return s
}

// Then returns a step without an effect that is right only after the one before it.
func Then(text string) Step { return Step{Text: text, Follows: true} }

// Harmless returns steps without an effect.
func Harmless(texts ...string) []Step {
	steps := make([]Step, len(texts))
	for i, text := range texts {
		steps[i].Text = text
	}
	return steps
}

// Join returns the advice of a finding or a bottleneck as one new list.
func Join(do []string, advice []Step) []Step { return append(Harmless(do...), advice...) }

// Of returns the advice of a draft.
func Of(f *model.Finding) []Step { return Join(f.Do, f.Advice) }

// Set replaces the advice of a draft.
func Set(f *model.Finding, steps []Step) { f.Do, f.Advice = nil, steps }

// Add appends to the advice of a draft.
func Add(f *model.Finding, steps ...Step) { Set(f, append(Of(f), steps...)) }

// Allowed is Of without the steps that the finding has no proof for: a guess keeps none that cannot be undone, but
// for the kill of the one thread that it names as the likeliest.
func Allowed(f *model.Finding) []Step {
	return slices.DeleteFunc(Of(f), func(s Step) bool {
		reversible := s.Effect == "" || s.Effect == model.EffectDesync
		likeliest := s.Thread != 0 && s.Thread == f.Thread
		return !reversible && !likeliest && len(f.Rivals) > 0
	})
}

// Render returns a finding that is no draft any more, with these steps as its Do and Steps.
func Render(f model.Finding, steps []Step) model.Finding {
	f.Do, f.Steps, f.Advice = make([]string, len(steps)), nil, nil
	for i, s := range steps {
		f.Do[i], s.Do = s.Text, i
		if s.Effect != "" {
			f.Steps = append(f.Steps, s.Step)
		}
	}
	return f
}
