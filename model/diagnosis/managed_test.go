package diagnosis

import (
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/model/playbook"
)

func TestANodeThatWasTurnedAwayGetsNoCommandThatStartsIt(t *testing.T) {
	n := failing("db3", model.LinkDown, model.FailRefused, time.Minute)
	n.Manager = &model.Manager{Kind: model.ManagerPacemaker, Resource: "galera", Member: "db3"}
	starts := func() bool {
		f := NewDiagnosis().advise(model.Finding{Rule: "silent", About: n.ID}, &model.Snapshot{Nodes: []*model.Node{n}})
		return strings.Contains(f.Do[0], playbook.Line(playbook.Start, n))
	}
	if !starts() {
		t.Error("a node that is merely down gets none")
	}
	n.Exit = &model.Exit{Reason: model.ExitReversed}
	if starts() {
		t.Error("it gets one")
	}
}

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
