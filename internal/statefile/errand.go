package statefile

import (
	"sync"
	"time"

	"github.com/galeratop/galeratop/internal/safe"
)

// Patience is how long a reader that has an earlier answer waits for a newer one.
const Patience = 250 * time.Millisecond

// Errand does one job on a file at a time, on a goroutine of its own. A lock that is held or a file system that hangs
// cannot be interrupted, but this way it costs one goroutine and stops nobody. The zero value is ready, and safe for
// concurrent use.
type Errand struct {
	mutex sync.Mutex
	began time.Time
	done  chan struct{} // of the job in flight; nil if there is none
}

// Start starts job unless one is in flight, and never waits.
func (e *Errand) Start(job func()) { e.start(job) }

func (e *Errand) start(job func()) (done <-chan struct{}, started bool) {
	e.mutex.Lock()
	defer e.mutex.Unlock()
	if e.done != nil {
		return e.done, false
	}
	e.began, e.done = time.Now(), make(chan struct{})
	safe.Go(func() {
		job()
		e.mutex.Lock()
		defer e.mutex.Unlock()
		close(e.done)
		e.done = nil
	})
	return e.done, true
}

// Do runs job after the one in flight, and reports whether it ended within limit.
func (e *Errand) Do(limit time.Duration, job func()) bool {
	late := time.NewTimer(limit)
	defer late.Stop()
	for {
		done, started := e.start(job)
		select {
		case <-done:
			if started {
				return true
			}
		case <-late.C:
			return false
		}
	}
}

// Try is Do for frequent callers: it does not wait for a job that has taken longer than limit already.
func (e *Errand) Try(limit time.Duration, job func()) bool {
	return !e.Overdue(limit) && e.Do(limit, job)
}

// Overdue reports whether a job has been in flight for limit or longer.
func (e *Errand) Overdue(limit time.Duration) bool {
	e.mutex.Lock()
	defer e.mutex.Unlock()
	return e.done != nil && time.Since(e.began) >= limit
}
