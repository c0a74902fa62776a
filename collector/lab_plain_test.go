package collector

import (
	"context"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/galeratop/galeratop/internal/testkit/lab/cluster"
	"github.com/galeratop/galeratop/internal/testkit/tier"
	"github.com/galeratop/galeratop/model"
)

// TestServersWithoutGaleraBesideARealCluster distinguishes asynchronous replicas from members with Galera switched off,
// which need opposite advice.
func TestServersWithoutGaleraBesideARealCluster(t *testing.T) {
	tier.Nightly(t)
	t.Parallel()
	c := cluster.Start(t, 3, cluster.WithOption("log_bin", "binlog"), cluster.WithOption("server_id", "7"), cluster.WithOption("log_slave_updates", "ON"))
	runSteps(t, c, []labStep{
		{"an asynchronous replica", besideReplica},
		{"a link into the cluster", linkInto},
		{"a member that is switched off while it runs", switchedOffLive},
		{"a member that starts without Galera", startedWithout},
	}...)
}

func beside(c *cluster.Cluster, extra *cluster.Node, user string) Options {
	return Options{Seeds: []string{c.Node(1).Address, extra.Address}, Driver: credentials(user)}
}

func besideReplica(t *testing.T, c *cluster.Cluster) {
	ctx := timeoutContext(t, 2*time.Minute)
	extra, err := c.Plain(ctx)
	must(t, err)
	w := watch(t, beside(c, extra, "mon"))
	w.expect(incident{
		rule: "no-member", level: model.LevelWarning, within: 8, title: "", names: " is not a cluster member: it runs without Galera and replicates from nowhere",
		watched: "a console that is given a member's address does not know of it",
	})
	low := watch(t, beside(c, extra, "monitor"))
	f := low.expect(incident{
		rule: "no-member", level: model.LevelWarning, within: 8, names: " runs without Galera: an asynchronous replica, or a server with writes of its own",
		watched: "likewise",
	})
	if i := slices.IndexFunc(f.Do, func(s string) bool { return strings.Contains(s, "grastate.dat") }); i >= 0 && !strings.HasPrefix(f.Do[i], "If it is a replica, leave it") {
		t.Errorf("advised: %q", f.Do)
	}
	must(t, extra.Follow(ctx, c.Node(1)))
	calm := func(s *model.Snapshot) bool {
		return s.Headline.Level == model.LevelOK && strings.HasPrefix(s.Headline.Text, "3 of 3 nodes Synced, Primary, with 1 asynchronous replica") &&
			!slices.ContainsFunc(s.Findings, func(f model.Finding) bool { return f.Level > model.LevelNotice })
	}
	w.within(14, "a replica", calm)
	low.within(14, "a replica, and clients that cannot be seen without privileges", func(s *model.Snapshot) bool {
		return finding(s, "no-member") == nil && len(s.Findings) > 0 && s.Findings[0].Rule == "clients-unseen"
	})
	for _, account := range []string{"mon", "lab"} {
		checkLate(t, []*watcher{watchFirst(t, c, account)}, func(s *model.Snapshot) bool {
			return finding(s, "replicas-unwatched") != nil && strings.Contains(s.Headline.Text, "not checked")
		})
	}
	must(t, extra.Exec(ctx, "STOP SLAVE"))
	late := watch(t, beside(c, extra, "mon"))
	late.within(6, "a replica that is stopped", calm)
	for range 12 {
		// On a busy machine a server may miss a tick, which the headline rightly reports.
		if w.next(); !allAnswer(w.last) {
			w.within(3, "an answer from every server", allAnswer)
		}
		if !calm(w.last) {
			t.Fatalf("%s: %s", w.last.Headline.Text, findings(w.last))
		}
	}
	must(t, extra.Stop(ctx))
}

func allAnswer(s *model.Snapshot) bool {
	return !slices.ContainsFunc(s.Nodes, func(n *model.Node) bool { return !n.Up() })
}

func switchedOffLive(t *testing.T, c *cluster.Cluster) {
	ctx := timeoutContext(t, time.Minute)
	w := watchAll(t, c)
	w.shows("three nodes", synced(3))
	must(t, c.Node(3).Exec(ctx, "SET GLOBAL wsrep_on = OFF"))
	w.expect(incident{
		rule: "unreplicated", level: model.LevelCritical, within: 5, about: "db3",
		proof: rows("db3", "wsrep_on", "OFF", "db3", "wsrep_cluster_status", "Primary"),
	})
	must(t, c.Node(3).Exec(ctx, "SET GLOBAL wsrep_on = ON"))
	w.shows("three nodes again", synced(3))
	w.waitQuiet(8)
}

func startedWithout(t *testing.T, c *cluster.Cluster) {
	ctx := timeoutContext(t, 2*time.Minute)
	w := watchAll(t, c)
	w.shows("three nodes", synced(3))
	must(t, c.Node(3).Stop(ctx))
	c.Node(3).SetOption("wsrep_on", "OFF")
	must(t, c.Node(3).Launch(ctx))
	must(t, c.Node(3).WaitStatus(ctx, "wsrep_cluster_status", "Disconnected"))
	w.expect(incident{
		rule: "unreplicated", level: model.LevelCritical, within: 14, about: "db3",
		proof: rows("db3", "wsrep_on", "OFF", "db3", "asynchronous replication", "OFF", "db3", "wsrep_cluster_address", "gcomm://"),
	})
	c.Node(3).Unset("wsrep_on")
	must(t, c.Node(3).Stop(ctx))
	must(t, c.Node(3).Start(ctx))
	w.shows("three nodes again", synced(3))
	w.waitQuiet(8)
}

// linkInto sets up the usual migration: a member replicates from the old server.
func linkInto(t *testing.T, c *cluster.Cluster) {
	ctx := timeoutContext(t, 3*time.Minute)
	source, err := c.Plain(ctx)
	must(t, err)
	must(t, source.Exec(ctx, "CREATE DATABASE IF NOT EXISTS moved", "CREATE TABLE moved.t (id INT PRIMARY KEY, v INT)"))
	must(t, c.Node(2).Exec(ctx, "CREATE DATABASE IF NOT EXISTS moved", "CREATE TABLE moved.t (id INT PRIMARY KEY, v INT)"))
	must(t, c.Node(2).Follow(ctx, source))
	t.Cleanup(func() { _ = c.Node(2).Exec(context.Background(), "STOP SLAVE", "RESET SLAVE ALL") })
	w := watch(t, Options{Seeds: []string{c.Node(1).Address}, Driver: credentials("mon")})
	w.within(14, "the source, found from the member that follows it", func(s *model.Snapshot) bool {
		return s.Headline.Level == model.LevelOK && strings.Contains(s.Headline.Text, "3 of 3 nodes Synced, Primary, with 1 source outside")
	})
	breaks := []struct {
		name, cause string
		level       model.Level
		do, mend    func()
	}{
		{"a duplicate key", "it already has a row with that key", model.LevelCritical, func() {
			must(t, c.Node(3).Exec(ctx, "INSERT INTO moved.t VALUES (1, 1)"))
			c.Node(2).AwaitCount(ctx, t, "SELECT COUNT(*) FROM moved.t WHERE id = 1", 1)
			must(t, source.Exec(ctx, "INSERT INTO moved.t VALUES (1, 2)"))
		}, func() { must(t, c.Node(2).Exec(ctx, "DELETE FROM moved.t WHERE id = 1", "START SLAVE")) }},
		{"a missing row", "it lacks a row that was changed", model.LevelCritical, func() {
			must(t, c.Node(3).Exec(ctx, "DELETE FROM moved.t WHERE id = 1"))
			c.Node(2).AwaitCount(ctx, t, "SELECT COUNT(*) FROM moved.t WHERE id = 1", 0)
			must(t, source.Exec(ctx, "UPDATE moved.t SET v = 3 WHERE id = 1"))
		}, func() { must(t, c.Node(2).Exec(ctx, "INSERT INTO moved.t VALUES (1, 2)", "START SLAVE")) }},
		{"a conflict with another member", "applies nothing", model.LevelWarning, func() { abortApplier(ctx, t, c, source) }, func() { must(t, c.Node(2).Exec(ctx, "START SLAVE")) }},
		{"a stopped applier", "applies nothing", model.LevelWarning, func() {
			must(t, c.Node(2).Exec(ctx, "STOP SLAVE SQL_THREAD"))
		}, func() { must(t, c.Node(2).Exec(ctx, "START SLAVE")) }},
		{"a wrong password", "the source rejects its account", model.LevelCritical, func() {
			must(t, c.Node(2).Exec(ctx, "STOP SLAVE", "CHANGE MASTER TO MASTER_PASSWORD='no'", "START SLAVE"))
		}, func() {
			must(t, c.Node(2).Exec(ctx, "STOP SLAVE", "CHANGE MASTER TO MASTER_PASSWORD='lab'", "START SLAVE"))
		}},
		{"a dead source", "cannot be reached", model.LevelCritical, func() { must(t, source.Stop(ctx)) }, func() { must(t, source.Launch(ctx)) }},
	}
	for _, b := range breaks {
		b.do()
		says := func(s *model.Snapshot) bool {
			return s.Headline.Level == b.level && strings.Contains(s.Headline.Text, b.cause)
		}
		w.within(5, b.name, says)
		watch(t, Options{Seeds: []string{c.Node(1).Address}, Driver: credentials("mon")}).within(4, b.name+", to who comes late", says)
		b.mend()
		w.within(90, "the link is well again after "+b.name, func(s *model.Snapshot) bool { return s.Headline.Level == model.LevelOK })
	}
}

// abortApplier writes a row on one member that the link's applier on another has changed but not committed. The applier
// loses and stops without an error.
func abortApplier(ctx context.Context, t *testing.T, c *cluster.Cluster, source *cluster.Node) {
	must(t, source.Exec(ctx, "INSERT INTO moved.t VALUES (7, 0), (8, 0)"))
	c.Node(3).AwaitCount(ctx, t, "SELECT COUNT(*) FROM moved.t WHERE id IN (7, 8)", 2)
	holder, err := c.Node(2).DB().BeginTx(ctx, nil)
	must(t, err)
	defer func() { _ = holder.Rollback() }()
	_, err = holder.ExecContext(ctx, "SELECT * FROM moved.t WHERE id = 8 FOR UPDATE")
	must(t, err)
	must(t, source.Exec(ctx, "UPDATE moved.t SET v = v + 1 WHERE id IN (7, 8) ORDER BY id"))
	c.Node(2).AwaitCount(ctx, t, "SELECT COUNT(*) FROM information_schema.INNODB_TRX WHERE trx_state = 'LOCK WAIT'", 1)
	must(t, c.Node(3).Exec(ctx, "UPDATE moved.t SET v = 100 WHERE id = 7"))
	c.Node(2).AwaitCount(ctx, t, "SELECT COUNT(*) FROM information_schema.PROCESSLIST WHERE COMMAND = 'Slave_SQL'", 0)
}
