package actions

import (
	"cmp"
	"context"
	"slices"
	"time"

	"github.com/galeratop/galeratop/collector/inventory"
	"github.com/galeratop/galeratop/collector/splitbrain"
	"github.com/galeratop/galeratop/model"
)

// HostOrder is a request for an operation on a node's host.
type HostOrder struct {
	ID       string // the operation, such as service.Start
	Node     string // ID
	Hosts    *inventory.Hosts
	Readings []*inventory.Reading // recent readings, including the node's own
	// Losers lists the IDs of nodes whose side this order gives up: they may be stopped, and can rejoin only by SST.
	// Earlier decisions are in the snapshot.
	Losers []string
	// Ignored lists the IDs of stopped nodes whose positions do not count when choosing the bootstrap node, because
	// their writes were given up or their data is incomplete.
	Ignored []string
	// Others holds other consoles' runs; nil if the journal was not read.
	Others *Others
	// Attempts and Logs are the runner's. They show whether a start would repeat one that failed.
	Attempts map[string]*Attempt
	Logs     map[string]*splitbrain.Log
	// Copied says that the node's data has been copied since it was last written to.
	Copied bool
	// Copy is the directory of the copy that is removed, or that is taken back and known to be whole.
	Copy string
	// Discard says that a person wants no copy before a start. The plan still asks for the words that say so.
	Discard bool
	// Contained says that the node was proven to have no write-set that the cluster lacks, before its new history.
	Contained bool
	// Hold makes a stop keep everybody else from starting the server. That of a node that is given up always does.
	Hold bool
}

// OnHost reports whether a plan runs commands on a node's host, not statements.
func (p *Plan) OnHost() bool {
	return p.Host != ""
}

// Hosts returns the runner's access to hosts.
func (r *Runner) Hosts() *inventory.Hosts { return &r.Options.Hosts }

// Order prepares a HostOrder, except for its ID, by reading the journal and the hosts of the node and its possible
// donors, or every host if all is set. It blocks until the hosts respond.
func (r *Runner) Order(ctx context.Context, node string, all bool) (HostOrder, error) {
	o := HostOrder{Node: node, Hosts: &r.Options.Hosts, Attempts: r.Attempts(), Logs: r.Logs()}
	s := r.Latest()
	if s == nil || s.Node(node) == nil {
		return o, ErrNodeGone
	}
	nodes := WithDonors(s, []*model.Node{s.Node(node)})
	if all {
		nodes = s.Nodes
	}
	ctx, cancel := context.WithTimeout(ctx, InspectTimeout)
	defer cancel()
	o.Readings = r.withRecovered(r.Options.Hosts.InspectAll(ctx, nodes, r.Options.Clock))
	if r.Options.Audit == nil {
		return o, nil
	}
	others, err := r.Options.Audit.Others(cmp.Or(r.Options.Session.Cluster, s.Cluster), r.Options.Clock())
	if err != nil {
		return o, err
	}
	o.Others = &others
	return o, nil
}

// WithDonors adds the Synced members to nodes, if one of those does not answer: whether it can come back depends on their
// hosts too.
func WithDonors(s *model.Snapshot, nodes []*model.Node) []*model.Node {
	if !slices.ContainsFunc(nodes, func(n *model.Node) bool { return !n.Up() && !n.Plain() }) {
		return nodes
	}
	donors := model.NodesWhere(s.Nodes, func(n *model.Node) bool { return n.Synced() && !slices.Contains(nodes, n) })
	return slices.Concat(nodes, donors)
}

// TrackReadings keeps an operation's readings available to later orders for the node.
func (r *Runner) TrackReadings(node string, v readingSource) {
	r.mutex.Lock()
	defer r.mutex.Unlock()
	r.lastOperation[node] = v
}

// withRecovered adds the positions that earlier operations recovered.
func (r *Runner) withRecovered(readings []*inventory.Reading) []*inventory.Reading {
	r.mutex.Lock()
	defer r.mutex.Unlock()
	for i, reading := range readings {
		if last := r.lastOperation[reading.Node]; last != nil {
			readings[i] = reading.CarryOver(last.Reading(reading.Node))
		}
	}
	return readings
}

// InspectTimeout limits the inspection of hosts before and after a command.
const InspectTimeout = time.Minute

// Readings returns the latest readings taken by a host operation.
func (r *Run) Readings() []*inventory.Reading {
	if v, ok := r.Plan.Subject.(readingSource); ok {
		return v.All()
	}
	return nil
}

// MaxReadingAge is how long a reading may be used for planning. The host is always inspected again just before a
// command.
const MaxReadingAge = 2 * time.Minute
