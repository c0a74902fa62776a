package group

import (
	"slices"
	"time"

	"github.com/galeratop/galeratop/model"
)

// ddl is a statement in total order isolation. Every member runs it at the same seqno, at its own pace: one that is
// done continues, one that waits for a lock builds a queue and pauses the others by flow control.
type ddl struct {
	origin *Node
	client *Thread
	left   map[*Node]time.Duration // remaining work of the members that are not done; nil until it is sent
}

// Statements and thread states of lock incidents.
const (
	alterText = "ALTER TABLE shop.orders ADD COLUMN gift_note VARCHAR(200) NULL"
	AlterTime = 15 * time.Second
	dumpText  = "SELECT /*!40001 SQL_NO_CACHE */ * FROM `orders`"

	StateAltering = "altering table"
	StateMetadata = "Waiting for table metadata lock"
)

// HasRole reports whether a client thread plays this role in an incident.
func (l *threadList) HasRole(role string) bool { return l.withRole(role) != nil }

// Freeze starts a backup under FLUSH TABLES WITH READ LOCK. The node desyncs itself while wsrep_desync stays OFF, and
// neither clients nor appliers can commit. Appliers show no lock wait: the provider is paused, so they keep the state
// of their last write-set.
func (n *Node) Freeze() {
	n.Threads.pin(RoleFreezer, "backup").Run("shop", dumpText, "Sending data")
	n.updateFrozen()
}

// updateFrozen tracks the global read lock. Once it is released, the node has a queue to drain.
func (n *Node) updateFrozen() {
	n.Threads.updateLockQueues()
	if on := n.Threads.HasRole(RoleFreezer) || n.Threads.HasRole(roleAlter); on != n.Frozen {
		n.Frozen, n.frozenAt = on, n.Engine.Now
		if on && n.State == model.StateSynced {
			n.State, n.Flow.Requested = model.StateDonor, false
		}
		n.resync()
	}
}

// LockTables adds a client that sleeps after LOCK TABLES. The lock is outside any transaction, so no brute-force abort
// releases it.
func (l *threadList) LockTables() {
	t := l.pin(RoleTables, "report")
	t.sleep(0)
	t.Schema = "shop"
}

// Alter begins an ALTER TABLE in total order isolation.
func (e *Engine) Alter(n *Node) {
	if e.DDL != nil {
		return
	}
	t := n.Threads.pin(RoleDDL, "shop_admin")
	t.Run("shop", alterText, "")
	e.DDL = &ddl{origin: n, client: t}
	e.DDL.send()
}

// send gives the DDL its place in the order, unless flow control holds it back like any other write.
func (d *ddl) send() {
	v := d.origin.View
	if v != nil && v.PausedBy() != nil {
		d.client.State = d.origin.Engine.Profile.States[waitTurn]
		return
	}
	d.left = make(map[*Node]time.Duration)
	if !d.origin.Primary() {
		return
	}
	v.Seqno++
	for _, m := range v.Members {
		if !m.Arbitrator {
			m.Flow.Queue++
			d.left[m] = AlterTime
		}
	}
}

// blocks reports whether the node's commits wait for the DDL.
func (d *ddl) blocks(n *Node) bool { return d != nil && d.left[n] > 0 }

// advanceDDL runs the DDL on every member. It waits for LOCK TABLES, which an applier cannot abort.
func (e *Engine) advanceDDL() {
	d := e.DDL
	if d == nil {
		return
	}
	if d.left == nil {
		d.send()
		return
	}
	for _, n := range e.Nodes {
		switch {
		case d.left[n] <= 0:
		case n.View == nil || !canRunDDL(n):
			delete(d.left, n)
		case n.Frozen || n.Hung: // has not reached the DDL yet
		case n.Threads.HasRole(RoleTables):
			d.show(n, StateMetadata)
		default:
			d.left[n] -= StepTime
			d.show(n, StateAltering)
		}
		if d.left[n] <= 0 {
			d.end(n)
			delete(d.left, n)
		}
	}
	if len(d.left) == 0 {
		e.DDL = nil
		e.Narrate("the ALTER is done on all nodes")
	}
}

// canRunDDL reports whether the node can still run the DDL; a restarted one gets the result by state transfer.
func canRunDDL(n *Node) bool { return n.Life == LifeRunning && n.Join == nil }

// show puts the DDL in the process list: in the client's thread on the originating node, in an applier on the others.
func (d *ddl) show(n *Node, state string) {
	switch system := n.Threads.System; {
	case n == d.origin:
		d.client.State = state
	case len(system) > 0:
		if t := system[0]; !t.Running {
			t.Running, t.Text, t.Schema, t.Since = true, alterText, "shop", n.Engine.Now
		}
		system[0].State = state
	}
}

func (d *ddl) end(n *Node) {
	l := &n.Threads
	if n == d.origin && d.client.Role == RoleDDL && slices.Contains(l.Clients, d.client) {
		d.client.Role = ""
		d.client.sleep(2)
	}
	if n != d.origin && len(l.System) > 0 && l.System[0].Running {
		t := l.System[0]
		t.Running, t.Text, t.Schema, t.State, t.Since = false, "", "", "", n.Engine.Now
	}
}
