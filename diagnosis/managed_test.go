package diagnosis

import (
	"slices"
	"strings"
	"testing"

	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/model/playbook"
)

func TestNoAdviceGoesBehindTheBackOfAManager(t *testing.T) {
	mentions := func(f *model.Finding, words ...string) bool {
		text := strings.ToLower(strings.Join(f.Do, " "))
		return slices.ContainsFunc(words, func(w string) bool { return strings.Contains(text, w) })
	}
	for _, kind := range []model.ManagerKind{model.ManagerPacemaker, model.ManagerPerconaOperator, model.ManagerBitnami} {
		for _, c := range slices.Concat(splits(), losses(), members(), margins()) {
			for _, n := range c.nodes {
				n.Manager = &model.Manager{Kind: kind, Resource: "galera", Primitive: "galera", Member: n.Name}
			}
			for _, f := range diagnoseGroup(5, c.nodes...).Findings {
				byHand := mentions(&f, "grastate.dat", "pc.bootstrap", "systemctl", "bootstrap that", "bootstrap from")
				starts := mentions(&f, "start it", "restart it", "start the", "start a stopped") && !mentions(&f, strings.ToLower(kind.Name()))
				if byHand || starts || playbook.React(c.nodes[0].Manager, f.Action).Refuses {
					t.Errorf("%s under %s, action %q: %q", f.Rule, kind, f.Action, f.Do)
				}
			}
		}
	}
}
