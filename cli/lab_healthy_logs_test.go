package cli

import (
	"testing"
	"time"

	"github.com/galeratop/galeratop/internal/logs/errorlog"
	"github.com/galeratop/galeratop/internal/testkit/lab/cluster"
)

// hasNoTrace is for the log of a server with which all went well. A line that it has too is no evidence of anything.
func hasNoTrace(t *testing.T, node, log string) {
	t.Helper()
	joined := false
	for _, e := range errorlog.Parse(log, time.UTC) {
		joined = joined || (e.Kind == errorlog.Summary && e.Run.Joined)
		if e.Cause != nil {
			t.Errorf("%s: a healthy start yields %s: %s", node, e.Cause.ID, e.Text)
		}
	}
	if !joined {
		t.Errorf("%s: its log shows no start:\n%s", node, log)
	}
}

func TestHealthyStartsLogNoCause(t *testing.T) {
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
		hasNoTrace(t, n.Name, n.Log())
	}
}
