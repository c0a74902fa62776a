package model

// Cause is why a node lags or stands still, pauses the group or lets its clients pile up; "" if none was looked for.
type Cause string

// The causes. Their values are stable.
const (
	CauseUndecided  Cause = "undecided" // the figures were compared, and do not tell
	CauseSwap       Cause = "swap"
	CauseIndex      Cause = "missing-index" // that its peers have
	CauseKeyless    Cause = "no-key"
	CauseStatements Cause = "local-statements"
	CauseColdPool   Cause = "cold-pool"
	CauseSmallPool  Cause = "small-pool"
	CauseRedo       Cause = "redo-log"
	CauseDurability Cause = "durability"
	CauseSteal      Cause = "cpu-steal"
	CauseNeighbour  Cause = "cpu-neighbour"
	CauseCores      Cause = "cpu-limit"
	CauseDisk       Cause = "disk"
	CauseAppliers   Cause = "appliers"
	CauseNetwork    Cause = "network"
	CauseSurge      Cause = "write-surge" // the cluster writes much more than before
	CauseCommitWait Cause = "commit-wait" // for others, to write them to the binary log together

	CauseStatementIO Cause = "statement-io" // its own clients' statements use up its disk
)

// The causes that stop a node, or make its transactions fail.
const (
	CauseLock         Cause = "lock"
	CauseSchemaChange Cause = "schema-change"
	CauseLarge        Cause = "large-write-set"
	CauseDiskFull     Cause = "disk-full"
	CauseSilent       Cause = "silent-member"
	CauseDeadlock     Cause = "applier-deadlock"
	CauseVolume       Cause = "volume" // a file system does not answer, or very slowly
	CauseHook         Cause = "hook"   // a program that the server has started does not end
	CauseRollback     Cause = "rollback"
	CauseWriters      Cause = "several-writers"
)

// Decided reports whether a bottleneck is named.
func (c Cause) Decided() bool { return c != "" && c != CauseUndecided }

// Label names a cause in at most 12 characters, or is "".
func (c Cause) Label() string { return causeLabels[c] }

// causeLabels leaves out the causes about which the rule says more.
var causeLabels = map[Cause]string{
	CauseSurge: "write surge",
	CauseSwap:  "swapping", CauseIndex: "lacks index", CauseKeyless: "no key", CauseStatements: "own queries",
	CauseColdPool: "cold pool", CauseSmallPool: "small pool", CauseRedo: "redo log", CauseDurability: "durability",
	CauseSteal: "short of CPU", CauseNeighbour: "short of CPU", CauseCores: "short of CPU",
	CauseDisk: "slow disk", CauseAppliers: "few appliers", CauseNetwork: "network", CauseCommitWait: "commit wait",
	CauseRollback: "rolls back",
	CauseVolume:   "disk hangs", CauseHook: "script hangs", CauseStatementIO: "own queries",
}
