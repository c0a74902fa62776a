package splitbrain

import (
	"errors"
	"fmt"
	"io/fs"
	"os"
	"slices"
	"time"

	"github.com/galeratop/galeratop/internal/statefile"
)

// The store answers from memory. Its file is read and written by an errand, never under the mutex, so that a held lock
// or a hanging disk cannot hide a split brain. A change waits in a queue until it is in the file.

// fileWait is how long those wait who cannot do without the file.
const fileWait = 5 * time.Second

// change edits a record and reports whether that made a difference. It is applied again whenever the file has changed.
type change struct{ apply func(*record) bool }

func applyAll(r *record, changes []*change) (changed bool) {
	for _, c := range changes {
		changed = c.apply(r) || changed
	}
	return changed
}

// Refresh starts to exchange changes with the file. It never waits.
func (b *Store) Refresh() {
	if b.file.Path != "" {
		b.errand.Start(b.exchange)
	}
}

// Loaded reports whether the first attempt to read the file has ended.
func (b *Store) Loaded() bool {
	b.mutex.Lock()
	defer b.mutex.Unlock()
	return b.loaded
}

// Err returns the error, if any, that keeps the store from being read or written. It waits a few seconds at most.
func (b *Store) Err() error {
	if b.file.Path != "" && !b.errand.Try(fileWait, b.exchange) {
		return b.errStuck()
	}
	return b.lastErr()
}

// Trouble is Err as of the last exchange with the file. It never waits.
func (b *Store) Trouble() error {
	if b.errand.Overdue(fileWait) {
		return b.errStuck()
	}
	return b.lastErr()
}

// Flush waits at most limit for what is known only in memory to be stored. The error says why it was not.
func (b *Store) Flush(limit time.Duration) error {
	if b.unsaved() {
		b.errand.Do(limit, b.exchange)
	}
	return b.Unsaved()
}

// Unsaved returns nil if all changes are in the file, or else why not. It never waits.
func (b *Store) Unsaved() error {
	if !b.unsaved() {
		return nil
	}
	if err := b.lastErr(); err != nil {
		return err
	}
	return b.errStuck()
}

func (b *Store) unsaved() bool {
	b.mutex.Lock()
	defer b.mutex.Unlock()
	return len(b.pending) > 0
}

func (b *Store) lastErr() error {
	b.mutex.Lock()
	defer b.mutex.Unlock()
	return b.failed
}

func (b *Store) errStuck() error {
	return fmt.Errorf("%s is locked by another process, or its disk hangs: look for a suspended galeratop", b.file.Path)
}

// note applies an observation in memory and queues it for the file. The caller holds the mutex.
func (b *Store) note(apply func(*record) bool) {
	if trial := b.known.clone(); apply(&trial) {
		b.enqueue(&change{apply})
	}
}

func (b *Store) enqueue(c *change) {
	c.apply(&b.known)
	if b.file.Path != "" {
		b.pending = append(b.pending, c)
		b.Refresh()
	}
}

// store queues a change and waits for it to reach the file. After an error it is still queued.
func (b *Store) store(c *change) error {
	b.mutex.Lock()
	b.enqueue(c)
	b.mutex.Unlock()
	err := b.Flush(fileWait)
	b.mutex.Lock()
	defer b.mutex.Unlock()
	if !slices.Contains(b.pending, c) {
		return nil
	}
	return err
}

// decide stores a user's decision. Unlike an observation, it is withdrawn if that fails: the user is told so.
func (b *Store) decide(apply func(*record) bool) error {
	c := &change{apply}
	err := b.store(c)
	if err != nil {
		b.mutex.Lock()
		defer b.mutex.Unlock()
		b.dequeue(c)
	}
	return err
}

// dequeue removes changes from the queue and recomputes what is known. The caller holds the mutex.
func (b *Store) dequeue(changes ...*change) {
	b.pending = slices.DeleteFunc(b.pending, func(c *change) bool { return slices.Contains(changes, c) })
	b.known = b.stored.clone()
	applyAll(&b.known, b.pending)
}

// exchange reads what other consoles wrote, then writes what is queued. It runs only as the errand.
func (b *Store) exchange() {
	err := b.load()
	if err == nil && b.needsSaving() {
		err = b.save()
	}
	b.mutex.Lock()
	defer b.mutex.Unlock()
	b.failed, b.loaded = err, true
}

// needsSaving empties a queue that would leave the file as it is, and reports whether anything remains.
func (b *Store) needsSaving() bool {
	b.mutex.Lock()
	defer b.mutex.Unlock()
	if trial := b.stored.clone(); !applyAll(&trial, b.pending) {
		b.pending = nil
	}
	return len(b.pending) > 0
}

func (b *Store) load() error {
	now, err := os.Stat(statefile.Newest(b.file.Path))
	unchanged := err == nil && b.fileInfo != nil && os.SameFile(now, b.fileInfo) && now.ModTime().Equal(b.fileInfo.ModTime())
	if unchanged || errors.Is(err, fs.ErrNotExist) {
		return nil
	}
	content, err := b.file.Read()
	if err != nil {
		return err
	}
	b.mutex.Lock()
	defer b.mutex.Unlock()
	b.stored, b.fileInfo, b.loaded = content, now, true
	b.dequeue()
	return nil
}

func (b *Store) save() error {
	var written []*change
	content, err := b.file.Update(func(r *record) bool {
		b.mutex.Lock()
		defer b.mutex.Unlock()
		written = slices.Clone(b.pending) // only now: a decision may have been withdrawn during the wait for the lock
		return applyAll(r, written)
	})
	if err != nil {
		return err
	}
	b.mutex.Lock()
	defer b.mutex.Unlock()
	b.stored, b.fileInfo = content, nil
	b.dequeue(written...)
	return nil
}
