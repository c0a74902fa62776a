package settings

import (
	"maps"
	"slices"
	"strings"
	"testing"
)

func TestALineKeepsAllButItsValue(t *testing.T) {
	const list = "wsrep_provider_options"
	for _, c := range []struct {
		old         Line
		name, value string
		want        Line
	}{
		{"  max-connections\t=  100   # was 50", "max_connections", "300", "  max-connections\t=  300   # was 50"},
		{"loose-Max_Connections='100'", "max_connections", "300", "loose-Max_Connections='300'"},
		{" max_conn=1 #x", "max_connections", "300", " max_connections = 300 #x"},
		{"expire_logs_days = 10", "binlog_expire_logs_seconds", "60", "binlog_expire_logs_seconds = 60"},
		{"skip-slow-query-log", "slow_query_log", "ON", "slow_query_log = ON"},
		{"log_slow_query_time=1", "long_query_time", "2", "log_slow_query_time=2"},
		{"tmp_table_size=1G", "tmp_table_size", "1024M", "tmp_table_size=1G"},
		{`init_connect="SET @a='#'" # y`, "init_connect", "DO 1", `init_connect="DO 1" # y`},
		{"optimizer_switch=mrr=on,a=off", "optimizer_switch", "mrr=off,b=on", "optimizer_switch=mrr=off,a=off,b=on"},
		{list + `="a.b=1;  gcs.fc_limit = 16;c.d=2" #`, "gcs.fc_limit", "99", list + `="a.b=1;  gcs.fc_limit = 99;c.d=2" #`},
		{list + "='a.b=1;'", "gcs.fc_limit", "99", list + "='a.b=1;gcs.fc_limit=99;'"},
		{list + "=a.b=1", "gcs.fc_limit", "99", list + "=a.b=1;gcs.fc_limit=99"},
		{list + `=""`, "gcs.fc_limit", "99", list + `="gcs.fc_limit=99;"`},
		{"", "gcs.fc_limit", "99", list + " = gcs.fc_limit=99"},
	} {
		if got := c.old.With(c.name, c.value); got != c.want {
			t.Errorf("%q with %s = %s is %q; want %q", c.old, c.name, c.value, got, c.want)
		}
	}
}

func TestOnlyWhatTheServerWouldTakeForASettingSetsIt(t *testing.T) {
	table := map[string]string{"max_connections": "", "max_connect_errors": "", "ssl": "", "ssl_ca": ""}
	for _, c := range []struct {
		line Line
		name string
		want bool
	}{
		{"max_connecti=1", "max_connections", true},
		{"max_conn=1", "max_connections", false},
		{"AUTOSET-max-connections", "max_connections", true},
		{"maximum-max_connections=1", "max_connections", false},
		{"table_cache=1", "table_open_cache", true},
		{"ssl", "ssl_ca", false},
		{"server_audit=FORCE", "server_audit_events", false},
		{"# max_connections=1", "max_connections", false},
	} {
		if got := c.line.Sets(c.name, table); got != c.want {
			t.Errorf("%q sets %s: %t; want %t", c.line, c.name, got, c.want)
		}
	}
}

const own, shop, late = "/a/" + OwnFile, "/b/50.cnf", "/b/" + LateFile

// filesOf loads files, which a server reads in the order of their paths.
func filesOf(texts map[string]string) *Files {
	f := &Files{Own: own}
	f.Load(own, "")
	for _, file := range slices.Sorted(maps.Keys(texts)) {
		f.Load(file, texts[file])
		for i, text := range strings.Split(texts[file], "\n") {
			if line := Line(strings.TrimSpace(text)); line.Option() != "" && line[0] != '[' {
				f.Places = append(f.Places, Place{file, i + 1, Line(line.Option())})
			}
		}
	}
	return f
}

func wantTexts(t *testing.T, f *Files, want map[string]string) {
	t.Helper()
	got := map[string]string{}
	for _, r := range f.Rewrites() {
		got[r.File] = r.New
	}
	if !maps.Equal(got, want) {
		t.Errorf("got %q; want %q", got, want)
	}
}

func TestOnlyAnOptionThatNoFileHasGoesIntoOurs(t *testing.T) {
	f := filesOf(map[string]string{shop: "# \xe4\r\n[mysqld]\r\nwait_timeout=1\r\nwait_timeout=2\r\nport=1"})
	f.Set("wait_timeout", "3")
	f.Set("port", "2")
	f.Set("sync_binlog", "1")
	f.Remove("port")
	changed := "# \xe4\r\n[mysqld]\r\nwait_timeout=1\r\nwait_timeout=3\r\nport=2"
	wantTexts(t, f, map[string]string{shop: changed, own: ownHeader + "sync_binlog = 1\n"})
	f.Remove("sync_binlog")
	wantTexts(t, f, map[string]string{shop: changed})
}

const released = `# Written by galeratop. Its Configuration pane changes and removes these values.
[mysqld]
max_connections = 300
sync_binlog = 1
optimizer_switch = mrr=on
optimizer_switch = index_merge=off
# This list repeats that of the other files, and then sets: gcs.fc_limit
wsrep_provider_options = gcache.size=32M; pc.weight=2; gcs.fc_limit=100
`

func TestTheValuesOfAnEarlierReleaseMoveAndHideNothing(t *testing.T) {
	f := filesOf(map[string]string{
		shop: "[mysqld]\nmax_connections=100\nwsrep_provider_options=\"gcache.size=96M\"\n", late: released,
	})
	if hiding := f.Hiding(func(string) bool { return false }); len(hiding) != 2 {
		t.Errorf("these hide a line: %+v; want two", hiding)
	}
	f.Set("gcs.fc_factor", "0.8")
	f.Move()
	wantTexts(t, f, map[string]string{
		shop: "[mysqld]\nmax_connections=300\n" +
			"wsrep_provider_options=\"gcache.size=96M;gcs.fc_factor=0.8;gcs.fc_limit=100\"\n",
		own:  ownHeader + "sync_binlog = 1\noptimizer_switch = mrr=on,index_merge=off\n",
		late: "",
	})
	if all := f.Rewrites(); all[len(all)-1].File != late {
		t.Errorf("a value leaves its place before it has the new one: %+v", all)
	}
}

func TestALineAboveOurFileWinsOnceItIsMoved(t *testing.T) {
	const main = "/0.cnf"
	f := filesOf(map[string]string{main: "[mysqld]\nport=1\n", own: ownHeader + "port = 2\nsync_binlog = 1\n"})
	f.Move()
	wantTexts(t, f, map[string]string{own: ownHeader + "sync_binlog = 1\n"})
}

func TestALimitIsNoRounding(t *testing.T) {
	const pool = "innodb_buffer_pool_size"
	for _, c := range []struct {
		name, taken, given string
		want               bool
	}{
		{pool, "6291456", "5M", false},
		{pool, "268435456", "200M", true},
		{"query_cache_size", "0", "2048", false},
		{"max_allowed_packet", "999424", "1000000", true},
		{"max_connections", "10", "1", false},
	} {
		if got := IsAsTyped(c.name, c.taken, c.given); got != c.want {
			t.Errorf("%+v: got %t", c, got)
		}
	}
}
