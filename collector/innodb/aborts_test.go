package innodb

import (
	"encoding/binary"
	"os"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/galeratop/galeratop/collector/errorlog"
	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/model/sqltext"
)

var loggedAt = time.Date(2026, 12, 26, 6, 0, 0, 0, time.UTC)

func abortParts(winner, victim string) (head, won, lost string) {
	const stamp, thread = "2026-12-26  6:00:00 7 [Note] ", " \n   THD: 7, mode: local\n   SQL: "
	return stamp + abortHead + "\n", stamp + winnerHead + thread + winner + "\n", stamp + victimHead + thread + victim + "\n"
}

func abortText(winner, victim string) string {
	head, won, lost := abortParts(winner, victim)
	return head + won + lost
}

func TestAbortsOfRealLogsAreFolded(t *testing.T) {
	const sleeps = "update u set v=sleep(1)"
	for release, want := range map[string]struct {
		winner  string
		victims map[string]int64
	}{
		"10.11": {"update t set v='x' where id=1", map[string]int64{sleeps: 2, "": 1}},
		"11.8":  {"update t set v=v+1 where id=1", map[string]int64{sleeps: 2}},
	} {
		log, err := os.ReadFile("testdata/aborts-" + release + ".log")
		if err != nil {
			t.Fatal(err)
		}
		at, _, _ := errorlog.CutTime(string(log), time.UTC)
		got := AddAborts(nil, string(log), time.UTC, at)
		for victim, times := range want.victims {
			found := slices.ContainsFunc(got, func(a model.Abort) bool {
				return a.Winner == sqltext.Normalise(want.winner) && a.Victim == sqltext.Normalise(victim) && a.Times == times
			})
			if !found || len(got) != len(want.victims) {
				t.Errorf("%s: no %d of %q in %+v", release, times, victim, got)
			}
		}
		if old := AddAborts(got, string(log), time.UTC, at.Add(time.Hour)); len(old) > 0 {
			t.Errorf("%s: an hour later: %+v", release, old)
		}
	}
}

func TestTheBytesAfterAWinnersStatementAreCut(t *testing.T) {
	const sql = "DELETE FROM t WHERE a = b"
	for ago := range int64(256) {
		event := binary.LittleEndian.AppendUint32(nil, uint32(loggedAt.Unix()-ago))
		tail, _, _ := strings.Cut(string(event)+"\x13\x02", "\x00")
		got := AddAborts(nil, abortText(sql+tail, "COMMIT"), time.UTC, loggedAt)
		if len(got) != 1 || got[0].Winner != sqltext.Normalise(sql) {
			t.Errorf("%q: %+v", tail, got)
		}
	}
}

func TestMixedOrPartialAbortsBlameNobody(t *testing.T) {
	head, wonA, lostA := abortParts("DELETE FROM a", "DELETE FROM a")
	_, wonB, lostB := abortParts("DELETE FROM b", "DELETE FROM b")
	for _, log := range []string{head + wonA + head + wonB + lostA + lostB, wonA + lostA, head + wonA, head + lostA} {
		if got := AddAborts(nil, log, time.UTC, loggedAt); len(got) > 0 {
			t.Errorf("%q: %+v", log, got)
		}
	}
}

func TestAbortsKeepNoLiteralsOrSecrets(t *testing.T) {
	for _, sql := range []string{
		"SET PASSWORD =\n'anna'", "UPDATE t SET v = 'x\nanna", "DO 1 /* anna */", `UPDATE t SET v = "anna"`,
		"UPDATE t SET v = 'x\n2026-12-26 06:00:00 anna', w = 'anna'",
	} {
		got := AddAborts(nil, abortText(sql, sql), time.UTC, loggedAt)
		if len(got) != 1 || strings.Contains(strings.ToLower(got[0].Winner+got[0].Victim), "anna") {
			t.Errorf("%q: %+v", sql, got)
		}
	}
}

func FuzzAborts(f *testing.F) {
	f.Add(abortText("UPDATE `\x1b[2J` SET v = 'a'\xaeV/k\x13\x02", "NULL"))
	f.Fuzz(func(t *testing.T, text string) {
		got := AddAborts(nil, text+abortText(text, text), time.UTC, loggedAt)
		for _, a := range got {
			if both := a.Winner + a.Victim; model.Printable(both, 0) != both || len(both) > 8*maxQuery || len(got) > maxSeen {
				t.Errorf("%+v", got)
			}
		}
	})
}
