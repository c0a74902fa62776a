package group

import "time"

// The size of every simulated host.
const (
	Cores  = 8
	Memory = 32 << 30
)

// What a healthy host spends.
const (
	coresPerShare = 1.7     // on a node's share of the normal traffic
	coresPerApply = 0.0009  // seconds of CPU for a write-set of another node
	idleCores     = 0.06    // on everything but the server
	diskLatency   = 0.45    // milliseconds
	serverMemory  = 9 << 31 // the buffer pool and two GiB
	threadMemory  = 3 << 17
	otherMemory   = 3 << 29
)

// Machine is the load of a node's host. It follows the node's work; a scenario adds trouble by setting the first fields.
type Machine struct {
	BootedAt time.Duration // 0: long before the simulation began
	Journal  string        // what the server's unit has said of a start that it refused

	DiskLatency time.Duration // of a request; 0: normal, and longer as Flow.Speed falls
	ServerCores float64       // that the server burns besides its normal work
	OtherCores  float64       // that other processes burn
	Leaked      int64         // bytes that the server holds beyond the normal; what does not fit is swapped
	LeakRate    float64       // bytes a second by which Leaked grows

	// Counters since the simulation began. Times are in seconds, those of the CPU summed over the cores.
	Busy, ServerBusy, IOWait       float64
	CPUStall, IOStall, MemoryStall float64
	Reads, Writes                  float64
	DiskTime, DiskBusy             float64
	MajorFaults                    float64

	received int64 // Count.Received at the last step
}

// step advances the counters.
func (m *Machine) step(n *Node) {
	seconds := StepTime.Seconds()
	applied := float64(min(max(n.Count.Received-m.received, 0), 1000)) / seconds
	m.received = n.Count.Received
	server, reads, writes := 0.0, 0.0, 2.0
	if n.alive() && !n.Arbitrator {
		work := 0.0
		if n.Serving() {
			work = n.Engine.Pace * n.Load.share() * n.Load.Noise
		}
		server = 0.02 + coresPerShare*work + coresPerApply*applied + m.ServerCores
		if n.Threads.hot {
			server++
		}
		reads, writes = 40*work, writes+120*work+0.8*applied
		m.Leaked += int64(m.LeakRate * seconds)
	}
	if n.Life == LifeStopped {
		m.Leaked = 0
	}
	wanted := server + idleCores + m.OtherCores
	granted := min(1, Cores/wanted)
	m.Busy += wanted * granted * seconds
	m.ServerBusy += server * granted * seconds
	m.CPUStall += min(0.004*wanted+2*(1-granted), 0.98) * seconds
	if _, swapped := n.Resident(); swapped > 0 {
		m.MajorFaults += 900 * seconds
		m.MemoryStall += 0.4 * seconds
		reads += 900
	}
	latency := m.DiskLatency.Seconds()
	if latency == 0 {
		latency = diskLatency / 1000 / max(n.Flow.Speed, 0.005)
	}
	busy := min((reads+writes)*latency, 0.99)
	m.Reads, m.Writes = m.Reads+reads*seconds, m.Writes+writes*seconds
	m.DiskTime += (reads + writes) * latency * seconds
	m.DiskBusy += busy * seconds
	m.IOStall += 0.8 * busy * busy * seconds
	m.IOWait += min(2*busy*busy, Cores-wanted*granted) * seconds
}

// Resident returns the bytes of the server that are in memory and in swap.
func (n *Node) Resident() (resident, swapped int64) {
	if n.Life == LifeStopped {
		return 0, 0
	}
	all := serverMemory + int64(n.Index%5)<<27 + int64(len(n.Threads.Clients))*threadMemory + n.Machine.Leaked
	resident = min(all, Memory-otherMemory-1<<27)
	return resident, all - resident
}

// MemoryLeft returns the bytes that the host can still give.
func (n *Node) MemoryLeft() int64 {
	resident, _ := n.Resident()
	return Memory - otherMemory - resident
}
