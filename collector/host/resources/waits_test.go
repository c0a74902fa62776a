package resources

import (
	"maps"
	"slices"
	"testing"
	"time"

	"github.com/galeratop/galeratop/model"
)

func TestAThreadThatHasNotRunIsAWaitForItsVolume(t *testing.T) {
	k := plainHost()
	maps.Copy(k, kernel{
		"/proc/7/task/7/status": "State:\tS (sleeping)\nvoluntary_ctxt_switches:\t1", "/proc/7/task/7/children": "4711 ",
		"/proc/7/task/8/status": "State:\tD (disk sleep)\nvoluntary_ctxt_switches:\t5", "/proc/7/task/8/syscall": "74 0x1a 0x0",
		"/proc/7/task/9/status": "State:\tD (disk sleep)\nvoluntary_ctxt_switches:\t5", // its call may not be read
		"/proc/7/fd/26":         "/srv/bin log/log.000001", "/proc/7/fdinfo/26": "pos:\t0\nmnt_id:\t3",
		"/proc/7/mountinfo": "33 0 8:1 / / rw - ext4 /dev/sda1 rw\n" + `3 0 8:2 / /srv/bin\040log rw - xfs /dev/sdb rw`,
		"/proc/4711/stat":   stat(0, 0, 97_000),
	})
	r, still := &Reader{session: k}, running
	if waits := read(t, r, running).Waits; waits != nil {
		t.Errorf("of a server that works: %+v", waits)
	}
	still.StandsStill = true
	read(t, r, still)
	maps.Copy(k, twoSeconds)
	k["/proc/7/task/9/status"] = "State:\tD (disk sleep)\nvoluntary_ctxt_switches:\t6"
	want := []model.HostWait{
		{For: 32 * time.Second, Process: 4711, Program: "maria) dbd"},
		{For: 2 * time.Second, File: "/srv/bin log/log.000001", Volume: "/srv/bin log"},
		{},
	}
	if got := read(t, r, still).AllWaits(); !slices.Equal(got, want) {
		t.Errorf("%+v", got)
	}
}
