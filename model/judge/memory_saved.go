package judge

import (
	"maps"
	"slices"
	"time"

	"github.com/galeratop/galeratop/model"
)

// SavedMemory is what a Memory hands to the next process. Its JSON form is stored.
type SavedMemory struct {
	Last     primaryView         `json:"last"`
	Views    []view              `json:"views,omitempty"`
	Outvoted []string            `json:"outvoted,omitempty"` // IDs
	Lags     map[string]savedLag `json:"lags,omitempty"`     // by the ID of a node that was behind
}

// savedLag dates the write-sets that a node lacked. While the group stands still, nothing else does.
type savedLag struct {
	From  int64     `json:"from"`
	To    int64     `json:"to"`
	Start time.Time `json:"start"`
	End   time.Time `json:"end"`
}

// lagHolds is for how long it still does.
const lagHolds = time.Minute

// Save returns what it knows of the group's past.
func (m *Memory) Save() SavedMemory {
	lags := map[string]savedLag{}
	for id, past := range m.nodes {
		if b := &past.backlog; len(b.batches) > 0 {
			lags[id] = savedLag{b.batches[0].from, b.head, b.batches[0].start, b.at}
		}
	}
	return SavedMemory{m.last, slices.Clone(m.views), slices.Sorted(maps.Keys(m.outvoted)), lags}
}

// resumedBacklog returns what a node lacked a moment ago, or an empty backlog.
func (m *Memory) resumedBacklog(n *node) backlog {
	lag, known := m.earlierLags[n.ID]
	delete(m.earlierLags, n.ID)
	if !known || n.Sample.At.Sub(lag.End) > lagHolds || lag.To <= n.Status().LastCommitted.V {
		return backlog{}
	}
	return backlog{batches: []batch{{lag.From, lag.To, lag.Start, lag.End}}, head: lag.To, at: lag.End}
}

// Resume takes over what came before its own views.
func (m *Memory) Resume(saved SavedMemory) {
	own := m.views
	m.views, m.earlierLags = slices.Clone(saved.Views), maps.Clone(saved.Lags)
	if own == nil {
		m.last = saved.Last
	}
	for _, id := range saved.Outvoted {
		m.setOutvoted(id)
	}
	for _, v := range own {
		m.addView(v)
	}
}

// primaryView is the view of the one Primary Component, as it was last seen.
type primaryView struct {
	History   string   `json:"history"`
	ConfID    int64    `json:"conf_id"`
	Size      int64    `json:"size"`
	Addresses []string `json:"addresses"`
	Instances []string `json:"instances"` // the wsrep_gcomm_uuid of the members that answered
}

// leadsTo reports whether a member is still in this view, or in one whose changes can all be seen. After any other,
// a node that had left may have come back, and been cut off.
func (v *primaryView) leadsTo(n *model.Node) bool {
	now := n.Status()
	if now.ClusterStateUUID != v.History || !slices.Contains(v.Instances, now.GcommUUID) {
		return false
	}
	addresses, _ := now.Members()
	var joined int64
	for _, address := range addresses {
		if !slices.Contains(v.Addresses, address) {
			joined++
		}
	}
	left := v.Size + joined - now.ClusterSize.V
	changes := now.ConfID.V - v.ConfID
	return changes >= 0 && changes <= joined+max(left, -left)
}

func primaryViewOf(s *side) primaryView {
	status := s.newest.Status()
	v := primaryView{History: status.ClusterStateUUID, ConfID: status.ConfID.V, Size: status.ClusterSize.V}
	v.Addresses, _ = status.Members()
	for _, n := range s.nodes {
		v.Instances = append(v.Instances, n.Status().GcommUUID)
	}
	return v
}

// SameView reports whether both were saved in one view.
func (m *SavedMemory) SameView(other *SavedMemory) bool {
	isOthers := func(instance string) bool { return slices.Contains(other.Last.Instances, instance) }
	return m.Last.ConfID == other.Last.ConfID && slices.ContainsFunc(m.Last.Instances, isOthers)
}

// Fit is whether what was saved of the members still holds.
type Fit int

// The answers.
const (
	TooEarly  Fit = iota // nodes may still answer
	Fits                 // no change of the membership has gone unseen
	Outdated             // one may have
	NoWitness            // no node is Primary
)

// Fit holds what was saved against a snapshot.
func (m *SavedMemory) Fit(s *model.Snapshot) Fit {
	witnesses := model.NodesWhere(s.Nodes, func(n *model.Node) bool { return n.Up() && n.Status().InPrimary() })
	switch {
	case slices.ContainsFunc(witnesses, m.Last.leadsTo):
		return Fits
	case len(witnesses) > 0 && s.MembersFound:
		return Outdated
	case len(witnesses) > 0, slices.ContainsFunc(s.Nodes, (*model.Node).Connecting):
		return TooEarly
	}
	return NoWitness
}
