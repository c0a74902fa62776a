package backups

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"testing"
	"time"
)

func TestTheNewestFinishedBackupOfADirectoryCounts(t *testing.T) {
	files := func(day, partial, kind string) string {
		return fmt.Sprintf(`/b/%[1]s/xtrabackup_info:start_time = 2026-01-%[1]s 02:00:00
/b/%[1]s/xtrabackup_info:end_time = 2026-01-%[1]s 03:00:00
/b/%[1]s/xtrabackup_info:partial = %[2]s
/b/%[1]s/xtrabackup_checkpoints:backup_type = %[3]s
`, day, partial, kind)
	}
	const full = "full-backuped"
	lines := files("01", "N", full) + files("02", "N", "incremental") + files("03", "Y", full) + files("04", "N", "") + files("31", "N", full)
	zone, now := time.FixedZone("", 3*3600), time.Date(2026, 1, 5, 0, 0, 0, 0, time.UTC)
	last, notCounted := choose(backupsIn(lines, "", zone, "db1"), now)
	if notCounted == nil || notCounted.Source != "/b/31" {
		t.Errorf("the one from the future is %+v", notCounted)
	}
	if now.Sub(last.Ended) != 72*time.Hour || last.Took != time.Hour || !last.Incremental || last.Node != "db1" {
		t.Errorf("got %+v", last)
	}
	if shared, _ := choose(slices.Concat(backupsIn(lines, "", zone, "db1"), backupsIn(lines, "", zone, "db2")), now); shared.Node != "" {
		t.Errorf("a shared directory names %s", shared.Node)
	}
}

func TestTheTimeOfItsFileTellsTheZoneOfABackup(t *testing.T) {
	const lines = `/b/xtrabackup_info:start_time = 2026-01-01 11:00:00
/b/xtrabackup_info:end_time = 2026-01-01 12:00:00
/b/xtrabackup_info:partial = N
/b/xtrabackup_checkpoints:backup_type = full-backuped
`
	noon := time.Date(2026, 1, 1, 12, 0, 0, 0, time.UTC)
	for what, c := range map[string]struct{ written, ended time.Duration }{
		"Tokyo":              {-9*time.Hour + time.Second, -9 * time.Hour},
		"Kathmandu":          {-345 * time.Minute, -345 * time.Minute},
		"Los Angeles":        {8 * time.Hour, 8 * time.Hour},
		"copied soon after":  {7 * time.Minute, -time.Hour},
		"copied a day later": {24 * time.Hour, -time.Hour},
	} {
		times := fmt.Sprintf("%d/b/xtrabackup_info\n", noon.Add(c.written).Unix())
		if got := backupsIn(lines, times, time.FixedZone("", 3600), "")[0]; !got.Ended.Equal(noon.Add(c.ended)) || got.Took != time.Hour {
			t.Errorf("%s: %+v", what, got)
		}
	}
}

func TestAPartialBackupCountsOnlyIfItLeavesOutNoData(t *testing.T) {
	for command, counts := range map[string]bool{
		"--databases-exclude=lost+found":                                                    true,
		"--backup --databases-exclude lost+found .snapshot -uroot":                          true,
		"--loose-databases_exclude=#mysql50#lost+found sys --galera-info --stream=xbstream": true,
		"--databases-exclude=lost+found scratch --backup":                                   false,
		"--databases-exclude=shop --databases-exclude=lost+found":                           false,
		"--databases-exclude=lost+found --tables-exclude=^shop[.]log":                       false,
		"--databases-file=/etc/list --databases-exclude=lost+found":                         false,
		"--defaults-file=/etc/backup.cnf --backup":                                          false,
		"": false,
		"--backup --databases-exclude=lost+found --galera-info --stream=mbstream --target-dir=/tmp/tmp.x --datadir=/var/lib/mysql/": false,
	} {
		if why := whyPartial(command); (why == "") != counts {
			t.Errorf("%s: %q", command, why)
		}
	}
}

func TestAStampOnThisMachine(t *testing.T) {
	dir := t.TempDir()
	s := Sources{Stamp: filepath.Join(dir, "done")}
	if got := s.Read(t.Context(), nil); got.Last != nil || !got.Stamp.Missing || got.Dir.Missing {
		t.Errorf("before the first job: %+v", got)
	}
	touched := time.Now().Add(-time.Hour).Truncate(time.Second)
	if err := errors.Join(os.WriteFile(s.Stamp, nil, 0o600), os.Chtimes(s.Stamp, touched, touched)); err != nil {
		t.Fatal(err)
	}
	if got := s.Read(t.Context(), nil); got.Last == nil || !got.Last.Ended.Equal(touched) || got.Stamp.Missing {
		t.Errorf("after it: %+v", got)
	}
	s.Stamp = dir
	if got := s.Read(t.Context(), nil); got.Last != nil || got.Stamp.Missing {
		t.Errorf("a directory: %+v", got)
	}
}
