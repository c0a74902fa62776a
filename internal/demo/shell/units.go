package shell

import (
	"slices"
	"strings"
	"time"

	"github.com/galeratop/galeratop/internal/demo/group"
)

// bootUnit is PXC's unit for the first node of a cluster.
const bootUnit = "mysql@bootstrap"

// unitTimeout is how long systemd waits for a start or stop (TimeoutStartSec).
const unitTimeout = 15 * time.Minute

// unitsOf returns the name of the server's unit, then its aliases.
func unitsOf(n *group.Node) []string {
	switch {
	case n.Arbitrator:
		return []string{"garb", "garbd"}
	case n.Engine.Profile.Flavour == group.PXC:
		return []string{"mysql"}
	}
	return []string{"mariadb", "mysql", "mysqld"}
}

// unitState returns the unit's ActiveState.
func unitState(n *group.Node, unit string) string {
	if ours := !n.BootUnit; ours != (unit != bootUnit) { // also if the init script of 5.7 has bootstrapped it
		return "inactive"
	}
	switch {
	case n.Life == group.LifeStopped && n.Failed:
		return "failed"
	case n.Life == group.LifeStopped:
		return "inactive"
	case n.Quitting:
		return "deactivating"
	case n.Life == group.LifeStarting:
		return "activating"
	}
	return "active"
}

// unit resolves an alias, and reports whether the unit exists.
func unit(n *group.Node, name string) (own string, known bool) {
	name = strings.TrimSuffix(name, ".service")
	if name == bootUnit && n.Engine.Profile.PXCSince(80000) && !n.Arbitrator {
		return bootUnit, true
	}
	names := unitsOf(n)
	return names[0], slices.Contains(names, name)
}

func runSystemctl(sh *Shell, args []string) (int, Pending) {
	options, words := splitOptions(args)
	if len(words) == 0 {
		return sh.fail(exitUsage, "systemctl: the simulated host needs a command"), nil
	}
	switch verb, units := words[0], words[1:]; verb {
	case "show-environment":
		return sh.print("LANG=C.UTF-8\nPATH=/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin\n"), nil
	case "show":
		return sh.showUnits(units, options), nil
	case "daemon-reload", "reset-failed":
		return 0, nil
	case "is-active", "is-enabled", "start", "stop", "restart", "kill":
		if len(units) != 1 {
			return sh.fail(exitFailure, "Too few arguments."), nil
		}
		return sh.unitVerb(verb, units[0], options)
	default:
		return sh.fail(exitFailure, "Unknown command verb "+verb+"."), nil
	}
}

func (sh *Shell) unitVerb(verb, name string, options []string) (int, Pending) {
	n := sh.Node
	unit, known := unit(n, name)
	switch {
	case verb == "is-active" && !known:
		sh.print("inactive\n")
		return 4, nil
	case !known:
		return sh.fail(5, "Unit "+strings.TrimSuffix(name, ".service")+".service not found."), nil
	}
	switch verb {
	case "is-active":
		state := unitState(n, unit)
		sh.print(state + "\n")
		if state != "active" {
			return 3, nil
		}
		return 0, nil
	case "is-enabled":
		sh.print("disabled\n")
		return exitFailure, nil
	case "start":
		return sh.startUnit(unit, unit == bootUnit, options)
	case "stop":
		code, wait := sh.stopUnit(unit, func() (int, Pending) { return 0, nil })
		if slices.Contains(options, "--no-block") {
			wait = nil
		}
		return code, wait
	case "restart":
		return sh.stopUnit(unit, func() (int, Pending) { return sh.startUnit(unit, unit == bootUnit, options) })
	}
	if n.Life != group.LifeStopped { // kill
		told := n.Quitting
		if n.Crash(); !told {
			n.RestartAt = n.Engine.Now + group.RestartPause
		}
	}
	return 0, nil
}

func (sh *Shell) showUnits(units, options []string) int {
	n := sh.Node
	var wanted []string
	for _, o := range options {
		if names, ok := strings.CutPrefix(o, "--property="); ok {
			wanted = strings.Split(names, ",")
		}
	}
	for i, name := range units {
		if i > 0 {
			sh.print("\n")
		}
		own, known := unit(n, name)
		is := map[string]string{"LoadState": "not-found", "ActiveState": "inactive", "Environment": ""}
		if known {
			is = map[string]string{"LoadState": "loaded", "ActiveState": unitState(n, own), "User": "mysql", "Environment": "", "ExecStart": execStart(n)}
			if is["ActiveState"] == "activating" {
				is["SubState"] = "start"
			}
			if n.Engine.Profile.Flavour != group.PXC && !n.Arbitrator {
				is["EnvironmentFiles"] = "/run/mariadb-wsrep-new-cluster (ignore_errors=yes)"
			}
			is["DropInPaths"] = strings.Join(dropIns(n, own), " ")
			if own != bootUnit && n.Engine.Profile.PXCSince(80000) {
				is["ExecStartPre"] = "{ path=/usr/bin/mysql-systemd ; argv[]=/usr/bin/mysql-systemd check-grastate ; ignore_errors=no }"
			}
		} else {
			own = strings.TrimSuffix(name, ".service")
		}
		is["Id"] = own + ".service"
		const order = "ExecStartPre ExecStart Environment EnvironmentFiles User Id LoadState ActiveState SubState DropInPaths"
		for property := range strings.FieldsSeq(order) {
			if value, has := is[property]; has && (wanted == nil || slices.Contains(wanted, property)) {
				sh.print(property + "=" + value + "\n")
			}
		}
	}
	return 0
}

// execStart returns the unit's ExecStart as systemctl shows it.
func execStart(n *group.Node) string {
	program := "/usr/sbin/mariadbd $MYSQLD_OPTS $_WSREP_NEW_CLUSTER"
	switch {
	case n.Arbitrator:
		program = "/usr/bin/garb-systemd start"
	case n.Engine.Profile.PXCBefore(80000):
		program = "/etc/init.d/mysql start"
	case n.Engine.Profile.Flavour == group.PXC:
		program = "/usr/sbin/mysqld $_WSREP_START_POSITION"
	}
	path, _, _ := strings.Cut(program, " ")
	return "{ path=" + path + " ; argv[]=" + program + " ; ignore_errors=no ; start_time=[n/a] ; stop_time=[n/a] ; pid=0 ; code=(null) ; status=0/0 }"
}

// startUnit starts the server, unless it is running, and waits until it is ready or has exited.
func (sh *Shell) startUnit(unit string, first bool, options []string) (int, Pending) {
	n := sh.Node
	if n.Life == group.LifeStopped {
		if failsAssertion(n, unit) {
			return sh.fail(exitFailure, "Assertion failed on job for "+unit+".service."), nil
		}
		if unit != bootUnit && refusesAfterBoot(n) {
			return sh.jobFailed(unit), nil
		}
		if why := preStartError(n); why != "" {
			n.Failed, n.BootUnit = true, unit == bootUnit
			n.Log.Errorf("%s", why)
			return sh.jobFailed(unit), nil
		}
		n.Start()
		n.NewCluster, n.BootUnit, n.StartedRemotely = first, unit == bootUnit, !sh.Local
		if first && n.StartedRemotely {
			n.Engine.Ledger.NoteBootstrap()
		}
	} else if n.BootUnit != (unit == bootUnit) {
		return sh.jobFailed(unit), nil // two servers cannot share their data
	}
	if slices.Contains(options, "--no-block") {
		return 0, nil
	}
	return 0, sh.awaitUnit(unit)
}

func (sh *Shell) awaitUnit(unit string) Pending {
	n := sh.Node
	began, process := n.Engine.Now, n.Starts
	var wait Pending
	wait = func() (int, Pending) {
		switch {
		case n.Starts != process || n.Quitting:
			return sh.fail(exitFailure, "Job for "+unit+".service canceled."), nil
		case n.Life == group.LifeRunning || n.Arbitrator && n.Life == group.LifeStarting:
			return 0, nil
		case n.Life == group.LifeStopped:
			return sh.jobFailed(unit), nil
		case n.Engine.Now-began >= unitTimeout:
			n.Failed = true
			n.Quit(true)
			return sh.fail(exitFailure, "Job for "+unit+".service failed because a timeout was exceeded."), nil
		}
		return 0, wait
	}
	return wait
}

func dropIns(n *group.Node, unit string) (files []string) {
	for name := range n.Disk.Files {
		if strings.Contains(name, "/"+unit+".service.d/") {
			files = append(files, name)
		}
	}
	return files
}

// failsAssertion reports whether a drop-in of the unit asserts that it does not exist itself.
func failsAssertion(n *group.Node, unit string) bool {
	return slices.ContainsFunc(dropIns(n, unit), func(name string) bool {
		return strings.Contains(n.Disk.Files[name].Text, "AssertPathExists=!"+name)
	})
}

func (sh *Shell) jobFailed(unit string) int {
	return sh.fail(exitFailure, "Job for "+unit+".service failed because the control process exited with error code.\n"+
		"See \"systemctl status "+unit+".service\" and \"journalctl -xeu "+unit+".service\" for details.")
}

// stopUnit stops the server, then calls then. systemd kills a server that ignores the stop.
func (sh *Shell) stopUnit(unit string, then func() (int, Pending)) (int, Pending) {
	n := sh.Node
	if n.Life == group.LifeStopped || n.BootUnit != (unit == bootUnit) {
		if n.BootUnit == (unit == bootUnit) {
			n.Failed = false
		}
		return then()
	}
	if n.Life == group.LifeStarting {
		n.Quit(false)
		n.Failed = false
		return then()
	}
	if n.Hung {
		n.Engine.Resume(n) // SIGTERM comes with a SIGCONT
	}
	n.Quitting = true
	began := n.Engine.Now
	var wait Pending
	wait = func() (int, Pending) {
		if n.Life == group.LifeStopped {
			return then()
		}
		if n.Engine.Now-began >= unitTimeout {
			n.Crash()
			n.Failed = true
			return then()
		}
		return 0, wait
	}
	return 0, wait
}

// runNewCluster implements galera_new_cluster, which restarts even a running server to bootstrap it.
func runNewCluster(sh *Shell, args []string) (int, Pending) {
	name := "mariadb"
	if len(args) > 0 {
		name = args[0]
	}
	unit, known := unit(sh.Node, name)
	if !known || sh.Node.Arbitrator {
		return sh.fail(5, "Failed to restart "+name+".service: Unit "+name+".service not found."), nil
	}
	return sh.stopUnit(unit, func() (int, Pending) { return sh.startUnit(unit, true, nil) })
}

// preStartError returns why the unit's own checks prevent a start, or "".
func preStartError(n *group.Node) string {
	switch {
	case n.Arbitrator:
		return ""
	case n.Engine.Profile.Flavour == group.PXC:
		return initialisePXC(n)
	case n.Disk.Has(group.SSTMark):
		return "wsrep_sst_check: " + n.Disk.DataPath(group.SSTMark) + " is there: a state transfer was interrupted. Remove it once no transfer runs, and start again"
	}
	return ""
}
