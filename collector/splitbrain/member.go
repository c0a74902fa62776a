package splitbrain

import (
	"slices"
	"time"

	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/model/history"
)

// member is a stored node. It has several identifiers because each may change.
type member struct {
	Name    string `json:"name,omitempty"`
	Address string `json:"address,omitempty"`
	UID     string `json:"uid,omitempty"` // of the server
	// History is the state UUID of its data. A different one means that the data has been replaced.
	History string `json:"history,omitempty"`
	Side    int    `json:"side"`
	GivenUp bool   `json:"given_up,omitempty"`
	// Presumed is set if it did not answer when it was given up.
	Presumed bool `json:"presumed,omitempty"`
	// Kept is set on the members of the side that is kept, once that has been concluded.
	Kept model.KeptBy `json:"kept,omitempty"`
	// Settled, if set, is the reason why the node no longer takes part in the parting.
	Settled string    `json:"settled,omitempty"`
	At      time.Time `json:"settled_at,omitzero"`
	// Guessed is set if the side was chosen without knowing the SST donor.
	Guessed bool `json:"guessed,omitempty"`
}

// Several sources report the same SST, with slightly different times.
const (
	sstWindow      = time.Minute
	sstExactWindow = 10 * time.Second // certainly the same SST
)

// isNewSST reports whether a reported SST adds information: none was recorded at about that time, the server has
// restarted since the last one, or the donor is now known.
func (m *member) isNewSST(at, began time.Time, donor bool) bool {
	switch {
	case m.At.IsZero(), at.Sub(m.At) >= sstWindow:
		return true
	case at.Before(began):
		return false
	}
	return m.At.Before(began) || m.Guessed && donor && at.Sub(m.At).Abs() < sstExactWindow
}

// movedAfter reports whether the node has changed sides since a parting began, and the log behind logged is older than
// that.
func (m *member) movedAfter(logged *member, began time.Time) bool {
	return !m.At.Before(began) && logged.At.Before(began)
}

func memberOf(n *model.Node, side int) member {
	m := member{Name: n.Name, Address: n.Address, Side: side, History: historyOf(n)}
	if n.Sample != nil {
		m.UID = n.Sample.Server.UID
	}
	return m
}

// historyOf returns the state UUID of the node's data, or "". A disconnected node has no cluster state UUID.
func historyOf(n *model.Node) string {
	for _, uuid := range []string{n.Status().ClusterStateUUID, n.Status().LocalStateUUID} {
		if history.IsSet(uuid) {
			return uuid
		}
	}
	return ""
}

// find returns the member's current node, or nil. The server UID takes priority unless several nodes share it: MariaDB
// derives it from MAC address and port, which containers on two hosts may have in common. Neither UID nor name is
// enough alone: any cluster's nodes may be called db1, db2 and db3.
func (p *parting) find(m *member, nodes []*model.Node) *model.Node {
	ownUID := p.hasOwnUID(m)
	here := m.History != "" && slices.ContainsFunc(nodes, func(n *model.Node) bool { return historyOf(n) == m.History })
	for _, is := range []func(*model.Node) bool{
		func(n *model.Node) bool {
			return ownUID && n.Sample != nil && n.Sample.Server.UID == m.UID &&
				(m.History != "" && historyOf(n) == m.History || n.HasAddress(m.Address))
		},
		func(n *model.Node) bool { return m.Name != "" && n.Name == m.Name && n.HasAddress(m.Address) },
		func(n *model.Node) bool { return here && m.Name != "" && n.Name == m.Name },
		func(n *model.Node) bool { return m.Address != "" && n.HasAddress(m.Address) },
	} {
		if i := slices.IndexFunc(nodes, is); i >= 0 && !slices.ContainsFunc(nodes[i+1:], is) {
			return nodes[i]
		}
	}
	return nil
}

// hasOwnUID goes by the record and not by the nodes: of those that share a UID, only one may answer.
func (p *parting) hasOwnUID(m *member) bool {
	return m.UID != "" && !slices.ContainsFunc(p.Members, func(o member) bool { return o.UID == m.UID && o.Address != m.Address })
}
