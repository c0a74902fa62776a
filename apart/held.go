package apart

import (
	"cmp"
	"math"
	"time"

	"github.com/galeratop/galeratop/model"
)

// Log is what one node's error log says about the data that the node has now.
type Log struct {
	Name string // wsrep_node_name
	UID  string // of the server, as MariaDB makes it; "" where the log does not say
	From time.Time
	// Copied is when its data was last replaced by a donor's, and Donor by whose.
	Copied time.Time
	Donor  string
	// Ended is the line by which the log says why the node left the group without being
	// told to, if it has not come back since: a view of the other side, or a vote.
	Ended  string
	Reason model.ExitReason

	// Nameless is the last view in which the node was Primary in a group without a history, if no
	// donor has replaced its data since: what was written there no other group has.
	Nameless *View

	// Started is where the data stood when the server was last started.
	Started Position

	// Former is where the data stood that was there before, of another history, and Known since when
	// the log tells of that; Founded is the view in which the node alone began the present one.
	Former  Position
	Known   time.Time
	Founded *View

	history string
	since   time.Time // when the log first tells of the history
	now     time.Time // of the entry that is being taken
	held    []stretch
	earlier [][]stretch // what it held before its data was replaced: others may have got it from there
	at      int64       // where the data stands at least
	lives   bool        // in the last of its views, as far as the log goes
	begun   bool        // it has the start of a server
}

var reasonOf = map[kind]model.ExitReason{reversed: model.ExitReversed, conflict: model.ExitConflict, outvoted: model.ExitOutvoted}

// stretch is a run of events that the data holds, of one view's order. Its first event
// is the view itself, unless the log does not say whose order it was: view is nil then.
type stretch struct {
	from, to int64
	view     *View
	donor    string // who sent it by IST
}

const open = math.MaxInt64

// Read makes out of the text of an error log what it says; zone is that of the host.
func Read(text string, zone *time.Location) *Log {
	p := parse(text, zone)
	l := &Log{Name: p.name, UID: p.uid, Started: Position{p.initial.history, p.initial.seqno}, at: -1}
	for i := range p.entries {
		e := &p.entries[i]
		if l.From.IsZero() {
			l.From = e.at
		}
		l.take(e, p.name)
	}
	return l
}

func (l *Log) take(e *entry, name string) {
	l.now = e.at
	switch e.kind {
	case started:
		l.begun = true
		l.stop(e.pos)
	case left:
		if e.pos.history == l.history || !e.pos.known() {
			l.stop(e.pos)
		}
	case caughtUp:
		l.stop(position{l.history, e.pos.seqno})
		l.held = append(l.held, stretch{from: e.pos.seqno + 1, to: open, donor: e.donors[name]})
	case copied:
		l.begin(e.pos.history)
		l.Copied, l.Donor, l.Nameless = e.at, e.donors[name], nil
		l.at = e.pos.seqno
		if v := e.view; v != nil && v.History == l.history {
			l.held = append(l.held, stretch{from: v.Seqno, to: open, view: v})
		}
	case viewed:
		if e.view.Own {
			l.Ended, l.Reason = "", ""
		}
		l.enter(e.view)
	case nameless:
		l.Nameless = e.view
	default:
		l.Ended, l.Reason = e.text, reasonOf[e.kind]
	}
}

// begin is for data that has nothing to do with what was there before.
func (l *Log) begin(history string) {
	l.ends(history)
	if n := len(l.held); n > 0 {
		l.held[n-1].to = l.end(&l.held[n-1])
		l.earlier = append(l.earlier, l.held)
	}
	l.Founded, l.since = nil, l.now
	l.history, l.held, l.at, l.lives = history, nil, -1, false
	l.Copied, l.Donor = time.Time{}, ""
}

// stop ends what the data holds at a position. Without one, as after a crash, the
// next position in the log does.
func (l *Log) stop(at position) {
	l.lives = false
	if !at.known() || len(l.held) == 0 {
		return
	}
	if at.history != l.history {
		l.begin(at.history) // somebody has put other data there
		return
	}
	// A crash may take back more than the last view: what was not on disk yet comes once more.
	for n := len(l.held); n > 0 && l.held[n-1].to > at.seqno; n-- {
		if l.held[n-1].to = at.seqno; l.held[n-1].from <= at.seqno {
			break
		}
		l.held = l.held[:n-1]
	}
	l.at = at.seqno
}

// enter follows the node into a view.
func (l *Log) enter(v *View) {
	if v.History != l.history {
		if l.begin(v.History); v.Own && v.Seqno == 1 && len(v.Members) == 1 {
			l.Founded = v
		}
	}
	if n := len(l.held); n > 0 {
		last := &l.held[n-1]
		if last.view != nil && last.view.same(v) {
			l.lives = true
			return // the view that came with a transfer
		}
		if last.to == open {
			last.to = v.Seqno - 1
		}
		if last.to < last.from {
			l.held = l.held[:n-1]
		}
	}
	l.held = append(l.held, stretch{from: v.Seqno, to: open, view: v})
	l.at, l.lives = max(l.at, v.Seqno), true
}

// end is the last event that a stretch holds for certain.
func (l *Log) end(s *stretch) int64 {
	if s.to == open {
		return max(s.from, l.at)
	}
	return s.to
}

// Stands tells where the node stood before its log was read: a log does not say what was
// written in the last of its views. A later position may belong to a view that this log
// does not have yet.
func (l *Log) Stands(history string, seqno int64) {
	if history == l.history {
		l.at = max(l.at, seqno)
	}
}

// last is the view that the node was in last; nil: the log does not say.
func (l *Log) last() *View {
	if len(l.held) == 0 {
		return nil
	}
	return l.held[len(l.held)-1].view
}

// Latest is the newest view that any of the logs tells of as a node's last; nil: none does.
func Latest(logs map[string]*Log) *View {
	var newest *View
	for _, l := range logs {
		if v := l.last(); v != nil && (newest == nil || v.At.After(newest.At)) {
			newest = v
		}
	}
	return newest
}

// order is in whose order the event at a seqno came; nil: it does not hold that, or the
// log does not say.
func (l *Log) order(seqno int64) *View {
	for i := range l.held {
		if x := &l.held[i]; x.from <= seqno && seqno <= l.end(x) {
			return x.view
		}
	}
	return nil
}

// Fork is where the data of two nodes part.
type Fork struct {
	Seqno int64     // of the first event that has another order on either side
	At    time.Time // since when both sides were Primary
	A, B  *View     // in whose orders they went on
}

// Compare finds the first event that two nodes' data hold differently; nil: the logs
// tell of none. Events that only say who is a member do no harm.
func Compare(a, b *Log) *Fork {
	if a.history == "" || a.history != b.history {
		return nil
	}
	var first *Fork
	for i := range a.held {
		for j := range b.held {
			x, y := &a.held[i], &b.held[j]
			if x.view == nil || y.view == nil || x.view.same(y.view) {
				continue
			}
			from, to := max(x.from, y.from), min(a.end(x), b.end(y))
			if from > to || from == to && x.from == y.from {
				continue
			}
			if first == nil || from < first.Seqno {
				first = &Fork{from, later(x.view.At, y.view.At), x.view, y.view}
			}
		}
	}
	return cmp.Or(first, ahead(a, b), ahead(b, a))
}

// ahead finds that a node went on in a view of its own from where the other stands:
// the other will write other events in their place.
func ahead(a, b *Log) *Fork {
	if len(a.held) == 0 || len(b.held) == 0 {
		return nil
	}
	last := &b.held[len(b.held)-1]
	at := b.end(last)
	for i := range a.held {
		x := &a.held[i]
		if x.view == nil || last.view == nil || x.from > at || a.end(x) <= at || x.view.same(last.view) {
			continue
		}
		return &Fork{max(x.from, last.from), later(x.view.At, last.view.At), x.view, last.view}
	}
	return nil
}

func later(a, b time.Time) time.Time {
	if a.After(b) {
		return a
	}
	return b
}

// Traced reports whether the log shows where any of the node's write-sets came from.
func (l *Log) Traced() bool { return l != nil && len(l.held) > 0 }
