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
	CauseCommitWait Cause = "commit-wait" // for others, to write them to the binary log together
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
	CauseWriters      Cause = "several-writers"
)

// Decided reports whether a bottleneck is named.
func (c Cause) Decided() bool { return c != "" && c != CauseUndecided }

// Label names a decided cause in at most 12 characters, and is "" for any other.
func (c Cause) Label() string {
	switch c {
	case CauseSwap:
		return "swapping"
	case CauseIndex:
		return "lacks index"
	case CauseKeyless:
		return "no key"
	case CauseStatements:
		return "own queries"
	case CauseColdPool:
		return "cold pool"
	case CauseSmallPool:
		return "small pool"
	case CauseRedo:
		return "redo log"
	case CauseDurability:
		return "durability"
	case CauseSteal, CauseNeighbour, CauseCores:
		return "short of CPU"
	case CauseDisk:
		return "slow disk"
	case CauseAppliers:
		return "few appliers"
	case CauseNetwork:
		return "network"
	case CauseCommitWait:
		return "commit wait"
	case CauseVolume:
		return "disk hangs"
	case CauseHook:
		return "script hangs"
	case CauseUndecided, CauseLock, CauseSchemaChange, CauseLarge, CauseDiskFull, CauseSilent, CauseDeadlock, CauseWriters: // the rule says more
	}
	return ""
}
