package actions

import (
	"slices"
	"strings"
)

// This file says what to do about a refused action.

// all leaves out the refusals whose own words have the way out, and those after which nothing is left to do.
var all = []struct{ do, codes string }{
	{"Try again in a few seconds", "stale settings-unread links-unread certificate-unread discovering unstable host-unread " +
		"queue-unknown seqno-unknown weights-unknown source-applying"},
	{"Find out on its host whether it runs", "unreachable source-unreachable"},
	{"Bring the missing nodes back first", "member-unreachable quorum-lost last-member"},
	{"Wait until the nodes are Synced", "not-synced others-not-synced last-synced no-donor joining lagging"},
	{"Wait until that has ended", "donor being-served locked"},
	{"Undrain or start another node first", "last-serving last-in-pool"},
	{"Run galeratop recover", "not-primary no-primary split-brain other-history stopped-has-writes inconsistent " +
		"no-history held"},
	{"Stop that server first", "member-running server-running"},
	{"Run galeratop doctor to see what is missing", "host-unreachable server-unknown data-unknown grastate-unknown " +
		"leftovers-unknown arbitrator-unknown links-unreadable members-unreadable balancer-unusable"},
	{"Choose another source", "same-source ring same-cluster cluster-ring source-behind logs-purged no-binlog source-unknown"},
	{"Stop replication first", "replicating"},
	{"Make room first", "no-room-for-copy"},
	{"Keep a copy: stop it, and force an SST with one", "no-copy"},
	{"Rebuild that node first, or name a sound one in wsrep_sst_donor", "donor-damaged"},
	{"Choose the start again, to see its new plan", "sst-unannounced"},
}

// RemedyAfter returns what is wrong, followed by what to do about a refusal with that code.
func RemedyAfter(wrong, code string) string {
	for _, r := range all {
		if slices.Contains(strings.Fields(r.codes), code) {
			return strings.TrimSuffix(wrong, ".") + ". " + r.do
		}
	}
	return wrong
}
