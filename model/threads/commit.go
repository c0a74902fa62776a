package threads

import "github.com/galeratop/galeratop/model"

// This file tells the clients that a KILL no longer reaches.

// CommitBegun reports whether a client has handed its write-set to the group, or commits. The server accepts a KILL of
// it, but the commit stands.
func CommitBegun(p *model.Process) bool {
	phase := PhaseOf(p.State, false)
	return p.Active() && phase >= PhaseFlow && phase <= PhaseReplaying
}
