package cli

import (
	"encoding/json"
	"errors"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/galeratop/galeratop/collector/record"
	"github.com/galeratop/galeratop/internal/humanize"
	"github.com/galeratop/galeratop/internal/testkit/modeltest"
	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/ui/cli/top"
)

func TestRotationKeepsOneToTwoTimesTheMaxAge(t *testing.T) {
	file := &recording{path: filepath.Join(t.TempDir(), "shop.gtr"), maxBytes: 1 << 30, maxAge: time.Hour}
	if err := file.open(); err != nil {
		t.Fatal(err)
	}
	const minutes = 5*60 + 30
	for i := range minutes {
		s := &model.Snapshot{Version: model.SnapshotVersion, At: modeltest.Noon.Add(time.Duration(i) * time.Minute), Nodes: modeltest.Healthy(i)}
		s.Events = []model.Event{{Number: 1, At: modeltest.Noon}}
		if err := file.add(s); err != nil {
			t.Fatal(err)
		}
	}
	if err := file.Close(); err != nil {
		t.Fatal(err)
	}
	r, err := record.Open(file.path)
	if err != nil {
		t.Fatal(err)
	}
	defer r.Close()
	for s := range r.WithEvents(t.Context(), time.Time{}, false, func(err error) { t.Error(err) }) {
		t.Errorf("the event of noon is there again at %v", s.At)
	}
	from, to := r.Span()
	if kept := to.Sub(from); kept < time.Hour || kept > 2*time.Hour || !to.Equal(modeltest.Noon.Add((minutes-1)*time.Minute)) {
		t.Errorf("from %v to %v", from, to)
	}
}

func TestARecordingWithoutLimitsIsNotRotated(t *testing.T) {
	file := &recording{path: filepath.Join(t.TempDir(), "shop.gtr")}
	if err := file.open(); err != nil {
		t.Fatal(err)
	}
	if err := errors.Join(file.add(&model.Snapshot{Version: model.SnapshotVersion, At: modeltest.Noon}), file.Close()); err != nil {
		t.Fatal(err)
	}
	if _, err := os.Stat(file.path + ".old"); !errors.Is(err, fs.ErrNotExist) {
		t.Errorf("it was rotated: %v", err)
	}
}

// recordingOf writes a snapshot for each of the times.
func recordingOf(t *testing.T, nodes []*model.Node, times ...time.Time) string {
	t.Helper()
	path := filepath.Join(t.TempDir(), "shop.gtr")
	w, err := record.Append(path)
	must(t, err)
	for _, at := range times {
		must(t, w.Add(&model.Snapshot{Version: model.SnapshotVersion, At: at, Nodes: nodes}))
	}
	must(t, w.Close())
	return path
}

func TestBundleAndTopFindAllAfterTheClockWasSetBack(t *testing.T) {
	t.Parallel()
	at := func(hour, minute int) time.Time { return time.Date(2026, 3, 12, hour, minute, 0, 0, time.Local) }
	path := recordingOf(t, modeltest.Healthy(0), at(12, 0), at(12, 1), at(12, 2), at(9, 3), at(9, 4))
	for period, want := range map[string]int{"": 5, "--since 12:01": 2, "--since 09:00 --until 09:03": 1} {
		args := []string{"bundle", "--recording", path, "-o", filepath.Join(t.TempDir(), "a.tgz"), "nosuchhost.invalid"}
		got := runWithDialer(t, refuse, append(args, strings.Fields(period)...)...)
		if !strings.Contains(got.Out, ", "+humanize.Count(want, "snapshot")) {
			t.Errorf("%q: want %d snapshots, got %+v", period, want, got)
		}
	}
	var r top.Ranking
	must(t, json.Unmarshal([]byte(runCommand(t, "top", "--format=json", path).Out), &r))
	if !r.From.Equal(at(9, 3)) || !r.To.Equal(at(12, 2)) {
		t.Errorf("top covers %v to %v", r.From, r.To)
	}
	if got := recordedUntil(path, at(9, 5)); !got.Equal(at(12, 2)) {
		t.Errorf("a configured recording is read until %v", got)
	}
}

func TestARecordingPastALimitIsRefusedInOneLine(t *testing.T) {
	t.Parallel()
	path := recordingOf(t, slices.Repeat([]*model.Node{{}}, 1001), modeltest.Noon)
	for _, args := range [][]string{
		{"top", path}, {"bundle", "--recording", path, "-o", path + ".tgz", "nosuchhost.invalid"},
	} {
		got := runWithDialer(t, refuse, args...)
		if got.Code == 0 || strings.Count(got.Err, "\n") != 1 || !strings.Contains(got.Err, path) {
			t.Errorf("%+v", got)
		}
	}
}
