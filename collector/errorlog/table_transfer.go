package errorlog

import (
	"slices"

	"github.com/galeratop/galeratop/model"
)

const raiseStartTimeout = "If a person ended it, or its host went down, start it again. " +
	"Otherwise raise the start timeout of what manages it, so that a whole SST fits: " +
	"TimeoutStartSec in systemd, the start timeout in Pacemaker, or the startup probe in Kubernetes. " +
	"The donor's errors after that time only follow from it."

// transferCauses are those of state transfers.
var transferCauses = []Cause{
	{
		ID: "sst-password", Side: JoinerDonor, Meaning: "the SST's account cannot log in",
		Cure:   "Correct wsrep_sst_auth on the donor, or create that account at localhost with that password.",
		Traces: beside("Access denied for user", "Failed to connect to M", "failed to connect to M"),
	},
	{
		ID: "sst-grants", Side: JoinerDonor, Meaning: "the SST's account lacks a privilege",
		Cure: "Grant RELOAD, PROCESS, LOCK TABLES and BINLOG MONITOR (or REPLICATION CLIENT) to the account in " +
			"wsrep_sst_auth.",
		Traces: slices.Concat(
			anywhere("Error: missing required privilege", "Insufficient privileges"), // a sound SST may warn of one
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
		Cure: "End the socat, rsync or wsrep_sst script that an earlier attempt left behind: ss -ltnp shows it. " +
			"If there is none, as in a new container, remove wsrep_sst.pid from the data directory.",
		Effect: model.EffectKill,
		Traces: slices.Concat(
			beside("Address already in use", "socat[", "rsync"),
			beside("port", "has been taken"),
			anywhere("daemon still running", "daemon already running"),
		),
	},
	{
		ID: causeEarlierSST, Rank: Likely, Meaning: "it waits for an earlier SST to end",
		Cure: "End the wsrep_sst script, rsync or stunnel that an earlier attempt left behind: ps shows it. " +
			"If there is none, as in a new container, remove wsrep_sst.pid from the data directory.",
		Effect: model.EffectKill,
		Traces: anywhere("SST is not completed, waiting", "daemon found at startup", "SST script still running"),
	},
	{
		ID: "sst-unreachable", Side: JoinerDonor, Rank: Likely, Meaning: "the joiner's SST port cannot be reached",
		Cure: "Open port 4444 to the donor in the joiner's firewall, " +
			"and check wsrep_sst_receive_address and wsrep_node_address. IPv6 needs sockopt=,pf=ip6 in [sst].",
		Traces: slices.Concat(
			beside("socat[", "No route to host", "Connection refused", "Connection timed out", "Network is unreachable",
				"getaddrinfo"),
			beside("rsync", "failed to connect to", "getaddrinfo"),
		),
	},
	{
		ID: "ist-unreachable", Side: JoinerDonor, Rank: Likely, Meaning: "the joiner's IST port cannot be reached",
		Cure: "Open 4568 and 4444 to the donor in the joiner's firewall. " +
			"Behind NAT, set ist.recv_addr to the outer address and ist.recv_bind to the inner one.",
		Traces: anywhere("IST sender, failed to connect"),
	},
	{
		ID: "ist-listener", Rank: Vague, Meaning: "it cannot listen for an IST",
		Cure:   "Set ist.recv_addr, or behind NAT ist.recv_bind, to an address of this host with a free port.",
		Traces: anywhere("Failed to open IST listener"),
	},
	{
		ID: "sst-stunnel", Side: JoinerDonor, Meaning: "rsync is to encrypt, and stunnel is missing",
		Cure: "Install stunnel on every node. Or set ssl-mode=DISABLED under [sst] on all, " +
			"which leaves transfers unencrypted.",
		Traces: anywhere("'stunnel' binary was not found"),
	},
	{
		ID: model.CauseProgram, Side: JoinerDonor, Meaning: "a program that the SST needs is missing",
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
			"not in gzip format", "wrong chunk magic", "unsupported format", "Unrecognized header",
			"does not look like a tar archive",
		),
	},
	{
		ID: "sst-tls", Side: JoinerDonor, Meaning: "TLS fails between joiner and donor",
		Cure: "Give all nodes the same encrypt and ssl-mode in [sst], " +
			"and certificates of one authority that name their hosts.",
		Traces: slices.Concat(
			beside("socat[", "SSL_connect", "SSL_accept", "SSL_CTX", "certificate"),
			inErrors("certificate and private key do not match", "(certificate authority) do not match", "no usable SSL",
				"must be readable"),
		),
	},
	{
		ID: "redo-overrun", Side: JoinerDonor, Meaning: "writes overran the redo log during the backup",
		Cure: "Raise innodb_log_file_size (or innodb_redo_log_capacity) on the donor, " +
			"or take the writes off it during the SST.",
		Traces: anywhere(
			"Was only able to copy log", "log has wrapped around", "log block numbers mismatch",
			"could not find redo log file with LSN",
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
		Cure: "Use the same version of server and backup tool on joiner and donor. Across versions, " +
			"MariaDB needs wsrep_sst_method=rsync, and PXC a joiner that is not older than the donor.",
		Traces: slices.Concat(
			anywhere(
				"node with a higher version", "Unsupported server version", "server version is not supported",
				"Please upgrade PXB",
			),
			inErrors("xtrabackup version is", "innobackupex version is"),
		),
	},
	{
		ID: causeDataVersion, Side: JoinerDonor, Meaning: "its data was left by another server version",
		Cure: "Start the version that wrote the data. Before an upgrade, that version needs a clean shutdown. " +
			"If an SST brought the data, use the donor's version.",
		Traces: anywhere(
			"Unsupported redo log format", "Upgrade after a crash", "Upgrade is not supported after a crash",
			"Cannot downgrade from", "Invalid MySQL server downgrade",
			"has been removed on upgrade to MariaDB 11.0", // 10.x says "is corrupted or" before it
		),
	},
	{
		ID: "keyring", Side: JoinerDonor, Meaning: "joiner and donor have different keyrings",
		Cure:   "Configure the same keyring plugin or component on all nodes.",
		Traces: anywhere("is configured to use keyring", "is not configured to use keyring"),
	},
	{
		ID: "sst-leftovers", Meaning: "files of an earlier SST are in the way",
		Cure:   "Remove .sst or sst-xb-tmpdir from the data directory. Move other files that the line names aside.",
		Effect: model.EffectRemove,
		Traces: slices.Concat(
			beside("stream: ", "File exists"),
			beside("Move file", "Destination file exists"),
			anywhere("is not empty!"),
			beside("sst-xb-tmpdir", "Found existing"),
		),
	},
	{
		ID: "sst-position", Meaning: "the donor's data carries an older position than its own",
		Cure: "Its data is of an earlier cluster or a restored backup. " +
			"Keep a copy, empty the data directory, and start it again.",
		Effect: model.EffectRebuild,
		Traces: anywhere("position can't be set in past"),
	},
	{
		ID: "sst-post-processing", Rank: Vague, Meaning: "the server that upgrades the data after the SST did not start",
		Cure: "Read mysqld.post.processing.log in the data directory. " +
			"On a slow host, raise post-processing-timeout in [sst].",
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
		ID: model.CauseAwayTooLong, Meaning: "it was away too long for an IST, and only needs a start",
		Cure: "Nothing is broken: it needs an SST, which a running server cannot take, so it ended itself. " +
			"A larger gcache.size on all nodes covers a longer absence.",
	},
	{
		ID: model.CauseDonorLeft, Rank: Likely, Meaning: "its donor left during the transfer",
		Cure:        "Find out from the donor's log why it left, then start the joiner again.",
		Traces:      anywhere("is no longer in the group. State transfer cannot"),
		Interrupted: true,
	},
	{
		ID: model.CauseSSTEnded, Rank: Vague, Meaning: "it was stopped from outside during its state transfer",
		Cure: raiseStartTimeout, Interrupted: true,
	},
	{
		ID: model.CauseSSTKilled, Rank: Vague, Meaning: "it seems to have been killed during its state transfer",
		Cure: raiseStartTimeout, Interrupted: true,
		Rivals: []model.Rival{
			{Cause: "a start timeout, a probe or a person killed it", Check: "the journal or the manager's log says so"},
			{Cause: "the kernel killed it for lack of memory", Check: "dmesg or the pod's status says so"},
			{Cause: "its host went down", Check: "the host has booted since"},
		},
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
}
