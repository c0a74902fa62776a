package serve

import (
	"slices"
	"strings"
	"time"

	"github.com/galeratop/galeratop/model"
)

const (
	// freshFor is the age up to which a sample is current, whatever a stalled collector says of it.
	freshFor = 3 * time.Second
	// graceFor is how long the last sample speaks for a node that is still a member: one slow poll must not cut its clients.
	graceFor = 6 * time.Second
)

// Policy says which nodes are fit for clients.
type Policy struct {
	Donors   bool          // donors and desynced nodes pass
	ReadOnly bool          // read-only nodes pass
	MaxLag   time.Duration // 0: no limit
	// RequireMajority counts the members that do not answer as one side of a split brain.
	RequireMajority bool
}

// node is a server, and what the judge makes of it in one round.
type node struct {
	*model.Node
	past     *past
	seen     bool  // its sample is current
	foreign  bool  // a replica, a source, or a node of a linked cluster
	disabled bool  // by a file
	givenUp  bool  // in a recovery
	side     *side // nil outside a Primary Component
	state    state
	passes   bool
}

// past is what the judge remembers of a node.
type past struct {
	state  state     // in the last round
	seen   time.Time // when it last answered
	unfit  bool      // at that time
	lostTo []string  // IDs of the nodes whose side was kept when its own was not
	lag    lag
	writes writes
}

// judge decides which nodes pass. It is not safe for concurrent use.
type judge struct {
	Policy
	pasts   map[string]*past // by node ID
	views   []view           // the last Primary views, oldest first
	served  []string         // IDs of the side that was kept last
	writer  Election
	elected bool // the writer was chosen by this process, not read from its file
}

// round is the judge's work on one snapshot.
type round struct {
	*judge
	snapshot *model.Snapshot
	host     host
	now      time.Time
	nodes    []*node
	kept     *side // the side that may have clients; nil if none is in sight
	lost     state // of the nodes on other sides
}

// host is what is known here rather than on the servers, as node IDs.
type host struct {
	disabled []string // by files
	own      string   // the node that this process stands beside, if any: a closed port there is no fault of the network
}

// decide judges a snapshot, which may be old.
func (j *judge) decide(s *model.Snapshot, h host, now time.Time) (nodes []*node, writer *node) {
	r := &round{judge: j, snapshot: s, host: h, now: now}
	r.gather()
	r.chooseSide()
	r.measureLag()
	best := doubtful
	for _, n := range r.nodes {
		n.state = r.stateOf(n)
		best = min(best, n.state.rank)
	}
	for _, n := range r.nodes {
		n.passes = n.state.rank == best
		n.past.state = n.state
		if n.seen {
			n.past.seen, n.past.unfit = n.Sample.At, n.state.rank > slow
		}
	}
	return r.nodes, r.elect()
}

func (r *round) gather() {
	linked, pasts := r.snapshot.LinkedClusters(), make(map[string]*past, len(r.snapshot.Nodes))
	abroad := historiesAbroad(r.snapshot)
	for _, server := range r.snapshot.Nodes {
		n := &node{Node: server, past: r.pasts[server.ID], disabled: slices.Contains(r.host.disabled, server.ID)}
		if n.past == nil {
			n.past = new(past)
		}
		onlyLinked := n.Sample == nil && n.Member.IsZero() && (n.Origin || n.FedBy != "")
		n.foreign = onlyLinked || n.Plain() || linked[n.ID] != "" || slices.Contains(abroad, n.Status().ClusterStateUUID)
		n.seen = n.Up() && r.now.Sub(n.Sample.At) <= freshFor
		n.givenUp = r.snapshot.GivenUp(n.ID)
		pasts[n.ID], r.nodes = n.past, append(r.nodes, n)
	}
	r.pasts = pasts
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

func (r *round) node(id string) *node {
	if i := slices.IndexFunc(r.nodes, func(n *node) bool { return n.ID == id }); i >= 0 {
		return r.nodes[i]
	}
	return nil
}

func (r *round) stateOf(n *node) state {
	switch {
	case n.foreign:
		return foreign
	case n.disabled:
		return disabled
	case n.side != nil && n.side != r.kept:
		return r.lost
	case n.seen:
		return r.sampledState(n)
	case r.kept.lists(n) && !n.refuses() && n.past.state.rank == good && r.now.Sub(n.past.seen) <= graceFor:
		return n.past.state
	}
	return r.unseenState(n)
}

func (r *round) sampledState(n *node) state {
	status := n.Status()
	switch closed, is := n.closedState(); {
	case is:
		return closed
	case !status.InPrimary() && !n.AwaitsState():
		return nonPrimary
	case status.Ready == model.Off, status.State() < model.StateDonor, status.State() > model.StateSynced, n.WithoutGalera():
		return notReady
	case n.readOnly() && !r.ReadOnly:
		return readOnly
	case r.hasDiverged(n):
		return diverged
	case n.past.lag.behind:
		return behind
	}
	return r.memberState(status.State())
}

func (r *round) memberState(s model.State) state {
	switch {
	case s == model.StateSynced:
		return synced
	case s == model.StateJoined:
		return catchingUp
	case r.Donors:
		return allowedDonor
	}
	return donor
}

// unseenState ranks a node that does not answer. The balancer may well reach it, so it is barred only on others' word.
func (r *round) unseenState(n *node) state {
	member := r.kept.lists(n)
	switch {
	case n.refuses() && (n.ID == r.host.own || (!member && r.isMissed(n))):
		return down
	case n.past.lostTo != nil && !member:
		return notKept
	case n.past.unfit, n.givenUp:
		return lastUnfit
	case member && !n.refuses():
		return vouchedFor
	case n.NamedOnly() && !r.RequireMajority:
		return neverKnown
	}
	return silent
}

// isMissed reports whether a node that is no member has been confirmed gone. A firewall or a broken tunnel refuses
// connections too, and a non-Primary node knows nothing of those that had left it before.
func (r *round) isMissed(n *node) bool {
	return n.past.state == down || r.kept != nil || slices.ContainsFunc(r.nodes, func(o *node) bool {
		return o.seen && !o.foreign && o.InGroup() && (n.Sample == nil || inView(n, o))
	})
}

// hasDiverged reports whether a person gave the node's rows up, or more nodes of its component have other rows.
func (r *round) hasDiverged(n *node) bool {
	return n.givenUp || slices.ContainsFunc(r.snapshot.Partings, func(p model.Parting) bool {
		own, present := p.Side(n.ID), make([]int, len(p.Sides))
		for _, o := range r.nodes {
			if i := p.Side(o.ID); i >= 0 && r.kept.lists(o) && !o.givenUp {
				present[i]++
			}
		}
		return own >= 0 && present[own] < slices.Max(present)
	})
}

// closedState returns how a person has closed the server to clients, as of its last sample.
func (n *node) closedState() (s state, closed bool) {
	differs := func(name, open string) bool {
		return n.Setting(name) != "" && !strings.EqualFold(n.Setting(name), open)
	}
	switch {
	case differs("wsrep_reject_queries", "NONE"):
		return rejecting, true
	case differs("pxc_maint_mode", "DISABLED"):
		return maintenance, true
	}
	return state{}, false
}

// closed reports whether a person keeps clients away from the node.
func (n *node) closed() bool {
	_, closed := n.closedState()
	return closed || n.disabled || n.givenUp
}

func (n *node) readOnly() bool { return model.ParseFlag(n.Setting("read_only")) == model.On }

func (n *node) refuses() bool {
	return !n.seen && n.Failure != nil && n.Failure.Kind == model.FailRefused
}

// uptime is in whole seconds, so that all who ask at one time get the same order; 0 if the node never answered.
func (n *node) uptime() int64 {
	return n.Status().Uptime.Or(0) + int64(n.Age.Round(time.Second).Seconds())
}
