package ui

import (
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/galeratop/galeratop/internal/demo"
	"github.com/galeratop/galeratop/model"
)

func TestABadDeploymentIsOneFindingUntilItIsRolledBack(t *testing.T) {
	t.Parallel()
	var began time.Time
	played(t, demo.Options{Scenario: "bad-deployment"}, 98*time.Second, func(_ *demo.Cluster, snap *model.Snapshot) {
		if began.IsZero() {
			began = snap.At
		}
		// The shop reads on all nodes, and takes a dump now and then.
		usual := func(f model.Finding) bool { return f.Rule == "stale-reads" || f.Rule == "backup" }
		f := slices.DeleteFunc(slices.Clone(snap.Findings), usual)
		switch at := snap.At.Sub(began); {
		case at > 25*time.Second && at < 74*time.Second:
			if len(f) != 1 || f[0].Rule != "statement-changed" || len(f[0].Nodes) != 3 || !strings.Contains(f[0].Title, "cart_items") {
				t.Errorf("at %v: %s", at, snap.Headline.Text)
			}
		case (at < 8*time.Second || at > 92*time.Second) && len(f) > 0:
			t.Errorf("at %v: %s", at, snap.Headline.Text)
		}
	})
}
