package splitbrain

import (
	"cmp"
	"maps"
	"os"
	"slices"
	"sync"
	"time"

	"github.com/galeratop/galeratop/internal/statefile"
	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/model/judge"
)

// Store records diverged data for all clusters. Consoles share its file, which is never rotated, and check it for
// changes with every snapshot. A Store is safe for concurrent use.
type Store struct {
	file     statefile.File[record]
	errand   statefile.Errand
	fileInfo os.FileInfo // of the file when stored was read; only the errand uses it

	mutex       sync.Mutex
	stored      record    // the file's content
	pending     []*change // not in the file yet
	known       record    // stored, with pending applied
	loaded      bool
	failed      error // of the last exchange with the file
	logs        map[string]*Log
	lastPrimary primaryTimes
}

// record is the file's content.
type record struct {
	Partings []parting `json:"partings"`
	Flaws    []flaw    `json:"flaws,omitempty"`
	Losses   []loss    `json:"losses,omitempty"`
}

// parting is the stored form of a model.Parting. It lists every node that was ever involved.
type parting struct {
	Since   time.Time          `json:"since"`
	Fork    model.Num          `json:"fork"`
	Known   model.PartingProof `json:"known"`
	Proof   []model.Evidence   `json:"proof"`
	Members []member           `json:"members"`
	Ongoing bool               `json:"ongoing,omitempty"`
	// Decided is when a person last chose who is given up.
	Decided time.Time `json:"decided,omitzero"`
	// NewHistory is the state UUID that the kept side of a declared parting has had since; "" if it has kept the old one.
	NewHistory string `json:"new_history,omitempty"`
}

// New returns the store backed by a file. With an empty path it is kept in memory only.
func New(path string) *Store {
	return &Store{file: statefile.File[record]{Path: path}, loaded: path == "", logs: map[string]*Log{}, lastPrimary: primaryTimes{}}
}

// defaultStores caches stores by path, so that callers share one in memory when there is no state directory.
var defaultStores sync.Map

// Default returns the current user's store.
func Default() *Store {
	path := statefile.In(statefile.SharedDir(), statefile.Partings)
	b, _ := defaultStores.LoadOrStore(path, New(path))
	return b.(*Store)
}

// Scratch returns a store that knows the same, but keeps its changes to itself.
func (b *Store) Scratch() *Store {
	_ = b.Err() // it reads the file; what cannot be read is not known here either
	b.mutex.Lock()
	defer b.mutex.Unlock()
	scratch := New("")
	scratch.known = b.known.clone()
	return scratch
}

// Fill sets the partings and lost writes of a snapshot's nodes. Call it before the diagnosis. It first looks for
// changes by other consoles, but waits only a moment for the file.
func (b *Store) Fill(s *model.Snapshot) {
	if b.file.Path != "" {
		b.errand.Try(statefile.Patience, b.exchange)
	}
	b.FillKnown(s)
}

// FillKnown is Fill from memory alone; Refresh keeps that up to date.
func (b *Store) FillKnown(s *model.Snapshot) {
	s.LostWrites = b.OpenLosses(s)
	b.mutex.Lock()
	defer b.mutex.Unlock()
	known := b.known
	if known.presumes() { // the very snapshot that shows a node alive must not call it given up
		known = known.clone()
		known.endPresumptions(s, b.logs)
	}
	s.Partings = nil
	for i := range known.Partings {
		if p := known.Partings[i].resolve(s); p != nil {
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
		n := p.find(m, s.Nodes)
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
		side.Kept = cmp.Or(side.Kept, m.Kept)
	}
	if len(order) < 2 {
		return nil
	}
	out := &model.Parting{Since: p.Since, Fork: p.Fork, Known: p.Known, Proof: p.Proof, Ongoing: p.Ongoing}
	out.NewHistory = p.NewHistory != ""
	for _, i := range order {
		out.Sides = append(out.Sides, *sides[i])
	}
	return out
}

// Observe updates the store from a diagnosed snapshot. Concurrent Primary Components become a parting once a rule has
// confirmed that they belong to one cluster. It never waits: see Flush. The snapshot must not change afterwards.
func (b *Store) Observe(s *model.Snapshot) {
	b.mutex.Lock()
	defer b.mutex.Unlock()
	b.lastPrimary.update(s)
	logs, lastPrimary := maps.Clone(b.logs), maps.Clone(b.lastPrimary)
	b.note(func(r *record) bool { return r.detectSSTs(s, logs) })
	b.note(func(r *record) bool { return r.presumes() && r.endPresumptions(s, logs) })
	b.note(func(r *record) bool { return r.addOutsiders(s, lastPrimary) })
	split := func(f model.Finding) bool {
		return f.Cluster == "" && (f.Rule == "split-brain" || f.Rule == "founded-alone")
	}
	if i := slices.IndexFunc(s.Findings, split); i >= 0 {
		b.note(func(r *record) bool { return r.addSplit(s, s.Findings[i].Since) })
	}
	b.note(func(r *record) bool { return r.conclude(s, judge.Policy{}) })
}

// Disabled records which side is kept if a person has chosen it by disabling nodes in a way that no server shows. It never
// waits.
func (b *Store) Disabled(s *model.Snapshot, ids []string) {
	b.mutex.Lock()
	defer b.mutex.Unlock()
	b.note(func(r *record) bool { return r.conclude(s, judge.Policy{Disabled: ids}) })
}

// AddLog records what a node's error log shows, alone and compared with the other nodes' logs. It never waits.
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
	logs = together(logs)
	for _, t := range logs {
		b.logs[t.node.ID] = t.log
	}
	b.note(func(r *record) bool { return r.applyLogs(s, logs) })
	b.note(func(r *record) bool { return r.adoptNotes(s, logs) })
	b.note(func(r *record) bool { return r.adoptLosses(s, l.Notes) })
	b.note(func(r *record) bool { return r.applyDamage(s, id, l) })
}

// GiveUp records the user's decision to discard these nodes' writes: they may rejoin by SST only. It replaces any
// earlier decision. After an error, nothing has changed.
func (b *Store) GiveUp(s *model.Snapshot, losers []string, now time.Time) error {
	logs := b.Logs()
	history := keptHistory(s, losers, logs)
	// One whose host shows no server is given up as it is seen. Its log may end in a view, as after any crash.
	silent := model.IDs(model.NodesWhere(s.Nodes, func(n *model.Node) bool { return !n.Up() && !judge.Stopped(s, n) }))
	return b.decide(func(r *record) bool {
		r.endPresumptions(s, logs) // this choice is made in view of what refutes them
		settled := r.keepRows(s, losers, now)
		return r.giveUp(s, losers, silent, history, now) || settled
	})
}

// MarkEqual records that the user compared these nodes' rows and found them equal. After an error, nothing has changed.
func (b *Store) MarkEqual(s *model.Snapshot, ids []string, now time.Time) error {
	return b.decide(func(r *record) bool {
		for i := range r.Partings {
			if p := &r.Partings[i]; p.resolve(s) != nil {
				p.Decided = now
			}
		}
		settled := r.markSound(s, ids, now)
		return r.markEqual(s, ids, now) || settled
	})
}

// MarkRebuilt records that an SST replaced a node's data; donor is "" if unknown. After an error it is stored later.
func (b *Store) MarkRebuilt(s *model.Snapshot, id, donor string, now time.Time) error {
	return b.store(&change{func(r *record) bool { return r.applySST(s, id, donor, now) }})
}

func (r *record) clone() record {
	out := record{slices.Clone(r.Partings), slices.Clone(r.Flaws), slices.Clone(r.Losses)}
	for i := range out.Partings {
		out.Partings[i].Members = slices.Clone(out.Partings[i].Members)
	}
	return out
}
