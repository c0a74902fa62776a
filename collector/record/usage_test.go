package record

import (
	"path/filepath"
	"reflect"
	"testing"
	"time"

	"github.com/galeratop/galeratop/internal/testkit/modeltest"
	"github.com/galeratop/galeratop/model"
)

func TestResourcesAreReplayedAsTheyWereRead(t *testing.T) {
	snapshot := func(second int) *model.Snapshot {
		s := recorded(second)
		read := model.Reading{At: modeltest.Noon.Add(time.Duration(second/10*10) * time.Second)}
		for _, n := range s.Nodes {
			n.Sample.Slow.Usage = &model.Usage{Reading: read, Reads: model.R(float64(second / 10)), PendingReads: model.N(0)}
			n.Host = &model.HostUsage{Reading: read, CPU: model.R(float64(second/10) / 100), Device: "sdb"}
		}
		s.Nodes[0].Host = nil
		return s
	}
	path := filepath.Join(t.TempDir(), "shop.gtr")
	w, err := Append(path)
	if err != nil {
		t.Fatal(err)
	}
	const seconds = 90 // more than one part
	for i := range seconds {
		if err := w.Add(snapshot(i)); err != nil {
			t.Fatal(err)
		}
	}
	if err := w.Close(); err != nil {
		t.Fatal(err)
	}
	replayed, troubles := all(t, path)
	if len(replayed) != seconds || troubles > 0 {
		t.Fatalf("%d snapshots, %d errors", len(replayed), troubles)
	}
	for i, s := range replayed {
		for j, want := range snapshot(i).Nodes {
			if got := s.Nodes[j]; !reflect.DeepEqual(got.Usage(), want.Usage()) || !reflect.DeepEqual(got.Host, want.Host) {
				t.Fatalf("second %d, %s: %+v and %+v", i, got.Name, got.Usage(), got.Host)
			}
		}
	}
}
