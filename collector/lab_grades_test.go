package collector

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/galeratop/galeratop/internal/testkit/harm"
	"github.com/galeratop/galeratop/internal/testkit/lab/cluster"
	"github.com/galeratop/galeratop/internal/testkit/tier"
	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/model/diagnosis"
)

// installed starts three nodes as MariaDB is installed, with an application and an account that has only PROCESS.
func installed(t *testing.T, options ...cluster.Option) *cluster.Cluster {
	t.Helper()
	c := cluster.Start(t, 3, options...)
	must(t, c.Node(1).Exec(timeoutContext(t, time.Minute), "CREATE DATABASE app",
		"CREATE USER least@'%' IDENTIFIED BY 'least'", "GRANT PROCESS ON *.* TO least@'%'",
		"CREATE USER app@'%' IDENTIFIED BY 'app'", "GRANT ALL ON app.* TO app@'%'",
		"CREATE TABLE app.t (id INT AUTO_INCREMENT PRIMARY KEY, v INT)", "CREATE TABLE app.other LIKE app.t",
		"INSERT INTO app.t VALUES (1, 0)"))
	return c
}

// coldVerdict returns what a check that starts now finds by a rule, and fails without that or with another verdict.
func coldVerdict(t *testing.T, c *cluster.Cluster, account, rule string, verdict model.Level) *model.Finding {
	t.Helper()
	w := watch(t, Options{Seeds: c.Addresses(), Driver: credentials(account), Interval: 500 * time.Millisecond})
	defer w.stop()
	s := w.Settle(t.Context(), w.last)
	f := finding(s, rule)
	if f == nil || s.Headline.Level != verdict || diagnosis.Undecided(s) {
		t.Fatalf("no %s with a verdict of %v: %s%s", rule, verdict, describeNodes(s), findings(s))
	}
	return f
}

func TestSymptomsThatAreHabitsOnlyGetANotice(t *testing.T) {
	tier.Nightly(t)
	t.Parallel()
	began := time.Now()
	c := installed(t)
	a := startApplication(t, c.Node(1))
	for range 3 {
		a.keep(a.hold(appUser), "INSERT INTO t VALUES (1, 1)", "UPDATE t SET v = v + 1")
	}
	idle := startApplication(t, c.Node(2))
	idle.repeat(func() {
		if session, err := idle.login(appUser); err == nil {
			_, _ = session.ExecContext(idle.ctx, "SET wait_timeout = 1")
		}
	})
	time.Sleep(max(time.Since(began), 15*time.Second)) // half of the uptime
	coldVerdict(t, c, "least", "statements-fail", model.LevelNotice)
	coldVerdict(t, c, "least", "connections-cut", model.LevelNotice)
}

func TestSymptomsOfSettingsOnARealCluster(t *testing.T) {
	tier.Nightly(t)
	t.Parallel()
	c := installed(t, cluster.WithNodeOption("db3", "log_bin", "binlog"), cluster.WithNodeOption("db3", "binlog_ignore_db", "app"),
		cluster.WithNodeOption("db2", "log_bin", "binlog"))
	coldVerdict(t, c, "lab", "binlog-ignores", model.LevelWarning)
	t.Run("commits wait for company", func(t *testing.T) {
		a := startApplication(t, c.Node(2))
		a.set("binlog_commit_wait_count", "20", "0")
		a.set("binlog_commit_wait_usec", "200000", "DEFAULT")
		a.keep(a.hold(appUser), slices.Repeat([]string{"UPDATE t SET v = v + 1"}, 100)...)
		coldVerdict(t, c, "lab", "slow-commits", model.LevelWarning)
	})
	t.Run("all are desynced", func(t *testing.T) {
		for _, n := range c.Nodes() {
			startApplication(t, n).set("wsrep_desync", "ON", "OFF")
		}
		coldVerdict(t, c, "least", "no-node-fit", model.LevelWarning)
	})
	t.Run("rows stay", func(t *testing.T) {
		a := startApplication(t, c.Node(3))
		a.keep(a.hold(appUser), "INSERT INTO other (v) VALUES (1)")
		f := coldVerdict(t, c, "least", "writes-stay", model.LevelWarning)
		if !strings.Contains(fmt.Sprint(f.Rivals), "binlog_ignore_db") {
			t.Errorf("%+v", f)
		}
	})
}

func TestWriteStopsThatNoKillEnds(t *testing.T) {
	tier.Nightly(t)
	t.Parallel()
	c := installed(t)
	must(t, c.Node(1).Exec(t.Context(), "INSTALL SONAME 'metadata_lock_info'"))
	a, other := startApplication(t, c.Node(1)), startApplication(t, c.Node(2))
	a.keep(a.hold(appUser, "LOCK TABLES other WRITE"), "INSERT INTO other (v) VALUES (1)")
	a.keep(a.hold(appUser), "CREATE DATABASE IF NOT EXISTS app")
	other.keep(other.hold(appUser), "UPDATE t SET v = v + 1")
	time.Sleep(15 * time.Second)
	f := coldVerdict(t, c, "least", "no-writes", model.LevelCritical)
	if f.Action != "stop" || f.Grade != model.GradeShown || !slices.Contains(harm.In(f.Do...), harm.Restart) {
		t.Errorf("%+v", f)
	}
}

func TestSymptomsAreNotMadeOfUnusualCommands(t *testing.T) {
	tier.Nightly(t)
	t.Parallel()
	c := installed(t)
	w := watch(t, Options{Seeds: c.Addresses(), Driver: credentials("least"), Interval: 500 * time.Millisecond})
	after := func(d time.Duration) {
		end := time.Now().Add(d)
		w.within(120, "the end of the wait", func(s *model.Snapshot) bool {
			if finding(s, "statements-fail") != nil {
				t.Fatal(findings(s))
			}
			return s.At.After(end)
		})
	}
	after(16 * time.Second) // only the usual ones are read by now
	a := startApplication(t, c.Node(1))
	a.keep(a.hold(appUser), "SHOW TABLES", "SHOW CREATE TABLE t", "SHOW DATABASES")
	after(20 * time.Second)
}
