package kube

import (
	"context"
	"encoding/json"
	"errors"
	"io"
	"maps"
	"net/url"
	"strconv"
	"sync"
	"time"

	"github.com/galeratop/galeratop/internal/backoff"
)

const (
	// watchSpan is how long one watch lasts. One that died silently, as when a laptop sleeps, is noticed after that.
	watchSpan = 3 * time.Minute
	// pollInterval is how often a list is read that may not be watched, and the longest pause after a failure.
	pollInterval = 20 * time.Second
)

// watched is a list of the API that is kept current by one long-running kubectl.
type watched[T any] struct {
	kubectl  *kubectl
	path     string
	query    url.Values
	metadata func(*T) *metadata
	changed  func()

	mu      sync.Mutex
	items   map[string]*T // by name; replaced, never changed
	version string
	err     error // why the items may be out of date
}

// get returns the items as last known.
func (w *watched[T]) get() (map[string]*T, error) {
	w.mu.Lock()
	defer w.mu.Unlock()
	return w.items, w.err
}

func (w *watched[T]) set(items map[string]*T, err error) {
	w.mu.Lock()
	w.items, w.err = items, err
	w.mu.Unlock()
	w.changed()
}

// list reads all items anew.
func (w *watched[T]) list(ctx context.Context) error {
	all, err := get[list[T]](ctx, w.kubectl, w.path+"?"+w.query.Encode())
	items, _ := w.get()
	if err == nil {
		items, w.version = map[string]*T{}, all.Metadata.ResourceVersion
		for _, item := range all.Items {
			items[w.metadata(item).Name] = item
		}
	}
	w.set(items, err)
	return err
}

// follow keeps the items current until ctx ends. It goes on from a list that was just tried.
func (w *watched[T]) follow(ctx context.Context, note func(error)) {
	_, err := w.get()
	pauses := backoff.Range{First: time.Second, Last: pollInterval}
	for failures := 0; ; err = w.list(ctx) {
		began := time.Now()
		if err == nil {
			err = w.watch(ctx)
		}
		if ctx.Err() != nil {
			return
		}
		if time.Since(began) > pollInterval {
			failures = 0
		}
		pause := pauses.Delay(failures)
		if KindOf(err) == Forbidden {
			note(err)
			pause = pollInterval
		}
		select {
		case <-ctx.Done():
			return
		case <-time.After(pause):
		}
		failures++
	}
}

// watch applies the changes since the last list, for one watchSpan at most.
func (w *watched[T]) watch(ctx context.Context) error {
	ctx, cancel := context.WithTimeout(ctx, watchSpan+callTimeout)
	defer cancel()
	query := url.Values{"watch": {"1"}, "resourceVersion": {w.version}, "timeoutSeconds": {strconv.Itoa(int(watchSpan.Seconds()))}}
	maps.Copy(query, w.query)
	return w.kubectl.stream(ctx, func(r io.Reader) error {
		for changes := json.NewDecoder(r); ; {
			var change struct {
				Type   string
				Object *T
			}
			if err := changes.Decode(&change); err != nil {
				return err
			}
			if change.Type == "ERROR" || change.Object == nil {
				return errors.New("the watch has expired")
			}
			items, _ := w.get()
			items = maps.Clone(items)
			name := w.metadata(change.Object).Name
			items[name] = change.Object
			if change.Type == "DELETED" {
				delete(items, name)
			}
			w.set(items, nil)
		}
	}, "get", "--raw", w.path+"?"+query.Encode())
}
