package model

import (
	"slices"
	"time"
)

// Flow is flow control as reported by Primary nodes: how long writers were paused in the last interval, by which nodes,
// and why.
type Flow struct {
	Paused Real       `json:"paused_share"` // 0..1, the highest of all nodes
	Nodes  []FlowNode `json:"nodes"`        // nodes that cause pauses first, then by queue length
}

// FlowNode is one node's part in flow control.
type FlowNode struct {
	ID       string `json:"id"`
	Paused   Real   `json:"paused_share"` // 0..1 of its last interval
	Brake    Brake  `json:"brake,omitempty"`
	Queue    Num    `json:"recv_queue"`  // write-sets
	Limit    Real   `json:"limit"`       // queue length at which it requests a pause; unknown until variables are read
	Trend    Trend  `json:"trend"`       // set by Diagnosis from earlier snapshots
	Reason   Reason `json:"reason"`      // why it lags, "" where it does not
	Holder   uint64 `json:"holder"`      // client thread whose lock blocks the appliers, according to the server; 0 if unknown
	Runs     uint64 `json:"runs"`        // the thread that runs the most relevant statement; 0 none
	Appliers Num    `json:"appliers"`    // running if the server reports that, else configured
	Parallel Real   `json:"could_apply"` // wsrep_cert_deps_distance: how many appliers could find work
	// Cause is its bottleneck, and Because the words for it: they follow its name if the cause is decided.
	Cause   Cause  `json:"cause,omitempty"`
	Because string `json:"because,omitempty"`
}

// Brake is the evidence that a node causes flow control; "" if it does not.
type Brake string

// The kinds of evidence, strongest first.
const (
	BrakeAsks  Brake = "asks for a pause now"
	BrakeAsked Brake = "asked for pauses in the last interval"
	BrakeQueue Brake = "queue over its limit"
)

// Reason is why a node applies more slowly than the group writes.
type Reason string

// The reasons, in the order they are checked: evidence from threads comes before inference from rates.
const (
	BecauseLock     Reason = "lock"
	BecauseDDL      Reason = "ddl"
	BecauseJoined   Reason = "catching up"
	BecauseKeyless  Reason = "table without a key"
	BecauseUnknown  Reason = "not known yet" // it stands still, and the evidence is still to come
	BecauseHuge     Reason = "huge write-set"
	BecauseStuck    Reason = "stands still" // and nothing shows why
	BecauseAppliers Reason = "too few appliers"
	BecauseSlow     Reason = "slow"
)

// Brakes returns the nodes that cause flow control, the most certain first.
func (f *Flow) Brakes() []FlowNode {
	if f == nil {
		return nil
	}
	end := slices.IndexFunc(f.Nodes, func(n FlowNode) bool { return n.Brake == "" })
	if end < 0 {
		end = len(f.Nodes)
	}
	return f.Nodes[:end]
}

// Trend describes how a receive queue is changing.
type Trend struct {
	Growth  Real          `json:"growth_per_s"`  // write-sets; negative while it shrinks
	Applied Real          `json:"applied_per_s"` // write-sets
	Frozen  time.Duration `json:"frozen_ns"`     // how long nothing was applied though the queue was not empty
	Empty   Real          `json:"empty_s"`       // seconds until the queue drains at these rates; unknown means never
	Hovers  bool          `json:"hovers"`        // the queue is not empty and roughly steady
}

// Pending reports whether a node pauses the writers for a reason that the next seconds will tell.
func (f *Flow) Pending() bool {
	return slices.ContainsFunc(f.Brakes(), func(n FlowNode) bool { return n.Reason == BecauseUnknown })
}
