// Package decide says whose data a recovery keeps: plain facts in, and a fate for every member out. As long as members
// differ in a way that only a person can judge, there is a conflict instead, and no node may found a cluster.
package decide

import (
	"slices"

	"github.com/galeratop/galeratop/collector/splitbrain"
	"github.com/galeratop/galeratop/internal/humanize"
	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/model/history"
)

// Facts are all that the decision rests on.
type Facts struct {
	Members Members
	// Primaries has the members of each Primary Component, with the unreachable ones that no other claims.
	Primaries []Members
	// Kept are the IDs of those that the judge keeps while there are several, and KeptBy is why.
	Kept   []string
	KeptBy model.KeptBy
	// LastSeen are the Primary Components in which the members last answered.
	LastSeen []Members
	Partings []Parting
}

// Parting is a split brain on record, and the side that the judge keeps until a person has chosen.
type Parting struct {
	*model.Parting
	Kept   []string
	KeptBy model.KeptBy
}

// State is where a member is.
type State int

// The states.
const (
	Unknown State = iota // it does not answer, and is not proven to be stopped
	Primary
	Joining
	NonPrimary
	Outside // it answers, and is connected to no group
	Stopped
)

// Member is what is known of one node. A text is the evidence for a fact, and "" if the fact does not hold.
type Member struct {
	ID, Name string
	State    State
	Log      *splitbrain.Log // nil if it was not read

	ChosenAgainst bool // a person has kept other data
	NewBackup     bool // it is given up, but has a backup that the choice may not have known
	Dead          bool // it was declared lost
	Held          bool // by another recovery

	Empty     bool // it has no complete data
	Contained bool // all its writes are in a history that this recovery has started
	Unusable  bool // it is stopped, and no cluster could go on from its data
	Usable    bool // it is stopped at a known position, from which a cluster could go on
	Nameless  bool // its data has no history, and so was never compared

	History  string           // its state UUID, if that is known while it is in no Primary Component
	Last     history.Position // as far as known
	OnDisk   bool             // Last was read from its stopped data
	LastView []string         // the gcomm UUIDs of its last Primary Component; unlike logs, they are not rotated away
	LeftLast bool             // it was alone in that

	OwnWrites   string           // it has writes that the only Primary Component lacks
	Unconfirmed bool             // that component was not sampled since it stopped
	Restored    string           // somebody has put older data on it
	Backup      history.Position // of that data; the seqno is negative if it is unknown
	Outvoted    string           // it was voted out without having failed itself
	Unequal     *model.Flaw      // verify has found its rows to differ
	Damaged     bool
	Unfit       string // its data cannot be used, whatever it is compared with
	Apart       string // its data differs from that of the only Primary Component
	WroteApart  bool   // that is so at whatever position it is
}

// Members are some or all of a cluster.
type Members []*Member

func (ms Members) where(is func(*Member) bool) Members {
	return slices.DeleteFunc(slices.Clone(ms), func(m *Member) bool { return !is(m) })
}

// in leaves out those that were declared lost.
func (ms Members) in(states ...State) Members {
	return ms.where(func(m *Member) bool { return !m.Dead && slices.Contains(states, m.State) })
}

// WithIDs returns the members with these IDs.
func (ms Members) WithIDs(ids []string) Members {
	return ms.where(func(m *Member) bool { return slices.Contains(ids, m.ID) })
}

func (ms Members) names() string {
	all := make([]string, len(ms))
	for i, m := range ms {
		all[i] = m.Name
	}
	return humanize.And(all)
}

// choosable reports whether a member is known to have data from which a cluster could go on.
func (m *Member) choosable() bool { return m.State != Unknown && !m.Unusable }

func (f *Facts) keptSideServes() bool {
	return slices.ContainsFunc(f.Members.in(Primary), func(m *Member) bool { return !m.ChosenAgainst })
}
