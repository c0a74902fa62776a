package serve

import (
	"slices"
	"time"

	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/model/judge"
	"github.com/galeratop/galeratop/ui/pager"
)

// Policy says which nodes are fit for clients.
type Policy struct {
	Donors   bool          // donors and desynced nodes pass
	ReadOnly bool          // read-only nodes pass
	MaxLag   time.Duration // 0: no limit
	// RequireMajority counts each member that does not answer towards the majority, even one that was seen to leave.
	RequireMajority bool
}

// node is a server, and the answer for it in one round.
type node struct {
	*model.Node
	past   *past
	seen   bool // its sample is current
	state  judge.Reason
	passes bool
}

// past is what steadies the answers for a node from one round to the next.
type past struct {
	down      bool
	lag       judge.Gate
	busySince time.Time // clients have written there in every sample; zero if they do not
}

// checker asks the judge about each snapshot, and picks a writer. It is not safe for concurrent use.
type checker struct {
	Policy
	pasts   map[string]*past // by node ID
	writer  Election
	elected bool // the writer was chosen by this process, not read from its file
	current bool // that file was written a moment ago, so that no other instance has moved on since
}

// round is the work on one snapshot.
type round struct {
	*checker
	now    time.Time
	ruling *judge.Ruling
	nodes  []*node
	chosen *node // the writer; nil only if no node passes

	firing []pager.Problem
}

// host is what is known here rather than on the servers, as node IDs.
type host struct {
	disabled []string // by files
	own      string   // the node that this process stands beside, if any
}

// decide judges a snapshot, which may be old.
func (c *checker) decide(s *model.Snapshot, h host, now time.Time) *round {
	r := &round{checker: c, now: now}
	policy := judge.Policy{
		Donors: c.Donors, RequireMajority: c.RequireMajority, Now: now, Disabled: h.disabled, Own: h.own,
		OnlyKeptData: true,
	}
	pasts, stale := make(map[string]*past, len(s.Nodes)), map[string]bool{}
	for _, n := range s.Nodes {
		p := c.pasts[n.ID]
		if p == nil {
			p = new(past)
		}
		if p.down {
			policy.WasDown = append(policy.WasDown, n.ID)
		}
		stale[n.ID] = c.MaxLag > 0 && p.lag.Shut(n, c.MaxLag)
		pasts[n.ID] = p
	}
	policy.Stale = func(n *model.Node) bool { return stale[n.ID] }
	c.pasts, r.ruling = pasts, policy.Of(s)

	role := model.PoolWrites
	if c.ReadOnly {
		role = model.PoolReads
	}
	for _, server := range s.Nodes {
		id := server.ID
		n := &node{server, pasts[id], r.ruling.Sees(id), r.ruling.Reason(id, role), r.ruling.Passes(id, role)}
		n.past.down = n.state == judge.Down
		r.nodes = append(r.nodes, n)
	}
	r.chosen = r.elect()
	return r
}

func (r *round) node(id string) *node {
	if i := slices.IndexFunc(r.nodes, func(n *node) bool { return n.ID == id }); i >= 0 {
		return r.nodes[i]
	}
	return nil
}
