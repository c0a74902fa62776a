package errorlog

import (
	"slices"

	"github.com/galeratop/galeratop/model"
)

// causes are in the order in which they are tried on a line. Those of the host come first, because they also make the
// data look damaged.
var causes = slices.Concat(hostCauses, transferCauses, groupCauses, serverCauses, generalCauses)

// generalCauses say where it went wrong, but not why.
var generalCauses = []Cause{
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
		ID: "write-set-size", Rank: Vague,
		Meaning: "a transaction exceeded the size limit of a write-set or the binlog cache",
		Cure:    "Split the transaction. Or raise the limit on all nodes: wsrep_max_ws_size or max_binlog_cache_size.",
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
		ID: "joiner-left", Side: JoinerDonor, Rank: Vague, Meaning: "the joiner may have gone away during the transfer",
		Cure: "Read the joiner's log of that time: the donor's errors only follow from the broken connection.",
		Rivals: []model.Rival{
			{Cause: "a firewall or a proxy reset the connection", Check: "the joiner's server ran on"},
		},
		Traces:      beside("Connection reset by peer", "IST sender failed to serve", "] E write("),
		Interrupted: true,
	},
	{
		ID: "sst-backup", Side: JoinerDonor, Rank: Vague, Meaning: "the backup for the SST failed",
		Cure:   "Read mariabackup.backup.log or innobackup.backup.log in the donor's data directory.",
		Traces: inErrors("backup finished with error", "innobackupex finished with error"),
	},
	{
		ID: "sst-prepare", Rank: Vague, Meaning: "it could not prepare the data of the SST",
		Cure: "Read the backup tool's prepare and move logs, such as mariabackup.prepare.log, " +
			"in the data directory or in .sst there.",
		Traces: inErrors("apply finished with error", "Move failed, keeping"),
	},
	{
		ID: "sst-rsync", Side: JoinerDonor, Rank: Vague, Meaning: "the rsync SST failed on the joiner",
		Cure:   "The line names a file in the joiner's data directory, and the error. Check that path on the joiner.",
		Traces: beside("rsync: ", "(in rsync_sst"),
	},
	{
		ID: model.CauseSSTBroke, Side: JoinerDonor, Rank: Vague, Meaning: "the SST broke off",
		Cure: "Read the logs of both sides. If they have no other error, check the network and that [sst] is the same on both.",
		Traces: inErrors(
			"Error while getting data from donor", "Error while sending data to joiner", "rsync returned code",
			"finished with error: ",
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
		ID: model.CauseCrashed, Rank: Vague, Meaning: "it crashed",
		Cure:   "Keep the lines around this one for a bug report.",
		Traces: anywhere("got signal ", "got exception 0x", "Assertion failure", "code=dumped"),
	},
	{
		ID: model.CauseKilled, Rank: Vague, Meaning: "it was killed, or its host went down",
		Cure: "Look in the system log to see what ended it.",
		Rivals: []model.Rival{
			{Cause: "the kernel killed it for lack of memory", Check: "dmesg says so, or in Kubernetes the pod's status"},
			{Cause: "a person or a service manager killed it", Check: "the journal or galeratop's audit log says so"},
			{Cause: "its host went down", Check: "the host has booted since"},
		},
		Traces: anywhere("status=9/KILL"),
	},
	{
		ID: model.CauseOwnKill, Rank: Vague, Meaning: "galeratop killed it, as someone had confirmed",
		Cure: "The audit log says who did that. Look before that time for why the server hung.",
	},
	{
		ID: causeStopCutShort, Rank: Vague, Meaning: "it was told to stop, and was ended before it had finished",
		Cure: "If systemd or Kubernetes killed it, raise TimeoutStopSec or terminationGracePeriodSeconds.",
	},
	{
		ID: model.CauseGone, Meaning: "the cause is gone",
		Cure: "Nothing is left to fix: it only needs a start.",
	},
	{
		ID: model.CauseStopped, Rank: Vague, Meaning: "it was shut down",
		Cure: "Start it when the work on it is done.",
	},
}

// CauseAfterBoot is a refusal that ends by itself.
const CauseAfterBoot = "after-boot"
