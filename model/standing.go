package model

import "time"

// Place is where a node stands. Its values are those of a metric.
type Place string

// The places. A node is a member of a Primary Component in the first four.
const (
	Serving Place = "serving"
	Joining Place = "joining" // it receives or applies what it lacks
	Closed  Place = "closed"  // a setting keeps its clients out, or it is not ready
	Silent  Place = "silent"  // the group has it, and it does not answer us

	Dropped      Place = "dropped" // the group has gone on without it, and it still says Primary
	Evicted      Place = "evicted" // the members ignore its ID
	Outside      Place = "outside" // it answers, and is in no Primary Component
	Stopped      Place = "stopped" // in order
	Gone         Place = "gone"    // it does not answer, and the group does not have it
	UnknownPlace Place = "unknown" // it does not answer, and no Primary Component does that could tell
)

// Places has all of them.
var Places = []Place{Serving, Joining, Closed, Silent, Dropped, Evicted, Outside, Stopped, Gone, UnknownPlace}

// Standing is the judge's answer to where a node stands.
type Standing struct {
	Place  Place     `json:"place"`
	Reason string    `json:"reason"`         // a clause, for people only
	Since  time.Time `json:"since,omitzero"` // as far as this process has watched
}

// IsMember reports whether a Primary Component has the node.
func (s Standing) IsMember() bool {
	return s.Place == Serving || s.Place == Joining || s.Place == Closed || s.Place == Silent
}
