package splitbrain

import (
	"cmp"
	"math"
	"slices"
	"time"

	"github.com/galeratop/galeratop/collector/errorlog"
	"github.com/galeratop/galeratop/collector/hostnotes"
	"github.com/galeratop/galeratop/model"
)

// Log is what a node's error log shows about its current data.
type Log struct {
	// Host is what was read with the log about starts that failed; nil if nothing was. It says nothing about the data.
	Host *errorlog.Host
	// Notes are what consoles have left beside the data.
	Notes []hostnotes.Note

	Name string // wsrep_node_name
	UID  string // MariaDB's server_uid; "" if not logged
	From time.Time
	// Copied is the time of the last SST, and Donor the name of its donor.
	Copied time.Time
	Donor  string
	// ExitLine is the log line that explains why the node left the group on its own (a conflicting view, or a vote). It
	// is cleared when the node rejoins.
	ExitLine string
	Reason   model.ExitReason

	// ZeroUUIDView is the last view since the last SST in which the node was Primary without a state UUID. No other
	// group has what was written in it.
	ZeroUUIDView *View

	// Started is the position at the last server start.
	Started Position

	// Former is the last position in the previous history, which the log covers from FormerSince on. Founded is the
	// view in which the node started the current history alone.
	Former      Position
	FormerSince time.Time
	Founded     *View
	// FormerExact is set if Former is the position of the data. Otherwise an older backup may have been in its place.
	FormerExact bool
	// Restored is when the node became a member with data older than it had had; zero if an SST has replaced that since.
	Restored time.Time
	// Unreplicated is set if a server has taken clients on this data without Galera.
	Unreplicated bool

	reached reach
	member  bool     // the last server that was started has been in a view
	loaded  Position // of the data, at that start
	// These are the last that were logged about this data: one that needs a rebuild, and one that does not.
	damage, repairable *model.Flaw
	// servedIn is the last view that has ended, and servedUntil the latest time at which it can have.
	servedIn    *View
	servedUntil time.Time
	// These outlast an SST, which says nothing about the nodes that stayed.
	outvotedAt   time.Time
	failedWrites []failedWrite

	uuids      map[string]bool // the gcomm UUIDs that the node has had
	copiedBy   request         // of the last SST
	history    string
	since      time.Time // when the history first appears in the log
	now        time.Time // of the entry being applied
	segments   []segment
	earlier    [][]segment // data replaced since; it may have been donated to others
	seqno      int64       // lower bound of the current seqno
	inView     bool        // still in its last view at the end of the log
	hasStartup bool        // the log includes a server start

	views  []*View          // all that it was a member of, whatever has become of its data
	events []errorlog.Event // until they are taken
}

var reasonOf = map[kind]model.ExitReason{kindReversed: model.ExitReversed, kindConflict: model.ExitConflict, kindOutvoted: model.ExitOutvoted}

// segment is a range of seqnos ordered by one view. With Galera 4 its first event is the view itself, unless it is only
// the part that a donor sent. view is nil if the log does not show it.
type segment struct {
	from, to int64
	view     *View
	ist      request // by which the node received it, if it did
}

const openEnd = math.MaxInt64

// ParseLog parses an error log; zone is the host's time zone.
func ParseLog(text string, zone *time.Location) *Log { return LogOf(errorlog.Parse(text, zone)) }

// LogOf returns what the events of one node's error log show about its data.
func LogOf(events []errorlog.Event) *Log {
	p := parse(events)
	l := &Log{Name: p.name, UID: p.uid, Started: p.initial, uuids: p.uuids, seqno: -1, events: events}
	for i := range p.entries {
		e := &p.entries[i]
		if l.From.IsZero() {
			l.From = e.at
		}
		l.apply(e, p.name)
	}
	return l
}

func (l *Log) apply(e *entry, name string) {
	l.now = e.at
	if l.inView && slices.Contains([]kind{kindLeft, kindView, kindConflict, kindStart}, e.kind) {
		l.servedIn, l.servedUntil = l.lastView(), e.at
	}
	defer l.trackData(e) // a new history needs to know where the data was before
	switch e.kind {
	case kindStart:
		l.hasStartup = true
		l.truncate(e.pos)
	case kindLeft:
		if e.pos.History == l.history || !e.pos.known() {
			l.truncate(e.pos)
		}
	case kindIST:
		l.truncate(Position{l.history, e.pos.Seqno})
		l.segments = append(l.segments, segment{from: e.pos.Seqno + 1, to: openEnd, ist: e.asked.of(name)})
	case kindSST:
		l.reset(e.pos.History)
		l.copiedBy = e.asked.of(name)
		l.Copied, l.Donor, l.ZeroUUIDView = e.at, l.copiedBy.donor.name, nil
		l.ExitLine, l.Reason = "", "" // the data that was turned away is gone
		l.seqno = e.pos.Seqno
		if v := e.view; v != nil && v.History == l.history {
			l.segments = append(l.segments, segment{from: v.Seqno, to: openEnd, view: v})
		}
	case kindView:
		if e.view.Own {
			l.views = append(l.views, e.view)
			l.ExitLine, l.Reason = "", ""
		}
		l.enterView(e.view)
	case kindZeroUUID:
		l.ZeroUUIDView = e.view
	case kindReversed, kindConflict, kindOutvoted:
		l.ExitLine, l.Reason = e.text, reasonOf[e.kind]
	}
	l.trackVotes(e)
}

// reset starts over with data that is unrelated to the previous data.
func (l *Log) reset(history string) {
	l.saveFormer(history)
	if n := len(l.segments); n > 0 {
		l.segments[n-1].to = l.end(&l.segments[n-1])
		l.earlier = append(l.earlier, l.segments)
	}
	l.Founded, l.since = nil, l.now
	l.history, l.segments, l.seqno, l.inView = history, nil, -1, false
	l.Copied, l.Donor, l.copiedBy = time.Time{}, "", request{}
}

// truncate ends the segments at a position. If that is unknown, as after a crash, the next position in the log ends
// them.
func (l *Log) truncate(at Position) {
	l.inView = false
	if !at.known() || len(l.segments) == 0 {
		return
	}
	if at.History != l.history {
		l.reset(at.History) // the data directory was replaced
		return
	}
	// A crash can lose more than the last view: whatever was not on disk yet is received again.
	for n := len(l.segments); n > 0 && l.segments[n-1].to > at.Seqno; n-- {
		if l.segments[n-1].to = at.Seqno; l.segments[n-1].from <= at.Seqno {
			break
		}
		l.segments = l.segments[:n-1]
	}
	l.seqno = at.Seqno
}

func (l *Log) enterView(v *View) {
	if v.History != l.history {
		l.reset(v.History)
		if v.founds() {
			l.Founded = v
		}
	}
	if n := len(l.segments); n > 0 {
		last := &l.segments[n-1]
		if last.view != nil && last.view.same(v) {
			l.inView = true
			return // the view that came with a transfer
		}
		if last.to == openEnd {
			last.to = v.first() - 1
		}
		if last.to < last.from {
			l.segments = l.segments[:n-1]
		}
	}
	l.segments = append(l.segments, segment{from: v.first(), to: openEnd, view: v})
	l.seqno, l.inView = max(l.seqno, v.Seqno), true
}

// end returns the last seqno that a segment is certain to include.
func (l *Log) end(s *segment) int64 {
	switch {
	case s.to != openEnd:
		return s.to
	case s.view.hasSeqno():
		return max(s.from, l.seqno)
	}
	return max(s.from-1, l.seqno)
}

// SetPosition supplies the node's position, since a log does not show what was written in its last view. It must have
// been sampled before the log was read: a later one may belong to a view that this log lacks.
func (l *Log) SetPosition(history string, seqno int64) {
	if history == l.history {
		l.seqno = max(l.seqno, seqno)
	}
}

// lastView returns the node's last view, or nil if the log does not show it.
func (l *Log) lastView() *View {
	if l == nil || len(l.segments) == 0 {
		return nil
	}
	return l.segments[len(l.segments)-1].view
}

// LatestView returns the newest of the logs' last views, or nil.
func LatestView(logs map[string]*Log) *View {
	var newest *View
	for _, l := range logs {
		if v := l.lastView(); v != nil && (newest == nil || v.At.After(newest.At)) {
			newest = v
		}
	}
	return newest
}

// viewAt returns the view that ordered a seqno, or nil if the node lacks that seqno or the view is unknown.
func (l *Log) viewAt(seqno int64) *View {
	for i := range l.segments {
		if x := &l.segments[i]; x.from <= seqno && seqno <= l.end(x) {
			return x.view
		}
	}
	return nil
}

// Fork is the point at which the data of two nodes diverges.
type Fork struct {
	Seqno int64     // the first that was ordered by different views
	At    time.Time // when the second side became Primary
	A, B  *View     // the view of each side
}

// Compare returns the first event on which two nodes differ, or nil if the logs show none. Membership events alone do
// not count.
func Compare(a, b *Log) *Fork {
	if a.history == "" || a.history != b.history {
		return nil
	}
	var first *Fork
	for i := range a.segments {
		for j := range b.segments {
			x, y := &a.segments[i], &b.segments[j]
			if x.view == nil || y.view == nil || x.view.same(y.view) {
				continue
			}
			from, to := max(x.from, y.from), min(a.end(x), b.end(y))
			onlyViews := from == to && x.view.isAt(from) && y.view.isAt(from)
			if from > to || onlyViews {
				continue
			}
			if first == nil || from < first.Seqno {
				first = &Fork{from, later(x.view.At, y.view.At), x.view, y.view}
			}
		}
	}
	return cmp.Or(first, forkAhead(a, b), forkAhead(b, a))
}

// forkAhead detects that a has moved past b's position in a different view: b will reuse those seqnos for other writes.
func forkAhead(a, b *Log) *Fork {
	if len(a.segments) == 0 || len(b.segments) == 0 {
		return nil
	}
	last := &b.segments[len(b.segments)-1]
	at := b.end(last)
	for i := range a.segments {
		x := &a.segments[i]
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

// Views counts the changes of membership in a range of seqnos: with Galera 4 each takes one. l may be nil.
func (l *Log) Views(from, to int64) (count int64) {
	if l == nil {
		return 0
	}
	for _, x := range l.segments {
		if x.view != nil && x.view.isAt(x.from) && from <= x.from && x.from <= to {
			count++
		}
	}
	return count
}

// Traced reports whether the log shows where any of the node's write-sets came from.
func (l *Log) Traced() bool { return l != nil && len(l.segments) > 0 }

// Company returns the names of the other members in the last view in which the node was not alone. l may be nil.
func (l *Log) Company() []string {
	if l == nil {
		return nil
	}
	for _, v := range slices.Backward(l.views) {
		if own := slices.Index(v.Names, l.Name); own >= 0 && len(v.Names) > 1 {
			return slices.Concat(v.Names[:own], v.Names[own+1:])
		}
	}
	return nil
}
