package console

import (
	"time"

	tea "charm.land/bubbletea/v2"

	"github.com/galeratop/galeratop/actions"
	"github.com/galeratop/galeratop/actions/service"
	"github.com/galeratop/galeratop/model"
)

// HostReadings caches, by node, the host and audit log readings that host operations are planned from.
type HostReadings struct {
	byNode  map[string]*HostReading
	pending map[string]bool
	now     time.Time // the console's clock at the last read
}

// HostReading is what was read for operations on one node's host.
type HostReading struct {
	Order actions.HostOrder
	Err   error
	all   bool // includes the hosts of all nodes
	at    time.Time
	state nodeState
}

// nodeState invalidates a host reading when it changes.
type nodeState struct {
	link   model.Link
	state  model.State
	status string
}

func stateOf(n *model.Node) nodeState {
	if n == nil {
		return nodeState{}
	}
	return nodeState{n.Link, n.Status().State(), n.Status().ClusterStatus}
}

type hostMsg struct {
	node string
	HostReading
}

// Of returns the cached reading for a node, or nil. If all is set, the reading must cover every host.
func (d *HostReadings) Of(node string, all bool) *HostReading {
	if n := d.byNode[node]; n != nil && (n.all || !all) {
		return n
	}
	return nil
}

// Fresh reports whether a reading is younger than oldest and the node is still in the
// same state.
func (d *HostReadings) Fresh(n *HostReading, node *model.Node, oldest time.Duration) bool {
	return d.now.Sub(n.at) < oldest && n.state == stateOf(node)
}

// Read reads a node's host if the last reading is older than the given age and none
// is in progress.
func (d *HostReadings) Read(s *Console, node string, all bool, oldest time.Duration) tea.Cmd {
	d.now = s.Now()
	known := d.Of(node, all)
	now := s.Present().Node(node)
	if s.Runner == nil || !s.Runner.Hosts().Known() || d.pending[node] || known != nil && d.Fresh(known, now, oldest) {
		return nil
	}
	if d.pending == nil {
		d.byNode, d.pending = map[string]*HostReading{}, map[string]bool{}
	}
	d.pending[node] = true
	all = all || d.byNode[node] != nil && d.byNode[node].all
	r, ctx, at := s.Runner, s.Ctx, stateOf(now)
	return func() tea.Msg {
		order, err := r.Order(ctx, node, all)
		return hostMsg{node, HostReading{Order: order, Err: err, all: all, state: at}}
	}
}

// Apply caches the reading.
func (msg hostMsg) Apply(s *Console) bool {
	s.HostCache.now = s.Now()
	news := msg.HostReading
	news.at = s.HostCache.now
	s.HostCache.byNode[msg.node] = &news
	delete(s.HostCache.pending, msg.node)
	if m, ok := s.Mode.(SnapshotListener); ok {
		m.OnSnapshot(s)
	}
	return true
}

// Forget invalidates a node's reading, after a command has changed its host.
func (d *HostReadings) Forget(node string) { delete(d.byNode, node) }

// HostChoices returns the operations on a node's host, based on the cached reading.
func (s *Console) HostChoices(node string) []actions.NodeChoice {
	if s.Runner == nil {
		return nil
	}
	news := s.HostCache.Of(node, false)
	order := actions.HostOrder{Node: node, Hosts: s.Runner.Hosts()}
	if news != nil {
		order = news.Order
	}
	all := service.Choices(s.Present(), s.Session(), order)
	for i := range all {
		switch c := &all[i]; {
		case !s.Runner.Hosts().Known() || s.Opt.ReadOnly:
		case news == nil:
			c.Refused = s.HostCache.Reading(s.Present(), node, false)
		case news.Err != nil:
			c.Refused = news.Err.Error()
		case c.AllHosts && !news.all:
			c.Refused = c.CertainRefusal // the rest depends on the other hosts; the plan reads them
		}
	}
	return all
}

// Reading returns the text to show while a read is in progress.
func (*HostReadings) Reading(now *model.Snapshot, node string, all bool) string {
	name := now.NameOf(node)
	if all {
		return "reading the hosts of all nodes, " + name + " first"
	}
	return "reading the host of " + name
}
