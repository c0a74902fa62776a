package collector

import (
	"testing"
	"time"

	"github.com/galeratop/galeratop/collector/db"
	"github.com/galeratop/galeratop/internal/testkit/lab/cluster"
	"github.com/galeratop/galeratop/internal/testkit/tier"
	"github.com/galeratop/galeratop/model"
)

// The status query is longer than its result, so it is prepared, unless the server refuses.
func TestTheStatementOfEachTickIsSentOnce(t *testing.T) {
	tier.Nightly(t)
	n := cluster.Start(t, 1).Node(1)
	ctx := timeoutContext(t, time.Minute)
	for _, kept := range []string{"100", "0"} {
		must(t, n.Exec(ctx, "SET GLOBAL max_prepared_stmt_count = "+kept))
		cfg, _ := credentials("lab")(n.Address)
		s, err := db.Open(ctx, cfg)
		must(t, err)
		received := func() int64 {
			var bytes int64
			must(t, s.Rows(ctx, "SHOW SESSION STATUS LIKE 'Bytes_received'", 1, func(r db.Row) { bytes = r.Num(1).V }))
			return bytes
		}
		sample := model.Sample{Server: s.Server}
		must(t, s.Ask(ctx, db.Status, &sample, 0))
		before := received()
		for range 10 {
			sample.Status = model.Status{}
			must(t, s.Ask(ctx, db.Status, &sample, 0))
			if !sample.Status.Uptime.Known || sample.Status.ClusterStatus != "Primary" {
				t.Fatalf("with room for %s statements: %+v", kept, sample.Status)
			}
		}
		if sent := received() - before; (sent < 1000) != (kept != "0") {
			t.Errorf("with room for %s statements, ten questions took %d bytes", kept, sent)
		}
		s.Close()
	}
}
