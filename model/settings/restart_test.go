package settings

import (
	"maps"
	"slices"
	"testing"

	"github.com/galeratop/galeratop/model"
)

func nodeWith(rows map[string]model.Assignment) *model.Node {
	n := &model.Node{Link: model.LinkUp, Sample: &model.Sample{}}
	n.Sample.Slow.Settings = &model.Settings{Rows: rows}
	return n
}

func TestARestartLosesRuntimeValuesAndTakesThoseOfTheFiles(t *testing.T) {
	file, runtime := model.OriginFile, model.OriginRuntime
	n := nodeWith(map[string]model.Assignment{
		"max_connections":      {Value: "500", Default: "151", Origin: runtime},
		"innodb_io_capacity":   {Value: "200", Default: "200", Origin: model.OriginCompiled},
		"long_query_time":      {Value: "1.000000", Default: "10.000000", Origin: runtime},
		"log_slow_query_time":  {Value: "1.000000", Default: "10.000000", Origin: model.OriginCompiled},
		ProviderList:           {Value: "gcs.fc_limit = 100; gcache.size = 1G; evs.install_timeout = PT15S", Origin: runtime},
		"wsrep_desync":         {Value: "ON", Default: "OFF", Origin: runtime},
		"wsrep_sst_auth":       {Value: "********", Origin: file},
		"log_bin":              {Value: "ON", Origin: model.OriginCompiled},
		"skip_name_resolve":    {Value: "ON", Default: "OFF", Origin: file},
		"character_set_server": {Value: "utf8mb3", Origin: file},
		"join_buffer_size":     {Value: "999424", Origin: file},
		"optimizer_switch":     {Value: "mrr=on,semijoin=on", Origin: file},
		"log_error":            {Value: "/var/log/mysql/db.err", Origin: file},
	})
	got := AtRestart(n, map[string]string{
		"innodb_io_capacity": "400", ProviderList: "gcache.size=2G", "log_bin": "/var/log/bin", "name_resolve": "0",
		"character_set_server": "utf8", "join_buffer_size": "1000000", "optimizer_switch": "mrr=on",
		"log_error": "/var/log/mysql/db",
	})
	want := []Change{
		{Name: "gcache.size", Now: "1G", Next: "2G"},
		{Name: "gcs.fc_limit", Now: "100", Next: "16", Lost: true, ToDefault: true},
		{Name: "innodb_io_capacity", Now: "200", Next: "400"},
		{Name: "long_query_time", Now: "1.000000", Next: "10.000000", Lost: true, ToDefault: true},
		{Name: "max_connections", Now: "500", Next: "151", Lost: true, ToDefault: true},
	}
	if !slices.Equal(got, want) {
		t.Errorf("a restart changes\n%+v\nwant\n%+v", got, want)
	}
}

func TestLinesForUnreadFilesKeepTheOptionsThatWereGiven(t *testing.T) {
	const list = "base_host = 10.0.0.1; base_port = 4567; gcache.size = 2G; gcs.fc_limit = 16; " +
		"ist.recv_addr = 10.0.0.1; gmcast.listen_addr = tcp://0.0.0.0:4567; socket.ssl_key = /etc/key.pem"
	got := GivenOptions(nodeWith(map[string]model.Assignment{ProviderList: {Value: list}}))
	if want := "gcache.size=2G; socket.ssl_key=/etc/key.pem"; got != want {
		t.Errorf("the given options are %q; want %q", got, want)
	}
}

func TestTheServersTableCorrectsTheFiles(t *testing.T) {
	table := map[string]string{"max_connections": "214", "binlog_expire_logs_seconds": "864000", "tmpdir": "/x"}
	got := Resolved(map[string]string{"max_connectio": "300", "binlog_expire_logs_seconds": "60", "tmpdir": "/y"}, table)
	want := map[string]string{"max_connections": "300", "binlog_expire_logs_seconds": "864000", "tmpdir": "/y"}
	if !maps.Equal(got, want) {
		t.Errorf("got %v; want %v", got, want)
	}
}

func TestALineInAnotherUnitSetsAValue(t *testing.T) {
	got := FileSettingOf(map[string]string{"expire_logs_days": "10"}, "binlog_expire_logs_seconds")
	if !got.Set || got.Value != "864000" {
		t.Errorf("got %+v; want 864000", got)
	}
}

func TestARestartTakesAPersistedValueWhateverWasSetSince(t *testing.T) {
	n := nodeWith(map[string]model.Assignment{
		"max_connections": {Value: "500", Origin: model.OriginRuntime, Persisted: "500", IsPersisted: true},
		"wait_timeout":    {Value: "60", Origin: model.OriginRuntime, Persisted: "90", IsPersisted: true},
		"back_log":        {Value: "80", Origin: model.OriginCompiled, Persisted: "99", IsPersisted: true},
	})
	got := AtRestart(n, map[string]string{"max_connections": "200", "wait_timeout": "60"})
	want := []Change{{Name: "back_log", Now: "80", Next: "99"}, {Name: "wait_timeout", Now: "60", Next: "90", Lost: true}}
	if !slices.Equal(got, want) {
		t.Errorf("a restart changes\n%+v\nwant\n%+v", got, want)
	}
}
