package host

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/galeratop/galeratop/collector/host/transport"
	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/model/settings"
)

// optionFilesAmong writes option files, in which DIR stands for their directory.
func optionFilesAmong(t *testing.T, files map[string]string) (found *OptionFiles, dir string) {
	t.Helper()
	dir = t.TempDir()
	for name, text := range files {
		file := filepath.Join(dir, name)
		err := errors.Join(os.MkdirAll(filepath.Dir(file), 0o700),
			os.WriteFile(file, []byte(strings.ReplaceAll(text, "DIR", dir)), 0o600))
		if err != nil {
			t.Fatal(err)
		}
	}
	facts := Facts{DefaultsFile: dir + "/my.cnf", Flavour: model.FlavourMariaDB}
	found, err := ReadOptionFiles(t.Context(), transport.Transport{Prefix: []string{}}, "", facts, 101119)
	if err != nil {
		t.Fatal(err)
	}
	return found, dir
}

func TestTheLineInEffectIsTheLastThatTheServerReads(t *testing.T) {
	files, dir := optionFilesAmong(t, map[string]string{
		"my.cnf": "!includedir DIR/a/\r\n?includedir DIR/b\n" +
			"[mysqld]\nloose-wait-timeout=5\n!include DIR/my.cnf\n",
		"a/zzz.cnf":     "[mysqld]\nsql_mode=\nwait_timeout=1\n",
		"b/50.cnf":      "# Ansible managed \xe4\n[mariadb-10.11]\nMax_Connections=1\n[mariadb-10.5]\nmax_connections=4\n",
		"b/zzz.cnf":     "[client]\nmax_connections=2\n[galera]\n  wsrep-provider-options=a=b\n",
		"b/zzz.cnf.bak": "[mysqld]\nmax_connections=3\n",
	})
	for name, want := range map[string]string{
		"wait_timeout": "/my.cnf:4", "gcs.fc_limit": "/b/zzz.cnf:4", "max_connections": "/b/50.cnf:3",
		"sql_mode": "/a/zzz.cnf:2", "sync_binlog": "/a/" + settings.OwnFile + ":0",
	} {
		if p, _ := files.InEffect(name); fmt.Sprint(p.File, ":", p.Number) != dir+want {
			t.Errorf("%s is at %+v; want %s", name, p, want)
		}
	}
	for file, want := range map[string]string{"": "Ansible", dir + "/b/50.cnf": "Ansible", dir + "/my.cnf": ""} {
		if got, err := files.ManagerOf(file); got.Name != want || err != nil {
			t.Errorf("%q is managed by %+v, %v; want %q", file, got, err, want)
		}
	}
}

func TestOnlyTheProviderPluginsVariablesAreExcusedAndOnlyWithThePlugin(t *testing.T) {
	const ofPlugin, other = "mariadbd: unknown variable 'wsrep_provider_gcs_fc_limit=100'", "unknown variable 'x=1'"
	with := map[string][]string{"wsrep_provider": {"ON", "/a.so"}}
	without := map[string][]string{"wsrep_provider": {"/a.so"}}
	if !failsOnlyOnProviderPlugin(with, []string{ofPlugin}) {
		t.Error("a line that the server starts with is a fault")
	}
	if failsOnlyOnProviderPlugin(without, []string{ofPlugin}) ||
		failsOnlyOnProviderPlugin(with, []string{ofPlugin, other}) {
		t.Error("a line that ends the start is excused")
	}
}
