package nodes

import (
	"cmp"
	"context"
	"slices"
	"time"

	"github.com/galeratop/galeratop/actions"
	"github.com/galeratop/galeratop/actions/traffic"
	"github.com/galeratop/galeratop/collector/inventory"
	"github.com/galeratop/galeratop/internal/safe"
	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/model/playbook"
)

// managedTasks has the actions that a manager may refuse, with what it is asked for instead.
var managedTasks = map[string]playbook.Task{
	"stop": playbook.Hold, "reconnect": playbook.Restart, "make-primary": playbook.Force, "drain": playbook.Look, "drain-kill": playbook.Look,
}

// concerns reports whether the manager of a node has a say in an action on target. A bootstrap concerns all of them.
func (row *nodeRow) concerns(n *model.Node, target string) bool {
	task, ok := managedTasks[row.id]
	return ok && (n.ID == target || task == playbook.Force)
}

// addManager adds the precondition that no manager stands in the way, and returns how the node's own would react otherwise.
func (c *rowCase) addManager(p *actions.Plan) (risks []string) {
	reading := func(id string) *inventory.Reading {
		if i := slices.IndexFunc(c.readings, func(r *inventory.Reading) bool { return r.Node == id }); i >= 0 {
			return c.readings[i]
		}
		return nil
	}
	asked := slices.DeleteFunc(actions.WithManagers(c.Nodes, reading), func(n *model.Node) bool { return !c.row.concerns(n, c.node.ID) })
	found, ok := actions.ManagerCheck(asked, managedTasks[c.row.id], func(m *model.Manager) string {
		if r := c.reaction(m); r.Refuses {
			return r.Text
		}
		return ""
	})
	if ok {
		p.Add(found)
	}
	if r := c.reaction(c.node.Manager); r.Text != "" && !r.Refuses {
		return []string{"Under " + c.node.Manager.Kind.Name() + ", " + r.Text + "."}
	}
	return nil
}

// reaction returns what a manager makes of the action. Of a drain, it sees only what the server is told.
func (c *rowCase) reaction(m *model.Manager) (r playbook.Reaction) {
	if c.shift == nil || c.sets(rejectQueries) {
		r = playbook.React(m, c.row.id)
	}
	if c.shift != nil && c.signalsDesync() && c.row.id != traffic.Undrain && !r.Refuses {
		return cmp.Or(playbook.React(m, "desync"), r)
	}
	return r
}

// managerTimeout limits the question to hosts. One that does not answer leaves what the snapshot says.
const managerTimeout = 8 * time.Second

// readManagers asks again before a server is stopped or made Primary: a snapshot may not know yet, or be half a minute behind.
func readManagers(ctx context.Context, r *actions.Run, subject *nodeSubject) func(node string) *inventory.Reading {
	ctx, cancel := context.WithTimeout(ctx, managerTimeout)
	defer cancel()
	found := map[string]*inventory.Reading{}
	var all safe.Group
	for _, n := range r.Runner.Latest().Members().Nodes {
		if subject.row.concerns(n, subject.node) && managedTasks[subject.row.id] != playbook.Look {
			reading := &inventory.Reading{Node: n.ID}
			found[n.ID] = reading
			all.Go(func() { reading.Manager = r.Runner.Options.Hosts.ManagerOf(ctx, n) })
		}
	}
	all.Wait()
	return func(node string) *inventory.Reading { return found[node] }
}
