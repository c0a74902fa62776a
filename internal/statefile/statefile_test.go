package statefile

import (
	"errors"
	"os"
	"path/filepath"
	"sync"
	"testing"
)

func TestConsolesThatChangeAFileAtOnceLoseNothing(t *testing.T) {
	f := File[map[int]bool]{filepath.Join(t.TempDir(), "deep", "seen.json")}
	var all sync.WaitGroup
	for i := range 50 {
		all.Go(func() {
			if _, err := f.Update(func(m *map[int]bool) bool {
				if *m == nil {
					*m = map[int]bool{}
				}
				(*m)[i] = true
				return true
			}); err != nil {
				t.Error(err)
			}
		})
	}
	all.Wait()
	got, err := f.Read()
	if err != nil || len(got) != 50 {
		t.Errorf("%d of 50, %v", len(got), err)
	}
	if info, err := os.Stat(f.Path); err != nil || info.Mode().Perm() != 0o600 {
		t.Errorf("mode %v, %v", info.Mode(), err)
	}
}

func TestWhatOthersCanWriteIsNotRemembered(t *testing.T) {
	f := File[[]string]{filepath.Join(t.TempDir(), "members.json")}
	if _, err := f.Update(func(s *[]string) bool { *s = []string{"db1"}; return true }); err != nil {
		t.Fatal(err)
	}
	if err := os.Chmod(filepath.Dir(f.Path), 0o777); err != nil {
		t.Fatal(err)
	}
	if got, err := f.Read(); err == nil || len(got) > 0 {
		t.Errorf("%q, %v", got, err)
	}
}

func fileWith(t *testing.T, name, text string) File[map[string]int] {
	t.Helper()
	f := File[map[string]int]{filepath.Join(t.TempDir(), name)}
	if err := os.WriteFile(f.Path, []byte(text), 0o600); err != nil {
		t.Fatal(err)
	}
	return f
}

func TestADamagedFileIsSetAsideAndReportedOnce(t *testing.T) {
	for _, text := range []string{"", `{"a":`, "\x00\x00", "[]", `{"a": "b"}`, `{"version": 1, "a": []}`} {
		f := fileWith(t, "seen.json", text)
		for range 2 {
			if got, err := f.Read(); err != nil || len(got) > 0 {
				t.Errorf("%q: read %v, %v; want it empty", text, got, err)
			}
		}
		aside, _ := filepath.Glob(f.Path + ".damaged-*")
		if told := TakeRepairs(); len(told) != 1 || len(aside) != 1 {
			t.Fatalf("%q: told %q and kept %q, want one of each", text, told, aside)
		}
		if kept, _ := os.ReadFile(aside[0]); string(kept) != text {
			t.Errorf("kept %q, want %q", kept, text)
		}
	}
}

func TestAFileThatCannotBeReadIsSetAsideAndReportedOnce(t *testing.T) {
	for name, spoil := range map[string]func(path string) error{
		"a directory": func(path string) error { return errors.Join(os.Remove(path), os.Mkdir(path, 0o700)) },
		"no rights":   func(path string) error { return os.Chmod(path, 0) },
	} {
		f := fileWith(t, "seen.json", "{}")
		if err := spoil(f.Path); err != nil {
			t.Fatal(err)
		}
		if _, err := os.ReadFile(f.Path); err == nil {
			continue // root needs no rights
		}
		_, first := f.Read()
		_, second := f.Read()
		aside, _ := filepath.Glob(f.Path + ".damaged-*")
		if told := TakeRepairs(); first != nil || second != nil || len(told) != 1 || len(aside) != 1 {
			t.Errorf("%s: %v, %v, told %q and kept %q; want no error and one of each", name, first, second, told, aside)
		}
	}
}

func TestAFileOfANewerReleaseIsNeitherReadNorReplaced(t *testing.T) {
	const newer = `{"version": 2, "a": {}}`
	f := fileWith(t, "seen.json", newer)
	_, readErr := f.Read()
	_, updateErr := f.Update(func(*map[string]int) bool { return true })
	if text, _ := os.ReadFile(f.Path); readErr == nil || updateErr == nil || string(text) != newer {
		t.Errorf("%v, %v, and it holds %q; want two errors and no change", readErr, updateErr, text)
	}
}

func TestAGivenUpSideOutlastsDamageToItsFile(t *testing.T) {
	f := fileWith(t, Partings, "{}")
	if _, err := f.Update(func(m *map[string]int) bool { (*m)["db3"] = 1; return true }); err != nil {
		t.Fatal(err)
	}
	if err := os.Truncate(f.Path, 0); err != nil {
		t.Fatal(err)
	}
	got, err := f.Update(func(*map[string]int) bool { return false })
	if told := TakeRepairs(); err != nil || got["db3"] != 1 || len(told) != 1 {
		t.Errorf("read %v, %v, and told %q; want db3 and one report", got, err, told)
	}
}

func TestWithoutAPlaceNothingIsKept(t *testing.T) {
	var f File[int]
	if got, err := f.Read(); got != 0 || err != nil {
		t.Errorf("read %d, %v", got, err)
	}
	if _, err := f.Update(func(*int) bool { return true }); err == nil {
		t.Error("kept nowhere")
	}
}
