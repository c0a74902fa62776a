package shell

import (
	"cmp"
	"fmt"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/galeratop/galeratop/internal/demo/group"
	"github.com/galeratop/galeratop/model"
)

// hostPrograms lists the commands of a simulated host.
var hostPrograms = map[string]struct {
	flavour model.Flavour // "" for all
	run     program
}{
	"systemctl": {"", runSystemctl}, "galera_new_cluster": {group.MariaDB, runNewCluster},
	"galera_recovery": {group.MariaDB, runGaleraRecovery}, "mariadbd": {group.MariaDB, runServer}, "mysqld": {group.PXC, runServer},
	"mysql-systemd": {group.PXC, runMysqlSystemd}, "service": {group.PXC, runInitScript}, "my_print_defaults": {"", runPrintDefaults},
	"ps": {"", runPS}, "kill": {"", runKill}, "journalctl": {"", runJournal},
	"cat": {"", runCat}, "tail": {"", runTail}, "ls": {"", runLS}, "df": {"", runDF}, "du": {"", runDU},
	"rm": {"", runRM}, "cp": {"", runCP}, "mv": {"", runMV}, "sed": {"", runSed}, "mkdir": {"", runMkdir},
	"touch": {"", runTouch}, "test": {"", runTest}, "stat": {"", runStat}, "find": {"", runFind}, "readlink": {"", runReadlink},
	"ss": {"", runSS}, "grep": {"", runGrep}, "install": {"", runInstall}, "sh": {"", runShell},
	"true": {"", func(*Shell, []string) (int, Pending) { return 0, nil }}, "sync": {"", func(*Shell, []string) (int, Pending) { return 0, nil }},
	"date":     {"", func(sh *Shell, _ []string) (int, Pending) { return sh.print("+0000\n"), nil }},
	"hostname": {"", func(sh *Shell, _ []string) (int, Pending) { return sh.print(sh.Node.Name + "\n"), nil }},
	"timeout":  {"", runScript},
	"dmesg":    {"", func(*Shell, []string) (int, Pending) { return 0, nil }},
	"chown":    {"", runOwner}, "chmod": {"", runOwner},
}

// defaults formats the options as my_print_defaults does.
func defaults(n *group.Node, separator string) string {
	var b strings.Builder
	for _, o := range n.OptionList() {
		name := o[0]
		if separator == "\n" {
			name = strings.ReplaceAll(name, "_", "-")
		}
		b.WriteString("--" + name + "=" + o[1] + separator)
	}
	return b.String()
}

func runPrintDefaults(sh *Shell, _ []string) (int, Pending) {
	if sh.Node.Arbitrator {
		return 0, nil
	}
	return sh.print(defaults(sh.Node, "\n")), nil
}

// runServer implements the invocations of mariadbd or mysqld that exit by themselves.
func runServer(sh *Shell, args []string) (int, Pending) {
	n := sh.Node
	switch {
	case n.Arbitrator:
		return sh.fail(exitNotFound, "sh: 1: "+n.Engine.Profile.Program+": not found"), nil
	case slices.Contains(args, "--print-defaults"):
		return sh.print(n.Engine.Profile.Program + " would have been started with the following arguments:\n" + defaults(n, " ") + "\n"), nil
	case slices.Contains(args, "--version"):
		return sh.print(fmt.Sprintf("%s  Ver %s for debian-linux-gnu on x86_64 (%s)\n", n.Engine.Profile.Program, n.Engine.Profile.Version, n.Engine.Profile.Comment)), nil
	case loadsProvider(n, args):
		return sh.fail(exitFailure, n.Engine.Profile.LogLine(n.Engine.Clock(), "ERROR", "WSREP: Failed to load provider")), nil
	case slices.Contains(args, "--help"):
		return sh.print(optionTable(n, args)), nil
	case slices.Contains(args, "--validate-config"):
		return 0, nil
	case slices.Contains(args, "--wsrep-recover") || slices.Contains(args, "--wsrep_recover"):
		return sh.recoverPosition(func(line string) string { return line }, &sh.Err)
	}
	return sh.fail(exitFailure, n.Engine.Profile.Program+": the simulated host starts its server through its service only"), nil
}

// optionTable returns the table at the end of --help --verbose.
func optionTable(n *group.Node, args []string) string {
	var b strings.Builder
	b.WriteString("Variables (--variable-name=value)\n" + strings.Repeat("-", 50) + " " + strings.Repeat("-", 30) + "\n")
	for _, o := range n.OptionList() {
		if o[0] == "wsrep_provider" && slices.Contains(args, noProvider) {
			o[1] = "none"
		}
		fmt.Fprintf(&b, "%-50s %s\n", strings.ReplaceAll(o[0], "_", "-"), o[1])
	}
	return b.String() + "\n"
}

func runGaleraRecovery(sh *Shell, _ []string) (int, Pending) {
	return sh.recoverPosition(startPosition, &sh.Out)
}

// startPosition turns the "Recovered position" log line into a server option.
func startPosition(line string) string {
	_, position, _ := strings.Cut(line, "Recovered position: ")
	return "--wsrep_start_position=" + position
}

// recoverPosition implements --wsrep-recover. It fails if the server is running or the data is corrupt.
func (sh *Shell) recoverPosition(form func(string) string, to interface{ WriteString(string) (int, error) }) (int, Pending) {
	n := sh.Node
	stamp := func(level, text string) string {
		return n.Engine.Profile.LogLine(n.Engine.Clock(), level, text)
	}
	switch {
	case n.Life != group.LifeStopped:
		sh.Err.WriteString(stamp("ERROR", "InnoDB: Unable to lock ./ibdata1 error: 11"))
		return sh.fail(exitFailure, strings.TrimSuffix(stamp("ERROR", "Aborting"), "\n")), nil
	case n.Disk.Broken:
		sh.Err.WriteString(stamp("ERROR", "InnoDB: Page [page id: space=0, page number=2] log sequence number 571891 is in the future! Current system log sequence number 358506."))
		return sh.fail(exitFailure, strings.TrimSuffix(stamp("ERROR", "Aborting"), "\n")), nil
	}
	return 0, sh.after(time.Second, func() int {
		sh.Err.WriteString(stamp("Note", "InnoDB: Starting crash recovery from checkpoint LSN"))
		line := "WSREP: Recovered position: " + n.Position()
		text := form(line)
		if text == line {
			text = strings.TrimSuffix(stamp("Note", line), "\n")
		}
		_, _ = to.WriteString(text + "\n")
		return 0
	})
}

// process is a line of the process table.
type process struct {
	pid              int
	stat, comm, args string
}

// processes returns what ps shows: a few system processes, the server and the SST script.
func processes(n *group.Node) []process {
	list := []process{
		{1, "Ss", "systemd", "/sbin/init"},
		{312, "Ss", "systemd-journal", "/lib/systemd/systemd-journald"},
		{540, "Ss", "cron", "/usr/sbin/cron -f"},
		{612, "Ss", "sshd", "sshd: /usr/sbin/sshd -D"},
	}
	if n.Life == group.LifeStopped {
		return list
	}
	if n.Arbitrator {
		return append(list, process{n.PID(), "Ssl", model.ArbitratorName + "d", "/usr/bin/" + model.ArbitratorName + "d"})
	}
	stat := "Ssl"
	if n.Hung {
		stat = "Tsl"
	}
	_, name, _ := strings.Cut(n.Engine.Profile.Program, "/usr/sbin/")
	list = append(list, process{n.PID(), stat, name, n.Engine.Profile.Program})
	if runsSST(n) {
		list = append(list, process{scriptPID(n), "S", "bash", "bash /usr//bin/" + n.SSTScript()})
	}
	return list
}

func runsSST(n *group.Node) bool { return n.Donating > 0 || n.Join != nil && n.Join.SST }

func scriptPID(n *group.Node) int { return n.PID() + 11 }

func runPS(sh *Shell, _ []string) (int, Pending) {
	sh.print("    PID STAT COMMAND         COMMAND\n")
	for _, p := range processes(sh.Node) {
		sh.print(fmt.Sprintf("%7d %-4s %-15s %s\n", p.pid, p.stat, p.comm, p.args))
	}
	return 0, nil
}

// runKill ends the server, or the script of a state transfer.
func runKill(sh *Shell, args []string) (int, Pending) {
	n := sh.Node
	options, pids := splitOptions(args)
	hard := slices.Contains(options, "-9") || slices.Contains(options, "-KILL")
	for _, text := range pids {
		pid, _ := strconv.Atoi(text)
		switch {
		case n.Life != group.LifeStopped && pid == n.PID() && hard:
			n.Crash()
		case n.Life == group.LifeRunning && pid == n.PID():
			n.Quitting = true
		case n.Life == group.LifeStarting && pid == n.PID():
			n.Quit(false)
		case runsSST(n) && pid == scriptPID(n):
			endScript(n)
		default:
			return sh.fail(exitFailure, "kill: ("+text+") - No such process"), nil
		}
	}
	return 0, nil
}

// endScript kills the SST script, which releases a donor and aborts a joiner.
func endScript(n *group.Node) {
	for _, m := range n.Engine.Nodes {
		if m.Join != nil && m.Join.Donor == n && m.Join.SST {
			m.Join.LostDonor()
			return
		}
	}
	switch {
	case n.Donating > 0:
		n.ReleaseDonor()
	case n.Join != nil:
		n.Log.Errorf("WSREP: SST script aborted with error 143 (Terminated)")
		n.Failed = true
		n.Quit(true)
	}
}

func runJournal(sh *Shell, args []string) (int, Pending) {
	if slices.Contains(args, "-k") {
		return sh.print("-- No entries --\n"), nil
	}
	return sh.print(lastLines(cmp.Or(sh.Node.Machine.Journal, sh.Node.Log.Text()), lineCount(args))), nil
}

// lineCount returns the argument of -n, or 10.
func lineCount(args []string) int {
	if i := slices.Index(args, "-n"); i >= 0 && i+1 < len(args) {
		if n, err := strconv.Atoi(args[i+1]); err == nil {
			return n
		}
	}
	return 10
}

func lastLines(text string, count int) string {
	start := len(text)
	for ; count > 0 && start > 0; count-- {
		start = strings.LastIndexByte(text[:start-1], '\n') + 1
	}
	return text[start:]
}

// runShell supports one script: the one that prints the time zone and the error log.
func runShell(sh *Shell, args []string) (int, Pending) {
	if len(args) != 7 || args[0] != "-c" || !strings.HasPrefix(args[1], "date +%z") || args[3] == "file" && args[4] != sh.Node.Log.Path {
		return sh.fail(exitUsage, "sh: script not simulated"), nil
	}
	return sh.print("+0000\n" + sh.Node.Log.Text()), nil
}
