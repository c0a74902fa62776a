package cluster

import (
	"context"
	"testing"

	"github.com/galeratop/galeratop/internal/testkit/tier"
)

// Start starts n nodes for a test and closes them in its cleanup, printing the tail of each error log if the test
// failed. Three nodes take about ten seconds, so share a cluster between
// subtests.
//
//	c := cluster.Start(t, 3)
//	c.Node(2).Crash()
//	err := c.Node(1).WaitStatus(t.Context(), "wsrep_cluster_size", "2")
//
// A wait without a deadline times out after two minutes. GALERATOP_LAB_UPGRADED=db1 runs any test in the middle of a
// rolling upgrade, and this runs it entirely on another release:
//
//	go test -exec "$PWD/internal/testkit/lab/cluster/enter.sh /var/cache/galeratop-lab/trixie"
func Start(tb testing.TB, n int, opts ...Option) *Cluster {
	tb.Helper()
	requireLab(tb)
	ctx, cancel := context.WithTimeout(tb.Context(), maxWait)
	defer cancel()
	c, err := New(ctx, n, opts...)
	if err != nil {
		tb.Fatalf("lab: %v", err)
	}
	tb.Cleanup(func() {
		if tb.Failed() {
			for _, node := range c.Nodes() {
				tb.Logf("%s, end of the error log:\n%s", node.Name, node.logTail())
			}
		}
		if err := c.Close(); err != nil {
			tb.Errorf("lab: %v", err)
		}
	})
	return c
}

// requireLab fails a test that names no tier, or if the software is missing.
func requireLab(tb testing.TB) {
	tb.Helper()
	tier.Require(tb)
	if err := Missing(); err != nil {
		tb.Fatalf("lab: %v, and GALERATOP_LAB is set", err)
	}
}

// Must ends the test at an error.
func Must(tb testing.TB, err error) {
	tb.Helper()
	if err != nil {
		tb.Fatal(err)
	}
}
