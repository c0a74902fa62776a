//go:build linux

package cli

import (
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/galeratop/galeratop/internal/around/backup"
	"github.com/galeratop/galeratop/internal/server/doctor"
	"github.com/galeratop/galeratop/internal/testkit/lab/cluster"
	"github.com/galeratop/galeratop/model"
)

func TestRealBackupsAreToldWithTheGrantsOfDoctor(t *testing.T) {
	c := cluster.Start(t, 2, cluster.WithPerformanceSchema(), cluster.WithOption("log_bin", "binlog"),
		cluster.WithOption("log_slave_updates", "ON"))
	one, two, dir := c.Node(1), c.Node(2), t.TempDir()
	mustExec(t, one, "CREATE DATABASE shop", "CREATE TABLE shop.t (i INT PRIMARY KEY)", "CREATE USER least IDENTIFIED BY '...'")
	catchUp := func() { must(t, c.Equal(t.Context(), "shop.t")) }
	catchUp()
	nodes, _ := examine(t, "least", c.Addresses())
	grant := ""
	for _, check := range nodes[0].Checks {
		if check.Status == doctor.Missing {
			mustExec(t, one, check.Fix.SQL...)
		} else if check.ID == "backup-history" {
			_, grant, _ = strings.Cut(check.Fix.Advice, ": ")
		}
	}
	take := func(name string, succeeds bool, flags ...string) {
		t.Helper()
		argv := []string{"mariadb-backup", "--no-defaults", "--backup", "--user=root", "--socket=" + two.Socket, "--history=db2"}
		argv = slices.Concat(argv, []string{"--target-dir=" + filepath.Join(dir, name)}, flags)
		out, err := two.Command(t.Context(), argv...).CombinedOutput()
		if (err == nil) != succeeds {
			t.Fatalf("%s: %v\n%s", name, err, out)
		}
	}
	expect := func(keys, want string) *model.Snapshot {
		t.Helper()
		catchUp()
		file := filepath.Join(t.TempDir(), "config.toml")
		must(t, os.WriteFile(file, fmt.Appendf(nil, "[clusters.lab]\nseeds = [%q]\n%s", one.Address, keys), 0o600))
		got := runAs(t, "least", []string{"lab"}, "check", "--format", "json", "--config", file)
		s, err := model.ReadSnapshot([]byte(got.out))
		if err != nil {
			t.Fatalf("%v: %+v", err, got)
		}
		about := ""
		if i := slices.IndexFunc(s.Findings, func(f model.Finding) bool { return f.Rule == "backup-overdue" }); i >= 0 {
			about = s.Findings[i].About
		}
		t.Log(s.Headline.Text, backup.Describe(s))
		if about != want || got.code != min(len(want), 1) {
			t.Fatalf("want %q; got exit code %d and %+v", want, got.code, s.Findings)
		}
		return s
	}
	const byHistory = "backup_max_age = '2d'\n"
	byDir := byHistory + "host_command = []\nbackup_dir = '" + dir + "'"

	expect("", "")
	expect(byHistory, "unreadable")
	expect(byDir, "missing")

	take("partial", true, "--databases=shop")
	mustExec(t, one, grant)
	mustExec(t, two, "CREATE USER weak@localhost", "GRANT PROCESS, BINLOG MONITOR, CREATE, ALTER, INSERT ON *.* TO weak@localhost")
	take("failed", false, "--user=weak") // it may not take the lock
	expect(byHistory, "missing")
	expect(byDir, "missing")

	take("good", true)
	s := expect(byHistory, "")
	if age, _ := backup.Age(s); age > time.Minute || s.Backups.Last.Node != s.Nodes[1].ID || backup.LogsReach(s) != backup.Reaches {
		t.Errorf("the backup is %+v", s.Backups.Last)
	}
	expect("backup_max_age = '1s'", "old")

	mustExec(t, one, "DROP TABLE "+s.Backups.Last.Source)
	expect(byHistory, "missing")
	if last := expect(byDir, "").Backups.Last; last.Source != filepath.Join(dir, "good") || last.BinaryLog != s.Backups.Last.BinaryLog {
		t.Errorf("the directory has %+v", last)
	}
}
