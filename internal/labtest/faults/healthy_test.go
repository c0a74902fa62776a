package faults

import (
	"context"
	"maps"
	"math/rand/v2"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/galeratop/galeratop/internal/labtest"
	"github.com/galeratop/galeratop/internal/testkit/lab/cluster"
	"github.com/galeratop/galeratop/internal/testkit/lab/program"
	"github.com/galeratop/galeratop/internal/testkit/tier"
	"github.com/galeratop/galeratop/model"
)

// usualSettings has the settings on which rules branch, or which change the counters that they read, with the values
// of healthy sites. "" is the server's default. Values that are faults, such as pc.ignore_sb, have their own tests.
var usualSettings = map[string][]string{
	"auto_increment_increment":       {"", "3"},
	"binlog_expire_logs_seconds":     {"", "86400"},
	"binlog_row_image":               {"", "MINIMAL"},
	"enforce_storage_engine":         {"", "InnoDB"},
	"event_scheduler":                {"", "ON"},
	"gtid_domain_id":                 {"", "7"},
	"gtid_ignore_duplicates":         {"", "ON"},
	"gtid_strict_mode":               {"", "ON"},
	"innodb_buffer_pool_size":        {"128M", "1G"},
	"innodb_flush_log_at_trx_commit": {"1", "0", "2"},
	"innodb_log_file_size":           {"96M", "32M"},
	"log_bin":                        {"", "binlog"},
	"log_output":                     {"", "TABLE"},
	"log_slave_updates":              {"", "", "ON"},
	"long_query_time":                {"", "0.001"},
	"max_connections":                {"", "2000"},
	"max_prepared_stmt_count":        {"", "1048576"},
	"max_user_connections":           {"", "100"},
	"performance_schema":             {"", "ON"},
	"query_cache_type":               {"", "ON"},
	"server_id":                      {"", "100"},
	"skip_name_resolve":              {"OFF", "ON"},
	"slave_parallel_mode":            {"", "conservative"},
	"slave_parallel_threads":         {"", "4"},
	"slow_query_log":                 {"", "ON"},
	"sync_binlog":                    {"", "1"},
	"thread_handling":                {"", "pool-of-threads"},
	"transaction_isolation":          {"", "READ-COMMITTED"},
	"wsrep_auto_increment_control":   {"", "OFF"},
	"wsrep_forced_binlog_format":     {"", "ROW"},
	"wsrep_gtid_domain_id":           {"", "100"},
	"wsrep_gtid_mode":                {"", "ON"},
	"wsrep_max_ws_rows":              {"", "131072"},
	"wsrep_mode":                     {"", "REQUIRED_PRIMARY_KEY,STRICT_REPLICATION", "REPLICATE_ARIA"},
	"wsrep_notify_cmd":               {"", "/bin/true"},
	"wsrep_restart_slave":            {"", "ON"},
	"wsrep_slave_threads":            {"", "8"},
	"wsrep_sst_auth":                 {"", "mysql:"},
	"wsrep_sst_donor":                {"", "db1,"},
	"wsrep_sync_wait":                {"", "1", "7"},
	"wsrep_trx_fragment_size":        {"", "1048576"},
}

// drawSettings gives each setting all of its values within the seeds 3n, 3n+1 and 3n+2.
func drawSettings(t *testing.T, seed uint64) (options []cluster.Option) {
	random := rand.New(rand.NewPCG(seed/3, 123)) //nolint:gosec // it is to be repeated
	var drawn []string
	for _, name := range slices.Sorted(maps.Keys(usualSettings)) {
		values := usualSettings[name]
		if value := values[random.Perm(3)[seed%3]%len(values)]; value != "" {
			options, drawn = append(options, cluster.WithOption(name, value)), append(drawn, name+"="+value)
		}
	}
	t.Log(drawn)
	if slices.Contains(drawn, "wsrep_gtid_mode=ON") { // 11.8 does not start without it
		options = append(options, cluster.WithOption("log_slave_updates", "ON"))
	}
	return options
}

func TestAHealthyClusterRaisesNoAlarm(t *testing.T) {
	tier.Nightly(t, tier.Heavy)
	for _, seed := range program.Seeds(t, 1) {
		t.Run(strconv.FormatUint(seed, 10), func(t *testing.T) {
			c := cluster.Start(t, 3, drawSettings(t, seed)...)
			labtest.Exec(t, c.Node(1), program.DocumentedGrants(t, "../../../README.md", "MariaDB")...)
			_, err := c.Load(t.Context(), cluster.LoadOptions{Nodes: c.Nodes()[:1], Items: 5000, Pause: 100 * time.Millisecond})
			must(t, err)
			labtest.Exec(t, c.Node(1), "CREATE TABLE shop.numbers (id SERIAL PRIMARY KEY, n INT)")
			repeat(t, c.Node(1), 300*time.Millisecond, "INSERT INTO shop.numbers (n) SELECT seq FROM shop.seq_1_to_249")
			config := labtest.Config(t, c, "host_command = []\nservice.defaults_file = '"+c.Node(1).DefaultsFile+"'\n")
			check := []string{"check", "--no-defaults", "--config", config, "-ugaleratop", "-pchoose a password", "shop"}
			watcher := program.OnScreen(t, program.Process(t, t.TempDir(), append(check, "--watch")...))
			expectNoAlarm(t, "under writes", check)

			n := c.Node(3)
			must(t, n.Stop(t.Context()))
			must(t, n.Wipe(t.Context()))
			must(t, n.Start(t.Context()))
			upgraded := make(chan error, 1)
			go func() { upgraded <- upgradeCheck(t.Context(), n) }()
			expectNoAlarm(t, "in the upgrade check after an SST", check)
			t.Log("mariadb-upgrade:", <-upgraded)
			awaitOK(t, watcher)
		})
	}
}

func upgradeCheck(ctx context.Context, n *cluster.Node) error {
	return n.Command(ctx, "mariadb-upgrade", "--no-defaults", "-uroot", "-S", n.Socket, "--force", "--silent").Run()
}

func expectNoAlarm(t *testing.T, when string, check []string) {
	for _, f := range program.JSON[model.Snapshot](t, check...).Findings {
		t.Logf("%s: %s %s: %s", when, f.LevelName(), f.Rule, f.Title)
		claimsPassword := f.Rule == "sst-password" && f.Kind == model.KindForecast // standing if its host was late
		if f.Level >= model.LevelWarning || claimsPassword {
			t.Errorf("FALSE ALARM %s: %s %v", when, f.Rule, f.Evidence)
		}
	}
}

// awaitOK waits until a watcher that has seen the maintenance says what a fresh check does.
func awaitOK(t *testing.T, watcher *program.Console) {
	for range 90 {
		text := watcher.Text()
		alarm := max(strings.LastIndex(text, "warning: "), strings.LastIndex(text, "critical: "))
		if strings.LastIndex(text, " ok: ") > alarm {
			return
		}
		time.Sleep(time.Second)
	}
	t.Errorf("the watcher is not ok again:\n%s", watcher.Text())
}
