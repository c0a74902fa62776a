package recovery

import (
	"slices"
	"testing"

	"github.com/galeratop/galeratop/model"
)

func TestOneAnswerDeclaresAllSilentMembers(t *testing.T) {
	for name, w := range map[string]fixture{"non-Primary": survivor(), "crashed": allCrashed()} {
		w.unreadable(2)
		w.unreadable(3)
		a := newAssistant(t, w, "")
		m := a.Next()
		if !slices.Contains(m.Lost, majorityRisk) {
			t.Errorf("%s: want the risk of a majority in %q", name, m.Lost)
		}
		if err := a.Answer(m, "db2 and db3 are dead"); err != nil {
			t.Fatalf("%s: %v", name, err)
		}
		if m = a.Next(); m.Question != nil && m.Question.Dead {
			t.Errorf("%s: it still asks: %s", name, signature(m))
		}
	}
}

func TestADamagedIndexIsRepairedBeforeItsNodeIsRebuilt(t *testing.T) {
	w := newFixture(3)
	w.running(3)
	const line = "mariadbd: Index for table './shop/log.MYI' is corrupt; try to repair it"
	w.node(3).Flaws = []model.Flaw{{Kind: model.FlawDamaged, At: noon, Proof: line}}
	if m := w.next(); m.Code != codeRepair {
		t.Errorf("got %s, want a repair", signature(m))
	}
	w.declare("rebuild db3")
	if m := w.next(); m.Order == nil || m.Order.Node != w.node(3).ID {
		t.Errorf("got %s, want the stop of db3", signature(m))
	}
}
