package record

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"iter"
	"os"
	"path/filepath"
	"slices"
	"testing"
	"testing/synctest"
	"time"

	"github.com/galeratop/galeratop/model"
)

// stepped returns 100 snapshots, one a second. The clock is set back before the 70th, and every tenth has an event.
func stepped(by time.Duration) (all []*model.Snapshot) {
	for i := range 100 {
		s := recorded(i)
		s.Tick, s.Events = uint64(i), []model.Event{{Number: uint64(i/10 + 1)}}
		if i >= 70 {
			s.At = s.At.Add(-by)
		}
		all = append(all, s)
	}
	return all
}

// stored writes snapshots, and calls atStep before the 70th.
func stored(t *testing.T, all []*model.Snapshot, atStep func(w *Writer) (*Writer, error)) string {
	t.Helper()
	path := filepath.Join(t.TempDir(), "shop.gtr")
	w, err := Append(path)
	for i := 0; err == nil && i < len(all); i++ {
		if i == 70 {
			w, err = atStep(w)
		}
		err = errors.Join(err, w.Add(all[i]))
	}
	if err := errors.Join(err, w.Close()); err != nil {
		t.Fatal(err)
	}
	return path
}

// steppedFiles returns the same snapshots in each way in which they can have been stored.
func steppedFiles(t *testing.T, all []*model.Snapshot) map[string]string {
	t.Helper()
	var text bytes.Buffer
	for _, s := range all {
		if err := json.NewEncoder(&text).Encode(s); err != nil {
			t.Fatal(err)
		}
	}
	withinPart := stored(t, all, func(w *Writer) (*Writer, error) {
		w.head.To = time.Time{} // So the writer misses the step, as earlier releases did.
		return w, nil
	})
	return map[string]string{
		"one run": stored(t, all, func(w *Writer) (*Writer, error) { return w, nil }),
		"rotated": stored(t, all, func(w *Writer) (*Writer, error) { return w, w.Rotate() }),
		"two runs": stored(t, all, func(w *Writer) (*Writer, error) {
			closed := w.Close()
			next, err := Append(w.file.Name())
			return next, errors.Join(closed, err)
		}),
		"within a part": withinPart,
		"JSON lines":    fileWith(t, text.String()),
		"from zstdcat":  fileWith(t, unpacked(t, withinPart)),
	}
}

func ticksOf(all iter.Seq[*model.Snapshot]) (ticks []uint64) {
	for s := range all {
		ticks = append(ticks, s.Tick)
	}
	return ticks
}

func opened(t testing.TB, path string) *Reader {
	t.Helper()
	r, err := Open(path)
	if err != nil || r.Damage != nil {
		t.Fatal(err, r)
	}
	t.Cleanup(r.Close)
	return r
}

func TestAllIsFoundAfterTheClockWasSetBack(t *testing.T) {
	for _, by := range []time.Duration{20 * time.Second, 3 * time.Hour} {
		all := stepped(by)
		for name, path := range steppedFiles(t, all) {
			t.Run(fmt.Sprint(name, " ", by), func(t *testing.T) {
				r, failed := opened(t, path), func(err error) { t.Error(err) }
				want := ticksOf(slices.Values(all))
				if got := ticksOf(r.Between(time.Time{}, time.Time{}, failed)); !slices.Equal(got, want) {
					t.Errorf("all of it: %v", got)
				}
				if got := ticksOf(r.onwards(all[5].At, failed)); !slices.Equal(got, want[5:]) {
					t.Errorf("played from the fifth: %v", got)
				}
				for _, s := range []*model.Snapshot{all[0], all[69], all[70], all[99]} {
					if !slices.Contains(ticksOf(r.Between(s.At, s.At, failed)), s.Tick) {
						t.Errorf("snapshot %d is not found by its time", s.Tick)
					}
				}
				events := ticksOf(r.WithEvents(t.Context(), all[0].At.Add(-24*time.Hour), false, failed))
				if name != "JSON lines" && len(events) != 10 {
					t.Errorf("events in %v", events)
				}
				if !r.End().Equal(all[99].At) {
					t.Errorf("it ends at %v", r.End())
				}
			})
		}
	}
}

func TestATimeIsFoundAfterAClockThatRanAheadWasCorrected(t *testing.T) {
	all := stepped(0)
	for _, s := range all[50:70] {
		s.At = s.At.Add(2 * time.Hour)
	}
	files := steppedFiles(t, all)
	for _, name := range []string{"one run", "rotated", "two runs", "JSON lines"} {
		for _, want := range []*model.Snapshot{all[20], all[80], all[99]} {
			got := ticksOf(opened(t, files[name]).onwards(want.At, func(err error) { t.Error(err) }))
			if len(got) == 0 || got[0] != want.Tick {
				t.Errorf("%s, from snapshot %d: %v", name, want.Tick, got)
			}
		}
	}
}

func TestAPlayerPlaysOnAfterAStepBackAndSeeksBeyondIt(t *testing.T) {
	all := stepped(3 * time.Hour)
	path := stored(t, all, func(w *Writer) (*Writer, error) { return w, nil })
	synctest.Test(t, func(t *testing.T) {
		p := Play(opened(t, path), time.Time{})
		p.SetInterval(time.Second)
		ctx, stop := context.WithCancel(t.Context())
		defer stop()
		go p.Run(ctx)
		for _, want := range all {
			if s := <-p.Snapshots(); s.Tick != want.Tick {
				t.Fatalf("%d in place of %d", s.Tick, want.Tick)
			}
		}
		for _, want := range []*model.Snapshot{all[80], all[30]} {
			p.Seek(want.At)
			if s := <-p.Snapshots(); s.Tick != want.Tick {
				t.Errorf("it went on at %d, not at %d", s.Tick, want.Tick)
			}
		}
	})
}

func TestACopyIsNotTakenForTheRotatedFile(t *testing.T) {
	path := written(t, 5)
	if err := os.Link(path, OldPath(path)); err != nil {
		t.Fatal(err)
	}
	if got, _ := all(t, path); len(got) != 5 {
		t.Errorf("%d snapshots", len(got))
	}
}

func TestOnlyThePartsOfAPeriodAreRead(t *testing.T) {
	r := opened(t, written(t, 200))
	r.parts[0].at++ // which damages them
	r.parts[2].at++
	if got := ticksOf(r.Between(recorded(70).At, recorded(79).At, func(err error) { t.Error(err) })); len(got) != 10 {
		t.Errorf("%d snapshots", len(got))
	}
}
