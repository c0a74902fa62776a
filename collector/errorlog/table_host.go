package errorlog

import (
	"slices"

	"github.com/galeratop/galeratop/model"
)

// hostCauses are those of the host, of systemd and of Kubernetes.
var hostCauses = []Cause{
	{
		ID: model.CauseSpace, Side: JoinerDonor, Lasting: true, Meaning: "its disk is full",
		Cure: "Free up disk space for the data directory, the logs or tmpdir: df -h and df -i show which. " +
			"An SST needs room for all the data, and a large write-set for a page file of the gcache.",
		Traces: slices.Concat(
			anywhere("No space left", "isk is full", "Disk full", "Disk quota exceeded", "not enough free space"),
			inErrors("error number 28", "errno: 28", "Errcode: 28", "error 28", "exceeds available storage"),
		),
		Running: true,
	},
	{
		ID: "read-only-disk", Side: JoinerDonor, Meaning: "its file system is read-only",
		Cure: "Look for disk errors with dmesg and mount it for writing. " +
			"If the unit has ProtectSystem, add the directory to ReadWritePaths.",
		Traces:  inErrors("Read-only file system"),
		Running: true,
	},
	{
		ID: model.CauseOOM, Meaning: "the kernel killed it for lack of memory",
		Cure: "Lower innodb_buffer_pool_size or max_connections, or give the host or container more memory.",
		Traces: slices.Concat(
			beside("(mariadbd)", "Killed process"),
			beside("(mysqld)", "Killed process"),
			anywhere("killed by the OOM killer", "result 'oom-kill'", "OOMKilled"),
		),
	},
	{
		ID: model.CauseMemory, Side: JoinerDonor, Meaning: "it cannot get enough memory",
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
		Cure: "Look for a denial by SELinux or AppArmor in the audit log, and allow the port there. " +
			"Galera uses 4567, 4568 and 4444.",
		Traces: slices.Concat(
			beside(
				"Permission denied", "trying to listen", "Failed to listen", "IST listener", "Bind on TCP/IP port", "bind(",
				"bind: ",
				"connect(", "connect: ", "IST sender, failed",
			),
			beside("Permission denied (13)", "failed to connect to"), // rsync
			beside("mysqld_t", "{ name_bind }", "{ name_connect }"),  // SELinux
			beside(`comm="mariadbd"`, "{ name_bind }", "{ name_connect }"),
		),
	},
	{
		ID: model.CauseTimeout, Rank: Likely, Meaning: "systemd ended the start because it took too long",
		Cure: "Set TimeoutStartSec=infinity in a drop-in for the unit: an SST or a crash recovery can take hours.",
		Traces: anywhere(
			"start operation timed out", "Start operation timed out", "start-pre operation timed out",
			"start-post operation timed out",
			"Start-pre operation timed out", "Start-post operation timed out",
		),
	},
	{
		ID: causeMasked, Meaning: "its unit is masked",
		Cure: "If Pacemaker or another program starts the server, leave it so. " +
			"If not, find out why it was masked, and then run systemctl unmask with the unit's name.",
	},
	{
		ID: model.CauseStartLimit, Meaning: "systemd has given up: the unit has reached its start limit",
		Cure: "Read in its log why it ended so often. A start needs systemctl reset-failed with the unit's name first, " +
			"as in systemctl reset-failed mariadb. galeratop runs that itself if sudoers allows it.",
	},
	{
		ID: model.CauseStartPre, Meaning: "a command that its unit runs before the server (ExecStartPre) failed",
		Cure: "Correct what that command complains of. The server was not started. " +
			"systemctl cat with the unit's name shows the command.",
	},
	{
		ID:      model.CauseStartPost,
		Meaning: "a command that its unit runs after the start (ExecStartPost) failed, so systemd stopped it",
		Cure: "Correct what that command complains of. The server itself did start, " +
			"but takes no statements until it is Synced. systemctl cat with the unit's name shows the command.",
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
		Cure: "kubectl describe pod shows the probe's error. If the server was still starting, raise the startup " +
			"probe's failureThreshold; if it was busy, the probe's timeoutSeconds. " +
			"If the probe cannot log in, give it the password that the data has.",
		Traces: anywhere("failed startup probe", "failed liveness probe", "Startup probe failed", "Liveness probe failed"),
	},
	{
		ID: model.CauseProbeSST, Meaning: "a probe killed it during its state transfer",
		Cure: "Give the startup probe enough time for an SST: raise its failureThreshold.",
	},
	{
		ID: model.CauseProbeNonPrimary, Meaning: "a probe killed it because it was outside the Primary Component",
		Cure: "A restart does not bring the quorum back. Check that the pods reach each other on port 4567, " +
			"and their names resolve. If no Primary Component is left, run galeratop recover.",
	},
	{
		ID: model.CausePodDeleted, Meaning: "its pod was deleted",
		Cure: "Its StatefulSet makes a new one, unless it waits for another pod or is refused: " +
			"kubectl describe statefulset says why.",
	},
	{
		ID: model.CausePodRefused, Meaning: "Kubernetes cannot make its pod anew",
		Cure: "Remove what the event of its StatefulSet names. The StatefulSet tries again by itself, but ever more seldom.",
	},
	{
		ID: model.CauseUnschedulable, Meaning: "no Kubernetes node can take its pod",
		Cure: "kubectl describe pod says what is lacking: memory or CPU, a node that the anti-affinity allows, " +
			"or its volume.",
	},
	{
		ID: model.CausePodWaits, Meaning: "Kubernetes has not started its container",
		Cure: "If that lasts, kubectl describe pod says what it waits for: " +
			"the image, a volume, a secret or an init container.",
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
			"environment variable is empty", "password option is not specified", "while attempting to check config",
			"allowed values for",
		),
	},
	{
		ID: "full-crash", Lasting: true, Meaning: "it found no Primary Component, and waits to be told to bootstrap",
		Cure: "Percona's operator picks a pod once all of them wait, unless autoRecovery is off. " +
			"galeratop recover says which is right.",
		Traces: anywhere("FULL_PXC_CLUSTER_CRASH"),
	},
	{
		ID: CauseAfterBoot, Meaning: "its unit refuses to start it just after a boot, with seqno -1",
		Cure:   "Start it again five minutes after the boot, or recover the cluster if no Primary Component is left.",
		Traces: anywhere("grastate.dat is missing after reboot", "Node has been rebooted"),
	},
}
