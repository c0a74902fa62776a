package diagnosis

import (
	"slices"

	"github.com/galeratop/galeratop/diagnosis/internal/step"
	"github.com/galeratop/galeratop/internal/judge"
	"github.com/galeratop/galeratop/model"
)

// advise holds the steps of a draft against its grade, the judge and the manager, and renders them.
func (d *Diagnosis) advise(f model.Finding, s *model.Snapshot) model.Finding {
	steps := step.Of(&f)
	for i := range steps {
		if steps[i].Effect == "" {
			continue
		}
		if refusal := judge.Advice(s, &steps[i].Step, d.alsoFailing); refusal != nil {
			if f.Action == string(steps[i].Effect) {
				f.Action = ""
			}
			steps[i] = step.Step{Text: refusal.String()}
		}
	}
	steps = throughManager(&f, steps, s)
	return graded(f, steps)
}

// alsoFailing reports whether any rule, confirmed or not, would have a node removed to let the writers go on.
func (d *Diagnosis) alsoFailing(id string) bool {
	for _, x := range d.seen {
		removes := func(s step.Step) bool { return s.Cures && judge.Removes(s.Effect) && slices.Contains(s.Nodes, id) }
		if slices.ContainsFunc(step.Of(&x.Finding), removes) {
			return true
		}
	}
	return false
}

// graded returns a finding with its grade. Its rivals follow the steps, which are right whatever the cause: so every
// screen, report and program that shows advice shows them too.
func graded(f model.Finding, steps []step.Step) model.Finding {
	f.Grade = model.GradeOf(f.Rivals)
	for _, rival := range f.Rivals {
		steps = append(steps, step.Step{Text: rival.String()})
	}
	return step.Render(f, steps)
}
