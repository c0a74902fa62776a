package splitbrain

import (
	"os"
	"path/filepath"
	"testing"
	"time"

	"github.com/galeratop/galeratop/internal/testkit/statefiletest"
	"github.com/galeratop/galeratop/model/diagnosis"
	"github.com/galeratop/galeratop/model/galera"
)

// watchSplit shows the store a split brain with the calls that must never wait.
func watchSplit(b *Store) {
	d := diagnosis.NewDiagnosis()
	for i := range 6 {
		s := snapshotOf(time.Duration(i)*time.Second, "db1+db2 db3")
		galera.Complete(s)
		b.Refresh()
		b.FillKnown(s)
		d.Next(s)
		b.Observe(s)
	}
}

func TestASplitBrainIsKnownWhileTheFileIsLockedAndStoredAfterwards(t *testing.T) {
	path := filepath.Join(t.TempDir(), "apart.json")
	release := statefiletest.Lock(t, path)
	b, merged := New(path), snapshotOf(time.Hour, "db1+db2+db3")
	watchSplit(b)
	if got := describePartings(b, merged); got != "db1+db2|db3" {
		t.Errorf("in memory: %q", got)
	}
	if b.Flush(10*time.Millisecond) == nil {
		t.Error("stored despite the lock")
	}
	release()
	if err := b.Flush(time.Minute); err != nil {
		t.Fatal(err)
	}
	if got := describePartings(New(path), merged); got != "db1+db2|db3" {
		t.Errorf("in the file: %q", got)
	}
}

func TestASplitBrainIsKnownWhileTheDiskHangs(t *testing.T) {
	path := filepath.Join(t.TempDir(), "apart.json")
	statefiletest.Hang(t, path)
	b := New(path)
	watchSplit(b)
	if got := describePartings(b, snapshotOf(time.Hour, "db1+db2+db3")); got != "db1+db2|db3" || b.Loaded() || b.Unsaved() == nil {
		t.Errorf("%q, loaded %v, %v", got, b.Loaded(), b.Unsaved())
	}
}

func TestADecisionThatCannotBeStoredIsNoneButAnObservationIsKept(t *testing.T) {
	path := filepath.Join(t.TempDir(), "apart.json")
	if err := os.Mkdir(path+".lock", 0o700); err != nil {
		t.Fatal(err)
	}
	b, merged := New(path), snapshotOf(time.Hour, "db1+db2+db3")
	watchSplit(b)
	for attempt := range 2 {
		if b.GiveUp(merged, []string{"db3:3306"}, merged.At) == nil {
			t.Errorf("attempt %d succeeds", attempt)
		}
	}
	if err := os.Remove(path + ".lock"); err != nil {
		t.Fatal(err)
	}
	if err := b.Err(); err != nil {
		t.Fatal(err)
	}
	for _, store := range []*Store{b, New(path)} {
		if got := describePartings(store, merged); got != "db1+db2|db3" {
			t.Errorf("%q", got)
		}
	}
}
