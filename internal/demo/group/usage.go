package group

import "math"

// Strain is what a scenario does to the resources of a node. Its zero value is a healthy node.
type Strain struct {
	DiskDelay  float64 // milliseconds that each read and fsync takes longer
	Misses     float64 // further share of the buffer pool's requests that have to read a page, 0..1
	PoolFree   float64 // further share of the pool that is empty, as after a start
	Checkpoint float64 // further share of the redo log that is in use; writers wait when it is nearly full
	Scans      float64 // further rows a second that are read without an index
	Cores      float64 // further seconds of CPU time a second
	History    float64 // further transactions that are not purged
	Leak       float64 // bytes a second that the server allocates and keeps
}

// Used holds the totals of a server's resources, and their levels.
type Used struct {
	Requests, Misses, Writes, Fsyncs, RedoWaits float64
	Looked, Scanned, Changed, DiskTemporaries   float64
	CPU, Waited, Synced                         float64 // seconds
	Leaked                                      float64 // bytes

	Cores                                      float64 // busy now
	PendingReads, PendingWrites, PendingFsyncs float64
	reads, sets                                float64 // a second, smoothed
	rowsThen, setsThen                         int64
}

// The shop's use of its servers.
const (
	PoolPages     = 1 << 20
	PageBytes     = 16 << 10
	RedoCapacity  = 1_739_461_754 // what 2 GiB of redo log allow
	diskMillis    = 0.4
	missShare     = 0.0004
	fullRedoShare = 0.9
)

// step adds what the node did in one step.
func (u *Used) step(n *Node) {
	dt, strain := StepTime.Seconds(), &n.Strain
	allSets := n.Count.Received + n.Count.Commits - n.Flow.Queue
	rows, sets := float64(n.Count.RowsRead-u.rowsThen), float64(max(allSets-u.setsThen, 0))
	first := u.rowsThen == 0 && u.setsThen == 0 // the counters may have been seeded
	u.rowsThen, u.setsThen = n.Count.RowsRead, allSets
	if first || n.Life != LifeRunning || n.Hung {
		return
	}
	scanned := rows*0.04 + strain.Scans*n.Load.Noise*dt
	requests := rows*3 + scanned/8 + sets*9
	misses, fsyncs := requests*(missShare+strain.Misses), sets/6+dt
	u.Looked, u.Scanned, u.Changed = u.Looked+rows*0.96, u.Scanned+scanned, u.Changed+sets*2
	u.Requests, u.Misses, u.Writes, u.Fsyncs = u.Requests+requests, u.Misses+misses, u.Writes+sets*3, u.Fsyncs+fsyncs
	u.DiskTemporaries += rows / 40_000
	if n.CheckpointShare() >= fullRedoShare {
		u.RedoWaits += sets / 10
	}
	latency := n.DiskLatency() / 1000
	u.Waited, u.Synced = u.Waited+(misses+fsyncs)*latency, u.Synced+fsyncs*latency
	u.reads, u.sets = u.reads*0.9+misses/dt*0.1, u.sets*0.9+sets/dt*0.1
	u.PendingReads, u.PendingWrites, u.PendingFsyncs = u.reads*latency, u.sets*latency, min(u.sets*latency/2, 4)
	u.Cores = u.Cores*0.9 + 0.1*((rows*2e-5+sets*6e-4)/dt+strain.Cores)
	u.CPU += u.Cores * dt
	u.Leaked += strain.Leak * dt
}

// DiskLatency returns the milliseconds that a read or an fsync takes.
func (n *Node) DiskLatency() float64 { return diskMillis + n.Strain.DiskDelay }

// CheckpointShare returns how much of the redo log is in use.
func (n *Node) CheckpointShare() float64 { return min(0.12+0.1*n.Engine.Pace+n.Strain.Checkpoint, 1) }

// Memory returns the bytes that the server has allocated.
func (n *Node) Memory() float64 {
	return PoolPages*PageBytes + 900<<20 + float64(len(n.Threads.Clients))*(2<<20) + math.Floor(n.Used.Leaked)
}

// Unpurged returns the length of the history list while no transaction holds purge back.
func (n *Node) Unpurged() float64 { return 900 + 400*n.Engine.Pace + n.Strain.History }
