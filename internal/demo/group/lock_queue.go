package group

import (
	"strings"
	"time"
)

// Roles of threads in lock queues.
const (
	roleEnd    = "end of a chain"
	roleMiddle = "middle of a chain"
	roleReader = "reader"
	roleAlter  = "alter"
	roleQueued = "queued"
)

const (
	chainText = "UPDATE shop.orders SET status = 'shipped', shipped_at = NOW() WHERE id = 881204"
	rsuText   = "ALTER TABLE shop.orders ADD INDEX status_created (status, created_at)"
)

// ChainRows builds a lock chain: an admin's transaction locks an order, a shipping job that has locked stock waits for
// it, and all sales wait for that job.
func (l *threadList) ChainRows() {
	if l.withRole(roleEnd) != nil {
		return
	}
	end := l.pin(roleEnd, "shop_admin")
	end.sleep(0)
	end.Opened, end.Modified, end.Locked = l.node.Engine.Now-2*time.Second, 1, 1
	middle := l.pin(roleMiddle, "shop_app")
	middle.Run("shop", chainText, l.node.Engine.Profile.States[waitRow])
	middle.Opened, middle.Locked = middle.Since-time.Second, 214
	middle.tmpl = firstWriteTemplate()
	l.lockers = append(l.lockers, middle)
}

func firstWriteTemplate() *Template {
	for i := range Templates {
		if Templates[i].writes() {
			return &Templates[i]
		}
	}
	return nil
}

// ReadIdle leaves a transaction idle after it has read shop.orders.
func (l *threadList) ReadIdle() {
	t := l.pin(roleReader, "report")
	t.sleep(0)
	t.Schema, t.Opened = "shop", l.node.Engine.Now-time.Second
}

// AlterRSU starts a local schema change, which aborts no reader's transaction. The node is desynced and commits nothing
// from the start.
func (l *threadList) AlterRSU() {
	l.pin(roleAlter, "shop_admin").Run("shop", rsuText, StateMetadata)
	l.node.updateFrozen()
}

// updateLockQueues blocks statements behind locks, and releases them once the blocker is gone.
func (l *threadList) updateLockQueues() {
	if m := l.withRole(roleMiddle); m != nil && l.withRole(roleEnd) == nil {
		l.unlock(m)
		m.Role, m.until, m.Modified = "", l.node.Engine.Now, 1
	}
	reader, alter := l.withRole(roleReader), l.withRole(roleAlter)
	if alter != nil && reader == nil {
		alter.Role = ""
		alter.sleep(2)
		alter = nil
	}
	for _, t := range l.Clients {
		switch {
		case alter == nil && t.Role == roleQueued:
			t.Role, t.State, t.until = "", "Sending data", l.node.Engine.Now
		case alter != nil && t.Role == "" && t.Running && t.hold == "" && onOrders(t):
			t.Role, t.State, t.Since, t.until = roleQueued, StateMetadata, l.node.Engine.Now, forever
		}
	}
}

// onOrders reports whether a thread's statement needs the table shop.orders.
func onOrders(t *Thread) bool {
	schema, table := t.table()
	return (schema == "shop" && table == "orders") || strings.Contains(t.Text, " shop.orders ") ||
		(t.Schema == "shop" && strings.Contains(t.Text, " orders "))
}
