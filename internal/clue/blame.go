package clue

import "time"

// The actions that relieve an overloaded server.
const (
	StopStatement = "stop-statement"
	FindIndex     = "find-index" // of a statement that must not be killed
	CloseIdle     = "close-idle"
	LimitAccount  = "limit-account"
	LiftLimit     = "lift-limit"
)

// Evict is the action that takes out a member which keeps stalling the others.
const Evict = "evict"

// Blame is whom a finding hurts, and what its action aims at.
type Blame struct {
	Clients   int    // that wait or are kept out; 0 if they were not counted
	Form      string // of the statement, which may be cut
	Table     string // set if many statements on this table are to blame, and not one
	User      string
	Host      string // the client that leaks connections, if one is named
	QueryRule QueryRule
	// Subject is the one table, account or path that the finding is about, and Node the name of its one node.
	// config.toml can accept it for either.
	Subject, Node string
	Tables        []string // in place of Subject, if each must be accepted by itself
	Past          bool     // the harm has ended, and the finding stays for those who arrive late
	Fading        bool     // its rule no longer finds it, and it stays for a moment so that it does not flicker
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

// LeastIdle tells a connection that may be leaked from one that a pool is using.
const LeastIdle = 5 * time.Second

// Origin is the true client of a connection that comes through a balancer.
type Origin struct {
	Host string
	// Command ends all sessions of that host, if it is run on the host of the Balancer.
	Balancer, Command string
	// Session is its ID at ProxySQL, and 0 at HAProxy. InUse is true if it is not idle there, or has a transaction.
	Session uint64
	InUse   bool
}
