package starts

import (
	"testing"

	"github.com/galeratop/galeratop/internal/labtest"
	"github.com/galeratop/galeratop/internal/testkit/lab/cluster"
	"github.com/galeratop/galeratop/internal/testkit/tier"
)

func TestHealthyStartsLogNoCause(t *testing.T) {
	tier.Nightly(t, tier.On105, tier.On118, tier.OnOtherLTS)
	c := cluster.Start(t, 3)
	for i, n := range c.Nodes()[1:] {
		must(t, n.Stop(t.Context()))
		must(t, c.Node(1).Exec(t.Context(), "CREATE OR REPLACE DATABASE missed"))
		if bySST := i > 0; bySST {
			must(t, n.Wipe(t.Context()))
		}
		must(t, n.Start(t.Context()))
	}
	for _, n := range c.Nodes() {
		labtest.HasNoTrace(t, n.Name, n.Log())
	}
}
