package cli

import (
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/galeratop/galeratop/collector/record"
	"github.com/galeratop/galeratop/internal/testkit/modeltest"
	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/ui/config"
)

func TestTheConsoleTakesTheLastHalfHourOfARecorder(t *testing.T) {
	target := &config.Target{Recording: filepath.Join(t.TempDir(), "shop.gtr")}
	if past, notice := recordedSnapshots(target, modeltest.Noon.Add(-backfillSpan), modeltest.Noon); past != nil || !strings.Contains(notice, "shop.gtr") {
		t.Errorf("without a file: %q", notice)
	}
	w, err := record.Append(target.Recording)
	if err != nil {
		t.Fatal(err)
	}
	for minute := range 60 {
		s := &model.Snapshot{Version: model.SnapshotVersion, At: modeltest.Noon.Add(time.Duration(minute-60) * time.Minute), Nodes: modeltest.Healthy(minute)}
		if err := w.Add(s); err != nil {
			t.Fatal(err)
		}
	}
	if err := w.Close(); err != nil {
		t.Fatal(err)
	}
	past, notice := recordedSnapshots(target, modeltest.Noon.Add(-backfillSpan), modeltest.Noon)
	if past == nil || notice != "" {
		t.Fatal(notice)
	}
	n := 0
	for s := range past(t.Context()) {
		if n++; modeltest.Noon.Sub(s.At) > backfillSpan {
			t.Errorf("one of %v", s.At)
		}
	}
	if n != 30 {
		t.Errorf("%d snapshots", n)
	}
	if past, notice := recordedSnapshots(target, modeltest.Noon, modeltest.Noon.Add(time.Hour)); past != nil || !strings.Contains(notice, "still running?") {
		t.Errorf("of a recorder that has ended: %q", notice)
	}
}
