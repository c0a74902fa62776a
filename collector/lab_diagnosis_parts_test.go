package collector

import (
	"testing"
	"time"

	"github.com/galeratop/galeratop/internal/testkit/lab/cluster"
	"github.com/galeratop/galeratop/internal/testkit/tier"
	"github.com/galeratop/galeratop/model"
)

// TestAPartitionIsNoBootstrapOnARealCluster cuts off a recently restarted node and makes it Primary, then splits the
// cluster three ways.
func TestAPartitionIsNoBootstrapOnARealCluster(t *testing.T) {
	tier.Gate(t)
	t.Parallel()
	c := cluster.Start(t, 3, cluster.WithTimeouts(cluster.Short))
	ctx := timeoutContext(t, 4*time.Minute)
	w := watchAll(t, c)
	w.shows("three nodes", synced(3))
	must(t, c.Node(3).Stop(ctx))
	must(t, c.Node(3).Start(ctx))
	w.within(10, "the restart of db3", func(s *model.Snapshot) bool { return synced(3)(s) && !named(s, "db3").Restart.IsZero() })
	splitApart(ctx, t, c, 2, 2)
	w.expect(incident{
		rule: "split-brain", level: model.LevelCritical, within: 6, about: "db1 db2 db3", names: " db1+db2 and db3 ",
		proof: rows("db3", "wsrep_cluster_conf_id", "", "db3", "wsrep_cluster_status", "Primary"),
	})

	for _, n := range c.Nodes()[:2] {
		must(t, n.Isolate(ctx))
	}
	for _, n := range c.Nodes()[:2] {
		must(t, n.WaitStatus(ctx, "wsrep_cluster_status", "non-Primary"))
		must(t, n.Exec(ctx, "SET GLOBAL wsrep_provider_options = 'pc.bootstrap=1'"))
		waitPrimary(ctx, t, n)
	}
	w.expect(incident{
		rule: "split-brain", level: model.LevelCritical, within: 6, about: "db1 db2 db3", names: " db1 and db2 and db3 ",
	})
}
