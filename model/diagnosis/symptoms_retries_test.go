package diagnosis

import (
	"testing"

	"github.com/galeratop/galeratop/model"
)

func TestALargeJobThatFailsAtEachAttemptIsFound(t *testing.T) {
	more := func(every, at int, counter model.Counter, by int64) change {
		return func(second int, _, b, _ *model.Node) {
			if second%every == at {
				b.Sample.Counts.Of[counter] += by
			}
		}
	}
	sent := func(_ int, _, b, _ *model.Node) { b.Sample.Counts.WriteSetBytes = 200_000 }
	calm, rows, rollback := counting(1, nil), more(3, 0, model.CountRows, 8000), more(3, 1, model.CountRollbacks, 1)
	job, limit := together(calm, rows, rollback), setting("wsrep_max_ws_size", "200000")
	for name, c := range map[string]struct {
		level model.Level
		do    change
	}{
		"too large":       {model.LevelWarning, together(job, limit)},
		"a large job":     {model.LevelNotice, job},
		"on purpose":      {model.LevelOK, together(job, limit, more(3, 1, model.CountAskedRollbacks, 1))},
		"temporary table": {model.LevelOK, together(job, limit, more(3, 0, model.CountTemporaries, 1))},
		"it commits":      {model.LevelOK, together(job, limit, sent)},
		"small errors":    {model.LevelOK, together(calm, limit, rollback)},
		"only once":       {model.LevelOK, together(calm, limit, rollback, more(100, 6, model.CountRows, 8000))},
	} {
		s := diagnosed(Rules(), 12, c.do)
		f := findingOf(s, "statements-fail")
		if f == nil && c.level == model.LevelOK && !Undecided(s) {
			continue
		}
		if f == nil || f.Level != c.level {
			t.Errorf("%s: %s", name, ids(s))
			continue
		}
		checkTitle(t, name, f, "db2")
		checkTexts(t, f)
	}
}
