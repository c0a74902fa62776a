package dialogs

import (
	"testing"

	"github.com/galeratop/galeratop/actions"
)

func TestChecksArePairedWhateverTheirWording(t *testing.T) {
	var before, now actions.Plan
	before.Add(actions.Require(true, "db2 answers", ""))
	before.Add(actions.Require(true, "2 nodes remain", ""))
	now.Add(actions.Check{ID: actions.CheckID{Name: "optional"}, Verdict: actions.Failed})
	now.Add(actions.Require(true, "db2 answers", ""))
	now.Add(actions.Require(false, "1 node remains", ""))
	if got := ChangedChecks(before.Checks, now.Checks); len(got) != 1 || got[0] != "no longer true: 1 node remains" {
		t.Error(got)
	}
}
