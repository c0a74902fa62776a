package collector

import (
	"context"
	"maps"
	"time"

	"github.com/galeratop/galeratop/collector/deadlock"
	"github.com/galeratop/galeratop/internal/process/backoff"
	"github.com/galeratop/galeratop/model"
)

// LogNews returns the end of an error log at first, and then the lines that were added, with the zone of their times.
type LogNews func(ctx context.Context) (text string, zone *time.Location, err error)

// abortsPace is the least time between two reads of a log for its brute-force aborts.
const abortsPace = 10 * time.Second

// abortWatch follows one node's log while the node aborts transactions.
type abortWatch struct {
	address string
	counted int64   // the node's counter at the last tick
	unread  bool    // it has grown since the last read began
	failed  int     // reads in a row
	news    LogNews // nil until the log is found
	latest  *model.Aborts
	errand
}

// fillAborts adds what the logs have told of brute-force aborts, and starts the reads that are due.
func (a *assembler) fillAborts(s *model.Snapshot) {
	if a.c.options.FollowLog == nil {
		return
	}
	for _, n := range s.Nodes {
		count, w := n.Status().BFAborts, a.abortWatches[n.ID]
		if !n.Up() || !count.Known {
			continue
		}
		if w == nil || w.address != n.Address {
			w = &abortWatch{address: n.Address, counted: count.V}
			a.abortWatches[n.ID] = w
		}
		w.unread = w.unread || count.V > w.counted && n.LogsConflicts()
		w.counted, n.Aborts = count.V, w.latest
		if w.unread && w.isDue(s.At) {
			a.readAborts(w, n, s.At)
		}
	}
	maps.DeleteFunc(a.abortWatches, func(id string, _ *abortWatch) bool { return s.Node(id) == nil })
}

func (a *assembler) readAborts(w *abortWatch, n *model.Node, now time.Time) {
	w.unread = false
	news, got := w.news, &model.Aborts{Reading: model.Reading{At: time.Now()}}
	if w.latest != nil {
		got.Seen = w.latest.Seen
	}
	a.send("conflicts", &w.errand, now, absentTimeout, func(ctx context.Context) func() {
		var (
			text string
			zone *time.Location
			err  error
		)
		if news == nil {
			news, err = a.c.options.FollowLog(ctx, n)
		}
		if err == nil {
			text, zone, err = news(ctx)
		}
		got.Seen = deadlock.AddAborts(got.Seen, text, zone, time.Now())
		return func() {
			if err == nil {
				w.failed = 0
			} else {
				w.failed++
				got.Error = model.Printable(err.Error(), 300)
			}
			pause := backoff.Range{First: abortsPace, Last: hostRetries.Last}.Delay(w.failed)
			w.news, w.latest, w.due = news, got, time.Now().Add(pause)
		}
	})
}
