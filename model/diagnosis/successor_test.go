package diagnosis

import (
	"testing"
	"time"

	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/model/diagnosis/rule"
)

func TestWhichFindingTakesOverAnIncident(t *testing.T) {
	type findings = []model.Finding
	rules := []rule.Rule{{ID: "cause", Covers: []string{"symptom"}}}
	on := func(id, node string, kind model.Kind, since int64) model.Finding {
		return model.Finding{Rule: id, About: node, Nodes: []string{node}, Kind: kind, Since: time.Unix(since, 0)}
	}
	fault := func(id, node string, since int64) model.Finding { return on(id, node, model.KindFault, since) }
	cause, symptom, old := fault("cause", "db1", 10), fault("symptom", "db2", 20), fault("other", "db2", 5)
	linked := cause
	linked.Cluster = "bank"
	for name, c := range map[string]struct {
		lost         model.Finding
		earlier, now findings
		want         int // index in now, or -1
	}{
		"its cause, on any node":      {symptom, nil, findings{fault("other", "db2", 30), cause}, 1},
		"its symptom":                 {cause, nil, findings{symptom}, 0},
		"its symptom on its own node": {cause, nil, findings{symptom, fault("symptom", "db1", 20)}, 1},
		"a later fault of the node":   {symptom, nil, findings{fault("other", "db2", 30)}, 0},
		"a new fault, dated back":     {symptom, nil, findings{old}, 0},
		"a fault of the cluster":      {symptom, nil, findings{{Rule: "other", Kind: model.KindFault}}, 0},
		"the next stage of a restart": {on("down", "db2", model.KindExposed, 1), nil, findings{on("joins", "db2", model.KindExposed, 9)}, 0},
		"a fault that was there":      {symptom, findings{old}, findings{old}, -1},
		"a fault of another node":     {symptom, nil, findings{fault("other", "db3", 30)}, -1},
		"a mere risk":                 {symptom, nil, findings{on("other", "db2", model.KindExposed, 30)}, -1},
		"a cause in a linked cluster": {symptom, nil, findings{linked}, -1},
	} {
		var want *model.Finding
		if c.want >= 0 {
			want = &c.now[c.want]
		}
		if got := successor(rules, &c.lost, c.earlier, c.now); got != want {
			t.Errorf("%s: %+v", name, got)
		}
	}
}
