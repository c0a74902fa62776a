package history

import (
	"slices"
	"time"
)

// Kind says what a Fact is about.
type Kind uint8

// What a log says about its node.
const (
	Alive        Kind = iota // nothing but that the server ran
	Started                  // a server process began
	Founding                 // it starts a cluster
	Ready                    // it lets clients in
	Leaving                  // it was told to stop, or is dying
	Recovered                // --wsrep-recover found Position
	Loaded                   // the provider was loaded with Position
	Positioned               // it offers Position to the group
	Viewed                   // View
	Behind                   // it is at Position and needs a transfer
	Requested                // some member asked for Transfer
	Joining                  // its own request was granted, with the group at the seqno of Position
	ReceivingIST             // an IST delivers what follows Position
	ReceivedSST              // the SST script left it at Position
	Joined                   // it has all of its transfer
	Synced                   // it has caught up
	Donating                 // it is a donor, or desynced
	Closed                   // it is outside the group, which was at the seqno of Position
	Refused                  // it left because its data or its Primary Component contradicts the group's
	Stopped                  // it has shut down in order
	Ended                    // the process is gone
)

// Fact is what one log says at one time.
type Fact struct {
	At       time.Time
	Kind     Kind
	Position Position
	View     *Membership
	Transfer *Transfer
}

// Membership is the content of a view, as one node logged it.
type Membership struct {
	Position
	Primary bool
	Members []Member // in the group's order; empty if the log gives only their number
	Size    int
	Own     int  // the node's index; -1 if it has left, or if an IST replayed the view
	FromSST bool // it came with the donor's data
	// Number counts the views of Galera 3, where they take no seqno of their own. It is 0 with Galera 4.
	Number int64
}

// Member is a member of a view. With Galera 3, the UUID may be short or missing, and so may the name.
type Member struct {
	UUID, Name string
}

// Transfer names both ends of a state transfer.
type Transfer struct {
	Joiner, Donor Party
}

// Party is a member by its name, which others may have too, and its index in the view of that moment.
type Party struct {
	Index int
	Name  string
}

// Galera3 reports whether the view took no seqno of its own: it has that of the last write-set before it.
func (m *Membership) Galera3() bool { return m.Number != 0 }

// First returns the first seqno that the view orders.
func (m *Membership) First() int64 {
	if m.Galera3() {
		return m.Seqno + 1
	}
	return m.Seqno
}

// isAt reports whether the event with that seqno is the view itself, and no write-set.
func (m *Membership) isAt(seqno int64) bool { return !m.Galera3() && m.Seqno == seqno }

// UUIDs returns those of the members, sorted. It is nil unless the log shows them all.
func (m *Membership) UUIDs() []string {
	var all []string
	for _, member := range m.Members {
		if member.UUID == "" {
			return nil
		}
		all = append(all, member.UUID)
	}
	slices.Sort(all)
	return all
}

// Names returns those of the members that have a UUID, sorted.
func (m *Membership) Names() []string {
	var all []string
	for _, member := range m.Members {
		if member.UUID != "" {
			all = append(all, member.Name)
		}
	}
	slices.Sort(all)
	return all
}

// Same reports whether nothing tells two views apart.
func (m *Membership) Same(o *Membership) bool {
	if m.id() != o.id() {
		return false
	}
	ours, theirs := m.UUIDs(), o.UUIDs()
	return ours == nil || theirs == nil || slices.Equal(ours, theirs)
}

// viewID is equal in all logs of a view. The two sides of a split may have the same.
type viewID struct {
	Position
	number int64
	size   int
}

func (m *Membership) id() viewID { return viewID{m.Position, m.Number, m.Size} }

// self returns the member that logged the view, or the zero Member.
func (m *Membership) self() Member {
	if m.Own < 0 || m.Own >= len(m.Members) {
		return Member{}
	}
	return m.Members[m.Own]
}

// founds reports whether the node starts a history in the view, alone.
func (m *Membership) founds() bool { return m.Own >= 0 && m.First() == 1 && m.Size == 1 }

// sharesAMember reports whether one server process was in both views.
func (m *Membership) sharesAMember(o *Membership) bool {
	return slices.ContainsFunc(m.Members, func(x Member) bool { return x.UUID != "" && slices.Contains(o.Members, x) })
}

// Entry is a view at its place in one log.
type Entry struct {
	Membership
	At    time.Time
	Index int // among the facts of the log
}
