package cluster

import (
	"context"
	"slices"
	"testing"

	"github.com/galeratop/galeratop/internal/testkit"
)

// AwaitCount waits until a query answers with a number. On a replica, its table may not be there yet.
func (n *Node) AwaitCount(ctx context.Context, tb testing.TB, query string, want int) {
	tb.Helper()
	var got int
	var err error
	if !testkit.Eventually(func() bool {
		err = n.DB().QueryRowContext(ctx, query).Scan(&got)
		return err == nil && got == want
	}) {
		tb.Fatalf("%s: %s: got %d, %v; want %d", n.Name, query, got, err, want)
	}
}

// AwaitSameRows waits until a table has one checksum on all these servers.
func AwaitSameRows(tb testing.TB, table string, servers ...*Node) {
	tb.Helper()
	testkit.Await(tb, "equal rows in "+table, func() bool {
		sums := make([]string, len(servers))
		for i, n := range servers {
			Must(tb, n.DB().QueryRowContext(tb.Context(), "CHECKSUM TABLE "+table).Scan(new(string), &sums[i]))
		}
		return len(slices.Compact(sums)) == 1
	})
}
