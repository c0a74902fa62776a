package diagnosis

import (
	"slices"
	"strings"

	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/model/diagnosis/rule"
	"github.com/galeratop/galeratop/model/diagnosis/step"
	"github.com/galeratop/galeratop/model/galera"
	"github.com/galeratop/galeratop/model/judge"
)

// advise holds the steps of a draft against its grade, the judge and the manager, and renders them.
func (d *Diagnosis) advise(f model.Finding, s *model.Snapshot) model.Finding {
	cluster := clusterOf(&f, s)
	steps := throughManager(&f, d.judgeSteps(&f, step.Allowed(&f), cluster), s)
	steps = d.judgeSteps(&f, steps, cluster) // the manager's too
	return graded(f, steps)
}

// judgeSteps puts the judge's objections in the place of steps, and withdraws the actions that would take them.
func (d *Diagnosis) judgeSteps(f *model.Finding, steps []step.Step, s *model.Snapshot) (out []step.Step) {
	var objection *judge.Objection
	for _, next := range steps {
		switch {
		case next.Effect != "":
			objection = judge.Advice(s, &next, judge.Threads{Failing: d.alsoFailing, Refusal: rule.KillRefusal})
		case !next.Follows:
			objection = nil
		}
		if objection == nil {
			out = append(out, next)
			continue
		}
		if f.Action == string(next.Effect) || (next.Thread != 0 && next.Thread == f.Thread) {
			f.Action, f.Thread = "", 0
		}
		instead := strings.TrimSpace(objection.String() + " " + next.Otherwise)
		said := slices.ContainsFunc(out, func(s step.Step) bool { return s.Text == instead })
		if !said && !next.Follows {
			out = append(out, step.Step{Text: instead})
		}
	}
	return out
}

// clusterOf returns the snapshot of a finding's cluster: nodes of another one can neither vote nor donate there.
func clusterOf(f *model.Finding, s *model.Snapshot) *model.Snapshot {
	if f.Cluster == "" || len(f.Nodes) == 0 {
		return s
	}
	return galera.ClusterOf(s, f.Nodes[0])
}

// alsoFailing reports whether any rule, confirmed or not, would have a node removed to let the writers go on.
func (d *Diagnosis) alsoFailing(id string) bool {
	for _, x := range d.seen {
		removes := func(s step.Step) bool { return s.Cures && judge.Removes(s.Effect) && slices.Contains(s.Nodes, id) }
		if slices.ContainsFunc(step.Allowed(&x.Finding), removes) {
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
