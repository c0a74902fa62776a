package host

import (
	"errors"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/galeratop/galeratop/collector/host/transport"
	"github.com/galeratop/galeratop/model/settings"
)

// readOwnFileAmong writes option files, in which DIR stands for their directory.
func readOwnFileAmong(t *testing.T, files map[string]string) (own *OwnFile, dir string, _ error) {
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
	own, err := ReadOwnFile(t.Context(), transport.Transport{Prefix: []string{}}, "", Facts{DefaultsFile: dir + "/my.cnf"})
	return own, dir, err
}

func TestTheOwnFileIsLastInTheLastDirectoryAndKnowsWhatFollows(t *testing.T) {
	own, dir, err := readOwnFileAmong(t, map[string]string{
		"my.cnf": "!includedir DIR/a/\r\n!includedir DIR/b\n" +
			"[mysqld]\nloose-wait-timeout=5\n!include DIR/my.cnf\n",
		"a/zzz.cnf":             "[mysqld]\nsql_mode=\n",
		"b/50.cnf":              "# Ansible managed\n[mysqld]\nmax_connections=1\n",
		"b/zzz.cnf":             "[client]\nmax_connections=2\n[galera]\n  wsrep-provider-options=a=b\n",
		"b/zzz.cnf.bak":         "[mysqld]\nmax_connections=3\n",
		"b/" + settings.OwnFile: "[mysqld]\nsync_binlog = 1\n",
	})
	if err != nil {
		t.Fatal(err)
	}
	if own.Path != dir+"/b/"+settings.OwnFile || !own.Text.Has("sync_binlog") || own.Manager != "Ansible" {
		t.Errorf("found %+v; want the file in b, managed by Ansible", own)
	}
	for name, want := range map[string]string{
		"wait_timeout": "/my.cnf", "gcs.fc_limit": "/b/zzz.cnf", "max_connections": "", "sql_mode": "", "sync_binlog": "",
	} {
		if got := strings.TrimPrefix(own.Overrider(name), dir); got != want {
			t.Errorf("%s is overridden by %q; want %q", name, got, want)
		}
	}
}

func TestWithoutAnIncludedDirectoryThereIsNoOwnFile(t *testing.T) {
	if _, _, err := readOwnFileAmong(t, map[string]string{"my.cnf": "[mysqld]\n"}); !errors.Is(err, ErrNoIncludeDir) {
		t.Errorf("got %v; want %v", err, ErrNoIncludeDir)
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
