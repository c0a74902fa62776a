package rule

import (
	"slices"
	"time"

	"github.com/galeratop/galeratop/model"
)

// SavedGroup is what only the past tells of the members. It holds for as long as the membership has not changed unseen.
// Its JSON form is stored.
type SavedGroup struct {
	Stopped     map[string]time.Time `json:"stopped,omitempty"` // by node ID: when it took its leave
	Away        map[string]time.Time `json:"away,omitempty"`    // by node ID: since when it does not answer
	Arbitration Arbitration          `json:"arbitration,omitzero"`
}

// SavedRecent is what has happened lately, and ages out by itself. Its JSON form is stored.
type SavedRecent struct {
	Nodes    map[string]savedNode `json:"nodes,omitempty"` // by ID
	Troubles []savedTrouble       `json:"troubles,omitempty"`
}

type savedNode struct {
	Stops       []time.Time `json:"stops,omitempty"`
	Drops       []time.Time `json:"drops,omitempty"`
	ViewChanges []time.Time `json:"view_changes,omitempty"`
}

type savedTrouble struct {
	Node   string            `json:"node"`
	Kind   model.TroubleKind `json:"kind"`
	At     time.Time         `json:"time"`
	Lasted time.Duration     `json:"lasted_ns,omitempty"`
}

// SavedCurrent is what went on when it was saved, and so holds only after a short pause. Its JSON form is stored.
type SavedCurrent struct {
	Nodes map[string]savedState `json:"nodes,omitempty"` // by ID
	Shift Shift                 `json:"shift,omitzero"`
	Usual []period              `json:"usual,omitempty"`
}

// savedState lets the first sample of the next process show what has happened since the last one.
type savedState struct {
	Desynced time.Time      `json:"desynced,omitzero"`
	Away     time.Time      `json:"away,omitzero"`
	ConfID   model.Num      `json:"conf_id"`
	Inside   bool           `json:"inside"`
	Latency  *model.Latency `json:"latency,omitempty"`
	Member   *savedMember   `json:"member,omitempty"` // nil if it was none
}

type savedMember struct {
	Alive   time.Time `json:"alive"`
	Joined  bool      `json:"joined"`
	Stopped time.Time `json:"stopped,omitzero"` // before this membership
}

// Save returns what the next process cannot learn from the servers.
func (p *Past) Save() (SavedGroup, SavedRecent, SavedCurrent) {
	group := SavedGroup{Stopped: map[string]time.Time{}, Away: map[string]time.Time{}, Arbitration: p.Arbitration}
	const periodsSaved = 12 // enough to tell that a statement is new
	usual := p.Usual.periods[max(len(p.Usual.periods)-periodsSaved, 0):]
	recent := SavedRecent{Nodes: map[string]savedNode{}}
	current := SavedCurrent{Nodes: map[string]savedState{}, Shift: p.Shift, Usual: slices.Clone(usual)}
	for id, n := range p.nodes {
		putTime(group.Away, id, n.away)
		state := savedState{Desynced: n.Desynced, Away: n.away, ConfID: n.confID, Inside: n.inside}
		if n.Delivery.seen {
			state.Latency = new(n.Delivery.Last)
		}
		if l := n.leave; l.listed {
			state.Member = &savedMember{l.alive, l.joined, l.stopped}
		} else {
			putTime(group.Stopped, id, l.stopped)
		}
		current.Nodes[id] = state
		if len(n.leave.stops)+len(n.Drops)+len(n.ViewChanges) > 0 {
			recent.Nodes[id] = savedNode{slices.Clone(n.leave.stops), slices.Clone(n.Drops), slices.Clone(n.ViewChanges)}
		}
	}
	for _, t := range p.troubles {
		recent.Troubles = append(recent.Troubles, savedTrouble{t.Node, t.Kind, t.At, t.Lasted})
	}
	return group, recent, current
}

func putTime(times map[string]time.Time, id string, at time.Time) {
	if !at.IsZero() {
		times[id] = at
	}
}

// ResumeGroup takes over what an earlier process knew of the members.
func (p *Past) ResumeGroup(saved SavedGroup) {
	for id, at := range saved.Stopped {
		p.Node(id).leave.stopped = at
	}
	for id, at := range saved.Away {
		p.Node(id).away = at
	}
	if saved.Arbitration.Most >= p.Arbitration.Most {
		p.Arbitration = saved.Arbitration
	}
}

// ResumeRecent takes over what an earlier process has seen happen.
func (p *Past) ResumeRecent(saved SavedRecent) {
	for id, n := range saved.Nodes {
		own := p.Node(id)
		own.leave.stops = slices.Concat(n.Stops, own.leave.stops)
		own.Drops = slices.Concat(n.Drops, own.Drops)
		own.ViewChanges = slices.Concat(n.ViewChanges, own.ViewChanges)
	}
	for _, t := range saved.Troubles {
		p.troubles = append(p.troubles, model.Trouble{Node: t.Node, Kind: t.Kind, At: t.At, Lasted: t.Lasted})
	}
}

// ResumeCurrent takes over what went on a moment ago. The next snapshot ends what it refutes.
func (p *Past) ResumeCurrent(saved SavedCurrent) {
	for id, state := range saved.Nodes {
		n := p.Node(id)
		n.Desynced, n.away, n.confID, n.inside = state.Desynced, state.Away, state.ConfID, state.Inside
		if m := state.Member; m != nil {
			n.leave.listed, n.leave.alive, n.leave.joined, n.leave.stopped = true, m.Alive, m.Joined, m.Stopped
		}
		if state.Latency != nil {
			n.Delivery.Last, n.Delivery.seen = *state.Latency, true
		}
	}
	p.Shift, p.Usual.periods = saved.Shift, slices.Concat(saved.Usual, p.Usual.periods)
}
