package cli

import (
	"os"
	"os/exec"
	"runtime"
	"runtime/metrics"
	"testing"

	"github.com/galeratop/galeratop/internal/testkit"
)

func TestOnlyWhatIsScannedEarnsRoomForGarbage(t *testing.T) {
	for _, c := range []struct {
		name          string
		live, scanned uint64 // MB
		want          int
	}{
		{"nothing yet", 0, 0, 50},
		{"a modest heap", 20, 4, 50},
		{"a large cluster", 800, 800, 50},
		{"stacks count as scanned, not as live", 40, 60, 50},
		{"half of it is compressed", 120, 60, 25},
		{"bytes only", 4000, 1, 10},
	} {
		if got := percent(c.live<<20, c.scanned<<20); got != c.want {
			t.Errorf("%s: %d %%, want %d", c.name, got, c.want)
		}
	}
}

func TestThePaceFollowsTheHeap(t *testing.T) {
	const alone = "GALERATOP_TEST_ALONE" // other tests leave too much on the heap, and must keep their pace
	if os.Getenv(alone) == "" {
		t.Setenv(alone, "1")
		if out, err := exec.Command(os.Args[0], "-test.run=^"+t.Name()+"$").CombinedOutput(); err != nil {
			t.Errorf("%v: %s", err, out)
		}
		return
	}
	await := func(want uint64) {
		t.Helper()
		read := []metrics.Sample{{Name: "/gc/gogc:percent"}}
		testkit.AwaitValue(t, "the percentage", want, func() uint64 {
			runtime.GC()
			metrics.Read(read)
			return read[0].Value.Uint64()
		})
	}
	PaceHeap()
	past := make([]byte, 300<<20)
	await(leastPercent)
	runtime.KeepAlive(past)
	await(usualPercent)
}
