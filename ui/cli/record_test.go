package cli

import (
	"errors"
	"io/fs"
	"os"
	"path/filepath"
	"testing"
	"time"

	"github.com/galeratop/galeratop/collector/record"
	"github.com/galeratop/galeratop/internal/testkit/modeltest"
	"github.com/galeratop/galeratop/model"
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
