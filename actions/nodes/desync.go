package nodes

import (
	"fmt"
	"time"

	"github.com/galeratop/galeratop/actions"
	"github.com/galeratop/galeratop/galera"
	"github.com/galeratop/galeratop/model"
)

var desyncing = lever{names: []string{"wsrep_desync"}}

// desyncRows take a node out of flow control and back.
var desyncRows = []*nodeRow{
	{
		id: "desync", name: "Desync", title: "Desync {node}: take it out of flow control",
		about: "lets it fall behind without blocking the group's writers", level: actions.LevelNode, opposite: "resync",
		turns:  []turn{{lever: desyncing, to: "ON"}},
		checks: []Check{Answers, settingKnown(desyncing), isSynced, ServesNobody, anotherSynced},
		effects: func(c *Case) []string {
			return []string{
				c.node.Name + " leaves flow control: it may fall behind without limit, and its readers see stale data",
				"it stays a member, keeps its vote and its connections",
			}
		},
		unknowns: []string{"whether a load balancer keeps sending it clients: its wsrep_local_state becomes 2"},
		verify:   "wsrep_desync is checked until it is ON and the state is Donor/Desynced",
		seen: func(c *Case) (actions.Stage, string) {
			if s := c.node.Status(); s.State() != model.StateDonor {
				return actions.Verifying, "wsrep_desync is ON, the state is still " + s.State().String()
			}
			return actions.Done, "desynced: it no longer takes part in flow control"
		},
	},
	{
		id: "resync", name: "Resync", title: "Resync {node}: back into flow control",
		about: "ends a manual desync; the node catches up and becomes Synced", level: actions.LevelYes, opposite: "desync",
		turns:  []turn{{lever: desyncing, to: "OFF"}},
		checks: []Check{Answers, settingKnown(desyncing), isPrimary, isDesynced},
		effects: func(c *Case) []string {
			applies := c.node.Name + " applies its queue, becomes Synced and takes part in flow control again"
			return append([]string{applies}, burden(c)...)
		},
		verify: "wsrep_desync is checked until it is OFF and the state is Synced, for up to 30 s",
		seen: func(c *Case) (actions.Stage, string) {
			switch s := c.node.Status(); {
			case s.State() == model.StateSynced:
				return actions.Done, "Synced again"
			case s.State() == model.StateDonor && s.DesyncCount.Or(0) > 0:
				return actions.Verifying, "wsrep_desync is OFF, but a state transfer or a backup keeps it desynced"
			default:
				return actions.Verifying, fmt.Sprintf("catching up: %s, %d write-sets queued", s.State(), s.RecvQueue.Or(0))
			}
		},
		patience: 30 * time.Second,
	},
}

// settingKnown requires that the current value has been read.
func settingKnown(l lever) Check {
	return func(c *Case) actions.Check {
		name := l.name(c.node)
		text := "the current " + name + " is known"
		value, ok := l.value(c.node)
		if !ok {
			return actions.Unproven(text, "the settings of "+c.node.Name+" have not been read yet").RefusedAs("settings-unread")
		}
		return actions.Judged(true, text, "it is "+value)
	}
}

func isDesynced(c *Case) actions.Check {
	value, _ := desyncing.value(c.node)
	return actions.Judged(equal(value, "ON"), c.node.Name+" was desynced by hand", "its wsrep_desync is "+value).RefusedAs("not-desynced")
}

// queueEffects warns that a resync can block the group: the node sends flow control while its queue is over the limit.
func burden(c *Case) []string {
	queue, limit := c.node.Status().RecvQueue, galera.QueueLimit(c.node)
	switch {
	case !queue.Known:
		return []string{"the length of its queue is unknown: a long queue blocks all writers in the group"}
	case queue.V == 0:
		return nil
	case !limit.Known:
		return []string{fmt.Sprintf("%d write-sets are queued there; at what length they block all writers is unknown", queue.V)}
	case float64(queue.V) < limit.V:
		return []string{fmt.Sprintf("%d write-sets are queued there, below the %.0f at which it would block the writers", queue.V, limit.V)}
	}
	return []string{fmt.Sprintf("WARNING: %d write-sets are queued there. From %.0f on, it blocks ALL WRITERS in the group until they are applied; wait until it has caught up", queue.V, limit.V)}
}
