package group

import (
	"fmt"
	"slices"
	"time"
)

// threadList holds the threads of a node.
type threadList struct {
	node       *Node
	Clients    []*Thread
	Sessions   []*Thread // real connections
	System     []*Thread
	Dumps      []*Thread // one per external replica
	spare      []*Thread
	lockers    []*Thread // hold row locks that others wait for
	nextID     uint64
	NextQuery  uint64
	hot        bool // a runaway statement eats the node's CPU
	rowWaiters int  // clients in a row lock wait at the last refresh
	demand     demand
}

// fill connects clients until there are Setup.Threads of them, or as many as the balancers send.
func (l *threadList) fill() {
	if l.node.Arbitrator {
		return
	}
	if len(l.System) == 0 {
		l.startSystem()
	}
	n, e := l.node, l.node.Engine
	for e.Balancers == 0 && n.Serving() && len(l.Clients) < e.Threads {
		l.add(e.pickClient())
	}
	for _, s := range n.servers {
		for s.Clients < s.Pool.clients && n.Serving() && s.receives() {
			s.route(l.add(e.pickClient()))
		}
	}
	l.demand = demand{}
	for _, t := range l.Clients {
		if t.Role == "" {
			l.demand.all++
		}
		if t.Role == "" && !t.reads() {
			l.demand.writing++
		}
	}
}

// add connects a client.
func (l *threadList) add(c *Client) *Thread {
	var t *Thread
	if last := len(l.spare) - 1; last >= 0 {
		t, l.spare = l.spare[last], l.spare[:last]
	} else {
		t = new(Thread)
	}
	l.nextID++
	l.node.Count.Connections++
	rng := l.node.Engine.rng
	*t = Thread{
		Node: l.node, ID: l.nextID, User: c.user, Schema: c.schema, Opened: NoTransaction,
		Host: fmt.Sprintf("%s:%d", c.hosts[rng.IntN(len(c.hosts))], 32768+rng.IntN(28000)),
	}
	t.sleep(rng.exp(c.pause))
	t.Since -= time.Duration(rng.exp(c.pause) * float64(time.Second))
	l.Clients = append(l.Clients, t)
	return t
}

// startSystem makes the appliers and the rollbacker.
func (l *threadList) startSystem() {
	l.System = nil
	for i := range l.node.Appliers() + 1 {
		t := &Thread{Node: l.node, ID: uint64(i + 1), User: "system user", System: true, Since: l.node.Started, Opened: NoTransaction, Memory: 71064}
		if i == 1 {
			t.idleState = l.node.Engine.Profile.rollbackerIdle
		}
		l.System = append(l.System, t)
	}
}

// end drops all threads when the server exits.
func (l *threadList) end() {
	l.Clients, l.Sessions, l.System, l.lockers, l.spare = nil, nil, nil, nil, nil
	for _, s := range l.node.servers {
		s.Clients = 0
	}
}

// refresh finishes and starts the statements that are due.
func (l *threadList) refresh() {
	n, e := l.node, l.node.Engine
	if n.Hung || n.Life != LifeRunning {
		return
	}
	l.fill()
	m := n.Load.conditions()
	n.updateFrozen()
	l.hot, l.rowWaiters, n.Load.pausedThen, n.Load.passed = l.hasRunaway(), 0, n.Count.Paused, 0
	for i := 0; i < len(l.Clients); i++ {
		t := l.Clients[i]
		if t.WaitsForRow() {
			l.rowWaiters++
		}
		free := t.hold != "" && (m.stall == "" || e.rng.Float64() < m.through)
		called := !t.Running && t.wakesEarly(m.crowded)
		if t.Role != "" || (t.until > e.Now && !free && !called) {
			continue
		}
		if t.advance(&m, free) {
			l.drop(t) // the last thread takes its place in the list
			i--
		}
	}
}

// wakesEarly reports whether an idle client is called on: by a crowded application, or to leave for another node.
func (t *Thread) wakesEarly(crowded bool) bool {
	rng := t.Node.Engine.rng
	return (crowded && t.User == clients[0].user && rng.IntN(4) == 0) || (t.displaced() && rng.IntN(3) == 0)
}

// drop ends a client's connection.
func (l *threadList) drop(t *Thread) {
	t.endRunaway()
	if i := slices.Index(l.Clients, t); i >= 0 {
		last := len(l.Clients) - 1
		l.Clients[i] = l.Clients[last]
		l.Clients = l.Clients[:last]
	}
	if t.via != nil {
		t.via.Clients--
		t.via = nil
	}
	l.unlock(t)
	l.spare = append(l.spare, t)
}

// unlock releases the thread's row locks and wakes the waiters.
func (l *threadList) unlock(t *Thread) {
	if i := slices.Index(l.lockers, t); i >= 0 {
		l.lockers = slices.Delete(l.lockers, i, i+1)
	}
	if t.locks = false; len(l.lockers) > 0 {
		return
	}
	for _, w := range l.Clients {
		if w.WaitsForRow() {
			w.until = l.node.Engine.Now + time.Duration(l.node.Engine.rng.exp(0.3)*float64(time.Second))
			w.Modified = w.tmpl.Affected
		}
	}
}

func (l *threadList) hasRunaway() bool {
	return slices.ContainsFunc(l.Clients, func(t *Thread) bool { return t.Role == RoleRunaway && t.Running })
}

// Find returns the thread with this thread ID or, if byQuery, query ID; nil if there is none.
func (l *threadList) Find(id uint64, byQuery bool) *Thread {
	for _, list := range [][]*Thread{l.Clients, l.Sessions, l.System, l.Dumps} {
		for _, t := range list {
			if (!byQuery && t.ID == id) || (byQuery && t.Query == id && t.Running) {
				return t
			}
		}
	}
	return nil
}

// Counts returns Threads_connected, Threads_running and Innodb_row_lock_current_waits.
func (l *threadList) Counts() (connected, running, waiting int) {
	connected = len(l.Clients) + len(l.Sessions)
	for _, t := range l.Clients {
		if t.Running {
			running++
		}
		if t.WaitsForRow() {
			waiting++
		}
	}
	return connected, running + 1, waiting
}

// MaxUsed returns Max_used_connections.
func (l *threadList) MaxUsed() int64 {
	c := &l.node.Count
	c.maxUsed = max(c.maxUsed, int64(len(l.Clients)+len(l.Sessions)))
	return c.maxUsed
}
