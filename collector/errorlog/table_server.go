package errorlog

import (
	"slices"
	"sync"

	"github.com/galeratop/galeratop/model"
)

// serverCauses are those of the server, its options and its files.
var serverCauses = []Cause{
	{
		ID: "tls-files", Meaning: "it cannot use its certificate or key",
		Cure: "Correct the path in the option that the line names. " +
			"The server must be able to read the file, and the key must fit the certificate.",
		Traces: slices.Concat(
			anywhere("for SSL parameter"),
			inErrors("Failed to setup SSL", "Unable to get certificate", "Unable to get private key",
				"Failed to initialize SSL"),
		),
	},
	{
		ID: model.CauseOptions, Meaning: "it refuses an option",
		Cure: "Correct that option in the option files.",
		Traces: slices.Concat(
			inErrors(
				"unknown variable", "unknown option", "ambiguous option", "Error while setting value", "Unknown suffix",
				"Too many arguments",
				"requires an argument", "invalid URI", "Invalid backend URI", "Bad value", "Invalid value", "Error parsing option",
				"More than one value for", "wsrep_cluster_address is", "Unknown collation", "is not a compiled character set",
			),
			traces(Error, "arameter", []string{"is out of range", "Error parsing"}), // a damaged message has these words too
			anywhere(
				"Unrecognized parameter", "Unknown parameter '", "Found option without preceding group", "Wrong group definition",
				"error in defaults handling",
			),
		),
	},
	{
		ID: "table-name-case", Meaning: "lower_case_table_names differs from that of its data",
		Cure:   "Set lower_case_table_names to the value that the line gives for the data dictionary, on all nodes.",
		Traces: anywhere("Different lower_case_table_names settings"),
	},
	{
		ID: "initialize", Meaning: "it was told to initialize a data directory that has files in it",
		Cure: "If these files are your data, start it without --initialize. " +
			"If not, set datadir to an empty directory.",
		Traces: anywhere("--initialize specified but the data directory has files"),
	},
	{
		ID: "binlog-format", Meaning: "Galera needs binlog_format=ROW",
		Cure:   "Set binlog_format=ROW in the option files.",
		Traces: anywhere("Only binlog_format", "binlog_format=ROW is"),
	},
	{
		ID: "strict-mode", Meaning: "pxc_strict_mode refuses an option",
		Cure:   "Change the option that the line names.",
		Traces: inErrors("Percona-XtraDB-Cluster prohibits setting", "Percona-XtraDB-Cluster prohibits use of MyISAM"),
	},
	{
		ID: model.CauseOwner, Side: JoinerDonor, Meaning: "it is not allowed to read or write its files",
		Cure: "Give the files to the server's account with chown -R, or in a pod with fsGroup. " +
			"If they are its own, look for a denial by SELinux or AppArmor in the audit log.",
		Traces: slices.Concat(
			[]Trace{{Words: "ermission denied", Level: Error, OfFile: true}},
			inErrors("rrcode: 13", "errno: 13", "must be writable", "does not have the access rights"),
			beside("Permission denied", "stream: ", "rsync: ", "mkdir: ", "rm: ", "wsrep_sst_", "Can't "),
			beside("Operation not permitted", "Failed to open file", "chown: "),
			beside("permission denied", "Error writing Galera config"),
		),
	},
	{
		ID: "denied", Side: JoinerDonor, Rank: Likely, Meaning: "it was refused something, perhaps by SELinux or AppArmor",
		Cure: "Look for a denial in the audit log: it names the file or the port.",
		Rivals: []model.Rival{
			{Cause: "a file belongs to another account", Check: "ls -l in the data directory shows one"},
		},
		Traces: inErrors("ermission denied"),
	},
	{
		ID: model.CausePort, Meaning: "its port is taken",
		Cure:   "End what listens on the port, or correct the port: ss -ltnp shows it.",
		Effect: model.EffectKill,
		Traces: inErrors("Address already in use"),
	},
	{
		ID: "address", Rank: Likely, Meaning: "it has no address of this host to listen on",
		Cure: "Correct bind_address, wsrep_node_address or gmcast.listen_addr. " +
			"Behind NAT, set ist.recv_bind to an address of this host.",
		Traces: slices.Concat(
			anywhere("Cannot assign requested address"),
			inErrors("Failed to guess base host", "Failed to guess address"),
		),
	},
	{
		ID: model.CauseLocked, Meaning: "another server may be using its data",
		Cure: "Find out what holds the lock: ps or lslocks shows it. On a shared volume, look on other hosts too.",
		Rivals: []model.Rival{
			{Cause: "the file system gives no locks, as NFS may", Check: "the line has another error than 11"},
		},
		Traces: inErrors("Unable to lock", "Can't lock aria control file"),
	},
	{
		ID: model.CauseLibrary, Meaning: "it cannot load the Galera library",
		Cure:   "Install the Galera library for this version of the server, or correct wsrep_provider.",
		Traces: inErrors("wsrep_load(): dlopen", "Failed to load wsrep library", "interface version mismatch"),
	},
	{
		ID: model.CauseKeys, Side: JoinerDonor, Meaning: "it may lack the keys to its encrypted data",
		Cure: "Restore the encryption keys, and the plugin that reads them.",
		Rivals: []model.Rival{
			{Cause: "a damaged page only looks encrypted", Check: "encryption was never configured"},
		},
		Traces: inErrors("ncryption key", "encrypted", "ncryption plugin", "annot decrypt", "file_key_management",
			"keyring fail"),
	},
	{
		ID: "tc-log", Rank: Likely, Meaning: "it cannot recover its prepared transactions",
		Cure:      "If the cluster runs, give the node an SST. If not, " + rollBackPrepared,
		Otherwise: "If no other node has the data, " + rollBackPrepared,
		Effect:    model.EffectRebuild,
		Traces:    inErrors("prepared transactions!", "Bad magic header in tc log"),
	},
	{
		ID: "tc-log-open", Rank: Vague, Meaning: "it cannot open its transaction coordinator log",
		Cure: "Check the free space, and then tc.log in the data directory, or the last binary log and its index.",
		Rivals: []model.Rival{
			{Cause: "the disk is full", Check: "df shows it"},
			{Cause: "tc.log or the binary log is damaged", Check: "it is empty or was cut short, often by a full disk"},
		},
		Traces: inErrors("Can't init tc log"),
	},
	{
		ID: causeFrozen, Rank: Vague, Running: true,
		Meaning: "the server did not run for seconds, and may have lost its peers for that",
		Cure:    "Look at its host at that time.",
		Rivals: []model.Rival{
			{Cause: "its virtual machine was paused", Check: "a snapshot or a migration ran then"},
			{Cause: "it swapped or got no CPU", Check: "sar or vmstat shows that"},
		},
		Traces: anywhere("last inactive check more than"),
	},
	{
		ID: "no-threads", Rank: Likely, Running: true, Meaning: "it cannot start more threads",
		Cure: "Raise TasksMax and LimitNPROC in the unit, or the container's limit of processes, " +
			"and check the free memory.",
		Traces: anywhere(
			"Can't create thread to handle", "Can't create a new thread", "Can't create threads in threadpool",
		),
	},
	{
		ID: "thread-pool", Rank: Likely, Running: true, Meaning: "all threads of its thread pool were taken",
		Cure: "Look for the long statements or the lock that hold them: extra_port still lets you in, if it is set. " +
			"If the load is meant to be so, raise thread_pool_max_threads.",
		Traces: anywhere("Threadpool could not create additional thread"),
	},
	{
		ID: "table-full", Rank: Vague, Running: true, Meaning: "a table cannot grow",
		Cure:   "Check the free space of the data directory and of tmpdir, and max_heap_table_size for a MEMORY table.",
		Traces: traces(Error, "The table '", []string{"' is full"}),
	},
	{
		ID: "gcache", Rank: Likely, Meaning: "its gcache is damaged",
		Cure:   "Remove galera.cache from the data directory, and start it again.",
		Effect: model.EffectRemove,
		Traces: inErrors("Corrupt buffer header", "Failed to recover GCache"),
	},
	{
		ID: "gcache-size", Rank: Likely, Meaning: "it could not allocate a file of its gcache",
		Cure: "Free up disk space for galera.cache, or lower gcache.size: df -h shows what is free. " +
			"The line's errno may be wrong.",
		Traces: inErrors("File preallocation failed"),
	},
	{
		ID: "binlog-index", Meaning: "a binary log that it needs is missing",
		Cure:   "Put that file back, or correct the index beside the binary logs.",
		Traces: inErrors("not found in binlog index", "Failed to open log (file"),
	},
	{
		ID: "system-tables", Rank: Likely, Meaning: "its system tables may be missing",
		Cure: "Look for the directory mysql in datadir. An SST or a first start that was cut short leaves none.",
		Rivals: []model.Rival{
			{Cause: "datadir is wrong, or its volume is not mounted", Check: "your databases are elsewhere"},
			{Cause: "the tables are there, but cannot be read", Check: "the directory mysql has their files"},
		},
		Traces: inErrors("Can't open and lock privilege tables"),
	},
	{
		ID: model.CauseFiles, Side: JoinerDonor, Rank: Likely, Meaning: "a file cannot be read or written",
		Cure:   "Check that the file exists, and look for disk errors with dmesg.",
		Traces: inErrors("Operating system error", "Input/output error"),
	},
	{
		ID: model.CauseCorrupt, Side: JoinerDonor, Rank: Likely, Meaning: "its data is damaged",
		Cure:      rebuildOrElse + forceRecovery,
		Otherwise: withoutDonor + forceRecovery,
		Effect:    model.EffectRebuild,
		Traces: inErrors(
			"orruption", "is corrupt", "are corrupt", "orrupted page", "orrupted file", "orrupt log",
			"page consists of zero bytes", "hecksum mismatch in",
			"is in the future", "Missing FILE_CHECKPOINT", "Missing MLOG_CHECKPOINT", "Invalid log header",
			"No valid checkpoint",
			"ria recovery failed", "./ib_logfile0 was not found",
			"Space id and page no stored in the page", "Space ID in fsp header is", "Invalid redo log header",
			"Incorrect key file for table './", // MySQL 5.7; outside the data directory, it means that tmpdir is full
		),
		Running: true,
	},
}

// What is left when no node can give an SST.
const (
	rebuildOrElse    = "If another node has the data, rebuild this one by SST. If not, "
	withoutDonor     = "If no other node has the data, "
	rollBackPrepared = "move a damaged tc.log aside, and start it once with --tc-heuristic-recover=rollback."
	forceRecovery    = "copy the data directory before you try innodb_force_recovery, which helps only InnoDB."
)

// otherEngines are in a line about the files of Aria or MyISAM.
var otherEngines = []string{"Aria ", "aria_log", ".MAI", ".MAD", ".MYI", ".MYD"}

// For returns the cause with the cure that fits the engine in a line. c may be nil.
func (c *Cause) For(text string) *Cause {
	if c == nil || c.ID != model.CauseCorrupt || !containsAny(text, otherEngines) {
		return c
	}
	return corruptOutsideInnoDB()
}

// corruptOutsideInnoDB has one address, by which causes are compared.
var corruptOutsideInnoDB = sync.OnceValue(func() *Cause {
	const check = "copy the data directory before you try aria_chk -r on an Aria table, or myisamchk -r on a " +
		"MyISAM one. If Aria's recovery has failed, also move aria_log.* aside."
	fitted := *CauseByID(model.CauseCorrupt)
	fitted.Cure, fitted.Otherwise = rebuildOrElse+check, withoutDonor+check
	return &fitted
})
