package errorlog

import (
	"slices"

	"github.com/galeratop/galeratop/model"
)

// causes are in the order in which they are tried on a line.
var causes = []Cause{
	// The host. These come first, because they also make the data look damaged.
	{
		ID: CauseSpace, Side: JoinerDonor, Lasting: true, Meaning: "its disk is full",
		Cure: "Free up disk space for the data directory, the logs or tmpdir: df -h and df -i show which. " +
			"An SST needs room for all the " +
			"data.",
		Traces: slices.Concat(
			anywhere("No space left", "isk is full", "Disk full", "Disk quota exceeded", "not enough free space"),
			inErrors("error number 28", "errno: 28", "Errcode: 28", "error 28"),
		),
		Running: true,
	},
	{
		ID: "read-only-disk", Side: JoinerDonor, Meaning: "its file system is read-only",
		Cure: "Look for disk errors with dmesg and mount it for writing. If the unit has ProtectSystem, add the directory to " +
			"ReadWritePaths.",
		Traces:  inErrors("Read-only file system"),
		Running: true,
	},
	{
		ID: CauseOOM, Meaning: "the kernel killed it for lack of memory",
		Cure: "Lower innodb_buffer_pool_size or max_connections, or give the host or container more memory.",
		Traces: slices.Concat(
			beside("(mariadbd)", "Killed process"),
			beside("(mysqld)", "Killed process"),
			anywhere("killed by the OOM killer", "result 'oom-kill'", "OOMKilled"),
		),
	},
	{
		ID: CauseMemory, Side: JoinerDonor, Meaning: "it cannot get enough memory",
		Cure: "Free memory on the host, or lower innodb_buffer_pool_size.",
		Traces: slices.Concat(
			inErrors("annot allocate memory", "Out of memory"),
			anywhere("std::bad_alloc"),
		),
		Running: true,
	},
	{
		ID: "open-files", Side: JoinerDonor, Meaning: "it may not open enough files",
		Cure: "Raise LimitNOFILE in the unit and open_files_limit, also in the backup tool's section of the option files.",
		Traces: slices.Concat(
			anywhere("Too many open files"),
			inErrors("error number 24"),
		),
		Running: true,
	},
	{
		ID: "port-denied", Side: JoinerDonor, Meaning: "it is not allowed to listen on a port, or to connect to one",
		Cure: "Look for a denial by SELinux or AppArmor in the audit log, and allow the port there. Galera uses 4567, 4568 and 4444.",
		Traces: slices.Concat(
			beside(
				"Permission denied", "trying to listen", "Failed to listen", "IST listener", "Bind on TCP/IP port", "bind(", "bind: ",
				"connect(", "connect: ", "IST sender, failed",
			),
			beside("Permission denied (13)", "failed to connect to"), // rsync
			beside("mysqld_t", "{ name_bind }", "{ name_connect }"),  // SELinux
			beside(`comm="mariadbd"`, "{ name_bind }", "{ name_connect }"),
		),
	},
	{
		ID: CauseTimeout, Rank: Likely, Meaning: "systemd ended the start because it took too long",
		Cure: "Set TimeoutStartSec=infinity in a drop-in for the unit: an SST or a crash recovery can take hours.",
		Traces: anywhere(
			"start operation timed out", "Start operation timed out", "start-pre operation timed out", "start-post operation timed out",
			"Start-pre operation timed out", "Start-post operation timed out",
		),
	},
	{
		ID: causeMasked, Meaning: "its unit is masked",
		Cure: "If Pacemaker or another program starts the server, leave it so. If not, find out why it was masked, and then run " +
			"systemctl unmask with the unit's name.",
	},
	{
		ID: CauseStartLimit, Meaning: "systemd has given up: the unit has reached its start limit",
		Cure: "Read in its log why it ended so often. A start needs systemctl reset-failed with the unit's name first, as in " +
			"systemctl reset-failed mariadb. galeratop runs that itself if sudoers allows it.",
	},
	{
		ID: CauseStartPre, Meaning: "a command that its unit runs before the server (ExecStartPre) failed",
		Cure: "Correct what that command complains of. The server was not started. systemctl cat with the unit's name shows the command.",
	},
	{
		ID: CauseStartPost, Meaning: "a command that its unit runs after the start (ExecStartPost) failed, so systemd stopped it",
		Cure: "Correct what that command complains of. The server itself did start, but takes no statements until it is Synced. " +
			"systemctl cat with the unit's name shows the command.",
	},
	{
		ID: causeAutoRestart, Meaning: "its server ended, and the unit restarts it",
		Cure: "Wait for it, and read in its log why it ended.",
	},
	{
		ID: causeActivating, Meaning: "its unit has not got as far as the server yet",
		Cure: "Wait for it. If that lasts, systemctl status with the unit's name shows which command runs.",
	},
	{
		ID: model.CauseProbe, Rank: Likely, Meaning: "it failed a probe, for which Kubernetes ends it",
		Cure: "kubectl describe pod shows the probe's error. If the server was still starting, raise the startup probe's " +
			"failureThreshold; if it was busy, the probe's timeoutSeconds. If the probe cannot log in, give it the password that the data has.",
		Traces: anywhere("failed startup probe", "failed liveness probe", "Startup probe failed", "Liveness probe failed"),
	},
	{
		ID: model.CauseProbeSST, Meaning: "a probe killed it during its state transfer",
		Cure: "Give the startup probe enough time for an SST: raise its failureThreshold.",
	},
	{
		ID: model.CauseProbeNonPrimary, Meaning: "a probe killed it because it was outside the Primary Component",
		Cure: "A restart does not bring the quorum back. Check that the pods reach each other on port 4567, and their names resolve. " +
			"If no Primary Component is left, run galeratop recover.",
	},
	{
		ID: model.CausePodDeleted, Meaning: "its pod was deleted",
		Cure: "Its StatefulSet makes a new one, unless it waits for another pod or is refused: kubectl describe statefulset says why.",
	},
	{
		ID: model.CausePodRefused, Meaning: "Kubernetes cannot make its pod anew",
		Cure: "Remove what the event of its StatefulSet names. The StatefulSet tries again by itself, but ever more seldom.",
	},
	{
		ID: model.CauseUnschedulable, Meaning: "no Kubernetes node can take its pod",
		Cure: "kubectl describe pod says what is lacking: memory or CPU, a node that the anti-affinity allows, or its volume.",
	},
	{
		ID: model.CausePodWaits, Meaning: "Kubernetes has not started its container",
		Cure: "If that lasts, kubectl describe pod says what it waits for: the image, a volume, a secret or an init container.",
	},
	{
		ID: model.CauseExited, Rank: Vague, Meaning: "its container ended, and no log says why",
		Cure:        "Read kubectl logs --previous and kubectl describe pod.",
		Interrupted: true,
	},
	{
		ID: model.CauseEntrypoint, Rank: Likely, Meaning: "its container's entrypoint refuses the settings",
		Cure: "Correct the environment variable or the option that the line, or the one after it, names.",
		Traces: inErrors(
			"environment variable is empty", "password option is not specified", "while attempting to check config", "allowed values for",
		),
	},
	{
		ID: "full-crash", Lasting: true, Meaning: "it found no Primary Component, and waits to be told to bootstrap",
		Cure:   "Percona's operator picks a pod once all of them wait, unless autoRecovery is off. galeratop recover says which is right.",
		Traces: anywhere("FULL_PXC_CLUSTER_CRASH"),
	},
	{
		ID: CauseAfterBoot, Meaning: "its unit refuses to start it just after a boot, with seqno -1",
		Cure:   "Start it again five minutes after the boot, or recover the cluster if no Primary Component is left.",
		Traces: anywhere("grastate.dat is missing after reboot", "Node has been rebooted"),
	},

	// State transfers.
	{
		ID: "sst-password", Side: JoinerDonor, Meaning: "the SST's account cannot log in",
		Cure:   "Correct wsrep_sst_auth on the donor, or create that account at localhost with that password.",
		Traces: beside("Access denied for user", "Failed to connect to M", "failed to connect to M"),
	},
	{
		ID: "sst-grants", Side: JoinerDonor, Meaning: "the SST's account lacks a privilege",
		Cure: "Grant RELOAD, PROCESS, LOCK TABLES and BINLOG MONITOR (or REPLICATION CLIENT) to the account in wsrep_sst_auth.",
		Traces: slices.Concat(
			anywhere("missing required privilege", "Insufficient privileges"),
			beside("failed to execute query", "Access denied"),
		),
	},
	{
		ID: "sst-socket", Side: JoinerDonor, Rank: Likely, Meaning: "the backup tool cannot connect to the server",
		Cure:   "Correct socket in the option files: the backup tool reads [client] and its own section too.",
		Traces: anywhere("Failed to connect to MySQL server", "Failed to connect to MariaDB server"),
	},
	{
		ID: "sst-port-taken", Meaning: "its SST port is taken",
		Cure: "End the socat, rsync or wsrep_sst script that an earlier attempt left behind: ss -ltnp shows it. If there is none, " +
			"as in a new container, remove wsrep_sst.pid from the data directory.",
		Traces: slices.Concat(
			beside("Address already in use", "socat[", "rsync"),
			beside("port", "has been taken"),
			anywhere("daemon still running", "daemon already running"),
		),
	},
	{
		ID: causeEarlierSST, Rank: Likely, Meaning: "it waits for an earlier SST to end",
		Cure: "End the wsrep_sst script, rsync or stunnel that an earlier attempt left behind: ps shows it. If there is none, " +
			"as in a new container, remove wsrep_sst.pid from the data directory.",
		Traces: anywhere("SST is not completed, waiting", "daemon found at startup", "SST script still running"),
	},
	{
		ID: "sst-unreachable", Side: JoinerDonor, Rank: Likely, Meaning: "the joiner's SST port cannot be reached",
		Cure: "Open port 4444 to the donor in the joiner's firewall, and check wsrep_sst_receive_address and wsrep_node_address. IPv6 needs" +
			" sockopt=,pf=ip6 in [sst].",
		Traces: slices.Concat(
			beside("socat[", "No route to host", "Connection refused", "Connection timed out", "Network is unreachable", "getaddrinfo"),
			beside("rsync", "failed to connect to", "getaddrinfo"),
		),
	},
	{
		ID: "ist-unreachable", Side: JoinerDonor, Rank: Likely, Meaning: "the joiner's IST port cannot be reached",
		Cure: "Open 4568 and 4444 to the donor in the joiner's firewall. Behind NAT, set ist.recv_addr to the outer address and ist.recv_bind " +
			"to the inner one.",
		Traces: anywhere("IST sender, failed to connect"),
	},
	{
		ID: "ist-listener", Rank: Vague, Meaning: "it cannot listen for an IST",
		Cure:   "Set ist.recv_addr, or behind NAT ist.recv_bind, to an address of this host with a free port.",
		Traces: anywhere("Failed to open IST listener"),
	},
	{
		ID: CauseProgram, Side: JoinerDonor, Meaning: "a program that the SST needs is missing",
		Cure: "Install the program that the line names, on every node.",
		Traces: slices.Concat(
			inErrors("not found in path", "not found in the path", "not found in PATH", "were found in the path"),
			inErrors(" not in path"),
			anywhere("socat: not found", "rsync: not found"),
			beside("/wsrep_sst_", "command not found"),
		),
	},
	{
		ID: "sst-denied", Side: JoinerDonor, Meaning: "it is not allowed to run the SST script",
		Cure:   "Look for a denial by AppArmor or SELinux in the audit log, and check the mode of the script.",
		Traces: beside("Permission denied", "posix_spawnp(", "Failed to execute: wsrep_sst_"),
	},
	{
		ID: "sst-method", Side: JoinerDonor, Meaning: "it finds no script to run for the SST method",
		Cure: "Correct wsrep_sst_method, or install its script on every node.",
		Traces: slices.Concat(
			beside("wsrep_sst_", ": not found", "command not found"),
			beside("No such file", "posix_spawnp(wsrep_sst_"),
			beside("sh: 1: wsrep_sst_", ": Permission denied"), // from a directory of PATH that it may not search
			anywhere("Invalid sst_request", "Illegal character in variable: wsrep_sst_method"),
		),
	},
	{
		ID: "sst-compression", Side: JoinerDonor, Meaning: "joiner and donor may pack the SST differently",
		Cure: "Give all nodes the same compressor, decompressor, streamfmt and encrypt in [sst].",
		Rivals: []model.Rival{
			{Cause: "the stream broke off", Check: "the donor's log has an error of that time"},
			{Cause: "another program wrote to the SST port", Check: "the donor had not begun to send"},
		},
		Traces: anywhere(
			"not in gzip format", "wrong chunk magic", "unsupported format", "Unrecognized header", "does not look like a tar archive",
		),
	},
	{
		ID: "sst-tls", Side: JoinerDonor, Meaning: "TLS fails between joiner and donor",
		Cure: "Give all nodes the same encrypt and ssl-mode in [sst], and certificates of one authority that name their hosts.",
		Traces: slices.Concat(
			beside("socat[", "SSL_connect", "SSL_accept", "SSL_CTX", "certificate"),
			inErrors("certificate and private key do not match", "(certificate authority) do not match", "no usable SSL", "must be readable"),
		),
	},
	{
		ID: "redo-overrun", Side: JoinerDonor, Meaning: "writes overran the redo log during the backup",
		Cure: "Raise innodb_log_file_size (or innodb_redo_log_capacity) on the donor, or take the writes off it during the SST.",
		Traces: anywhere(
			"Was only able to copy log", "log has wrapped around", "log block numbers mismatch", "could not find redo log file with LSN",
		),
	},
	{
		ID: "sst-ddl", Side: JoinerDonor, Meaning: "a schema change or a lock got in the way of the backup",
		Cure: "Start the joiner again when no schema change or long statement runs on the donor.",
		Traces: slices.Concat(
			anywhere("DDL operation has been performed", "Unable to obtain lock"),
			beside("failed to execute query", "Lock wait timeout", "Deadlock found", "max_statement_time"),
		),
	},
	{
		ID: causeSSTVersion, Side: JoinerDonor, Meaning: "the data or the backup tool is of another server version",
		Cure: "Use the same version of server and backup tool on joiner and donor. Across versions, MariaDB needs wsrep_sst_method=rsync, " +
			"and PXC a joiner that is not older than the donor.",
		Traces: slices.Concat(
			anywhere(
				"node with a higher version", "Unsupported server version", "server version is not supported",
				"Please upgrade PXB",
			),
			inErrors("xtrabackup version is"),
		),
	},
	{
		ID: causeDataVersion, Side: JoinerDonor, Meaning: "its data was left by another server version",
		Cure: "Start the version that wrote the data. Before an upgrade, that version needs a clean shutdown. " +
			"If an SST brought the data, use the donor's version.",
		Traces: anywhere(
			"Unsupported redo log format", "Upgrade after a crash", "Upgrade is not supported after a crash",
			"Cannot downgrade from", "Invalid MySQL server downgrade",
		),
	},
	{
		ID: "keyring", Side: JoinerDonor, Meaning: "joiner and donor have different keyrings",
		Cure:   "Configure the same keyring plugin or component on all nodes.",
		Traces: anywhere("is configured to use keyring", "is not configured to use keyring"),
	},
	{
		ID: "sst-leftovers", Meaning: "files of an earlier SST are in the way",
		Cure: "Remove .sst or sst-xb-tmpdir from the data directory. Move other files that the line names aside.",
		Traces: slices.Concat(
			beside("stream: ", "File exists"),
			beside("Move file", "Destination file exists"),
			anywhere("is not empty!"),
			beside("sst-xb-tmpdir", "Found existing"),
		),
	},
	{
		ID: "sst-position", Meaning: "the donor's data carries an older position than its own",
		Cure:   "Its data is of an earlier cluster or a restored backup. Keep a copy, empty the data directory, and start it again.",
		Traces: anywhere("position can't be set in past"),
	},
	{
		ID: "sst-post-processing", Rank: Vague, Meaning: "the server that upgrades the data after the SST did not start",
		Cure:   "Read mysqld.post.processing.log in the data directory. On a slow host, raise post-processing-timeout in [sst].",
		Traces: inErrors("Failed to start the mysql server that", "Failed to shut down the mysql server"),
	},
	{
		ID: "sst-stalled", Side: JoinerDonor, Meaning: "the SST made no progress and was ended",
		Cure:   "Check the network between joiner and donor, or raise sst-idle-timeout in [sst].",
		Traces: beside("Killing SST", "stalling"),
	},
	{
		ID: "sst-secret", Rank: Likely, Meaning: "another sender than its donor may have reached the SST port",
		Cure: "Keep port scanners, health checks and proxies away from port 4444, and give all nodes the same [sst].",
		Rivals: []model.Rival{
			{Cause: "the donor has an older SST script", Check: "the server versions differ"},
		},
		Traces: anywhere("Donor does not know my secret"),
	},
	{
		ID: CauseDonorLeft, Rank: Likely, Meaning: "its donor left during the transfer",
		Cure:        "Find out from the donor's log why it left, then start the joiner again.",
		Traces:      anywhere("is no longer in the group. State transfer cannot"),
		Interrupted: true,
	},
	{
		ID: "no-donor", Side: AnyMember, Lasting: true, Meaning: "no member can be its donor",
		Cure: "Another member must be Synced. If wsrep_sst_donor is set, it takes node names, not addresses; " +
			"a comma at its end allows any other.",
		Traces: anywhere(
			"impossible to select State Transfer donor",
			"Requesting state transfer failed: -113", // reads "No route to host", and is not about the network
		),
	},

	// The group.
	{
		ID: CauseNotLast, Meaning: "it is not allowed to bootstrap, as it was not the last to leave",
		Cure: "If a Primary Component runs, start it without bootstrapping. " +
			"If not, galeratop recover finds the node with the highest position.",
		Traces: anywhere("may not be safe to bootstrap", "is not safe to bootstrap"),
	},
	{
		ID: "cluster-name", Side: AnyMember, Meaning: "the nodes differ in wsrep_cluster_name",
		Cure: "Give all nodes the same wsrep_cluster_name.",
		Traces: slices.Concat(
			anywhere("handshake failed, my group"),
			beside("handshake with", "failed: 'invalid group'"),
		),
	},
	{
		ID: "certificate-expired", Side: AnyMember, Meaning: "a certificate for the group's TLS has expired",
		Cure:   "Renew the certificates on all nodes. Do not restart another node before that.",
		Traces: anywhere("certificate expired", "certificate has expired"),
	},
	{
		ID: causeTLSOneSide, Side: AnyMember, Meaning: "perhaps only one side uses TLS for the group",
		Cure: "Set socket.ssl and its files, or pxc_encrypt_cluster_traffic, the same on all nodes.",
		Rivals: []model.Rival{
			{Cause: "a scanner or a health check reached port 4567", Check: "the sender's address is no node's"},
		},
		Traces: anywhere("wrong version number", "unknown protocol", "packet length too long"),
	},
	{
		ID: "certificates", Side: AnyMember, Meaning: "the nodes do not trust each other's certificates",
		Cure: "Give all nodes certificates of one authority. PXC makes a new one on each node: copy those of one node to the others.",
		Traces: anywhere(
			"certificate verify failed", "unknown ca", "alert decrypt error", "certificate signature failure", "alert bad certificate",
		),
	},
	{
		ID: "tls-handshake", Side: AnyMember, Rank: Likely, Meaning: "the group's TLS handshake fails",
		Cure:   "Give all nodes the same TLS settings, and certificates of one authority.",
		Traces: anywhere("handshake with remote endpoint", "no shared cipher"),
	},
	{
		ID: "provider-version", Meaning: "its Galera library is too old for the cluster",
		Cure:   "Upgrade the server and the Galera library to the versions of the other nodes.",
		Traces: anywhere("max supported by this node", "unrecognized gmcast protocol version"),
	},
	{
		ID: CauseAhead, Meaning: "it has writes that the cluster lacks",
		Cure: "The wrong node was bootstrapped. Save this data before anything else; then rebuild either this node or the others.",
		Traces: slices.Concat(
			anywhere("Reversing history"),
			inErrors("is greater than group seqno"),
		),
	},
	{
		ID: CauseOutvoted, Lasting: true, Meaning: "it left the cluster because its data differs",
		Cure:   "Keep a copy of its data if you need the differences, then restart it: it gets an SST.",
		Traces: anywhere("Inconsistent by consensus", "is inconsistent with group", "Inconsistency detected", "Node consistency compromi"),
	},
	{
		ID: CauseRows, Rank: Likely, Meaning: "its rows differ from those that a write-set of the cluster expects",
		Cure: "If the other nodes have no such error, keep a copy of its data and give it an SST with the action force-sst. " +
			"A plain start may fail on the same row again.",
		Traces: traces(Error, byApplier, []string{
			"HA_ERR_FOUND_DUPP_KEY", "HA_ERR_KEY_NOT_FOUND", "HA_ERR_END_OF_FILE", "HA_ERR_ROW_IS_REFERENCED", "HA_ERR_NO_REFERENCED_ROW",
		}),
	},
	{
		ID: CauseConflict, Lasting: true, Meaning: "it met another Primary Component",
		Cure:   "Two parts were Primary at once. Save the data of both, and decide which to keep.",
		Traces: anywhere("conflicting prims"),
	},
	{
		ID: model.CauseSameUUID, Meaning: "a member has the same UUID",
		Cure: "If its data directory is a copy of a member's, remove gvwstate.dat from it. " +
			"If not, the group still remembers its last run: start it again in a minute.",
		Traces: anywhere("same UUID already exists"),
	},
	{
		ID: "saved-view", Meaning: "its gvwstate.dat is empty or damaged",
		Cure:   "Move gvwstate.dat out of its data directory, and start it again. A full disk leaves the file empty.",
		Traces: inErrors("invalid UUID: 00000000"),
	},
	{
		ID: "evicted", Lasting: true, Meaning: "the cluster evicted it",
		Cure:   "Fix its network, remove gvwstate.dat from its data directory, and start it again.",
		Traces: anywhere("evicted out of the cluster", "evicted permanently from cluster"),
	},
	{
		ID: model.CauseUnresolved, Rank: Vague, Meaning: "the names of other members may not resolve",
		Cure: "Correct wsrep_cluster_address or the name service. If all nodes are down, galeratop recover brings them back.",
		Rivals: []model.Rival{
			{Cause: "wsrep_cluster_address names only this node", Check: "the log has no line with Failed to resolve"},
		},
		Traces: slices.Concat(
			beside("://", "Failed to resolve"),
			inErrors("No address to connect"), // so it has not sent a packet
		),
	},
	{
		ID: CauseAlone, Rank: Likely, Meaning: "it found no Primary Component",
		Cure: "Check wsrep_cluster_address, that port 4567 is open in both directions, and that it uses TLS if the others do. " +
			"If no Primary Component is left, run galeratop recover.",
		Traces: slices.Concat(
			anywhere("failed to reach primary view"),
			inErrors("gcs connect failed: Connection timed out"),
		),
	},

	// The server and its options.
	{
		ID: "tls-files", Meaning: "it cannot use its certificate or key",
		Cure: "Correct the path in the option that the line names. The server must be able to read the file, and the key must fit the " +
			"certificate.",
		Traces: slices.Concat(
			anywhere("for SSL parameter"),
			inErrors("Failed to setup SSL", "Unable to get certificate", "Unable to get private key", "Failed to initialize SSL"),
		),
	},
	{
		ID: CauseOptions, Meaning: "it refuses an option",
		Cure: "Correct that option in the option files.",
		Traces: slices.Concat(
			inErrors(
				"unknown variable", "unknown option", "ambiguous option", "Error while setting value", "Unknown suffix", "Too many arguments",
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
		ID: CauseOwner, Side: JoinerDonor, Meaning: "it is not allowed to read or write its files",
		Cure: "Give the files to the server's account with chown -R, or in a pod with fsGroup. If they are its own, look for a denial by " +
			"SELinux or AppArmor in the audit log.",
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
		ID: CausePort, Meaning: "its port is taken",
		Cure:   "End what listens on the port, or correct the port: ss -ltnp shows it.",
		Traces: inErrors("Address already in use"),
	},
	{
		ID: "address", Rank: Likely, Meaning: "it has no address of this host to listen on",
		Cure: "Correct bind_address, wsrep_node_address or gmcast.listen_addr.",
		Traces: slices.Concat(
			anywhere("Cannot assign requested address"),
			inErrors("Failed to guess base host", "Failed to guess address"),
		),
	},
	{
		ID: CauseLocked, Meaning: "another server may be using its data",
		Cure: "Find out what holds the lock: ps or lslocks shows it. On a shared volume, look on other hosts too.",
		Rivals: []model.Rival{
			{Cause: "the file system gives no locks, as NFS may", Check: "the line has another error than 11"},
		},
		Traces: inErrors("Unable to lock", "Can't lock aria control file"),
	},
	{
		ID: CauseLibrary, Meaning: "it cannot load the Galera library",
		Cure:   "Install the Galera library for this version of the server, or correct wsrep_provider.",
		Traces: inErrors("wsrep_load(): dlopen", "Failed to load wsrep library", "interface version mismatch"),
	},
	{
		ID: CauseKeys, Side: JoinerDonor, Meaning: "it may lack the keys to its encrypted data",
		Cure: "Restore the encryption keys, and the plugin that reads them.",
		Rivals: []model.Rival{
			{Cause: "a damaged page only looks encrypted", Check: "encryption was never configured"},
		},
		Traces: inErrors("ncryption key", "encrypted", "ncryption plugin", "annot decrypt", "file_key_management", "keyring fail"),
	},
	{
		ID: "tc-log", Rank: Likely, Meaning: "it cannot recover its prepared transactions",
		Cure: "If the cluster runs, give the node an SST. " +
			"If not, move a damaged tc.log aside, and start it once with --tc-heuristic-recover=rollback.",
		Traces: inErrors("prepared transactions!", "Bad magic header in tc log"),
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
		Traces: anywhere("Can't create thread to handle", "Can't create a new thread"),
	},
	{
		ID: "table-full", Rank: Vague, Running: true, Meaning: "a table cannot grow",
		Cure:   "Check the free space of the data directory and of tmpdir, and max_heap_table_size for a MEMORY table.",
		Traces: traces(Error, "The table '", []string{"' is full"}),
	},
	{
		ID: "gcache", Rank: Likely, Meaning: "its gcache is damaged",
		Cure:   "Remove galera.cache from the data directory, and start it again.",
		Traces: inErrors("Corrupt buffer header", "Failed to recover GCache"),
	},
	{
		ID: "gcache-size", Rank: Likely, Meaning: "it could not allocate a file of its gcache",
		Cure: "Free up disk space for galera.cache, or lower gcache.size: df -h shows what is free. " +
			"The line's errno may be wrong.",
		Traces: inErrors("File preallocation failed"),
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
		ID: CauseFiles, Side: JoinerDonor, Rank: Likely, Meaning: "a file cannot be read or written",
		Cure:   "Check that the file exists, and look for disk errors with dmesg.",
		Traces: inErrors("Operating system error", "Input/output error"),
	},
	{
		ID: CauseCorrupt, Side: JoinerDonor, Rank: Likely, Meaning: "its data is damaged",
		Cure: "If another node has the data, rebuild this one by SST. If not, copy the data directory before you try innodb_force_recovery.",
		Traces: inErrors(
			"orruption", "is corrupt", "are corrupt", "orrupted page", "orrupted file", "orrupt log",
			"page consists of zero bytes", "hecksum mismatch in",
			"is in the future", "Missing FILE_CHECKPOINT", "Missing MLOG_CHECKPOINT", "Invalid log header",
			"No valid checkpoint",
			"ria recovery failed", "./ib_logfile0 was not found",
			"Space id and page no stored in the page", "Space ID in fsp header is", "Invalid redo log header",
		),
		Running: true,
	},

	// Where it went wrong, when nothing says why.
	{
		ID: "sst-timeout", Rank: Vague, Meaning: "nothing came from its donor",
		Cure:   "Read the donor's log. If that has no error, open port 4444 to the donor and check wsrep_sst_receive_address.",
		Traces: anywhere("Possible timeout in rece"),
	},
	{
		ID: "sst-script-error", Side: JoinerDonor, Rank: Likely, Meaning: "its SST script ended with an error of the shell",
		Cure:   "Set wsrep_node_address and wsrep_sst_receive_address, and use the scripts of the server's own release.",
		Traces: beside("/wsrep_sst_", ": unbound variable", ": syntax error"),
	},
	{
		ID: "write-set-size", Rank: Vague, Meaning: "a transaction exceeded the size limit of a write-set or the binlog cache",
		Cure: "Split the transaction. Or raise the limit on all nodes: wsrep_max_ws_size or max_binlog_cache_size.",
		Traces: slices.Concat(
			anywhere("transaction size limit (", "Maximum writeset size exceeded", "more than 'max_binlog_cache_size'"),
			beside("more than 'max_binlog_cache_size'", "Replica SQL", "Slave SQL"),
		),
		Running: true,
	},
	{
		ID: "applier-stopped", Rank: Likely, Meaning: "its applier was stopped in the middle of a write-set",
		Cure:   "Look for a shutdown or a KILL just before. Once it is back, compare the nodes with galeratop verify.",
		Traces: anywhere("applier has been aborted, skipping"),
	},
	{
		ID: "sst-script", Rank: Vague, Meaning: "its SST script did not start",
		Cure:   "Check wsrep_sst_method, and that its script and programs are installed.",
		Traces: anywhere("Failed to read 'ready <addr>'"),
	},
	{
		ID: "sst-backup", Side: JoinerDonor, Rank: Vague, Meaning: "the backup for the SST failed",
		Cure:   "Read mariabackup.backup.log or innobackup.backup.log in the donor's data directory.",
		Traces: inErrors("backup finished with error", "innobackupex finished with error"),
	},
	{
		ID: "sst-prepare", Rank: Vague, Meaning: "it could not prepare the data of the SST",
		Cure:   "Read the backup tool's prepare and move logs, in the data directory or in .sst there.",
		Traces: inErrors("apply finished with error", "Move failed, keeping"),
	},
	{
		ID: "sst-rsync", Side: JoinerDonor, Rank: Vague, Meaning: "the rsync SST failed on the joiner",
		Cure:   "The line names a file in the joiner's data directory, and the error. Check that path on the joiner.",
		Traces: beside("rsync: ", "(in rsync_sst"),
	},
	{
		ID: CauseSSTBroke, Side: JoinerDonor, Rank: Vague, Meaning: "the SST broke off",
		Cure: "Read the logs of both sides. If they have no other error, check the network and that [sst] is the same on both.",
		Traces: inErrors(
			"Error while getting data from donor", "Error while sending data to joiner", "rsync returned code", "finished with error: ",
			"ended without creating",
		),
		Interrupted: true,
	},
	{
		ID: causeLoopback, Rank: Vague, Meaning: "it gave its donor a loopback address, which may be why nothing came",
		Cure: "Set wsrep_node_address to an address that the other nodes can reach.",
		Rivals: []model.Rival{
			{Cause: "the donor failed for another reason", Check: "both nodes run on one host"},
		},
	},
	{
		ID: causeDonorFailed, Rank: Vague, Meaning: "the transfer failed on its donor",
		Cure: "Read the donor's error log, " +
			"and mariabackup.backup.log or innobackup.backup.log in its data directory.",
		Traces: inErrors("Will never receive state", "xtrabackup_checkpoints missing"),
	},
	{
		ID: "apply-failed", Rank: Vague, Meaning: "it could not apply a write-set of the cluster",
		Cure:   "Read the error before this line: it names the table. Compare that table and its rows with those of another node.",
		Traces: inErrors("Failed to apply trx", "Failed to apply writeset", "Failed to apply write set"),
	},
	{
		ID: "row-missing", Rank: Likely, Meaning: "a row that the cluster changed is missing here, so its data differs",
		Cure:   "The error before this line names the table. Compare it with that of another node: galeratop verify.",
		Traces: beside("seqno", "apply failed: 120"),
	},
	{
		ID: "ist-broken", Rank: Vague, Meaning: "the IST broke off",
		Cure:   "Read the lines before this one, and the donor's log. If they have no error, start it again.",
		Traces: anywhere("eceiving IST failed", "IST didn't contain all write sets", "while reading IST stream"),
	},
	{
		ID: CauseCrashed, Rank: Vague, Meaning: "it crashed",
		Cure:   "Keep the lines around this one for a bug report.",
		Traces: anywhere("got signal ", "got exception 0x", "Assertion failure", "code=dumped"),
	},
	{
		ID: CauseKilled, Rank: Vague, Meaning: "it was killed, or its host went down",
		Cure: "Look in the system log to see what ended it.",
		Rivals: []model.Rival{
			{Cause: "the kernel killed it for lack of memory", Check: "dmesg or the pod's status says so"},
			{Cause: "a person or a service manager killed it", Check: "the journal or the pod's events say so"},
			{Cause: "its host went down", Check: "the host has booted since"},
		},
		Traces: anywhere("status=9/KILL"),
	},
	{
		ID: causeStopCutShort, Rank: Vague, Meaning: "it was told to stop, and was ended before it had finished",
		Cure: "If systemd or Kubernetes killed it, raise TimeoutStopSec or terminationGracePeriodSeconds.",
	},
	{
		ID: CauseStopped, Rank: Vague, Meaning: "it was shut down",
		Cure: "Start it when the work on it is done.",
	},
}

// CauseAfterBoot is a refusal that ends by itself.
const CauseAfterBoot = "after-boot"
