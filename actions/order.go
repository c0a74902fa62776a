package actions

import (
	"cmp"
	"context"
	"time"

	"github.com/galeratop/galeratop/model"
)

// HostOrder is an operation on a node's host that someone wants.
type HostOrder struct {
	ID       string // of the operation: Start and the others
	Node     string // ID
	Hosts    *Hosts
	Readings []*Reading // what hosts told lately, the node's own at least
	// Losers are the IDs of nodes whose side is given up by this very order: they may be
	// stopped, and come back by SST only. What was given up before is in the snapshot.
	Losers []string
	// Left are the IDs of stopped nodes whose positions are not compared when a first
	// node is chosen: a person has given their writes up, or their data is not whole.
	Left []string
	// Others is what the audit log tells of other consoles; nil: it was not read.
	Others *Others
}

// OnHost reports whether a plan runs commands on a node's host, not statements.
func (p *Plan) OnHost() bool {
	return p.Host != ""
}

// Hosts is how commands get to hosts.
func (r *Runner) Hosts() *Hosts { return &r.Options.Hosts }

// Order reads what operations on a node's host are planned with, but for the ID of
// the operation: the host, or with all the hosts of all nodes, and the audit log. It
// takes as long as hosts need to answer.
func (r *Runner) Order(ctx context.Context, node string, all bool) (HostOrder, error) {
	o := HostOrder{Node: node, Hosts: &r.Options.Hosts}
	s := r.Latest()
	if s == nil || s.Node(node) == nil {
		return o, ErrNodeGone
	}
	nodes := []*model.Node{s.Node(node)}
	if all {
		nodes = s.Nodes
	}
	ctx, cancel := context.WithTimeout(ctx, LookLimit)
	defer cancel()
	o.Readings = r.recovered(r.Options.Hosts.LookAll(ctx, nodes, r.Options.Clock))
	if r.Options.Audit == nil {
		return o, nil
	}
	if err := r.logged(&o, s); err != nil {
		return o, err
	}
	return o, nil
}

// logged adds what the audit log knows: who else is at work.
func (r *Runner) logged(o *HostOrder, s *model.Snapshot) error {
	cluster := cmp.Or(r.Options.Session.Cluster, s.Cluster)
	others, err := r.Options.Audit.Others(cluster, r.Options.Clock())
	if err != nil {
		return err
	}
	o.Others = &others
	return nil
}

// Remember keeps an operation on a node's host for what it reads there.
func (r *Runner) Remember(node string, v visit) {
	r.mutex.Lock()
	defer r.mutex.Unlock()
	r.visited[node] = v
}

// recovered adds positions that an earlier operation has recovered.
func (r *Runner) recovered(readings []*Reading) []*Reading {
	r.mutex.Lock()
	defer r.mutex.Unlock()
	for i, reading := range readings {
		if last := r.visited[reading.Node]; last != nil {
			readings[i] = reading.Following(last.Reading(reading.Node))
		}
	}
	return readings
}

// LookLimit bounds the reading of hosts before and after a command.
const LookLimit = time.Minute

// Readings are what hosts told last, during a run of an operation on a host.
func (r *Run) Readings() []*Reading {
	if v, ok := r.Plan.Subject.(visit); ok {
		return v.All()
	}
	return nil
}

// ReadingLife is how long what a host told may be relied on to choose something.
// Just before each command it is read again.
const ReadingLife = 2 * time.Minute
