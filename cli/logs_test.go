package cli

import (
	"encoding/json"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/galeratop/galeratop/internal/logs/timeline"
)

const failedStart = `2026-03-12 12:00:00 0 [Note] Starting MariaDB 10.11.9-MariaDB source revision abc as process 7
2026-03-12 12:00:01 0 [ERROR] mariadbd: unknown variable 'foo=secret'
2026-03-12 12:00:01 0 [ERROR] Aborting
`

func accountOf(t *testing.T, got outcome) (a timeline.Account) {
	t.Helper()
	if err := json.Unmarshal([]byte(got.out), &a); err != nil || got.code != 0 || a.Version != timeline.Version {
		t.Fatalf("%v: %+v", err, got)
	}
	return a
}

func TestLogsReadsAFolderWithoutAskingAServer(t *testing.T) {
	dir := filepath.Dir(file(t, "db1.err", failedStart))
	for name, text := range map[string]string{"db2.err": failedStart, "notes.txt": "call me\n", "t.ibd": failedStart} {
		if err := os.WriteFile(filepath.Join(dir, name), []byte(text), 0o600); err != nil {
			t.Fatal(err)
		}
	}
	got := commandWithDialer(t, refuse, "logs", "--format", "json", "--privacy", "--zone", "db2.err=+02:00", "--zone", "UTC", dir)
	a := accountOf(t, got)
	if len(a.Nodes) != 2 || a.Nodes[0].From.Sub(a.Nodes[1].From) != 2*time.Hour || a.Nodes[1].FailedStarts != 1 {
		t.Errorf("%+v", a.Nodes)
	}
	if strings.Count(got.err, "\n") != 1 || !strings.Contains(got.err, "notes.txt") || strings.Contains(got.out, "secret") {
		t.Errorf("%+v", got)
	}
}

func TestAMistakeWithLogsIsOneLine(t *testing.T) {
	log := file(t, "db1.err", failedStart)
	config := file(t, "config.toml", "[clusters.shop]\nseeds = [\"127.0.0.1:1\"]\n")
	for names, args := range map[string][]string{
		"stdin":        {},
		"db9.err":      {"db9.err"},
		"db8.err":      {log, "db8.err"},
		"my.cnf":       {file(t, "my.cnf", "[mysqld]\n")},
		"logs.tgz":     {file(t, "logs.tgz", failedStart)},
		"--format":     {"--format", "xml", log},
		"--since":      {"--since", "noon", log},
		"--until":      {"--since", "1h", "--until", "2h", log},
		"Mars/Base":    {"--zone", "Mars/Base", log},
		"db7.err":      {"--zone", "db7.err=UTC", log},
		"host_command": {"--config", config, "shop"},
	} {
		got := commandWithDialer(t, refuse, append([]string{"logs"}, args...)...)
		if got.code != exitUsage || got.out != "" || strings.Count(got.err, "\n") != 1 || !strings.Contains(got.err, names) {
			t.Errorf("%v: %+v", args, got)
		}
	}
}
