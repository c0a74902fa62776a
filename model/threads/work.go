package threads

import (
	"slices"

	"github.com/galeratop/galeratop/internal/humanize"
	"github.com/galeratop/galeratop/model"
)

// Works reports whether a client in this state does its own work, rather than wait for a lock, the group or its client,
// or sleep. The state does not show waits for row locks or for the disk.
func Works(state string) bool {
	has := func(part string) bool { return humanize.ContainsFold(state, part) }
	waits := has("waiting") || Rests(state) || PhaseOf(state, false) != PhaseNone
	return !waits && slices.ContainsFunc(workStates, has)
}

// Rests reports whether a client in this state waits for its own program, or because it was told to.
func Rests(state string) bool {
	return slices.ContainsFunc(ownStates, func(part string) bool { return humanize.ContainsFold(state, part) })
}

// Ending reports whether a thread was killed, and is still busy. An idle session that Galera has aborted shows as Killed
// too, but keeps its locks until its client speaks or KILL CONNECTION ends it.
func Ending(p *model.Process) bool { return p.Command == "Killed" && (p.State != "" || p.Query != "") }
