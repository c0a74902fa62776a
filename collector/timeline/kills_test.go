package timeline

import (
	"testing"
	"time"

	"github.com/galeratop/galeratop/model"
)

func TestOurOwnKillExplainsOnlyTheRunThatItEnded(t *testing.T) {
	l := logOf("db1").start(1).view(2, "db1").synced().at(100).start(2).view(3, "db1").synced()
	for kill, want := range map[Kill]string{
		{"db1", noon.Add(50 * time.Second)}:  model.CauseOwnKill,
		{"db2", noon.Add(50 * time.Second)}:  model.CauseKilled,
		{"db1", noon.Add(-time.Hour)}:        model.CauseKilled,
		{"db1", noon.Add(200 * time.Second)}: model.CauseKilled,
	} {
		got := conclusionsOf(t, l.String(), Options{Kills: []Kill{kill}}, TopicKilled)
		if len(got) != 1 || got[0].Cause != want {
			t.Errorf("%+v: %+v", kill, got)
		}
	}
}
