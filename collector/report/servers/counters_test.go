package servers

import (
	"maps"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/galeratop/galeratop/collector/host"
	"github.com/galeratop/galeratop/collector/report/check"
)

func TestServersThatAreTooSmallOrTooOpenAreFound(t *testing.T) {
	well := map[string]string{
		"uptime": "864000", "max_used_connections": "40", "open_files": "100", "innodb_os_log_written": "864000000", "opened_tables": "2000", "open_tables": "500",
		"created_tmp_disk_tables": "1000", "created_tmp_tables": "90000", "innodb_buffer_pool_reads": "90000", "innodb_buffer_pool_read_requests": "9000000000",
		"ssl_server_not_after":         "Jan  2 00:00:00 2036 GMT",
		"wsrep_flow_control_paused_ns": "1000000000", "wsrep_flow_control_sent": "9", "wsrep_cert_deps_distance": "23.5", "wsrep_local_commits": "900000", "wsrep_local_bf_aborts": "200",
	}
	set := map[string]string{
		"max_connections": "151", "open_files_limit": "32768", "innodb_log_file_size": "100663296", "table_open_cache": "2000", "have_ssl": "YES", "wsrep_slave_threads": "1",
		"wsrep_provider_options": "base_port = 4567; socket.checksum = 2; socket.ssl = YES",
	}
	for _, c := range []struct{ name, key, value, want string }{
		{"all is well", "", "", ""},
		{"many clients once", "max_used_connections", "140", "connections-peak"},
		{"a redo log for ever", "innodb_os_log_written", "1", ""},
		{"paused for a day with one applier", "wsrep_flow_control_paused_ns", "86400000000000", "few-appliers"},
		{"many conflicts", "wsrep_local_bf_aborts", "20000", "hot-rows"},
		{"many files", "open_files", "30000", "files-peak"},
		{"a small redo log", "innodb_os_log_written", "86400000000", "redo-log"},
		{"the same just after the start", "uptime", "60", ""},
		{"tables on disk", "created_tmp_disk_tables", "9000000", "disk-tables"},
		{"a certificate for another week", "ssl_server_not_after", "Dec 25 00:00:00 2026 GMT", "certificate-ends"},
		{"no encryption", "have_ssl", "DISABLED", "no-tls"},
		{"the group in clear", "wsrep_provider_options", "socket.checksum = 2", "group-in-clear"},
	} {
		s := &Server{Node: "db1", Now: time.Date(2026, 12, 18, 0, 0, 0, 0, time.UTC), Status: maps.Clone(well), Variables: maps.Clone(set)}
		if _, counted := well[c.key]; counted {
			s.Status[c.key] = c.value
		} else {
			s.Variables[c.key] = c.value
		}
		var got []string
		for _, f := range Run(s, true) {
			got = append(got, f.Rule)
		}
		if strings.Join(got, ", ") != c.want {
			t.Errorf("%s: found %v, not %q", c.name, got, c.want)
		}
	}
}

func TestAccountsThatLetAnybodyInAreNamed(t *testing.T) {
	s := &Server{Node: "db1", Accounts: []Account{{User: "app", Host: "10.0.%"}, {User: "", Host: "localhost", NoPassword: true}, {User: "root", Host: "%", AllPrivileges: true}, {User: "root", Host: "localhost", AllPrivileges: true}}}
	var got []string
	for _, f := range Run(s, true) {
		got = append(got, f.Rule+" "+f.About)
	}
	if want := []string{"no-password @localhost", "all-from-anywhere root@%"}; !slices.Equal(got, want) {
		t.Errorf("found %v, not %v", got, want)
	}
}

func TestASubnetOrDomainIsNotAnyHost(t *testing.T) {
	for from, want := range map[string]int{"%": 1, "%.%.%.%": 1, "_%": 1, "10.0.%": 0, "%.example.com": 0, "127.%": 0} {
		if got := Run(&Server{Node: "db1", Accounts: []Account{{User: "admin", Host: from, AllPrivileges: true}}}, true); len(got) != want {
			t.Errorf("%s: %d findings", from, len(got))
		}
	}
}

func TestTheCostliestStatementsHaveTheirShareOfAll(t *testing.T) {
	all := []Query{{Text: "a", Total: time.Minute}, {Text: "b", Total: 3 * time.Minute}, {Text: "c"}}
	if got := Costliest(all, 1); len(got) != 1 || got[0].Text != "b" || got[0].Share != 0.75 {
		t.Errorf("got %+v", got)
	}
}

func TestStatementsThatHurtAClusterAreFound(t *testing.T) {
	for want, q := range map[string]Query{
		"":             {Text: "alter table t force", Calls: 1, Changed: 1e6},
		"large-writes": {Text: "delete from t", Calls: 2, Changed: 1e6},
		"spills":       {Text: "select a from t group by a", Calls: 200, OnDisk: 200, Share: 0.5},
	} {
		var got []string
		for _, f := range check.Run(QueryChecks, []Query{q}, true, "") {
			got = append(got, f.Rule)
		}
		if strings.Join(got, " ") != want {
			t.Errorf("%s: found %v", q.Text, got)
		}
	}
}

func TestEachSSTMethodHasItsOwnWayToEncrypt(t *testing.T) {
	for _, c := range []struct {
		method    string
		options   host.SSTEncryption
		is, known bool
	}{
		{"rsync", host.SSTEncryption{}, false, true},
		{"rsync", host.SSTEncryption{HasCert: true}, true, true},
		{"rsync", host.SSTEncryption{HasCert: true, Mode: "DISABLED"}, false, true},
		{"mariabackup", host.SSTEncryption{HasCert: true}, false, true},
		{"mariabackup", host.SSTEncryption{HasCert: true, Mode: "VERIFY_CA"}, true, true},
		{"xtrabackup-v2", host.SSTEncryption{Encrypt: true}, true, true},
		{"clone", host.SSTEncryption{}, false, false},
	} {
		s := &Server{Variables: map[string]string{"wsrep_sst_method": c.method}, Host: &host.Capacity{}}
		s.Host.SST.Value = c.options
		if is, known := s.SSTEncrypted(); is != c.is || known != c.known {
			t.Errorf("%s with %+v: encrypted %v, known %v", c.method, c.options, is, known)
		}
	}
}
