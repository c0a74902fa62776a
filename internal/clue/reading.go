package clue

import "time"

// State says how far a source has been read. A source that does not apply to a node has no Reading there.
type State string

// The states.
const (
	Complete State = "complete"
	Cut      State = "cut" // a part was read
	Pending  State = "pending"
	Denied   State = "denied" // a privilege, or access to the host, is missing
	Failed   State = "failed"
)

// Reading is the state of one source on one node.
type Reading struct {
	Source string    `json:"source"`
	State  State     `json:"state"`
	At     time.Time `json:"at,omitzero"` // zero where the data has a time of its own
	Why    string    `json:"why,omitempty"`
	Grant  string    `json:"grant,omitempty"` // that is missing, as in GRANT
	NoHost bool      `json:"-"`               // host access is missing
}

// The steps that close most gaps.
const (
	NeedsHost  = "--ssh"
	NeedsGrant = "a grant"
)

// Needs returns the step that lets the source be read, or "".
func (r Reading) Needs() string {
	switch {
	case r.NoHost:
		return NeedsHost
	case r.Grant != "":
		return NeedsGrant
	}
	return ""
}
