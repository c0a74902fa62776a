//go:build linux

package operations

import (
	"errors"
	"os"
	"path/filepath"
	"strconv"
	"sync"
	"sync/atomic"
	"testing"

	"github.com/galeratop/galeratop/collector/host"
	"github.com/galeratop/galeratop/collector/host/transport"
	"github.com/galeratop/galeratop/model/settings"
)

func TestOfManyWritersOfAnOptionFileOneSucceeds(t *testing.T) {
	const old = "[mysqld]\r\n# \xe4"
	file := filepath.Join(t.TempDir(), "a b.cnf")
	if err := os.WriteFile(file, []byte(old), 0o640); err != nil {
		t.Fatal(err)
	}
	var succeeded atomic.Int32
	var all sync.WaitGroup
	for i := range 6 {
		all.Go(func() {
			r := settings.Rewrite{File: file, Old: old, New: old + strconv.Itoa(i)}
			err := ReplaceOptionFile(t.Context(), transport.Transport{Prefix: []string{}}, "", r, settings.Kept(file))
			if err == nil {
				succeeded.Add(1)
			} else if !errors.Is(err, host.ErrFileChanged) {
				t.Error(err)
			}
		})
	}
	all.Wait()
	kept, _ := os.ReadFile(settings.Kept(file))
	left, _ := os.ReadDir(filepath.Dir(file))
	info, err := os.Stat(file)
	if succeeded.Load() != 1 || string(kept) != old || len(left) != 2 || err != nil || info.Mode().Perm() != 0o640 {
		t.Errorf("%d have succeeded, %q is kept, and there are %v, %v", succeeded.Load(), kept, left, err)
	}
}

func TestATextThatArrivesInPartChangesNoFile(t *testing.T) {
	file := filepath.Join(t.TempDir(), settings.OwnFile)
	cutting := transport.Transport{Prefix: []string{"sh", "-c", `head -c 3 | "$@"`, "{host}"}}
	err := ReplaceOptionFile(t.Context(), cutting, "db1", settings.Rewrite{File: file, New: "[mysqld]\n"}, "")
	if left, _ := os.ReadDir(filepath.Dir(file)); !errors.Is(err, transport.ErrNoInput) || len(left) > 0 {
		t.Errorf("got %v, and the files %v", err, left)
	}
}
