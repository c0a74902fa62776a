package model

import (
	"time"
)

// Event is one thing that happened to the cluster.
type Event struct {
	Number uint64        `json:"number"` // counts up from 1
	At     time.Time     `json:"at"`
	Kind   EventKind     `json:"kind"`
	Level  Level         `json:"level"`
	Text   string        `json:"text"`
	Nodes  []string      `json:"nodes,omitempty"`     // IDs
	Lasted time.Duration `json:"lasted_ns,omitempty"` // duration of whatever ended
	Rule   string        `json:"rule,omitempty"`      // of a finding that appeared or was cleared
	Peak   Level         `json:"peak,omitempty"`      // the worst level of a finding that was cleared
	Marks  []Mark        `json:"marks,omitzero"`      // the parts of Text that come from clients and servers
}

// EventKind groups events, for filters.
type EventKind string

// The kinds of events.
const (
	EventFinding  EventKind = "finding" // appeared
	EventCleared  EventKind = "cleared"
	EventState    EventKind = "state"    // of a node
	EventView     EventKind = "view"     // membership changed
	EventRestart  EventKind = "restart"  // of a server
	EventFlow     EventKind = "flow"     // an episode of flow control, when it ends
	EventTransfer EventKind = "transfer" // a state transfer ended
	EventConfig   EventKind = "config"   // a variable changed
	EventLink     EventKind = "link"     // a node became reachable or unreachable
	EventBalancer EventKind = "balancer" // a load balancer took a server out or back, or chose another writer
	EventConsole  EventKind = "console"  // this console itself
	EventLogged   EventKind = "log"      // from the error logs, of the time before the console started

	// These are not in snapshots: the console adds them.
	EventAction   EventKind = "action"   // from the audit log
	EventCheck    EventKind = "check"    // a schema or row check ended
	EventIncident EventKind = "incident" // summarises several events
)
