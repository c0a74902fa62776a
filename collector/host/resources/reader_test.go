package resources

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"maps"
	"path"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/galeratop/galeratop/collector/host/transport"
	"github.com/galeratop/galeratop/model"
)

// kernel is a host's files, links and the answer of df, by name.
type kernel map[string]string

func (k kernel) Grep(_ context.Context, search transport.Search) (string, error) {
	pattern, err := regexp.Compile(search.Pattern)
	if err != nil {
		return "", err
	}
	var out strings.Builder
	for _, name := range slices.Sorted(maps.Keys(k)) {
		if globbed, _ := path.Match(search.Glob, name); !globbed && !slices.Contains(search.Files, name) {
			continue
		}
		for line := range strings.SplitSeq(k[name], "\n") {
			if pattern.MatchString(line) {
				out.WriteString(name + ":" + line + "\n")
			}
		}
	}
	return out.String(), nil
}

func (k kernel) Link(_ context.Context, name string) (string, error) { return k[name], nil }
func (k kernel) Close()                                              {}

func (k kernel) AskSpace(_ context.Context, dir string) error {
	k["answer"] = k["df "+dir]
	return nil
}

func (k kernel) Space() []string {
	defer delete(k, "answer")
	return strings.Fields(k["answer"])
}

func stat(faults, ticks, started int) string {
	return fmt.Sprintf("7 (maria) dbd) S 1 1 1 0 -1 0 0 0 %d 0 %d 0 0 0 20 0 9 0 %d 0", faults, ticks, started)
}

const (
	slice = `/sys/fs/cgroup/db\x2d1:a.slice`
	unit  = slice + "/mariadb.service"
	gib   = 1 << 30
)

// plainHost has four cores, 16 GiB, cgroups of version 2 without limits, and the data on a logical volume.
func plainHost() kernel {
	return kernel{
		uptimeFile: "1000.00 1.00", onlineFile: "0-3",
		statFile:   "cpu  0 0 0 0 0 0 0 0 0 0\ncpu0 0 0 0 0 0 0 0 0\ncpu1 0 0 0 0 0 0 0 0\ncpu2 0 0 0 0 0 0 0 0\nctxt 5",
		memoryFile: "MemTotal: 16777216 kB\nMemFree: 1 kB\nMemAvailable: 8388608 kB",
		disksFile:  " 253 10 dm-10 9 0 0 9 9 0 0 9 0 9 9\n 253 1 dm-1 10 0 0 10 10 0 0 10 0 10 10",
		mountsFile: "1 0 0:26 / /sys/fs/cgroup rw shared:9 - cgroup2 cgroup2 rw\n2 0 8:1 / / rw - ext4 /dev/sda1 rw\n" +
			`3 0 253:1 / /srv/my\040data rw - xfs /dev/mapper/vg-data rw`,
		"/proc/locks":                  "1: POSIX  ADVISORY  WRITE 77 08:01:5 0 EOF\n2: POSIX  ADVISORY  WRITE 7 fd:01:131 0 EOF",
		"/sys/dev/block/253:1/dm/name": "vg-data",
		"df /srv/my data":              "Filesystem 1024-blocks Used Available Capacity Mounted on /dev/x 100 60 30 67% /srv/my data",
		"/proc/7/comm":                 "mariadbd", "/proc/8/comm": "mysqld_exporter", "/proc/7/stat": stat(0, 0, 500),
		"/proc/7/cgroup":    "0::" + strings.TrimPrefix(unit, "/sys/fs/cgroup"),
		"/proc/7/status":    "VmRSS:\t1048576 kB\nVmSwap:\t4 kB\nCpus_allowed_list:\t0-63",
		"/proc/pressure/io": "some avg10=0.00 total=0", unit + "/io.pressure": "some avg10=0.00 total=0\nfull total=0",
		unit + "/cpu.max": "max 100000", unit + "/memory.max": "max",
	}
}

// twoSeconds is what changes on a plain host.
var twoSeconds = kernel{
	uptimeFile: "1002.00 1.00", "/proc/7/stat": stat(10, 80, 500),
	statFile:            "cpu  200 0 100 380 80 0 0 40 50 0\ncpu0 0 0 0 200 0 0 0 0\ncpu1 200 0 0 0 0 0 0 0\ncpu2 100 0 0 100 0 0 0 0",
	disksFile:           " 253 10 dm-10 9 0 0 9 9 0 0 9 0 9 9\n 253 1 dm-1 30 0 0 110 90 0 0 410 0 1010 10",
	"/proc/pressure/io": "some avg10=0.00 total=2000000", unit + "/io.pressure": "some avg10=0.00 total=500000",
}

var running = Server{DataDir: "/var/lib/mysql/", Running: true, Uptime: model.N(994)}

func read(t *testing.T, r *Reader, server Server) *model.HostUsage {
	t.Helper()
	u, err := r.Read(t.Context(), server)
	if err != nil {
		t.Fatal(err)
	}
	return u
}

// expect compares figures by their names in JSON; nil stands for unknown.
func expect(t *testing.T, u *model.HostUsage, want map[string]any) {
	t.Helper()
	var got map[string]any
	if text, err := json.Marshal(u); err != nil || json.Unmarshal(text, &got) != nil {
		t.Fatal(err)
	}
	for name, value := range want {
		if whole, ok := value.(int); ok {
			value = float64(whole)
		}
		if got[name] != value {
			t.Errorf("%s is %v, not %v", name, got[name], value)
		}
	}
}

const oldMounts = "1 0 0:30 /docker/x /cg/cpu ro - cgroup cgroup rw,cpu,cpuacct\n" +
	"1 0 0:31 /docker/x /cg/memory ro - cgroup cgroup rw,memory\n1 0 0:32 / /cg/blkio ro - cgroup cgroup rw,blkio"

var hosts = map[string]struct {
	first, then kernel
	want        map[string]any
	gaps        []Gap
}{
	"no limits": {want: map[string]any{
		"span_ns": 2e9, "cores": 4, "cpu_share": 0.425, "server_cpu_share": 0.1, "iowait_share": 0.1, "steal_share": 0.05,
		"throttled_share": nil, "io_pressure": 0.25, "resident_bytes": gib, "swapped_bytes": 4096, "major_faults_per_s": 5,
		"memory_limit_bytes": 16 * gib, "memory_left_bytes": 8 * gib, "device": "vg-data", "disk_busy_share": 0.5, "disk_latency_ms": 5,
		"disk_requests_per_s": 50, "disk_free_bytes": 30 << 10, "disk_size_bytes": 100 << 10, "disk_limit": nil,
	}},
	"pinned": {
		first: kernel{"/proc/7/status": "Cpus_allowed_list:\t1-2"},
		want:  map[string]any{"cores": 2, "cpu_share": 0.75, "server_cpu_share": 0.2},
	},
	"limits of a parent": {
		first: kernel{
			unit + "/cpu.max": "200000 100000", slice + "/cpu.max": "50000 100000", slice + "/cpu.stat": "usage_usec 0\nnr_throttled 0",
			unit + "/memory.max": "8589934592", slice + "/memory.high": "2147483648", slice + "/memory.current": "2147483648",
			slice + "/memory.stat": "anon 1\ninactive_file 1000\nactive_file 24",
			slice + "/io.max":      "8:0 rbps=1000 wbps=max riops=max wiops=50", slice + "/io.stat": "8:0 rbytes=0 wbytes=0 rios=0 wios=0",
		},
		then: kernel{slice + "/cpu.stat": "usage_usec 900000\nnr_throttled 15", slice + "/io.stat": "8:0 rbytes=200 wbytes=9 rios=1 wios=98"},
		want: map[string]any{
			"cores": 0.5, "cpu_share": 0.9, "server_cpu_share": 0.8, "throttled_share": 0.75, "memory_limit_bytes": 2 * gib,
			"memory_left_bytes": 1024, "disk_limit": "writes", "disk_limit_per_s": 50, "disk_limit_share": 0.98,
		},
	},
	"a container on version 1": {
		first: kernel{
			mountsFile: oldMounts, "/proc/7/cgroup": "4:cpu,cpuacct:/docker/x\n3:memory:/docker/x\n2:blkio:/x",
			"/cg/cpu/cpu.cfs_quota_us": "100000", "/cg/cpu/cpu.cfs_period_us": "100000", "/cg/cpu/cpuacct.usage": "0",
			"/cg/memory/memory.limit_in_bytes": "9223372036854771712", "/cg/memory/memory.usage_in_bytes": "3000",
			"/cg/memory/memory.stat": "active_file 1\ninactive_file 1\nhierarchical_memory_limit 4096\n" +
				"total_inactive_file 500\ntotal_active_file 0",
			"/cg/blkio/blkio.throttle.read_iops_device":   "8:0 1",
			"/cg/blkio/x/blkio.throttle.write_bps_device": "8:0 1000", "/cg/blkio/x/blkio.throttle.io_service_bytes": "8:0 Read 5\n8:0 Write 0",
		},
		then: kernel{"/cg/cpu/cpuacct.usage": "1800000000", "/cg/blkio/x/blkio.throttle.io_service_bytes": "8:0 Read 5\n8:0 Write 1000"},
		want: map[string]any{
			"cores": 1, "cpu_share": 0.9, "memory_limit_bytes": 4096, "memory_left_bytes": 1596, "io_pressure": 1,
			"disk_limit": "bytes written", "disk_limit_share": 0.5,
		},
		gaps: []Gap{NoSpace},
	},
	"a cgroup outside of our namespace": {
		first: kernel{"/proc/7/cgroup": "0::/../other", "/sys/fs/cgroup/memory.max": "4096"},
		want:  map[string]any{"memory_limit_bytes": 16 * gib},
	},
	"hidepid": {
		first: kernel{"/proc/7/comm": "", "df /var/lib/mysql/": "/dev/x 100 60 30 67% /srv/my data"},
		want:  map[string]any{"cpu_share": 0.425, "server_cpu_share": nil, "resident_bytes": nil, "disk_latency_ms": 5},
		gaps:  []Gap{NoProcess},
	},
	"NFS that hangs": {
		first: kernel{"/proc/locks": "2: POSIX  ADVISORY  WRITE 7 00:35:131 0 EOF"},
		want:  map[string]any{"device": nil, "disk_busy_share": nil, "disk_free_bytes": nil, "resident_bytes": gib},
		gaps:  []Gap{NoSpace, NoDevice},
	},
	"counters that wrap": {
		then: kernel{disksFile: " 253 1 dm-1 30 0 0 1 90 0 0 1 0 3 10"},
		want: map[string]any{"disk_busy_share": nil, "disk_latency_ms": nil, "disk_requests_per_s": 50},
	},
	"a disk that answers nothing": {
		first: kernel{disksFile: " 253 1 dm-1 1 0 0 1 1 0 0 1 4 3 10"}, then: kernel{disksFile: " 253 1 dm-1 1 0 0 1 1 0 0 1 9 3 10"},
		want: map[string]any{"disk_busy_share": 1, "disk_latency_ms": 2000},
	},
	"a reused pid": {
		then: kernel{"/proc/7/stat": stat(10, 80, 100100)},
		want: map[string]any{"server_cpu_share": nil, "resident_bytes": nil, "cpu_share": 0.425},
		gaps: []Gap{NoProcess},
	},
}

func TestFiguresFollowTheLimitsOfTheServer(t *testing.T) {
	for name, c := range hosts {
		t.Run(name, func(t *testing.T) {
			k := plainHost()
			maps.Copy(k, c.first)
			r := &Reader{session: k}
			expect(t, read(t, r, running), map[string]any{"span_ns": 0, "cpu_share": nil, "disk_busy_share": nil})
			maps.Copy(k, twoSeconds)
			maps.Copy(k, c.then)
			expect(t, read(t, r, running), c.want)
			if !slices.Equal(r.Gaps(), c.gaps) {
				t.Errorf("gaps %v", r.Gaps())
			}
		})
	}
}

func TestTheNodesServerIsToldFromOthers(t *testing.T) {
	const data, elsewhere = "/var/lib/mysql", "/var/lib/mysql2"
	for name, c := range map[string]struct {
		files      kernel
		sudo, want string // the pid that works in the data directory, as sudo tells; the one that is found
	}{
		"by its directory":  {files: kernel{"/proc/7/cwd": elsewhere, "/proc/9/cwd": "/jail" + data}, want: "9"},
		"by its start":      {files: kernel{"/proc/9/stat": stat(0, 0, 9000)}, want: "7"},
		"in containers":     {files: kernel{"/proc/7/cwd": data, "/proc/9/cwd": data, "/proc/7/stat": stat(0, 0, 9000)}, want: "9"},
		"beside --help":     {files: kernel{"/proc/9/cwd": data, "/proc/9/stat": stat(0, 0, 99_900)}, want: "7"},
		"through sudo":      {sudo: "9", want: "9"},
		"behind a link":     {files: kernel{"/proc/7/cwd": elsewhere, "/proc/9/cwd": "/srv/db"}, want: "9"},
		"not at all":        {},
		"only another runs": {files: kernel{"/proc/7/comm": "", "/proc/9/cwd": elsewhere, "/proc/9/stat": stat(0, 0, 9000)}},
	} {
		k := plainHost()
		k["/proc/9/comm"], k["/proc/9/stat"] = "mysqld", stat(0, 0, 510)
		maps.Copy(k, c.files)
		sudo := func(_ context.Context, _ string, argv []string, stdout, _ io.Writer) (int, error) {
			links := map[string]string{"/proc/" + c.sudo + "/cwd": data, data: "/srv/db"}
			_, err := io.WriteString(stdout, links[argv[len(argv)-1]]+"\n")
			return 0, err
		}
		r := &Reader{session: k, name: "db1", transport: transport.Transport{Prefix: []string{"ssh", "{host}", "sudo", "-n"}, Through: sudo}}
		read(t, r, running)
		if r.process.pid != c.want || slices.Contains(r.Gaps(), OtherServers) != (c.want == "") {
			t.Errorf("%s: process %q, gaps %v", name, r.process.pid, r.Gaps())
		}
	}
}

func TestAServerThatNeverAnsweredIsToldOnlyIfNoOtherHangs(t *testing.T) {
	for state, want := range map[string]string{"S (sleeping)": "7", "D (disk sleep)": "", "T (stopped)": ""} {
		k := plainHost()
		k["/proc/9/comm"], k["/proc/9/stat"] = "mysqld", stat(0, 0, 510)
		k["/proc/7/task/8/status"], k["/proc/9/task/9/status"] = "State:\tD (disk sleep)", "State:\t"+state
		r := &Reader{session: k, refused: true}
		if read(t, r, Server{Running: true, StandsStill: true}); r.process.pid != want {
			t.Errorf("beside a server in state %s: process %q", state, r.process.pid)
		}
	}
}

func TestAnotherServerIsNotTakenForOneThatIsDown(t *testing.T) {
	k := plainHost()
	r := &Reader{session: k}
	read(t, r, running)
	k["/proc/7/comm"], k["/proc/7/stat"] = "", ""
	k["/proc/9/comm"], k["/proc/9/stat"], k["/proc/9/status"] = "mysqld", stat(0, 0, 9000), "VmRSS: 1 kB"
	for range 3 {
		expect(t, read(t, r, Server{DataDir: running.DataDir}), map[string]any{"resident_bytes": nil})
	}
	k["/proc/11/comm"], k["/proc/11/stat"], k["/proc/11/status"] = "mariadbd", stat(0, 0, 99500), "VmRSS: 2 kB"
	back := Server{DataDir: running.DataDir, Running: true, Uptime: model.N(5), Connected: time.Now()}
	expect(t, read(t, r, back), map[string]any{"resident_bytes": 2048})
}

func TestALimitThatIsSetLaterIsSeen(t *testing.T) {
	k := plainHost()
	r := &Reader{session: k}
	read(t, r, running)
	k[unit+"/cpu.max"] = "150000 100000"
	for range limitRounds - 1 {
		read(t, r, running)
	}
	expect(t, read(t, r, running), map[string]any{"cores": 1.5})
}

func TestAHostWithoutProcIsAnError(t *testing.T) {
	if _, err := (&Reader{session: kernel{}}).Read(t.Context(), running); !errors.Is(err, ErrNoProc) {
		t.Error(err)
	}
}

// FuzzWhatAHostSays replaces one file of a host, before and after an interval.
func FuzzWhatAHostSays(f *testing.F) {
	names := slices.Sorted(maps.Keys(hosts))
	build := func(which uint8) (kernel, []string) {
		k := plainHost()
		maps.Copy(k, hosts[names[int(which)%len(names)]].first)
		return k, slices.Sorted(maps.Keys(k))
	}
	for which := range uint8(len(names)) {
		k, all := build(which)
		for i, name := range all {
			f.Add(which, uint8(i), k[name], strings.ReplaceAll(k[name], "0", "576460752303423488"))
		}
	}
	f.Fuzz(func(t *testing.T, which, file uint8, first, then string) {
		k, all := build(which)
		r, name := &Reader{session: k}, all[int(file)%len(all)]
		k[name] = first
		if _, err := r.Read(t.Context(), running); err != nil {
			return
		}
		maps.Copy(k, twoSeconds)
		k[name] = then
		u, err := r.Read(t.Context(), running)
		if err != nil {
			return
		}
		shares := []model.Real{u.CPU, u.ServerCPU, u.IOWait, u.Steal, u.Throttled, u.IOPressure, u.DiskBusy, u.DiskLimitUsed}
		text, err := json.Marshal(u)
		negative := strings.Contains(strings.ReplaceAll(string(text), `":"`, ""), `":-`) && !strings.Contains(u.Device, `":-`)
		aboveOne := slices.ContainsFunc(shares, func(s model.Real) bool { return s.V > 1 })
		if err != nil || negative || aboveOne || model.Printable(u.Device, 100) != u.Device {
			t.Errorf("%s, %v", text, err)
		}
	})
}

func (kernel) Sockets(context.Context, []string) (string, error) { return "", nil }

func (k kernel) Script(context.Context, string, ...string) (string, error) { return "", nil }
