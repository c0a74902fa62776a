package metrics

import (
	"math"

	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/model/threads"
)

// Metric identifies a per-node time series.
type Metric uint8

// The metrics that are kept.
const (
	Paused      Metric = iota // share of the interval, 0..1
	RecvQueue                 // write-sets
	SendQueue                 // write-sets
	Replicated                // certified write-sets per second
	Received                  // write-sets per second
	Questions                 // statements per second
	Running                   // threads, without the one that asks
	Conflicts                 // transactions lost to conflicts per second
	PauseCaused               // like Paused if this node triggered flow control, otherwise 0
	ReplicaLag                // seconds behind the source, on the slowest replication channel

	CPU           // share of the host's cores, or of the server's quota
	MemoryUsed    // share of the host's memory, or of the server's limit
	DiskBusy      // share of the time
	DiskLatency   // milliseconds
	RowsRead      // per second
	PoolMisses    // per second
	Fsyncs        // per second
	Checkpoint    // share of the redo log
	HistoryLength // transactions that are not purged
	ServerMemory  // bytes, by the server's own count

	Active      // sessions of clients that run a statement
	LockWaits   // those of them that wait for a lock
	GaleraWaits // those that wait for flow control, certification or a schema change

	ServerCores  // cores that the server keeps busy
	DiskTime     // DiskBusy, or the share of the cgroup's disk limit if that is higher
	AppliersBusy // share of the appliers that have a write-set
	Connections  // open connections

	Failed     // statements per second
	CommitTime // milliseconds that a write-set takes to reach the whole group, which each commit waits for
	DiskUsed   // share of the fullest file system of the server
	numMetrics
)

// names are stored in summaries, and so never change.
var names = [numMetrics]string{
	Paused: "paused", RecvQueue: "recv_queue", SendQueue: "send_queue", Replicated: "writes", Received: "received",
	Questions: "queries", Running: "running", Conflicts: "conflicts", PauseCaused: "pause_caused",
	ReplicaLag: "replica_lag", CPU: "cpu", MemoryUsed: "memory_used", DiskBusy: "disk_busy", DiskLatency: "disk_ms",
	RowsRead: "rows_read", PoolMisses: "pool_misses", Fsyncs: "fsyncs", Checkpoint: "checkpoint",
	HistoryLength: "history_length", ServerMemory: "server_memory", Active: "active", LockWaits: "lock_waits",
	GaleraWaits: "galera_waits", ServerCores: "server_cores", DiskTime: "disk_time", AppliersBusy: "appliers_busy",
	Connections: "connections", Failed: "failed", CommitTime: "commit_ms", DiskUsed: "disk_used",
}

func (m Metric) String() string { return names[m] }

// All yields each metric.
func All(yield func(Metric) bool) {
	for m := range numMetrics {
		if !yield(m) {
			return
		}
	}
}

var metricOf = [numMetrics]func(*model.Node) model.Real{
	Paused:     func(n *model.Node) model.Real { return n.Rates.Paused },
	RecvQueue:  func(n *model.Node) model.Real { return float(n.Status().RecvQueue) },
	SendQueue:  func(n *model.Node) model.Real { return float(n.Status().SendQueue) },
	Replicated: func(n *model.Node) model.Real { return n.Rates.Writes() },
	Received:   func(n *model.Node) model.Real { return n.Rates.Received },
	Questions:  func(n *model.Node) model.Real { return n.Rates.Questions },
	Running:    func(n *model.Node) model.Real { return float(n.Status().OthersRunning()) },
	Conflicts: func(n *model.Node) model.Real {
		if !n.Rates.CertFailures.Known && !n.Rates.BFAborts.Known {
			return model.Real{}
		}
		return model.R(n.Rates.LostToConflicts())
	},
	PauseCaused: func(n *model.Node) model.Real {
		if !n.Rates.FCSent.Known || !n.Rates.Paused.Known {
			return model.Real{}
		}
		if n.Rates.FCSent.V > 0 || n.Pauses() {
			return n.Rates.Paused
		}
		return model.R(0)
	},
	ReplicaLag: func(n *model.Node) model.Real { return float(n.OldestLink().Lag()) },

	CPU: func(n *model.Node) model.Real { return n.HostUsage().CPU },
	MemoryUsed: func(n *model.Node) model.Real {
		h := n.HostUsage()
		if !h.MemoryLeft.Known || h.MemoryLimit.V <= 0 {
			return model.Real{}
		}
		return model.R(max(0, 1-float64(h.MemoryLeft.V)/float64(h.MemoryLimit.V)))
	},
	DiskBusy:    func(n *model.Node) model.Real { return n.HostUsage().DiskBusy },
	DiskLatency: func(n *model.Node) model.Real { return n.HostUsage().DiskLatency },
	RowsRead:    func(n *model.Node) model.Real { return n.Usage().RowsRead },
	PoolMisses:  func(n *model.Node) model.Real { return n.Usage().PoolMisses },
	Fsyncs:      func(n *model.Node) model.Real { return n.Usage().Fsyncs },
	Checkpoint:  func(n *model.Node) model.Real { return n.Usage().Checkpoint },
	HistoryLength: func(n *model.Node) model.Real {
		if length := n.Status().HistoryLength; length.Known {
			return float(length)
		}
		return float(n.Usage().History)
	},
	ServerMemory: func(n *model.Node) model.Real { return float(n.Usage().Memory) },

	Active:      sessions(threads.Load.Total),
	LockWaits:   sessions(func(l threads.Load) float64 { return l[threads.WaitsForLocks] }),
	GaleraWaits: sessions(func(l threads.Load) float64 { return l[threads.WaitsForGalera] }),

	ServerCores: func(n *model.Node) model.Real {
		h := n.HostUsage()
		return model.Real{V: h.ServerCPU.V * h.Cores.V, Known: h.ServerCPU.Known}
	},
	DiskTime: func(n *model.Node) model.Real {
		h := n.HostUsage()
		return model.Real{V: max(h.DiskBusy.V, h.DiskLimitUsed.V), Known: h.DiskBusy.Known || h.DiskLimitUsed.Known}
	},
	AppliersBusy: threads.AppliersBusy,
	Connections:  func(n *model.Node) model.Real { return float(n.Status().ThreadsConnected) },

	Failed: func(n *model.Node) model.Real { return n.Rates.Failed },
	CommitTime: func(n *model.Node) model.Real {
		latency, known := model.ParseLatency(n.Status().EVSReplLatency)
		return model.Real{V: 1000 * latency.Avg, Known: known && latency.Samples > 0}
	},
	DiskUsed: diskUsed,
}

func diskUsed(n *model.Node) (fullest model.Real) {
	for _, limits := range [][]model.ResourceLimit{n.Found.HostLimits, n.Found.Disks} {
		for i := range limits {
			if l := &limits[i]; l.Of == model.Room && l.Most > 0 {
				fullest = model.R(max(fullest.V, l.Share()))
			}
		}
	}
	return fullest
}

func sessions(part func(threads.Load) float64) func(*model.Node) model.Real {
	return func(n *model.Node) model.Real {
		load, known := threads.LoadOf(n)
		return model.Real{V: math.Round(part(load)), Known: known}
	}
}

// Of returns the metric's value on a node now.
func (m Metric) Of(n *model.Node) model.Real { return metricOf[m](n) }

func float(n model.Num) model.Real { return model.Real{V: float64(n.V), Known: n.Known} }
