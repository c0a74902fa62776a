package model

import "time"

// LockKind is what kind of lock is waited for.
type LockKind string

// The kinds of locks that clients and appliers wait for.
const (
	LockRow      LockKind = "row"
	LockMetadata LockKind = "metadata"
	LockTable    LockKind = "table"        // LOCK TABLES
	LockGlobal   LockKind = "read lock"    // FLUSH TABLES WITH READ LOCK
	LockBackup   LockKind = "backup"       // BACKUP STAGE, LOCK INSTANCE FOR BACKUP
	LockTOI      LockKind = "TOI"          // a statement in total order isolation
	LockUser     LockKind = "user"         // GET_LOCK
	LockFlow     LockKind = "flow control" // inferred from the whole cluster, and never in a sample
	LockUnknown  LockKind = "state"        // no lock is known; the wait's Object is the thread's state
)

var lockWords = map[LockKind]string{
	LockRow: "a row lock", LockMetadata: "a metadata lock", LockTable: "a table lock", LockGlobal: "a global read lock",
	LockBackup: "a backup lock", LockTOI: "a schema change", LockUser: "a user lock",
}

// Words returns the kind for a sentence: "a row lock".
func (k LockKind) Words() string { return lockWords[k] }

// Locks holds a node's lock waits, longest first. They are read while on screen or while a thread is waiting.
type Locks struct {
	Reading
	Waits []LockWait `json:"waits"` // waiter and blocker pairs reported by the server
	// Known lists the granted and pending locks, from which further waits are derived.
	Known []Lock `json:"known,omitempty"`
	Left  int    `json:"left_out"` // at least this many rows exceeded the row limit
	// Blind explains what this server cannot show and how to enable it: metadata locks need a plugin or an instrument.
	// Empty if it shows everything.
	Blind string `json:"blind,omitempty"`
	// Metadata is true if the server lists granted metadata locks.
	Metadata bool `json:"metadata"`
	// Flushed lists the idle threads that have run FLUSH or BACKUP STAGE. It is read while a lock on the whole server
	// is waited for, and the server does not list it.
	Flushed []uint64 `json:"flushed,omitempty"`
}

// Complete reports whether all the locks that the server shows were read. The list may be nil.
func (l *Locks) Complete() bool { return l != nil && l.Error == "" && l.Left == 0 }

// Lock is a lock that a thread holds or has requested.
type Lock struct {
	Thread  uint64        `json:"thread"`
	Kind    LockKind      `json:"kind"` // LockRow, LockMetadata, LockBackup or LockGlobal
	Object  string        `json:"object,omitempty"`
	Mode    string        `json:"mode,omitempty"`    // as the server names it, without MDL_
	Record  string        `json:"record,omitempty"`  // of a row lock: which record of the object
	Pending bool          `json:"pending,omitempty"` // asked for, not granted
	Age     time.Duration `json:"age_ns"`            // since it was granted or asked for; 0 when not known
}

// LockWait is one thread of a node that waits for another one of the same node.
type LockWait struct {
	Waiter  uint64        `json:"waiter"`  // thread
	Blocker uint64        `json:"blocker"` // thread; 0 if unidentified
	Kind    LockKind      `json:"kind"`
	Object  string        `json:"object,omitempty"` // schema.table, and the index for a row lock
	Mode    string        `json:"mode,omitempty"`   // as the server names it: X, S, SHARED_WRITE, ...
	Age     time.Duration `json:"age_ns"`           // of the wait; 0 when not known
	// Inferred is true if the blocker was deduced from thread states, not reported by the server.
	Inferred bool `json:"inferred,omitempty"`
	// Guessed is true if nothing shows that the blocker holds any lock: it is only the likeliest client.
	Guessed bool `json:"guessed,omitempty"`
}
