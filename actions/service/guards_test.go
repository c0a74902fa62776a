package service

import (
	"testing"

	"github.com/galeratop/galeratop/internal/judge/effect"
)

func TestEveryOperationDeclaresWhatItDoesAndEveryGuardIsProved(t *testing.T) {
	for _, row := range hostRows {
		if row.does == nil {
			t.Errorf("%s does not declare what it does", row.id)
		}
	}
	for g := range effect.Count {
		if len(checksOf(g)) == 0 {
			t.Errorf("nothing proves guard %d", g)
		}
	}
}
