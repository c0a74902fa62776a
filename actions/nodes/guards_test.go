package nodes

import (
	"testing"

	"github.com/galeratop/galeratop/model/judge/effect"
)

func TestEveryActionDeclaresWhatItDoesAndEveryGuardIsAccountedFor(t *testing.T) {
	for _, row := range nodeRows {
		if row.does == nil {
			t.Errorf("%s does not declare what it does", row.id)
		}
	}
	for g := range effect.Count {
		if _, ok := guards[g]; !ok {
			t.Errorf("guard %d is not in the table", g)
		}
	}
}
