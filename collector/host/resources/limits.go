package resources

import (
	"cmp"
	"context"
	"path"
	"slices"
	"strconv"
	"strings"

	"github.com/galeratop/galeratop/model"
)

// limits are what the server's affinity and its cgroups, parents included, allow.
type limits struct {
	cores  int      // that it may run on
	pinned []string // their numbers, unless those are all cores

	quota, period float64 // in cores and in seconds; 0 without a quota
	cpuDir        string  // the cgroup with the quota
	accountDir    string  // its twin that counts the time, in version 1

	memory    model.Num
	memoryDir string

	throttles []throttle
	unified   string // the server's cgroup of version 2, if that tracks pressure
}

// throttle is a limit on a device, per second.
type throttle struct {
	dir, device string
	kind        *throttleKind
	limit       int64
}

// throttleKind has the names of a limit and of its counter in both versions of cgroups.
type throttleKind struct {
	id                 model.DiskLimit
	limit, counter     string
	oldLimit, oldCount string
	oldOperation       string
}

var throttleKinds = []throttleKind{
	{model.LimitReadBytes, "rbps", "rbytes", "read_bps_device", "io_service_bytes", "Read"},
	{model.LimitWriteBytes, "wbps", "wbytes", "write_bps_device", "io_service_bytes", "Write"},
	{model.LimitReads, "riops", "rios", "read_iops_device", "io_serviced", "Read"},
	{model.LimitWrites, "wiops", "wios", "write_iops_device", "io_serviced", "Write"},
}

const (
	onlineFile   = "/sys/devices/system/cpu/online"
	oldThrottle  = "/blkio.throttle."
	maxDepth     = 12
	maxThrottles = 16
	maxCores     = 4096
)

// cgroupDirs returns the directories of a process's cgroup and its visible parents, innermost first. The controller "" stands
// for version 2.
func cgroupDirs(memberships []string, mounts []mount, controller string) (dirs []string) {
	for _, line := range memberships {
		parts := strings.SplitN(line, ":", 3)
		if len(parts) != 3 || !slices.Contains(strings.Split(parts[1], ","), controller) {
			continue
		}
		for _, m := range mounts {
			serves := (controller == "" && m.kind == "cgroup2") || (m.kind == "cgroup" && slices.Contains(m.options, controller))
			inside, visible := strings.CutPrefix(parts[2]+"/", strings.TrimSuffix(m.root, "/")+"/")
			if !serves || !visible || strings.Contains("/"+inside, "/../") || !isPlainPath("/"+inside) {
				continue
			}
			for at := path.Clean("/" + inside); len(dirs) < maxDepth; at = path.Dir(at) {
				dirs = append(dirs, path.Join(m.point, at))
				if at == "/" {
					break
				}
			}
			return dirs
		}
	}
	return nil
}

// findLimits reads the limits anew: a process can be moved, and a limit changed, while it runs.
func (r *Reader) findLimits(ctx context.Context) limits {
	p := r.process
	own := r.grep(ctx, "^([0-9]|Cpus_allowed_list)", onlineFile, p.file("cgroup"), p.file("status"))
	dirs := func(controller string) []string { return cgroupDirs(own[p.file("cgroup")], r.cgroups, controller) }
	unified, cpu, memory, blkio := dirs(""), dirs("cpu"), dirs("memory"), dirs("blkio")
	blkio = innermost(blkio) // in version 1, a parent's throttle does not bind its children
	asked := slices.Concat(
		within(unified, "/cpu.max", "/memory.max", "/memory.high", "/io.max"), within(cpu, "/cpu.cfs_quota_us", "/cpu.cfs_period_us"),
		within(memory, "/memory.limit_in_bytes"), within(innermost(memory), "/memory.stat"), within(innermost(unified), "/io.pressure"))
	for _, kind := range throttleKinds {
		asked = append(asked, within(blkio, oldThrottle+kind.oldLimit)...)
	}
	f := r.grep(ctx, "^([0-9]|some |hierarchical_memory_limit)", asked...)

	var l limits
	l.setCores(coreList(own.words(onlineFile, "")), coreList(own.words(p.file("status"), "Cpus_allowed_list:")))
	for _, dir := range unified {
		words := f.words(dir+"/cpu.max", "")
		l.lowerQuota(dir, numberAt(words, 0), numberAt(words, 1))
		l.lowerMemory(dir, lower(f.number(dir+"/memory.max", ""), f.number(dir+"/memory.high", "")))
	}
	for _, dir := range cpu {
		l.lowerQuota(dir, f.number(dir+"/cpu.cfs_quota_us", ""), f.number(dir+"/cpu.cfs_period_us", ""))
	}
	if at, accounts := slices.Index(cpu, l.cpuDir), dirs("cpuacct"); at >= 0 && len(accounts) == len(cpu) {
		l.accountDir = accounts[at]
	}
	for _, dir := range memory {
		l.lowerMemory(dir, f.number(dir+"/memory.limit_in_bytes", ""))
	}
	if len(memory) > 0 { // a parent outside of the container
		l.lowerMemory(memory[0], f.number(memory[0]+"/memory.stat", "hierarchical_memory_limit"))
	}
	l.addThrottles(f, slices.Concat(unified, blkio))
	if len(unified) > 0 && f[unified[0]+"/io.pressure"] != nil {
		l.unified = unified[0]
	}
	return l
}

func innermost(dirs []string) []string { return dirs[:min(1, len(dirs))] }

func within(dirs []string, names ...string) (all []string) {
	for _, dir := range dirs {
		for _, name := range names {
			all = append(all, dir+name)
		}
	}
	return all
}

// coreList expands "0-3,8".
func coreList(words []string) (cores []string) {
	for part := range strings.SplitSeq(strings.Join(words, ""), ",") {
		ends := strings.Split(part, "-")
		first, last := numberAt(ends, 0), numberAt(ends, len(ends)-1)
		for i := first.V; first.Known && last.Known && i <= last.V && len(cores) < maxCores; i++ {
			cores = append(cores, strconv.FormatInt(i, 10))
		}
	}
	return cores
}

func (l *limits) setCores(online, allowed []string) {
	if online != nil {
		allowed = slices.DeleteFunc(allowed, func(core string) bool { return !slices.Contains(online, core) })
	}
	l.cores = cmp.Or(len(allowed), len(online))
	if len(allowed) > 0 && len(allowed) != len(online) {
		l.pinned = allowed
	}
}

func (l *limits) lowerQuota(dir string, quota, period model.Num) {
	if quota.V == 0 || period.V == 0 {
		return
	}
	if cores := float64(quota.V) / float64(period.V); l.quota == 0 || cores <= l.quota {
		l.quota, l.period, l.cpuDir = cores, float64(period.V)/1e6, dir
	}
}

func (l *limits) lowerMemory(dir string, limit model.Num) {
	if limit.V > 0 && (!l.memory.Known || limit.V < l.memory.V) {
		l.memory, l.memoryDir = limit, dir
	}
}

// addThrottles takes the limits on all devices: one on a disk also binds its partitions and the volumes on it.
func (l *limits) addThrottles(f files, dirs []string) {
	for _, dir := range dirs {
		for i := range throttleKinds {
			kind := &throttleKinds[i]
			for _, line := range slices.Concat(f[dir+"/io.max"], f[dir+oldThrottle+kind.oldLimit]) {
				words := strings.Fields(line)
				if limit := lower(named(words, kind.limit), numberAt(words, 1)); limit.V > 0 && len(l.throttles) < maxThrottles {
					l.throttles = append(l.throttles, throttle{dir, words[0], kind, limit.V})
				}
			}
		}
	}
}
