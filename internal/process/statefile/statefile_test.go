package statefile

import (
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

func TestADamagedFileIsNeitherReadNorReplaced(t *testing.T) {
	f := File[[]string]{filepath.Join(t.TempDir(), "seen.json")}
	if err := os.WriteFile(f.Path, []byte(`["a",`), 0o600); err != nil {
		t.Fatal(err)
	}
	if got, err := f.Read(); err == nil || got != nil {
		t.Errorf("read %v, %v", got, err)
	}
	if _, err := f.Update(func(*[]string) bool { return true }); err == nil {
		t.Error("it was replaced")
	}
	if text, _ := os.ReadFile(f.Path); string(text) != `["a",` {
		t.Errorf("it holds %q now", text)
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
