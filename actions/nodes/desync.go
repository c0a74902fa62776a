package nodes

import (
	"fmt"
	"time"

	"github.com/galeratop/galeratop/actions"
	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/model/galera"
	"github.com/galeratop/galeratop/model/judge/effect"
)

var wsrepDesync = setting{names: []string{"wsrep_desync"}}

// desyncRows take a node out of flow control and back.
var desyncRows = []*nodeRow{
	{
		id: "desync", name: "Desync", title: "Desync {node}: take it out of flow control",
		does:  effect.Desyncs,
		about: "lets it fall behind without flow control", level: actions.LevelNode, opposite: "resync",
		statements: []statementSpec{{setting: wsrepDesync, to: "ON"}},
		checks:     []Check{Answers, settingKnown(wsrepDesync), isSynced},
		risks: func(c *Case) []string {
			return []string{c.node.Name + " may fall behind without limit, and its readers then see stale data."}
		},
		effects: func(c *Case) []string {
			return []string{c.node.Name + " stays a member, and keeps its vote and its connections."}
		},
		unknowns: []string{"A load balancer may or may not take the node out when its wsrep_local_state becomes 2."},
		verify:   "wsrep_desync is checked until it is ON and the state is Donor/Desynced.",
		checkEffect: func(c *Case) (actions.Stage, string) {
			if s := c.node.Status(); s.State() != model.StateDonor {
				return actions.Verifying, "wsrep_desync is ON, but the state is still " + s.State().String() + "."
			}
			return actions.Done, c.node.Name + " is desynced, and no longer takes part in flow control."
		},
	},
	{
		id: "resync", name: "Resync", title: "Resync {node}: back into flow control",
		does:  effect.Opens,
		about: "ends a manual desync; the node catches up and becomes Synced", level: actions.LevelYes, opposite: "desync",
		statements: []statementSpec{{setting: wsrepDesync, to: "OFF"}},
		checks:     []Check{Answers, settingKnown(wsrepDesync), isPrimary, isDesynced},
		effects: func(c *Case) []string {
			out := []string{c.node.Name + " applies its queue, becomes Synced and takes part in flow control again."}
			if queue := c.node.Status().RecvQueue; queue.V > 0 && queueRisks(c) == nil {
				const text = "%d write-sets are queued, below the %.0f that would block the writers."
				out = append(out, fmt.Sprintf(text, queue.V, galera.QueueLimit(c.node).V))
			}
			return out
		},
		risks:  queueRisks,
		verify: "wsrep_desync is checked until it is OFF and the state is Synced, for up to 30 s.",
		checkEffect: func(c *Case) (actions.Stage, string) {
			switch s := c.node.Status(); {
			case s.State() == model.StateSynced:
				return actions.Done, c.node.Name + " is Synced again."
			case s.State() == model.StateDonor && s.DesyncCount.Or(0) > 0:
				return actions.Verifying, "wsrep_desync is OFF, but a state transfer or a backup keeps the node " +
					"desynced."
			default:
				return actions.Verifying, catchingUp(c.node)
			}
		},
		verifyTimeout: 30 * time.Second,
	},
}

// settingKnown requires that the current value has been read.
func settingKnown(l setting) Check {
	return func(c *Case) actions.Check {
		name := l.name(c.node)
		text := "the current " + name + " is known"
		value, ok := l.value(c.node)
		if !ok {
			return actions.Unproven(text, name+" of "+c.node.Name+" has not been read yet").RefusedAs("settings-unread")
		}
		return actions.Require(true, text, "it is "+value)
	}
}

func isDesynced(c *Case) actions.Check {
	value, _ := wsrepDesync.value(c.node)
	found := "wsrep_desync of " + c.node.Name + " is " + value
	return actions.Require(equal(value, "ON"), c.node.Name+" was desynced by hand", found).RefusedAs("not-desynced")
}

func catchingUp(n *model.Node) string {
	s := n.Status()
	return fmt.Sprintf("%s is %s, and has %d write-sets left to apply.", n.Name, s.State(), s.RecvQueue.Or(0))
}

// queueRisks warns that a resync can block the group: the node sends flow control while its queue is over the limit.
func queueRisks(c *Case) []string {
	queue, limit := c.node.Status().RecvQueue, galera.QueueLimit(c.node)
	switch {
	case !queue.Known:
		return []string{"The length of the queue of " + c.node.Name + " is unknown. A long one blocks all writers."}
	case queue.V == 0:
		return nil
	case !limit.Known:
		return []string{fmt.Sprintf("%d write-sets are queued, which may block all writers.", queue.V)}
	case float64(queue.V) < limit.V:
		return nil
	}
	const text = "All writers are blocked until %s has applied its queue of %d write-sets, since its limit is %.0f. " +
		"Wait until it has caught up."
	return []string{fmt.Sprintf(text, c.node.Name, queue.V, limit.V)}
}
