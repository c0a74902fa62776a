package diagnosis

import (
	"testing"
	"time"

	"github.com/galeratop/galeratop/internal/testkit/modeltest"
	"github.com/galeratop/galeratop/model"
)

// filledBy fills db2 with 100 idle connections. idle returns the seconds of one at a time; those below least are cut.
func filledBy(least int, idle func(second, connection int) int) change {
	return func(second int, _, b, _ *model.Node) {
		b.Sample.Status.ThreadsConnected, b.Sample.Status.ThreadsRunning = model.N(100), model.N(1)
		left := 0
		for i := range 100 {
			if idle(second, i) < least {
				left++
				continue
			}
			modeltest.AddThreads(b, model.Process{
				ID: uint64(900 + i), User: "app", Host: "web1:1", Command: "Sleep",
				Time: time.Duration(idle(second, i)) * time.Second,
			})
		}
		b.Sample.Processes.Left = left
		b.Sample.Slow.ByAccount = &model.Summary{
			Reading: model.Reading{At: b.Sample.At},
			Clients: map[model.Who]model.Clients{{Name: "app"}: {Connections: 100}},
		}
	}
}

func usedEvery(seconds int) func(int, int) int {
	return func(second, connection int) int { return (second + connection) % seconds }
}

func leakedFor(seconds int) func(int, int) int {
	return func(second, _ int) int { return seconds + second }
}

func TestAPoolAtWorkIsNeverUnused(t *testing.T) {
	for name, pool := range map[string]change{
		"every 8 s":                 filledBy(0, usedEvery(8)),
		"every 45 s":                filledBy(0, usedEvery(45)),
		"every 45 s, in a cut list": filledBy(35, usedEvery(45)),
		"in a burst each minute":    filledBy(0, func(second, _ int) int { return second % 60 }),
	} {
		for seconds := 3; seconds < 100; seconds += 4 {
			f := findingOf(diagnosed(Rules(), seconds, pool), "turns-away")
			if f == nil || f.Action != model.RaiseConnections {
				t.Fatalf("%s, after %d s: want a higher limit, got %+v", name, seconds, f)
			}
		}
	}
}

// outgrown has a node that is full at a lower limit in its first second.
func outgrown(second int, _, b, _ *model.Node) {
	if second == 0 {
		modeltest.Set(b, "max_connections", "66")
	}
}

func TestALeakIsClosedOnceItIsShown(t *testing.T) {
	besidePool := func(second, connection int) int {
		if connection < 50 {
			return usedEvery(45)(second, connection)
		}
		return 60 + second
	}
	for name, c := range map[string]struct {
		idle    func(int, int) int
		seconds int
		want    time.Duration // 0: no kill
	}{
		"young":                    {leakedFor(0), 29, 0},
		"after 30 s":               {leakedFor(0), 32, model.LeastIdle},
		"at first sight":           {leakedFor(120), 5, 0},
		"watched":                  {leakedFor(120), 12, model.LeastIdle},
		"very old, at first sight": {leakedFor(600), 3, 10 * time.Minute},
		"beside a pool, early":     {besidePool, 20, 0},
		"beside a pool":            {besidePool, 35, 88 * time.Second},
	} {
		f := findingOf(diagnosed(Rules(), c.seconds, together(filledBy(0, c.idle), outgrown)), "turns-away")
		var got time.Duration
		if f.Action == model.CloseIdle {
			got = f.Blame.IdleFor
		}
		if got != c.want {
			t.Errorf("%s: closes after %v, want %v", name, got, c.want)
		}
	}
}

func TestTheLimitIsRaisedAsFarAsMemoryAllows(t *testing.T) {
	withMemory := func(left, limit int64) change {
		return func(_ int, _, b, _ *model.Node) {
			b.Host = &model.HostUsage{
				Reading:    model.Reading{At: b.Sample.At},
				MemoryLeft: model.N(left << 20), MemoryLimit: model.N(limit << 20),
			}
		}
	}
	for name, c := range map[string]struct {
		host change
		want int64
	}{
		"unknown": {together(), 150}, "plenty": {withMemory(8000, 16000), 150},
		"little": {withMemory(240, 1000), 120}, "nearly none": {withMemory(500, 16000), 0},
	} {
		f := findingOf(diagnosed(Rules(), 5, together(filledBy(0, usedEvery(8)), c.host)), "turns-away")
		if f.Blame.MaxConnections != c.want {
			t.Errorf("%s: raises to %d, want %d", name, f.Blame.MaxConnections, c.want)
		}
	}
}

func TestWhileALeakRefillsNoOtherHostIsBlamed(t *testing.T) {
	const spare, closedAt = 20, 20
	refills := filledBy(0, func(second, connection int) int {
		if connection >= spare && second >= closedAt {
			return second - closedAt
		}
		return 60 + second
	})
	otherHost := func(_ int, _, b, _ *model.Node) {
		for i := range b.Sample.Processes.Rows {
			if p := &b.Sample.Processes.Rows[i]; p.ID >= 900 && p.ID < 900+spare {
				p.Host = "web2:1"
			}
		}
	}
	for seconds, want := range map[int]string{closedAt - 2: "web1", closedAt + 12: ""} {
		f := findingOf(diagnosed(Rules(), seconds, together(refills, otherHost, outgrown)), "turns-away")
		if f.Blame.Host != want {
			t.Errorf("after %d s: %q is blamed, want %q", seconds, f.Blame.Host, want)
		}
	}
}
