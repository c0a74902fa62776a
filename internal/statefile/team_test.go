package statefile_test

import (
	"errors"
	"io/fs"
	"os"
	"path/filepath"
	"testing"

	"github.com/galeratop/galeratop/internal/statefile"
	"github.com/galeratop/galeratop/internal/testkit/statefiletest"
)

func TestOnlyADirectoryOfTheGroupAloneIsShared(t *testing.T) {
	team, home := statefiletest.InstallPackage(t), t.TempDir()
	own, elsewhere := statefile.DirOf("", home), t.TempDir()
	for stateHome, want := range map[string]string{
		"": team.Dir(), filepath.Dir(own): team.Dir(), elsewhere: statefile.DirOf(elsewhere, home),
	} {
		if got := statefile.SharedDirOf(stateHome, home); got != want {
			t.Errorf("XDG_STATE_HOME=%s gives %s; want %s", stateHome, got, want)
		}
	}
	if err := os.Chmod(team.Dir(), 0o777); err != nil {
		t.Fatal(err)
	}
	_, err := statefile.File[int]{Path: filepath.Join(statefile.SharedDirOf("", home), "n")}.Update(func(*int) bool {
		return true
	})
	if _, refused := errors.AsType[*statefile.OwnerError](err); !refused {
		t.Errorf("a directory that anybody can write gives %v; want a refusal", err)
	}
}

func TestAllThatIsWrittenThereIsForTheGroupAlone(t *testing.T) {
	team := statefiletest.InstallPackage(t)
	file := statefile.File[int]{Path: filepath.Join(team.Dir(), statefile.Partings)}
	_, err := file.Update(func(n *int) bool { *n = 7; return true })
	if err := errors.Join(err, statefile.MakeDir(filepath.Join(team.Dir(), "evidence"))); err != nil {
		t.Fatal(err)
	}
	entries, _ := os.ReadDir(team.Dir())
	for _, e := range entries {
		want := map[bool]fs.FileMode{false: 0o660, true: 0o770}[e.IsDir()]
		if info, _ := e.Info(); info.Mode().Perm() != want {
			t.Errorf("%s has mode %v; want %v", e.Name(), info.Mode(), want)
		}
	}
	if got, err := file.Read(); got != 7 || len(entries) != 4 {
		t.Errorf("want 7 from a file, its copy, its lock and a folder; got %d, %v, %v", got, entries, err)
	}
}

func TestNoLinkInTheSharedDirectoryIsFollowed(t *testing.T) {
	team, outside := statefiletest.InstallPackage(t), t.TempDir()
	target, link := filepath.Join(outside, "file"), filepath.Join(team.Dir(), statefile.Audit)
	folder := filepath.Join(team.Dir(), "evidence")
	err := errors.Join(os.WriteFile(target, []byte("1"), 0o600), os.Symlink(target, link), os.Symlink(outside, folder))
	if err != nil {
		t.Fatal(err)
	}
	_, opened := statefile.Open(link, os.O_APPEND)
	_, read := statefile.File[int]{Path: link}.Read()
	if made := statefile.MakeDir(folder); opened == nil || read == nil || made == nil {
		t.Errorf("want three refusals, got %v, %v and %v", opened, read, made)
	}
}
