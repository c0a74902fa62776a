package collector

import (
	"slices"
	"time"

	"github.com/galeratop/galeratop/model"
)

// setWorkersBusy sets the share of time since the last reading that each parallel applier spent in transactions.
func setWorkersBusy(r, before *model.Replication) {
	if before == nil {
		return
	}
	for i := range r.Sources {
		l := &r.Sources[i]
		if j := slices.IndexFunc(before.Sources, func(o model.Source) bool { return o.Connection == l.Connection }); j >= 0 {
			for k := range l.Workers {
				l.Workers[k].Busy = busyShare(&l.Workers[k], before.Sources[j].Workers, r.At.Sub(before.At))
			}
		}
	}
}

func busyShare(w *model.Worker, before []model.Worker, since time.Duration) model.Real {
	i := slices.IndexFunc(before, func(o model.Worker) bool { return o.ID == w.ID })
	if i < 0 || since <= 0 || !w.Spent.Known || !before[i].Spent.Known || w.Done.V < before[i].Done.V || w.Spent.V < before[i].Spent.V {
		return model.Real{} // a new or restarted thread
	}
	return model.R(min(1, float64(w.Spent.V-before[i].Spent.V)/float64(since)))
}
