package ui

import (
	"context"
	"iter"
	"path/filepath"
	"slices"
	"testing"
	"testing/synctest"
	"time"

	"github.com/go-sql-driver/mysql"

	"github.com/galeratop/galeratop/collector"
	"github.com/galeratop/galeratop/collector/record"
	"github.com/galeratop/galeratop/internal/demo"
	"github.com/galeratop/galeratop/internal/testkit"
	"github.com/galeratop/galeratop/internal/testkit/actiontest"
	lab "github.com/galeratop/galeratop/internal/testkit/lab/cluster"
	"github.com/galeratop/galeratop/internal/testkit/tier"
	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/ui/console"
)

func TestAReplayGoesToAnyTimeOfItsRecording(t *testing.T) {
	t.Parallel()
	path := filepath.Join(t.TempDir(), "shop.gtr")
	w, err := record.Append(path)
	if err != nil {
		t.Fatal(err)
	}
	for shop := bare(); shop.tick < 1800; {
		s := shop.Next()
		s.Version, s.Events = model.SnapshotVersion, nil
		if shop.tick == 1200 {
			s.Events = []model.Event{{Number: 1, At: s.At, Text: "db2 left"}}
		}
		if err := w.Add(s); err != nil {
			t.Fatal(err)
		}
	}
	if err := w.Close(); err != nil {
		t.Fatal(err)
	}
	synctest.Test(t, func(t *testing.T) {
		r, err := record.Open(path)
		if err != nil {
			t.Fatal(err)
		}
		defer r.Close()
		p := record.Play(r, noon.Add(10*time.Minute))
		ctx, stop := context.WithCancel(t.Context())
		defer stop()
		go p.Run(ctx)
		opt := console.Options{Past: func(context.Context) iter.Seq[*model.Snapshot] { return p.Before(5 * time.Minute) }}
		s := startOn(t, p, opt, 120, 30)
		s.Row(0).Has("12:10:0")
		s.Press("@", "12:06", "Enter").Has("PAST").Row(0).Has("12:06:00") // recalled
		s.Press("z", "@", "12:25", "Enter").settle().Lacks("PAST").Row(0).Has("12:25:0")
		s.Press("@", "12:22", "Enter").Has("PAST").Row(0).Has("12:22:00") // recalled again
		s.Press("@", "12:01", "Enter").settle().Lacks("PAST").Row(0).Has("12:01:0")
		s.Press("@", "12:29:58", "Enter")
		time.Sleep(5 * time.Second)
		s.settle().Row(0).Has("12:30:00")
		s.Has("END").Press("@", "12:10", "Enter")
		time.Sleep(2 * time.Second)
		s.settle().Lacks("END").Row(0).Has("12:10:0")
		s.Press("@", "Home").settle().Lacks("PAST").Row(0).Has("12:00:0")
		s.Press("}").settle().Has("db2 left").Row(0).Has("12:20:0") // which has not been played
		s.Press("}").Notice().Has("no later event")
		s.Press("@", "End")
		time.Sleep(2 * time.Second)
		s.settle().Has("END").Row(0).Has("12:30:00")
		stop()
		s.Close()
	})
}

// recordedPast yields some minutes of snapshots ending at noon+until, with an event in the last.
func recordedPast(w *world, minutes int, until time.Duration) func(context.Context) iter.Seq[*model.Snapshot] {
	return func(context.Context) iter.Seq[*model.Snapshot] {
		return func(yield func(*model.Snapshot) bool) {
			w.at = noon.Add(until - time.Duration(minutes)*time.Minute)
			for i := range minutes * 60 {
				s := w.Next()
				if s.Events = nil; i == minutes*60-1 {
					s.Events = []model.Event{{Number: 900, At: s.At, Level: model.LevelWarning, Text: "a recorded event"}}
				}
				if !yield(s) {
					return
				}
			}
		}
	}
}

func TestTheConsoleGoesBackToWhatWasRecordedBeforeItsStart(t *testing.T) {
	watch(t, splitBrain(), console.Options{Past: recordedPast(bare(), 10, -30*time.Second)}, 120, 30, func(s *screen) {
		s.Tick(5).Press("@", "11:55", "Enter").Has("PAST").Row(0).Has("11:55:00")
		s.Press("z", "8").Has("a recorded event").Lacks("PAST")
		s.Press("@", "11:59:40", "Enter").Has("a recorded event").Row(0).Has("11:59:30")
		s.Press("]").Row(0).Has("12:00:0").Press("z").Tick(3).Lacks("PAST")
	})
}

// collected runs a collector for span and returns its snapshots.
func collected(t *testing.T, seeds []string, driver func(string) (*mysql.Config, error), span time.Duration) (out []*model.Snapshot) {
	t.Helper()
	c := collector.New(collector.Options{Seeds: seeds, Interval: time.Second, Driver: driver, Resolve: demo.NoSuchHost})
	c.Demand(^model.SubjectProfile) // it is not recorded, and the pane says so in a replay
	ctx, stop := context.WithTimeout(t.Context(), span)
	defer stop()
	ended := make(chan struct{})
	go func() { defer close(ended); c.Run(ctx) }()
	for s := range c.Snapshots() {
		out = append(out, s)
	}
	<-ended
	return out
}

// renderFrames renders all panes at every fifth snapshot.
func renderFrames(t *testing.T, snaps []*model.Snapshot) (frames [][]string) {
	t.Helper()
	s, err := newShell(t.Context(), newFakeFeed(), console.Options{Theme: "dark", ReadOnly: true})
	if err != nil {
		t.Fatal(err)
	}
	s.Width, s.Height = 160, 50
	for i, snap := range snaps {
		s.Now = func() time.Time { return snap.At }
		s.addSnapshot(snap)
		for pane := range s.Panes {
			if i%5 == 0 {
				s.Show(pane)
				frames = append(frames, s.lines())
			}
		}
	}
	return frames
}

// replayed writes snapshots to a recording and reads them again.
func replayed(t *testing.T, live []*model.Snapshot) (again []*model.Snapshot) {
	t.Helper()
	path := filepath.Join(t.TempDir(), "shop.gtr")
	w, err := record.Append(path)
	if err != nil {
		t.Fatal(err)
	}
	for _, s := range live {
		if err := w.Add(s); err != nil {
			t.Fatal(err)
		}
	}
	if err := w.Close(); err != nil {
		t.Fatal(err)
	}
	r, err := record.Open(path)
	if err != nil {
		t.Fatal(err)
	}
	defer r.Close()
	from, to := r.Span()
	for s := range r.Between(from, to, func(err error) { t.Error(err) }) {
		again = append(again, s)
	}
	return again
}

// checkReplay expects a recording of the snapshots to render exactly like the originals.
func checkReplay(t *testing.T, live []*model.Snapshot) {
	t.Helper()
	if !slices.ContainsFunc(live, func(s *model.Snapshot) bool {
		return slices.ContainsFunc(s.Findings, func(f model.Finding) bool { return f.Level == model.LevelCritical })
	}) {
		t.Errorf("nothing critical in %d snapshots: the last says %s", len(live), live[len(live)-1].Headline.Text)
	}
	want, got := renderFrames(t, live), renderFrames(t, replayed(t, live))
	if len(got) != len(want) || len(got) < 50 {
		t.Fatalf("%d frames and %d", len(want), len(got))
	}
	differ := 0
	for i := range want {
		for y := range want[i] {
			if got[i][y] != want[i][y] && differ < 10 {
				differ++
				t.Errorf("%s, pane %d, line %d:\nlive   %s\nreplay %s", live[i/len(registry)*5].At.Format(time.TimeOnly), i%len(registry)+1, y, want[i][y], got[i][y])
			}
		}
	}
}

func TestAReplayKnowsTheThreadsOfItsRecorder(t *testing.T) {
	s := bare().Next()
	s.Version, s.Nodes[0].Sample.Processes.Own = model.SnapshotVersion, []uint64{7, 8}
	if own := replayed(t, []*model.Snapshot{s})[0].Nodes[0].Sample.Processes.Own; !slices.Equal(own, []uint64{7, 8}) {
		t.Errorf("they are %v, and all others count as clients", own)
	}
}

func TestAReplayShowsWhatTheLiveConsoleShowed(t *testing.T) {
	t.Parallel()
	testkit.SkipIfShort(t)
	synctest.Test(t, func(t *testing.T) {
		sim, err := demo.Start(context.Background(), demo.Options{Portless: true, Threads: 8, Seed: actiontest.Seed(t), Scenario: "split-brain"})
		if err != nil {
			t.Fatal(err)
		}
		defer func() { _ = sim.Close() }()
		checkReplay(t, collected(t, sim.Addresses()[:1], sim.Driver, 90*time.Second))
	})
}

func TestASplitOfARealClusterAndItsHealingAreReplayedAsTheyWere(t *testing.T) {
	tier.Gate(t)
	c := lab.Start(t, 3, lab.WithPartitions(), lab.WithTimeouts(lab.Short))
	go func() {
		time.Sleep(10 * time.Second)
		_ = c.Partition(t.Context(), []*lab.Node{c.Node(1), c.Node(2)}, []*lab.Node{c.Node(3)})
		time.Sleep(10 * time.Second)
		_, _ = c.Node(3).DB().ExecContext(t.Context(), "SET GLOBAL wsrep_provider_options='pc.bootstrap=1'") // now there are two
		time.Sleep(15 * time.Second)
		_ = c.Heal(t.Context())
	}()
	live := collected(t, c.Addresses(), actiontest.LabUser("ops"), time.Minute)
	checkReplay(t, live)
}
