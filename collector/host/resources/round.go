package resources

import (
	"cmp"
	"fmt"
	"math"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/galeratop/galeratop/collector/host/transport"
	"github.com/galeratop/galeratop/model"
)

const (
	statFile   = "/proc/stat"
	memoryFile = "/proc/meminfo"
	disksFile  = "/proc/diskstats"
)

// layout says where a server's figures are.
type layout struct {
	process process // zero if it was not found
	volume  volume
	limits
}

// round returns the one search that brings all counters.
func (l *layout) round() transport.Search {
	lines := "[0-9]|some |Mem(Total|Available)|Vm(RSS|Swap)|NSpid|Threads|(read|write)_bytes|" +
		"usage_usec|nr_throttled|(total_)?(in)?active_file|cpu"
	if l.pinned != nil {
		lines += "(" + strings.Join(l.pinned, "|") + ")"
	}
	lines += " "
	asked := []string{uptimeFile, statFile, memoryFile, l.pressureFile("cpu"), l.pressureFile("io"), l.pressureFile("memory")}
	if l.process.pid != "" {
		asked = append(asked, l.process.file("stat"), l.process.file("status"), l.process.file("io"))
	}
	if d := l.volume.device; d.major != 0 {
		asked, lines = append(asked, disksFile), lines+fmt.Sprintf("| *%d +%d ", d.major, d.minor)
	}
	if l.cpuDir != "" {
		asked = append(asked, l.cpuDir+"/cpu.stat")
	}
	if l.accountDir != "" {
		asked = append(asked, l.accountDir+"/cpuacct.usage")
	}
	if l.memoryDir != "" {
		asked = append(asked, within([]string{l.memoryDir}, "/memory.current", "/memory.usage_in_bytes", "/memory.stat")...)
	}
	for _, t := range l.throttles {
		asked = append(asked, t.dir+"/io.stat", t.dir+oldThrottle+t.kind.oldCount)
	}
	slices.Sort(asked)
	return transport.Search{Pattern: "^(" + lines + ")", Files: slices.Compact(asked)}
}

func (l *layout) pressureFile(resource string) string {
	if l.unified != "" {
		return l.unified + "/" + resource + ".pressure"
	}
	return "/proc/pressure/" + resource
}

// interval is the time between two rounds.
type interval struct {
	before, now files
	seconds     float64
}

// rate returns how fast a counter grew, per second. One that went back has wrapped or was reset.
func (i interval) rate(counter func(files) model.Num) model.Real {
	before, now := counter(i.before), counter(i.now)
	if !before.Known || !now.Known || now.V < before.V || i.seconds <= 0 {
		return model.Real{}
	}
	return model.R(float64(now.V-before.V) / i.seconds)
}

// ratio keeps three decimals: more would be noise, and fill recordings.
func ratio(part model.Real, whole float64) model.Real {
	if !part.Known || whole <= 0 {
		return model.Real{}
	}
	return model.R(math.Round(part.V/whole*1000) / 1000)
}

// share is a ratio of at most 1; counters and the clock are not read at the same instant.
func share(part model.Real, whole float64) model.Real {
	r := ratio(part, whole)
	r.V = min(r.V, 1)
	return r
}

func higher(a, b model.Real) model.Real {
	if !a.Known || (b.Known && b.V > a.V) {
		return b
	}
	return a
}

// usage derives the figures from two rounds; without an earlier one it has no rates.
func (l *layout) usage(before, now files) *model.HostUsage {
	i := interval{before: before, now: now}
	if from, to := uptime(before), uptime(now); from.Known && to.V > from.V {
		i.seconds = to.V - from.V
	}
	u := &model.HostUsage{Span: time.Duration(i.seconds * float64(time.Second)).Round(time.Millisecond)}
	l.fillCPU(u, i)
	l.fillMemory(u, i)
	l.fillDisk(u, i)
	l.fillThrottle(u, i)
	u.ServerReads, u.ServerWrites = i.diskBytes(l.process.file("io"))
	pressure := func(resource string) model.Real {
		file := l.pressureFile(resource)
		return share(i.rate(func(f files) model.Num { return named(f.words(file, "some"), "total") }), 1e6)
	}
	u.CPUPressure, u.IOPressure, u.MemoryPressure = pressure("cpu"), pressure("io"), pressure("memory")
	return u
}

// The columns of a core in /proc/stat.
const (
	cpuUser = iota
	cpuNice
	cpuSystem
	cpuIdle
	cpuIOWait
	cpuIRQ
	cpuSoftIRQ
	cpuSteal
	cpuColumns
)

// coreTicks sums the columns of the cores that the server may run on.
func (l *layout) coreTicks(f files) (ticks [cpuColumns]float64, known bool) {
	for _, line := range f[statFile] {
		words := strings.Fields(line)
		for column := range ticks {
			n := numberAt(words, 1+column)
			if !n.Known {
				return ticks, false
			}
			ticks[column] += float64(n.V)
		}
	}
	return ticks, len(f[statFile]) == max(len(l.pinned), 1)
}

func (l *layout) fillCores(u *model.HostUsage, i interval) {
	before, knownBefore := l.coreTicks(i.before)
	spent, known := l.coreTicks(i.now)
	var all float64
	for column := range spent {
		spent[column] = max(spent[column]-before[column], 0) // iowait is known to go back
		all += spent[column]
	}
	if known && knownBefore && i.seconds > 0 {
		u.CPU = share(model.R(max(all-spent[cpuIdle]-spent[cpuIOWait], 0)), all)
		u.IOWait, u.Steal = share(model.R(spent[cpuIOWait]), all), share(model.R(spent[cpuSteal]), all)
	}
}

func (l *layout) fillCPU(u *model.HostUsage, i interval) {
	l.fillCores(u, i)
	cores := float64(l.cores)
	if l.quota > 0 && (cores == 0 || l.quota < cores) {
		cores = l.quota
		stat := l.cpuDir + "/cpu.stat"
		u.CPU = higher(u.CPU, share(i.rate(func(f files) model.Num { return f.number(stat, "usage_usec") }), cores*1e6))
		u.CPU = higher(u.CPU, share(i.rate(func(f files) model.Num { return f.number(l.accountDir+"/cpuacct.usage", "") }), cores*1e9))
		u.Throttled = share(i.rate(func(f files) model.Num { return f.number(stat, "nr_throttled") }), 1/l.period)
	}
	if cores > 0 {
		u.Cores = model.R(cores)
	}
	u.ServerCPU = share(i.rate(func(f files) model.Num {
		stat := l.process.stat(f)
		return sum(numberAt(stat, statUser), numberAt(stat, statSystem))
	}), cores*ticksPerSecond)
	if u.CPU.Known {
		u.CPU = higher(u.CPU, u.ServerCPU)
	}
}

func (l *layout) fillMemory(u *model.HostUsage, i interval) {
	f, status := i.now, l.process.file("status")
	u.Resident, u.Swapped = f.bytes(status, "VmRSS:"), f.bytes(status, "VmSwap:")
	u.MajorFaults = ratio(i.rate(func(f files) model.Num { return numberAt(l.process.stat(f), statMajorFaults) }), 1)
	u.MemoryLimit, u.MemoryLeft = lower(f.bytes(memoryFile, "MemTotal:"), l.memory), f.bytes(memoryFile, "MemAvailable:")
	if !l.memory.Known {
		return
	}
	stat := l.memoryDir + "/memory.stat"
	used := cmp.Or(f.number(l.memoryDir+"/memory.current", ""), f.number(l.memoryDir+"/memory.usage_in_bytes", ""))
	cache := cmp.Or(
		sum(f.number(stat, "total_active_file"), f.number(stat, "total_inactive_file")),
		sum(f.number(stat, "active_file"), f.number(stat, "inactive_file")))
	if !used.Known || !cache.Known {
		u.MemoryLeft = model.Num{} // the host's would promise too much
		return
	}
	u.MemoryLeft = lower(u.MemoryLeft, model.N(max(l.memory.V-max(used.V-cache.V, 0), 0)))
}

// The columns of /proc/diskstats.
const (
	diskName         = 2
	diskReads        = 3
	diskReadSectors  = 5
	diskReadTime     = 6
	diskWrites       = 7
	diskWriteSectors = 9
	diskWriteTime    = 10
	diskInFlight     = 11
	diskBusyTime     = 12
)

// sectorBytes is the unit of those statistics, whatever the device's own is.
const sectorBytes = 512

func (l *layout) diskStats(f files) []string {
	major, minor := strconv.Itoa(int(l.volume.device.major)), strconv.Itoa(int(l.volume.device.minor))
	for _, line := range f[disksFile] {
		if words := strings.Fields(line); len(words) > diskBusyTime && words[0] == major && words[1] == minor {
			return words
		}
	}
	return nil
}

func (l *layout) fillDisk(u *model.HostUsage, i interval) {
	now := l.diskStats(i.now)
	if now == nil {
		return
	}
	u.Device = model.Printable(cmp.Or(l.volume.name, now[diskName]), 64)
	rate := func(a, b int) model.Real {
		return i.rate(func(f files) model.Num {
			words := l.diskStats(f)
			return sum(numberAt(words, a), numberAt(words, b))
		})
	}
	requests := rate(diskReads, diskWrites)
	u.DiskRequests = ratio(requests, 1)
	bytes := func(column int) model.Real {
		return times(i.rate(func(f files) model.Num { return numberAt(l.diskStats(f), column) }), sectorBytes)
	}
	u.DiskReads, u.DiskWrites = bytes(diskReadSectors), bytes(diskWriteSectors)
	if numberAt(now, diskBusyTime).V == 0 { // software RAID on older kernels counts requests, but no time
		return
	}
	u.DiskBusy = share(i.rate(func(f files) model.Num { return numberAt(l.diskStats(f), diskBusyTime) }), 1000)
	u.DiskLatency = ratio(rate(diskReadTime, diskWriteTime), requests.V)
	stuck := requests.Known && requests.V == 0 && numberAt(now, diskInFlight).V > 0 && numberAt(l.diskStats(i.before), diskInFlight).V > 0
	if stuck { // a request has taken the whole interval so far
		u.DiskBusy, u.DiskLatency = model.R(1), model.R(math.Round(i.seconds*1000))
	}
}

// fillThrottle reports the limit that is nearest to being reached.
func (l *layout) fillThrottle(u *model.HostUsage, i interval) {
	for _, t := range l.throttles {
		used := share(i.rate(func(f files) model.Num {
			old := f.number(t.dir+oldThrottle+t.kind.oldCount, t.device+" "+t.kind.oldOperation)
			return cmp.Or(named(f.words(t.dir+"/io.stat", t.device), t.kind.counter), old)
		}), float64(t.limit))
		if u.DiskLimit == "" || used.V > u.DiskLimitUsed.V {
			u.DiskLimit, u.DiskLimitRate, u.DiskLimitUsed = t.kind.id, model.N(t.limit), used
		}
	}
}
