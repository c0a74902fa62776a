package model

import "time"

// The actions that relieve an overloaded server.
const (
	StopStatement = "stop-statement"
	FindIndex     = "find-index" // of a statement that must not be killed
	JustExplain   = "explain"    // FindIndex without a query rule, where no other client is known to suffer
	CloseIdle     = "close-idle"
	LimitAccount  = "limit-account"
	LiftLimit     = "lift-limit"
)

// RaiseConnections leads to the plan that sets max_connections.
const RaiseConnections = "raise-connections"

// WriteOptionFile changes option files. As a finding's action, it moves the values of galeratop's own file to the lines
// that they hide.
const WriteOptionFile = "write-option-file"

// Retire is the action that takes a node out for good.
const Retire = "retire"

// Evict is the action that takes out a member which keeps stalling the others.
const Evict = "evict"

// Unevict is the action that empties the members' lists of evictions.
const Unevict = "unevict"

// ListLocks is the action that loads MariaDB's plugin metadata_lock_info on one node.
const ListLocks = "list-locks"

// ListLocksSQL is for one session. It also works while a schema change holds up all others. Only max_statement_time
// ends its wait for a global read lock or for mysql.plugin, and only lock_wait_timeout that for a backup's lock.
var ListLocksSQL = []string{
	"SET SESSION wsrep_on = OFF", "SET SESSION lock_wait_timeout = 2, max_statement_time = 2",
	"INSTALL SONAME 'metadata_lock_info'",
}

// Rollback is a transaction that is being undone. Its JSON form is stored.
type Rollback struct {
	Thread    uint64 `json:"thread"` // 0 if a crash has left it open
	Rows      int64  `json:"rows_left"`
	PerSecond int64  `json:"rows_per_s"` // 0 until it has been read twice
}

// TimeLeft is 0 if the speed is not known.
func (r *Rollback) TimeLeft() time.Duration {
	if r.PerSecond <= 0 {
		return 0
	}
	return time.Duration(r.Rows/r.PerSecond) * time.Second
}

// Blame is whom a finding hurts, and what its action aims at.
type Blame struct {
	Clients   int    // that wait or are kept out; 0 if they were not counted
	Form      string // of the statement, which may be cut
	Table     string // set if many statements on this table are to blame, and not one
	User      string
	Host      string // the client that leaks connections, if one is named
	Holders   bool   // only the copies of Form that hold many rows are to blame
	QueryRule QueryRule
	Threads   []uint64 // all sessions of the backup that the finding's thread belongs to
	Spared    uint64   // the thread of a backup that the finding advises to let finish
	// Subject is the one table, account or path that the finding is about, and Node the name of its one node.
	// config.toml can accept it for either.
	Subject, Node string
	Tables        []string // in place of Subject, if each must be accepted by itself
	Past          bool     // the harm has ended, and the finding stays for those who arrive late
	Fading        bool     // its rule no longer finds it, and it stays for a moment so that it does not flicker

	// IdleFor is the idleness from which a connection of User and Host is unused, and IdleForAll that for any host.
	// IdleFor is also set while idle connections are only suspected.
	IdleFor, IdleForAll time.Duration
	// MaxConnections is the value that RaiseConnections proposes.
	MaxConnections int64
}

// AccountLimit is a limit of connections that galeratop has set. Its JSON form is stored.
type AccountLimit struct {
	User   string    `json:"user"`
	Host   string    `json:"host"`
	Limit  int64     `json:"limit"`
	Before int64     `json:"before"` // 0: none
	Since  time.Time `json:"since"`
}

// SameAccount reports whether two limits are of one account.
func (l AccountLimit) SameAccount(other AccountLimit) bool {
	return l.User == other.User && l.Host == other.Host
}

// LeastIdle is the shortest idleness from which a connection can count as unused. A finding may demand more.
const LeastIdle = 30 * time.Second

// Connection is a client's connection to a node, or its session at ProxySQL.
type Connection struct {
	ID         uint64
	User, Host string
	// Idle is the time since its last statement. It is 0 while one runs.
	Idle time.Duration
	// InUse is true if it runs a statement, or ProxySQL shows that it holds something.
	InUse bool
}

// ClientOrigin is the true client of a connection that comes through a balancer.
type ClientOrigin struct {
	Host, Balancer string
	// Stream is the ID of its session at HAProxy, which a later session may get. Address is the client's host and port.
	Stream, Address string
	// Session is its ID at ProxySQL, and 0 at HAProxy.
	Session uint64
	// InUse is true if ProxySQL shows it with a statement, a lock or a temporary table.
	InUse bool
}
