package source

import (
	"fmt"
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
	last := newest(finished(lines, zone, "db1"), now)
	if now.Sub(last.Ended) != 72*time.Hour || last.Took != time.Hour || !last.Incremental || last.Node != "db1" {
		t.Errorf("got %+v", last)
	}
	if shared := newest(slices.Concat(finished(lines, zone, "db1"), finished(lines, zone, "db2")), now); shared.Node != "" {
		t.Errorf("a shared directory names %s", shared.Node)
	}
}
