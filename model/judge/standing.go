package judge

import (
	"slices"
	"strings"
	"time"

	"github.com/galeratop/galeratop/model"
)

// Standings writes the standing of each node into successive snapshots. The zero value is ready for use.
type Standings struct{ last map[string]model.Standing }

// Note takes a snapshot that is not published yet.
func (m *Standings) Note(s *model.Snapshot) {
	next := make(map[string]model.Standing, len(s.Nodes))
	for _, n := range s.Nodes {
		now, before := Locate(s, n), m.last[n.ID]
		if before.Place == model.Evicted && hasLeftSince(n, before.Since) {
			now = before
		}
		now.Since = s.At
		if before.Place == now.Place {
			now.Since = before.Since
		}
		n.Found.Standing, next[n.ID] = now, now
	}
	m.last = next
}

// hasLeftSince reports whether a server that ran at some time has left its group. One that learns of its eviction does
// that, and drops the ID which was the proof.
func hasLeftSince(n *model.Node, at time.Time) bool {
	status := n.Status()
	if n.Sample == nil || !strings.EqualFold(status.ClusterStatus, model.Disconnected) {
		return false
	}
	return time.Duration(status.Uptime.V)*time.Second > n.Sample.At.Sub(at)
}

// StandingOf returns where a node stands. In a snapshot that no diagnosis has seen, as in an old recording, it goes
// by the node alone.
func StandingOf(n *model.Node) model.Standing {
	if n.Found.Standing.Place != "" {
		return n.Found.Standing
	}
	return Locate(&model.Snapshot{}, n)
}

// IsMember reports whether a Primary Component has a node, whether that answers or not.
func IsMember(n *model.Node) bool { return StandingOf(n).IsMember() }

// IsUnreadMember reports whether a Primary Component has a node that does not answer us.
func IsUnreadMember(n *model.Node) bool { return !n.Up() && IsMember(n) }

// IsAway reports whether a node does not answer us, and is not known to be a member.
func IsAway(n *model.Node) bool { return !n.Up() && !IsMember(n) }

// Locate works out a standing. It is for what runs before the standings of a snapshot are noted.
func Locate(s *model.Snapshot, n *model.Node) model.Standing {
	switch {
	case !n.Listed && isEvicted(s, n):
		return at(model.Evicted, "the members have its ID in wsrep_evs_evict_list")
	case !n.Up():
		return locateUnread(s, n)
	case n.AwaitsState():
		return at(model.Joining, "it waits for its state transfer")
	case !n.InGroup():
		return at(model.Outside, "it is not connected to a group")
	case !n.Status().InPrimary():
		return at(model.Outside, "its component is not Primary")
	case isDropped(s, n):
		return at(model.Dropped, "the other members have a newer view without it")
	case Joins(n):
		return at(model.Joining, "it is not Synced yet")
	case Closed(n), n.Status().Ready == model.Off:
		return at(model.Closed, "it turns its clients away")
	}
	return at(model.Serving, "it is a member, and takes clients")
}

func locateUnread(s *model.Snapshot, n *model.Node) model.Standing {
	tells := func(o *model.Node) bool { return o.Up() && o.Status().InPrimary() }
	switch {
	case n.Listed && ReceivesData(s, n):
		return at(model.Joining, "its port is closed while it receives an SST")
	case n.Listed:
		return at(model.Silent, "the Primary Component has it, and it does not answer galeratop")
	case !n.Found.Stopped.IsZero(), n.Found.StoppedCleanly:
		return at(model.Stopped, "it has taken its leave of the group")
	case !slices.ContainsFunc(s.Nodes, tells):
		return at(model.UnknownPlace, "it does not answer, and neither does a Primary node that could tell")
	}
	return at(model.Gone, "it does not answer, and the Primary Component does not have it")
}

func at(place model.Place, reason string) model.Standing {
	return model.Standing{Place: place, Reason: reason}
}

// isEvicted needs the node's own ID as proof, because the lists outlast a restart of the evicted server.
func isEvicted(s *model.Snapshot, n *model.Node) bool {
	id := n.Status().GcommUUID
	return id != "" && slices.ContainsFunc(s.Nodes, func(o *model.Node) bool {
		return o.Up() && o.Status().InPrimary() && strings.Contains(o.Status().EVSEvictList, id)
	})
}

// isDropped reports whether the group has gone on without a node that still says Primary, as one does after a hang.
// A node that no view names by a known address proves nothing by its absence.
func isDropped(s *model.Snapshot, n *model.Node) bool {
	return !n.Listed && model.Superseded(s.Nodes, n) && n.Status().HasMember(n.HasAddress)
}

// IsUnawares reports whether a node says Primary, although the group has dropped or evicted it.
func IsUnawares(n *model.Node) bool { return n.Up() && n.Status().InPrimary() && !IsMember(n) }
