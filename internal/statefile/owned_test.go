package statefile

import (
	"errors"
	"os"
	"path/filepath"
	"testing"
)

func TestEveryPathComponentIsChecked(t *testing.T) {
	for name, c := range map[string]struct {
		change func(top string) error
		own    bool
	}{
		"all of it":             {func(string) error { return nil }, true},
		"a file for its group":  {func(top string) error { return os.Chmod(top+"/a/b/c/file", 0o660) }, false},
		"its directory for all": {func(top string) error { return os.Chmod(top+"/a/b/c", 0o777) }, false},
		"one above for all":     {func(top string) error { return os.Chmod(top+"/a", 0o777) }, false},
		"one above for a group": {func(top string) error { return os.Chmod(top+"/a", 0o775) }, true},
		"one above like /tmp":   {func(top string) error { return os.Chmod(top+"/a", 0o777|os.ModeSticky) }, true},
		"a link through such one": {func(top string) error {
			if err := errors.Join(os.Mkdir(top+"/open", 0o700), os.Rename(top+"/a/b/c", top+"/open/c"), os.Symlink(top+"/open/c", top+"/a/b/c")); err != nil {
				return err
			}
			return os.Chmod(top+"/open", 0o777)
		}, false},
		"a link that leads nowhere": {func(top string) error {
			return errors.Join(os.Remove(top+"/a/b/c/file"), os.Symlink(top+"/none", top+"/a/b/c/file"))
		}, true},
	} {
		t.Run(name, func(t *testing.T) {
			top := t.TempDir()
			file := filepath.Join(top, "a/b/c/file")
			if err := errors.Join(os.MkdirAll(filepath.Dir(file), 0o700), os.WriteFile(file, nil, 0o600), c.change(top)); err != nil {
				t.Fatal(err)
			}
			if err := CheckOwner(file); (err == nil) != c.own {
				t.Errorf("%v", err)
			}
		})
	}
}

func TestDotDotAfterALinkLeadsToTheParentOfItsTarget(t *testing.T) {
	top := t.TempDir()
	file := top + "/real/file"
	if err := errors.Join(
		os.MkdirAll(top+"/real/dir", 0o700), os.WriteFile(file, nil, 0o600), os.Symlink("real/dir/", top+"/link"),
		os.Symlink("../file", top+"/real/dir/up"), os.Symlink("link/../file", top+"/through"),
	); err != nil {
		t.Fatal(err)
	}
	t.Chdir(top + "/link")
	for mode, safe := range map[os.FileMode]bool{0o600: true, 0o666: false} {
		if err := os.Chmod(file, mode); err != nil {
			t.Fatal(err)
		}
		for _, path := range []string{top + "/link/up", top + "/through", top + "/link/../file", "../file"} {
			if err := CheckOwner(path); (err == nil) != safe {
				t.Errorf("%s with mode %o: %v", path, mode, err)
			}
		}
	}
}
