package model

import (
	"strings"
	"time"
)

// Deadlocks is what is known of the deadlocks that InnoDB found between transactions of one server. InnoDB counts all of
// them, but describes only the latest. Each reading continues the one before.
type Deadlocks struct {
	Reading
	Total Num `json:"total"` // since the server started; unknown if its counter is switched off
	// Partial is true if the server leaves some deadlocks out of Total. Uncounted is how many of those were described.
	Partial   bool  `json:"partial,omitempty"`
	Uncounted int64 `json:"uncounted,omitempty"`
	// Missed counts those that happened between two readings and were not described by the second.
	Missed int64 `json:"missed,omitempty"`
	// Bursts is how Total grew within DeadlockWindow, the oldest first.
	Bursts []DeadlockBurst `json:"bursts,omitempty"`
	// Seen are the ones that were described, folded by their statements, the latest first.
	Seen []Deadlock `json:"seen,omitempty"`
	// Unreadable is true if the latest description was missing, cut short or ambiguous.
	Unreadable bool `json:"unreadable,omitempty"`
	// Unread is true from when Total grows until the description has been read.
	Unread bool `json:"-"`
	// Counted is when Total was read, which a reading that failed does not move.
	Counted time.Time `json:"-"`
}

// DeadlockWindow is how long a deadlock counts as recent.
const DeadlockWindow = time.Minute

// DeadlockBurst is some deadlocks, all between two times by this machine's clock.
type DeadlockBurst struct {
	From  time.Time `json:"from"`
	To    time.Time `json:"to"`
	Count int64     `json:"count"`
}

// Deadlock is the latest of the deadlocks between the same statements, and how often one was seen.
type Deadlock struct {
	At    time.Time `json:"at"`    // by this machine's clock, to a second
	Times int64     `json:"times"` // a lower bound: see Deadlocks.Missed
	// Streak is how many of Times followed each other within DeadlockWindow, up to At.
	Streak int64 `json:"streak"`
	// Parties are the transactions, in the order of their normal forms. Of a long cycle only the first are kept.
	Parties []DeadlockParty `json:"parties"`
	Left    int             `json:"left_out,omitempty"`
	// TooDeep is true if InnoDB found no cycle: it gave up searching a long queue, and rolled back the only party.
	TooDeep bool `json:"too_deep,omitempty"`
	// ID tells it from other deadlocks of the server.
	ID string `json:"-"`
}

// DeadlockParty is one transaction of a deadlock. Its statement is the one that waited: the lock that it held may come
// from an earlier one, which InnoDB does not tell.
type DeadlockParty struct {
	Thread uint64 `json:"thread"`
	User   string `json:"user,omitempty"` // "": a thread of the server, such as an applier
	Host   string `json:"host,omitempty"`
	Query  string `json:"query,omitempty"`
	Normal string `json:"normal,omitempty"` // Query without its literals
	// The lock that it waited for. Index is "" for a lock on the table.
	Table     string `json:"table,omitempty"` // schema.table
	Partition string `json:"partition,omitempty"`
	Index     string `json:"index,omitempty"`
	Mode      string `json:"mode,omitempty"` // in InnoDB's words
	Victim    bool   `json:"victim,omitempty"`
}

// Key is the same for deadlocks between the same statements on the same tables, on whatever node.
func (d *Deadlock) Key() string {
	var key strings.Builder
	last := ""
	for _, p := range d.Parties {
		if part := p.Normal + "\n" + p.Table + "\n"; part != last {
			key.WriteString(part)
			last = part
		}
	}
	return key.String()
}

// Object names the table and index that the party waited for, as a lock's Object does.
func (p *DeadlockParty) Object() string {
	if p.Index == "" {
		return p.Table
	}
	return p.Table + " (" + p.Index + ")"
}

// Recent returns the deadlocks of the DeadlockWindow before now as one burst.
func (d *Deadlocks) Recent(now time.Time) (all DeadlockBurst) {
	if d == nil {
		return all
	}
	for _, b := range d.Bursts {
		if now.Sub(b.To) > DeadlockWindow {
			continue
		}
		if all.Count == 0 {
			all.From = b.From
		}
		all.To, all.Count = b.To, all.Count+b.Count
	}
	return all
}

// Deadlocks returns the node's last reading of deadlocks, or nil. It stays true of the past when the node is down.
func (n *Node) Deadlocks() *Deadlocks {
	if n.Sample == nil {
		return nil
	}
	return n.Sample.Slow.Deadlocks
}

// Conflicts lists the statements that failed on a server while it lost transactions to writes of other nodes.
// performance_schema counts errors without their numbers, so these are suspects. Each reading continues the one before.
type Conflicts struct {
	Reading
	Suspects []Suspect `json:"suspects,omitempty"` // the most errors first
}

// Suspect is a normalised statement that failed at the same time as transactions were lost to conflicts.
type Suspect struct {
	Text   string    `json:"text"`
	Errors int64     `json:"errors"`
	At     time.Time `json:"at"` // when it was last seen to fail
}

// Suspects returns the statements that failed along with the node's conflicts.
func (n *Node) Suspects() []Suspect {
	if n.Sample == nil || n.Sample.Slow.Conflicts == nil {
		return nil
	}
	return n.Sample.Slow.Conflicts.Suspects
}

// LostToConflicts returns at least how many transactions a second the node loses to writes of other nodes. One that is
// aborted while it commits also fails certification, so the two rates do not add up.
func (r *Rates) LostToConflicts() float64 { return max(r.CertFailures.V, r.BFAborts.V) }

// Aborts is what a node's error log has told of brute-force aborts. It has them only with wsrep_log_conflicts.
type Aborts struct {
	Reading
	Seen []Abort `json:"seen,omitempty"` // the latest first
}

// Abort is the brute-force aborts between the same two statements. These are normal forms, and "" if the log has none.
type Abort struct {
	At     time.Time `json:"at"`               // of the latest, by the node's clock
	Times  int64     `json:"times"`            // a lower bound
	Winner string    `json:"winner,omitempty"` // came from another node
	// Victim is what the aborted transaction was running. The lock that it held may come from an earlier statement.
	Victim string `json:"victim,omitempty"`
}

// FoldAbort adds a to the same pair in all, or else to the end. It changes all.
func FoldAbort(all []Abort, a Abort) (folded []Abort, index int) {
	for i := range all {
		if same := &all[i]; same.Winner == a.Winner && same.Victim == a.Victim {
			if same.Times += a.Times; a.At.After(same.At) {
				same.At = a.At
			}
			return all, i
		}
	}
	return append(all, a), len(all)
}

// LogsConflicts reports whether the node writes the statements of brute-force aborts to its error log.
func (n *Node) LogsConflicts() bool { return ParseFlag(n.Setting("wsrep_log_conflicts")) == On }
