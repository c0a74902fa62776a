package statefile

import (
	"errors"
	"os"
	"path/filepath"
	"strings"
	"syscall"
	"testing"
)

func withSpare(t *testing.T) File[int] {
	t.Helper()
	t.Setenv("XDG_STATE_HOME", t.TempDir())
	before := SpareRoots
	SpareRoots = []string{t.TempDir()}
	t.Cleanup(func() { SpareRoots = before })
	return File[int]{filepath.Join(Dir(), "count.json")}
}

func writeOnFullDisk(f File[int], content int) error {
	return WriteAnywhere(f.Path, func(path string) error {
		if path == f.Path {
			return syscall.ENOSPC
		}
		return File[int]{path}.replace(content)
	})
}

func TestWhatAFullDiskRefusesIsKeptElsewhereAndMovesBack(t *testing.T) {
	f := withSpare(t)
	if err := errors.Join(f.replace(1), writeOnFullDisk(f, 2)); err != nil {
		t.Fatal(err)
	}
	if where, _ := Diverted(); !strings.Contains(where, SpareRoots[0]) {
		t.Errorf("the place is not named: %s", where)
	}
	got, err := f.Update(func(n *int) bool { *n++; return true })
	if got != 3 || err != nil || Newest(f.Path) != f.Path {
		t.Errorf("%d in %s: %v", got, Newest(f.Path), err)
	}
}

func TestASparePlaceThatOthersCanEnterIsNotUsed(t *testing.T) {
	f := withSpare(t)
	spare := File[int]{spares(f.Path)[0]}
	if err := errors.Join(spare.replace(7), os.Chmod(filepath.Dir(spare.Path), 0o755)); err != nil {
		t.Fatal(err)
	}
	if got, _ := f.Read(); got != 0 || !errors.Is(writeOnFullDisk(f, 2), syscall.ENOSPC) {
		t.Errorf("it was used: %d", got)
	}
}
