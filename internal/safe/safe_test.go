package safe

import (
	"errors"
	"io/fs"
	"os"
	"regexp"
	"slices"
	"strings"
	"testing"
)

func TestNobodyElseStartsGoroutines(t *testing.T) {
	bare := regexp.MustCompile(`(?m)(^\t+|[{;] )go [\w.]+\(|sync\.WaitGroup|AfterFunc\(\w+, func\(\) \{$`)
	exempt := []string{".git", "internal/safe", "internal/testkit", "internal/labtest"}
	root := os.DirFS("../..")
	err := fs.WalkDir(root, ".", func(path string, d fs.DirEntry, err error) error {
		if slices.Contains(exempt, path) && d.IsDir() {
			return fs.SkipDir
		}
		if err != nil || !strings.HasSuffix(path, ".go") || strings.HasSuffix(path, "_test.go") {
			return err
		}
		text, err := fs.ReadFile(root, path)
		if found := bare.Find(text); found != nil {
			t.Errorf("%s: %q: use package safe", path, found)
		}
		return err
	})
	if err != nil {
		t.Error(err)
	}
}

func TestAPanicOfAPartReachesItsOwnerAndOneFile(t *testing.T) {
	dir := t.TempDir()
	t.Setenv("TMPDIR", dir)
	files.Clear()
	for range 2 {
		err := Try("a test", func() {
			var parts Group
			parts.Go(func() { panic("a client's value") })
			parts.Wait()
		})
		p, is := errors.AsType[*Panic](err)
		if !is || strings.Contains(err.Error(), "value") {
			t.Fatal(err)
		}
		if text, err := os.ReadFile(p.File); !strings.Contains(string(text), "a client's value") {
			t.Errorf("%s, %v", text, err)
		}
	}
	if all, err := os.ReadDir(dir); len(all) != 1 {
		t.Error(all, err)
	}
}
