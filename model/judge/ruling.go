package judge

import (
	"cmp"
	"slices"
	"time"

	"github.com/galeratop/galeratop/model"
)

const (
	// freshFor is the age up to which a sample is current, whatever a stalled collector says of it.
	freshFor = 3 * time.Second
	// graceFor is how long the last sample speaks for a node that is still a member: one slow poll must not cut its clients.
	graceFor = 6 * time.Second
)

// DisableFile is where serve looks by default for a person's word that a node is out, with "." and its name appended.
const DisableFile = "/var/tmp/clustercheck.disabled"

// Policy is what the asker knows or wants beyond the snapshot. Nodes are given by their IDs.
type Policy struct {
	Donors bool // donors and desynced nodes are as good as others
	// RequireMajority counts each member that does not answer towards the majority, even one that was seen to leave.
	RequireMajority bool
	// OnlyKeptData bars a side that has lost a split brain even if no other runs, since a recovery would discard
	// its writes. It also bars one that is outweighed by members that may be running unseen. It is for an asker that
	// sends clients there without a person's word.
	OnlyKeptData bool
	// Stale replaces the level FarBehind.
	Stale func(*model.Node) bool
	// Now is set by an asker whose snapshot may be old.
	Now      time.Time
	Disabled []string // by a person, outside the servers
	Opened   string   // is judged as it will be once its settings let clients in
	// Own is on the asker's host, so its closed port is no fault of the network.
	// WasDown were confirmed down before.
	Own     string
	WasDown []string
}

// Ruling is what may be done with the nodes of one snapshot.
type Ruling struct {
	policy   Policy
	snapshot *model.Snapshot
	now      time.Time
	nodes    []*node
	sides    []*side
	kept     *side        // the side that may have clients; nil if none is in sight
	keptBy   model.KeptBy // if there are several
	lost     Reason       // of the nodes on other sides
}

type node struct {
	*model.Node
	seen     bool // its sample is current
	foreign  bool // a replica, a source, or a node of a linked cluster
	disabled bool
	shut     bool  // by a person's will: a setting, a file or a recovery
	side     *side // nil outside a Primary Component
	reads    Reason
}

// Of judges a snapshot.
func Of(s *model.Snapshot) *Ruling { return Policy{}.Of(s) }

// Of judges a snapshot under the policy.
func (p Policy) Of(s *model.Snapshot) *Ruling {
	r := p.sidesOf(s, nil)
	for _, n := range r.nodes {
		n.reads = r.reasonOf(n)
	}
	return r
}

// Reason returns how fit a node is for the clients of a role.
func (r *Ruling) Reason(id string, role model.PoolRole) Reason {
	if n := r.node(id); n != nil {
		return n.reason(role)
	}
	return Foreign
}

func (n *node) reason(role model.PoolRole) Reason {
	if role == model.PoolWrites && n.reads.Rank < Barred && ReadOnly(n.Node) == model.On {
		return ReadsOnly
	}
	return n.reads
}

// Passes reports whether a node should have the clients of a role: it is fit, or no other is better.
func (r *Ruling) Passes(id string, role model.PoolRole) bool {
	own := r.Reason(id, role).Rank
	return own < Barred && !slices.ContainsFunc(r.nodes, func(n *node) bool { return n.reason(role).Rank < own })
}

// StillCommits reports whether the group receives new writes of a node that does not answer. What it wrote just before
// it fell silent does not count.
func (r *Ruling) StillCommits(id string) bool {
	const inFlight = 3 * time.Second
	if r.Reason(id, model.PoolReads) != Writing {
		return false
	}
	n := r.node(id)
	return n.Sample == nil || n.Wrote.Sub(n.Sample.At) > inFlight
}

// Sees reports whether the node's sample is current.
func (r *Ruling) Sees(id string) bool {
	n := r.node(id)
	return n != nil && n.seen
}

// SeesPrimary reports whether a Primary Component is in sight, kept or not.
func (r *Ruling) SeesPrimary() bool { return len(r.sides) > 0 }

func (r *Ruling) node(id string) *node {
	if i := slices.IndexFunc(r.nodes, func(n *node) bool { return n.ID == id }); i >= 0 {
		return r.nodes[i]
	}
	return nil
}

// sidesOf is a ruling on the sides only.
func (p Policy) sidesOf(s *model.Snapshot, views []view) *Ruling {
	r := &Ruling{policy: p, snapshot: s, now: cmp.Or(p.Now, s.At)}
	linked, abroad := s.LinkedClusters(), historiesAbroad(s)
	for _, server := range s.Nodes {
		n := &node{Node: server, disabled: slices.Contains(p.Disabled, server.ID)}
		onlyLinked := n.Sample == nil && n.Member.IsZero() && (n.Origin || n.FedBy != "")
		n.foreign = onlyLinked || n.Plain() || linked[n.ID] != "" || slices.Contains(abroad, n.Status().ClusterStateUUID)
		n.seen = n.Up() && (p.Now.IsZero() || p.Now.Sub(n.Sample.At) <= freshFor)
		n.shut = n.disabled || s.GivenUp(n.ID) || (n.ID != p.Opened && closedByHand(server))
		r.nodes = append(r.nodes, n)
	}
	r.findSides()
	r.chooseSide(views)
	return r
}

// historiesAbroad returns the state UUIDs of clusters that were found through replication. Such a cluster may have the same
// name as this one, and more nodes: it must not be taken for the majority.
func historiesAbroad(s *model.Snapshot) []string {
	var home, linked []string
	for _, n := range s.Nodes {
		switch history := n.Status().ClusterStateUUID; {
		case history == "":
		case n.Seed || n.Expected:
			home = append(home, history)
		case n.Origin || n.FedBy != "":
			linked = append(linked, history)
		}
	}
	return slices.DeleteFunc(linked, func(history string) bool { return home == nil || slices.Contains(home, history) })
}

func (r *Ruling) reasonOf(n *node) Reason {
	switch {
	case n.foreign:
		return Foreign
	case n.disabled:
		return Disabled
	case n.side != nil && n.side != r.kept:
		return r.lost
	}
	if by, lost := r.lostForGood(n.side); lost {
		return lostTo[by]
	}
	if n.seen {
		return r.sampledReason(n)
	}
	return r.unseenReason(n)
}

// sampledReason goes by the node's last sample.
func (r *Ruling) sampledReason(n *node) Reason {
	state, opened := n.Status().State(), n.ID == r.policy.Opened
	switch why, refuses := stateRefusal(n.Node); {
	case !opened && Rejects(n.Node):
		return Rejecting
	case !opened && InMaintenance(n.Node):
		return Maintenance
	case refuses:
		return why
	case state < model.StateDonor, state > model.StateSynced, n.WithoutGalera():
		return NotReady
	case r.HasDiverged(n.ID):
		return Diverged
	case r.isStale(n):
		return Stale
	case state == model.StateSynced:
		return Synced
	case state == model.StateJoined:
		return CatchingUp
	case r.policy.Donors:
		return AllowedDonor
	}
	return Donor
}

func (r *Ruling) isStale(n *node) bool {
	if r.policy.Stale != nil {
		return r.policy.Stale(n.Node)
	}
	return LagOf(n.Node) == FarBehind
}

// unseenReason ranks a node that does not answer. A balancer may well reach it, so it is barred only on others' word.
func (r *Ruling) unseenReason(n *node) Reason {
	last := Silent
	if n.Sample != nil {
		last = r.sampledReason(n)
	}
	switch {
	case n.refuses() && n.ID == r.policy.Own:
		return Down
	case r.kept.lists(n):
		return r.unseenMemberReason(n, last)
	case n.refuses() && r.isMissed(n):
		return Down
	case r.lostOngoingSplit(n):
		return NotKept
	case r.snapshot.GivenUp(n.ID):
		return NotChosen // once it is started, it would get clients whose writes are lost
	case r.HasDiverged(n.ID), last.Rank == Barred:
		return LastUnfit
	}
	return r.silence(n)
}

// unseenMemberReason is for a node that the side that is kept still lists. last is what its last sample says.
func (r *Ruling) unseenMemberReason(n *node, last Reason) Reason {
	switch diverged := r.HasDiverged(n.ID); {
	case !n.refuses() && last.Rank == Good && r.now.Sub(n.Sample.At) <= graceFor:
		return last
	case !diverged && r.now.Sub(n.Wrote) <= writesVouchFor:
		return Writing
	case diverged, last.Rank == Barred:
		return LastUnfit
	case !n.refuses():
		return VouchedFor
	}
	return r.silence(n)
}

func (r *Ruling) silence(n *node) Reason {
	if n.NamedOnly() && !r.policy.RequireMajority {
		return NeverKnown
	}
	return Silent
}

// isMissed reports whether a node that is no member has been confirmed gone. A firewall or a broken tunnel refuses
// connections too, and a non-Primary node knows nothing of those that had left it before.
func (r *Ruling) isMissed(n *node) bool {
	witness := func(o *node) bool { return o.seen && !o.foreign && o.InGroup() && (n.Sample == nil || inView(n, o)) }
	return r.kept != nil || slices.Contains(r.policy.WasDown, n.ID) || slices.ContainsFunc(r.nodes, witness)
}

func (n *node) refuses() bool {
	return !n.seen && n.Failure != nil && n.Failure.Kind == model.FailRefused
}

// mayRunUnseen reports whether a node that does not answer may be Primary all the same.
func (n *node) mayRunUnseen() bool { return !n.seen && !n.foreign && !n.refuses() }
