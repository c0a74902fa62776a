package model

import (
	"slices"
	"time"
)

// Transfer is a state transfer in progress. Either side may be unknown.
type Transfer struct {
	Donor   string `json:"donor,omitempty"` // name; "" when no donor is visible
	DonorID string `json:"donor_id,omitempty"`
	// Joiner is the joiner's name. For an unknown node it comes from the membership table: MariaDB keeps its port
	// closed during an SST.
	Joiner   string       `json:"joiner,omitempty"`
	JoinerID string       `json:"joiner_id,omitempty"`
	Kind     TransferKind `json:"kind,omitempty"`
	Why      string       `json:"why,omitempty"` // how Kind was determined, or why it is unknown
	Progress Real         `json:"progress"`      // percent, if the server or the hosts report it
	Copying  Copying      `json:"copying"`       // SST progress, if the hosts report it
	// Guessed is true if several donors or joiners are active: SQL does not show which serves which.
	Guessed bool      `json:"guessed,omitempty"`
	Since   time.Time `json:"since"` // when it was first seen; filled in by Diagnosis
}

// TransferKind is IST, the missing write-sets only, or SST, everything.
type TransferKind string

// The kinds; "" is not known.
const (
	IST TransferKind = "IST"
	SST TransferKind = "SST"
)

// Copying is the progress of an SST, measured by the size of the data directory on both hosts. Servers do not report
// it.
type Copying struct {
	Bytes Num  `json:"bytes"`       // on the joiner's disk
	Whole Num  `json:"whole_bytes"` // on the donor's
	Pace  Real `json:"bytes_per_s"`
}

// Left estimates the remaining time at the current speed.
func (c *Copying) Left() (left time.Duration, known bool) {
	if !c.Bytes.Known || !c.Whole.Known || !c.Pace.Known || c.Pace.V <= 0 {
		return 0, false
	}
	rest := max(0, float64(c.Whole.V-c.Bytes.V))
	return time.Duration(min(rest/c.Pace.V, Century.Seconds()) * float64(time.Second)), true
}

// SetCopying records the progress measured on the hosts.
func (t *Transfer) SetCopying(c Copying) {
	t.Copying = c
	if _, known := c.Left(); known && c.Whole.V > 0 {
		t.Progress = R(min(99, 100*float64(c.Bytes.V)/float64(c.Whole.V)))
	}
}

// Century caps time estimates so that they cannot overflow.
const Century = 100 * 365 * 24 * time.Hour

// AwaitsDonor reports whether a node has asked for a transfer that no member serves yet.
func (s *Snapshot) AwaitsDonor(id string) bool {
	return slices.ContainsFunc(s.Transfers, func(t Transfer) bool { return t.JoinerID == id && t.DonorID == "" })
}
