package playbook

// Pacemaker's own programs are used, since a host may have pcs, crmsh or neither.
const (
	onNode = "crm_resource -r {resource} -N {member} "
	ban    = onNode + "--ban && crm_resource --wait"
	unban  = onNode + "--clear && crm_resource --wait"
)

// copyBeside names the copy as galeratop names its own, so that Health lists it and salvage finds it. It gets
// that name only once it is whole.
const copyBeside = `cp -a -T --reflink=auto . "$PWD.copying" && ` +
	`mv "$PWD.copying" "$PWD.galeratop-$(date -u +%Y%m%dT%H%M%SZ)"`

var pacemaker = []template{
	{Look, "crm_mon -1 -r -f -A", "shows its nodes, failures and what each node has reported"},
	{wake, "systemctl start pacemaker", "if it does not run on {node}: its state there could not be read"},
	{Start, onNode + "--cleanup", "Pacemaker forgets the failures of {node}, and tries again"},
	{Restart, ban, "stops the server of {node}"},
	{Restart, unban, "starts it again"},
	{Hold, ban, "stops the server of {node}, and keeps it stopped"},
	{Release, unban, "lets Pacemaker start {node} again, if it was banned"},
	{Rebuild, ban, "stops the server of {node}, and keeps it stopped"},
	{
		Rebuild, "cd " + DataDir + " && " + copyBeside + " && rm -f grastate.dat gvwstate.dat galera.cache",
		"only once its server has stopped, and with room for a copy of its data: " +
			"forces an SST, where an IST would keep rows that differ",
	},
	{Rebuild, unban, "starts it again"},
	{Suspend, "crm_resource -r {resource} --meta -p is-managed -v false", "Pacemaker then starts and stops nothing until it is resumed"},
	{Resume, "crm_resource -r {resource} --meta -d is-managed", "gives control back; also end any maintenance mode"},
}

// galeraAgent does what the agent does when it has elected a node. It removes both attributes by itself.
var galeraAgent = []template{
	{Force, "crm_attribute -N {member} -l reboot -n {primitive}-bootstrap -v true", "makes {node} the one to start first"},
	{Force, "crm_attribute -N {member} -l reboot -n master-{primitive} -v 100", "Pacemaker bootstraps it, then starts the others"},
}

const (
	freeClaims    = "{kubectl} delete pod --ignore-not-found {holders}"
	whyFreeClaims = "finished pods of backups keep a volume claim from being deleted; the backups themselves stay"
)

// pods has what is the same for all managers in Kubernetes, where a server cannot be kept stopped.
var pods = []template{
	{Start, "{kubectl} describe pod {member}", "Kubernetes starts it by itself; this shows why it has not"},
	{lookForPod, "{kubectl} describe statefulset {set}", "it makes a new pod by itself; this shows why it has not"},
	{makePod, freeClaims, whyFreeClaims},
	{makePod, "{kubectl} annotate --overwrite statefulset {set} retried-at=$(date +%s)", "has it try again at once"},
	{Restart, "{kubectl} delete pod {member}", "a new pod takes its place, with the same data"},
	{RestartAll, "{kubectl} delete pod {members}", "their servers stop in order; new pods take their places, with the same data"},
	{Rebuild, freeClaims, whyFreeClaims},
	{
		Rebuild, "{kubectl} delete pvc {volumes} --ignore-not-found --wait=false && {kubectl} delete pod {members}",
		"DELETES THEIR DATA: dump first what only they have. Only when all pods reach each other; new ones then get an SST",
	},
}

const patchMariaDB = "{kubectl} patch mariadb {resource} --type merge -p "

var mariadbOperator = []template{
	{Look, "{kubectl} get mariadb {resource} -o jsonpath='{.status.galeraRecovery}'", "shows the positions that it has found, and its choice"},
	{
		Force, patchMariaDB + `'{"spec":{"galera":{"recovery":{"enabled":true,"forceClusterBootstrapInPod":"{member}"}}}}'`,
		"the operator bootstraps {node}, then restarts the others",
	},
	{
		Unforce, patchMariaDB + `'{"spec":{"galera":{"recovery":{"forceClusterBootstrapInPod":null}}}}'`,
		"once all are Synced; or else every later recovery starts from {node}, whatever its data",
	},
	{
		Rejoin, "{kubectl} delete pvc galera-{member} --wait=false && {kubectl} delete pod {member}",
		"that claim has only Galera's settings, and the operator's order to bootstrap; the data stays",
	},
	{Suspend, patchMariaDB + `'{"spec":{"suspend":true}}'`, "the operator then recovers nothing; the probes still restart servers"},
	{Resume, patchMariaDB + `'{"spec":{"suspend":false,"galera":{"recovery":{"enabled":true}}}}'`, "gives control back"},
}

const scaleOperator = "{kubectl anywhere} -n {its namespace} scale deployment {operator} --replicas="

// operatorProcess is for a recovery of mariadb-operator that has begun: it does not look at spec.suspend again.
var operatorProcess = []template{
	{
		Suspend, scaleOperator + "0",
		"spec.suspend does not stop a recovery that has begun. This stops the operator for ALL its clusters{find operator}",
	},
	{Resume, scaleOperator + "1", "starts the operator again, if it was stopped"},
	{
		Retry, "{kubectl anywhere} -n {its namespace} rollout restart deployment {operator}",
		"restarts the operator, which then goes on with all its clusters{find operator}",
	},
	{wake, scaleOperator + "1", "starts the operator again"},
}

const patchPXC = "{kubectl} patch pxc {resource} --type merge -p "

var perconaOperator = []template{
	{Look, "{kubectl} logs {member} -c pxc --tail=8", "a pod that waits after a full crash ends with LAST_LINE and its seqno"},
	{Force, "{kubectl} exec {member} -c pxc -- sh -c 'kill -s USR1 1'", "{node} bootstraps; the others then restart and join it"},
	{Suspend, patchPXC + `'{"spec":{"pxc":{"autoRecovery":false}}}'`, "the operator then chooses no pod; the probes still restart servers"},
	{Resume, patchPXC + `'{"spec":{"pxc":{"autoRecovery":true}}}'`, "gives control back; only once a pod is Primary, if you forced one"},
}

const (
	upgrade   = "{helm} upgrade {release} CHART --version VERSION --reuse-values --set "
	sameChart = "; CHART and VERSION are those installed, as helm list shows"
)

var bitnami = []template{
	{Look, "{helm} get values {release}", "while galera.bootstrap.forceBootstrap is set, that pod founds a cluster at each restart"},
	{Force, "{kubectl} delete statefulset {resource} --cascade=orphan", "keeps pods and data; the order of starts cannot change otherwise"},
	{
		Force, upgrade + "podManagementPolicy=Parallel,diagnosticMode.enabled=false,galera.bootstrap.forceBootstrap=true," +
			"galera.bootstrap.forceSafeToBootstrap=true,galera.bootstrap.bootstrapFromNode={ordinal}",
		"makes {node} the one to start first" + sameChart,
	},
	{Force, "{kubectl} delete pod {member}", "its successor bootstraps"},
	{
		Unforce, upgrade + "galera.bootstrap.forceBootstrap=false,galera.bootstrap.forceSafeToBootstrap=false",
		"once all are Synced; or else {node} founds a second cluster at its next restart",
	},
	{Suspend, upgrade + "diagnosticMode.enabled=true", "new pods then run NO SERVER, so that their files can be read" + sameChart},
	{Resume, upgrade + "diagnosticMode.enabled=false", "new pods run servers again" + sameChart},
}
