package collector

import (
	"fmt"
	"slices"
	"testing"
	"time"

	"github.com/galeratop/galeratop/internal/testkit/lab/cluster"
	"github.com/galeratop/galeratop/internal/testkit/tier"
	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/model/threads"
)

// TestEachReleaseIsUnderstood has what was seen to differ between the releases of MariaDB.
func TestEachReleaseIsUnderstood(t *testing.T) {
	tier.Nightly(t, tier.On105, tier.OnOtherLTS)
	t.Parallel()
	c := cluster.Start(t, 2, cluster.WithPerformanceSchema(), cluster.WithOption("userstat", "ON"),
		cluster.WithOption("wsrep_slave_threads", "4"))
	must(t, c.Node(1).Exec(timeoutContext(t, time.Minute), "INSTALL SONAME 'metadata_lock_info'", "INSTALL SONAME 'disks'",
		"CREATE DATABASE app", "CREATE TABLE app.t (id INT PRIMARY KEY)", "CREATE TABLE app.other (id INT PRIMARY KEY)"))
	runSteps(t, c, []labStep{
		{"every statement", func(t *testing.T, c *cluster.Cluster) { runAllStatements(t, c.Addresses()[0], model.FlavourMariaDB) }},
		{"appliers rest after a join and after schema changes", appliersRest},
		{"the holder of a metadata lock is not the oldest sleeper", holderAmongSleepers},
		{"a COMMIT waits for a read lock", commitBehindReadLock},
	}...)
}

func appliersRest(t *testing.T, c *cluster.Cluster) {
	watchAll(t, c).within(10, "idle appliers", func(s *model.Snapshot) bool {
		return synced(2)(s) && !slices.ContainsFunc(s.Nodes, func(n *model.Node) bool { return !threads.AppliersIdle(n) })
	})
}

func holderAmongSleepers(t *testing.T, c *cluster.Cluster) {
	ctx, n := timeoutContext(t, time.Minute), c.Node(1)
	older := connectTo(ctx, t, n, "BEGIN", "SELECT * FROM app.other")
	defer older.end()
	time.Sleep(2 * time.Second)
	holder := connectTo(ctx, t, n, "BEGIN", "SELECT * FROM app.t")
	// A replicated change would abort the holder.
	alter := connectTo(ctx, t, n, "SET wsrep_on = OFF").runs(ctx, "ALTER TABLE app.t COMMENT 'new'")
	defer alter.end()
	defer holder.end()
	w := watchAll(t, c)
	w.shows("two nodes", synced(2))
	w.within(12, "the holder that the server lists", func(s *model.Snapshot) bool {
		return slices.ContainsFunc(threads.Waits(named(s, n.Name)), func(wait model.LockWait) bool {
			return wait.Waiter == alter.id && wait.Blocker == holder.id && !wait.Inferred
		})
	})
}

func commitBehindReadLock(t *testing.T, c *cluster.Cluster) {
	ctx, n := timeoutContext(t, time.Minute), c.Node(2)
	writer := connectTo(ctx, t, n, "BEGIN", "INSERT INTO app.other VALUES (1)")
	defer writer.end()
	holder := connectTo(ctx, t, n, "FLUSH TABLES WITH READ LOCK")
	defer holder.end()
	writer.runs(ctx, "COMMIT")
	watchAll(t, c).expectLockTree(fmt.Sprintf("%d[%d(read lock )]", holder.id, writer.id))
}
