package resources

import (
	"fmt"
	"maps"
	"reflect"
	"testing"

	"github.com/galeratop/galeratop/model"
)

func TestThreadsAreMeasuredUnderTheIDsThatTheServerKnows(t *testing.T) {
	measured := func(id int64, io model.Real) *[]model.HostThread {
		return &[]model.HostThread{{ID: id, CPU: model.R(0.5), Reads: io, Writes: times(io, 2)}}
	}
	for name, c := range map[string]struct {
		status, ofThread string
		forbidden, calm  bool
		want             *[]model.HostThread
	}{
		"on the host":         {status: "NSpid:\t7", want: measured(9, model.R(1000))},
		"without the right":   {status: "NSpid:\t7", forbidden: true, want: measured(9, model.Real{})},
		"in a container":      {status: "NSpid:\t7\t1", ofThread: "NSpid:\t9\t3", want: measured(3, model.R(1000))},
		"without an inner ID": {status: "NSpid:\t7\t1"},
		"an old kernel":       {},
		"too many":            {status: "NSpid:\t7\nThreads:\t5000"},
		"nobody asks":         {status: "NSpid:\t7", calm: true},
	} {
		t.Run(name, func(t *testing.T) {
			k, server := plainHost(), running
			k["/proc/7/status"], k["/proc/7/task/9/status"], server.byThread = c.status, c.ofThread, !c.calm
			count := func(seconds int) {
				k["/proc/7/task/9/schedstat"] = fmt.Sprint(1+seconds*5e8, " 0 0")
				if !c.forbidden {
					k["/proc/7/task/9/io"] = fmt.Sprintf("read_bytes: %d\nwrite_bytes: %d", seconds*1000, seconds*2000)
				}
			}
			r := &Reader{session: k}
			count(0)
			if first := read(t, r, server); first.Threads != nil {
				t.Errorf("rates from one round: %v", first.Threads)
			}
			count(2)
			maps.Copy(k, twoSeconds)
			if got := read(t, r, server).Threads; !reflect.DeepEqual(got, c.want) {
				t.Errorf("got %v, want %v", got, c.want)
			}
		})
	}
}
