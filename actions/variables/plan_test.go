package variables

import (
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/galeratop/galeratop/actions"
	"github.com/galeratop/galeratop/collector/host"
	"github.com/galeratop/galeratop/collector/inventory"
	"github.com/galeratop/galeratop/internal/testkit/actiontest"
	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/model/galera"
)

// groupWithSettings returns a group whose settings have all been read.
func groupWithSettings() actiontest.World {
	w := actiontest.Group(model.FlavourMariaDB)
	for _, n := range w.Nodes {
		rows := map[string]model.Assignment{
			"max_connections": {Value: "151", Default: "151", Origin: model.OriginCompiled}, "binlog_format": {Value: "ROW"},
			"sql_mode": {Value: "STRICT_TRANS_TABLES"}, "init_connect": {}, "log_output": {Value: "FILE"}, "read_only": {Value: "OFF"},
			"wsrep_node_name": {Value: n.Name}, "version": {Value: "10.11.19-MariaDB", Fixed: true}, "wsrep_max_ws_size": {Value: "2147483647"},
			"wsrep_node_incoming_address": {Value: "AUTO"}, "default_storage_engine": {Value: "InnoDB"},
			"wsrep_provider_options": {Value: "gcs.fc_limit = 16; gcs.fc_factor = 1.0; pc.weight = 1; " +
				"pc.ignore_sb = false; cert.log_conflicts = no; evs.suspect_timeout = PT5S; " +
				"gcache.size = 128M; pc.recovery = true; gmcast.segment = 0"},
		}
		n.Sample.Slow.Settings = &model.Settings{Reading: model.Reading{At: n.Sample.At}, Traced: true, Rows: rows}
	}
	return w
}

// assign changes a setting of a node.
func assign(w actiontest.World, node int, name string, a model.Assignment) {
	w.On(node).Slow.Settings.Rows[name] = a
}

func planned(w actiontest.World, name, value, node string) *actions.Plan {
	galera.Complete(w.Snapshot)
	return Plan(w.Snapshot, actions.Session{Cluster: "shop"}, Order{Name: name, Value: value, Node: node})
}

func ran(p *actions.Plan) string {
	var out []string
	for _, s := range p.Steps {
		out = append(out, s.Name+": "+s.Text)
	}
	return strings.Join(out, "; ")
}

func TestASettingIsChangedOnOneNodeOrOnAll(t *testing.T) {
	plugin := func(w actiontest.World) {
		for i := range w.Nodes {
			assign(w, i+1, "wsrep_provider_pc_bootstrap", model.Assignment{Value: "OFF"})
			assign(w, i+1, "wsrep_provider_gcs_fc_limit", model.Assignment{Value: "16"})
			assign(w, i+1, "wsrep_provider_cert_log_conflicts", model.Assignment{Value: "OFF"})
			assign(w, i+1, "wsrep_provider_evs_suspect_timeout", model.Assignment{Value: "5.000000"})
		}
	}
	for _, c := range []struct {
		name, value, node string
		change            func(actiontest.World)
		runs              string
		level             actions.Level
		undo              string
	}{
		{
			"max_connections", "200", "db1", nil, "db1: SET GLOBAL max_connections = 200", actions.LevelNode,
			"db1, run SET GLOBAL max_connections = 151",
		},
		{"MAX_CONNECTIONS", " 200 ", "db1", nil, "db1: SET GLOBAL max_connections = 200", actions.LevelNode, "= 151"},
		{"max_connections", "200", "", nil, "db1: SET GLOBAL max_connections = 200; db2: SET GLOBAL max_connections = " +
			"200; db3: SET GLOBAL max_connections = 200", actions.LevelCluster, "db3, run SET GLOBAL max_connections = 151"},
		{"max_connections", "200", "", func(w actiontest.World) { assign(w, 2, "max_connections", model.Assignment{Value: "200"}) }, "db1: SET GLOBAL max_connections = 200; db3: SET GLOBAL max_connections = 200", actions.LevelCluster, "151"},
		{"wsrep_max_ws_size", "1G", "", nil, "db1: SET GLOBAL wsrep_max_ws_size = 1073741824; db2: SET GLOBAL wsrep_max_ws_size = 1073741824; db3: SET GLOBAL wsrep_max_ws_size = 1073741824", actions.LevelCluster, "= 2147483647"},
		{"read_only", "1", "db1", nil, "db1: SET GLOBAL read_only = ON", actions.LevelNode, "= OFF"},
		{"init_connect", "SET @a = 'x'", "db1", nil, "db1: SET GLOBAL init_connect = 'SET @a = ''x'''", actions.LevelNode, "init_connect = ''"},
		{"sql_mode", "", "", nil, "db1: SET GLOBAL sql_mode = ''; db2: SET GLOBAL sql_mode = ''; db3: SET GLOBAL sql_mode = ''", actions.LevelCluster, "'STRICT_TRANS_TABLES'"},
		{"wsrep_node_name", "7", "db1", nil, "db1: SET GLOBAL wsrep_node_name = '7'", actions.LevelNode, "'db1'"},
		{"evs.suspect_timeout", "PT9S", "db1", nil, "db1: SET GLOBAL wsrep_provider_options = 'evs.suspect_timeout=PT9S'", actions.LevelNode, "'evs.suspect_timeout=PT5S'"},
		{"gcs.fc_limit", "64", "", nil, "db1: SET GLOBAL wsrep_provider_options = 'gcs.fc_limit=64'; db2: SET GLOBAL wsrep_provider_options = 'gcs.fc_limit=64'; db3: SET GLOBAL wsrep_provider_options = 'gcs.fc_limit=64'", actions.LevelCluster, "gcs.fc_limit=16"},
		{"gcs.fc_limit", "64", "", plugin, "db1: SET GLOBAL wsrep_provider_gcs_fc_limit = 64; db2: SET GLOBAL wsrep_provider_gcs_fc_limit = 64; db3: SET GLOBAL wsrep_provider_gcs_fc_limit = 64", actions.LevelCluster, "wsrep_provider_gcs_fc_limit = 16"},
		{
			"evs.suspect_timeout", "PT9.5S", "db1", plugin, "db1: SET GLOBAL wsrep_provider_evs_suspect_timeout = 9.5",
			actions.LevelNode, "= 5;",
		},
		{"wsrep_provider_cert_log_conflicts", "yes", "db1", plugin, "db1: SET GLOBAL wsrep_provider_cert_log_conflicts = ON", actions.LevelNode, "= OFF"},
		// A change that makes more nodes agree needs no waiver.
		{"gcs.fc_limit", "64", "db1", func(w actiontest.World) {
			assign(w, 2, "wsrep_provider_options", model.Assignment{Value: "gcs.fc_limit = 64"})
		}, "db1: SET GLOBAL wsrep_provider_options = 'gcs.fc_limit=64'", actions.LevelNode, "gcs.fc_limit=16"},
		// A rule warns: the cluster's name is asked for.
		{"default_storage_engine", "Aria", "", nil, "db1: SET GLOBAL default_storage_engine = 'Aria'; db2: SET GLOBAL default_storage_engine = 'Aria'; db3: SET GLOBAL default_storage_engine = 'Aria'", actions.LevelCluster, "'InnoDB'"},
	} {
		w := groupWithSettings()
		if c.change != nil {
			c.change(w)
		}
		p := planned(w, c.name, c.value, c.node)
		word := map[actions.Level]string{actions.LevelNode: "db1", actions.LevelCluster: "shop"}[c.level]
		if p.Refusal() != "" || ran(p) != c.runs || p.Level != c.level || p.Word != word || !strings.Contains(p.Undo, c.undo) {
			t.Errorf("%s=%s on %q: %s\nundo %q", c.name, c.value, c.node, actiontest.PlanText(p), p.Undo)
		}
	}
}

func TestASettingIsRefusedWithTheReason(t *testing.T) {
	for _, c := range []struct {
		name, value, node string
		change            func(actiontest.World)
		want              string
	}{
		{"max_connections; DROP TABLE t", "1", "db1", nil, "bad-name"},
		{"max_connections`", "1", "db1", nil, "bad-name"},
		{"", "1", "db1", nil, "bad-name"},
		{"wsrep_desync", "ON", "db1", nil, "dedicated-action: wsrep_desync desync resync"},
		{"wsrep_reject_queries", "ALL", "db1", nil, "dedicated-action: drain undrain"},
		{"pxc_maint_mode", "MAINTENANCE", "db1", nil, "dedicated-action: drain undrain"},
		{"pc.bootstrap", "1", "db1", nil, "dedicated-action: make-primary"},
		{"wsrep_provider_pc_bootstrap", "ON", "db1", nil, "dedicated-action: make-primary"},
		{"evs.evict", "x", "db1", nil, "dedicated-action: evict unevict"},
		{"wsrep_cluster_address", "gcomm://", "db1", nil, "dedicated-action: reconnect"},
		{"pc.weight", "0", "db1", nil, "dedicated-action: pc.weight weight"},
		{"wsrep_on", "OFF", "", nil, "blocked: wsrep_on"},
		{"wsrep_provider", "none", "", nil, "blocked: wsrep_provider"},
		{"wsrep_provider_options", "pc.ignore_sb=true", "", nil, "blocked: wsrep_provider_options"},
		{"gmcast.isolate", "1", "db1", nil, "blocked: gmcast.isolate"},
		{"wsrep_sst_auth", "sst:secret", "db1", nil, "secret"},
		{"auto_increment_offset", "2", "db1", nil, "blocked: auto_increment_offset"},
		{"no_such_thing", "1", "db1", nil, "no-such-setting: db1 no_such_thing"},
		{"version", "11", "db1", nil, "needs-restart"},
		{"gcache.size", "1G", "db1", nil, "needs-restart"},
		{"pc.recovery", "false", "", nil, "needs-restart"},
		{"gmcast.segment", "1", "db1", nil, "needs-restart"},
		{"gcs.fc_limit", "64;pc.ignore_sb=true", "db1", nil, "bad-value: db1 ; ="},
		{"gcs.fc_limit", "many", "", nil, "bad-value: gcs.fc_limit number 16 many"},
		{"pc.ignore_sb", "perhaps", "", nil, "bad-value: switch false perhaps"},
		{"evs.suspect_timeout", "soon", "", nil, "bad-value: duration PT5S soon"},
		{"gcs.fc_limit", "", "", nil, "bad-value: no value gcs.fc_limit"},
		{"max_connections", "many", "", nil, "bad-value: max_connections number 151 many"},
		{"max_connections", "", "db1", nil, "bad-value: max_connections number"},
		{"max_connections", "9999999999G", "db1", nil, "bad-value: 9999999999G large"},
		{"init_connect", `SET @a = "\"`, "db1", nil, "bad-value: backslash"},
		{"init_connect", "a\nb", "db1", nil, "bad-value: printable"},
		{"init_connect", "a\xff", "db1", nil, "bad-value: printable"},
		{"init_connect", strings.Repeat("a", 5000), "db1", nil, "bad-value: 4096"},
		{"max_connections", "151", "", nil, "nothing-to-do: max_connections db1 db2 db3 151"},
		{"max_connections", "200", "db9", nil, "node-gone"},
		{"max_connections", "200", "db1", func(w actiontest.World) { w.Silence(1) }, "unreachable: db1"},
		{"max_connections", "200", "db1", func(w actiontest.World) { w.Nodes[0].Age = time.Minute }, "stale: 1m0s"},
		{"max_connections", "200", "", func(w actiontest.World) { w.Nodes[2].Link = model.LinkStale }, "member-unreachable: db3"},
		{"max_connections", "200", "", actiontest.World.SplitBrain, "split-brain"},
		{"max_connections", "200", "", actiontest.World.LoseQuorum, "no-primary"},
		{"max_connections", "200", "db1", func(w actiontest.World) {
			w.On(1).Slow.Settings = nil
		}, "settings-unread"},
		{"wsrep_node_name", "db2", "db1", nil, "value-taken: wsrep_node_name db2 db2"},
		{"wsrep_node_name", "x", "", nil, "same-everywhere"},
		// These can be overridden by words; see below.
		{"pc.ignore_sb", "true", "", nil, "dangerous: db1 quorum"},
		{"binlog_format", "STATEMENT", "", nil, "dangerous: STATEMENT ROW"},
		{"gcs.fc_limit", "64", "db1", nil, "would-differ: gcs.fc_limit db2 16 db3 16"},
	} {
		w := groupWithSettings()
		if c.change != nil {
			c.change(w)
		}
		p := planned(w, c.name, c.value, c.node)
		if !actiontest.RefusedFor(p, c.want) {
			t.Errorf("%s=%s on %q: refused with %q, not %q", c.name, c.value, c.node, actiontest.RefusalText(p), c.want)
		}
	}
	w := groupWithSettings()
	order := Order{Name: "max_connections", Value: "200", Node: "db1"}
	if p := Plan(w.Snapshot, actions.Session{ReadOnly: true}, order); p.Refusal() != actions.ReadOnly {
		t.Error(p.Refusal())
	}
}

func TestAWordThatNamesTheRiskOverridesADangerAndADifference(t *testing.T) {
	for _, c := range []struct {
		name, value, node string
		words             []string
		runs, effect      string
	}{
		{
			"pc.ignore_sb", "true", "db1",
			[]string{"pc.ignore_sb=true", "only db1"},
			"db1: SET GLOBAL wsrep_provider_options = 'pc.ignore_sb=true'", "pc.ignore_sb",
		},
		{
			"gcs.fc_limit", "64", "db1",
			[]string{"only db1"},
			"db1: SET GLOBAL wsrep_provider_options = 'gcs.fc_limit=64'",
			"until the next restart",
		},
	} {
		w := groupWithSettings()
		p := planned(w, c.name, c.value, c.node)
		var asked []string
		for _, a := range p.Waivers() {
			asked = append(asked, a.Words)
		}
		if !slices.Equal(asked, c.words) {
			t.Errorf("%s: asks for %q", c.name, asked)
		}
		p, err := actions.Declare(w.Snapshot, actions.Session{Cluster: "shop"}, p, c.words...)
		if err != nil || p.Refusal() != "" || ran(p) != c.runs || !strings.Contains(strings.Join(p.Effects(), "\n"), c.effect) {
			t.Errorf("%s: %v, %s", c.name, err, actiontest.PlanText(p))
		}
	}
}

func TestASettingThatSomebodyElseChangedIsLeftAlone(t *testing.T) {
	w := groupWithSettings()
	p := planned(w, "max_connections", "200", "")
	assign(w, 2, "max_connections", model.Assignment{Value: "300"})
	if got := actions.Replan(w.Snapshot, actions.Session{}, p); !actiontest.RefusedFor(got, "changed-by-other: max_connections db2 300 151") {
		t.Error(actiontest.RefusalText(got))
	}
	w = groupWithSettings()
	p = planned(w, "max_connections", "200", "")
	w.Silence(3)
	galera.Complete(w.Snapshot)
	if got := actions.Replan(w.Snapshot, actions.Session{}, p); !actiontest.RefusedFor(got, "member-unreachable") {
		t.Error(actiontest.RefusalText(got))
	}
}

func TestConfigLinesAreGroupedByNode(t *testing.T) {
	w := groupWithSettings()
	for i := range w.Nodes {
		assign(w, i+1, "wsrep_provider_options", model.Assignment{Value: "gcs.fc_limit = 64", Path: "/etc/mysql/galera.cnf"})
	}
	files := map[string]*inventory.NodeOptions{}
	for node, provider := range map[string]string{"db1": "pc.weight=2; gcs.fc_limit=16", "db2": "pc.weight=2; gcs.fc_limit=16"} {
		files[node] = &inventory.NodeOptions{Node: node, Options: host.Part[host.FileOptions]{Value: host.FileOptions{Values: map[string]string{"wsrep_provider_options": provider}}}}
	}
	got := PersistCurrent(w.Nodes, "gcs.fc_limit", files)
	if len(got) != 2 {
		t.Fatalf("%+v", got)
	}
	for i, want := range []string{
		"# db1 and db2, /etc/mysql/galera.cnf\n# option file\n[mysqld]\nwsrep_provider_options = pc.weight=2; gcs.fc_limit=64\n",
		"# db3, /etc/mysql/galera.cnf\n# this replaces their wsrep_provider_options",
	} {
		if text := got[i].Text(); !strings.HasPrefix(text, want) {
			t.Errorf("%s", text)
		}
	}
}

// FuzzSettingStatement checks that any input stays a single literal in a single SET.
func FuzzSettingStatement(f *testing.F) {
	for _, seed := range [][3]string{
		{"init_connect", "'; DROP TABLE t; --", ""},
		{"init_connect", `\'; DROP TABLE t; --`, "x"},
		{"gcs.fc_limit", "1;pc.bootstrap=1", "16"},
		{"max_connections", "1, GLOBAL read_only = 1", "151"},
		{"a b", "1", "1"},
		{"sql_mode", "\u2019 OR 1", "A"},
		{"read_only", "on", "OFF"},
	} {
		f.Add(seed[0], seed[1], seed[2])
	}
	f.Fuzz(func(t *testing.T, name, value, now string) {
		name = canonical(name)
		if forbidden(name) != nil {
			return
		}
		to, err := normalize(name, value, now)
		if err != nil {
			return
		}
		n := actiontest.Group(model.FlavourMariaDB).Nodes[0]
		sql := assignment(n, name, to, now)
		variable, rest, _ := strings.Cut(strings.TrimPrefix(sql, "SET GLOBAL "), " = ")
		if strings.Trim(variable, "abcdefghijklmnopqrstuvwxyz0123456789_") != "" {
			t.Fatalf("the variable of %q", sql)
		}
		if inner, ok := strings.CutPrefix(rest, "'"); ok {
			inner, ok = strings.CutSuffix(inner, "'")
			if !ok || strings.Contains(strings.ReplaceAll(inner, "''", ""), "'") || strings.ContainsAny(inner, "\\\n\x00") {
				t.Fatalf("the literal of %q", sql)
			}
			if strings.Contains(name, ".") && strings.ContainsAny(inner, ";") {
				t.Fatalf("two options in %q", sql)
			}
			return
		}
		if !numeralForm.MatchString(rest) && rest != "ON" && rest != "OFF" {
			t.Fatalf("what is bare in %q", sql)
		}
	})
}
