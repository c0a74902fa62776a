package collector

import (
	"context"
	"crypto/rand"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/galeratop/galeratop/internal/testkit/lab/cluster"
	"github.com/galeratop/galeratop/internal/testkit/tier"
	"github.com/galeratop/galeratop/model"
)

// TestWriteStopsOnARealCluster stalls all commits in several ways. The verdict must name the cause and blame nothing
// else.
func TestWriteStopsOnARealCluster(t *testing.T) {
	tier.Nightly(t, tier.Heavy)
	t.Parallel()
	disk := smallDisk(t)
	c := cluster.Start(t, 3, cluster.WithNodeOption("db3", "log_bin", filepath.Join(disk, "binlog")),
		cluster.WithOption("log_slave_updates", "ON"),
		cluster.WithTimeouts(cluster.Short))
	ctx := timeoutContext(t, 5*time.Minute)
	must(t, c.Node(1).Exec(ctx, "CREATE DATABASE IF NOT EXISTS big", "CREATE USER migrator@'%' IDENTIFIED BY 'm'", "GRANT ALL ON *.* TO migrator@'%'"))
	runSteps(t, c, []labStep{
		{"a schema change", stopBySchemaChange},
		{"a write-set that takes long to apply", stopByWriteSet},
		{"a lock, with an innocent sleeper beside its holder", stopByLock},
		{"a report that reads and a load in large commits stop nobody", stopByNobody},
		{"a full disk on a node that applies", func(t *testing.T, c *cluster.Cluster) { stopByDisk(t, c, disk) }},
	}...)
}

// smallDisk mounts a file system of a few megabytes.
func smallDisk(t *testing.T) string {
	t.Helper()
	dir := filepath.Join(os.TempDir(), "small-disk-"+rand.Text()) // the server's user may not enter t.TempDir
	must(t, os.Mkdir(dir, 0o755))
	asRoot(t, "mount", "-t", "tmpfs", "-o", "size=24m,mode=777", "tmpfs", dir)
	t.Cleanup(func() {
		asRoot(t, "umount", "-l", dir)
		_ = os.Remove(dir)
	})
	return dir
}

func asRoot(t *testing.T, argv ...string) {
	t.Helper()
	if os.Getuid() != 0 {
		argv = append([]string{"sudo", "-n"}, argv...)
	}
	if out, err := exec.Command(argv[0], argv[1:]...).CombinedOutput(); err != nil {
		t.Fatalf("%s: %v: %s", strings.Join(argv, " "), err, out)
	}
}

// waitWrites waits until commits resume.
func (w *watcher) waitWrites() {
	w.t.Helper()
	w.within(40, "the writes go on", func(s *model.Snapshot) bool {
		return finding(s, "no-writes") == nil && finding(s, "flow-control-standstill") == nil && s.Nodes[0].Rates.Committed.V > 0
	})
}

// expectNoHang requires that no node is reported hung and no other cause is blamed.
func (w *watcher) expectNoHang() {
	w.t.Helper()
	for _, rule := range []string{"certification-hung", "zombie", "slow-answer", "ddl-stall", "flow-control-standstill"} {
		if f := finding(w.last, rule); f != nil {
			w.t.Errorf("%s: %s", rule, f.Title)
		}
	}
}

// stopBySchemaChange adds a column whose default is slow to compute, so that a small table is enough.
func stopBySchemaChange(t *testing.T, c *cluster.Cluster) {
	ctx := timeoutContext(t, 90*time.Second)
	must(t, c.Node(1).Exec(ctx, "CREATE TABLE big.orders (id INT PRIMARY KEY)", "USE big", "INSERT INTO big.orders SELECT seq FROM seq_1_to_350"))
	w := watchAll(t, c)
	w.shows("three nodes", synced(3))
	startWriters(ctx, t, c)
	time.Sleep(2 * time.Second)
	altered := make(chan error, 1)
	go func() {
		altered <- c.Node(2).Exec(ctx, "/* V42 */ ALTER TABLE big.orders ADD COLUMN slow CHAR(32) DEFAULT (MD5(REPEAT(id, 3000000))), ALGORITHM=COPY")
	}()
	w.expect(incident{
		rule: "no-writes", level: model.LevelCritical, within: 12, title: "No writes for ", names: "s: ALTER TABLE big.orders by ", verdict: "No writes for ",
		proof: rows("db1", "the schema change", "ALTER TABLE big.orders", "db2", "the schema change", "ALTER TABLE big.orders", "", "clients waiting to write", " on db"),
	})
	w.expectNoHang()
	must(t, <-altered)
	w.waitWrites()
}

// stopByWriteSet changes rows without a primary key: the other nodes search for each, for twelve seconds or more, so that
// consoles that start late see it too.
func stopByWriteSet(t *testing.T, c *cluster.Cluster) {
	ctx := timeoutContext(t, 10*time.Minute) // the search cannot be ended, and takes minutes beside other tests
	must(t, c.Node(1).Exec(ctx, "CREATE TABLE big.log (a INT, b INT, pad CHAR(100) DEFAULT 'x')", "USE big", "INSERT INTO big.log (a, b) SELECT seq, seq FROM seq_1_to_15000"))
	w := watchAll(t, c)
	w.shows("three nodes", synced(3))
	startWriters(ctx, t, c)
	time.Sleep(2 * time.Second)
	must(t, c.Node(1).Exec(ctx, "UPDATE big.log SET b = b + 1"))
	f := w.expect(incident{
		rule: "no-writes", level: model.LevelCritical, within: 12, title: "No writes for ", names: "big.log has no primary key",
		verdict: "No writes for ",
		proof:   rows("", "clients waiting to write", " on db"),
	})
	if !slices.ContainsFunc(f.Evidence, func(e model.Evidence) bool {
		return e.Variable == "applies" && e.Node != "db1" && strings.Contains(e.Value, "UPDATE big.log")
	}) {
		t.Errorf("nobody applies it: %+v", f.Evidence)
	}
	w.expectNoHang()
	for _, n := range c.Nodes() { // how long that takes depends on the machine
		for left := 1; left > 0; w.next() {
			must(t, n.DB().QueryRowContext(ctx, "SELECT COUNT(*) FROM big.log WHERE a = b").Scan(&left))
		}
	}
	w.waitWrites()
}

// stopByLock has one client lock a table and go idle, and another go idle later. Nothing tells the two apart, so the
// holder is shown only if the server lists its locks.
func stopByLock(t *testing.T, c *cluster.Cluster) {
	ctx := timeoutContext(t, 90*time.Second)
	w := watchAll(t, c)
	w.shows("three nodes", synced(3))
	startWriters(ctx, t, c, c.Node(1))
	time.Sleep(2 * time.Second)
	holder, innocent := lockBeside(ctx, t, c.Node(3))
	f := w.expect(incident{
		rule: "no-writes", level: model.LevelCritical, within: 20, title: "No writes for ",
		names: "a lock on db3 blocks the writes, its holder is unknown", verdict: "No writes for ",
		proof: rows("db3", "locks", "metadata_lock_info"),
	})
	if f.Thread != 0 {
		t.Errorf("want no kill, got %q for thread %d", f.Action, f.Thread)
	}
	holder.end()
	innocent.end()
	w.waitWrites()
	must(t, c.Node(3).Exec(ctx, "INSTALL SONAME 'metadata_lock_info'"))
	holder, innocent = lockBeside(ctx, t, c.Node(3))
	f = w.expect(incident{
		rule: "no-writes", level: model.LevelCritical, within: 20, title: "No writes for ", names: fmt.Sprintf("s: thread %d on db3 holds a lock blocking the writes", holder.id), verdict: "No writes for ",
		proof: rows("db3", "holds the lock", fmt.Sprintf("thread %d of ", holder.id)),
	})
	if f.Thread != holder.id || f.Action != "kill-connection" || f.Nodes[0] != named(w.last, "db3").ID {
		t.Errorf("it ends thread %d on %q by %q, not %d", f.Thread, f.Nodes, f.Action, holder.id)
	}
	w.expectNoHang()
	holder.end()
	innocent.end()
	w.waitWrites()
}

func lockBeside(ctx context.Context, t *testing.T, n *cluster.Node) (holder, innocent *lockClient) {
	t.Helper()
	holder = connectTo(ctx, t, n, "LOCK TABLES shop.orders READ")
	t.Cleanup(holder.end) // or after a failure, the writers would wait for ever
	return holder, connectTo(ctx, t, n, "SELECT 1")
}

// stopByNobody runs heavy work that blocks no one and must raise no alarm.
func stopByNobody(t *testing.T, c *cluster.Cluster) {
	ctx := timeoutContext(t, 90*time.Second)
	w := watchAll(t, c)
	w.shows("three nodes", synced(3))
	w.waitQuiet(20)
	reader := connectTo(ctx, t, c.Node(2)).runs(ctx, "SELECT SLEEP(12), COUNT(*) FROM shop.orders")
	defer reader.end()
	for from := w.newest().Tick; w.last.Tick < from+12; w.next() {
		if w.last.Tick%4 == 0 {
			must(t, c.Node(1).Exec(ctx, "USE big", "INSERT INTO big.log (a, b) SELECT seq, seq FROM seq_1_to_30000"))
		}
		if f := finding(w.last, "no-writes"); f != nil {
			t.Errorf("a false alarm: %s", f.Title)
		}
	}
}

// stopByDisk fills a node's binary log disk. It must run last: the server rechecks for space only once a minute.
func stopByDisk(t *testing.T, c *cluster.Cluster, disk string) {
	ctx := timeoutContext(t, 90*time.Second)
	must(t, c.Node(3).Exec(ctx, "INSTALL SONAME 'disks'", "GRANT FILE ON *.* TO mon@'%'"))
	w := watchAll(t, c)
	w.shows("three nodes", synced(3))
	startWriters(ctx, t, c, c.Node(1), c.Node(2))
	fill(ctx, t, filepath.Join(disk, "other"))
	w.expect(incident{
		rule: "no-writes", level: model.LevelCritical, within: 30, title: "No writes for ", names: "s: the disk of db3 is full, ", verdict: "No writes for ",
		proof: rows("db3", "waiting for space", "Waiting for someone to free space", "db3", "free space", "binary logs"),
	})
	w.expectNoHang()
	c.Node(3).Crash()
	w.waitWrites()
}

// fill writes a file until there is no space left but some kilobytes.
func fill(ctx context.Context, t *testing.T, path string) {
	t.Helper()
	f, err := os.Create(path)
	must(t, err)
	for size := 1 << 20; size >= 1<<12; size /= 2 {
		for ctx.Err() == nil {
			if _, err := f.Write(make([]byte, size)); err != nil {
				break
			}
		}
	}
	must(t, f.Close())
}
