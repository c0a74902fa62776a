package fleet

import (
	"context"
	"strings"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/galeratop/galeratop/collector"
	"github.com/galeratop/galeratop/internal/demo"
	"github.com/galeratop/galeratop/internal/testkit/actiontest"
	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/model/privacy"
	"github.com/galeratop/galeratop/ui/console"
)

// watched returns a cluster that has been in the list for a minute.
func watched(t *testing.T) (*Cluster, *demo.Cluster) {
	t.Helper()
	sim, err := demo.Start(t.Context(), demo.Options{Portless: true, Threads: 2, Seed: 1})
	actiontest.Must(t, err)
	c := &Cluster{Name: "shop", privacy: new(atomic.Bool), Connect: func(ctx context.Context, _ bool) (*Source, error) {
		feed := collector.New(collector.Options{Seeds: sim.Addresses(), Driver: sim.Driver, Resolve: demo.NoSuchHost})
		go feed.Run(ctx)
		judge := func(s *model.Snapshot, private bool) Row {
			if private {
				return Row{Name: "shop", Text: "user1", Snapshot: privacy.NewRedactor().Snapshot(s)}
			}
			return Row{Name: "shop", Text: "alice", Snapshot: s}
		}
		return &Source{Feed: feed, Refresh: time.Second, Judge: judge, Stop: func() {}}, nil
	}}
	ended := make(chan struct{})
	go func() { defer close(ended); c.Watch(t.Context()) }()
	t.Cleanup(func() { <-ended; _ = sim.Close() })
	time.Sleep(time.Minute)
	synctest.Wait() // sleeping alone does not order the test after the connection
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
		c.source.Console = func(_ context.Context, v *Visit) error {
			began := time.Now()
			if first := <-v.Feed.Snapshots(); first.Interval != calmPace || time.Since(began) > 0 {
				t.Errorf("the first snapshot came after %v, at a pace of %v", time.Since(began), first.Interval)
			}
			time.Sleep(calmPace)
			if s := <-v.Feed.Snapshots(); s.Interval != time.Second {
				t.Errorf("open: %v", s.Interval)
			}
			v.SwitchTo("other")
			return nil
		}
		next, goesOn, err := c.visit(t.Context())
		time.Sleep(time.Minute)
		if pace := c.Row().Snapshot.Interval; next != "other" || !goesOn || err != nil || pace != calmPace {
			t.Errorf("afterwards: %q %t %v %v", next, goesOn, err, pace)
		}
	})
}

func TestPrivacyModeOutlastsAVisit(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c, _ := watched(t)
		var wasOn bool
		c.source.Console = func(_ context.Context, v *Visit) error {
			wasOn = v.Privacy.Swap(true)
			return nil
		}
		for _, want := range []bool{false, true} {
			if _, _, err := c.visit(t.Context()); err != nil || wasOn != want || c.Row().Text == "alice" {
				t.Errorf("%v, began with privacy %t, and the list shows %q", err, wasOn, c.Row().Text)
			}
		}
		time.Sleep(calmPace)
		if text := c.Row().Text; text != "user1" {
			t.Errorf("later it shows %q", text)
		}
	})
}

func TestTheListMarksPrivacyThatNoKeyHasSet(t *testing.T) {
	hidden, open := Row{Snapshot: &model.Snapshot{Private: true}}, Row{Snapshot: &model.Snapshot{}}
	for want, rows := range map[string][]Row{"": {open, {}}, "PRIVACY": {hidden, hidden}, "PRIVACY in 1": {hidden, open}} {
		l, err := newList(nil, console.Options{})
		actiontest.Must(t, err)
		l.List.All = rows
		if got := strings.TrimSpace(strings.TrimPrefix(l.tally(), Tally(rows))); got != want {
			t.Errorf("%q, want %q", got, want)
		}
	}
}
