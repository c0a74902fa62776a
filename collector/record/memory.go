package record

import (
	"maps"
	"slices"
	"time"

	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/model/metrics"
)

// Limit is the default size limit of a Memory, in bytes.
const Limit = 64 << 20

// Memory keeps the console's past snapshots. Threads change every tick and are compressed; the rest is immutable and
// shared between snapshots. Over the limit, every other snapshot of the older half is dropped.
type Memory struct {
	Limit  int
	frames []frame
	size   int
	ticks  uint64
	last   map[string]*model.Sample // by node, for sharing slow readings
}

// Threads holds the compressed process list and transactions of each node in a snapshot.
type Threads [][]byte

// threadsPerTick is the average compression budget. Clusters with more threads keep fewer snapshots.
const threadsPerTick = 1000

// Pack compresses the threads of a snapshot, which takes a millisecond or more. It returns nil if the snapshot is to be
// skipped.
func Pack(s *model.Snapshot) Threads {
	all := 0
	for _, n := range s.Nodes {
		if n.Sample != nil {
			all += len(n.Sample.Processes.Rows)
		}
	}
	if s.Tick%uint64(1+all/threadsPerTick) != 0 {
		return nil
	}
	out := make(Threads, len(s.Nodes))
	var p packer
	for i, n := range s.Nodes {
		if n.Sample != nil {
			out[i] = p.pack(n.Sample)
		}
	}
	return out
}

// frame is one snapshot without its threads.
type frame struct {
	snap    model.Snapshot
	arrived time.Time
	tick    uint64
	threads Threads
	size    int
}

// Add stores a snapshot with the result of Pack. If that is nil, it only counts the tick.
func (m *Memory) Add(s *model.Snapshot, threads Threads, arrived time.Time) {
	m.ticks++
	if threads == nil {
		return
	}
	f := frame{snap: *s, arrived: arrived, tick: m.ticks, threads: threads}
	// The console keeps the full event log, so the last event suffices as a position in it. The list cannot be shared:
	// every event replaces it.
	f.snap.Events = slices.Clone(s.Events[max(0, len(s.Events)-1):])
	f.size += findingSize * len(s.Findings)
	for i := range s.Balancers {
		f.size += backendSize * (1 + len(s.Balancers[i].Backends))
	}
	f.snap.Nodes = make([]*model.Node, len(s.Nodes))
	kept := make(map[string]*model.Sample, len(s.Nodes))
	for i, n := range s.Nodes {
		node := *n
		f.size += nodeSize
		if n.Sample != nil {
			sample := *n.Sample
			f.size += len(threads[i]) + share(&sample, m.last[n.ID])
			strip(&sample)
			node.Sample, kept[n.ID] = &sample, &sample
		}
		f.snap.Nodes[i] = &node
	}
	m.last = kept
	m.frames, m.size = append(m.frames, f), m.size+f.size
	m.shrink()
}

func (m *Memory) shrink() {
	for m.size > m.limit() && len(m.frames) > 8 {
		m.thin()
	}
}

func (m *Memory) limit() int {
	if m.Limit > 0 {
		return m.Limit
	}
	return Limit
}

// Size estimates in bytes.
const (
	nodeSize    = 4 << 10
	findingSize = 2 << 10
	backendSize = 256
	memberSize  = 64
	digestSize  = 200 // without its texts
	settingSize = 120 // a setting with its name
)

// strip takes from a copy of a sample what Pack has kept of it, and the summaries, whose pane keeps its own totals.
func strip(s *model.Sample) {
	s.Processes.Rows = nil
	s.Slow.DropSummaries()
	if t := s.Slow.Transactions; t != nil {
		t = new(*t)
		t.Rows, s.Slow.Transactions = nil, t
	}
}

// share reuses the previous sample's slow readings where they are equal. It returns the size of what is not shared.
func share(s, before *model.Sample) (size int) {
	if before == nil {
		before = &model.Sample{}
	}
	if v, old := s.Slow.Variables, before.Slow.Variables; v != nil && v != old {
		if old != nil && maps.Equal(v.Values, old.Values) {
			s.Slow.Variables = new(*v) // Its time says until when the values held.
			s.Slow.Variables.Values = old.Values
		} else {
			size += settingSize * len(v.Values)
		}
	}
	if v, old := s.Slow.Settings, before.Slow.Settings; v != nil && v != old {
		if old != nil && maps.Equal(v.Rows, old.Rows) {
			s.Slow.Settings = new(*v)
			s.Slow.Settings.Rows = old.Rows
		} else {
			size += 2 * settingSize * len(v.Rows)
		}
	}
	if m, old := s.Slow.Members, before.Slow.Members; m != nil && m != old {
		if old != nil && slices.Equal(m.Rows, old.Rows) {
			s.Slow.Members = &model.Members{Reading: m.Reading, Rows: old.Rows}
		} else {
			size += memberSize * len(m.Rows)
		}
	}
	if ids := s.Slow.OSThreads; ids != nil && ids != before.Slow.OSThreads {
		size += 32 * len(ids.Of)
	}
	return size + sizeOfLocks(s, before) + sizeOfAccounts(s, before) + shareDigests(s, before.Slow.Digests)
}

func sizeOfAccounts(s, before *model.Sample) int {
	if counts := s.Slow.Accounts; counts != nil && counts != before.Slow.Accounts {
		return memberSize * len(counts.Of)
	}
	return 0
}

// digestsApart is the least time between two kept readings of digests. An open pane reads them far more often.
const digestsApart = 10 * time.Second

// shareDigests repeats the last kept reading until it is time for another, and returns the size of a new one.
func shareDigests(s *model.Sample, old *model.Digests) (size int) {
	d := s.Slow.Digests
	if d == nil {
		return 0
	}
	if old != nil && d.At.Sub(old.At).Abs() < digestsApart {
		s.Slow.Digests = old
		return 0
	}
	for i := range d.Rows {
		size += digestSize + len(d.Rows[i].Text) + len(d.Rows[i].Sample)
	}
	return size
}

// sizeOfLocks estimates the readings about locks that are new in a sample.
func sizeOfLocks(s, before *model.Sample) (size int) {
	if l := s.Slow.Locks; l != nil && l != before.Slow.Locks {
		size += 300 * (len(l.Waits) + len(l.Known))
	}
	if d := s.Slow.Deadlocks; d != nil && d != before.Slow.Deadlocks {
		size += 1000 + 130*len(d.Seen) // at most one of them has new statements
	}
	if c := s.Slow.Conflicts; c != nil && c != before.Slow.Conflicts {
		size += 100 + 50*len(c.Suspects)
	}
	return size
}

// thin drops every other snapshot of the older half.
func (m *Memory) thin() {
	kept := m.frames[:0]
	for i, f := range m.frames {
		if i < len(m.frames)/2 && i%2 == 1 {
			m.size -= f.size
			continue
		}
		kept = append(kept, f)
	}
	clear(m.frames[len(kept):])
	m.frames = kept
}

// Len returns the number of stored snapshots.
func (m *Memory) Len() int { return len(m.frames) }

// Size returns their estimated size in bytes.
func (m *Memory) Size() int { return m.size }

// Past is a stored snapshot.
type Past struct {
	*model.Snapshot
	Arrived time.Time
	Ago     int // ticks since then
}

// At returns snapshot i; 0 is the oldest.
func (m *Memory) At(i int) Past {
	f := &m.frames[i]
	s := f.snap
	s.Nodes = make([]*model.Node, len(f.snap.Nodes))
	for i, n := range f.snap.Nodes {
		node := *n
		if n.Sample != nil {
			sample := *n.Sample
			unpack(f.threads[i], &sample)
			node.Sample = &sample
		}
		s.Nodes[i] = &node
	}
	return Past{&s, f.arrived, int(m.ticks - f.tick)} //nolint:gosec // a console does not run for billions of years
}

// Time returns when snapshot i was taken.
func (m *Memory) Time(i int) time.Time { return m.frames[i].snap.At }

// History rebuilds up to depth ticks of graph data ending at snapshot i. Dropped ticks repeat the snapshot before them.
func (m *Memory) History(i, depth int) *metrics.History {
	last := m.frames[i].tick
	first := last - min(last, uint64(depth)) //nolint:gosec // it is a positive constant
	h, none := metrics.NewHistoryFrom(first, depth), &model.Snapshot{}
	var before *frame
	for j := range m.frames[:i+1] {
		f := &m.frames[j]
		if f.tick <= first {
			continue
		}
		for h.Ticks() < f.tick-1 {
			if before != nil && f.tick-before.tick <= maxThinnedTicks {
				h.Add(&before.snap)
			} else {
				h.Add(none)
			}
		}
		h.Add(&f.snap)
		before = f
	}
	return h
}

// maxThinnedTicks is the longest distance between two snapshots that is not drawn as a gap.
const maxThinnedTicks = 64

// Find returns the index of the last snapshot taken at or before t, or 0 if all are newer.
func (m *Memory) Find(t time.Time) int {
	i, _ := slices.BinarySearchFunc(m.frames, t, func(f frame, t time.Time) int {
		if f.snap.At.After(t) {
			return 1
		}
		return -1
	})
	return max(i-1, 0)
}

// Prepend inserts the snapshots of an older memory at the front.
func (m *Memory) Prepend(older *Memory) {
	for i := range m.frames {
		m.frames[i].tick += older.ticks
	}
	m.frames, m.ticks, m.size = slices.Concat(older.frames, m.frames), m.ticks+older.ticks, m.size+older.size
	m.shrink()
}

// Clone returns a copy that can be read while the console keeps adding to m.
func (m *Memory) Clone() *Memory {
	out := *m
	out.frames, out.last = slices.Clone(m.frames), nil
	return &out
}
