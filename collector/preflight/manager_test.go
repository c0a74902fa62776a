package preflight

import (
	"slices"
	"strings"
	"testing"

	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/model/playbook"
)

func TestAManagerChangesTheAdviceButNeverBlocksItsOwnStart(t *testing.T) {
	pacemaker := &model.Manager{Kind: model.ManagerPacemaker, Resource: "galera", Member: "db1"}
	start := playbook.Line(playbook.Start, &model.Node{Manager: pacemaker})
	for _, guard := range []bool{false, true} {
		f := stopped(group())
		f.Guard = guard
		plain := Decide(f)
		f.Manager = pacemaker
		v := Decide(f)
		if v.Kind != JoinIST || v.Code != CodeSafe || slices.Contains(v.Do, plain.Do[0]) || !strings.HasSuffix(v.Do[0], start) {
			t.Errorf("%+v", v)
		}
		if !slices.ContainsFunc(v.Evidence, func(e model.Evidence) bool { return e.Variable == "manager" }) {
			t.Errorf("the manager is not named: %+v", v.Evidence)
		}
	}
}
