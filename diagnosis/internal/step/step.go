// Package step lets advice that can hurt declare its effect. As with package mark, the declaration travels in the draft
// of the sentence, so that rules can join and reorder their advice freely.
package step

import (
	"encoding/json"
	"strings"

	"github.com/galeratop/galeratop/model"
)

// sign is a noncharacter, which model.Printable drops from every text of a server.
const sign = "\uFDEF"

// Step is one entry of a finding's advice. Its Effect is empty if it cannot hurt.
type Step struct {
	model.Step
	Text string
}

// On returns the draft of a step on some nodes, given by their IDs.
func On(effect model.Effect, text string, nodes ...string) string {
	return draft(model.Step{Effect: effect, Nodes: nodes}, text)
}

// Cure is On for a step that promises to end the trouble.
func Cure(effect model.Effect, text string, nodes ...string) string {
	return draft(model.Step{Effect: effect, Nodes: nodes, Cures: true}, text)
}

// Kill returns the draft of a step that ends a thread.
func Kill(node string, thread uint64, text string) string {
	return draft(model.Step{Effect: model.EffectKill, Nodes: []string{node}, Thread: thread}, text)
}

func draft(s model.Step, text string) string {
	declaration, _ := json.Marshal(s) //nolint:errchkjson // it has only strings and numbers
	return text + sign + string(declaration)
}

// Of returns the steps of a draft. A guess keeps none that cannot be undone.
func Of(f *model.Finding) []Step {
	steps := make([]Step, 0, len(f.Do))
	for _, draft := range f.Do {
		text, declaration, declared := strings.Cut(draft, sign)
		s := Step{Text: text}
		if declared && json.Unmarshal([]byte(declaration), &s.Step) != nil {
			panic("text was appended to a declared step")
		}
		if reversible := s.Effect == "" || s.Effect == model.EffectDesync; reversible || len(f.Rivals) == 0 {
			steps = append(steps, s)
		}
	}
	return steps
}

// Harmless returns steps without an effect.
func Harmless(texts ...string) []Step {
	steps := make([]Step, len(texts))
	for i, text := range texts {
		steps[i].Text = text
	}
	return steps
}

// Render returns a finding with these steps as its advice.
func Render(f model.Finding, steps []Step) model.Finding {
	f.Do, f.Steps = make([]string, len(steps)), nil
	for i, s := range steps {
		f.Do[i], s.Do = s.Text, i
		if s.Effect != "" {
			f.Steps = append(f.Steps, s.Step)
		}
	}
	return f
}
