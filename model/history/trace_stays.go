package history

import "time"

// stay is the time of a node in a view, as its own log has it.
type stay struct {
	*Entry
	// Began is the index of the fact with which the node became a member. After an SST it follows the entry.
	Began   int
	Until   time.Time
	Carried bool // it came from the view before, as a member that had joined

	synced  bool
	founded bool  // it was outside, and made the view Primary without a transfer
	left    bool  // the log shows how far it came
	reached int64 // if so, that seqno
	next    *stay // to which it went on as a member
	open    bool  // the log ends in it
	refused bool  // a group has turned the node away since
}

// stayWalk follows a node from view to view.
type stayWalk struct {
	*Trace
	in     *stay // its last, while the log may still show how far it went
	member bool  // it is still in that view
	synced bool
	behind bool // it has asked for a transfer since it was last a member
	seen   bool // the log shows it outside of any view

	before Position // where it was when it asked
	copied *Entry   // the view that came with an SST, which Galera 4 does not log again

	size, lost int // of its last view, and of the largest that it has lost and not made up for
	outside    bool
}

func (w *stayWalk) step(f *Fact, index int, entry *Entry) {
	if w.member {
		w.in.Until = f.At
	}
	switch f.Kind {
	case Viewed:
		w.weigh(entry)
		w.view(entry)
	case Synced, Donating:
		w.sync(f.At, index)
	case Closed:
		if w.member && f.Position.Seqno >= w.in.Seqno && w.in.Galera3() { // whose view of leaving may lack the seqno
			w.reach(Position{w.in.UUID, f.Position.Seqno})
		}
	case Started:
		w.member, w.synced, w.behind, w.seen, w.copied, w.outside = false, false, false, true, nil, true
	case Ended:
		w.member, w.synced = false, false
	case Recovered, Positioned:
		if !w.member { // after a crash, only the next start shows how far it had come
			w.reach(f.Position)
		}
	case Behind, ReceivingIST, ReceivedSST:
		w.transfer(f)
	default:
	}
	if n := len(w.stays); n > 0 {
		last := w.stays[n-1]
		last.open, last.refused = w.member, last.refused || f.Kind == Refused
	}
}

func (w *stayWalk) transfer(f *Fact) {
	switch {
	case f.Kind == Behind:
		w.before, w.copied = f.Position, nil
	case f.Kind == ReceivedSST && !Replaced(w.before, f.Position):
		w.copied = nil // it is from the node's own data
	}
	if joining := w.member && !w.synced; !joining { // Galera 3 logs the view before the transfer
		w.in, w.member, w.synced, w.behind = nil, false, false, true
	}
}

func (w *stayWalk) sync(at time.Time, index int) {
	if !w.member && w.copied != nil {
		w.enter(&stay{Entry: w.copied, Began: index, Until: at})
	}
	w.synced = true
	if w.member {
		w.in.synced = true
	}
}

// reach notes a position that the node got to in its last view.
func (w *stayWalk) reach(p Position) {
	if w.in != nil && !w.in.left && w.in.synced && p.Known() && p.UUID == w.in.UUID {
		w.in.left, w.in.reached = true, p.Seqno
	}
}

func (w *stayWalk) view(e *Entry) {
	if !e.Primary {
		w.reach(e.Position)
		w.member, w.seen, w.copied = false, true, nil
		return
	}
	if !e.Known() {
		return
	}
	w.entries = append(w.entries, e)
	switch {
	case e.Own < 0, w.member && w.in.Same(&e.Membership):
	case e.FromSST:
		w.copied = e
	default:
		w.enter(&stay{Entry: e, Began: e.Index, Until: e.At})
	}
}

func (w *stayWalk) enter(s *stay) {
	if w.member && w.in.UUID == s.UUID {
		w.in.next, w.in.open = s, false
	}
	s.Carried = w.member && w.synced || !w.member && !w.seen && !w.behind // a log that begins with a view is a member's
	s.synced = w.synced || s.Carried || !w.member && !w.behind
	s.founded = w.seen && !w.member && !w.behind
	w.stays = append(w.stays, s)
	w.in, w.member, w.synced, w.behind, w.copied = s, true, s.synced, false, nil
}

// weigh keeps Trace.Minority up to date.
func (w *stayWalk) weigh(e *Entry) {
	switch {
	case !e.Primary:
		w.outside = true
	case e.Own >= 0 && !e.FromSST:
		if w.outside {
			w.lost = max(w.lost, w.size)
		}
		w.size, w.outside = e.Size, false
		if 2*w.size > w.lost {
			w.lost = 0
		}
		w.Minority = w.lost > 0
	}
}
