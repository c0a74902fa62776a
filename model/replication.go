package model

import (
	"slices"
	"strconv"
	"strings"
	"time"
)

// Replication is a server's asynchronous replication status: its configured sources, running or not, and its own
// position.
type Replication struct {
	Reading
	// Applies is visible to accounts of any privilege, but only on MariaDB.
	Applies Flag     `json:"applies"`
	Sources []Source `json:"sources"`
	// Position is the GTIDs in the server's own binary log, or all that it has executed
	// (MySQL); "" where there are none.
	Position string `json:"position,omitempty"`
	// Logged is the last GTID of each domain and server in a MariaDB server's binary log.
	Logged string `json:"logged,omitempty"`
	Domain Num    `json:"domain"` // the domain of a MariaDB server's own GTIDs
	// Beats are the rows of pt-heartbeat tables.
	Beats []Heartbeat `json:"heartbeats,omitempty"`
	// Keyless lists tables without a primary or unique key that a lagging replica is changing.
	Keyless []string `json:"keyless,omitempty"`
	// Group lists the MySQL Group Replication members that the server sees, if any.
	Group []GroupMember `json:"group,omitempty"`
}

// Heartbeat is one source's row in the heartbeat table of the queried server.
type Heartbeat struct {
	Server int64 `json:"server_id"`
	// Written uses the writer's clock and time zone, so it is comparable only with the same row on another server.
	Written time.Time `json:"written"`
	// Age is measured by the queried server's clock.
	Age time.Duration `json:"age_ns"`
	// Live is true if the row is still being updated on its source.
	Live bool `json:"live"`
}

// GroupMember is a member of MySQL Group Replication.
type GroupMember struct {
	Host  string `json:"host"`
	Port  Num    `json:"port"`
	State string `json:"state"` // ONLINE, RECOVERING, UNREACHABLE, ERROR or OFFLINE
	Role  string `json:"role"`  // PRIMARY or SECONDARY; "" while it is not ONLINE
	Own   bool   `json:"own"`   // the server itself
}

// Online reports whether the member's state is ONLINE.
func (m *GroupMember) Online() bool { return m.State == "ONLINE" }

// Name returns the member's address for display.
func (m *GroupMember) Name() string { return strings.TrimSuffix(hostPort(m.Host, m.Port), ":3306") }

// GroupMembership returns the server's own MySQL Group Replication entry, or nil if it is not in a group.
func (n *Node) GroupMembership() *GroupMember {
	if n.Sample == nil || n.Sample.Slow.Replication == nil {
		return nil
	}
	group := n.Sample.Slow.Replication.Group
	if i := slices.IndexFunc(group, func(m GroupMember) bool { return m.Own && m.State != "OFFLINE" }); i >= 0 {
		return &group[i]
	}
	return nil
}

// LeftGroup reports whether the server has Group Replication, and is in no group.
func (n *Node) LeftGroup() bool {
	return n.Sample != nil && n.Sample.Slow.Replication != nil && n.GroupMembership() == nil && len(n.Sample.Slow.Replication.Group) > 0
}

// Source is one replication link, as reported by the replica.
type Source struct {
	Connection string `json:"connection,omitempty"` // its name, where there are several
	Host       string `json:"host"`
	Port       Num    `json:"port"`
	ServerID   Num    `json:"server_id"`
	User       string `json:"user,omitempty"`
	Receives   Flag   `json:"receives"` // unknown while it is connecting
	Applies    Flag   `json:"applies"`
	// IOError and SQLError are why either thread stopped, or cannot connect.
	IOError  ReplicationError `json:"io_error,omitzero"`
	SQLError ReplicationError `json:"sql_error,omitzero"`
	State    string           `json:"state,omitempty"` // of the applier thread
	// Behind is Seconds_Behind: the age of the event being applied. It ignores events not yet received, and is unknown
	// while either thread is stopped.
	Behind   Num         `json:"seconds_behind"`
	Delay    Num         `json:"delay_s"` // configured delay
	Received LogPosition `json:"received"`
	Executed LogPosition `json:"executed"`
	GTID     bool        `json:"gtid"`                // it replicates by GTID, not by file and position
	GotGTID  string      `json:"got_gtid,omitempty"`  // received
	DoneGTID string      `json:"done_gtid,omitempty"` // applied
	// FailedGTID is the transaction that failed, if the server reports it (MySQL).
	FailedGTID string `json:"failed_gtid,omitempty"`
	// Failed are the first statements and row events of that transaction, where the relay log can be read.
	Failed []string `json:"failed,omitempty"`
	// RelayFile and RelayPos are the applier's position in the relay log.
	RelayFile string `json:"relay_file,omitempty"`
	RelayPos  Num    `json:"relay_pos,omitzero"`
	Waiting   Num    `json:"relay_bytes,omitzero"` // relay logs on the replica's disk
	Filtered  bool   `json:"filtered,omitempty"`   // replication filters are set
	// Filters lists the filters, such as Replicate_Ignore_DB=test.
	Filters   string `json:"filters,omitempty"`
	Encrypted Flag   `json:"encrypted,omitzero"` // it asks its source for TLS
	// Applied and Applying are the seconds since the original commit of the last applied and of the current
	// transaction, by the replica's clock. MySQL reports both since 8.0, MariaDB the first since 11.6.
	Applied  Num `json:"applied_age_s,omitzero"`
	Applying Num `json:"applying_age_s,omitzero"`
	// Late is the lag in seconds by the best available measure, named in LateBy. Unknown if there is nothing better
	// than Behind.
	Late   Num        `json:"late_s,omitzero"`
	LateBy LagMeasure `json:"late_by,omitempty"`
	// Chain counts from the origin where the source is a replica itself, or may be behind for another reason; else nil.
	Chain *Chain `json:"chain,omitempty"`
	// Retried counts the transactions retried after a deadlock or lock wait timeout since it started.
	Retried Num      `json:"retried,omitzero"`
	Workers []Worker `json:"workers,omitempty"` // parallel appliers (MySQL)
}

// Worker is one of the parallel appliers of a link.
type Worker struct {
	ID    int64  `json:"id"`
	State string `json:"state,omitempty"` // what it does or waits for
	// Retries counts the retries of its current transaction.
	Retries int64 `json:"retries,omitempty"`
	// Busy is the share of time spent in transactions since the previous reading, from 0 to 1.
	Busy Real `json:"busy,omitzero"`
	// Done and Spent are the transactions applied since it started, and the nanoseconds spent in them.
	Done  Num `json:"-"`
	Spent Num `json:"-"`
}

// LagMeasure is how a replica's lag was measured.
type LagMeasure string

// The lag measures, best first.
const (
	ByHeartbeat LagMeasure = "heartbeat" // the row of a heartbeat table on both sides
	ByCommit    LagMeasure = "commit"    // when a transaction was committed on the source
	ByPosition  LagMeasure = "position"  // when the source had written what the replica lacks: a lower bound
	ByServer    LagMeasure = ""          // Seconds_Behind
)

// String describes the measure.
func (p LagMeasure) String() string {
	switch p {
	case ByHeartbeat:
		return "the heartbeat table"
	case ByCommit:
		return "commit times"
	case ByPosition:
		return "what the source wrote since"
	case ByServer:
	}
	return "Seconds_Behind"
}

// ReplicationError is the last error of a replication thread.
type ReplicationError struct {
	Code int64  `json:"code"`
	Text string `json:"text"`
}

// LogPosition is a position in a source's binary log.
type LogPosition struct {
	File string `json:"file"`
	Pos  int64  `json:"pos"`
}

func (l LogPosition) String() string {
	if l.File == "" {
		return "nothing yet"
	}
	return l.File + ":" + strconv.FormatInt(l.Pos, 10)
}

// Before reports whether l precedes o in the same server's log.
func (l LogPosition) Before(o LogPosition) bool {
	if l.File == o.File {
		return l.Pos < o.Pos
	}
	return LogBefore(l.File, o.File)
}

// LogBefore reports whether a binary log comes before another of the same server. Their numbers
// grow by a digit after 999999.
func LogBefore(file, other string) bool {
	base, number := cutLog(file)
	otherBase, otherNumber := cutLog(other)
	return base == otherBase && number != "" && (len(number) < len(otherNumber) || len(number) == len(otherNumber) && number < otherNumber)
}

func cutLog(file string) (base, number string) {
	i := strings.LastIndexByte(file, '.')
	return file[:i+1], file[i+1:]
}

// Error returns the applier's error, or else the receiver's, which may clear by itself.
func (s *Source) Error() ReplicationError {
	if s.SQLError.Code != 0 {
		return s.SQLError
	}
	return s.IOError
}

// Running reports whether both threads are running.
func (s *Source) Running() bool { return s.Receives == On && s.Applies == On }

// Idle reports whether both threads are stopped.
func (s *Source) Idle() bool { return s.Receives == Off && s.Applies == Off }

// Age returns how many seconds the replica is behind the origin of the writes, by the best available measure.
func (s *Source) Age() Num {
	if s.Chain != nil {
		return s.Chain.Age
	}
	return s.LinkAge()
}

// LinkAge returns how many seconds the replica is behind its own source.
func (s *Source) LinkAge() Num {
	if s.Late.Known {
		return s.Late
	}
	return s.Behind
}

// Lag returns Age minus the configured delays. Behind a stalled source it is never 0, but unknown.
func (s *Source) Lag() Num {
	age := s.Age()
	if !age.Known || s.Stalled() && age.V <= s.Delayed() {
		return Num{}
	}
	return N(max(0, age.V-s.Delayed()))
}

// Dumps returns the number of Binlog Dump threads.
func (s *Sample) Dumps() int { return len(s.DumpHosts()) }

// DumpHosts returns the client hosts of the Binlog Dump threads.
func (s *Sample) DumpHosts() []string {
	var out []string
	for i := range s.Processes.Rows {
		if p := &s.Processes.Rows[i]; strings.HasPrefix(p.Command, "Binlog Dump") {
			out = append(out, p.Host[:max(strings.LastIndexByte(p.Host, ':'), 0)]) // IPv6 has no brackets there
		}
	}
	return out
}

// Links returns the node's replication links, or nil if they were not read.
func (n *Node) Links() []Source {
	if n.Sample == nil || n.Sample.Slow.Replication == nil {
		return nil
	}
	return n.Sample.Slow.Replication.Sources
}

// WithoutGalera reports whether the server ran without Galera when it last answered:
// wsrep is off, or there is no provider.
func (n *Node) WithoutGalera() bool {
	if n.Sample == nil {
		return false
	}
	s, server := n.Status(), &n.Sample.Server
	if s.Galera() && !strings.EqualFold(s.ClusterStatus, Disconnected) || s.State() == StateInconsistent {
		return false
	}
	return server.WsrepOn == Off || strings.EqualFold(server.Provider, "none") || !s.Galera()
}

// Replicates reports whether the server is an asynchronous replica; unknown until queried, or if the account may not
// check.
func (n *Node) Replicates() Flag {
	if n.Sample == nil {
		return Unknown
	}
	r := n.Sample.Slow.Replication
	switch {
	case r != nil && (len(r.Sources) > 0 || r.Applies == On):
		return On
	case slices.ContainsFunc(n.Sample.Processes.Rows, Process.replicates):
		return On
	case r == nil || r.Error != "":
		return Unknown
	}
	return Off
}

// replicates reports whether the thread is a replication receiver or applier.
func (p Process) replicates() bool {
	if p.User != SystemUser {
		return false
	}
	return slices.Contains([]string{"Slave_IO", "Slave_SQL", "Slave_worker"}, p.Command) ||
		strings.HasPrefix(p.State, "Waiting for master to send event") || strings.HasPrefix(p.State, "Waiting for source to send event")
}

// IsReplica reports whether the server is an asynchronous replica rather than a member: it replicates, runs without
// Galera, and either has no cluster address or receives from a member. If it has never answered, its source is
// believed.
func (s *Snapshot) IsReplica(n *Node) bool {
	if n.RegisteredOnly() {
		return true
	}
	if !n.WithoutGalera() || n.Replicates() != On || n.Sample.Slow.Variables == nil {
		return false
	}
	return strings.TrimSpace(n.Setting("wsrep_cluster_address")) == "" || s.fedByMember(n)
}

// Feeds reports whether a known server replicates from the node.
func (s *Snapshot) Feeds(n *Node) bool { return len(s.Replicas(n)) > 0 }

// Replicas returns the known servers with a link from the node, running or not.
func (s *Snapshot) Replicas(n *Node) []*Node {
	var out []*Node
	for _, o := range s.Nodes {
		if o != n && s.LinkFrom(n, o) != nil {
			out = append(out, o)
		}
	}
	return out
}

// IsExternalSource reports whether the server is a replication source outside any cluster. If it has never answered,
// its replica is believed.
func (s *Snapshot) IsExternalSource(n *Node) bool {
	if n.Sample == nil {
		return n.Origin
	}
	return n.WithoutGalera() && len(n.Links()) == 0 && s.Feeds(n)
}

// Plain reports whether the server answered, runs without Galera and is not set up for it.
func (n *Node) Plain() bool {
	return n.Sample != nil && n.WithoutGalera() && n.Sample.Server.Peers == "" && strings.TrimSpace(n.Setting("wsrep_cluster_address")) == ""
}

// PlainOnly reports whether none of the servers uses Galera. A source that never answered is assumed not to, unless
// other servers are unreachable too: they may all be members of a cluster that is down.
func (s *Snapshot) PlainOnly() bool {
	plain, origins, strange := false, false, false
	for _, n := range s.Nodes {
		switch {
		case n.RegisteredOnly():
		case n.Sample == nil && s.Feeds(n):
			origins = true
		case n.Sample == nil:
			strange = true
		case !n.Plain():
			return false
		case len(n.Links()) == 0 || s.Feeds(n) || !s.knowsSources(n):
			plain = true
		}
	}
	return plain || origins && !strange
}

// knowsSources reports whether any source of the node is in the snapshot.
func (s *Snapshot) knowsSources(n *Node) bool {
	return slices.ContainsFunc(n.Links(), func(l Source) bool { return s.SourceOf(&l) != nil })
}

// fedByMember reports whether the server receives from a node that is known and runs
// with Galera.
func (s *Snapshot) fedByMember(n *Node) bool {
	return slices.ContainsFunc(n.Links(), func(l Source) bool {
		from := s.SourceOf(&l)
		return l.Receives == On && from != nil && from.Sample != nil && !from.WithoutGalera()
	})
}

// roleTimeout limits how long RolePending holds.
const roleTimeout = 10 * time.Second

// RolePending reports whether the queries that determine the role of a non-Galera server are still outstanding.
func (s *Snapshot) RolePending(n *Node) bool {
	return n.Up() && n.WithoutGalera() && (n.Sample.Slow.Replication == nil || n.Sample.Slow.Variables == nil) && !n.Since.IsZero() && s.At.Sub(n.Since) < roleTimeout
}

// SourceNames returns the display names of the node's sources.
func (s *Snapshot) SourceNames(n *Node) []string {
	links := n.Links()
	names := make([]string, 0, len(links))
	for i := range links {
		names = append(names, s.SourceName(&links[i]))
	}
	return names
}

// SourceName returns the display name of a link's source.
func (s *Snapshot) SourceName(l *Source) string {
	if n := s.SourceOf(l); n != nil {
		return n.Name
	}
	return strings.TrimSuffix(l.Address(), ":3306")
}

// LinkFrom returns the replica's link from source, or nil.
func (s *Snapshot) LinkFrom(source, replica *Node) *Source {
	links := replica.Links()
	for i := range links {
		if s.SourceOf(&links[i]) == source {
			return &links[i]
		}
	}
	return nil
}

// SourceOf returns the node that matches a link's host and port, or nil.
func (s *Snapshot) SourceOf(l *Source) *Node {
	address := l.Address()
	i := slices.IndexFunc(s.Nodes, func(n *Node) bool { return n.HasAddress(address) })
	if i < 0 {
		i = slices.IndexFunc(s.Nodes, func(n *Node) bool {
			return n.Sample != nil && n.Sample.Server.Port == N(l.Port.Or(defaultPort)) && slices.Contains(n.Hosts(), l.Host)
		})
	}
	if i < 0 {
		return nil
	}
	return s.Nodes[i]
}

// Address returns the source's host:port.
func (s *Source) Address() string { return hostPort(s.Host, s.Port) }

func hostPort(host string, port Num) string {
	if strings.Contains(host, ":") {
		host = "[" + host + "]"
	}
	return host + ":" + strconv.FormatInt(port.Or(defaultPort), 10)
}

// Members returns the snapshot without servers that would be mistaken for broken members: asynchronous replicas,
// external sources and members of linked clusters. If no server uses Galera, it keeps them all.
func (s *Snapshot) Members() *Snapshot {
	abroad := s.LinkedClusters()
	if s.PlainOnly() || abroad == nil && !slices.ContainsFunc(s.Nodes, s.isExternal) {
		return s
	}
	return s.Only(func(n *Node) bool { return abroad[n.ID] == "" && !s.isExternal(n) })
}

func (s *Snapshot) isExternal(n *Node) bool { return s.IsReplica(n) || s.IsExternalSource(n) }

// Registry lists the replicas registered with a source.
type Registry struct {
	Reading
	Rows []Registered `json:"rows"`
}

// Registered is a replica as it registered with its source. It is untrusted: any replication account can claim
// anything.
type Registered struct {
	ServerID Num    `json:"server_id"`
	Host     string `json:"host,omitempty"` // report_host, rarely set
	Port     Num    `json:"port"`
}

// Address returns the client address that the replica claims.
func (r *Registered) Address() string { return hostPort(r.Host, r.Port) }

// RegisteredOnly reports whether the node has never answered and is known only from a source's list of replicas.
func (n *Node) RegisteredOnly() bool { return n.Sample == nil && n.FedBy != "" && n.Member.IsZero() }

// Matches reports whether the server has this entry's server_id and report_host.
func (r *Registered) Matches(server *Server, variables *Variables) bool {
	return variables != nil && r.ServerID.Known && ParseNum(variables.Values["server_id"]) == r.ServerID && (server.ReportHost == r.Host || server.ReportHost == "")
}

// Unwatched returns how many replicas of the node are not monitored. It prefers the registry, because other binary log
// readers do not register.
func (s *Snapshot) Unwatched(n *Node) int {
	if !n.Up() || n.Sample.Dumps() == 0 {
		return 0
	}
	r, known := n.Sample.Slow.Registry, 0
	if r == nil || r.Error != "" {
		for _, o := range s.Replicas(n) {
			if o.Up() {
				known++ // even if stopped: an idle source keeps the connection
			}
		}
		return max(n.Sample.Dumps()-known, 0)
	}
	for i := range r.Rows {
		row := &r.Rows[i]
		if slices.ContainsFunc(s.Nodes, func(o *Node) bool {
			return o.Sample != nil && (row.Host != "" && o.HasAddress(row.Address()) || row.Matches(&o.Sample.Server, o.Sample.Slow.Variables))
		}) {
			known++
		}
	}
	return len(r.Rows) - known
}

// UnseenReplicas returns the RegisteredOnly replicas of the node.
func (s *Snapshot) UnseenReplicas(n *Node) []*Node {
	var out []*Node
	for _, o := range s.Nodes {
		if o.RegisteredOnly() && o.FedBy == n.ID {
			out = append(out, o)
		}
	}
	return out
}
