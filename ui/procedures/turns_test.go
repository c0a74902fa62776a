package procedures

import (
	"strings"
	"testing"

	"github.com/galeratop/galeratop/actions/rolling"
	"github.com/galeratop/galeratop/actions/steps"
)

func TestUpgradesCountTheirProgressLikeRestarts(t *testing.T) {
	for _, situation := range []string{rolling.Name, rolling.UpgradeName} {
		m := &steps.Move{Situation: situation, Turns: []steps.Turn{{State: steps.Finished}, {State: steps.Pending}}}
		if got := new(Walkthrough).progress(m); !strings.Contains(got, "1 of 2") {
			t.Errorf("%s: %q", situation, got)
		}
	}
}
