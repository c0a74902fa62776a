package collector

import (
	"testing"
	"time"

	"github.com/galeratop/galeratop/model"
)

func TestAnApplierIsAsBusyAsItsTimeInTransactionsSays(t *testing.T) {
	worker := func(done int64, spent time.Duration) []model.Worker {
		return []model.Worker{{ID: 1, Done: model.N(done), Spent: model.N(int64(spent))}}
	}
	for name, c := range map[string]struct {
		before, now []model.Worker
		want        model.Real
	}{
		"half of the time":             {worker(5, time.Second), worker(9, 2*time.Second), model.R(0.5)},
		"idle":                         {worker(5, time.Second), worker(5, time.Second), model.R(0)},
		"in one transaction":           {worker(5, time.Second), worker(5, 3*time.Second), model.R(1)},
		"more than there was":          {worker(5, time.Second), worker(5, 4*time.Second), model.R(1)},
		"another thread in its place":  {worker(5, time.Second), worker(1, 2*time.Second), model.Real{}},
		"seen for the first time":      {nil, worker(5, time.Second), model.Real{}},
		"a server that does not count": {worker(5, time.Second), []model.Worker{{ID: 1}}, model.Real{}},
	} {
		at := func(seconds int, w []model.Worker) *model.Replication {
			return &model.Replication{Reading: model.Reading{At: time.Unix(int64(seconds), 0)}, Sources: []model.Source{{Workers: w}}}
		}
		now := at(12, c.now)
		setWorkersBusy(now, at(10, c.before))
		if got := now.Sources[0].Workers[0].Busy; got != c.want {
			t.Errorf("%s: %+v, not %+v", name, got, c.want)
		}
	}
}
