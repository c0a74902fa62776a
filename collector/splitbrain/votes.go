package splitbrain

import (
	"slices"
	"time"

	"github.com/galeratop/galeratop/model"
)

// Vote is what error logs say about a vote that has expelled a node. It shows only who met the same error, and not
// that those who stayed have the same rows.
type Vote struct {
	At     time.Time // zero if there was none
	Tables []string  // schema.table, of the write-sets that failed; nil if no log names them
}

// failedWrite is a write-set that a node could not apply.
type failedWrite struct {
	at     time.Time
	tables []string
}

const (
	// voteMemory is how long a vote counts after its node has rejoined, so that a later recovery still knows of it.
	voteMemory = 24 * time.Hour
	// voteSkew is how far the error on one host may be from the vote on another, by their clocks.
	voteSkew = time.Minute
)

// With adds the votes of some logs. The error is in the log of whoever failed, which may be the majority.
func (v Vote) With(logs map[string]*Log, now time.Time) Vote {
	var votes []time.Time
	var failed []failedWrite
	for _, l := range logs {
		failed = append(failed, l.failedWrites...)
		if l.Reason == model.ExitOutvoted || now.Sub(l.outvotedAt) < voteMemory {
			votes = append(votes, l.outvotedAt)
		}
	}
	v.Tables = slices.Clone(v.Tables)
	for _, at := range votes {
		if at.After(v.At) {
			v.At = at
		}
		for _, write := range failed {
			if write.at.Sub(at).Abs() <= voteSkew {
				v.Tables = append(v.Tables, write.tables...)
			}
		}
	}
	slices.Sort(v.Tables)
	v.Tables = slices.Compact(v.Tables)
	return v
}
