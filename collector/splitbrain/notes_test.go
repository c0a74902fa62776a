package splitbrain

import (
	"slices"
	"testing"
	"time"

	"github.com/galeratop/galeratop/collector/hostnotes"
	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/model/history"
)

func TestANoteHoldsWhicheverLogIsReadFirst(t *testing.T) {
	before := func(own int) string { return view(10, true, own, "1", "2", "3") }
	logs := map[string]string{
		"db1:3306": before(0) + view(20, true, 0, "1", "2"), "db2:3306": before(1) + view(20, true, 1, "1", "2"),
		"db3:3306": before(2) + view(25, true, 0, "3"),
	}
	s, alice := snapshotOf(0, "db1+db2 (db3)"), New("")
	for _, n := range s.Nodes { // she knows of the split
		alice.AddLog(s, n.ID, ParseLog(logs[n.ID], time.UTC))
	}
	if err := alice.GiveUp(s, []string{"db3:3306"}, noon); err != nil {
		t.Fatal(err)
	}
	alice.Fill(s)
	note := alice.NoteFor(s, "db1:3306")
	for _, order := range []string{"123", "132", "213", "231", "312", "321"} {
		bob, now := New(""), snapshotOf(time.Hour, "db1+db2 (db3)")
		for _, digit := range order {
			id := "db" + string(digit) + ":3306"
			l := ParseLog(logs[id], time.UTC)
			if digit == '1' {
				l.Notes = []hostnotes.Note{note}
			}
			bob.AddLog(now, id, l)
		}
		bob.Fill(now)
		logged := func(p model.Parting) bool { return p.Known == model.PartingLogged }
		undecided := func(p model.Parting) bool { return !p.GaveUp("db3:3306") }
		if !slices.ContainsFunc(now.Partings, logged) || slices.ContainsFunc(now.Partings, undecided) {
			t.Errorf("in the order %s: %+v", order, now.Partings)
		}
	}
}

func TestALogThatBeginsWithANewHistoryKnowsTheDataBeforeIt(t *testing.T) {
	const former = "22222222-2222-2222-2222-222222222222"
	l := ParseLog("2026-03-01 11:00:00 0 [Note] WSREP: Loading provider /usr/lib/galera/libgalera_smm.so "+
		"initial position: "+former+":13\n"+view(1, true, 0, "1"), time.UTC)
	if l.Former != (history.Position{UUID: former, Seqno: 13}) || !l.FormerExact {
		t.Errorf("%+v", l.Former)
	}
}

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
	revoked := hostnotes.Note{At: noon.Add(time.Minute), GivenUp: &hostnotes.GivenUp{}}.Line()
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
		l.Notes = hostnotes.Parse(c.file)
		bob.AddLog(now, "db1:3306", l)
		bob.Fill(now)
		if now.GivenUp("db3:3306") != c.want {
			t.Errorf("%s: %+v", name, now.Partings)
		}
	}
}
