package diagnosis

import (
	"testing"
	"time"

	"github.com/galeratop/galeratop/internal/testkit/modeltest"
	"github.com/galeratop/galeratop/model"
)

func TestOnlyAKnownClusterWhosePortsAreAllClosedIsDown(t *testing.T) {
	for name, c := range map[string]struct {
		member time.Time
		third  model.FailureKind
		down   bool
	}{
		"all refuse":        {modeltest.Noon, model.FailRefused, true},
		"never seen":        {time.Time{}, model.FailRefused, false},
		"one is silent":     {modeltest.Noon, model.FailTimeout, false},
		"one denies access": {modeltest.Noon, model.FailAccess, false},
	} {
		s := diagnosed(Rules(), 8, func(_ int, a, b, third *model.Node) {
			for _, n := range []*model.Node{a, b, third} {
				modeltest.Down(n)
				n.Sample, n.Listed, n.Member = nil, false, c.member
			}
			third.Failure.Kind = c.third
		})
		if Undecided(s) == c.down || (c.down && s.Headline.Level != model.LevelCritical) {
			t.Errorf("%s: undecided %v, %+v", name, Undecided(s), s.Headline)
		}
	}
}
