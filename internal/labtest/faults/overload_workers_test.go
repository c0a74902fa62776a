//go:build linux

package faults

import (
	"slices"
	"sync"
	"time"
)

const (
	usualWorkers = 60
	backlog      = 50 // requests that may wait for a worker; further ones are turned away
	inTime       = 2 * time.Second
	window       = 4 * time.Second // over which checkouts are counted
)

// workers serve all requests of a shop, as those of PHP-FPM do. A request that waits for the database holds its worker.
type workers struct {
	app   *clients
	queue chan func()

	mutex  sync.Mutex
	served []time.Time // when checkouts ended that were in time
}

func startWorkers(app *clients, count int) *workers {
	w, ctx := &workers{app: app, queue: make(chan func(), backlog)}, app.tb.Context()
	for range count {
		app.all.Go(func() {
			for ctx.Err() == nil {
				select {
				case serve := <-w.queue:
					serve()
				case <-ctx.Done():
				}
			}
		})
	}
	return w
}

// arrive has requests arrive in turn at a fixed rate, however slowly they are served. onTime may be nil.
func (w *workers) arrive(user string, perSecond float64, onTime func(), requests ...[]string) {
	const customers = 90
	db, ctx := w.app.open(user), w.app.tb.Context()
	if w.app.pooled {
		db.SetMaxIdleConns(usualWorkers)
	}
	w.app.all.Go(func() {
		began := time.Now()
		for i := 0; ctx.Err() == nil; i++ {
			due := began.Add(time.Duration(float64(i) / perSecond * float64(time.Second)))
			time.Sleep(time.Until(due))
			w.offer(func() {
				_, err := w.app.send(ctx, db, 1+i%customers, requests[i%len(requests)])
				if err == nil && onTime != nil && time.Since(due) <= inTime {
					onTime()
				}
			})
		}
	})
}

func (w *workers) offer(serve func()) {
	select {
	case w.queue <- serve:
	default:
	}
}

func (w *workers) countCheckout() {
	w.mutex.Lock()
	defer w.mutex.Unlock()
	w.served = append(w.served, time.Now())
}

// checkouts returns how many were served in time during the last window.
func (w *workers) checkouts() float64 {
	w.mutex.Lock()
	defer w.mutex.Unlock()
	w.served = slices.DeleteFunc(w.served, func(at time.Time) bool { return time.Since(at) > window })
	return float64(len(w.served))
}
