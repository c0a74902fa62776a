package shell

import (
	"cmp"
	"fmt"
	"path"
	"regexp"
	"strconv"
	"strings"
	"sync"
	"time"

	"github.com/galeratop/galeratop/internal/demo/group"
)

const (
	// bootAge is how long the hosts have been up when the simulation begins.
	bootAge    = 400 * 24 * time.Hour
	ticks      = 100 // of the kernel's clock, in a second
	serverUnit = "/system.slice/database.service"
)

// sinceBoot returns a host's uptime at a time of the simulation.
func sinceBoot(n *group.Node, at time.Duration) time.Duration {
	return at - cmp.Or(n.Machine.BootedAt, -bootAge)
}

// patterns holds the few expressions that are searched for again and again.
var patterns sync.Map

// searchKernel implements grep -sHE -e PATTERN [-m N] FILE... on the files of /proc and /sys.
func searchKernel(sh *Shell, pattern string, names []string) (int, Pending) {
	known, _ := patterns.Load(pattern)
	search, compiled := known.(*regexp.Regexp)
	if !compiled {
		var err error
		if search, err = regexp.Compile(pattern); err != nil {
			return sh.fail(exitUsage, "grep: "+err.Error()), nil
		}
		patterns.Store(pattern, search)
	}
	if len(names) > 1 && names[0] == "-m" {
		names = names[2:] // no file here is that long
	}
	exit := exitFailure
	for _, name := range names {
		name = strings.Replace(name, "[0-9]*", strconv.Itoa(sh.Node.PID()), 1)
		for line := range strings.Lines(kernelFile(sh.Node, name)) {
			if search.MatchString(line[:len(line)-1]) {
				exit = sh.print(name + ":" + line)
			}
		}
	}
	return exit, nil
}

// kernelFile returns a file of /proc or /sys, or "" if there is none.
func kernelFile(n *group.Node, name string) string {
	m, up := &n.Machine, sinceBoot(n, n.Engine.Now).Seconds()
	if own, ok := strings.CutPrefix(name, "/proc/"+strconv.Itoa(n.PID())+"/"); ok {
		return processFile(n, own)
	}
	switch strings.TrimPrefix(strings.TrimPrefix(name, "/sys/fs/cgroup"+serverUnit), "/proc") {
	case "/uptime":
		return fmt.Sprintf("%.2f %.2f\n", up, up*group.Cores-m.Busy)
	case "/stat":
		idle := up*group.Cores - m.Busy - m.IOWait
		return fmt.Sprintf("cpu  %.0f 0 %.0f %.0f %.0f 0 0 0 0 0\n", 0.8*m.Busy*ticks, 0.2*m.Busy*ticks, idle*ticks, m.IOWait*ticks)
	case "/meminfo":
		return fmt.Sprintf("MemTotal:       %d kB\nMemAvailable:   %d kB\n", group.Memory>>10, n.MemoryLeft()>>10)
	case "/cpu.pressure", "/pressure/cpu":
		return pressure(m.CPUStall)
	case "/io.pressure", "/pressure/io":
		return pressure(m.IOStall)
	case "/memory.pressure", "/pressure/memory":
		return pressure(m.MemoryStall)
	case "/diskstats":
		return fmt.Sprintf(" 259       1 nvme1n1 %.0f 0 %.0f %.0f %.0f 0 %.0f %.0f 0 %.0f %.0f\n",
			m.Reads, m.Reads*32, m.DiskTime*200, m.Writes, m.Writes*32, m.DiskTime*800, 1+m.DiskBusy*1000, m.DiskTime*1000)
	case "/locks":
		return fmt.Sprintf("1: POSIX  ADVISORY  WRITE %d 103:01:131 0 EOF\n", n.PID())
	case "/self/mountinfo":
		return "29 24 0:26 / /sys/fs/cgroup rw,nosuid,nodev,noexec shared:9 - cgroup2 cgroup2 rw,nsdelegate\n" +
			"41 24 259:1 / /var rw,noatime shared:21 - xfs /dev/nvme1n1 rw\n"
	case "/sys/devices/system/cpu/online":
		return fmt.Sprintf("0-%d\n", group.Cores-1)
	}
	return ""
}

func pressure(stalled float64) string {
	return fmt.Sprintf("some avg10=0.00 avg60=0.00 avg300=0.00 total=%.0f\n", stalled*1e6)
}

// processFile returns a file of the server's directory in /proc.
func processFile(n *group.Node, name string) string {
	if n.Life == group.LifeStopped || n.Arbitrator {
		return ""
	}
	m, program := &n.Machine, path.Base(n.Engine.Profile.Program)
	switch name {
	case "comm":
		return program + "\n"
	case "cgroup":
		return "0::" + serverUnit + "\n"
	case "stat":
		return fmt.Sprintf("%d (%s) S 1 1 1 0 -1 4194560 0 0 %.0f 0 %.0f %.0f 0 0 20 0 60 0 %.0f\n",
			n.PID(), program, m.MajorFaults, 0.8*m.ServerBusy*ticks, 0.2*m.ServerBusy*ticks, sinceBoot(n, n.Started).Seconds()*ticks)
	case "status":
		resident, swapped := n.Resident()
		return fmt.Sprintf("Uid:\t104\nGid:\t109\nVmRSS:\t%d kB\nVmSwap:\t%d kB\nCpus_allowed_list:\t0-%d\n",
			resident>>10, swapped>>10, group.Cores-1)
	}
	return ""
}
