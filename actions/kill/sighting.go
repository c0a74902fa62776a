package kill

import (
	"time"

	"github.com/galeratop/galeratop/actions"
	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/model/mark"
	"github.com/galeratop/galeratop/model/threads"
)

// Sighting is a thread as it was seen at one time.
type Sighting struct {
	Row *model.Process
	At  time.Time // a moment just before the list was read
}

// SameConnection reports whether a newer row shows that connection. No server reuses an ID that is in use, and MariaDB
// and MySQL reuse one only after their 32-bit counter wraps. So it is the same connection if its current command
// started before it was seen, or if account and port match. Both tests are needed: inside a SQL SECURITY DEFINER
// procedure the row shows the definer instead of the client. read is when the newer row arrived.
func (s Sighting) SameConnection(now *model.Process, read time.Time) bool {
	sameClient := now.User == s.Row.User && now.Host == s.Row.Host
	return now.ID == s.Row.ID && (sameClient || s.wasRunning(now, read))
}

// wasRunning reports whether the thread's current command started before it was seen. Only MariaDB, recognised by its
// query IDs, reports times precise enough for this.
func (s Sighting) wasRunning(now *model.Process, read time.Time) bool {
	return now.QueryID.Known && now.Time >= read.Sub(s.At)
}

// SameStatement reports whether a newer row shows that statement: it has the same query ID, or started before it was
// seen. MariaDB gives each step of a stored routine its own query ID, while the time stays that of the client's
// statement. Where times are in whole seconds, the text must match too.
func (s Sighting) SameStatement(now *model.Process, read time.Time) bool {
	switch {
	case !now.Active() || !s.Row.Active() || !s.SameConnection(now, read):
		return false
	case now.QueryID.Known:
		return now.QueryID == s.Row.QueryID || s.wasRunning(now, read)
	}
	return now.Time+time.Second >= read.Sub(s.At) && now.Continues(s.Row)
}

// isRestless reports whether that statement goes on under another query ID.
func (s Sighting) isRestless(now *model.Process, read time.Time) bool {
	return now.QueryID != s.Row.QueryID && s.SameStatement(now, read)
}

// Forgot reports whether a routine has gone on to its next step, although the server accepted a KILL QUERY at that
// time. MariaDB loses a KILL that arrives just as a step ends.
func (s Sighting) Forgot(now *model.Process, read time.Time) bool {
	return read.Sub(s.At) >= time.Second && s.isRestless(now, read) && !threads.CommitBegun(now)
}

// Mismatch returns why a newer row no longer shows what was picked, or nil. The text is a draft; see package mark.
func (s Sighting) Mismatch(now *model.Process, read time.Time, closes bool) *actions.Refusal {
	switch {
	case !s.SameConnection(now, read):
		return actions.NewRefusal("other-session",
			"the id belongs to another session now: "+mark.Client(now)+", not "+mark.Client(s.Row))
	case closes:
		return nil
	case !now.Active():
		return actions.NewRefusal("idle", "its statement has ended, and the session is idle")
	case !s.SameStatement(now, read):
		return actions.NewRefusal("other-statement", "its statement has ended, and the session is running another one")
	}
	return nil
}

// MostHits bounds the KILLs that one statement may forget.
const MostHits = 4
