// Package commit tells the clients that a KILL no longer reaches.
package commit

import (
	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/threads"
)

// Begun reports whether a client has handed its write-set to the group, or commits. The server accepts a KILL of it,
// but the commit stands.
func Begun(p *model.Process) bool {
	phase := threads.PhaseOf(p.State, false)
	return p.Active() && phase >= threads.PhaseFlow && phase <= threads.PhaseReplaying
}
