package recovery

import (
	"slices"
	"testing"

	"github.com/galeratop/galeratop/collector/splitbrain"
	"github.com/galeratop/galeratop/internal/testkit/modeltest"
	"github.com/galeratop/galeratop/model"
)

func TestAnUnknownMemberIsNotHiddenByItsNamesakes(t *testing.T) {
	for members, want := range map[int]int{2: 0, 3: 1} {
		cr, logs := &crash{}, map[string]*splitbrain.Log{}
		for i, address := range []string{"a", "b"} {
			n := modeltest.Silent(address)
			n.SharedName = "galera"
			logs[n.ID] = logOf(i, slices.Repeat([]model.Member{{Name: "galera"}}, members))
			cr.members = append(cr.members, &node{Node: n, log: logs[n.ID]})
		}
		cr.loggedView = splitbrain.LatestView(logs)
		if got := cr.strangers(nil); len(got) != want {
			t.Errorf("2 of %d members are known, and these are not: %v", members, got)
		}
	}
}
