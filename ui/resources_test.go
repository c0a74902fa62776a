package ui

import (
	"testing"

	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/ui/console"
)

func withUsage(_ uint64, n *model.Node) {
	n.Sample.Slow.Usage = &model.Usage{
		PoolBytes: model.N(1 << 30), PoolRequests: model.R(9000), PoolMisses: model.R(12), Checkpoint: model.R(0.25), RedoWaits: model.R(0),
	}
}

func withHost(n *model.Node) {
	n.Host = &model.HostUsage{
		Cores: model.R(4), CPU: model.R(0.2), MemoryLimit: model.N(8 << 30), MemoryLeft: model.N(2 << 30),
		Device: "sdb", DiskBusy: model.R(0.1), DiskLatency: model.R(0.5),
	}
}

func TestResourcesThatAreNotReportedAreLeftOut(t *testing.T) {
	w := cluster(3).with(withUsage).on("db2", 4, func(n *model.Node) { n.Sample.Slow.Usage.RedoWaits = model.R(30) })
	watch(t, w, console.Options{}, 160, 80, func(s *screen) {
		s.Tick(1).Has("miss ", "redo ").Lacks("cpu ")
		s.Press("2").Has("pool misses/s", "redo log used", "galeratop doctor").Lacks("disk busy", "cores busy", "redo log waits/s")
		s.Tick(8).marks("redo log waits/s", "db2")
	})
}

func TestAStrainedHostStandsOut(t *testing.T) {
	w := cluster(3).with(withUsage).with(func(_ uint64, n *model.Node) { withHost(n) })
	w.on("db3", 0, func(n *model.Node) { n.Host.DiskBusy, n.Host.DiskLatency = model.R(0.99), model.R(40) })
	w.on("db1", 10, func(n *model.Node) { n.Host = &model.HostUsage{Reading: model.Reading{Error: "no route to host"}} })
	watch(t, w, console.Options{}, 160, 80, func(s *screen) {
		s.Tick(1).Has("cpu ", "75%", "99%").Lacks("redo ░", "redo █")
		s.Press("2").Tick(4).marks("disk busy", "db3").marks("disk latency", "db3").marks("CPU").Lacks("galeratop doctor")
		s.Tick(6).Has("not readable").Press("Home", "Enter").Has("no route to host")
	})
	watch(t, w, console.Options{}, 90, 40, func(s *screen) { s.Tick(1).Has("I/O 99%").Lacks("cpu ") })
}

func TestASmallOverviewHasTheLoadOfEachNode(t *testing.T) {
	w := cluster(3).with(func(_ uint64, n *model.Node) { withHost(n) })
	watch(t, w, console.Options{}, 80, 24, func(s *screen) {
		s.Tick(2).Line("recvq").Has("paused", "conn/max", "query/s", "cpu")
	})
}

func TestOnlyTheOverviewHasTheFiguresThatStandOut(t *testing.T) {
	w := cluster(3).with(withUsage).on("db2", 0, func(n *model.Node) { n.Sample.Slow.Usage.RedoWaits = model.R(30) })
	watch(t, w, console.Options{}, 160, 50, func(s *screen) {
		s.Tick(9).Has("redo log waits/s").Lacks("pool misses/s").Press("9").Lacks("redo log waits/s")
	})
}

func TestTheLineForTheCoresIsThatOfTheOnlyOverloadedNode(t *testing.T) {
	for cores, label := range map[float64]string{2: "db3: 2 cores", 16: "48 cores"} {
		w := cluster(3).with(func(_ uint64, n *model.Node) {
			withHost(n)
			if n.Host.Cores = model.R(16); n.Name == "db3" {
				n.Host.Cores = model.R(cores)
			}
		})
		watch(t, w, console.Options{}, 160, 50, func(s *screen) { s.Tick(3).Has(label) })
	}
}
