package model

import (
	"regexp"
	"strconv"
	"strings"
	"time"
)

// Sample is the result of one poll of a node.
type Sample struct {
	At        time.Time     `json:"at"`      // when the status arrived, by this machine's clock
	Took      time.Duration `json:"took_ns"` // both fast statements, network included
	Server    Server        `json:"server"`
	Status    Status        `json:"status"`
	Processes Processes     `json:"processes"`
	Slow      Slow          `json:"slow"`
	// Counts is the newest reading of the counters, which several samples may share. Findings carry what matters of it.
	Counts *Counts `json:"-"`
	// OwnQuestions counts what this process has added to Questions, from an arbitrary start.
	OwnQuestions int64 `json:"-"`
}

// Server identifies the server that answered. It is read once per connection.
type Server struct {
	Flavour     Flavour `json:"flavour"`
	Version     string  `json:"version"` // as the server prints it
	Release     Release `json:"release"`
	Comment     string  `json:"comment,omitempty"`
	Hostname    string  `json:"hostname"`
	Port        Num     `json:"port"`
	UUID        string  `json:"uuid"`          // tells servers apart that answer at one address
	UID         string  `json:"uid,omitempty"` // server_uid or server_uuid: outlives names and addresses, but clones share it
	PerfSchema  Flag    `json:"performance_schema"`
	CanSeeAll   bool    `json:"can_see_all"` // has PROCESS
	NodeName    string  `json:"node_name,omitempty"`
	ClusterName string  `json:"cluster_name,omitempty"`
	Incoming    string  `json:"incoming_address,omitempty"` // how the group knows the node
	WsrepOn     Flag    `json:"wsrep_on"`                   // unknown on servers without wsrep
	Provider    string  `json:"provider,omitempty"`         // path of the provider library; "none" or empty without one
	Peers       string  `json:"cluster_address,omitempty"`  // wsrep_cluster_address when this connection began
	// ReportHost is the host name that the server registers with its sources, if any.
	ReportHost string `json:"report_host,omitempty"`
	SparePort  Num    `json:"spare_port"` // extra_port or admin_port; 0 when there is none
	PIDFile    string `json:"-"`
	// User is the account that this connection logged in with.
	User string `json:"-"`
	// MaxConnections is max_connections when this connection began: a full server refuses the one that reads variables.
	MaxConnections Num `json:"-"`
	// MaxPrepared is max_prepared_stmt_count when this connection began.
	MaxPrepared Num `json:"-"`
	// Connected is when this connection began: only a server that lost it can have restarted.
	Connected time.Time `json:"-"`
}

// boundTwice matches what MariaDB announces if bind_address lists loopback too: one member, though it has a comma.
var boundTwice = regexp.MustCompile(`(^|,)(?:([0-9.]+),127\.0\.0\.1|127\.0\.0\.1,([0-9.]+)):`)

// FillPorts replaces port 0 in a list of incoming addresses with this server's port. MariaDB announces port 0 if
// wsrep_node_incoming_address is AUTO and no option file sets the port.
func (s *Server) FillPorts(list string) string {
	if strings.Contains(list, "127.0.0.1") {
		list = boundTwice.ReplaceAllString(list, "$1$2$3:")
	}
	if !strings.Contains(list, ":0") {
		return list
	}
	all := strings.Split(list, ",")
	for i, address := range all {
		if host, ok := strings.CutSuffix(strings.TrimSpace(address), ":0"); ok {
			all[i] = host + ":" + strconv.FormatInt(s.Port.Or(defaultPort), 10)
		}
	}
	return strings.Join(all, ",")
}

const defaultPort = 3306

// BinaryLogs describes the binary logs that a server still has.
type BinaryLogs struct {
	Reading
	Oldest string `json:"oldest,omitempty"` // "" where there are none
	Newest string `json:"newest,omitempty"` // the one that is being written
	// Purged holds the GTIDs that precede the oldest binary log.
	Purged string `json:"purged,omitempty"`
	// DoDB and IgnoreDB are binlog_do_db and binlog_ignore_db, if FiltersRead. Only MariaDB from 11.2 has variables for them.
	DoDB        string `json:"do_db,omitempty"`
	IgnoreDB    string `json:"ignore_db,omitempty"`
	FiltersRead bool   `json:"filters_read,omitempty"`
}

// Clock is the server's time at some moment during the query.
type Clock struct {
	Reading
	Server time.Time `json:"server"`
}

// Ahead returns how far the server's clock is ahead of this machine's, and the margin of error.
func (c *Clock) Ahead() (ahead, doubt time.Duration) {
	doubt = c.Took / 2
	return c.Server.Sub(c.At.Add(-doubt)), doubt
}

// Files describes the files of the system tables, which normal operation never recreates.
type Files struct {
	Reading
	// Age is the age of the oldest, in seconds by the server's clock (MariaDB only). Files newer than the server
	// process arrived by SST.
	Age Num `json:"age_seconds"`
}

// Variables are the global variables that a pane shows, by lower-case name.
type Variables struct {
	Reading
	// SemiSync is whether commits wait for a replica; unknown unless semi-sync is enabled.
	SemiSync Flag              `json:"semi_sync,omitzero"`
	Values   map[string]string `json:"values"`
}

// Members is a node's membership table. It is written only on Primary views, so it is stale on a non-Primary node.
type Members struct {
	Reading
	Rows []Member `json:"rows"`
}

// GroupView is the age of the node's last Primary view, by the server's clock.
type GroupView struct {
	Reading
	Age   time.Duration `json:"age_ns"` // at Reading.At
	Known bool          `json:"known"`  // not all servers report it
}

// Member is one row of the membership table.
type Member struct {
	UUID    string `json:"uuid"` // wsrep_gcomm_uuid of the member
	Name    string `json:"name"`
	Address string `json:"address"` // client address; empty for an arbitrator
}

// ArbitratorName is garbd's default node name.
const ArbitratorName = "garb"

// Transactions are the open InnoDB transactions of a node, the oldest first.
type Transactions struct {
	Reading
	Rows []Transaction `json:"rows"`
	Left int           `json:"left_out"` // at least; see Complete
	// Keyless lists tables without a primary or unique key in which appliers are seeking rows.
	Keyless []string `json:"keyless,omitempty"`
	// Viewless lists the threads of Rows below REPEATABLE READ: they keep no read view between their statements.
	Viewless []uint64 `json:"viewless,omitempty"`
	// LockTables lists the idle threads of Rows that are under LOCK TABLES. With autocommit, such a thread has no row.
	LockTables []uint64 `json:"lock_tables,omitempty"`
	// Rollbacks are the transactions that are being undone, also those without a thread.
	Rollbacks []Rollback `json:"rollbacks,omitempty"`
}

// Complete reports whether a thread that is not among the rows had no transaction. The list may be nil.
func (t *Transactions) Complete() bool { return t != nil && t.Error == "" && t.Left == 0 }

// Transaction is one open InnoDB transaction.
type Transaction struct {
	Thread   uint64        `json:"thread"`
	State    string        `json:"state"`
	Age      time.Duration `json:"age_ns"` // by the server's own clock
	Modified int64         `json:"rows_modified"`
	Locked   int64         `json:"rows_locked"`
}

// Build returns the version without the suffix -log, which only means that a binary, general or slow log is enabled.
func (s *Server) Build() string { return strings.TrimSuffix(s.Version, "-log") }
