package collector

import (
	"context"
	"testing"
	"time"

	"github.com/galeratop/galeratop/collector/db"
	"github.com/galeratop/galeratop/internal/testkit/lab/cluster"
	"github.com/galeratop/galeratop/model"
)

// diagnoseRefusal makes a Synced node reject clients, by wsrep_reject_queries and then by max_connections.
func diagnoseRefusal(t *testing.T, c *cluster.Cluster) {
	ctx := timeoutContext(t, 2*time.Minute)
	must(t, c.Node(2).Exec(ctx, "SET GLOBAL wsrep_reject_queries = ALL"))
	w := watchAll(t, c)
	w.expect(incident{
		rule: "rejects-queries", level: model.LevelWarning, within: 5, about: "db2",
		proof: rows("db2", "wsrep_reject_queries", "ALL"),
	})
	must(t, c.Node(2).Exec(ctx, "SET GLOBAL wsrep_reject_queries = NONE", "SET GLOBAL max_connections = 10"))
	busy := watchAll(t, c)
	busy.shows("three nodes", synced(3))
	full, letGo := context.WithCancel(ctx)
	defer letGo()
	cfg, err := credentials("shop")(c.Node(2).Address)
	must(t, err)
	for range 12 { // as many as there is room for
		s, err := db.Open(full, cfg)
		if err != nil {
			break
		}
		defer s.Close()
	}
	busy.expect(incident{
		rule: "turns-away", level: model.LevelWarning, within: 5, title: "db2 rejects new clients: all connections are in use",
	})
	must(t, c.Node(2).Exec(ctx, "SET GLOBAL max_connections = 151"))
	// Variables are read rarely while they are not on screen.
	busy.within(40, "it serves again", func(s *model.Snapshot) bool { return finding(s, "turns-away") == nil && synced(3)(s) })
}
