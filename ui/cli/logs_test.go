package cli

import (
	"encoding/json"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/galeratop/galeratop/actions"
	"github.com/galeratop/galeratop/actions/service"
	"github.com/galeratop/galeratop/collector/timeline"
	"github.com/galeratop/galeratop/internal/testkit/lab/program"
)

const failedStart = `2026-03-12 12:00:00 0 [Note] Starting MariaDB 10.11.9-MariaDB source revision abc as process 7
2026-03-12 12:00:01 0 [ERROR] mariadbd: unknown variable 'foo=secret'
2026-03-12 12:00:01 0 [ERROR] Aborting
`

func accountOf(t *testing.T, got program.Outcome) (a timeline.Account) {
	t.Helper()
	if err := json.Unmarshal([]byte(got.Out), &a); err != nil || got.Code != 0 || a.Version != timeline.Version {
		t.Fatalf("%v: %+v", err, got)
	}
	return a
}

func TestLogsReadsAFolderWithoutAskingAServer(t *testing.T) {
	t.Parallel()
	dir := filepath.Dir(program.File(t, "db1.err", failedStart))
	for name, text := range map[string]string{"db2.err": failedStart, "notes.txt": "call me\n", "t.ibd": failedStart} {
		if err := os.WriteFile(filepath.Join(dir, name), []byte(text), 0o600); err != nil {
			t.Fatal(err)
		}
	}
	got := runWithDialer(t, refuse, "logs", "--format", "json", "--privacy", "--zone", "db2.err=+02:00",
		"--zone", "UTC", dir)
	a := accountOf(t, got)
	if len(a.Nodes) != 2 || a.Nodes[0].From.Sub(a.Nodes[1].From) != 2*time.Hour || a.Nodes[1].FailedStarts != 1 {
		t.Errorf("%+v", a.Nodes)
	}
	if strings.Count(got.Err, "\n") != 1 || !strings.Contains(got.Err, "notes.txt") ||
		strings.Contains(got.Out, "secret") {
		t.Errorf("%+v", got)
	}
}

func TestAMistakeWithLogsIsOneLine(t *testing.T) {
	t.Parallel()
	log := program.File(t, "db1.err", failedStart)
	config := program.File(t, "config.toml", "[clusters.shop]\nseeds = [\"127.0.0.1:1\"]\n")
	for names, args := range map[string][]string{
		"stdin":        {},
		"db9.err":      {"db9.err"},
		"db8.err":      {log, "db8.err"},
		"my.cnf":       {program.File(t, "my.cnf", "[mysqld]\n")},
		"logs.tgz":     {program.File(t, "logs.tgz", failedStart)},
		"--format":     {"--format", "xml", log},
		"--since":      {"--since", "noon", log},
		"--until":      {"--since", "1h", "--until", "2h", log},
		"Mars/Base":    {"--zone", "Mars/Base", log},
		"db7.err":      {"--zone", "db7.err=UTC", log},
		"host_command": {"--config", config, "shop"},
	} {
		got := runWithDialer(t, refuse, append([]string{"logs"}, args...)...)
		oneLine := got.Out == "" && strings.Count(got.Err, "\n") == 1
		if got.Code != exitUsage || !oneLine || !strings.Contains(got.Err, names) {
			t.Errorf("%v: %+v", args, got)
		}
	}
}

func TestOnlyKillsThatWereDoneAreTakenFromTheAuditLog(t *testing.T) {
	path := filepath.Join(t.TempDir(), "audit.jsonl")
	var lines []byte
	for _, stage := range []string{"done", "stopped"} {
		head := `{"v":1,"time":"2026-03-12T12:00:00Z","cluster":"shop","action":"` + service.Kill + `","run":"` + stage
		lines = append(lines, head+`","event":"intent","plan":{"steps":[{"node":"db2"}]}}`+"\n"...)
		lines = append(lines, head+`","event":"end","result":{"stage":"`+stage+`"}}`+"\n"...)
	}
	if err := os.WriteFile(path, lines, 0o600); err != nil {
		t.Fatal(err)
	}
	if got := ownKills(&actions.Audit{Path: path}, "shop"); len(got) != 1 || got[0].Node != "db2" {
		t.Errorf("%+v", got)
	}
}
