package apart

import (
	"errors"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"sync"
	"time"

	"github.com/galeratop/galeratop/internal/statefile"
	"github.com/galeratop/galeratop/model"
)

// Store records diverged data for all clusters. Consoles share its file, which is never rotated, and check it for
// changes with every snapshot. A Store is safe for concurrent use.
type Store struct {
	file statefile.File[record]

	mutex       sync.Mutex
	known       record
	fileInfo    os.FileInfo // of the file when known was read
	failed      error       // the last read or write error
	logs        map[string]*Log
	lastPrimary primaryTimes
}

// record is the file's content.
type record struct {
	Partings []parting `json:"partings"`
}

// parting is the stored form of a model.Parting. It lists every node that was ever involved.
type parting struct {
	Since   time.Time          `json:"since"`
	Fork    model.Num          `json:"fork"`
	Known   model.PartingProof `json:"known"`
	Proof   []model.Evidence   `json:"proof"`
	Members []member           `json:"members"`
}

// New returns the store backed by a file. With an empty path it is kept in memory only.
func New(path string) *Store {
	return &Store{file: statefile.File[record]{Path: path}, logs: map[string]*Log{}, lastPrimary: primaryTimes{}}
}

// defaultStores caches stores by path, so that callers share one in memory when there is no state directory.
var defaultStores sync.Map

// Default returns the current user's store.
func Default() *Store {
	path := statefile.Dir()
	if path != "" {
		path = filepath.Join(path, "apart.json")
	}
	b, _ := defaultStores.LoadOrStore(path, New(path))
	return b.(*Store)
}

// Err returns the error, if any, that keeps the store from being read or written.
func (b *Store) Err() error {
	b.mutex.Lock()
	defer b.mutex.Unlock()
	b.refresh()
	return b.failed
}

// refresh reloads the file if another console has changed it.
func (b *Store) refresh() {
	if b.file.Path == "" {
		return
	}
	now, err := os.Stat(b.file.Path)
	if errors.Is(err, fs.ErrNotExist) || err == nil && b.fileInfo != nil && os.SameFile(now, b.fileInfo) && now.ModTime().Equal(b.fileInfo.ModTime()) {
		return
	}
	content, err := b.file.Read()
	if b.failed = err; err == nil {
		b.known, b.fileInfo = content, now
	}
}

// write applies a change to the file's current content. If that fails, the change still applies in memory.
func (b *Store) write(do func(*record) bool) error {
	if b.file.Path == "" {
		do(&b.known)
		return nil
	}
	content, err := b.file.Update(do)
	if b.failed = err; err != nil {
		do(&b.known)
		return err
	}
	b.known, b.fileInfo = content, nil
	return nil
}

// Fill sets the partings that involve a snapshot's nodes. Call it before the diagnosis.
func (b *Store) Fill(s *model.Snapshot) {
	b.mutex.Lock()
	defer b.mutex.Unlock()
	b.refresh()
	s.Partings = nil
	for i := range b.known.Partings {
		if p := b.known.Partings[i].resolve(s); p != nil {
			s.Partings = append(s.Partings, *p)
		}
	}
}

// FillExits records in an unpublished snapshot why nodes left the group on their own.
func (b *Store) FillExits(s *model.Snapshot) {
	b.mutex.Lock()
	defer b.mutex.Unlock()
	for _, n := range s.Nodes {
		if l := b.logs[n.ID]; l != nil && l.ExitLine != "" && !n.Synced() {
			n.Exit = &model.Exit{Reason: l.Reason, Line: l.ExitLine}
		}
	}
}

// resolve maps the parting to the snapshot's nodes. It returns nil if the parting is over or concerns other nodes.
func (p *parting) resolve(s *model.Snapshot) *model.Parting {
	sides := map[int]*model.PartedSide{}
	var order []int
	for i := range p.Members {
		m := &p.Members[i]
		n := m.find(s.Nodes)
		if m.Settled != "" || n == nil {
			continue
		}
		side := sides[m.Side]
		if side == nil {
			side = &model.PartedSide{}
			sides[m.Side], order = side, append(order, m.Side)
		}
		side.Nodes = append(side.Nodes, n.ID)
		side.GivenUp = side.GivenUp || m.GivenUp
	}
	if len(order) < 2 {
		return nil
	}
	out := &model.Parting{Since: p.Since, Fork: p.Fork, Known: p.Known, Proof: p.Proof}
	for _, i := range order {
		out.Sides = append(out.Sides, *sides[i])
	}
	return out
}

// Observe updates the store from a diagnosed snapshot. Concurrent Primary Components become a parting once a rule has
// confirmed that they belong to one cluster.
func (b *Store) Observe(s *model.Snapshot) {
	b.mutex.Lock()
	defer b.mutex.Unlock()
	_ = b.writeIfChanged(func(r *record) bool { return r.detectSSTs(s, b.logs) })
	b.lastPrimary.update(s)
	_ = b.writeIfChanged(func(r *record) bool { return r.addOutsiders(s, b.lastPrimary) })
	split := func(f model.Finding) bool {
		return f.Cluster == "" && (f.Rule == "split-brain" || f.Rule == "founded-alone")
	}
	if i := slices.IndexFunc(s.Findings, split); i >= 0 {
		_ = b.writeIfChanged(func(r *record) bool { return r.addSplit(s, s.Findings[i].Since) })
	}
}

// AddLog records what a node's error log shows, alone and compared with the other nodes' logs.
func (b *Store) AddLog(s *model.Snapshot, id string, l *Log) {
	b.mutex.Lock()
	defer b.mutex.Unlock()
	b.logs[id] = l
	logs := make([]nodeLog, 0, len(b.logs))
	for _, n := range s.Nodes {
		if l := b.logs[n.ID]; l != nil {
			logs = append(logs, nodeLog{n, l})
		}
	}
	logs = withDonorSegments(logs)
	_ = b.writeIfChanged(func(r *record) bool { return r.applyLogs(s, logs) })
}

// GiveUp records the user's decision to discard these nodes' writes: they may rejoin by SST only. It replaces any
// earlier decision.
func (b *Store) GiveUp(s *model.Snapshot, losers []string, now time.Time) error {
	return b.update(func(r *record) bool { return r.giveUp(s, losers, now) })
}

// MarkEqual records that the user compared these nodes' rows and found them equal.
func (b *Store) MarkEqual(s *model.Snapshot, ids []string, now time.Time) error {
	return b.update(func(r *record) bool { return r.markEqual(s, ids, now) })
}

// MarkRebuilt records that an SST replaced a node's data; donor is "" if unknown.
func (b *Store) MarkRebuilt(s *model.Snapshot, id, donor string, now time.Time) error {
	return b.update(func(r *record) bool { return r.applySST(s, id, donor, now) })
}

func (b *Store) update(do func(*record) bool) error {
	b.mutex.Lock()
	defer b.mutex.Unlock()
	b.refresh()
	return b.writeIfChanged(do)
}

// writeIfChanged tries a change on a copy first, so that a no-op does not touch the file.
func (b *Store) writeIfChanged(do func(*record) bool) error {
	if trial := b.known.clone(); !do(&trial) {
		return nil
	}
	return b.write(do)
}

func (r *record) clone() record {
	out := record{slices.Clone(r.Partings)}
	for i := range out.Partings {
		out.Partings[i].Members = slices.Clone(out.Partings[i].Members)
	}
	return out
}
