package console

import (
	"testing"

	"github.com/galeratop/galeratop/actions"
	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/model/mark"
)

func TestPrivacyMasksOnlyTheMarkedPartsOfAPlan(t *testing.T) {
	const undo = "SET GLOBAL wsrep_provider_options = 'pc.weight=1'"
	p := &actions.Plan{Undo: undo}
	p.AddEffect("the report of " + mark.User("report") + " ends")
	p.Split()
	e := &Env{Privacy: true, Snap: &model.Snapshot{}}
	e.LearnPlan(p)
	if got := e.RedactPlan(p.Undo); got != undo {
		t.Error(got)
	}
	if got := e.RedactPlan(p.Effects()[0]); p.Effects()[0] != "the report of report ends" || got != "the report of "+e.User("report")+" ends" {
		t.Errorf("%q became %q", p.Effects()[0], got)
	}
}
