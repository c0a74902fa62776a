package errorlog

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/galeratop/galeratop/model"
)

func TestTroublesOfAServerThatRuns(t *testing.T) {
	const (
		start = "[Note] Starting MariaDB 10.11.19-MariaDB source revision a as process 1\n"
		up    = start + "[Note] mariadbd: ready for connections.\n"
		stop  = "[Note] mariadbd (initiated by: root): Normal shutdown\n[Note] mariadbd: Shutdown complete\n"
		files = "[ERROR] Error in accept: Too many open files\n"
		late  = "[Warning] WSREP: last inactive check more than PT1.5S ago (PT9S), skipping check\n"
	)
	for text, want := range map[string][]model.TroubleKind{
		up + stop + up: nil, up + files + stop + up: nil, start + late + up[len(start):]: nil,
		up + up + up:      {model.TroubleCrash, model.TroubleCrash},
		up + files + late: {model.TroubleError, model.TroubleError},
	} {
		var log strings.Builder
		for i, line := range slices.Collect(strings.Lines(text)) {
			fmt.Fprintf(&log, "2026-03-12 10:%02d:00 0 %s", i, line)
		}
		var h Host
		h.AddLog(log.String(), time.UTC)
		var got []model.TroubleKind
		for _, trouble := range h.Troubles("db1", time.Time{}) {
			got = append(got, trouble.Kind)
		}
		if !slices.Equal(got, want) {
			t.Errorf("%v in\n%s", got, text)
		}
	}
}

func TestAMissingRowAndAnUnopenedCoordinatorLogAreKnown(t *testing.T) {
	for text, want := range map[string]string{
		"[ERROR] Can't init tc log": "tc-log-open",
		"[Warning] WSREP: Event 3 Update_rows_v1 apply failed: 120, seqno 7": "row-missing",
	} {
		if e := Parse("2026-03-12 10:00:00 2 "+text, time.UTC); len(e) == 0 || e[0].Cause != CauseByID(want) {
			t.Errorf("%s: %+v", text, e)
		}
	}
}

func TestTheKernelSaysWhyAServerThatIsBackWasKilled(t *testing.T) {
	const up = "2026-03-12 10:0%d:00 0 [Note] Starting MariaDB 10.11.19-MariaDB source revision a as process 7%[1]d\n" +
		"2026-03-12 10:0%[1]d:01 0 [Note] mariadbd: ready for connections.\n"
	for pid, want := range map[string]string{"70": model.CauseOOM, "99": model.CauseKilled} {
		var h Host
		h.AddLog(fmt.Sprintf(up, 0)+fmt.Sprintf(up, 5), time.UTC)
		kill := "2026-03-12T10:04:00,000000+00:00 Out of memory: Killed process " + pid + " (mariadbd) total-vm:9kB\n"
		h.AddKernelLog("dmesg", kill, time.UTC)
		if got := h.Troubles("db1", time.Time{}); len(got) != 1 || got[0].Meaning != CauseByID(want).Meaning {
			t.Errorf("process %s: %+v", pid, got)
		}
	}
}
