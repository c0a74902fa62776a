package fleet

import (
	"context"
	"testing"
	"testing/synctest"
	"time"

	"github.com/galeratop/galeratop/collector"
	"github.com/galeratop/galeratop/demo"
	"github.com/galeratop/galeratop/internal/testkit/actiontest"
	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/ui/console"
)

// watched returns a cluster that has been in the list for a minute.
func watched(t *testing.T) (*Cluster, *demo.Cluster) {
	t.Helper()
	sim, err := demo.Start(t.Context(), demo.Options{Portless: true, Threads: 2, Seed: 1})
	actiontest.Must(t, err)
	c := &Cluster{Name: "shop", Connect: func(ctx context.Context, _ bool) (*Source, error) {
		feed := collector.New(collector.Options{Seeds: sim.Addresses(), Driver: sim.Driver, Resolve: demo.NoSuchHost})
		go feed.Run(ctx)
		judge := func(s *model.Snapshot) Row { return Row{Name: "shop", Snapshot: s} }
		return &Source{Feed: feed, Refresh: time.Second, Judge: judge, Stop: func() {}}, nil
	}}
	ended := make(chan struct{})
	go func() { defer close(ended); c.Watch(t.Context()) }()
	t.Cleanup(func() { <-ended; _ = sim.Close() })
	time.Sleep(time.Minute)
	return c, sim
}

func TestASplitBrainLeadsWithinTenSeconds(t *testing.T) {
	for phase := time.Duration(0); phase < calmPace; phase += 700 * time.Millisecond {
		synctest.Test(t, func(t *testing.T) {
			c, sim := watched(t)
			actiontest.Must(t, sim.Do(demo.Action{Do: demo.Partition, Nodes: []string{"db3"}}))
			time.Sleep(time.Minute + phase)
			actiontest.Must(t, sim.Do(demo.Action{Do: demo.Bootstrap, Node: "db3"}))
			time.Sleep(10 * time.Second)
			if r := c.Row(); r.Snapshot.Findings[0].Rule != "split-brain" || WorstFirst(r, Row{Name: "another"}) >= 0 {
				t.Errorf("%v after a sample: %+v", phase, r.Snapshot.Headline)
			}
		})
	}
}

func TestOnlyTheOpenClusterIsSampledOften(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c, _ := watched(t)
		c.source.Console = func(_ context.Context, feed console.Feed, switchTo func(string)) error {
			began := time.Now()
			if first := <-feed.Snapshots(); first.Interval != calmPace || time.Since(began) > 0 {
				t.Errorf("the first snapshot came after %v, at a pace of %v", time.Since(began), first.Interval)
			}
			time.Sleep(calmPace)
			if s := <-feed.Snapshots(); s.Interval != time.Second {
				t.Errorf("open: %v", s.Interval)
			}
			switchTo("other")
			return nil
		}
		next, goesOn, err := c.visit(t.Context())
		time.Sleep(time.Minute)
		if pace := c.Row().Snapshot.Interval; next != "other" || !goesOn || err != nil || pace != calmPace {
			t.Errorf("afterwards: %q %t %v %v", next, goesOn, err, pace)
		}
	})
}
