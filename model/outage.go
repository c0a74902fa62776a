package model

import (
	"slices"
	"strings"
	"time"
)

// Outage is what the hosts tell about a node that is down or does not join.
type Outage struct {
	Node  string      `json:"node"` // ID
	State OutageState `json:"state"`
	// Cause is an ID from docs/reference/causes.md. If it is empty, Line may still have the first error.
	Cause   string `json:"cause,omitempty"`
	Meaning string `json:"meaning,omitempty"` // a clause about the witness
	Cure    string `json:"cure,omitempty"`
	// Refuted is the ID of the cause in the log, if its host has shown that it does not hold any more.
	Refuted string `json:"-"`
	// Difference is a clause that says why a write-set failed on a node that was voted out. Line is then that error.
	Difference string `json:"difference,omitempty"`
	// Effect is set if the cure can hurt. Otherwise is as in DraftStep.
	Effect    Effect `json:"-"`
	Otherwise string `json:"-"`
	// Rivals are set if the cause is only possible.
	Rivals []Rival `json:"rivals,omitempty"`
	// Witness is the name of the node on whose host the evidence is: this one, its donor or another member.
	Witness string    `json:"witness,omitempty"`
	Donor   string    `json:"donor,omitempty"` // name; of the attempt that failed
	File    string    `json:"file,omitempty"`
	At      time.Time `json:"at,omitzero"`
	Line    string    `json:"line,omitempty"`
	Probe   Probe     `json:"probe,omitempty"` // that killed its container
	// Ready is true if the server runs, and its log shows that it has joined and takes clients.
	Ready bool `json:"ready,omitempty"`
	// Opened is when it began to take them, or zero if its log does not go back so far.
	Opened time.Time `json:"-"`
	// Failures counts the starts in a row that failed.
	Failures int      `json:"failures,omitempty"`
	Unread   []string `json:"unread,omitempty"` // what could not be read, and why
}

// The causes of an outage or of a failed start that code tells apart.
const (
	CauseOptions  = "options"
	CauseProgram  = "sst-program"
	CauseFiles    = "file-error"
	CauseSpace    = "space"
	CauseStopped  = "stopped"
	CauseAlone    = "alone"
	CauseNotLast  = "not-last"
	CauseSameUUID = "same-uuid"

	CauseAwayTooLong = "away-too-long"
	CauseGone        = "gone"

	CauseOOM             = "oom-kill"
	CauseUnresolved      = "unresolved"
	CauseEntrypoint      = "entrypoint"
	CauseProbe           = "probe"
	CauseProbeSST        = "probe-sst"
	CauseProbeNonPrimary = "probe-non-primary"
	CausePodDeleted      = "pod-deleted"
	CausePodRefused      = "pod-refused"
	CauseUnschedulable   = "pod-unschedulable"
	CausePodWaits        = "pod-waits"
	CauseExited          = "exited"
	CauseStartPre        = "start-pre"
	CauseStartPost       = "start-post"

	CauseOwner      = "owner"
	CausePort       = "port"
	CauseMemory     = "memory"
	CauseLocked     = "locked"
	CauseLibrary    = "library"
	CauseKeys       = "keys"
	CauseCorrupt    = "corrupt"
	CauseAhead      = "ahead"
	CauseOutvoted   = "outvoted"
	CauseConflict   = "conflicting-primaries"
	CauseRows       = "rows-differ"
	CauseTimeout    = "start-timeout"
	CauseCrashed    = "crashed"
	CauseKilled     = "killed"
	CauseOwnKill    = "own-kill"
	CauseDonorLeft  = "donor-left"
	CauseSSTEnded   = "sst-ended"
	CauseSSTKilled  = "sst-killed"
	CauseSSTBroke   = "sst-stream"
	CauseStartLimit = "start-limit"
)

// OutageState says what has become of a node's server.
type OutageState string

// The states of an outage.
const (
	OutageUnknown  OutageState = "unknown"  // its process table could not be read, and its log has no end
	OutageEnded    OutageState = "ended"    // it does not run: it was stopped, crashed or was killed
	OutageFailed   OutageState = "failed"   // its last start failed
	OutageRetrying OutageState = "retrying" // it is starting again, and has not got further than the start that failed
	OutageStuck    OutageState = "stuck"    // it runs, but something keeps it from joining
	OutageRunning  OutageState = "running"  // it runs, and no log has a complaint
	OutageStarting OutageState = "starting" // it does not run yet, but systemd is starting it
	// OutageRestarted is over: a new container runs in its pod, and this is why the last one ended.
	OutageRestarted OutageState = "restarted"
)

// Explained reports whether there is a cause, or at least an error to quote. o may be nil.
func (o *Outage) Explained() bool { return o != nil && (o.Cause != "" || o.Line != "") }

// NeedsOnlyStart reports whether there is nothing to fix before the next start.
func (o *Outage) NeedsOnlyStart() bool { return o.Cause == CauseAwayTooLong || o.Cause == CauseGone }

// OutageOf returns nil if the node serves, or its host was not read.
func (s *Snapshot) OutageOf(id string) *Outage { return s.outage(id, false) }

// RestartOf returns nil unless the node's container has been restarted lately, and no outage says why.
func (s *Snapshot) RestartOf(id string) *Outage { return s.outage(id, true) }

func (s *Snapshot) outage(id string, over bool) *Outage {
	all := s.Whole().Outages
	if i := slices.IndexFunc(all, func(o Outage) bool { return o.Node == id && over == (o.State == OutageRestarted) }); i >= 0 {
		return &all[i]
	}
	return nil
}

// Absent reports whether the node seems to be down or on its way into the group, so that its host may tell why.
func (n *Node) Absent() bool {
	if n.Up() {
		s := n.Status()
		return !n.WithoutGalera() && (s.State() == StateJoining || strings.EqualFold(s.ClusterStatus, Disconnected))
	}
	if n.Failure == nil {
		return n.Link == LinkStale
	}
	return slices.Contains([]FailureKind{FailRefused, FailTimeout, FailLost, FailNotReady, FailOther}, n.Failure.Kind)
}

// FullDisk says that the file system of a node's data directory has no room, as read on its host.
type FullDisk struct {
	Node      string `json:"node"` // ID
	Total     int64  `json:"total_bytes"`
	Available int64  `json:"available_bytes"`
}

// LogQuote stands before a line of a log at the end of a sentence. Privacy mode masks what follows it as such a line.
const LogQuote = "logged: "

// CrashLoops reports whether the kubelet waits before it starts a container again that keeps ending.
func (p *Pod) CrashLoops() bool { return p.Waiting == "CrashLoopBackOff" }

// Lived returns how long the container ran.
func (e *PodEnd) Lived() time.Duration { return e.At.Sub(e.Started) }
