package diagnosis

import (
	"strings"
	"testing"
	"time"

	"github.com/galeratop/galeratop/internal/humanize"
	"github.com/galeratop/galeratop/internal/testkit/modeltest"
	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/model/galera"
)

// onAllNodes applies a change meant for db2 to all three nodes.
func onAllNodes(do change) change {
	return func(i int, a, b, c *model.Node) {
		do(i, b, a, c)
		do(i, a, b, c)
		do(i, a, c, b)
	}
}

// sets returns a change that sets one variable on db2.
func sets(name, value string) change {
	return func(_ int, _, b, _ *model.Node) { modeltest.Set(b, name, value) }
}

func TestDangerousSettingsAreFound(t *testing.T) {
	options := func(text string) change { return sets("wsrep_provider_options", text) }
	checkRules(t, []ruleCase{
		{
			rule: "empty-gcomm", name: "no hosts", facts: "db2 wsrep_cluster_address gcomm://", level: model.LevelCritical,
			bad: sets("wsrep_cluster_address", "gcomm://"), near: sets("wsrep_cluster_address", "gcomm://db2"),
		},
		{
			rule: "empty-gcomm", name: "wildcard host", facts: "db2", level: model.LevelCritical,
			bad: sets("wsrep_cluster_address", "gcomm://0.0.0.0:4567?pc.wait_prim=no"),
			near: func(_ int, a, b, c *model.Node) {
				modeltest.Set(b, "wsrep_cluster_address", "gcomm://")
				for _, n := range []*model.Node{a, b, c} {
					n.Sample.Status.ClusterSize = model.N(1) // just bootstrapped, no joiners yet
				}
			},
		},
		{
			rule: "empty-gcomm", name: "options only", facts: "db2", level: model.LevelCritical,
			bad: sets("wsrep_cluster_address", "gcomm://?gmcast.segment=1"),
			near: func(_ int, _, b, _ *model.Node) { // read before the restart
				modeltest.Set(b, "wsrep_cluster_address", "gcomm://")
				b.Restart = b.Sample.At.Add(time.Second)
			},
		},
		{rule: "ignores-quorum", name: "pc.ignore_quorum", facts: "db2 pc.ignore_quorum", level: model.LevelCritical, bad: options("pc.ignore_quorum = true"), near: options("pc.ignore_quorum = false")},
		{rule: "ignores-quorum", name: "pc.ignore_sb", facts: "db2 pc.ignore_sb", level: model.LevelCritical, bad: options("pc.ignore_sb = yes")},
		{rule: "binlog-format", facts: "db2 MIXED ROW", level: model.LevelCritical, bad: sets("binlog_format", "MIXED"), near: sets("binlog_format", "row")},
		{
			rule: "no-node-open", facts: "wsrep_reject_queries 3", level: model.LevelCritical,
			bad: onAllNodes(sets("wsrep_reject_queries", "ALL")), near: onAllNodes(sets("wsrep_reject_queries", "")),
		},
		{
			rule: "no-node-writable", facts: "read_only ON 3", level: model.LevelWarning,
			bad: onAllNodes(sets("read_only", "ON")), near: sets("read_only", "ON"),
		},
		{rule: "rejects-queries", facts: "db2 wsrep_reject_queries ALL", level: model.LevelWarning, bad: sets("wsrep_reject_queries", "ALL"), near: sets("wsrep_reject_queries", "")},
		{rule: "maintenance", facts: "db2", level: model.LevelNotice, bad: sets("pxc_maint_mode", "MAINTENANCE"), near: sets("pxc_maint_mode", "DISABLED")},
		{rule: "autoinc-lock", facts: "db2 innodb_autoinc_lock_mode 1", level: model.LevelWarning, bad: sets("innodb_autoinc_lock_mode", "1"), near: sets("innodb_autoinc_lock_mode", "2")},
		{rule: "storage-engine", facts: "db2 Aria", level: model.LevelWarning, bad: sets("default_storage_engine", "Aria"), near: sets("default_storage_engine", "INNODB")},
		{rule: "read-only", name: "read_only", facts: "db2 read_only ON", level: model.LevelNotice, bad: sets("read_only", "ON"), near: sets("read_only", "OFF")},
		{rule: "read-only", name: "super_read_only", facts: "db2 super_read_only ON", level: model.LevelNotice, bad: sets("super_read_only", "ON")},
		{rule: "autoinc-control", facts: "db2", level: model.LevelNotice, bad: sets("wsrep_auto_increment_control", "OFF"), near: sets("wsrep_auto_increment_control", "ON")},
		{rule: "strict-mode", facts: "db2", level: model.LevelNotice, bad: sets("pxc_strict_mode", "PERMISSIVE"), near: sets("pxc_strict_mode", "MASTER")},
		{rule: "sst-password", facts: "db2", level: model.LevelNotice, bad: sets("wsrep_sst_auth", "********"), near: sets("wsrep_sst_auth", "")},
		{rule: "donor-list", facts: "db2 db1", level: model.LevelNotice, bad: sets("wsrep_sst_donor", "db1"), near: sets("wsrep_sst_donor", "db1,")},
		{rule: "log-table", facts: "db2", level: model.LevelNotice, bad: sets("log_output", "FILE,TABLE"), near: sets("log_output", "NONE")},
	})
}

func TestADesyncByHandIsReportedAtOnceAndBecomesAWarning(t *testing.T) {
	desync := func(_ int, _, b, _ *model.Node) {
		modeltest.Donate(b)
		modeltest.Set(b, "wsrep_desync", "ON")
	}
	over := func(_ int, _, b, _ *model.Node) { modeltest.Set(b, "wsrep_desync", "ON") } // read before it was resynced
	checkRules(t, []ruleCase{
		{rule: "desync-left", name: "recent", facts: "db2", level: model.LevelNotice, bad: desync, near: over},
		{rule: "desync-left", name: "forgotten", facts: "db2", level: model.LevelWarning, seconds: 302, bad: desync},
	})
}

func TestADesyncIsOursOnlyIfTheServerHasRunSince(t *testing.T) {
	for ago, ours := range map[time.Duration]bool{time.Minute: true, 2 * time.Hour: false} {
		s := &model.Snapshot{At: modeltest.HealthyStart, Nodes: modeltest.Healthy(0)}
		n := s.Nodes[1]
		modeltest.Donate(n)
		modeltest.Set(n, "wsrep_desync", "ON")
		n.Sample.Status.Uptime = model.N(3600)
		s.OwnDesyncs = []model.OwnDesync{{Node: n.Name, Address: n.Address, User: "ann", Host: "jump", At: s.At.Add(-ago)}}
		galera.Complete(s)
		d := newDiagnosis(ownRules())
		for range 5 { // until it is confirmed
			s.Tick, s.At = s.Tick+1, s.At.Add(time.Second)
			n.Sample.At = s.At
			d.Next(s)
		}
		if f := findingOf(s, "desync-left"); f == nil || strings.Contains(f.Title, "ann") != ours {
			t.Errorf("%v ago: %+v", ago, f)
		}
	}
}

func TestAnIndexChangeWarnsOnceItIsLeft(t *testing.T) {
	for running, level := range map[bool]model.Level{true: model.LevelNotice, false: model.LevelWarning} {
		s := &model.Snapshot{At: modeltest.HealthyStart, Nodes: modeltest.Healthy(0)}
		s.IndexChange = &model.IndexChange{
			Table: "shop.orders", Title: "Add index by_date to shop.orders", LastStep: "Undrain db3", At: s.At, Running: running,
		}
		galera.Complete(s)
		newDiagnosis(ownRules()).Next(s)
		if f := findingOf(s, "index-change-unfinished"); f == nil || f.Level != level {
			t.Errorf("running %t: %+v", running, f)
		}
	}
}

func TestSettingsThatDifferAreFound(t *testing.T) {
	upgrade := func(version, provider string) change {
		return func(_ int, _, b, _ *model.Node) {
			b.Sample.Server.Version, b.Sample.Status.ProviderVersion = version, provider
		}
	}
	checkRules(t, []ruleCase{
		{rule: "settings-differ", name: "number", facts: "wsrep_max_ws_size db1 db3 2147483647 db2 1048576", level: model.LevelWarning, bad: sets("wsrep_max_ws_size", "1048576"), near: sets("wsrep_max_ws_size", "")},
		{
			rule: "settings-differ", name: "word", facts: "wsrep_sst_method db1 db3 rsync db2 mariabackup",
			level: model.LevelNotice, bad: sets("wsrep_sst_method", "mariabackup"),
			near: func(_ int, _, b, _ *model.Node) { b.Sample.Slow.Variables = nil },
		},
		{
			rule: "settings-differ", name: "list", facts: "sql_mode db2 STRICT_TRANS_TABLES", level: model.LevelNotice,
			bad: func(_ int, a, b, c *model.Node) {
				for _, n := range []*model.Node{a, b, c} {
					modeltest.Set(n, "sql_mode", "STRICT_TRANS_TABLES,NO_ENGINE_SUBSTITUTION")
				}
				modeltest.Set(b, "sql_mode", "NO_ENGINE_SUBSTITUTION")
			},
		},
		{rule: "settings-differ", name: "provider option", facts: "gcs.fc_limit db1 db3 16 db2 200", level: model.LevelNotice, bad: sets("wsrep_provider_options", "gcs.fc_limit = 200; gcs.fc_single_primary = NO"), near: sets("wsrep_slave_threads", "8")},
		{
			rule: "versions-differ", name: "one older", facts: "db2 10.6.5", level: model.LevelNotice, bad: upgrade("10.6.5-MariaDB", "4.9"),
			near: upgrade("10.11.19-MariaDB-log", "4.23"),
		},
		{
			rule: "versions-differ", name: "one newer", facts: "db1 db3 10.11.19", level: model.LevelNotice,
			bad: upgrade("11.4.2-MariaDB", "4.23"), near: upgrade("10.11.19-MariaDB", "4.23"),
		},
		{rule: "versions-differ", name: "library only", facts: "db1 db3 4.23 db2 4.16", level: model.LevelNotice, bad: upgrade("10.11.19-MariaDB-log", "4.16")},
	})
}

func TestNamesAreJoinedAsPeopleDo(t *testing.T) {
	for want, names := range map[string][]string{
		"a": {"a"}, "a and b": {"a", "b"}, "a, b, c and d": {"a", "b", "c", "d"}, "a, b, c and 2 more": {"a", "b", "c", "d", "e"},
	} {
		if got := humanize.Some(names); got != want {
			t.Errorf("%q, not %q", got, want)
		}
	}
}
