package history

import (
	"strconv"
	"strings"
)

// Position is a place in a history: a state UUID and a seqno. A negative seqno is unknown.
type Position struct {
	UUID  string `json:"uuid"`
	Seqno int64  `json:"seqno"`
}

var nowhere = Position{Seqno: -1}

// IsSet reports whether a UUID is neither empty nor zero.
func IsSet(uuid string) bool { return strings.Trim(uuid, "0-") != "" }

func (p Position) String() string { return p.UUID + ":" + strconv.FormatInt(p.Seqno, 10) }

// HasHistory reports whether the UUID is set. A zero UUID in a crashed node's grastate.dat proves nothing, since the
// provider also clears it during DDL (SavedState::mark_unsafe); use the recovered position.
func (p Position) HasHistory() bool { return IsSet(p.UUID) }

// Known reports whether the position names a history and a place in it.
func (p Position) Known() bool { return p.HasHistory() && p.Seqno >= 0 }

// Exact reports whether UUID and seqno are both known. The zero UUID counts, since a group can run without a history.
func (p Position) Exact() bool { return p.UUID != "" && p.Seqno >= 0 }

// Blank reports whether the data was never in a group.
func (p Position) Blank() bool { return !p.HasHistory() && !p.Exact() }

// Replaced reports whether an SST script has replaced the data. It also runs for an IST, and leaves the position.
func Replaced(before, after Position) bool { return after.Known() && after != before }
