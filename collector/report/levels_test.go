package report

import (
	"testing"

	"github.com/galeratop/galeratop/model"
)

func TestOneFaultOfATableHasOneLevel(t *testing.T) {
	const warning, critical = model.LevelWarning, model.LevelCritical
	live, checked := finding("running-out", "shop.a", warning), finding("ids-run-out", "shop.a", critical)
	writes := finding("writes-stay", "", warning)
	writes.Blame.Tables = []string{"shop.a"}
	for name, c := range map[string]struct {
		live, checked model.Finding
		limits        model.Limits
		want          [2]model.Level
	}{
		"few IDs are left": {live, checked, nil, [2]model.Level{critical, critical}},
		"they go fast": {
			finding("running-out", "shop.a", critical), finding("ids-run-out", "shop.a", warning), nil,
			[2]model.Level{critical, critical},
		},
		"rows differ":   {writes, finding("not-replicated", "shop.a", critical), nil, [2]model.Level{critical, critical}},
		"another table": {live, finding("ids-run-out", "shop.b", critical), nil, [2]model.Level{warning, critical}},
		"another fault": {writes, checked, nil, [2]model.Level{warning, critical}},
		"the check is lowered": {
			live, checked, model.Limits{"ids-run-out": {Level: warning}}, [2]model.Level{warning, warning},
		},
		"the rule has a limit": {
			live, checked, model.Limits{"running-out": {Level: warning}}, [2]model.Level{warning, critical},
		},
	} {
		r := reported(c.checked)
		r.Findings = []model.Finding{c.live}
		r.Limit(c.limits)
		if got := [2]model.Level{r.Findings[0].Level, r.Checked.Findings[0].Level}; got != c.want {
			t.Errorf("%s: got %v, want %v", name, got, c.want)
		}
	}
}

func TestTheLevelOfOneTableDoesNotSpreadToAnother(t *testing.T) {
	writes := finding("writes-stay", "", model.LevelWarning)
	writes.Blame.Tables = []string{"shop.differs", "shop.alike"}
	r := reported(
		finding("not-replicated", "shop.differs", model.LevelCritical),
		finding("not-replicated", "shop.alike", model.LevelWarning),
	)
	r.Findings = []model.Finding{writes}
	r.Limit(nil)
	for _, f := range r.Checked.Findings {
		if isCritical := f.Level == model.LevelCritical; isCritical != (f.About == "shop.differs") {
			t.Errorf("%s is %v, want only shop.differs to be critical", f.About, f.Level)
		}
	}
}
