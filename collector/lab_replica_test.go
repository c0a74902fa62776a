package collector

import (
	"errors"
	"fmt"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/galeratop/galeratop/internal/testkit"
	"github.com/galeratop/galeratop/internal/testkit/lab/cluster"
	"github.com/galeratop/galeratop/internal/testkit/tier"
	"github.com/galeratop/galeratop/model"
)

// TestTroubleOfAPlainReplicaIsNamed uses the cluster only to host its standalone servers.
func TestTroubleOfAPlainReplicaIsNamed(t *testing.T) {
	tier.Nightly(t, tier.On118)
	t.Parallel()
	c := cluster.Start(t, 1, cluster.WithOption("log_bin", "binlog"), cluster.WithOption("log_slave_updates", "ON"))
	ctx := timeoutContext(t, 3*time.Minute)
	var servers []*cluster.Node
	for i := range 2 {
		n, err := c.Plain(ctx)
		must(t, err)
		n.SetOption("server_id", strconv.Itoa(90+i))
		must(t, errors.Join(n.Stop(ctx), n.Launch(ctx), n.WaitStatus(ctx, "Slave_running", "OFF")))
		must(t, n.Exec(ctx, "RESET MASTER"))
		servers = append(servers, n)
	}
	source, replica := servers[0], servers[1]
	host, port, _ := strings.Cut(source.Address, ":")
	must(t, replica.Exec(ctx, fmt.Sprintf("CHANGE MASTER TO MASTER_HOST='%s', MASTER_PORT=%s, MASTER_USER='lab', MASTER_PASSWORD='lab', MASTER_USE_GTID=slave_pos, MASTER_CONNECT_RETRY=1", host, port), "START SLAVE"))
	must(t, source.Exec(ctx, "CREATE DATABASE moved", "CREATE TABLE moved.t (id INT PRIMARY KEY, v INT)", "INSERT INTO moved.t VALUES (1, 1)"))
	replica.AwaitCount(ctx, t, "SELECT COUNT(*) FROM information_schema.TABLES WHERE TABLE_SCHEMA = 'moved'", 1)
	replica.AwaitCount(ctx, t, "SELECT COUNT(*) FROM moved.t", 1)

	options := Options{Seeds: []string{source.Address, replica.Address}, Driver: credentials("mon")}
	w := watch(t, options)
	calm := func(s *model.Snapshot) bool {
		return s.Headline.Level == model.LevelOK && !slices.ContainsFunc(s.Findings, func(f model.Finding) bool { return f.Level > model.LevelNotice })
	}
	w.within(14, "a healthy pair", func(s *model.Snapshot) bool { return calm(s) && len(s.Nodes) == 2 })

	found := func(rule string) func(*model.Snapshot) bool {
		return func(s *model.Snapshot) bool {
			return slices.ContainsFunc(s.Findings, func(f model.Finding) bool { return f.Rule == rule && f.Level >= model.LevelWarning })
		}
	}
	must(t, source.Exec(ctx, "SET GLOBAL rpl_semi_sync_master_timeout = 100, GLOBAL rpl_semi_sync_master_enabled = ON", "UPDATE moved.t SET v = 2"))
	watch(t, options).within(8, "semi-sync that no replica acknowledges", found("semi-sync-off"))
	must(t, source.Exec(ctx, "SET GLOBAL rpl_semi_sync_master_enabled = OFF"))

	const large, small = "INSERT INTO moved.t VALUES (50, LENGTH('%s'))", "INSERT INTO moved.t VALUES (51, 2)"
	for i, statement := range []string{fmt.Sprintf(large, strings.Repeat("x", 10<<20)), small} {
		id := strconv.Itoa(50 + i)
		must(t, replica.Exec(ctx, "SET STATEMENT sql_log_bin = 0 FOR INSERT INTO moved.t VALUES ("+id+", 1)"))
		must(t, source.Exec(ctx, statement))
		watch(t, options).within(20, "the statement that it stopped at, or at least that it did", func(s *model.Snapshot) bool {
			return found("link-broken")(s) && (statement != small || slices.ContainsFunc(s.Nodes, func(n *model.Node) bool {
				return len(n.Links()) == 1 && slices.Equal(n.Links()[0].Failed, []string{small})
			}))
		})
		must(t, replica.Exec(ctx, "SET STATEMENT sql_log_bin = 0 FOR DELETE FROM moved.t WHERE id = "+id, "START SLAVE"))
		replica.AwaitCount(ctx, t, "SELECT COUNT(*) FROM moved.t WHERE id = "+id, 1)
	}

	must(t, replica.Exec(ctx, "INSERT INTO moved.t VALUES (100, 1)"))
	w.within(14, "a write of its own", found("errant-writes"))
	watch(t, options).within(8, "a write of its own, to who comes late", found("errant-writes"))

	must(t, replica.Exec(ctx, "STOP SLAVE"))
	// This write gets the same number as the replica's own.
	must(t, source.Exec(ctx, "INSERT INTO moved.t VALUES (2, 1)", "FLUSH BINARY LOGS"))
	// The server keeps a log as long as somebody reads it, or a crash would need it.
	testkit.Await(t, "the purge", func() bool {
		var oldest string
		must(t, source.Exec(ctx, "PURGE BINARY LOGS BEFORE NOW() + INTERVAL 1 DAY"))
		must(t, source.DB().QueryRowContext(ctx, "SHOW BINARY LOGS").Scan(&oldest, new(int)))
		return oldest != "binlog.000001"
	})
	watch(t, options).within(8, "purged logs that a stopped replica needs", found("logs-purged"))
	must(t, replica.Exec(ctx, "START SLAVE"))
	broken := func(s *model.Snapshot) bool {
		return strings.Contains(s.Headline.Text, "has purged the binary logs it needs")
	}
	w.within(8, "purged logs", broken)
	watch(t, options).within(4, "purged logs, to who comes late", broken)
}
