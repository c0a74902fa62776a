package model

import "time"

// SourceState says how far a source has been read. A source that does not apply to a node has no Reading there.
type SourceState string

// The states.
const (
	Complete SourceState = "complete"
	Cut      SourceState = "cut" // a part was read
	Pending  SourceState = "pending"
	Denied   SourceState = "denied" // a privilege, or access to the host, is missing
	Failed   SourceState = "failed"
)

// SourceReading is the state of one source on one node.
type SourceReading struct {
	Source string      `json:"source"`
	State  SourceState `json:"state"`
	At     time.Time   `json:"at,omitzero"` // zero where the data has a time of its own
	Why    string      `json:"why,omitempty"`
	Grant  string      `json:"grant,omitempty"` // that is missing, as in GRANT
	NoHost bool        `json:"-"`               // host access is missing
}

// The steps that close most gaps.
const (
	NeedsHost  = "--ssh"
	NeedsGrant = "a grant"
)

// Needs returns the step that lets the source be read, or "".
func (r SourceReading) Needs() string {
	switch {
	case r.NoHost:
		return NeedsHost
	case r.Grant != "":
		return NeedsGrant
	}
	return ""
}
