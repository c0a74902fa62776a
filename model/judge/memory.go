package judge

import (
	"cmp"
	"maps"
	"slices"
	"time"

	"github.com/galeratop/galeratop/model"
)

// Memory is what takes more than one snapshot to see. The zero value has seen nothing. It is not safe for concurrent use.
type Memory struct {
	views []view      // the last Primary views, oldest first
	last  primaryView // the newest of them
	split *model.Parting
	nodes map[string]*past // by ID
	// outvoted has the IDs of the nodes that the others were seen to lose with their quorum intact.
	outvoted    map[string]bool
	earlierLags map[string]savedLag // of the process before, by ID
}

type past struct {
	backlog backlog
	wrote   time.Time // when write-sets of its own were last seen
}

// view has the weights of a Primary Component's members, by node ID.
type view map[string]int64

const keptViews = 64

// Note takes the next snapshot, which has its Partings and is not yet published. It sets its Split, and Behind, Wrote and
// Found.Outvoted of its nodes.
func (m *Memory) Note(s *model.Snapshot) {
	s.Split = m.split
	r := Policy{}.sidesOf(s, m.views)
	s.Split, m.split = r.presentSplit(), nil
	if s.Split != nil && s.Split.Ongoing {
		m.split = s.Split
	}
	m.track(s.Nodes)
	if s.Split == nil && r.kept != nil {
		m.noteView(r)
	}
	for _, n := range r.nodes {
		if n.side == nil {
			m.nodes[n.ID].backlog = backlog{}
		}
		if slices.ContainsFunc(r.sides, func(s *side) bool { return s.lists(n) }) {
			delete(m.outvoted, n.ID)
		}
		n.Found.Outvoted = m.outvoted[n.ID]
	}
	for _, side := range r.sides {
		leader := slices.MaxFunc(side.nodes, func(a, b *node) int {
			return cmp.Compare(a.Status().LastCommitted.V, b.Status().LastCommitted.V)
		})
		m.noteLag(side, leader)
		m.noteWrites(r, side, leader)
	}
}

// track keeps a past for exactly these nodes.
func (m *Memory) track(nodes []*model.Node) {
	pasts := make(map[string]*past, len(nodes))
	for _, n := range nodes {
		pasts[n.ID] = m.nodes[n.ID]
		if pasts[n.ID] == nil {
			pasts[n.ID] = new(past)
		}
	}
	for id := range m.nodes {
		if pasts[id] == nil {
			delete(m.outvoted, id)
		}
	}
	m.nodes = pasts
}

func (m *Memory) noteView(r *Ruling) {
	v := view{}
	for _, n := range r.nodes {
		if r.kept.lists(n) {
			v[n.ID] = Weight(n.Node)
		}
	}
	m.addView(v)
	m.last = primaryViewOf(r.kept)
}

func (m *Memory) addView(v view) {
	if len(m.views) > 0 {
		m.noteOutvoted(m.views[len(m.views)-1], v)
	}
	m.views = append(slices.DeleteFunc(m.views, func(old view) bool { return maps.Equal(old, v) }), v)
	m.views = m.views[max(len(m.views)-keptViews, 0):]
}

// noteOutvoted marks the members that a view has lost, if those who stay are a majority of the one before.
func (m *Memory) noteOutvoted(before, now view) {
	var total, stayed int64
	for id, weight := range before {
		total += weight
		if _, stays := now[id]; stays {
			stayed += weight
		}
	}
	if !model.KeepsQuorum(total, stayed, 0) {
		return
	}
	for id := range before {
		if _, stays := now[id]; !stays {
			m.setOutvoted(id)
		}
	}
}

func (m *Memory) setOutvoted(id string) {
	if m.outvoted == nil {
		m.outvoted = map[string]bool{}
	}
	m.outvoted[id] = true
}

func (m *Memory) noteLag(s *side, leader *node) {
	pace := 0.0
	for _, n := range s.nodes {
		pace = max(pace, n.Rates.Committed.V)
	}
	for _, n := range s.nodes {
		backlog := &m.nodes[n.ID].backlog
		if backlog.at.IsZero() {
			*backlog = m.resumedBacklog(n)
		}
		paceIsDue := backlog.at.IsZero() && leader.Rates.Interval == 0
		if model.Seqno(n.Status().LastCommitted).Known && !paceIsDue {
			n.Behind = backlog.next(n.Node, leader.Node, pace).Truncate(time.Second)
		}
	}
}

const (
	// BusyRate is the least number of write-sets a second that shows clients. A heartbeat table stays below it.
	BusyRate = 1.5
	// writesVouchFor is how long a write-set speaks for a member that does not answer.
	writesVouchFor = 10 * time.Second
)

// noteWrites finds the members that write although they do not answer: theirs are the seqnos that no other accounts for.
func (m *Memory) noteWrites(r *Ruling, s *side, leader *node) {
	rest := leader.Rates.Committed.V
	var hidden []*node
	for _, n := range r.nodes {
		if n.side == s && n.Rates.Replicated.V > 0 {
			m.nodes[n.ID].wrote = r.now
			rest -= 1.25 * n.Rates.Replicated.V // the nodes are sampled at slightly different times
		} else if !n.seen && s.lists(n) && !r.receivesSST(n) {
			hidden = append(hidden, n)
		}
	}
	for _, n := range hidden {
		past := m.nodes[n.ID]
		goesOn := rest > 0 && r.now.Sub(past.wrote) <= writesVouchFor
		if goesOn || (rest >= BusyRate && len(hidden) == 1) {
			past.wrote = r.now
		}
		n.Wrote = past.wrote
	}
}

func (r *Ruling) receivesSST(n *node) bool {
	return slices.ContainsFunc(r.snapshot.Transfers, func(t model.Transfer) bool { return t.JoinerID == n.ID && t.DonorID != "" })
}
