package actions

import (
	"github.com/galeratop/galeratop/internal/humanize"
	"github.com/galeratop/galeratop/model"
)

// This file words what follows when a node leaves the cluster, be it over SQL or through its service.

// LeavingClients says what happens to the clients of a node, which have these connections.
func LeavingClients(name, connections string) string {
	return "The clients of " + name + " (" + connections + ") are disconnected, and open transactions are rolled back."
}

// LeavingQuorum says what the remaining members would survive.
func LeavingQuorum(rest *model.Quorum) string {
	switch {
	case len(rest.Votes) == 1:
		return "The last member stays Primary alone."
	case rest.Crashes == 0:
		return "The rest stays Primary, but a single crash can then cost quorum."
	}
	return "The rest stays Primary, and survives " + humanize.Number(rest.Crashes, "crash",
		"simultaneous crashes") + "."
}

// LeavingResult is the result of a stop that has left these nodes Primary.
func LeavingResult(stop string, rest []string) string {
	return stop + " " + humanize.And(rest) + " " + humanize.Agree(len(rest), "is", "are") + " still Primary."
}

// StillMember says which members have not noticed yet that a node is gone.
func StillMember(name string, by []string) string {
	return humanize.And(by) + " still " + humanize.Agree(len(by), "lists", "list") + " " + name + " as a member."
}

// ShutdownTime is what cannot be known of any shutdown.
const ShutdownTime = "The duration of the shutdown is unknown. A big rollback or many dirty pages slow it down."
