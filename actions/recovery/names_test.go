package recovery

import (
	"slices"
	"testing"

	"github.com/galeratop/galeratop/apart"
	"github.com/galeratop/galeratop/internal/testkit/modeltest"
	"github.com/galeratop/galeratop/model"
)

func TestAnUnknownMemberIsNotHiddenByItsNamesakes(t *testing.T) {
	for members, want := range map[int]int{2: 0, 3: 1} {
		w := &world{Evidence: &Evidence{Logs: map[string]*apart.Log{}}}
		for i, address := range []string{"a", "b"} {
			n := modeltest.Silent(address)
			n.SharedName = "galera"
			w.members = append(w.members, &node{Node: n})
			w.Logs[n.ID] = logOf(i, slices.Repeat([]model.Member{{Name: "galera"}}, members))
		}
		if got := w.strangers(); len(got) != want {
			t.Errorf("2 of %d members are known, and these are not: %v", members, got)
		}
	}
}
