package source

import (
	"cmp"
	"context"
	"time"

	"github.com/galeratop/galeratop/collector/innodb"
	"github.com/galeratop/galeratop/internal/backoff"
	"github.com/galeratop/galeratop/model"
)

// LogNews returns the end of an error log at first, and then the lines that were added, with the zone of their times.
type LogNews = func(ctx context.Context) (text string, zone *time.Location, err error)

// abortsPace is the time between two reads of a log for its brute-force aborts.
var abortsPace = backoff.Range{First: 10 * time.Second, Last: 10 * time.Minute}

type abortWatch struct {
	counted model.Num // the node's counter, as far as the log has been read
	news    LogNews   // nil until the log is found
	latest  *model.Aborts
}

// Aborts follows a node's error log while the node aborts transactions.
func Aborts(follow func(context.Context, *model.Node) (LogNews, error)) Source {
	return &Of[abortWatch]{
		ID: "aborts", Timeout: 10 * time.Second,
		Applies: func(j Job) bool { return j.Node.Up() && j.Node.Status().BFAborts.Known },
		Key:     func(j Job) string { return j.Node.Address },
		Due: func(j Job, w *abortWatch) bool {
			count := j.Node.Status().BFAborts
			if grown := w.counted.Known && count.V > w.counted.V; grown && j.Node.LogsConflicts() {
				return j.Age() >= abortsPace.Delay(j.Failures)
			}
			w.counted = count
			return false
		},
		Read: func(ctx context.Context, j Job, w *abortWatch) (err error) {
			w.counted = j.Node.Status().BFAborts
			w.latest = &model.Aborts{Reading: model.Reading{At: time.Now()}, Seen: cmp.Or(w.latest, &model.Aborts{}).Seen}
			if w.news == nil {
				w.news, err = follow(ctx, j.Node)
			}
			var text string
			var zone *time.Location
			if err == nil {
				text, zone, err = w.news(ctx)
			}
			w.latest.Seen = innodb.AddAborts(w.latest.Seen, text, zone, time.Now())
			if err != nil {
				w.latest.Error = model.Printable(err.Error(), 300)
			}
			return err
		},
		Put: func(j Job, w abortWatch) { j.Node.Aborts = w.latest },
	}
}
