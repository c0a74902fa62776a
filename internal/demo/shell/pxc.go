package shell

import (
	"slices"
	"strings"
	"time"

	"github.com/galeratop/galeratop/internal/demo/group"
)

// Reboot is a power failure. The unit of PXC 8 is enabled, and refuses the crashed server.
func Reboot(n *group.Node) {
	if n.Life != group.LifeStopped {
		n.Crash()
	}
	n.Machine.BootedAt = max(n.Engine.Now, 1)
	refusesAfterBoot(n)
}

// refusesAfterBoot runs mysql-systemd check-grastate, which tells only the journal.
func refusesAfterBoot(n *group.Node) bool {
	n.Machine.Journal = ""
	if !n.Engine.Profile.PXCSince(80000) || n.Arbitrator || sinceBoot(n, n.Engine.Now) >= 5*time.Minute || n.Disk.ReadGrastate().HasSeqno() {
		return false
	}
	n.Failed, n.BootUnit = true, false
	for _, line := range []string{
		"systemd[1]: Starting mysql.service - Percona XtraDB Cluster...",
		"mysql-systemd[618]:  WARNING: Node has been rebooted, " + n.Disk.DataPath(group.GrastateFile) +
			": seqno = -1, mysql service has not been started automatically",
		"systemd[1]: mysql.service: Failed with result 'exit-code'.",
	} {
		n.Machine.Journal += n.Engine.Clock().UTC().Format("2006-01-02T15:04:05-0700 ") + n.Name + " " + line + "\n"
	}
	return true
}

// runMysqlSystemd implements galera-recovery. It trusts a seqno in grastate.dat, and keeps the server's errors in a
// temporary file.
func runMysqlSystemd(sh *Shell, args []string) (int, Pending) {
	n := sh.Node
	switch {
	case n.Engine.Profile.PXCBefore(80000):
		return sh.fail(exitNotFound, "sh: 1: mysql-systemd: not found"), nil
	case !slices.Equal(args, []string{"galera-recovery"}):
		return 0, nil
	case n.Disk.ReadGrastate().HasSeqno():
		return sh.print("--wsrep_start_position=" + n.Position() + "\n"), nil
	case n.Life != group.LifeStopped || n.Disk.Broken:
		return exitFailure, nil
	}
	return sh.recoverPosition(startPosition, &sh.Out)
}

// runInitScript implements the verbs of Debian's script for PXC 5.7 that bypass systemd.
func runInitScript(sh *Shell, args []string) (int, Pending) {
	if !sh.Node.Engine.Profile.PXCBefore(80000) {
		return sh.fail(exitFailure, "service: unrecognized service"), nil
	}
	switch strings.Join(args, " ") {
	case "mysql bootstrap-pxc":
		return sh.startUnit(bootUnit, true, nil)
	case "mysql bootstrap-stop":
		return sh.stopUnit(bootUnit, func() (int, Pending) { return 0, nil })
	case "mysql status-bootstrap":
		if sh.Node.Life != group.LifeRunning {
			return 3, nil
		}
		return 0, nil
	}
	return sh.fail(exitFailure, "Usage: /etc/init.d/mysql start|stop|restart|status|bootstrap-pxc"), nil
}

const noProvider = "--wsrep-provider=none"

// loadsProvider reports whether a mere check of the options would start Galera, as it does on PXC unless it is told not to.
func loadsProvider(n *group.Node, args []string) bool {
	checks := slices.Contains(args, "--help") || slices.Contains(args, "--validate-config")
	return n.Engine.Profile.Flavour == group.PXC && checks && !slices.Contains(args, noProvider)
}

// initialisePXC runs mysql-systemd start-pre, and returns its error. Where an SST has removed the system schema, it
// makes a new data directory, which it empties first only if it finds the marker of that SST.
func initialisePXC(n *group.Node) string {
	switch {
	case n.Disk.Has(group.SSTMark):
		n.EmptyData()
	case n.Disk.Broken:
		return "--initialize specified but the data directory has files in it. Aborting."
	}
	return ""
}
