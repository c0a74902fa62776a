package serve

// rank orders nodes by how fit they are for clients. The nodes of the best rank pass, unless that is barred.
type rank uint8

const (
	good      rank = iota
	slow           // it has the cluster's data, but clients may wait or read old rows
	differing      // its rows differ from those of the others
	unseen         // it does not answer, and nothing speaks against it
	doubtful       // it does not answer, and was unfit when it last did
	barred         // it is known to be unfit, or a person has closed it
)

// state is why a node has its rank. Its words are fixed, so that an answer holds nothing that a server or client wrote.
type state struct {
	rank  rank
	words string
}

var (
	synced       = state{good, "Synced"}
	allowedDonor = state{good, "donor or desynced, which is allowed"}

	donor      = state{slow, "donor or desynced"}
	catchingUp = state{slow, "Joined, but not yet Synced"}
	behind     = state{slow, "far behind the others"}
	vouchedFor = state{slow, "does not answer galeratop, but is still a member"}
	diverged   = state{differing, "its data has diverged in a split brain"}

	silent     = state{unseen, "does not answer galeratop"}
	lastUnfit  = state{doubtful, "does not answer galeratop, and was unfit before"}
	neverKnown = state{doubtful, "does not answer galeratop, and is only listed in wsrep_cluster_address"}

	down        = state{barred, "down"}
	foreign     = state{barred, "not a Galera node of this cluster"}
	nonPrimary  = state{barred, "not in a Primary Component"}
	notReady    = state{barred, "joining, or not ready for queries"}
	readOnly    = state{barred, "read-only"}
	rejecting   = state{barred, "rejects queries (wsrep_reject_queries)"}
	maintenance = state{barred, "in maintenance (pxc_maint_mode)"}
	disabled    = state{barred, "manually disabled"}

	minority   = state{barred, "split brain: another side has the majority"}
	noMajority = state{barred, "split brain: no side has a majority, and another one is kept"}
	notChosen  = state{barred, "split brain: a person has chosen another side"}
	outOfSight = state{barred, "split brain: the majority may run out of sight; disable its nodes to choose this side"}
	notKept    = state{barred, "split brain: does not answer galeratop, and its side was not kept"}
)
