//go:build linux

package commands

import (
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/galeratop/galeratop/collector/doctor"
	"github.com/galeratop/galeratop/internal/labtest"
	"github.com/galeratop/galeratop/internal/testkit/lab/cluster"
	"github.com/galeratop/galeratop/internal/testkit/tier"
	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/model/backup"
)

func TestRealBackupsAreToldWithTheGrantsOfDoctor(t *testing.T) {
	tier.Nightly(t, tier.On118)
	c := cluster.Start(t, 2, cluster.WithPerformanceSchema(), cluster.WithOption("log_bin", "binlog"),
		cluster.WithOption("log_slave_updates", "ON"))
	one, two, dir := c.Node(1), c.Node(2), t.TempDir()
	labtest.Exec(t, one, "CREATE DATABASE shop", "CREATE TABLE shop.t (i INT PRIMARY KEY)",
		"CREATE USER least IDENTIFIED BY '...'")
	catchUp := func() { must(t, c.Equal(t.Context(), "shop.t")) }
	catchUp()
	nodes, _ := labtest.Examine(t, "least", c.Addresses())
	grant := ""
	for _, check := range nodes[0].Checks {
		if check.Status == doctor.Missing {
			labtest.Exec(t, one, check.Fix.SQL...)
		} else if check.ID == "backup-history" {
			_, grant, _ = strings.Cut(check.Fix.Advice, ": ")
		}
	}
	zone := "UTC0"
	take := func(name string, succeeds bool, flags ...string) {
		t.Helper()
		argv := []string{"env", "TZ=" + zone, "mariadb-backup", "--no-defaults", "--backup", "--user=root", "--socket=" + two.Socket}
		argv = slices.Concat(argv, []string{"--history=db2", "--target-dir=" + filepath.Join(dir, name)}, flags)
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
		got := labtest.RunAs(t, "least", []string{"lab"}, "check", "--format", "json", "--config", file)
		s, err := model.ReadSnapshot([]byte(got.Out))
		if err != nil {
			t.Fatalf("%v: %+v", err, got)
		}
		about := ""
		if i := slices.IndexFunc(s.Findings, func(f model.Finding) bool { return f.Rule == "backup-overdue" }); i >= 0 {
			about = s.Findings[i].About
		}
		t.Log(s.Headline.Text, backup.Describe(s))
		if about != want || got.Code != min(len(want), 1) {
			t.Fatalf("want %q; got exit code %d and %+v", want, got.Code, s.Findings)
		}
		return s
	}
	const byHistory = "backup_max_age = '2d'\n"
	byDir := byHistory + "host_command = []\nbackup_dir = '" + dir + "'"

	expect("", "")
	expect(byHistory, "unreadable")
	if s := expect(byDir, "missing"); s.Backups.Dir.Missing {
		t.Error("an empty directory is taken for none")
	}
	if s := expect(strings.Replace(byDir, dir, dir+"/gone", 1), "missing"); !s.Backups.Dir.Missing {
		t.Errorf("a directory that does not exist: %+v", s.Backups)
	}

	take("partial", true, "--databases=shop")
	labtest.Exec(t, one, grant)
	labtest.Exec(t, two, "CREATE USER weak@localhost",
		"GRANT PROCESS, BINLOG MONITOR, CREATE, ALTER, INSERT ON *.* TO weak@localhost")
	take("failed", false, "--user=weak") // it may not take the lock
	if b := expect(byHistory, "missing").Backups.NotCounted; b == nil || !strings.Contains(b.Flaw, "--databases=shop") {
		t.Errorf("the partial backup is %+v", b)
	}
	expect(byDir, "missing")

	stamp := filepath.Join(t.TempDir(), "done")
	byStamp := byHistory + "host_command = []\nbackup_stamp = '" + stamp + "'"
	if s := expect(byStamp, "missing"); !s.Backups.Stamp.Missing {
		t.Errorf("a stamp that does not exist: %+v", s.Backups)
	}
	must(t, os.WriteFile(stamp, nil, 0o600))
	expect(byStamp, "")

	take("good", true, "--databases-exclude=lost+found")
	s := expect(byHistory, "")
	if age, _ := backup.Age(s); age > time.Minute || s.Backups.Last.Node != s.Nodes[1].ID || backup.LogsReach(s) != backup.Reaches {
		t.Errorf("the backup is %+v", s.Backups.Last)
	}
	expect("backup_max_age = '1s'", "old")

	labtest.Exec(t, one, "DROP TABLE "+s.Backups.Last.Source)
	expect(byHistory, "missing")
	if last := expect(byDir, "").Backups.Last; last.Source != filepath.Join(dir, "good") || last.BinaryLog != s.Backups.Last.BinaryLog {
		t.Errorf("the directory has %+v", last)
	}

	for _, zone = range []string{"JST-9", "PST8"} {
		take(zone, true)
		labtest.Exec(t, two, "DROP TABLE "+s.Backups.Last.Source)
		now := expect(byDir, "")
		if age, _ := backup.Age(now); age > time.Minute || now.Backups.Last.Source != filepath.Join(dir, zone) {
			t.Errorf("%s: the backup is %+v", zone, now.Backups.Last)
		}
	}
}
