package handover

import (
	"errors"
	"path/filepath"
	"sync"
	"time"

	"github.com/galeratop/galeratop/internal/statefile"
	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/model/diagnosis"
)

const (
	// saveEvery is how often it is saved while nothing happens.
	saveEvery = time.Minute
	// lastSave bounds the write at the end, in case the disk hangs.
	lastSave = 500 * time.Millisecond
)

// Store reads and writes on a goroutine of its own, so that no snapshot waits for the disk. Its methods are for the
// goroutine that runs the diagnosis. A nil Store keeps nothing.
type Store struct {
	file      statefile.File[diagnosis.Handover]
	baselines baselineFile
	errand    statefile.Errand
	resumed   bool
	saved     time.Time
	changes   uint64 // of the diagnosis, when it was saved

	mutex   sync.Mutex
	earlier *diagnosis.Handover // nil until it has been read
	stored  baselines
	failed  error // and not told yet
}

// New returns the store of a cluster in a state directory. It returns nil if path is "".
func New(path string) *Store {
	if path == "" {
		return nil
	}
	s := &Store{}
	s.file.Path, s.baselines.Path = path, filepath.Join(filepath.Dir(path), Baselines)
	return s
}

// Load reads the files, and waits a moment for that.
func (s *Store) Load() {
	if s == nil {
		return
	}
	s.errand.Do(statefile.Patience, func() {
		earlier, err := s.file.Read()
		stored, baselineErr := s.baselines.read()
		s.mutex.Lock()
		defer s.mutex.Unlock()
		s.earlier, s.stored, s.failed = &earlier, stored, errors.Join(err, baselineErr)
	})
}

// Fill hands what was read to the diagnosis, and to the nodes of the snapshot that it judges next. It returns each
// failure of the files once.
func (s *Store) Fill(d *diagnosis.Diagnosis, snapshot *model.Snapshot) (failed error) {
	if s == nil {
		return nil
	}
	s.mutex.Lock()
	defer s.mutex.Unlock()
	if !s.resumed && s.earlier != nil {
		d.Resume(s.earlier, snapshot.At)
		s.resumed = true
	}
	for _, n := range snapshot.Nodes {
		n.Found.Baselines = s.stored[baselineKey(n)]
	}
	failed, s.failed = s.failed, nil
	return failed
}

// Keep starts to save the diagnosis of a snapshot, if that is due. It never waits.
func (s *Store) Keep(d *diagnosis.Diagnosis, snapshot *model.Snapshot) {
	if s == nil || !s.resumed || s.errand.Overdue(0) {
		return
	}
	if d.Changes() != s.changes || snapshot.At.Sub(s.saved) >= saveEvery {
		s.saved, s.changes = snapshot.At, d.Changes()
		s.errand.Start(s.saving(d, snapshot))
	}
}

// Close saves the diagnosis of the last snapshot, which may be nil.
func (s *Store) Close(d *diagnosis.Diagnosis, last *model.Snapshot) {
	if s != nil && s.resumed && last != nil {
		s.errand.Do(lastSave, s.saving(d, last))
	}
}

// saving returns the job that writes the diagnosis as it is now.
func (s *Store) saving(d *diagnosis.Diagnosis, snapshot *model.Snapshot) func() {
	next, learnt := d.Handover(snapshot.At), byKey(d.Baselines(), snapshot)
	return func() {
		_, err := s.file.Update(func(stored *diagnosis.Handover) bool {
			next.KeepLeaves(stored)
			*stored = *next
			return true
		})
		stored, baselineErr := s.baselines.merge(learnt, snapshot.At)
		s.mutex.Lock()
		defer s.mutex.Unlock()
		if baselineErr == nil {
			s.stored = stored
		}
		s.failed = errors.Join(err, baselineErr)
	}
}
