package judge

// Rank orders nodes by how fit they are for clients. The nodes of the best rank pass, unless that is Barred: so neither a
// slow node nor our own doubt takes the last one out.
type Rank uint8

// The ranks, the best first.
const (
	Good      Rank = iota
	Slow           // it has the cluster's data, but clients may wait or read old rows
	Differing      // its rows differ from those that are kept
	Unseen         // it does not answer, and nothing speaks against it
	Doubtful       // it does not answer, and was unfit when it last did
	Barred         // it is known to be unfit, or a person has closed it
)

// Reason is why a node has its rank. Its words are fixed, so that they hold nothing that a server or client wrote.
type Reason struct {
	Rank  Rank
	words string
}

func (r Reason) String() string { return r.words }

// The reasons.
var (
	Synced       = Reason{Good, "Synced"}
	AllowedDonor = Reason{Good, "donor or desynced, which is allowed"}
	Writing      = Reason{Good, "does not answer galeratop, but the others receive its writes"}

	Donor      = Reason{Slow, "donor or desynced"}
	CatchingUp = Reason{Slow, "Joined, but not yet Synced"}
	Stale      = Reason{Slow, "far behind the others"}
	VouchedFor = Reason{Slow, "does not answer galeratop, but is still a member"}
	Diverged   = Reason{Differing, "its data has diverged in a split brain"}
	Silent     = Reason{Unseen, "does not answer galeratop"}
	Unread     = Reason{Unseen, "its settings have not been read yet"}
	LastUnfit  = Reason{Doubtful, "does not answer galeratop, and was unfit before"}
	NeverKnown = Reason{Doubtful, "does not answer galeratop, and is only listed in wsrep_cluster_address"}

	Down        = Reason{Barred, "down"}
	Foreign     = Reason{Barred, "not a Galera node of this cluster"}
	NonPrimary  = Reason{Barred, "not in a Primary Component"}
	NotReady    = Reason{Barred, "joining, or not ready for queries"}
	NoRoom      = Reason{Barred, "has no connection left (max_connections)"} // for more clients; it keeps its own
	ReadsOnly   = Reason{Barred, "read-only"}
	Rejecting   = Reason{Barred, "rejects queries (wsrep_reject_queries)"}
	Maintenance = Reason{Barred, "in maintenance (pxc_maint_mode)"}
	Disabled    = Reason{Barred, "manually disabled"}

	Minority   = Reason{Barred, "split brain: another side has the majority"}
	NoMajority = Reason{Barred, "split brain: no side has a majority, and another one is kept"}
	NotChosen  = Reason{Barred, "split brain: a person has chosen another side"}
	OutOfSight = Reason{Barred, "split brain: the majority may be running unseen; disable its nodes to choose this side"}
	NotKept    = Reason{Barred, "split brain: does not answer galeratop, and its side was not kept"}
)

// WrongSide reports whether the node is Primary apart from the side that is kept.
func (r Reason) WrongSide() bool {
	return r == Minority || r == NoMajority || r == NotChosen || r == OutOfSight || r == NotKept
}
