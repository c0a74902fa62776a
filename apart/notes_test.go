package apart

import (
	"testing"
	"time"

	"github.com/galeratop/galeratop/internal/logs/notes"
)

func TestAColleaguesDecisionHoldsUntilTheNodeHasJoinedAgain(t *testing.T) {
	before := view(10, true, 0, "1", "2", "3")
	since := view(20, true, 0, "1") + view(30, true, 0, "1", "2")
	s, alice := snapshotOf(0, "db1+db2 (db3)"), New("")
	alice.AddLog(s, "db1:3306", ParseLog(before, time.UTC))
	if err := alice.GiveUp(s, []string{"db3:3306"}, noon); err != nil {
		t.Fatal(err)
	}
	alice.Fill(s)
	note := alice.NoteFor(s, "db1:3306").Line()
	revoked := notes.Note{At: noon.Add(time.Minute), GivenUp: &notes.GivenUp{}}.Line()
	for name, c := range map[string]struct {
		nodes, log, file string
		want             bool
	}{
		"it is still away":      {"db1+db2 (db3)", before + since, `{"cut` + note, true},
		"it was back":           {"db1+db2 (db3)", before + since + view(40, true, 0, "1", "2", "3"), note, false},
		"back under a new name": {"db1+db2 (db3)", before + since + view(40, true, 0, "1", "2", "7"), note, false},
		"the log is too short":  {"db1+db2 (db3)", since, note, false},
		"the holder is down":    {"(db1) db2+db3", before + since, note, false},
		"it was taken back":     {"db1+db2 (db3)", before + since, note + revoked, false},
	} {
		bob, now, l := New(""), snapshotOf(time.Hour, c.nodes), ParseLog(c.log, time.UTC)
		l.Notes = notes.Parse(c.file)
		bob.AddLog(now, "db1:3306", l)
		bob.Fill(now)
		if now.GivenUp("db3:3306") != c.want {
			t.Errorf("%s: %+v", name, now.Partings)
		}
	}
}
