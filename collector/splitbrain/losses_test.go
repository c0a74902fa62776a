package splitbrain

import (
	"os"
	"path/filepath"
	"testing"
	"time"

	"github.com/galeratop/galeratop/collector/hostnotes"
	"github.com/galeratop/galeratop/internal/testkit/promise"
	"github.com/galeratop/galeratop/model"
)

func TestTheLatestStateOfALossHoldsWhicheverNoteIsReadFirst(t *testing.T) {
	unsaved := model.LostWrites{ID: "a", Node: "db3", Incomplete: true, At: noon}
	saved := model.LostWrites{ID: "a", Node: "db3", Transactions: 125, File: "a.gtw", At: noon.Add(time.Minute)}
	ended := saved
	ended.End = &model.LossEnd{Outcome: model.LossDismissed}
	states := map[rune]*model.LostWrites{'u': &unsaved, 's': &saved, 'e': &ended}
	for order, open := range map[string]bool{"us": true, "su": true, "use": false, "esu": false, "seu": false} {
		bob, s := New(""), snapshotOf(0, "db1+db2+db3")
		for _, state := range order {
			bob.AddLog(s, "db1:3306", &Log{Notes: []hostnotes.Note{{Lost: states[state]}}})
		}
		all := bob.Losses(s)
		if len(all) != 1 || all[0].Transactions != 125 || (len(bob.OpenLosses(s)) == 1) != open {
			t.Errorf("in the order %s: got %+v, want one loss of 125 that is open: %t", order, all, open)
		}
	}
}

func TestALossOutlastsTheProcessAndConcernsOnlyItsCluster(t *testing.T) {
	path, s := filepath.Join(t.TempDir(), "apart.json"), snapshotOf(0, "db1+db2+db3")
	if err := New(path).AddLoss(s, model.LostWrites{ID: "a", Node: "db3"}); err != nil {
		t.Fatal(err)
	}
	later := New(path)
	if err := later.Err(); err != nil || len(later.OpenLosses(s)) != 1 {
		t.Errorf("got %v, %v, want one open loss", later.OpenLosses(s), err)
	}
	if got := later.OpenLosses(snapshotOf(0, "db7+db8")); len(got) > 0 {
		t.Errorf("another cluster has %v, want none", got)
	}
}

func TestAnOldRecordOfLostWritesOpensWhole(t *testing.T) {
	text, err := os.ReadFile("../../testdata/stored/apart-losses.json")
	path := filepath.Join(t.TempDir(), "apart.json")
	if err != nil || os.WriteFile(path, text, 0o600) != nil {
		t.Fatal("the sample cannot be copied: ", err)
	}
	read, err := New(path).file.Read()
	if paths := promise.Lost(t, text, read); err != nil || len(read.Losses) != 1 || len(paths) > 0 {
		t.Errorf("got %d losses without %q, %v; want one, whole", len(read.Losses), paths, err)
	}
}
