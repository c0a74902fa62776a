package service

import (
	"slices"

	"github.com/galeratop/galeratop/actions"
	"github.com/galeratop/galeratop/collector/host/operations"
	"github.com/galeratop/galeratop/collector/inventory"
	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/model/playbook"
)

// managedWay is how an operation relates to a manager.
type managedWay struct {
	task    playbook.Task        // what the manager is asked for instead
	command operations.Operation // the command of the service that it runs, if any
}

// managedWays lacks the operations that only touch files.
var managedWays = map[string]managedWay{
	Start: {playbook.Start, operations.Start}, Stop: {playbook.Hold, operations.Stop}, Kill: {playbook.Restart, operations.Kill},
	Restart: {playbook.Restart, operations.Restart}, Upgrade: {task: playbook.Hold}, Hold: {task: playbook.Hold},
	LiftHold: {task: playbook.Hold},
	ForceSST: {playbook.Rebuild, operations.Start}, ForceSSTWithCopy: {playbook.Rebuild, operations.Start}, ForceSSTAnew: {playbook.Rebuild, operations.Start},
	Bootstrap: {playbook.Force, operations.Bootstrap}, MarkAndBootstrap: {playbook.Force, operations.Bootstrap}, MarkSafe: {task: playbook.Force},
	TakeBack:       {task: playbook.Rebuild},
	ClearLeftovers: {task: playbook.Rebuild}, bootstrapAnew: {playbook.Force, operations.Bootstrap},
}

// TaskOf returns what a manager is asked for in place of an operation.
func TaskOf(id string) playbook.Task { return managedWays[id].task }

// ManagerCheck returns whether the managers let an operation run; ok is false if there is none that could object. nodes
// are from actions.WithManagers. Whatever leads to a bootstrap concerns the managers of all nodes.
func ManagerCheck(id, node string, nodes []*model.Node, hosts *inventory.Hosts) (c actions.Check, ok bool) {
	way := managedWays[id]
	if way.task != playbook.Force {
		nodes = slices.DeleteFunc(slices.Clone(nodes), func(n *model.Node) bool { return n.ID != node })
	}
	return actions.ManagerCheck(nodes, way.task, func(m *model.Manager) string {
		switch {
		case m.InCharge():
			return "it may start, stop or bootstrap the server at any moment"
		case playbook.OwnsFiles(m):
			return "it is suspended, but Kubernetes still restarts the server"
		case way.command != "" && !configured(hosts, way.command):
			return "it is suspended, but does not run the server as a service, and no " + string(way.command) + " command is configured"
		}
		return ""
	})
}

func configured(hosts *inventory.Hosts, op operations.Operation) bool {
	if op == operations.Restart && configured(hosts, operations.Stop) && configured(hosts, operations.Start) {
		return true
	}
	return hosts != nil && len(hosts.Custom[op]) > 0
}

// addManager adds that precondition, and reports whether the others are worth checking.
func (c *hostCase) addManager(p *actions.Plan) bool {
	found, ok := ManagerCheck(c.subject.row.id, c.node.ID, actions.WithManagers(c.Nodes, c.subject.Reading), c.hosts)
	if ok {
		p.Add(found)
	}
	return !ok || found.Verdict == actions.Met
}
