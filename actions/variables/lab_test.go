package variables

import (
	"fmt"
	"os"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/galeratop/galeratop/actions"
	"github.com/galeratop/galeratop/collector/inventory"
	"github.com/galeratop/galeratop/internal/quote"
	"github.com/galeratop/galeratop/internal/testkit/actiontest"
	"github.com/galeratop/galeratop/internal/testkit/lab/cluster"
	"github.com/galeratop/galeratop/internal/testkit/tier"
	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/model/diagnosis/configuration"
	"github.com/galeratop/galeratop/model/settings"
)

// The subtests share one cluster, and each reverts its changes.
func TestSettingsOfARealCluster(t *testing.T) {
	tier.Nightly(t)
	t.Parallel()
	c := cluster.Start(t, 3, cluster.WithNodeOption("db3", "innodb_autoinc_lock_mode", "1"), cluster.WithNodeOption("db2", "max_connect_errors", "77"),
		cluster.WithNodeOption("db3", "max_connect_errors", "77"), cluster.WithNodeOption("db3", "wsrep_sst_auth", "sst:secret"))
	for _, part := range []struct {
		name string
		run  func(*testing.T, *cluster.Cluster)
	}{
		{"settings are changed on one node and on all, and taken back", changeSettings},
		{"what servers refuse stops the run", refusedSettings},
		{"what differs or is dangerous is found, whatever its class", differingSettings},
		{"what runs is told from what the option files say", driftingSettings},
	} {
		if !t.Run(part.name, func(t *testing.T) { part.run(t, c) }) {
			t.Fatal("the cluster may not be as it was any more")
		}
	}
}

// expectValues checks a setting on each node, in order.
func expectValues(t *testing.T, c *cluster.Cluster, name string, want ...string) {
	t.Helper()
	for i, value := range want {
		var got string
		if strings.Contains(name, ".") {
			got, _ = model.ProviderOption(actiontest.Scalar(t, c.Node(i+1), "SELECT @@wsrep_provider_options"), name)
		} else {
			got = actiontest.Scalar(t, c.Node(i+1), "SELECT @@GLOBAL."+name)
		}
		if got != value {
			t.Errorf("%s of db%d is %q, not %q", name, i+1, got, value)
		}
	}
}

func changeSettings(t *testing.T, c *cluster.Cluster) {
	console := actiontest.LabConsole(t, c, "ops", actions.Session{Cluster: "shop"})
	readSettings(console)
	undone := map[string]time.Time{}
	for _, a := range []struct {
		name, value, node string
		words             []string
		text              string
		then, before      [3]string
	}{
		{
			"max_connections", "300", "db2", nil, "max_connections is 300, and was 151",
			[3]string{"151", "300", "151"},
			[3]string{"151", "151", "151"},
		},
		{
			"wait_timeout", "600", "", nil, "steps took effect",
			[3]string{"600", "600", "600"},
			[3]string{"28800", "28800", "28800"},
		},
		{
			"wsrep_max_ws_size", "1G", "", nil, "steps took effect",
			[3]string{"1073741824", "1073741824", "1073741824"},
			[3]string{"2147483647", "2147483647", "2147483647"},
		},
		{"init_connect", "SET @a = 'it''s'", "db3", nil, "init_connect is SET @a = 'it''s'", [3]string{"", "", "SET @a = 'it''s'"}, [3]string{}},
		{
			"long_query_time", "2.5", "", nil, "steps took effect",
			[3]string{"2.5", "2.5", "2.5"},
			[3]string{"10", "10", "10"},
		},
		{
			"log_output", "NONE", "db1", nil, "log_output is NONE, and was FILE",
			[3]string{"NONE", "FILE", "FILE"},
			[3]string{"FILE", "FILE", "FILE"},
		},
		{"wsrep_log_conflicts", "true", "", nil, "steps took effect", [3]string{"1", "1", "1"}, [3]string{"0", "0", "0"}},
		{"gcs.fc_limit", "64", "", nil, "steps took effect", [3]string{"64", "64", "64"}, [3]string{"16", "16", "16"}},
		{
			"gcs.fc_limit", "64", "db2",
			[]string{"only db2"},
			"gcs.fc_limit is 64, and was 16",
			[3]string{"16", "64", "16"},
			[3]string{"16", "16", "16"},
		},
		{
			"evs.keepalive_period", "PT0.5S", "db1", nil, "evs.keepalive_period is PT0.5S, and was PT1S",
			[3]string{"PT0.5S", "PT1S", "PT1S"},
			[3]string{"PT1S", "PT1S", "PT1S"},
		},
		{
			"pc.ignore_sb", "yes", "",
			[]string{"pc.ignore_sb=yes"},
			"steps took effect",
			[3]string{"yes", "yes", "yes"},
			[3]string{"false", "false", "false"},
		},
	} {
		console.Until("settings from after the last undo", func(s *model.Snapshot) bool {
			return !slices.ContainsFunc(s.Nodes, func(n *model.Node) bool {
				slow := &n.Sample.Slow
				return slow.Settings.At.Before(undone[a.name]) || slow.Variables.At.Before(undone[a.name])
			})
		})
		p := ready(console, a.name, a.value, a.node)
		if a.words != nil {
			p = console.Declare(p, a.words...)
		}
		mustSet(console, p, a.text)
		expectValues(t, c, a.name, a.then[:]...)
		mustUndo(console, p)
		expectValues(t, c, a.name, a.before[:]...)
		undone[a.name] = time.Now()
	}
}

func refusedSettings(t *testing.T, c *cluster.Cluster) {
	console := actiontest.LabConsole(t, c, "ops", actions.Session{Cluster: "shop"})
	readSettings(console)
	p := ready(console, "gcs.fc_factor", "7", "")
	result, _ := console.RunPlan(p)
	if result.Steps[0].Stage != actions.Wrong || result.Steps[1].Stage != actions.Stopped || !strings.Contains(result.Steps[0].Text, "error 1210") {
		t.Errorf("%+v", result)
	}
	expectValues(t, c, "gcs.fc_factor", "1.0", "1.0", "1.0")
	for name, value := range map[string]string{"max_connections": "5", bufferPool: "5M", "query_cache_size": "2048"} {
		var was, now string
		actiontest.Must(t, c.Node(1).DB().QueryRowContext(t.Context(), "SELECT @@"+name).Scan(&was))
		result, _ = console.RunPlan(ready(console, name, value, "db1"))
		actiontest.Must(t, c.Node(1).DB().QueryRowContext(t.Context(), "SELECT @@"+name).Scan(&now))
		if result.Stage != actions.Wrong || now != was {
			t.Errorf("%s, which the server limits, is %s and was %s: %+v", name, now, was, result)
		}
	}
	// MariaDB has a guard of its own here.
	p = console.Declare(ready(console, "binlog_format", "STATEMENT", ""), "binlog_format=STATEMENT")
	if result, _ = console.RunPlan(p); result.Steps[0].Stage != actions.Wrong || !strings.Contains(result.Steps[0].Text, "error 1231") {
		t.Errorf("%+v", result)
	}
	p = ready(console, "max_connections", "300", "")
	actiontest.Must(t, c.Node(2).Exec(t.Context(), "SET GLOBAL max_connections = 400"))
	result, _ = console.RunPlan(p)
	if result.Steps[2].Stage != actions.Stopped || !actiontest.StoppedFor(result, "changed-by-other: max_connections db2 400 151") {
		t.Errorf("%+v", result)
	}
	expectValues(t, c, "max_connections", map[actions.Stage]string{actions.Done: "300", actions.Stopped: "151"}[result.Steps[0].Stage], "400", "151")
	for _, n := range c.Nodes() {
		actiontest.Must(t, n.Exec(t.Context(), "SET GLOBAL max_connections = 151"))
	}
	for name, want := range map[string]string{
		"innodb_autoinc_lock_mode": "needs-restart", "performance_schema": "needs-restart",
		"max_user_connections": "needs-restart", "gcache.size": "needs-restart", "nothing_like_that": "no-such-setting",
	} {
		if got := Plan(console.Latest(), actions.Session{}, Order{Name: name, Value: "1"}); !actiontest.RefusedFor(got, want) {
			t.Errorf("%s is refused with %q", name, actiontest.RefusalText(got))
		}
	}
	reader := actiontest.LabConsole(t, c, "mon", actions.Session{})
	readSettings(reader)
	reader.Until("the refusal for want of a privilege", func(s *model.Snapshot) bool {
		p := Plan(s, actions.Session{}, Order{Name: "max_connections", Value: "300", Node: reader.NodeID("db1")})
		return actiontest.RefusedFor(p, "no-privilege: GRANT CONNECTION ADMIN")
	})
}

// planted lists settings to change on a single node, with the expected findings.
var planted = []struct {
	node        int
	name, value string
	wrong       bool   // it must be equal, or must differ
	rule        string // that finds it on one node
}{
	{2, "wsrep_max_ws_size", "1073741824", true, ""},
	{2, "wsrep_max_ws_rows", "1000", true, ""},
	{2, "wsrep_sst_method", "'mariabackup'", true, ""},
	{3, "sql_mode", "''", true, ""},
	{3, "character_set_server", "utf8mb4", true, ""},
	{3, "wsrep_osu_method", "'RSU'", true, ""},
	{2, "wsrep_mode", "'STRICT_REPLICATION'", true, ""},
	{2, "wsrep_certify_nonpk", "OFF", true, ""},
	{3, "wsrep_certification_rules", "'optimized'", true, ""},
	{2, "wsrep_ignore_apply_errors", "0", true, ""},
	{3, "innodb_strict_mode", "OFF", true, ""},
	{2, "innodb_default_row_format", "compact", true, ""},
	{3, "gcs.fc_limit", "100", true, ""},
	{2, "gcs.fc_factor", "0.5", true, ""},
	{1, "pc.ignore_quorum", "true", true, "ignores-quorum"},
	{1, "pc.ignore_sb", "true", true, ""}, // the rule reports only one of the two
	{2, "default_storage_engine", "Aria", true, "storage-engine"},
	{1, "wsrep_auto_increment_control", "OFF", false, "autoinc-control"},
	{2, "log_output", "'TABLE'", false, "log-table"},
	{3, "wsrep_sst_donor", "'db1'", false, "donor-list"},
	{2, "read_only", "ON", false, "read-only"},
	{3, "wsrep_slave_threads", "3", false, ""},
	{1, "pc.weight", "2", false, ""},
	{3, "wsrep_node_address", "'127.0.0.1'", false, ""},
}

// plant sets each planted setting to value(i).
func plant(t *testing.T, c *cluster.Cluster, value func(i int) string) {
	t.Helper()
	for i := range planted {
		p := &planted[i]
		sql := "SET GLOBAL " + p.name + " = " + value(i)
		if strings.Contains(p.name, ".") {
			sql = fmt.Sprintf("SET GLOBAL wsrep_provider_options = '%s=%s'", p.name, value(i))
		}
		actiontest.Must(t, c.Node(p.node).Exec(t.Context(), sql))
	}
}

func differingSettings(t *testing.T, c *cluster.Cluster) {
	before := make([]string, len(planted))
	for i := range planted {
		if n := c.Node(planted[i].node); strings.Contains(planted[i].name, ".") {
			before[i], _ = model.ProviderOption(actiontest.Scalar(t, n, "SELECT @@wsrep_provider_options"), planted[i].name)
		} else if before[i] = actiontest.Scalar(t, n, "SELECT @@GLOBAL."+planted[i].name); !numeralForm.MatchString(before[i]) {
			before[i] = quote.Literal(before[i])
		}
	}
	plant(t, c, func(i int) string { return planted[i].value })
	defer plant(t, c, func(i int) string { return before[i] })
	console := actiontest.LabConsole(t, c, "ops", actions.Session{})
	readSettings(console)
	// Rules report a finding only after seeing it several times.
	s := console.Until("the findings", func(s *model.Snapshot) bool {
		return slices.ContainsFunc(s.Findings, func(f model.Finding) bool { return f.Rule == "settings-differ" }) &&
			slices.ContainsFunc(s.Findings, func(f model.Finding) bool { return f.Rule == "log-table" })
	})
	m := configuration.SideBySide(s)
	row := func(name string) *configuration.Row {
		i := slices.IndexFunc(m.Rows, func(r configuration.Row) bool { return r.Name == name })
		if i < 0 {
			t.Fatalf("there is no %s", name)
		}
		return &m.Rows[i]
	}
	at := func(node int) int {
		return slices.IndexFunc(m.Nodes, func(n *model.Node) bool { return n.Name == c.Node(node).Name })
	}
	for i := range planted {
		p := &planted[i]
		r := row(p.name)
		if (r.Wrong != "") != p.wrong || !r.Differs || p.wrong && !r.Cells[at(p.node)].Odd || !r.Notable() && r.Class != settings.ConfigUnique && r.Class != settings.ConfigLocal {
			t.Errorf("%s on db%d: %s, wrong %q, differs %v, %+v", p.name, p.node, r.Class, r.Wrong, r.Differs, r.Cells[at(p.node)])
		}
		if p.rule != "" && !slices.ContainsFunc(r.Findings, func(f *model.Finding) bool { return f.Rule == p.rule }) {
			t.Errorf("%s on db%d: no finding of %s", p.name, p.node, p.rule)
		}
	}
	// Startup-only settings, and those that rightly differ per node.
	if r := row("innodb_autoinc_lock_mode"); r.Wrong == "" || !slices.ContainsFunc(r.Findings, func(f *model.Finding) bool { return f.Rule == "autoinc-lock" }) {
		t.Errorf("%+v", r)
	}
	if r := row("wsrep_sst_auth"); r.Cells[at(3)].Value != "********" || !slices.ContainsFunc(r.Findings, func(f *model.Finding) bool { return f.Rule == "sst-password" }) {
		t.Errorf("%+v", r)
	}
	for _, name := range []string{"wsrep_node_name", "wsrep_node_incoming_address"} {
		if r := row(name); r.Class != settings.ConfigUnique || r.Wrong != "" {
			t.Errorf("%s: %s, %q", name, r.Class, r.Wrong)
		}
	}
	// db1 has fallen back to the offset 1, which also is that of the member with the lowest UUID.
	offset := row("auto_increment_offset")
	clash := offset.Cells[at(2)].Value == "1" || offset.Cells[at(3)].Value == "1"
	if offset.Class != settings.ConfigUnique || (offset.Wrong != "") != clash {
		t.Errorf("%+v", offset)
	}
	for _, name := range []string{"datadir", "gmcast.listen_addr", "evs.suspect_timeout", "gcache.size", "max_allowed_packet"} {
		if r := row(name); r.Notable() {
			t.Errorf("%s is notable: %+v", name, r)
		}
	}
}

func driftingSettings(t *testing.T, c *cluster.Cluster) {
	// db1: set at runtime, not in the file. db2: a line was changed after the start,
	// and two were added. db3: a line was taken out.
	for _, sql := range []string{"SET GLOBAL max_connections = 300", "SET GLOBAL wsrep_provider_options = 'gcs.fc_factor=0.5'", "SET GLOBAL wait_timeout = 700"} {
		actiontest.Must(t, c.Node(1).Exec(t.Context(), sql))
	}
	appendTo(t, c.Node(1).DefaultsFile, "[mariadbd]\nwait_timeout = 700\n")
	appendTo(t, c.Node(2).DefaultsFile, "[mariadbd]\nmax_prepared_stmt_count = 400\nmax-connect-errors=78\nwsrep_cluster_address=gcomm://\n")
	text, err := os.ReadFile(c.Node(3).DefaultsFile)
	actiontest.Must(t, err)
	if !strings.Contains(string(text), "max_connect_errors=77\n") {
		t.Fatalf("%s", text)
	}
	actiontest.Must(t, os.WriteFile(c.Node(3).DefaultsFile, []byte(strings.Replace(string(text), "max_connect_errors=77\n", "", 1)), 0o644))
	console := actiontest.LabConsole(t, c, "ops", actions.Session{})
	readSettings(console)
	s := console.Latest()
	files := make(map[string]*inventory.NodeOptions)
	hosts := actiontest.LabHosts(c)
	for _, w := range hosts.Files(t.Context(), s.Nodes) {
		if !w.Options.Known() {
			t.Fatalf("%+v", w)
		}
		files[w.Node] = &w
	}
	for _, a := range []struct {
		node int
		name string
		want settings.Drift
	}{
		{1, "max_connections", settings.DriftLost},
		{1, "gcs.fc_factor", settings.DriftLost},
		{1, "wait_timeout", settings.DriftNone},
		{1, "binlog_format", settings.DriftNone},
		{1, "gcache.size", settings.DriftNone},
		{1, "innodb_buffer_pool_size", settings.DriftNone},
		{2, "max_prepared_stmt_count", settings.DriftNext},
		{2, "max_connect_errors", settings.DriftNext},
		{2, "wsrep_cluster_address", settings.DriftNext},
		{2, "gcs.fc_factor", settings.DriftNone},
		{3, "max_connect_errors", settings.DriftNext},
		{3, "max_connections", settings.DriftNone},
		{3, "innodb_autoinc_lock_mode", settings.DriftNone},
		{3, "evs.suspect_timeout", settings.DriftNone},
	} {
		n := s.Node(console.NodeID(fmt.Sprintf("db%d", a.node)))
		is, _, ok := settings.AssignmentOf(n, a.name)
		if got := settings.DriftOf(a.name, &is, files[n.ID].Setting(a.name)); !ok || got != a.want {
			t.Errorf("%s on db%d: %q, not %q; %+v, %+v", a.name, a.node, got, a.want, is, files[n.ID].Setting(a.name))
		}
	}
	// Persisting one option keeps the others in the file.
	one := s.Node(console.NodeID("db1"))
	lines := PersistCurrent([]*model.Node{one}, "gcs.fc_factor", files)
	if len(lines) != 1 || lines[0].Unread ||
		!strings.Contains(lines[0].OptionFile[1], "gcache.size=16M; gmcast.listen_addr=") ||
		!strings.HasSuffix(lines[0].OptionFile[1], "; gcs.fc_factor=0.5") {
		t.Errorf("%+v", lines)
	}
}

func appendTo(t *testing.T, path, text string) {
	t.Helper()
	f, err := os.OpenFile(path, os.O_APPEND|os.O_WRONLY, 0)
	actiontest.Must(t, err)
	_, err = f.WriteString(text)
	actiontest.Must(t, err)
	actiontest.Must(t, f.Close())
}
