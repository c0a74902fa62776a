package threads

import (
	"slices"
	"strings"
	"time"

	"github.com/galeratop/galeratop/internal/sqlscan"
	"github.com/galeratop/galeratop/model"
)

// Isolated is the state in which a client waits for its turn in total order
// isolation. An applier has its turn already: MariaDB shows it for one that waits
// for a client's metadata lock (wsrep_handle_mdl_conflict; seen with LOCK TABLES).
const Isolated = "Waiting to execute in isolation"

func appliesIsolated(p *model.Process) bool {
	return p.User == model.SystemUser && strings.HasPrefix(p.State, Isolated)
}

// WaitsForLock reports whether a thread waits for a lock that a client holds.
func WaitsForLock(p *model.Process) bool { return kindByState(p) != "" || appliesIsolated(p) }

// WaitsForTOI reports whether a client waits for a schema change elsewhere or for
// its own to begin.
func WaitsForTOI(p *model.Process) bool { return inTOIWait(p) && !WaitsForLock(p) }

func inState(p *model.Process, states []string) bool {
	return slices.ContainsFunc(states, func(s string) bool { return strings.HasPrefix(p.State, s) })
}

// Held reports whether a lock on this node keeps its appliers waiting, or a lock
// on the whole node its clients.
func Held(n *model.Node) bool {
	if n.Sample == nil {
		return false
	}
	return slices.ContainsFunc(n.Sample.Processes.Rows, func(p model.Process) bool {
		return (p.System() && WaitsForLock(&p)) || waitsForServerLock(&p)
	})
}

// HeldGlobally reports whether any thread waits for a backup lock or global read lock.
func HeldGlobally(n *model.Node) bool {
	waits := func(p model.Process) bool { return waitsForServerLock(&p) }
	return n.Sample != nil && slices.ContainsFunc(n.Sample.Processes.Rows, waits)
}

// Longer returns the longer-running thread; a may be nil.
func Longer(a, b *model.Process) *model.Process {
	if a == nil || b.Time > a.Time {
		return b
	}
	return a
}

// OpenTransaction returns a thread's open transaction, or nil if none is known.
func OpenTransaction(n *model.Node, thread uint64) *model.Transaction {
	t := n.Sample.Slow.Transactions
	if t == nil {
		return nil
	}
	if len(n.Sample.Processes.Rows) >= manyThreads {
		return factsOf(n).trx()[thread]
	}
	i := slices.IndexFunc(t.Rows, func(t model.Transaction) bool { return t.Thread == thread })
	if i < 0 {
		return nil
	}
	return noYoungerThan(n.Process(thread), aged(n.Sample, &t.Rows[i]))
}

// aged returns a transaction as old as it is at the time of the process list, which is read more often.
func aged(on *model.Sample, trx *model.Transaction) *model.Transaction {
	read := on.Slow.Transactions.At
	if read.IsZero() || on.At.Sub(read) < time.Second {
		return trx
	}
	now := *trx
	now.Age += on.At.Sub(read).Truncate(time.Second)
	return &now
}

// noYoungerThan makes up for InnoDB's whole seconds. A transaction is at least as old as its thread's idle time, and
// one that began with a statement is as old as that. Both arguments may be nil.
func noYoungerThan(p *model.Process, trx *model.Transaction) *model.Transaction {
	if p == nil || trx == nil || trx.Age >= p.Time {
		return trx
	}
	if !p.Idle() && p.Time-trx.Age > 2*time.Second { // the statement has waited for something else first
		return trx
	}
	older := *trx
	older.Age = p.Time
	return &older
}

// ddlVerbs begin statements that Galera runs in total order isolation.
var ddlVerbs = []string{"ALTER ", "CREATE ", "DROP ", "TRUNCATE", "RENAME ", "OPTIMIZE ", "REPAIR ", "ANALYZE TABLE"}

// acquiresIsolation stands for Isolated in a client of MariaDB before 10.7.
const acquiresIsolation = "acquiring total order isolation"

// turnStates are those in which a client's schema change waits for its turn: MariaDB's, then PXC's.
var turnStates = []string{Isolated, acquiresIsolation, "wsrep: preparing for TO isolation", "wsrep: initiating TOI"}

// waitsForChange is the state in which a client of MariaDB waits for another's schema change.
const waitsForChange = "Waiting for TOI DDL"

func inTOIWait(p *model.Process) bool {
	return strings.HasPrefix(p.State, waitsForChange) || inState(p, turnStates)
}

// nonBlocking reports whether a schema change runs with PXC's wsrep_OSU_method=NBO. That is a session's setting, and shows
// only in that the node goes on committing.
func nonBlocking(n *model.Node, p *model.Process) bool {
	return n.Sample.Server.Flavour == model.FlavourPXC && n.Rates.Committed.V > 0 && p.Time > n.Rates.Interval+time.Second
}

// RunningDDL returns the node's longest-running schema change of a second or more that keeps it from
// committing, or nil.
func RunningDDL(n *model.Node) *model.Process {
	var found *model.Process
	if n.Sample == nil {
		return nil
	}
	for i := range n.Sample.Processes.Rows {
		p := &n.Sample.Processes.Rows[i]
		if p.Time >= time.Second && ChangesSchema(p) && !inTOIWait(p) && !nonBlocking(n, p) {
			found = Longer(found, p)
		}
	}
	return found
}

// Begins reports whether a statement starts with one of the words, ignoring comments.
func Begins(query string, words []string) bool {
	const longest = 24 // of the words
	q := sqlscan.Start(query)
	if strings.Contains(q[:min(len(q), longest)], "/*") {
		q = sqlscan.Bare(q)
	}
	const caseBit = 0x20 // the first letter rules out nearly all words at little cost
	return slices.ContainsFunc(words, func(w string) bool {
		return w == "" || (len(q) >= len(w) && q[0]|caseBit == w[0]|caseBit && strings.EqualFold(q[:len(w)], w))
	})
}

// busyAfter is how long a statement must run before it is blamed for load.
const busyAfter = 3 * time.Second

// Busiest returns the client or applier with the longest-running statement. Waiting threads are victims, and are
// skipped.
func Busiest(n *model.Node) *model.Process {
	if n.Sample == nil {
		return nil
	}
	var found *model.Process
	for i := range n.Sample.Processes.Rows {
		p := &n.Sample.Processes.Rows[i]
		if p.Time >= busyAfter && p.Query != "" && (p.Active() || p.User == model.SystemUser) && !WaitsForTOI(p) && !strings.HasPrefix(p.State, "Waiting for ") {
			found = Longer(found, p)
		}
	}
	return found
}

// AppliersHeld reports whether a client's lock blocks the node's appliers, which eventually stalls the cluster.
func AppliersHeld(n *model.Node) bool {
	return slices.ContainsFunc(n.Sample.Processes.Rows, func(p model.Process) bool { return p.System() && WaitsForLock(&p) })
}

// RollsBackToSavepoint reports whether a thread undoes only a part of its transaction, which keeps its locks. InnoDB
// shows that like a whole rollback. p may be nil.
func RollsBackToSavepoint(p *model.Process) bool {
	if p == nil {
		return false
	}
	words := strings.Join(strings.Fields(sqlscan.Bare(p.Query)), " ")
	return Begins(words, []string{"ROLLBACK TO", "ROLLBACK WORK TO"})
}
