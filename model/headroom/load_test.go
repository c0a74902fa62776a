package headroom_test

import (
	"math"
	"testing"
	"time"

	"github.com/galeratop/galeratop/internal/testkit/modeltest"
	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/model/headroom"
	"github.com/galeratop/galeratop/model/metrics"
)

// watch measures three healthy nodes for some seconds, each after set has changed it.
func watch(seconds int, set func(second, index int, n *model.Node)) *headroom.Load {
	day, s := metrics.NewDay(), &model.Snapshot{}
	for second := range seconds {
		s = &model.Snapshot{Interval: time.Second, Nodes: modeltest.Healthy(second)}
		s.At = s.Nodes[0].Sample.At
		for i, n := range s.Nodes {
			set(second, i, n)
		}
		day.Add(s)
	}
	return headroom.Measure(s, day, nil)
}

func onHost(n *model.Node, name string, cpu, server float64) {
	n.Sample.Server.Hostname = name
	n.Host = &model.HostUsage{Span: time.Second, Cores: model.R(4), CPU: model.R(cpu), ServerCPU: model.R(server)}
}

func near(got model.Real, want float64) bool { return got.Known && math.Abs(got.V-want) < 0.001 }

func TestABurstDoesNotPassForTheBusiestMinute(t *testing.T) {
	load := watch(185, func(second, i int, n *model.Node) {
		cpu := []float64{0.2, 0.2, 0.2, 1}[second/60]
		if i == 1 && second/60 == 1 {
			cpu = 0.6
		}
		onHost(n, n.Name, cpu, cpu)
	})
	p, minute := load.Nearest, modeltest.HealthyStart.Add(time.Minute)
	if p.Node != "db2" || p.Of != headroom.CPU || !near(p.Share, 0.6) || !p.Minute.Equal(minute) || p.Seconds != 60 {
		t.Errorf("nearest is %+v, want the CPU of db2 at 60%% in all of the second minute", p)
	}
}

func TestPausesOutrankAHalfUsedCPU(t *testing.T) {
	load := watch(60, func(_, i int, n *model.Node) {
		onHost(n, n.Name, 0.5, 0.5)
		n.Rates.Paused, n.Rates.FCSent = model.R(0.2), model.R(float64(i/2))
	})
	if p := load.Nearest; p.Node != "db3" || p.Of != headroom.FlowControl {
		t.Errorf("nearest is %+v, want the flow control of db3", p)
	}
}

func TestWhatWasNotMeasuredHasItsReason(t *testing.T) {
	load := watch(1, func(_, i int, n *model.Node) {
		if i == 2 {
			modeltest.Down(n)
		}
	})
	want := []headroom.Gap{headroom.NoHostAccess, headroom.NoHostAccess, headroom.NotReported, headroom.TooShort}
	for i, p := range load.Peaks[0] {
		if p.Gap != want[i] || p.Share.Known || load.Peaks[2][i].Gap != headroom.NoAnswer {
			t.Errorf("%+v and %+v, want %s and no answer", p, load.Peaks[2][i], want[i])
		}
	}
}

func TestTakeover(t *testing.T) {
	for name, c := range map[string]struct {
		set  func(second, i int, n *model.Node)
		want headroom.Answer
		cpu  float64
	}{
		"half used":   {func(_, _ int, n *model.Node) { onHost(n, n.Name, 0.5, 0.4) }, headroom.Fits, 0.7},
		"mostly used": {func(_, _ int, n *model.Node) { onHost(n, n.Name, 0.7, 0.7) }, headroom.Overloads, 1.05},
		"one host":    {func(_, _ int, n *model.Node) { onHost(n, "all", 0.84, 0.28) }, headroom.Fits, 0.84},
		"one host with quotas": {
			func(_, _ int, n *model.Node) { onHost(n, "all", 0.7, 0.7) }, headroom.Overloads, 1.05,
		},
		"two share a host": {func(_, i int, n *model.Node) {
			onHost(n, []string{"a", "a", "b"}[i], []float64{0.6, 0.6, 0.4}[i], []float64{0.3, 0.3, 0.4}[i])
		}, headroom.Overloads, 1},
		"busy in different minutes": {func(second, i int, n *model.Node) {
			cpu := 0.1
			if second/60 == i {
				cpu = 0.8
			}
			onHost(n, n.Name, cpu, cpu)
		}, headroom.Fits, 0.85},
		"measured in different minutes": {func(second, i int, n *model.Node) {
			onHost(n, n.Name, 0.1, 0.1)
			n.Host.CPU.Known = second/60 == i
		}, headroom.Unknown, 0},
		"no host access": {func(int, int, *model.Node) {}, headroom.Unknown, 0},
		"too many connections": {
			func(_, _ int, n *model.Node) { n.Sample.Status.ThreadsConnected = model.N(70) }, headroom.Overloads, 0,
		},
		"alone": {func(_, i int, n *model.Node) {
			if i > 0 {
				modeltest.Down(n)
			}
		}, headroom.NoSurvivor, 0},
	} {
		got := watch(180, c.set).Takeover
		if got.Answer != c.want || math.Abs(got.CPU.Share.V-c.cpu) > 0.001 {
			t.Errorf("%s: %+v, want %s with a CPU share of %v", name, got, c.want, c.cpu)
		}
	}
}
