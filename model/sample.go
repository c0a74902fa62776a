package model

import (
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
	// Connected is when this connection began: only a server that lost it can have restarted.
	Connected time.Time `json:"-"`
}

// FillPorts replaces port 0 in a list of incoming addresses with this server's port. MariaDB announces port 0 if
// wsrep_node_incoming_address is AUTO and no option file sets the port.
func (s *Server) FillPorts(list string) string {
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

// Slow holds data that is read rarely or on demand. Each part has its own timestamp and is nil until first read.
type Slow struct {
	Variables    *Variables    `json:"variables,omitempty"`
	Members      *Members      `json:"members,omitempty"`
	View         *GroupView    `json:"view,omitempty"`
	Transactions *Transactions `json:"transactions,omitempty"`
	Digests      *Digests      `json:"digests,omitempty"`
	Clock        *Clock        `json:"clock,omitempty"`
	Locks        *Locks        `json:"locks,omitempty"`
	Settings     *Settings     `json:"settings,omitempty"`
	Files        *Files        `json:"files,omitempty"`
	Replication  *Replication  `json:"replication,omitempty"`
	Registry     *Registry     `json:"registry,omitempty"`
	Disks        *Disks        `json:"disks,omitempty"`
	BinaryLogs   *BinaryLogs   `json:"binary_logs,omitempty"`
}

// Reading records when a slow subject was read, and any error.
type Reading struct {
	At    time.Time     `json:"at"`      // when the answer was complete
	Took  time.Duration `json:"took_ns"` // network and connecting included
	Error string        `json:"error,omitempty"`
	Grant string        `json:"grant,omitempty"` // the privilege that was missing
}

// BinaryLogs describes the binary logs that a server still has.
type BinaryLogs struct {
	Reading
	Oldest string `json:"oldest,omitempty"` // "" where there are none
	Newest string `json:"newest,omitempty"` // the one that is being written
	// Purged holds the GTIDs that precede the oldest binary log.
	Purged string `json:"purged,omitempty"`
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
	Left int           `json:"left_out"`
}

// Transaction is one open InnoDB transaction.
type Transaction struct {
	Thread   uint64        `json:"thread"`
	State    string        `json:"state"`
	Age      time.Duration `json:"age_ns"` // by the server's own clock
	Modified int64         `json:"rows_modified"`
	Locked   int64         `json:"rows_locked"`
}

// Subject identifies a part of Slow; panes declare the ones they need.
type Subject uint16

// The slow subjects; a set of them is a bit mask.
const (
	SubjectVariables Subject = 1 << iota
	SubjectMembers
	SubjectTransactions
	SubjectDigests
	// SubjectProcesses requests the full process list on every tick, with whole statements, milliseconds, rows and
	// memory.
	SubjectProcesses
	SubjectClock
	SubjectLocks
	SubjectSettings
	SubjectFiles
	SubjectView
	SubjectReplication
	SubjectDisks
	SubjectBinaryLogs
	SubjectRegistry
)

// Reading returns a subject's read status, or nil if it has not been read.
func (s *Slow) Reading(subject Subject) *Reading {
	switch subject {
	case SubjectVariables:
		return readingOf(s.Variables, func(p *Variables) *Reading { return &p.Reading })
	case SubjectMembers:
		return readingOf(s.Members, func(p *Members) *Reading { return &p.Reading })
	case SubjectView:
		return readingOf(s.View, func(p *GroupView) *Reading { return &p.Reading })
	case SubjectTransactions:
		return readingOf(s.Transactions, func(p *Transactions) *Reading { return &p.Reading })
	case SubjectDigests:
		return readingOf(s.Digests, func(p *Digests) *Reading { return &p.Reading })
	case SubjectClock:
		return readingOf(s.Clock, func(p *Clock) *Reading { return &p.Reading })
	case SubjectLocks:
		return readingOf(s.Locks, func(p *Locks) *Reading { return &p.Reading })
	case SubjectSettings:
		return readingOf(s.Settings, func(p *Settings) *Reading { return &p.Reading })
	case SubjectFiles:
		return readingOf(s.Files, func(p *Files) *Reading { return &p.Reading })
	case SubjectReplication:
		return readingOf(s.Replication, func(p *Replication) *Reading { return &p.Reading })
	case SubjectDisks:
		return readingOf(s.Disks, func(p *Disks) *Reading { return &p.Reading })
	case SubjectBinaryLogs:
		return readingOf(s.BinaryLogs, func(p *BinaryLogs) *Reading { return &p.Reading })
	case SubjectRegistry:
		return readingOf(s.Registry, func(p *Registry) *Reading { return &p.Reading })
	}
	return nil
}

func readingOf[T any](part *T, of func(*T) *Reading) *Reading {
	if part == nil {
		return nil
	}
	return of(part)
}

// CopySubject copies one subject from another Slow.
func (s *Slow) CopySubject(subject Subject, from *Slow) {
	switch subject {
	case SubjectVariables:
		s.Variables = from.Variables
	case SubjectMembers:
		s.Members = from.Members
	case SubjectView:
		s.View = from.View
	case SubjectTransactions:
		s.Transactions = from.Transactions
	case SubjectDigests:
		s.Digests = from.Digests
	case SubjectClock:
		s.Clock = from.Clock
	case SubjectLocks:
		s.Locks = from.Locks
	case SubjectSettings:
		s.Settings = from.Settings
	case SubjectFiles:
		s.Files = from.Files
	case SubjectReplication:
		s.Replication = from.Replication
	case SubjectDisks:
		s.Disks = from.Disks
	case SubjectBinaryLogs:
		s.BinaryLogs = from.BinaryLogs
	case SubjectRegistry:
		s.Registry = from.Registry
	}
}

// Build returns the version without the suffix -log, which only means that a binary, general or slow log is enabled.
func (s *Server) Build() string { return strings.TrimSuffix(s.Version, "-log") }
