package actions

import (
	"cmp"
	"slices"

	"github.com/galeratop/galeratop/collector/inventory"
	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/model/playbook"
)

// CodeManaged refuses what only the manager of a server may do. No phrase overrides it.
const CodeManaged = "managed"

// WithManagers returns copies of the nodes, each with the manager to go by. Of the snapshot's and the reading's, one that is
// in charge wins, since either may be the newer. Names that a host did not tell are taken from another with that manager.
// reading may return nil.
func WithManagers(nodes []*model.Node, reading func(node string) *inventory.Reading) []*model.Node {
	out := make([]*model.Node, len(nodes))
	for i, n := range nodes {
		with := *n
		if r := reading(n.ID); r != nil {
			with.Manager = stricter(r.Manager, n.Manager)
		}
		out[i] = &with
	}
	for _, n := range out {
		if !playbook.Applies(n.Manager) || n.Manager.Resource != "" {
			continue
		}
		knows := func(o *model.Node) bool {
			return o.Manager != nil && o.Manager.Kind == n.Manager.Kind && o.Manager.Resource != ""
		}
		if i := slices.IndexFunc(out, knows); i >= 0 {
			m, other := *n.Manager, out[i].Manager
			m.Resource, m.Primitive, m.Namespace, m.Context = other.Resource, other.Primitive, other.Namespace, other.Context
			n.Manager = &m
		}
	}
	return out
}

func stricter(read, seen *model.Manager) *model.Manager {
	switch {
	case !playbook.Applies(seen):
		return cmp.Or(read, seen)
	case !playbook.Applies(read):
		return seen
	}
	both := *read
	both.Suspended = read.Suspended && seen.Suspended
	return &both
}

// ManagerCheck is the precondition that no manager stands in the way. objects says why one does, or returns "". task is how
// the manager is asked instead. ok is false if none of the nodes has a manager that could object.
func ManagerCheck(nodes []*model.Node, task playbook.Task, objects func(*model.Manager) string) (c Check, ok bool) {
	const text = "this does not work against a manager"
	for _, n := range nodes {
		if !playbook.Applies(n.Manager) {
			continue
		}
		who := n.Manager.Kind.Name()
		if why := objects(n.Manager); why != "" {
			c = Require(false, text, who+" manages "+n.Name+": "+why+"; "+instead(task, n)).RefusedAs(CodeManaged)
			c.ID.Name = CodeManaged
			return c, true
		}
		if n.Manager.Suspended && !ok {
			c, ok = Require(true, text, who+" is suspended; afterwards, give control back: "+playbook.Line(playbook.Resume, n)), true
			c.ID.Name = CodeManaged
		}
	}
	return c, ok
}

// instead says how the manager is asked for a task.
func instead(task playbook.Task, n *model.Node) string {
	line := playbook.Line(task, n)
	if line == "" || task == playbook.Force || task == playbook.Rebuild { // these lose data unless the nodes were compared
		return "galeratop recover (R) gives its own commands"
	}
	if task == playbook.Look {
		return "see what it is doing: " + line
	}
	return "its own way: " + line
}
