package group

import (
	"fmt"
	"slices"
	"strings"
	"time"
)

const forever = time.Duration(1) << 62

// Thread is one row of a node's process list.
type Thread struct {
	ID, Query uint64
	Node      *Node
	User      string
	Host      string
	Behind    string  // the client's own host:port, if Host is a balancer's
	via       *Server // nil: it is connected directly
	Schema    string
	Running   bool
	Text      string // the statement
	State     string
	Since     time.Duration
	until     time.Duration
	tmpl      *Template
	hold      string        // what its commit waits for: a key of Profile.States
	Opened    time.Duration // start of its transaction, or NoTransaction
	Modified  int64
	Locked    int64
	Role      string // role in an incident; such a thread runs no workload
	locks     bool   // others wait for its row locks
	System    bool
	idleState string
	Real      connection
	killed    bool // ends as soon as it can
	Memory    int64
}

// connection is a real client connection, as KILL sees it.
type connection interface {
	Interrupt()
	End()
}

// NoTransaction is the value of Thread.Opened outside a transaction.
const NoTransaction = time.Duration(-1 << 62)

func (t *Thread) sleep(seconds float64) {
	t.endRunaway()
	t.Running, t.Text, t.State, t.hold, t.tmpl = false, "", "", "", nil
	t.Since, t.until = t.Node.Engine.Now, t.Node.Engine.Now+time.Duration(seconds*float64(time.Second))
	t.Memory = 64<<10 + int64(t.ID%7)*8192
}

// Run starts the given statement.
func (t *Thread) Run(schema, text, state string) {
	l := &t.Node.Threads
	l.NextQuery++
	t.Running, t.Query, t.Schema, t.Text, t.State, t.Since = true, l.NextQuery, schema, text, state, t.Node.Engine.Now
}

// advance moves the thread to its next state and reports whether it disconnects.
func (t *Thread) advance(m *conditions, free bool) (gone bool) {
	rng := t.Node.Engine.rng
	switch {
	case t.killed:
		return true
	case free: // the commit goes through
		t.sleep(rng.exp(1.2))
		t.Opened = NoTransaction
	case !t.Node.Serving():
		t.sleep(5 + rng.exp(5))
		t.Opened = NoTransaction
		if m.disconnects > 0 && rng.IntN(3) == 0 {
			m.disconnects--
			return true
		}
	case t.Running:
		return t.finish(m.stall)
	case t.displaced():
		return true
	default:
		t.begin(m.stall)
	}
	return false
}

// begin starts a statement in a sleeping thread.
func (t *Thread) begin(stall string) {
	c, n, e := ClientOf(t.User), t.Node, t.Node.Engine
	tmpl := &Templates[c.Templates[e.rng.IntN(len(c.Templates))]]
	for tmpl.writes() && t.reads() {
		tmpl = &Templates[c.Templates[e.rng.IntN(len(c.Templates))]]
	}
	if t.misses(tmpl, stall) || (tmpl.writes() && e.Pace == 0) { // or nobody writes
		t.sleep(e.rng.exp(c.pause))
		return
	}
	n.Threads.NextQuery += 1 + uint64(e.rng.IntN(40))
	t.Running, t.tmpl, t.Query, t.Schema = true, tmpl, n.Threads.NextQuery, tmpl.Schema
	t.Text, t.State = tmpl.Variants[e.rng.IntN(variantsEach)], tmpl.state
	if e.Contention > 0 && tmpl.writes() && t.User == clients[0].user && e.rng.IntN(2) == 0 {
		t.Schema, t.Text = "inventory", HotText
	}
	took := e.rng.exp(tmpl.Took / 1000)
	if n.Threads.hot {
		took *= 2.5
	}
	t.Since = e.Now - time.Duration(e.rng.Float64()*min(took, 0.2)*float64(time.Second))
	t.until = e.Now + time.Duration(took*float64(time.Second))
	t.Memory = 150<<10 + int64(min(took, 60)*300_000)
	if tmpl.writes() {
		t.beginWrite(stall)
	}
}

// beginWrite opens a transaction, and waits where a write would.
func (t *Thread) beginWrite(stall string) {
	tmpl, n, e := t.tmpl, t.Node, t.Node.Engine
	if t.Opened == NoTransaction {
		t.Opened = e.Now - time.Duration(e.rng.Float64()*0.3*float64(time.Second))
	}
	t.Modified, t.Locked = tmpl.Affected, tmpl.Affected+1
	switch {
	case stall != "":
		t.wait(stall)
	case len(n.Threads.lockers) > 0 && tmpl.Schema == "inventory" && !slices.Contains(n.Threads.lockers, t):
		t.State, t.until, t.Modified = e.Profile.States[waitRow], e.Now+50*time.Second, 0
		t.Locked = 1
		n.Count.RowLockWaits++
	}
}

// misses reports whether a statement is over before anybody looks. Otherwise even the shortest one stays in the process
// list for threadTime.
func (t *Thread) misses(tmpl *Template, stall string) bool {
	const mostlySeen = 20 // milliseconds
	e := t.Node.Engine
	undisturbed := stall == "" && len(t.Node.Threads.lockers) == 0
	return e.Brief && undisturbed && e.rng.Float64()*mostlySeen > tmpl.Took
}

// finish ends a statement: a write may still have to wait for the group. Now and
// then a client closes its connection; another one follows.
func (t *Thread) finish(stall string) (gone bool) {
	if t.tmpl != nil && t.tmpl.writes() && stall != "" {
		t.wait(stall)
		return false
	}
	e := t.Node.Engine
	t.sleep(e.rng.exp(ClientOf(t.User).pause / max(e.Pace, 0.1)))
	t.Opened = NoTransaction
	return e.rng.IntN(400) == 0
}

// wait blocks a commit. Only statements on the altered table show a DDL wait; the others are just ordered after it.
func (t *Thread) wait(stall string) {
	t.hold, t.until = stall, forever
	switch {
	case stall != WaitTOI:
	case !strings.Contains(t.Text, "orders"):
		stall = WaitCertify
	case t.Node.Threads.HasRole(RoleTables):
		t.State = StateMetadata
		return
	}
	t.State = t.Node.Engine.Profile.States[stall]
}

// WaitsForRow reports whether the thread is in a row lock wait now.
func (t *Thread) WaitsForRow() bool {
	return t.Running && t.hold == "" && !t.locks && t.tmpl != nil && t.tmpl.writes() && t.Modified == 0
}

// rollbackRate is in rows per second.
const rollbackRate = 4000

// Kill ends a simulated client's statement or connection. KILL QUERY leaves the transaction open. A commit in progress
// finishes first, and a large rollback takes time.
func (t *Thread) Kill(query bool) {
	e, l := t.Node.Engine, &t.Node.Threads
	switch {
	case query && !t.Running:
	case t.Role == RoleDDL: // TOI runs to completion on all nodes
	case t.hold != "":
		t.killed = !query
	case query:
		keep := t.Role == RoleLocker || t.Role == RoleFreezer || t.Role == RoleTables
		t.sleep(e.rng.exp(4))
		if !keep {
			t.Role = ""
		}
		l.hot = l.hasRunaway()
	case t.Modified > rollbackRate/4:
		if !t.killed {
			t.killed, t.Running, t.State, t.Role = true, true, "Rollback", ""
			t.Since, t.tmpl = e.Now, nil
			t.until = e.Now + time.Duration(float64(t.Modified)/rollbackRate*float64(time.Second))
		}
	default:
		t.Node.Count.Aborted++
		l.drop(t)
		l.hot = l.hasRunaway()
	}
}

// Command returns the COMMAND column of the process list.
func (t *Thread) Command() string {
	switch f := t.Node.Engine.Profile; {
	case t.killed:
		return "Killed"
	case t.Role == RoleDump:
		return "Binlog Dump"
	case t.Running && !t.System:
		return "Query"
	case t.System && f.PXCSince(80000) && (t.Running || t.StateNow() == f.applierBusy):
		return "Query" // other appliers always show Sleep, those of PXC 8 only while they commit or rest
	}
	return "Sleep"
}

// Seconds returns how long the thread has been in its command.
func (t *Thread) Seconds() float64 {
	if t.System && !t.Running && t.idleState == "" && t.Node.Flow.Queue > 0 {
		if t.Node.Frozen {
			return (t.Node.Engine.Now - t.Node.frozenAt).Seconds()
		}
		return 0
	}
	return max((t.Node.Engine.Now - t.Since).Seconds(), 0)
}

// StateNow returns the STATE column; an applier's is computed on demand.
func (t *Thread) StateNow() string {
	switch {
	case !t.System || t.Running:
		return t.State
	case t.idleState != "":
		return t.idleState
	}
	text, seqno := t.Node.Engine.Profile.ApplierIdle, t.Node.Committed
	if t.Node.Flow.Queue > 0 && !t.Node.Frozen {
		text, seqno = t.Node.Engine.Profile.applierBusy, seqno+int64(t.ID)
		if t.Node.Flow.Speed < 1 { // they wait for the disk
			text = t.Node.Engine.Profile.applierCommits
		}
	}
	if strings.Contains(text, "%d") {
		text = fmt.Sprintf(text, seqno)
	}
	return text
}

// Examined returns how many rows the statement has examined so far.
func (t *Thread) Examined() int64 {
	switch {
	case !t.Running:
		return 0
	case t.tmpl == nil:
		return int64(t.Seconds() * 410_000)
	}
	return min(t.tmpl.Examined, int64(t.Seconds()*1000/t.tmpl.Took*float64(t.tmpl.Examined)))
}

// Sent returns how many rows the statement has sent so far.
func (t *Thread) Sent() int64 {
	if t.tmpl == nil || !t.Running {
		return 0
	}
	return min(t.tmpl.sent, t.Examined())
}
