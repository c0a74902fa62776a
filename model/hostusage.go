package model

import (
	"time"

	"github.com/galeratop/galeratop/model/sockets"
)

// HostUsage is what the kernel of a node's host reports, within the limits of the server's container or unit. Shares
// are 0..1 and, like rates, cover Span. The first reading has no rates, and one with an Error no figures.
type HostUsage struct {
	Reading
	Span time.Duration `json:"span_ns"`

	Cores     Real `json:"cores,omitzero"`            // that the server may use; a quota can make it a fraction
	CPU       Real `json:"cpu_share,omitzero"`        // of Cores, used by anything that competes for them
	ServerCPU Real `json:"server_cpu_share,omitzero"` // of Cores, used by the server
	IOWait    Real `json:"iowait_share,omitzero"`
	Steal     Real `json:"steal_share,omitzero"`
	Throttled Real `json:"throttled_share,omitzero"` // of the time, in periods that used up the quota; unknown without one

	// The share of time in which some task waited for the resource.
	CPUPressure    Real `json:"cpu_pressure,omitzero"`
	IOPressure     Real `json:"io_pressure,omitzero"`
	MemoryPressure Real `json:"memory_pressure,omitzero"`

	Resident    Num  `json:"resident_bytes,omitzero"`     // of the server
	MemoryLimit Num  `json:"memory_limit_bytes,omitzero"` // the host's memory, or a lower limit of the server's cgroup
	MemoryLeft  Num  `json:"memory_left_bytes,omitzero"`  // until that limit, counting caches as free
	Swapped     Num  `json:"swapped_bytes,omitzero"`      // of the server
	MajorFaults Real `json:"major_faults_per_s,omitzero"` // of the server: pages that came back from disk

	// The device and file system of the data directory.
	Device      string `json:"device,omitempty"`
	DiskBusy    Real   `json:"disk_busy_share,omitzero"`
	DiskLatency Real   `json:"disk_latency_ms,omitzero"` // of a request, queueing included
	DiskFree    Num    `json:"disk_free_bytes,omitzero"`
	DiskSize    Num    `json:"disk_size_bytes,omitzero"`
	// DiskRequests counts the reads and writes of all processes. Without any, DiskLatency is unknown.
	DiskRequests Real `json:"disk_requests_per_s,omitzero"`
	DiskReads    Real `json:"disk_read_bytes_per_s,omitzero"`
	DiskWrites   Real `json:"disk_written_bytes_per_s,omitzero"`

	// What the server reads and writes, on any device. A write counts when it reaches the page cache.
	ServerReads  Real `json:"server_read_bytes_per_s,omitzero"`
	ServerWrites Real `json:"server_written_bytes_per_s,omitzero"`

	// The cgroup's limit on disks that is nearest to being reached. Requests wait for it before they get to the device, which
	// therefore looks idle and fast.
	DiskLimit     DiskLimit `json:"disk_limit,omitempty"`
	DiskLimitRate Num       `json:"disk_limit_per_s,omitzero"`
	DiskLimitUsed Real      `json:"disk_limit_share,omitzero"`

	// Waits are read only while the server seems to stand still. The longest comes first. It is a pointer so that
	// HostUsage stays comparable.
	Waits *[]HostWait `json:"waits,omitempty"`
	// Threads are the server's busiest. They are read only while CPU or disk are nearly full, or OSThreads are asked for.
	Threads *[]HostThread `json:"threads,omitempty"`
	// Sockets are the server's connections to the other members, or nil. Snapshot.PeerLinks has what follows from them.
	Sockets *sockets.Reading `json:"-"`
}

// HostThread is what one thread of a server has used.
type HostThread struct {
	ID  int64 `json:"os_thread"` // as in OSThreads
	CPU Real  `json:"cpu_share"` // of one core
	// Its part of ServerReads and ServerWrites.
	Reads  Real `json:"read_bytes_per_s,omitzero"`
	Writes Real `json:"written_bytes_per_s,omitzero"`
}

// IO returns the bytes that it reads and writes in a second.
func (t HostThread) IO() Real {
	return Real{V: t.Reads.V + t.Writes.V, Known: t.Reads.Known && t.Writes.Known}
}

// AllWaits returns Waits, which may be nil.
func (u *HostUsage) AllWaits() []HostWait {
	if u.Waits == nil {
		return nil
	}
	return *u.Waits
}

// HostWait is something outside of a server that one of its threads waits for: a child process, or else a volume.
type HostWait struct {
	For     time.Duration `json:"for_ns"`           // at least
	File    string        `json:"file,omitempty"`   // "" if the login may not see it, or it is mapped into memory
	Volume  string        `json:"volume,omitempty"` // the file's mount point
	Process int64         `json:"process,omitempty"`
	Program string        `json:"program,omitempty"`
}

// LongWait is longer than a disk that works takes for one request.
const LongWait = 2 * time.Second

// Hangs reports whether a node is still a member, and neither answers nor refuses.
func (n *Node) Hangs() bool {
	return n.Listed && (n.Link == LinkStale || (n.Link == LinkDown && n.Failure != nil && n.Failure.Kind == FailTimeout))
}

// DiskLimit is what a cgroup limits, per second.
type DiskLimit string

// The limits on disks.
const (
	LimitReads      DiskLimit = "reads"
	LimitWrites     DiskLimit = "writes"
	LimitReadBytes  DiskLimit = "bytes read"
	LimitWriteBytes DiskLimit = "bytes written"
)

// HostUsage returns what the node's host last reported, or an empty one.
func (n *Node) HostUsage() *HostUsage {
	if n.Host == nil {
		return &HostUsage{}
	}
	return n.Host
}
