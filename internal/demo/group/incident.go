package group

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/galeratop/galeratop/model"
)

// The roles of threads in incidents.
const (
	RoleRunaway = "runaway"
	RoleLocker  = "locker"
	RoleFreezer = "freezer"
	RoleTables  = "tables"
	RoleDDL     = "ddl"
	roleLeaked  = "leaked"
	RoleDump    = "dump"
)

// Crash kills the server (kill -9).
func (n *Node) Crash() {
	n.abortPending()
	n.end(true)
}

// Configure changes the option file, which the next start reads.
func (d *disk) Configure(text string) {
	if name, value, is := strings.Cut(text, "="); is {
		d.options[name] = value
	} else {
		delete(d.options, name)
	}
}

// Age moves a stopped node's position back by a number of write-sets. Its log follows, or its data would look restored.
func (n *Node) Age(by int64) {
	n.Log.rewind(n.Committed, by)
	n.Committed = max(n.Committed-by, 0)
	n.Rows = n.Rows.until(n.Committed)
	if g := n.Disk.ReadGrastate(); g.seqno >= 0 {
		g.seqno = n.Committed
		n.Disk.WriteGrastate(g)
	}
}

// Stall leaves the joiner waiting for a donor that has dropped the transfer.
func (j *Join) Stall() {
	j.Donor.ReleaseDonor()
	j.Donor, j.stalled = nil, true
}

// SetDesync sets wsrep_desync. A desynced node sends no flow control, and drains its queue before it is Synced again.
func (n *Node) SetDesync(on bool) {
	n.desynced = on
	delete(n.variables, "wsrep_desync") // overrides an earlier SET
	if on {
		n.State, n.Flow.Requested = model.StateDonor, false
	}
	n.resync()
}

// VoteOut simulates an apply error on this node only: it leaves the group, and its port stays open.
func (e *Engine) VoteOut(n *Node) {
	e.leave(n)
	n.Log.Errorf("Slave SQL: Could not execute Update_rows_v1 event on table inventory.stock; Can't find record in 'stock', Error_code: 1032; " +
		"handler error HA_ERR_KEY_NOT_FOUND; the event's master log FIRST, end_log_pos 231, Internal MariaDB error code: 1032")
	n.Log.Errorf("WSREP: Inconsistency detected: Inconsistent by consensus on %s:%d\n\t at ./galera/src/replicator_smm.cpp:process_apply_error():1471", n.History, n.Committed)
	n.votedOutRows = n.CopyRows()
	n.Disk.WriteGrastate(Grastate{"", -1, n.Disk.ReadGrastate().Safe})
	n.State, n.votedOut, n.History, n.Committed, n.Flow.Queue = model.StateInconsistent, true, "", -1, 0
	e.Narrate(n.Name + ": voted out as inconsistent")
}

// BootstrapNew starts a node as a Primary Component of one, regardless of safe_to_bootstrap.
func (e *Engine) BootstrapNew(n *Node) {
	n.Start()
	n.loaded = true
	g := n.Disk.ReadGrastate()
	n.blank = g.uuid == "" || g.uuid != n.History
	n.bootstrapAlone()
}

// formPrimary makes the node a Primary Component of one.
func (e *Engine) formPrimary(n *Node) {
	n.Flow.drain()
	n.State, n.UUID, n.connectAt = model.StateSynced, n.registerUUID(e.rng.uuid()), 0
	e.install(&view{Primary: true, Conf: 1, Seqno: n.Committed, branch: e.newBranch(), Members: []*Node{n}})
	n.Threads.fill()
}

// StartAlone starts a node with an empty gcomm:// left in my.cnf: it bootstraps a cluster, and shows that address as
// long as it runs.
func (e *Engine) StartAlone(n *Node) {
	e.BootstrapNew(n)
	n.variables["wsrep_cluster_address"] = EmptyAddress
}

// Add makes a new, empty node and starts it.
func (e *Engine) Add(name string) {
	if name == "" {
		name = fmt.Sprintf("db%d", len(e.Nodes)+1)
	}
	if e.Node(name) != nil {
		return
	}
	n := e.newNode(name, len(e.Nodes))
	n.Committed = -1
	e.enlist(n)
	n.Start()
}

// EmptyAddress is the wsrep_cluster_address that bootstraps a new cluster.
const EmptyAddress = "gcomm://"

// reconnect leaves and rejoins the group after SET GLOBAL wsrep_cluster_address. An empty gcomm:// bootstraps only
// where safe_to_bootstrap allows it, on the last member. Any other node stays disconnected, and only its log says why.
func (n *Node) reconnect() {
	alone := n.View != nil && n.View.Primary && len(n.View.Members) == 1
	n.abortPending()
	n.Disk.remove(gvwstateFile)
	n.Engine.leave(n)
	n.State, n.Join, n.Flow.Requested, n.Donating = model.StateInitialized, nil, false, 0
	if !n.votedOut && (alone || !n.emptyAddress) {
		n.connectAt, n.giveUpAt = n.Engine.Now+time.Second, n.Engine.Now+waitPrimary
	}
}

// RunawayText is the report that never ends.
const RunawayText = "SELECT c.email, COUNT(*) AS n, SUM(i.quantity * i.price_cents) AS revenue FROM shop.customers c " +
	"JOIN shop.orders o ON o.customer_id = c.id JOIN shop.order_items i ON i.order_id = o.id " +
	"LEFT JOIN analytics.page_views v ON v.customer_id = c.id WHERE LOWER(c.email) LIKE '%@example.com' " +
	"GROUP BY c.email HAVING n > 3 ORDER BY revenue DESC"

// Runaway starts an unindexed report that runs until it is killed.
func (l *threadList) Runaway() {
	t := l.pin(RoleRunaway, "report")
	t.Run("analytics", RunawayText, "Creating tmp table")
	t.Memory, l.hot = 2<<30, true
}

// LockRows leaves a transaction idle after a large update. KILL CONNECTION releases its locks; KILL QUERY does not.
func (l *threadList) LockRows() {
	t := l.pin(RoleLocker, "shop_admin")
	t.sleep(0)
	t.Schema, t.Opened, t.Modified, t.Locked, t.locks = "inventory", t.Since-2*time.Second, 18_400, 36_912, true
	l.lockers = append(l.lockers, t)
}

// HoldPurge adds a client that read in a transaction an hour ago, and has slept since.
func (l *threadList) HoldPurge() {
	t := l.pin(RoleLocker, "report")
	t.sleep(0)
	t.Since -= time.Hour
	t.Opened = t.Since
}

// pin adds a client thread that plays a role in an incident instead of running the workload.
func (l *threadList) pin(role, user string) *Thread {
	t := l.add(ClientOf(user))
	t.Role, t.until = role, forever
	if i := slices.IndexFunc(l.node.servers, (*Server).receives); i >= 0 {
		l.node.servers[i].route(t)
	}
	return t
}

// EndIncidents disconnects all clients that play a role in an incident.
func (l *threadList) EndIncidents() {
	for _, t := range slices.Clone(l.Clients) {
		if t.Role != "" {
			l.drop(t)
		}
	}
	l.hot, l.node.Mishaps = false, mishaps{}
	l.node.rollBackDeployment()
}

// Leak opens idle connections up to a share of max_connections.
func (l *threadList) Leak(share float64) {
	limit := share * LeadingNumber(l.node.Engine.Profile.Variable("max_connections").Value(l.node))
	for len(l.Clients)+len(l.Sessions) < int(limit) {
		l.pin(roleLeaked, clients[0].user).sleep(0)
	}
}

// SetGlobal runs SET GLOBAL name=value and ignores errors.
func (n *Node) SetGlobal(text string) {
	name, value, _ := strings.Cut(text, "=")
	v := n.Engine.Profile.Variable(name)
	if v == nil {
		return
	}
	if value, ok := v.Normalize(value); ok {
		_ = v.Assign(n, value, nil)
	}
}

// HotText is the single-row update that all nodes run during a conflict storm.
const HotText = "UPDATE stock SET quantity = quantity - 1, updated_at = NOW() WHERE product_id = 4711 AND warehouse_id = 1"

// RestartPause is how long MariaDB's systemd unit waits before restarting a killed server.
const RestartPause = 5 * time.Second
