package model

import (
	"cmp"
	"time"
)

// Counter is one of the servers' counters that tell how their clients fare.
type Counter int

// The counters. One that a server lacks stays 0.
const (
	CountLogins       Counter = iota // connection attempts
	CountFailedLogins                // of these, for whatever reason
	CountProbes                      // of the failed ones, those that ended before a login, as a port check does (MariaDB)
	CountFull                        // refused at max_connections
	CountUnaccepted                  // connections that the server could not take: no thread, no file descriptor
	CountConnected                   // growth of the open connections; may be negative
	CountCut                         // connections that ended without a goodbye
	CountDenied                      // logins and statements that lacked a password or a privilege

	CountStatements     // sent by clients; a goodbye counts as one
	CountCommands       // begun by clients, routines and appliers
	CountWrites         // of the commands, those that change rows
	CountAskedBegins    // BEGIN statements
	CountAskedCommits   // COMMIT statements
	CountAskedRollbacks // ROLLBACK statements
	CountRollbacks      // of statements and transactions, once for each engine involved
	CountTemporaries    // CREATE TEMPORARY TABLE (MariaDB), and ALTER, CHECK and REPAIR TABLE
	CountDeadlocks      // MariaDB
	CountCertFailures
	CountAborts  // brute-force aborts
	CountReplays // of the aborts, those that the server made good
	CountExpired // statements ended by their time limit

	CountCommits    // write-sets of this node that were committed
	CountSent       // write-sets of this node, schema changes and failed ones included
	CountOrdered    // write-sets of the whole group
	CountLogged     // commits in the binary log (MariaDB)
	CountRows       // written, changed or deleted, by clients and appliers
	CountRedo       // bytes of InnoDB's redo log
	CountTableLocks // taken by engines other than InnoDB
	CountKeyWrites  // to indexes of MyISAM tables

	numCounters
)

// Counts is what a server counted between two readings.
type Counts struct {
	At   time.Time
	Span time.Duration // 0 for the first reading of a connection, which has nothing to compare with
	Of   [numCounters]int64
	// Ever has the counters since the server started.
	Ever [numCounters]int64
	// XAStarts, Inserts and RowsInserted are counted like those in Of, whose length is fixed.
	XAStarts, Inserts, RowsInserted int64
	// TableChanges counts ALTER, DROP, RENAME and TRUNCATE of tables, also those that were applied for other nodes.
	TableChanges int64
	// TableChange is the kind of one of those, such as DROP INDEX. It is empty if there was none.
	TableChange string
	// WriteSetBytes is the size of the write-sets that were sent and received.
	WriteSetBytes int64
	Reads         Reads
	// Prepared is how many prepared statements are open at At.
	Prepared int64
	// CutEver is how many connections were cut since the server started.
	CutEver int64
	// WroteMyISAM is true if a MyISAM table was written at any time since the server started.
	WroteMyISAM bool
	// Unaccepted names a counter behind CountUnaccepted that has grown, if any has.
	Unaccepted string
}

// Reads is how many SELECTs a server ran, and what all its statements used meanwhile.
type Reads struct {
	Selects, Rows   int64
	Pages           int64 // that were not in the buffer pool
	DiskTemporaries int64
}

// Add appends the next span.
func (c *Counts) Add(next *Counts) {
	for i, grown := range next.Of {
		c.Of[i] += grown
	}
	c.Unaccepted = cmp.Or(next.Unaccepted, c.Unaccepted)
	c.XAStarts += next.XAStarts
	c.TableChanges += next.TableChanges
	c.TableChange = cmp.Or(next.TableChange, c.TableChange)
	c.Inserts += next.Inserts
	c.RowsInserted += next.RowsInserted
	c.WriteSetBytes += next.WriteSetBytes
	c.Reads.Selects += next.Reads.Selects
	c.Reads.Rows += next.Reads.Rows
	c.Reads.Pages += next.Reads.Pages
	c.Reads.DiskTemporaries += next.Reads.DiskTemporaries
	c.Ever = next.Ever
	c.At, c.Span, c.Prepared = next.At, c.Span+next.Span, next.Prepared
}

// Tallies is what a server's statistics tables counted between two readings, by statement, host, account and table.
// Most need performance_schema.
type Tallies struct {
	Reading
	Span time.Duration // 0 for the first reading of a connection
	Rows []Tally       // those that grew
	// Denied is true if the account may not read which statements fail.
	Denied bool
	// TablesUnread is true if performance_schema knows which tables are written, and that has not been read.
	TablesUnread bool
	// Eager is true while they are read on every tick: after connecting, and after anything suspicious.
	Eager bool
	// Limits are the accounts that have a connection limit of their own. They are read only while logins fail.
	Limits map[string]int64
	// Unreplicated are tables of engines that Galera leaves alone. They are read only while one seems to be written.
	Unreplicated []UnreplicatedTable
	// Errors are the last ones in the history of performance_schema, or nil. They are read only while statements fail.
	Errors *ClientErrors
}

// TallyKind is what a Tally counts.
type TallyKind int

// The kinds of tallies, each with what its Name is.
const (
	TallyVerb         TallyKind = iota // statements by their kind: "insert"
	TallyDigest                        // statements by their normalised text
	TallyHost                          // refused logins by the client's address
	TallyAccount                       // refused logins by user name
	TallyLogins                        // refused logins, without a name
	TallyLockTimeouts                  // row lock waits that timed out, without a name
	TallyTable                         // writes to a table that is not InnoDB: schema.table
)

// Tally is one row of Tallies.
type Tally struct {
	Kind    TallyKind
	Name    string
	Refusal Refusal // of logins, where the server tells
	Count   int64
	Failed  int64 // of Count
}

// Refusal is why a server refused a login.
type Refusal int

// The reasons that servers tell apart.
const (
	RefusalUnknown Refusal = iota
	RefusalPassword
	RefusalBlocked
	RefusalNoAccount
	RefusalTLS
	RefusalLimit
	RefusalHourlyLimit
	RefusalDatabase
	RefusalInitConnect
	RefusalLocked
)

// UnreplicatedTable is a table whose rows stay on the node that they are written to.
type UnreplicatedTable struct {
	Name    string // schema.table
	Engine  string
	Written time.Time // by this machine's clock; zero if the server does not tell
}
