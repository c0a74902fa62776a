package rolling

import (
	"slices"

	"github.com/galeratop/galeratop/actions"
	"github.com/galeratop/galeratop/actions/service"
	"github.com/galeratop/galeratop/actions/steps"
	"github.com/galeratop/galeratop/collector/inventory"
	"github.com/galeratop/galeratop/internal/humanize"
	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/model/playbook"
)

// managed returns the members, with their managers as of the latest readings.
func (v *View) managed(s *model.Snapshot) *model.Snapshot {
	with := *s.Members()
	with.Nodes = actions.WithManagers(with.Nodes, func(id string) *inventory.Reading {
		if i := slices.IndexFunc(v.Readings, func(r *inventory.Reading) bool { return r.Node == id }); i >= 0 {
			return v.Readings[i]
		}
		return nil
	})
	return &with
}

// besideManager refuses before any node is drained if a manager would keep one of them from being stopped or started.
func (t *progress) besideManager() (m Move, refused bool) {
	all := t.managed(t.Snapshot).Nodes
	var managed []string
	var manager string
	for _, n := range all {
		objects := func(id string) bool {
			c, ok := service.ManagerCheck(id, n.ID, all, t.Hosts)
			return ok && c.Verdict != actions.Met
		}
		if objects(service.Stop) || objects(service.Start) {
			managed, manager = append(managed, n.Name), n.Manager.Kind.Name()
		}
	}
	why := manager + " manages " + humanize.And(managed) + ": restart the servers through it"
	return Move{Kind: Refused, Code: actions.CodeManaged, Why: why}, len(managed) > 0
}

// guide adds the manager's own commands for restarting the nodes in turn.
func (a *Assistant) guide(m *steps.Move, s *model.Snapshot, o *Order) {
	m.Means = "A manager would treat a stopped server as a failure, and start it in its own way."
	if i := slices.IndexFunc(s.Members().Nodes, func(n *model.Node) bool { return !n.Synced() }); i >= 0 {
		m.Will = []string{
			"Restart nothing now. " + s.Members().Nodes[i].Name + " is not Synced, and the same cause may keep the " +
				"others out too.",
			"galeratop recover says what to do. Once all nodes are Synced, the commands are shown here.",
		}
		return
	}
	m.Will = []string{"Before each node, wait until the console shows all nodes as Synced."}
	if o.Upgrade {
		m.Will = append(m.Will,
			"To upgrade, replace the packages while a server is stopped. In Kubernetes, change the image instead.")
	}
	s = a.view.managed(s)
	for _, member := range o.Nodes {
		n := member.in(s)
		if n == nil || !playbook.Applies(n.Manager) {
			continue
		}
		if len(m.ByHand) == 0 && n.Manager.Suspended && !playbook.OwnsFiles(n.Manager) {
			m.Means = "The manager is suspended, but only it can start the servers, since they are not run as services."
			m.Tell(playbook.Resume, n)
		}
		if len(m.ByHand) == 0 && n.Manager.Kind == model.ManagerBitnami {
			m.Tell(playbook.Look, n) // a forced bootstrap that was left set makes a restart a split brain
		}
		m.Tell(playbook.Restart, n)
	}
}
