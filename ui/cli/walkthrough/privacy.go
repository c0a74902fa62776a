package walkthrough

import (
	"slices"

	"github.com/galeratop/galeratop/actions/steps"
	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/model/privacy"
)

// HideClients switches privacy mode on. Call it before Follow. Commands stay as they are, since they are to be run.
func (w *Walkthrough) HideClients() {
	w.redactor = privacy.NewRedactor()
	w.learn(w.Runner.Latest())
}

// learn notes the clients of a snapshot, and the sentences that a move may take from its findings.
func (w *Walkthrough) learn(s *model.Snapshot) {
	w.masking.Lock()
	defer w.masking.Unlock()
	if w.redactor != nil {
		w.redactor.Learn(s)
		w.redactor.RememberAll(s)
	}
}

// Mask returns a sentence as it may be shown.
func (w *Walkthrough) Mask(text string) string {
	w.masking.Lock()
	defer w.masking.Unlock()
	if w.redactor == nil {
		return text
	}
	return w.redactor.Action(text)
}

// masked returns a move as it may be shown.
func (w *Walkthrough) masked(m *steps.Move) *steps.Move {
	w.masking.Lock()
	defer w.masking.Unlock()
	return maskMove(w.redactor, m)
}

func maskMove(r *privacy.Redactor, m *steps.Move) *steps.Move {
	if r == nil || m == nil {
		return m
	}
	out := *m
	out.Name, out.Title, out.Means = r.Action(m.Name), r.Action(m.Title), r.Action(m.Means)
	out.Failed = r.Action(m.Failed)
	out.Found, out.Routine, out.Will = slices.Clone(m.Found), slices.Clone(m.Routine), slices.Clone(m.Will)
	for _, rows := range [][]model.Evidence{out.Found, out.Routine} {
		for i := range rows {
			rows[i].Value = r.Action(rows[i].Value)
		}
	}
	for i, text := range out.Will {
		if r.Marks(text) != nil { // a finding's advice; the others are our own, and may be commands
			out.Will[i] = r.Action(text)
		}
	}
	if m.Plan != nil {
		out.Plan = new(*m.Plan)
		out.Plan.Checks = slices.Clone(m.Plan.Checks)
		for i, c := range out.Plan.Checks {
			out.Plan.Checks[i].Evidence = r.Action(c.Evidence)
		}
	}
	out.Instead = maskMove(r, m.Instead)
	return &out
}
