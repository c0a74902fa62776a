package model

import (
	"strconv"
	"strings"
	"time"
)

// Sample is what one node said at one time.
type Sample struct {
	At        time.Time     `json:"at"`      // when the status arrived, by this machine's clock
	Took      time.Duration `json:"took_ns"` // both fast statements, network included
	Server    Server        `json:"server"`
	Status    Status        `json:"status"`
	Processes Processes     `json:"processes"`
	Slow      Slow          `json:"slow"`
}

// Server is who answered, read once for each connection.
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
	// ReportHost is how the server calls itself to the sources that it replicates from; "": not
	// at all.
	ReportHost string `json:"report_host,omitempty"`
	SparePort  Num    `json:"spare_port"` // extra_port or admin_port; 0 when there is none
	// Connected is when this connection began: only a server that lost it can have restarted.
	Connected time.Time `json:"-"`
}

// Announced is a list of client addresses as the group has it, with the ports that
// it lacks. MariaDB announces port 0 unless an option file says where it listens
// (wsrep_node_incoming_address AUTO, with port left at its default): the others are
// taken to listen where this server does.
func (s *Server) Announced(list string) string {
	if !strings.Contains(list, ":0") {
		return list
	}
	all := strings.Split(list, ",")
	for i, address := range all {
		if host, ok := strings.CutSuffix(strings.TrimSpace(address), ":0"); ok {
			all[i] = host + ":" + strconv.FormatInt(s.Port.Or(usualPort), 10)
		}
	}
	return strings.Join(all, ",")
}

// usualPort is where servers listen for clients.
const usualPort = 3306

// Slow holds what is read seldom or on demand; every part has its own time and
// is nil until it was first read.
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

// Reading says when a slow subject was read and what went wrong.
type Reading struct {
	At    time.Time     `json:"at"`      // when the answer was complete
	Took  time.Duration `json:"took_ns"` // network and connecting included
	Error string        `json:"error,omitempty"`
	Grant string        `json:"grant,omitempty"` // the privilege that was missing
}

// BinaryLogs are what a server still has for its replicas.
type BinaryLogs struct {
	Reading
	Oldest string `json:"oldest,omitempty"` // "" where there are none
	Newest string `json:"newest,omitempty"` // the one that is being written
	// Purged is the GTIDs that only binary logs had that are gone: those before the oldest.
	Purged string `json:"purged,omitempty"`
}

// Clock is a server's own time at some moment while it was asked for it.
type Clock struct {
	Reading
	Server time.Time `json:"server"`
}

// Ahead is how far the server's clock is ahead of this machine's, give or take
// the doubt.
func (c *Clock) Ahead() (ahead, doubt time.Duration) {
	doubt = c.Took / 2
	return c.Server.Sub(c.At.Add(-doubt)), doubt
}

// Files are the files of a server's own tables, which no ordinary work writes anew.
type Files struct {
	Reading
	// Age is that of the oldest, in seconds by the server's own clock. If they are younger
	// than the server's process, its data came while it ran: by SST. Only MariaDB tells.
	Age Num `json:"age_seconds"`
}

// Variables are the global variables that a pane shows, by lower-case name.
type Variables struct {
	Reading
	// SemiSync says whether commits wait for a replica; unknown unless the settings ask for that.
	SemiSync Flag              `json:"semi_sync,omitzero"`
	Values   map[string]string `json:"values"`
}

// Provider returns one option out of wsrep_provider_options, "" when absent.
func (v *Variables) Provider(option string) string {
	if v == nil {
		return ""
	}
	return ProviderOptions(v.Values["wsrep_provider_options"])[option]
}

// Members are the members of the group as a node's membership table lists them.
// The table is written on Primary views only, so outside of one it lists members
// that are long gone.
type Members struct {
	Reading
	Rows []Member `json:"rows"`
}

// GroupView says since when the node's last Primary view has been as it is, by the
// server's own clock.
type GroupView struct {
	Reading
	Age   time.Duration `json:"age_ns"` // at Reading.At
	Known bool          `json:"known"`  // servers do not always tell
}

// Member is one row of the membership table.
type Member struct {
	UUID    string `json:"uuid"` // wsrep_gcomm_uuid of the member
	Name    string `json:"name"`
	Address string `json:"address"` // client address; empty for an arbitrator
}

// ArbitratorName is the node name under which garbd joins unless it is told
// another.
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

// Subject names a part of Slow; panes say which they show.
type Subject uint16

// The slow subjects; a set of them is a bit mask.
const (
	SubjectVariables Subject = 1 << iota
	SubjectMembers
	SubjectTransactions
	SubjectDigests
	// SubjectProcesses asks for processes in full on every tick: whole statements,
	// milliseconds, rows and memory, where a glance does without.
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

// Reading is when and how well a subject was read; nil before it was.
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

// Take copies one subject out of another reading.
func (s *Slow) Take(subject Subject, from *Slow) {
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

// Build is the version without the suffix -log, which only says that the server writes a binary, general or slow log.
func (s *Server) Build() string { return strings.TrimSuffix(s.Version, "-log") }
