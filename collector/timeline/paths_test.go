package timeline

import (
	"errors"
	"os"
	"path/filepath"
	"testing"
)

func TestAFileIsReadOnceWhateverItIsCalled(t *testing.T) {
	dir := t.TempDir()
	t.Chdir(dir)
	err := errors.Join(os.WriteFile("a.log", nil, 0o600), os.WriteFile("b.log", nil, 0o600), os.Symlink("a.log", "c.log"))
	if err != nil {
		t.Fatal(err)
	}
	sources, err := Files([]string{"a.log", "./a.log", "c.log", filepath.Join(dir, "a.log"), "b.log"}, nil)
	if err != nil || len(sources) != 2 {
		t.Errorf("%+v, %v", sources, err)
	}
}
