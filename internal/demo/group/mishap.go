package group

import (
	"slices"
	"time"
)

// mishaps are troubles of a node's clients that leave the cluster itself healthy.
type mishaps struct {
	LockedOut float64 // refused logins a second
	Failing   float64 // statements a second that end in an error before they run
	Local     float64 // writes a second to LocalTable
	Deadlocks float64 // a second
}

// LocalTable is the shop's MyISAM table.
const LocalTable = "deliveries"

// step counts the mishaps of one StepTime.
func (m *mishaps) step(n *Node) {
	now, before := n.Engine.Now.Seconds(), (n.Engine.Now - StepTime).Seconds()
	due := func(rate float64) int64 { return int64(rate*now) - int64(rate*before) }
	c := &n.Count
	refused, failed, local := due(m.LockedOut), due(m.Failing), due(m.Local)
	c.Connections, c.Refused = c.Connections+refused, c.Refused+refused
	c.Questions, c.Failed, c.Local = c.Questions+failed+local, c.Failed+failed, c.Local+local
	if deadlocks := due(m.Deadlocks); deadlocks > 0 {
		c.Deadlocks, c.deadlockedAt = c.Deadlocks+deadlocks, n.Engine.Now
	}
}

const roleStuck = "stuck"

// Stick leaves some clients standing in a state.
func (l *threadList) Stick(clients int, state string) {
	for range clients {
		l.pin(roleStuck, "shop_app").Run("shop", "SELECT title, price_cents FROM products WHERE id = 4711", state)
	}
}

// Unserved reports whether the node's clients fail or wait, as they know it themselves. A joiner has none yet, and a
// node that became a replica has none any more.
func (n *Node) Unserved() bool {
	const long, storm = 5 * time.Second, 0.1
	if n.Arbitrator || !n.Listening() || n.Join != nil || n.Disk.options["wsrep_on"] == "OFF" {
		return false
	}
	waits := func(t *Thread) bool {
		blocked := t.hold != "" || t.WaitsForRow() || t.Role == roleStuck || t.Role == roleQueued
		return t.Running && blocked && n.Engine.Now-t.Since >= long
	}
	refuses, collides := !n.Serving() && n.wanted(), n.Engine.Contention >= storm && n.Engine.collide()
	return refuses || collides || n.Mishaps != mishaps{} || slices.ContainsFunc(n.Threads.Clients, waits)
}
