package diagnosis

import (
	"testing"
	"time"

	"github.com/galeratop/galeratop/internal/testkit/modeltest"
	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/model/diagnosis/rule"
	"github.com/galeratop/galeratop/model/galera"
)

func TestClocksThatDifferAreFoundBeyondTheDoubt(t *testing.T) {
	at := time.Unix(1_700_000_000, 0)
	for name, c := range map[string]struct {
		second, took time.Duration
		age          time.Duration
		level        model.Level
	}{
		"in step":                  {time.Second, 0, 0, model.LevelOK},
		"three seconds":            {3 * time.Second, 0, 0, model.LevelNotice},
		"behind":                   {-3 * time.Second, 0, 0, model.LevelNotice},
		"a minute":                 {time.Minute, 0, 0, model.LevelWarning},
		"within the doubt":         {3 * time.Second, 2 * time.Second, 0, model.LevelOK},
		"read too long ago to say": {time.Minute, 0, 3 * time.Minute, model.LevelOK},
	} {
		a, b := modeltest.Answering("db1", model.Primary, model.StateSynced, "db1", "db2"), modeltest.Answering("db2", model.Primary, model.StateSynced, "db1", "db2")
		for n, ahead := range map[*model.Node]time.Duration{a: 7 * time.Second, b: 7*time.Second + c.second} {
			read := at.Add(-c.age)
			n.Sample.Slow.Clock = &model.Clock{Reading: model.Reading{At: read, Took: c.took}, Server: read.Add(-c.took / 2).Add(ahead)}
		}
		s := &model.Snapshot{At: at, Nodes: []*model.Node{a, b}}
		galera.Complete(s)
		found := findBy("clock-skew", s)
		level := model.LevelOK
		if len(found) > 0 {
			level = found[0].Level
		}
		if level != c.level {
			t.Errorf("%s: %v, not %v: %+v", name, level, c.level, found)
		}
	}
}

// findBy runs one rule on a snapshot, without waiting for confirmation.
func findBy(id string, s *model.Snapshot) []model.Finding {
	for _, r := range Rules() {
		if r.ID == id {
			return r.Find(&rule.View{Snapshot: s, Past: rule.NewPast()})
		}
	}
	return nil
}
