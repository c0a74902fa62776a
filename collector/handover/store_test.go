package handover

import (
	"os"
	"path/filepath"
	"slices"
	"testing"
	"time"

	"github.com/galeratop/galeratop/model"
)

const storedKey = "db1:3306 5f3c1c9e-0b6a-11ee-9c1d-3b7d1f0a6c11"

var noon = time.Date(2026, 3, 12, 12, 0, 0, 0, time.UTC)

func oldBaselines(t *testing.T) *baselineFile {
	dir := t.TempDir()
	if err := os.CopyFS(dir, os.DirFS("../../testdata/stored/state")); err != nil {
		t.Fatal(err)
	}
	return &New(filepath.Join(dir, "handover.json")).baselines
}

func TestStoredBaselinesAreKeptUntilTheyExpire(t *testing.T) {
	usual := model.Average{Events: 2, Seconds: 300, Statements: 4800}
	old := model.Baseline{Rule: "statements-fail", Node: "db1:3306", Usual: usual, At: noon}
	for age, kept := range map[time.Duration][]model.Baseline{time.Minute: {old}, 2 * time.Hour: nil} {
		file, now := oldBaselines(t), noon.Add(age)
		added := []model.Baseline{{Rule: "connections-cut", Node: old.Node, At: now}}
		if _, err := file.merge(baselines{storedKey: added}, now); err != nil {
			t.Fatal(err)
		}
		all, err := file.read()
		if want := slices.Concat(kept, added); err != nil || !slices.Equal(all[storedKey], want) {
			t.Errorf("after %v: got %+v, %v; want %+v", age, all[storedKey], err, want)
		}
	}
}

func TestARunningProcessDoesNotBringBackDeletedBaselines(t *testing.T) {
	file := oldBaselines(t)
	held, err := file.read()
	if err != nil || len(held) == 0 {
		t.Fatalf("want the stored baselines, got %v, %v", held, err)
	}
	if err := os.Remove(file.Path); err != nil {
		t.Fatal(err)
	}
	if all, err := file.merge(held, noon.Add(time.Minute)); err != nil || len(all) > 0 {
		t.Errorf("want none, got %+v, %v", all, err)
	}
}
