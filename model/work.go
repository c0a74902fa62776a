package model

import "time"

// Phase is a step that takes a large server minutes or hours.
type Phase string

// The phases.
const (
	Working     Phase = "working" // a server runs, and nothing tells at what
	Flushing    Phase = "flushing"
	Recovering  Phase = "recovering"
	CopyingData Phase = "copying"
	Receiving   Phase = "receiving"
	Preparing   Phase = "preparing"
	CatchingUp  Phase = "catching up"
	Warming     Phase = "warming"
)

// StallLimit is longer than Galera's own timeouts: a server without a group gives up after 30 s.
const StallLimit = 45 * time.Second

// NodeWork is a node's phase, with a counter that moves while it makes progress. Its methods accept nil.
type NodeWork struct {
	Phase Phase   `json:"phase"`
	Done  int64   `json:"done,omitempty"`  // bytes; write-sets when catching up
	Total int64   `json:"total,omitempty"` // 0 if unknown
	Rate  float64 `json:"per_second,omitempty"`
	// Still is for how long the counter has been read, and has not moved.
	Still time.Duration `json:"still_ns,omitempty"`
	// Unread is set if the counter cannot be read. Nothing then shows a stall.
	Unread bool `json:"unread,omitempty"`
	// BySize is set if the figures are the sizes of the data directories, for lack of a counter.
	BySize bool `json:"by_size,omitempty"`
	// LocksDonor is set for an SST during which its donor takes no writes.
	LocksDonor bool `json:"locks_donor,omitempty"`
}

// Moves reports whether the counter has moved lately.
func (w *NodeWork) Moves() bool { return w != nil && w.Rate > 0 && w.Still < StallLimit/3 }

// Stalled reports whether the counter was read, and stands still.
func (w *NodeWork) Stalled() bool { return w != nil && w.Still >= StallLimit }

// In reports whether the node is in a phase.
func (w *NodeWork) In(phase Phase) bool { return w != nil && w.Phase == phase }

// Activity is what the processes of a node do on its host.
type Activity struct {
	Phase      Phase    // "" if none runs
	PIDs       []string // of those that do the work; the first lasts as long as the phase
	DataDir    string
	LocksDonor bool
}

// IO is how many bytes some processes have moved.
type IO struct {
	Read, Written int64
	// Called is what they have written by system calls, and so not through a mapped file such as the gcache.
	Called int64
	// Stored is what they have written to devices; 0 on ZFS and NFS.
	Stored int64
}
