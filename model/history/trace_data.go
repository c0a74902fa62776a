package history

import (
	"cmp"
	"math"
	"slices"
	"time"
)

// stretch is a range of seqnos that a node got in one view, as its own log has it. With Galera 4 its first event is the
// view itself.
type stretch struct {
	from, to int64
	entry    *Entry   // nil if the log does not show it
	ist      *request // by which the node received it, if it did
	endedBy  *Entry   // set if nothing but the next view in the log shows where it ends
}

const openEnd = math.MaxInt64

// reach is the newest position that a node is known to have had as a member.
type reach struct {
	Position
	left    bool // it has logged where it left the group
	stopped bool // it was then shut down in order, so all of that was on its disk
}

// dataWalk follows what becomes of a node's data: views extend it, a crash truncates it, and an SST replaces it.
type dataWalk struct {
	*Trace
	now    time.Time
	done   Step
	member bool     // the last server that was started has been in a view
	loaded Position // of the data, at that start

	recovered *Entry   // the view that came with the last SST
	local     Position // before a state transfer
	joining   bool     // it waits for one
	promised  *Entry   // Galera 3 logs the view of a joiner before the transfer that takes it there
	requests  requests
}

func (w *dataWalk) step(f *Fact, entry *Entry) Step {
	w.now, w.done = f.At, Step{}
	if !slices.Contains([]Kind{Alive, Founding, Ready, Leaving, Ended}, f.Kind) { // these say nothing of the data
		w.From = cmp.Or(w.From, f.At)
	}
	switch f.Kind {
	case Started:
		w.local, w.loaded, w.recovered, w.requests = nowhere, nowhere, nil, requests{}
		w.joining, w.promised = false, nil
		w.start(nowhere)
	case Loaded:
		w.Started, w.loaded = f.Position, f.Position
	case Positioned:
		w.local = f.Position
		w.start(f.Position)
	case Viewed:
		w.view(entry)
	case Stopped:
		w.reached.stopped = w.reached.stopped || w.member
	case Refused:
		w.endService()
	default:
		w.transfer(f)
	}
	w.done.Running = w.member || !w.HasStartup
	return w.done
}

func (w *dataWalk) transfer(f *Fact) {
	switch f.Kind {
	case Behind:
		w.local, w.joining = f.Position, true
	case Requested:
		w.requests.add(f.Transfer)
	case Joining:
		w.requests.granted(f.Position.Seqno)
	case ReceivingIST:
		w.truncate(Position{w.at.UUID, f.Position.Seqno})
		w.data = append(w.data, stretch{from: f.Position.Seqno + 1, to: openEnd, ist: w.requests.of(w.Name)})
	case ReceivedSST:
		if Replaced(w.local, f.Position) {
			w.receiveSST(f.Position)
		}
	case Joined, Synced:
		if w.promised != nil {
			w.enter(w.promised)
		}
		w.joining, w.promised = false, nil
	default:
	}
}

func (w *dataWalk) start(at Position) {
	w.endService()
	w.HasStartup, w.member = true, false
	w.truncate(at)
	if at.Known() {
		w.offered = at.Seqno
	}
}

func (w *dataWalk) endService() {
	if w.InView {
		w.Served, w.ServedUntil = w.LastView(), w.now
	}
}

func (w *dataWalk) receiveSST(at Position) {
	w.reset(at.UUID)
	w.at, w.reached, w.Restored, w.ZeroUUIDView = at, reach{Position: at}, time.Time{}, nil
	w.copiedBy, w.copiedAt = w.requests.of(w.Name), at.Seqno
	w.Copied, w.Donor, w.done.Copied = w.now, w.copiedBy.Donor.Name, true
	if e := w.recovered; e != nil && e.UUID == at.UUID {
		w.data = append(w.data, stretch{from: e.Seqno, to: openEnd, entry: e})
	}
}

func (w *dataWalk) view(e *Entry) {
	if e.self().UUID != "" && (e.Primary || e.FromSST) {
		w.requests.identifyDonor(e)
	}
	switch awaited := w.joining && e.Galera3(); {
	case e.FromSST:
		w.recovered = e
	case !e.Primary && awaited:
		w.promised = nil // the position is the group's, which it never reached
	case !e.Primary:
		w.leave(e.Position)
	case awaited:
		w.promised = e
	case e.Known() && e.Size > 0:
		w.enter(e)
	case e.Own >= 0 && !e.HasHistory():
		w.ZeroUUIDView = e
	}
}

func (w *dataWalk) leave(at Position) {
	w.endService()
	if at.UUID == w.at.UUID || !at.Known() {
		w.truncate(at)
	}
	if at.UUID == w.reached.UUID && w.member {
		w.reached.Seqno, w.reached.left = max(w.reached.Seqno, at.Seqno), true
	}
}

func (w *dataWalk) enter(e *Entry) {
	w.endService()
	w.extend(e)
	if e.Own < 0 {
		return
	}
	w.Views, w.done.Entered, w.done.Founded = append(w.Views, e), true, e.founds()
	if !w.member && w.HasBeenPast(w.loaded, false) {
		w.Restored, w.done.Restored = w.now, true
	}
	w.reached, w.member = reach{Position: e.Position}, true
}

// extend begins the stretch of a view.
func (w *dataWalk) extend(e *Entry) {
	if e.UUID != w.at.UUID {
		w.reset(e.UUID)
		if e.founds() {
			w.Founded = e
		}
	}
	w.InView = true
	if n := len(w.data); n > 0 {
		last := &w.data[n-1]
		if last.entry != nil && last.entry.Same(&e.Membership) {
			return // the view that came with a transfer
		}
		if last.to == openEnd {
			last.to, last.endedBy = e.First()-1, e
		}
		if last.to < last.from {
			w.data = w.data[:n-1]
		}
	}
	w.data = append(w.data, stretch{from: e.First(), to: openEnd, entry: e})
	w.at.Seqno = max(w.at.Seqno, e.Seqno)
}

// truncate ends the data at a position. If that is unknown, as after a crash, the next position in the log ends it.
func (w *dataWalk) truncate(at Position) {
	w.InView = false
	if !at.Known() || len(w.data) == 0 {
		return
	}
	if at.UUID != w.at.UUID {
		w.reset(at.UUID) // the data directory was replaced
		return
	}
	// A crash can lose more than the last view: whatever was not on disk yet is received again.
	for n := len(w.data); n > 0 && w.data[n-1].to > at.Seqno; n-- {
		last := &w.data[n-1]
		if last.to, last.endedBy = at.Seqno, nil; last.from <= at.Seqno {
			break
		}
		w.data = w.data[:n-1]
	}
	w.at.Seqno = at.Seqno
}

// reset starts over with data that is unrelated to the previous data.
func (w *dataWalk) reset(uuid string) {
	w.saveFormer(uuid)
	if n := len(w.data); n > 0 {
		w.data[n-1].to = w.end(w.data[n-1])
		w.earlier = append(w.earlier, w.data)
	}
	w.at, w.offered, w.Since, w.data, w.InView = Position{uuid, -1}, -1, w.now, nil, false
	w.Founded, w.Copied, w.Donor, w.copiedBy = nil, time.Time{}, "", nil
}

// saveFormer saves the current position before data of another history replaces it.
func (w *dataWalk) saveFormer(by string) {
	if w.at.UUID == "" && w.loaded.Known() && w.loaded.UUID != by { // the log begins with this start
		w.Former, w.FormerSince, w.FormerExact = w.loaded, w.From, true
	}
	if w.at.UUID == "" || w.at.UUID == by || w.at.Seqno < 0 {
		return
	}
	w.Former, w.FormerSince = w.at, w.Since
	w.FormerExact = w.loaded.Known() && w.loaded.UUID == w.at.UUID
	// After a crash, the log lacks the last seqnos. Otherwise a higher position is a stale option of the start.
	if w.FormerExact && (w.loaded.Seqno < w.at.Seqno || !w.reached.left) {
		w.Former = w.loaded
	}
}

// end returns the last seqno that a stretch includes, if the log is whole.
func (t *Trace) end(s stretch) int64 {
	switch {
	case s.to != openEnd:
		return s.to
	case s.entry != nil && s.entry.Galera3():
		return max(s.from-1, t.at.Seqno)
	}
	return max(s.from, t.at.Seqno)
}
