package model

import "time"

// The actions on ProxySQL's query rules.
const (
	RefuseStatement = "refuse-statement"
	RemoveQueryRule = "remove-query-rule"
)

// AtBalancer is what a load balancer has besides its servers. It is not recorded: findings carry what matters.
type AtBalancer struct {
	Queues []Queue
	Rules  []QueryRule
	// EditsAside is true while a galeratop has put other people's pending edits aside. That lasts only a moment, unless
	// it loses its connection.
	EditsAside bool
	// ListsSessions is true for an HAProxy whose socket tells which connections come through it.
	ListsSessions bool
}

// Queue is a pool of a balancer whose connections are all in use.
type Queue struct {
	Pool  string
	Limit int64
	// Waiting is how many clients wait for a connection, and Wait for how long: the longest at ProxySQL, and an estimate
	// at HAProxy.
	Waiting int
	Wait    time.Duration
	// Refused is true if clients were given up on since the last reading.
	Refused bool
	// Frontend is true for HAProxy's limit of sessions. Its clients wait in the kernel, where nobody counts them.
	Frontend bool
	// Idle is the client host with the most idle connections, and Running the commonest statement. Only ProxySQL tells.
	Idle, Running Occupant
	// Connections are the sessions that have a connection of the pool. Only ProxySQL tells.
	Connections []Connection
}

// Occupant is some connections of a pool that have something in common.
type Occupant struct {
	User, Host string
	Form       string // of their statement
	Count      int
}

// QueryRule stands for the rules that one run of galeratop has added to a ProxySQL.
type QueryRule struct {
	// By, which is user@host, and Until are in their comment, and tell one run from another.
	By    string
	Until time.Time
	User  string // the account whose statements it matches
	// Digest is the first that it matches, and Text is the statement of that.
	Digest, Text string
	// Diverts is true if it holds the statement back only outside transactions. Otherwise it rolls the transaction back.
	Diverts bool
	// Wait is the site's own mysql-connect_timeout_server_max, if the rule has shortened that.
	Wait time.Duration
}

// Same reports whether two are the rules of one run.
func (r QueryRule) Same(other QueryRule) bool { return r.By == other.By && r.Until.Equal(other.Until) }
