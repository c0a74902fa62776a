package history

import (
	"cmp"
	"slices"
	"time"
)

// Trace is what one log shows by itself. The zero value is that of an empty log.
type Trace struct {
	Name string // wsrep_node_name
	From time.Time
	// Copied is the time of the last SST, and Donor the name of its donor.
	Copied time.Time
	Donor  string
	// ZeroUUIDView is the last view since the last SST in which the node was Primary without a state UUID. No other
	// group has what was written in it.
	ZeroUUIDView *Entry
	// Started is the position with which the provider was last loaded.
	Started Position
	// Since is when the current history first appears in the log.
	Since time.Time
	// Former is the last position in the previous history, which the log covers from FormerSince on. Founded is the
	// view in which the node started the current history alone.
	Former      Position
	FormerSince time.Time
	Founded     *Entry
	// FormerExact is set if Former is the position of the data. Otherwise an older backup may have been in its place.
	FormerExact bool
	// Restored is when the node became a member with data older than it had had; zero if an SST has replaced that.
	Restored time.Time
	// Views are all that it was a member of, whatever has become of its data.
	Views []*Entry
	// InView is set if the log ends in a view. Otherwise Served is the last that has ended, by ServedUntil.
	InView      bool
	Served      *Entry
	ServedUntil time.Time
	HasStartup  bool // the log includes a server start
	// Minority is set if the node became Primary again with at most half of the members that it had lost, and has
	// not had more since. The rest may have gone on by themselves.
	Minority bool

	entries []*Entry        // all Primary views, also those that came with a transfer
	stays   []*stay         // in the order of the log
	uuids   map[string]bool // the gcomm UUIDs that the node has had

	at       Position    // its seqno is a lower bound
	offered  int64       // the seqno of the data at the last start; -1 if unknown, or if it was replaced since
	reached  reach       // as a member
	copiedBy *request    // of the last SST
	copiedAt int64       // its seqno
	data     []stretch   // since the last SST
	earlier  [][]stretch // data replaced since; it may have been donated to others
}

// Step is what one fact has meant for the node's data.
type Step struct {
	Copied   bool // an SST has replaced it
	Entered  bool // the node became a member of a view
	Founded  bool // with it, the node began a history
	Restored bool // it is older than what the node had before
	Running  bool // the server has been a member since it started, or the log does not show its start
}

// Follow returns the trace of one log, and a step for each of its facts.
func Follow(facts []Fact) (Trace, []Step) {
	t := Trace{Started: nowhere, at: nowhere, offered: -1, uuids: map[string]bool{}}
	for i := range facts {
		if v := facts[i].View; v != nil && v.self().UUID != "" {
			t.Name, t.uuids[v.self().UUID] = cmp.Or(v.self().Name, t.Name), true
		}
	}
	stays, data := stayWalk{Trace: &t}, dataWalk{Trace: &t, local: nowhere}
	steps := make([]Step, len(facts))
	for i := range facts {
		f := &facts[i]
		var entry *Entry
		if f.Kind == Viewed {
			entry = &Entry{*f.View, f.At, i}
		}
		stays.step(f, i, entry)
		steps[i] = data.step(f, entry)
	}
	return t, steps
}

// Position returns the history of the node's data, and a seqno that it has reached.
func (t *Trace) Position() Position { return t.at }

// SetPosition supplies the node's position, since a log does not show what was written in its last view. It must have
// been sampled before the log was read: a later one may belong to a view that this log lacks.
func (t *Trace) SetPosition(p Position) {
	if p.UUID == t.at.UUID {
		t.at.Seqno = max(t.at.Seqno, p.Seqno)
	}
}

// HasData reports whether the log shows where any of the node's write-sets came from.
func (t *Trace) HasData() bool { return len(t.data) > 0 }

// LastView returns the view that ordered the newest of the node's data, or nil if the log does not show it.
func (t *Trace) LastView() *Entry {
	if len(t.data) == 0 {
		return nil
	}
	return t.data[len(t.data)-1].entry
}

// WasIn reports whether the log shows that the node was a member of a view, which may be from another log.
func (t *Trace) WasIn(v *Entry) bool {
	return slices.ContainsFunc(v.Members, func(m Member) bool { return t.uuids[m.UUID] })
}

// LastViewWith returns when the log last shows a Primary view with a member of that name; zero if it shows none.
func (t *Trace) LastViewWith(name string) time.Time {
	if i := t.lastIndexWith(name); i >= 0 {
		return t.Views[i].At
	}
	return time.Time{}
}

// OutlivedBy reports whether a member may have gone on without this node, and not the other way round: their last
// common view did not continue with those who stayed, as after a restart or a bootstrap.
func (t *Trace) OutlivedBy(name string) bool {
	i := t.lastIndexWith(name)
	if i < 0 {
		return false
	}
	stayed := func(uuid string) bool { return t.uuids[uuid] && slices.Contains(t.Views[i].UUIDs(), uuid) }
	return i == len(t.Views)-1 || !slices.ContainsFunc(t.Views[i+1].UUIDs(), stayed)
}

func (t *Trace) lastIndexWith(name string) int {
	for i, v := range slices.Backward(t.Views) {
		if slices.Contains(v.Names(), name) {
			return i
		}
	}
	return -1
}

// Companions returns the names of the other members in the last view in which the node was not alone.
func (t *Trace) Companions() []string {
	for _, v := range slices.Backward(t.Views) {
		names := v.Names()
		if own := slices.Index(names, t.Name); own >= 0 && len(names) > 1 {
			return slices.Delete(names, own, own+1)
		}
	}
	return nil
}

// HasBeenPast reports whether data at a position is older than what the node had when it was last a member: somebody
// has put it there. A crash can lose the last write-sets too, so that counts only if the server was stopped in order,
// or if the caller knows that these are not the files of a crash.
func (t *Trace) HasBeenPast(at Position, noCrash bool) bool {
	return at.Known() && at.UUID == t.reached.UUID && at.Seqno < t.reached.Seqno && (t.reached.stopped || noCrash)
}
