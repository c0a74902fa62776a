package resources

import (
	"fmt"
	"os/exec"
	"slices"
	"strings"
	"testing"

	"github.com/galeratop/galeratop/model"
)

func TestEachFileSystemIsNamedOnce(t *testing.T) {
	dirs := []model.Dir{
		{Path: "/data"}, {Path: "/data/log"}, {Path: "/tmp"}, {Path: "/gone"}, {Path: "/btrfs"}, {Path: "/shut"},
	}
	noInodes := fileSystem{size: 1 << 30, free: 1 << 29, inodes: 1000, freeInodes: 2}
	full := fileSystem{size: 1 << 28, inodes: 9000, freeInodes: 8000}
	got := limitsOf(dirs, []fileSystem{noInodes, noInodes, full, {missing: true}, {size: 1 << 40, free: 1 << 32}, {}})
	got = slices.DeleteFunc(got, func(l model.ResourceLimit) bool { return !l.Reached() })
	want := []model.ResourceLimit{
		{Of: model.Inodes, Used: 998, Most: 1000, In: dirs[0]},
		{Of: model.Room, Used: 1 << 28, Most: 1 << 28, In: dirs[2]},
		{Of: model.Directory, In: dirs[3]},
	}
	if !slices.Equal(got, want) {
		t.Errorf("%+v", got)
	}
}

func TestTheTasksOfAParentCgroupCount(t *testing.T) {
	r := &Reader{session: kernel{
		"/proc/7/cgroup":                            "0::/system.slice/mariadb.service\n",
		"/proc/7/limits":                            "Max processes             4096                 4096      processes\n",
		"/proc/7/status":                            "Threads:\t40\n",
		"/cg/system.slice/pids.max":                 "100\n",
		"/cg/system.slice/pids.current":             "97\n",
		"/cg/system.slice/mariadb.service/pids.max": "max\n",
	}, cgroups: []mount{{root: "/", point: "/cg", kind: "cgroup2"}}}
	r.process.pid = "7"
	want := []model.ResourceLimit{{Of: model.Tasks, Used: 97, Most: 100}, {Of: model.UserProcesses, Used: 40, Most: 4096}}
	if got := r.processLimits(t.Context()); !slices.Equal(got, want) {
		t.Errorf("%+v", got)
	}
}

func TestAModeForbidsOnlyWhatTheKernelWould(t *testing.T) {
	for line, want := range map[string]bool{
		"-rw------- 1 0 0": true, "-rw------- 1 104 0": false, "-rw-r----- 1 0 110": false, "-rw-r-----. 1 0 4": true,
		"-rw-r-----+ 1 0 0": false, "drwx--x--- 2 0 110": false, "drwx------ 2 0 0": true, "drwxrwxrwt 2 0 0": false,
	} {
		if forbids(strings.Fields(line), "104", []string{"109", "110"}) != want {
			t.Error(line)
		}
	}
}

func TestNumberedFilesAreSummedBeforeTheListIsCut(t *testing.T) {
	if _, err := exec.LookPath("awk"); err != nil {
		t.Skip(err)
	}
	var du strings.Builder
	for i := range 3800 {
		fmt.Fprintf(&du, "80\t/my data/bin.%06d\n", i)
	}
	sum := exec.CommandContext(t.Context(), "sh", "-c", sumNumbered)
	sum.Stdin = strings.NewReader(du.String())
	if out, err := sum.Output(); err != nil || string(out) != "304000\t/my data/bin.000000\n" {
		t.Errorf("%q, %v", out, err)
	}
}
