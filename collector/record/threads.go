package record

import (
	"slices"
	"strings"
	"time"

	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/model/sqltext"
)

// threadDelta encodes a node's threads relative to the previous line. Unchanged threads, mostly sleeping ones, have no
// row. The rows of the others omit user, host and database if those are the same.
type threadDelta struct {
	Later  time.Duration `json:"later_ns"`         // added to the time of unchanged threads
	Order  []int         `json:"order,omitempty"`  // triples: a count of rows, then the start and length of a run in the previous line
	Nobody []uint64      `json:"nobody,omitempty"` // threads whose user and host became empty

	Threads []uint64 `json:"threads,omitempty"` // the order in version 2: all thread IDs, with 0 for the next row
}

// threadIndex holds a node's threads in one line.
type threadIndex struct {
	list []model.Process
	at   map[uint64]int // index by thread ID
}

func indexThreads(list []model.Process) threadIndex {
	out := threadIndex{list: list, at: make(map[uint64]int, len(list))}
	for i := range list {
		out.at[list[i].ID] = i
	}
	return out
}

func (r threadIndex) thread(id uint64) *model.Process {
	if i, ok := r.at[id]; ok {
		return &r.list[i]
	}
	return nil
}

// elapsed returns how much a thread's time has grown, and whether nothing else has changed.
func (r threadIndex) elapsed(p *model.Process) (time.Duration, bool) {
	old := r.thread(p.ID)
	if old == nil {
		return 0, false
	}
	then := *old
	then.Time = p.Time
	return p.Time - old.Time, then == *p
}

func copyOwner(p, owner *model.Process) { p.User, p.Host, p.DB = owner.User, owner.Host, owner.DB }

// encode returns the changed rows of list and the delta against r. The delta is nil if r is empty.
func (r threadIndex) encode(list []model.Process) ([]model.Process, *threadDelta) {
	if len(r.list) == 0 {
		return list, nil
	}
	spans, most := map[time.Duration]int{}, time.Duration(0)
	for i := range list {
		if d, ok := r.elapsed(&list[i]); ok {
			if spans[d]++; spans[d] > spans[most] {
				most = d
			}
		}
	}
	left, s := []model.Process{}, &threadDelta{Later: most}
	for i := range list {
		p := list[i]
		if d, ok := r.elapsed(&p); ok && d == most {
			s.addUnchanged(r.at[p.ID])
			continue
		}
		if old := r.thread(p.ID); old != nil {
			if p.User == old.User && p.Host == old.Host && p.DB == old.DB {
				copyOwner(&p, &model.Process{})
			} else if p.User == "" && p.Host == "" {
				s.Nobody = append(s.Nobody, p.ID)
			}
		}
		s.addRow()
		left = append(left, p)
	}
	return left, s
}

// addUnchanged appends the thread at an index of the previous line to Order.
func (s *threadDelta) addUnchanged(at int) {
	if n := len(s.Order); n%3 == 0 && n > 0 && s.Order[n-2]+s.Order[n-1] == at {
		s.Order[n-1]++
		return
	}
	if len(s.Order)%3 == 0 {
		s.Order = append(s.Order, 0)
	}
	s.Order = append(s.Order, at, 1)
}

// addRow appends the next row to Order.
func (s *threadDelta) addRow() {
	if len(s.Order)%3 == 0 {
		s.Order = append(s.Order, 0)
	}
	s.Order[len(s.Order)-1]++
}

// decode reverses encode.
func (r threadIndex) decode(left []model.Process, s *threadDelta) []model.Process {
	if s == nil {
		return left
	}
	out := make([]model.Process, 0, len(r.list))
	row := func() {
		if len(left) == 0 {
			return
		}
		p := left[0]
		if old := r.thread(p.ID); old != nil && p.User == "" && p.Host == "" && !slices.Contains(s.Nobody, p.ID) {
			copyOwner(&p, old)
		}
		out, left = append(out, p), left[1:]
	}
	goOn := func(p model.Process) {
		p.Time += s.Later
		out = append(out, p)
	}
	for turn := range slices.Chunk(s.Order, 3) {
		for range min(turn[0], len(left)) {
			row()
		}
		for _, p := range r.part(turn[1:]) {
			goOn(p)
		}
		if len(out) > maxRows { // A run can be named again and again.
			return out
		}
	}
	for _, id := range s.Threads {
		if old := r.thread(id); id == 0 {
			row()
		} else if old != nil {
			goOn(*old)
		}
	}
	return out
}

// part returns the run {start, length}, or nil if it is out of range.
func (r threadIndex) part(at []int) []model.Process {
	if len(at) < 2 || at[0] < 0 || at[1] < 0 || at[1] > len(r.list)-at[0] {
		return nil
	}
	return r.list[at[0] : at[0]+at[1]]
}

// restoreCuts sets the fields for cut text, which older recordings show only by an ellipsis or by the length.
func restoreCuts(s *model.Sample) {
	cut := func(text string) bool { return strings.HasSuffix(text, "…") || len(text) == sqltext.DigestLimit }
	for i := range s.Processes.Rows {
		p := &s.Processes.Rows[i]
		p.Cut = p.Cut || cut(p.Query)
	}
	if s.Slow.Digests == nil {
		return
	}
	for i := range s.Slow.Digests.Rows {
		d := &s.Slow.Digests.Rows[i]
		d.SampleCut = d.SampleCut || cut(d.Sample)
	}
}
