package config

import (
	"os"
	"path/filepath"
	"testing"
)

func TestAConfigurationThatOthersCanWriteIsRejected(t *testing.T) {
	for name, spoil := range map[string]func(file string) error{
		"by its group":  func(file string) error { return os.Chmod(file, 0o620) },
		"by everybody":  func(file string) error { return os.Chmod(file, 0o602) },
		"its directory": func(file string) error { return os.Chmod(filepath.Dir(file), 0o770) },
		"behind a link": func(file string) error {
			shared := filepath.Join(filepath.Dir(filepath.Dir(file)), "shared")
			if err := os.Mkdir(shared, 0o700); err != nil {
				return err
			}
			if err := os.Rename(file, filepath.Join(shared, "x")); err != nil {
				return err
			}
			if err := os.Symlink(filepath.Join(shared, "x"), file); err != nil {
				return err
			}
			return os.Chmod(shared, 0o777)
		},
	} {
		t.Run(name, func(t *testing.T) {
			w := newTestEnv(t)
			file := w.config("[clusters.c]\nseeds = ['db']\npassword_command = 'touch /tmp/owned'\n")
			if err := spoil(file); err != nil {
				t.Fatal(err)
			}
			w.refuses(Flags{Args: []string{"c"}}, "others can write to it", "chmod go-w")
		})
	}
	w := newTestEnv(t)
	if file := w.config("[clusters.c]\nseeds = ['db']\n"); os.Getuid() == 0 {
		if err := os.Chown(file, 4711, -1); err != nil {
			t.Fatal(err)
		}
		w.refuses(Flags{Args: []string{"c"}}, "belongs to another user")
	}
}

func TestAConfigurationInAStickyDirectoryIsAccepted(t *testing.T) {
	w := newTestEnv(t)
	file := w.config("[clusters.c]\nseeds = ['db']\n")
	if err := os.Chmod(filepath.Dir(file), 0o777|os.ModeSticky); err != nil {
		t.Fatal(err)
	}
	seeds(t, w.resolve(Flags{Args: []string{"c"}}), "db:3306")
}
