package collector

import (
	"maps"
	"slices"
	"sync"
	"time"

	"github.com/galeratop/galeratop/internal/safe"
	"github.com/galeratop/galeratop/model"
)

const (
	retryAfterPanic = 30 * time.Second
	// panicShownFor outlasts the intervals of the reads, so that one which always fails is always shown.
	panicShownFor = 10 * time.Minute
)

// readFailures turns the panics of reads into limited checks. It is safe for concurrent use.
type readFailures struct {
	mutex     sync.Mutex
	bySubject map[string]readFailure
}

type readFailure struct {
	err error
	at  time.Time
}

// try runs a read, and returns its panic as an error.
func (f *readFailures) try(what string, read func()) error {
	err := safe.Try("reading "+what, read)
	if err == nil {
		return nil
	}
	f.mutex.Lock()
	defer f.mutex.Unlock()
	if f.bySubject == nil {
		f.bySubject = map[string]readFailure{}
	}
	f.bySubject[what] = readFailure{err, time.Now()}
	return err
}

func (f *readFailures) unseen(now time.Time) (all []model.Unseen) {
	f.mutex.Lock()
	defer f.mutex.Unlock()
	for _, what := range slices.Sorted(maps.Keys(f.bySubject)) {
		if failure := f.bySubject[what]; now.Sub(failure.at) < panicShownFor {
			all = append(all, model.Unseen{ID: "internal-error", What: what, Why: failure.err.Error(), Nodes: []string{}})
		}
	}
	return all
}
