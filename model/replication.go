package model

import (
	"slices"
	"strconv"
	"strings"
	"time"
)

// Replication is what a server tells of asynchronous replication: whom it is told to
// follow, whether it does so or not, and how far it is itself.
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
	Domain Num    `json:"domain"` // in which a MariaDB server writes its own GTIDs
	// Beats are the rows of heartbeat tables, in which sources write the time (pt-heartbeat).
	Beats []Beat `json:"heartbeats,omitempty"`
	// Keyless are tables without a primary or unique key whose rows a late replica is changing.
	Keyless []string `json:"keyless,omitempty"`
	// Group are the members of MySQL Group Replication, as the server sees them; none: it is in no
	// such group.
	Group []GroupMember `json:"group,omitempty"`
}

// Beat is the last time that a server wrote into a heartbeat table, as the asked one has it.
type Beat struct {
	Server int64 `json:"server_id"`
	// Written is by the clock and in the time zone of whoever writes it: compared only with the
	// same row on another server.
	Written time.Time `json:"written"`
	// Age is by the clock of the server that was asked.
	Age time.Duration `json:"age_ns"`
	// Live says that it is still being written, on the server that it is about.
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

// Online reports whether the member takes part.
func (m *GroupMember) Online() bool { return m.State == "ONLINE" }

// Name is what the member is called where its name is not known.
func (m *GroupMember) Name() string { return strings.TrimSuffix(hostPort(m.Host, m.Port), ":3306") }

// GroupPlace is the server's own entry in its group of MySQL Group Replication; nil: it is in none.
func (n *Node) GroupPlace() *GroupMember {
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
	return n.Sample != nil && n.Sample.Slow.Replication != nil && n.GroupPlace() == nil && len(n.Sample.Slow.Replication.Group) > 0
}

// Source is one link to a server that another replicates from, as the replica tells it.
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
	State    string           `json:"state,omitempty"` // of the thread that applies
	// Behind is the server's own word (Seconds_Behind): the age of the event that is
	// being applied. It says nothing of what has yet to arrive, and is unknown while
	// either thread is stopped.
	Behind   Num    `json:"seconds_behind"`
	Delay    Num    `json:"delay_s"` // on purpose
	Received LogAt  `json:"received"`
	Executed LogAt  `json:"executed"`
	GTID     bool   `json:"gtid"`                // it follows by GTID, not by file and position
	GotGTID  string `json:"got_gtid,omitempty"`  // received
	DoneGTID string `json:"done_gtid,omitempty"` // applied
	// FailedGTID is the transaction that an error stopped it at, where the server names it (MySQL).
	FailedGTID string `json:"failed_gtid,omitempty"`
	// Failed are the first statements and row events of that transaction, where the relay log can be read.
	Failed []string `json:"failed,omitempty"`
	// RelayFile and RelayPos are where in its relay log it goes on.
	RelayFile string `json:"relay_file,omitempty"`
	RelayPos  Num    `json:"relay_pos,omitzero"`
	Waiting   Num    `json:"relay_bytes,omitzero"` // relay logs on the replica's disk
	Filtered  bool   `json:"filtered,omitempty"`   // it takes a part of what the source writes
	// Filters are the options that say which part, such as Replicate_Ignore_DB=test.
	Filters   string `json:"filters,omitempty"`
	Encrypted Flag   `json:"encrypted,omitzero"` // it asks its source for TLS
	// Applied and Applying are how many seconds ago the last transaction that was applied was
	// committed on the server that wrote it, and the one that is being applied, by the
	// replica's clock. Since MySQL 8.0; MariaDB tells the first since 11.6.
	Applied  Num `json:"applied_age_s,omitzero"`
	Applying Num `json:"applying_age_s,omitzero"`
	// Late is by how many seconds the replica's data are behind, by the best proof there is,
	// which LateBy names. Unknown where there is nothing better than Behind.
	Late   Num   `json:"late_s,omitzero"`
	LateBy Proof `json:"late_by,omitempty"`
	// Retried is how many transactions had to be applied again since it started, after a deadlock or
	// a wait for a lock that took too long.
	Retried Num      `json:"retried,omitzero"`
	Workers []Worker `json:"workers,omitempty"` // its parallel appliers, as MySQL tells them
}

// Worker is one of the parallel appliers of a link.
type Worker struct {
	ID    int64  `json:"id"`
	State string `json:"state,omitempty"` // what it does or waits for
	// Retries is how many times it has tried the transaction that it is applying anew.
	Retries int64 `json:"retries,omitempty"`
	// Busy is for which part of the time since the reading before it was in a transaction, from 0 to 1.
	Busy Real `json:"busy,omitzero"`
	// Done and Spent are how many transactions it has applied since it started, and for how many
	// nanoseconds it was in one.
	Done  Num `json:"-"`
	Spent Num `json:"-"`
}

// Proof is how a replica's lag is known.
type Proof string

// The proofs of a lag, the best first.
const (
	ByHeartbeat Proof = "heartbeat" // the row of a heartbeat table on both sides
	ByCommit    Proof = "commit"    // when a transaction was committed on the source
	ByPosition  Proof = "position"  // when the source had written what the replica lacks: a lower bound
	ByServer    Proof = ""          // Seconds_Behind
)

// String is where the figure comes from, in words.
func (p Proof) String() string {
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

// LogAt is a place in a source's binary log.
type LogAt struct {
	File string `json:"file"`
	Pos  int64  `json:"pos"`
}

func (l LogAt) String() string {
	if l.File == "" {
		return "nothing yet"
	}
	return l.File + ":" + strconv.FormatInt(l.Pos, 10)
}

// Before reports whether the place comes before another one in the same log.
func (l LogAt) Before(o LogAt) bool {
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

// Error is what keeps the link from working: that of applying before that of receiving,
// which goes on by itself.
func (s *Source) Error() ReplicationError {
	if s.SQLError.Code != 0 {
		return s.SQLError
	}
	return s.IOError
}

// Running reports whether both threads do their work.
func (s *Source) Running() bool { return s.Receives == On && s.Applies == On }

// Idle reports whether both threads are stopped.
func (s *Source) Idle() bool { return s.Receives == Off && s.Applies == Off }

// Age is by how many seconds the replica's data are behind, by the best proof there is.
func (s *Source) Age() Num {
	if s.Late.Known {
		return s.Late
	}
	return s.Behind
}

// Lag is by how many seconds the replica is late beyond what is wanted.
func (s *Source) Lag() Num {
	if age := s.Age(); age.Known {
		return N(max(0, age.V-s.Delay.Or(0)))
	}
	return Num{}
}

// Dumps is how many clients the server sends its binary log to, by its process list.
func (s *Sample) Dumps() int { return len(s.DumpsTo()) }

// DumpsTo are the hosts that these clients connect from, as the server knows them.
func (s *Sample) DumpsTo() []string {
	var out []string
	for i := range s.Processes.Rows {
		if p := &s.Processes.Rows[i]; strings.HasPrefix(p.Command, "Binlog Dump") {
			out = append(out, p.Host[:max(strings.LastIndexByte(p.Host, ':'), 0)]) // IPv6 has no brackets there
		}
	}
	return out
}

// Links are the links of a node, none where nothing is known.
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

// Replicates reports whether the server follows others by asynchronous replication;
// unknown while it was not asked, and where it does not tell this account.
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

// replicates reports whether the thread receives or applies what another server
// sends to its replicas.
func (p Process) replicates() bool {
	if p.User != SystemUser {
		return false
	}
	return slices.Contains([]string{"Slave_IO", "Slave_SQL", "Slave_worker"}, p.Command) ||
		strings.HasPrefix(p.State, "Waiting for master to send event") || strings.HasPrefix(p.State, "Waiting for source to send event")
}

// Replica reports whether the server is an asynchronous replica beside a cluster and
// no member of it: it replicates, runs without Galera, and either has no address of a
// group or receives what this one writes. One that never answered is taken for what its source says.
func (s *Snapshot) Replica(n *Node) bool {
	if n.Found() {
		return true
	}
	if !n.WithoutGalera() || n.Replicates() != On || n.Sample.Slow.Variables == nil {
		return false
	}
	return strings.TrimSpace(n.Setting("wsrep_cluster_address")) == "" || s.fedByMember(n)
}

// Feeds reports whether a known server replicates from the node.
func (s *Snapshot) Feeds(n *Node) bool { return len(s.Replicas(n)) > 0 }

// Replicas are the known servers that replicate from the node, whether it works or not.
func (s *Snapshot) Replicas(n *Node) []*Node {
	var out []*Node
	for _, o := range s.Nodes {
		if o != n && s.LinkFrom(n, o) != nil {
			out = append(out, o)
		}
	}
	return out
}

// Origin reports whether the server is no member of a cluster and others replicate from
// it; one that never answered is taken for what the replica says.
func (s *Snapshot) Origin(n *Node) bool {
	if n.Sample == nil {
		return n.Origin
	}
	return n.WithoutGalera() && len(n.Links()) == 0 && s.Feeds(n)
}

// Plain reports whether the server answered, runs without Galera and is not set up for it.
func (n *Node) Plain() bool {
	return n.Sample != nil && n.WithoutGalera() && n.Sample.Server.Peers == "" && strings.TrimSpace(n.Setting("wsrep_cluster_address")) == ""
}

// PlainOnly reports whether no server here has anything to do with Galera. Of servers that
// never answered, sources of a replica that does are taken for plain ones; where others are
// silent too, all may be members of a cluster that is down.
func (s *Snapshot) PlainOnly() bool {
	plain, origins, strange := false, false, false
	for _, n := range s.Nodes {
		switch {
		case n.Found():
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

// knowsSources reports whether a server that a node replicates from is known here.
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

// placeWait is how long an answer to what a server without Galera is may take.
const placeWait = 10 * time.Second

// Unplaced reports whether it is about to be known what a server without Galera is.
func (s *Snapshot) Unplaced(n *Node) bool {
	return n.Up() && n.WithoutGalera() && (n.Sample.Slow.Replication == nil || n.Sample.Slow.Variables == nil) && !n.Since.IsZero() && s.At.Sub(n.Since) < placeWait
}

// Follows names the servers that a replica gets its data from, as the snapshot
// knows them.
func (s *Snapshot) Follows(n *Node) []string {
	links := n.Links()
	names := make([]string, 0, len(links))
	for i := range links {
		names = append(names, s.SourceName(&links[i]))
	}
	return names
}

// SourceName is what the server at the other end of a link is called here.
func (s *Snapshot) SourceName(l *Source) string {
	if n := s.SourceOf(l); n != nil {
		return n.Name
	}
	return strings.TrimSuffix(l.Address(), ":3306")
}

// LinkFrom is the link over which a server replicates from another; nil where there is none.
func (s *Snapshot) LinkFrom(source, replica *Node) *Source {
	links := replica.Links()
	for i := range links {
		if s.SourceOf(&links[i]) == source {
			return &links[i]
		}
	}
	return nil
}

// SourceOf is the server at the other end of a link, nil where it is not known here.
// Its id tells servers apart that share a host, or that a name leads to in turn.
func (s *Snapshot) SourceOf(l *Source) *Node {
	address := l.Address()
	i := slices.IndexFunc(s.Nodes, func(n *Node) bool { return n.Has(address) })
	if i < 0 {
		i = slices.IndexFunc(s.Nodes, func(n *Node) bool {
			return n.Sample != nil && n.Sample.Server.Port == N(l.Port.Or(usualPort)) && slices.Contains(n.Hosts(), l.Host)
		})
	}
	if i < 0 {
		return nil
	}
	return s.Nodes[i]
}

// Address is where the replica looks for its source.
func (s *Source) Address() string { return hostPort(s.Host, s.Port) }

func hostPort(host string, port Num) string {
	if strings.Contains(host, ":") {
		host = "[" + host + "]"
	}
	return host + ":" + strconv.FormatInt(port.Or(usualPort), 10)
}

// Members is the snapshot without the servers beside a cluster, which whoever looks at
// members would take for broken ones: asynchronous replicas, servers that the cluster
// replicates from, and members of other clusters. Where nobody knows Galera, all are there.
func (s *Snapshot) Members() *Snapshot {
	abroad := s.Abroad()
	if s.PlainOnly() || abroad == nil && !slices.ContainsFunc(s.Nodes, s.beside) {
		return s
	}
	return s.Only(func(n *Node) bool { return abroad[n.ID] == "" && !s.beside(n) })
}

func (s *Snapshot) beside(n *Node) bool { return s.Replica(n) || s.Origin(n) }
