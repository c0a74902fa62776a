package threads

import (
	"slices"

	"github.com/galeratop/galeratop/phrase"
)

// Works reports whether a client in this state does its own work, rather than wait for a lock, the group or its client,
// or sleep. The state does not show waits for row locks or for the disk.
func Works(state string) bool {
	has := func(part string) bool { return phrase.ContainsFold(state, part) }
	waits := has("waiting") || Rests(state) || PhaseOf(state, false) != PhaseNone
	return !waits && slices.ContainsFunc(workStates, has)
}

// Rests reports whether a client in this state waits for its own program, or because it was told to.
func Rests(state string) bool {
	return slices.ContainsFunc(ownStates, func(part string) bool { return phrase.ContainsFold(state, part) })
}
