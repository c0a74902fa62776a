package group

import (
	"maps"
	"math"
	"slices"
	"time"

	"github.com/galeratop/galeratop/model"
)

// life is the state of a server process.
type life uint8

// The states of a server process.
const (
	LifeStopped  life = iota
	LifeStarting      // no SQL port yet
	LifeRunning
)

// Node is one member, or would-be member, of the group.
type Node struct {
	Engine     *Engine
	Index      int
	Name       string
	Address    string // SQL address, as announced to the group
	Arbitrator bool

	// Its host.
	Disk            *disk
	Log             errorLog
	Machine         Machine
	Unlinked        *Node   // a peer that it reaches only through a third member
	Partition       int     // nodes with the same number reach each other
	Lag             float64 // network delay in seconds
	Delay           lateness
	HostUnreachable bool // ssh fails
	SQLUnreachable  bool // packets to the server are dropped
	Starts          int  // number of server starts
	Crashes         int  // each one resets the connections
	StartedRemotely bool // started over ssh, not by systemd or on the host itself
	connectAt       time.Duration
	RestartAt       time.Duration // when a supervisor restarts the server; 0: never

	// Its server.
	Life life
	Hung bool // SIGSTOP: keeps its ports, does nothing
	process
	tables
	Flow     flow
	Load     workload
	Threads  threadList
	Mishaps  mishaps
	Strain   Strain
	Assigned map[string]time.Time // when SET GLOBAL changed a variable
	Link     *upstream            // nil: not a replica
	servers  []*Server            // what stands for it in the balancers' pools

	IndexEdits []IndexEdit // oldest first

	// Its place in the group.
	View         *view // nil when not connected to one
	UUID         string
	identity     int // incremented by each start without a saved view
	LocalIndex   int // wsrep_local_index, -1 outside
	State        model.State
	CachedDownto int64         // the oldest write-set in the gcache
	votedOutRows *tables       // the real data of a node that was voted out
	giveUpAt     time.Duration // deadline of a reconnect
	Members      []MemberRow   // mysql.wsrep_cluster_members
	LastView     viewRow       // mysql.wsrep_cluster
}

// process is the state that a restart resets.
type process struct {
	Started      time.Duration
	NewCluster   bool // started with --wsrep-new-cluster
	BootUnit     bool // started by PXC's mysql@bootstrap unit
	Failed       bool // exited with an error
	Quitting     bool // shuts down in the next step
	loaded       bool // has read grastate.dat
	blank        bool // grastate.dat has no UUID, or not that of the data
	Count        Counters
	Used         Used
	variables    map[string]string // what SET GLOBAL changed
	Options      map[string]string // wsrep_provider_options
	weight       int64
	Join         *Join
	Donating     int // joiners served
	desynced     bool
	Frozen       bool // somebody holds the global read lock
	frozenAt     time.Duration
	Isolated     bool          // gmcast.isolate
	emptyAddress bool          // wsrep_cluster_address was gcomm:// at runtime; it sticks
	divergedAt   time.Duration // when its rows were first found to differ
	votedOut     bool          // voted out: state Inconsistent
	Evicted      bool          // evicted by evs.evict, until it rejoins
	EvictList    []string      // wsrep_evs_evict_list
}

// Counters holds the counters of SHOW STATUS.
type Counters struct {
	Replicated, ReplicatedBytes, Keys     int64
	Received, ReceivedBytes               int64
	Commits, CertFailures, BfAborts       int64
	Replays, Deadlocks                    int64
	FCSent, FcRecv                        int64
	RecvMax, QueueSum, QueueSamples       int64
	Questions, Slow, Connections, Aborted int64
	RowLockWaits, RowsRead                int64
	Refused, Failed, Local                int64 // see mishaps
	SendMax, SendSum, maxUsed             int64

	Paused       time.Duration // by flow control
	Since        time.Duration // start of the averages: server start or last FLUSH STATUS
	pausedBefore time.Duration
	deadlockedAt time.Duration
}

func (e *Engine) newNode(name string, index int) *Node {
	n := &Node{
		Engine: e, Index: index, Name: name, State: model.StateInitialized, LocalIndex: -1, Assigned: make(map[string]time.Time),
		Disk: newDisk(name), Log: errorLog{Path: "/var/log/mysql-" + name + ".err", engine: e},
	}
	n.Flow = flow{node: n, Speed: 1}
	n.Load = workload{node: n, Noise: 1, skew: 1 + 0.12*math.Sin(float64(index)*2.4), Digests: make([]DigestRow, len(Templates))}
	n.reset(-time.Hour)
	n.Threads = threadList{node: n, nextID: 100_000 + uint64(e.rng.IntN(800_000)), NextQuery: 30_000_000 + uint64(e.rng.IntN(20_000_000))}
	n.UUID = n.registerUUID(e.rng.uuid())
	n.Address = e.address(n)
	e.Nodes = append(e.Nodes, n)
	return n
}

// reset initialises the state of a new process.
func (n *Node) reset(started time.Duration) {
	n.process = process{
		Started: started, Count: Counters{Since: started}, weight: 1, variables: make(map[string]string), Options: make(map[string]string),
	}
	maps.Copy(n.variables, n.Engine.Config)
	n.Flow.Queue, n.Flow.Requested = 0, false
	n.Load.pausedThen, n.Load.Backlog, n.Load.Unsent = 0, 0, 0
	clear(n.Load.Digests)
}

// seedCounters makes up the counters of a server that has been up for a while.
func (n *Node) seedCounters() {
	up := (n.Engine.Now - n.Started).Seconds()
	own := int64(up * n.Engine.writeRate / 8)
	n.Count = Counters{
		Replicated: own, ReplicatedBytes: own * 1340, Keys: own * 4, Received: own * 2, ReceivedBytes: own * 2 * 1340,
		Commits: own - own/2000, CertFailures: own / 2100, BfAborts: own / 3100, Replays: own / 45000,
		FCSent: int64(up / 3600), FcRecv: int64(up / 1200), RecvMax: 41, QueueSum: own / 9, QueueSamples: own,
		Questions: int64(up * 900), Slow: int64(up / 700), Connections: int64(n.Threads.nextID), RowsRead: int64(up * 40000), maxUsed: int64(n.Engine.Threads + 6),
		Paused: time.Duration(up * 0.0004 * float64(time.Second)), Since: n.Started,
	}
	for i := range n.Load.Digests {
		n.Load.Digests[i].advance(n.Engine.Now, &Templates[i], int64(up*Templates[i].rate), 1)
		n.Load.Digests[i].First = n.Started
	}
}

// reaches reports whether two processes can talk now.
func (n *Node) reaches(m *Node) bool {
	if n.Unlinked != m && m.Unlinked != n {
		return n.talks(m)
	}
	return slices.ContainsFunc(n.Engine.Nodes, func(relay *Node) bool { return n.Linked(relay) && relay.Linked(m) })
}

// Linked reports whether two members have a connection of their own.
func (n *Node) Linked(m *Node) bool {
	return n.View != nil && m.View != nil && n.Unlinked != m && m.Unlinked != n && n.talks(m)
}

func (n *Node) talks(m *Node) bool {
	return n.alive() && m.alive() && (n == m || (n.Partition == m.Partition && !n.Isolated && !m.Isolated))
}

// alive reports whether the process is running and not hung.
func (n *Node) alive() bool { return n.Life != LifeStopped && !n.Hung }

// Primary reports whether wsrep_cluster_status is Primary; on a joiner it is not yet.
func (n *Node) Primary() bool {
	return n.View != nil && n.View.Primary && n.State != model.StateJoining && n.State != model.StateInitialized
}

// Ready returns wsrep_ready: whether the server accepts statements that touch data.
func (n *Node) Ready() bool {
	return n.Primary() && n.State != model.StateInconsistent
}

// Listening reports whether the SQL port is open.
func (n *Node) Listening() bool {
	return !n.Arbitrator && n.Life == LifeRunning
}

// ServesData reports whether a session may read tables.
func (n *Node) ServesData(dirtyReads bool) bool {
	return n.Ready() && !n.rejecting() || dirtyReads || n.variables["wsrep_dirty_reads"] == "ON"
}

// resync ends Donor/Desynced when no reason for it is left.
func (n *Node) resync() {
	if n.State == model.StateDonor && n.DesyncCount() == 0 {
		n.State = model.StateJoined
	}
}

// DesyncCount returns wsrep_desync_count.
func (n *Node) DesyncCount() int {
	count := n.Donating
	if n.desynced {
		count++
	}
	if n.Frozen {
		count++
	}
	return count
}

// runScheduled carries out a restart, shutdown or connection attempt that is due.
func (n *Node) runScheduled() {
	switch {
	case n.Life == LifeStopped && n.RestartAt > 0 && n.Engine.Now >= n.RestartAt:
		n.Engine.Narrate(n.Name + ": its supervisor restarts the server")
		n.Start()
	case n.Hung:
	case n.Quitting:
		n.Quit(false)
	case n.Life == LifeStarting && n.Join == nil && n.View == nil && n.Engine.Now >= n.connectAt:
		n.connect()
	case n.Life == LifeRunning && n.connectAt > 0 && n.View == nil && n.Engine.Now >= n.connectAt:
		n.connectAt = 0
		if n.emptyAddress {
			n.Engine.formPrimary(n)
			return
		}
		n.connect()
	}
}

// Start starts a stopped server on its existing data.
func (n *Node) Start() {
	if n.Life != LifeStopped {
		return
	}
	n.Life, n.Hung, n.RestartAt, n.StartedRemotely = LifeStarting, false, 0, false
	n.connectAt = n.Engine.Now + 2*time.Second
	n.reset(n.Engine.Now)
	n.State = model.StateInitialized
	n.Starts++
	n.logStart()
}

// end cleans up after the process has exited for any reason.
func (n *Node) end(crashed bool) {
	if crashed {
		n.Crashes++
		n.View = nil // no leave message: the others have yet to notice
	}
	if n.votedOutRows != nil {
		n.RestoreRows(n.votedOutRows)
		n.votedOutRows = nil
	}
	n.Engine.Ledger.dropPending(n)
	n.Life, n.Hung, n.Quitting, n.connectAt = LifeStopped, false, false, 0
	n.State, n.LocalIndex, n.Join, n.Donating, n.Flow.Requested = model.StateInitialized, -1, nil, 0, false
	n.Threads.end()
	if n.Engine.RestartAfter > 0 && n.RestartAt == 0 {
		n.RestartAt = n.Engine.Now + n.Engine.RestartAfter
	}
}
