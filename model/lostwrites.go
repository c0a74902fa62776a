package model

import "time"

// LostWrites is what one node had written, and the cluster lacks since that node's data was given up. It is stored in
// the state directory and in the notes on the hosts.
type LostWrites struct {
	// ID is the same whoever saves these writes.
	ID   string `json:"id"`
	Node string `json:"node"`
	// First identifies the first transaction. The nodes of one side share it.
	First        string `json:"first,omitempty"`
	Transactions int    `json:"transactions"`
	// Incomplete is set if some write-sets could not be read, so that Transactions may be wrong.
	Incomplete bool `json:"incomplete,omitempty"`
	// File is a path on the machine of By, who is user@machine. It is empty if nothing could be saved.
	File string    `json:"file,omitempty"`
	By   string    `json:"by"`
	At   time.Time `json:"time"`
	// End is nil while the problem is open.
	End *LossEnd `json:"end,omitempty"`
}

// LossEnd says why lost writes are no longer an open problem.
type LossEnd struct {
	Outcome LossOutcome `json:"outcome"`
	By      string      `json:"by"`
	At      time.Time   `json:"time"`
}

// LossOutcome is what has become of lost writes.
type LossOutcome string

// The outcomes.
const (
	LossRestored  LossOutcome = "restored"
	LossDismissed LossOutcome = "dismissed"
	LossKept      LossOutcome = "kept" // a later comparison has found that the cluster has them
)

// Supersedes reports whether l is a better record of the same writes than old. An end is final.
func (l *LostWrites) Supersedes(old *LostWrites) bool {
	switch {
	case old.End != nil:
		return false
	case l.End != nil:
		return true
	}
	return old.Incomplete && l.File != "" && l.At.After(old.At)
}
