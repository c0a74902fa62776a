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
type Book struct {
	file statefile.File[record]

	mutex  sync.Mutex
	known  record
	stamp  os.FileInfo // of the file when known was read
	failed error       // the last read or write error
	logs   map[string]*Log
	inside served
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
func New(path string) *Book {
	return &Book{file: statefile.File[record]{Path: path}, logs: map[string]*Log{}, inside: served{}}
}

// defaultStores caches stores by path, so that callers share one in memory when there is no state directory.
var usual sync.Map

// Default returns the current user's store.
func Usual() *Book {
	path := statefile.Dir()
	if path != "" {
		path = filepath.Join(path, "apart.json")
	}
	b, _ := usual.LoadOrStore(path, New(path))
	return b.(*Book)
}

// Err returns the error, if any, that keeps the store from being read or written.
func (b *Book) Trouble() error {
	b.mutex.Lock()
	defer b.mutex.Unlock()
	b.refresh()
	return b.failed
}

// refresh reloads the file if another console has changed it.
func (b *Book) refresh() {
	if b.file.Path == "" {
		return
	}
	now, err := os.Stat(b.file.Path)
	if errors.Is(err, fs.ErrNotExist) || err == nil && b.stamp != nil && os.SameFile(now, b.stamp) && now.ModTime().Equal(b.stamp.ModTime()) {
		return
	}
	content, err := b.file.Read()
	if b.failed = err; err == nil {
		b.known, b.stamp = content, now
	}
}

// write applies a change to the file's current content. If that fails, the change still applies in memory.
func (b *Book) change(do func(*record) bool) error {
	if b.file.Path == "" {
		do(&b.known)
		return nil
	}
	content, err := b.file.Update(do)
	if b.failed = err; err != nil {
		do(&b.known)
		return err
	}
	b.known, b.stamp = content, nil
	return nil
}

// Fill sets the partings that involve a snapshot's nodes. Call it before the diagnosis.
func (b *Book) Fill(s *model.Snapshot) {
	b.mutex.Lock()
	defer b.mutex.Unlock()
	b.refresh()
	s.Partings = nil
	for i := range b.known.Partings {
		if p := b.known.Partings[i].of(s); p != nil {
			s.Partings = append(s.Partings, *p)
		}
	}
}

// FillExits records in an unpublished snapshot why nodes left the group on their own.
func (b *Book) Exits(s *model.Snapshot) {
	b.mutex.Lock()
	defer b.mutex.Unlock()
	for _, n := range s.Nodes {
		if l := b.logs[n.ID]; l != nil && l.Ended != "" && !n.Synced() {
			n.Exit = &model.Exit{Reason: l.Reason, Line: l.Ended}
		}
	}
}

// resolve maps the parting to the snapshot's nodes. It returns nil if the parting is over or concerns other nodes.
func (p *parting) of(s *model.Snapshot) *model.Parting {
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
func (b *Book) See(s *model.Snapshot) {
	b.mutex.Lock()
	defer b.mutex.Unlock()
	_ = b.learn(func(r *record) bool { return r.replaced(s, b.logs) })
	b.inside.watch(s)
	_ = b.learn(func(r *record) bool { return r.wroteOutside(s, b.inside) })
	split := func(f model.Finding) bool {
		return f.Cluster == "" && (f.Rule == "split-brain" || f.Rule == "founded-alone")
	}
	if i := slices.IndexFunc(s.Findings, split); i >= 0 {
		_ = b.learn(func(r *record) bool { return r.seen(s, s.Findings[i].Since) })
	}
}

// AddLog records what a node's error log shows, alone and compared with the other nodes' logs.
func (b *Book) Learn(s *model.Snapshot, id string, l *Log) {
	b.mutex.Lock()
	defer b.mutex.Unlock()
	b.logs[id] = l
	logs := make([]told, 0, len(b.logs))
	for _, n := range s.Nodes {
		if l := b.logs[n.ID]; l != nil {
			logs = append(logs, told{n, l})
		}
	}
	logs = replayed(logs)
	_ = b.learn(func(r *record) bool { return r.logged(s, logs) })
}

// GiveUp records the user's decision to discard these nodes' writes: they may rejoin by SST only. It replaces any
// earlier decision.
func (b *Book) GiveUp(s *model.Snapshot, losers []string, now time.Time) error {
	return b.update(func(r *record) bool { return r.giveUp(s, losers, now) })
}

// MarkEqual records that the user compared these nodes' rows and found them equal.
func (b *Book) Equal(s *model.Snapshot, ids []string, now time.Time) error {
	return b.update(func(r *record) bool { return r.equal(s, ids, now) })
}

// MarkRebuilt records that an SST replaced a node's data; donor is "" if unknown.
func (b *Book) Rebuilt(s *model.Snapshot, id, donor string, now time.Time) error {
	return b.update(func(r *record) bool { return r.copied(s, id, donor, now) })
}

func (b *Book) update(do func(*record) bool) error {
	b.mutex.Lock()
	defer b.mutex.Unlock()
	b.refresh()
	return b.learn(do)
}

// writeIfChanged tries a change on a copy first, so that a no-op does not touch the file.
func (b *Book) learn(do func(*record) bool) error {
	if trial := b.known.clone(); !do(&trial) {
		return nil
	}
	return b.change(do)
}

func (r *record) clone() record {
	out := record{slices.Clone(r.Partings)}
	for i := range out.Partings {
		out.Partings[i].Members = slices.Clone(out.Partings[i].Members)
	}
	return out
}
