package statefile

import (
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"syscall"
)

// Dir returns the user's own state directory, or "" if there is none. See SharedDir for what colleagues need too.
func Dir() string {
	home, _ := os.UserHomeDir()
	return DirOf(os.Getenv("XDG_STATE_HOME"), home)
}

// DirOf returns the state directory, under $XDG_STATE_HOME or ~/.local/state, or "" if neither is known.
func DirOf(stateHome, home string) string {
	if filepath.IsAbs(stateHome) {
		return filepath.Join(stateHome, "galeratop")
	}
	return In(home, ".local/state/galeratop")
}

// In returns the path of a file in a directory, or "" if there is no directory.
func In(dir, name string) string {
	if dir == "" {
		return ""
	}
	return filepath.Join(dir, name)
}

// The files that several packages open.
const (
	Acks     = "acknowledged.json"
	Audit    = "audit.jsonl"
	Limits   = "account-limits.json"
	Members  = "members.json"
	Partings = "apart.json"
)

// ErrNoAudit means that there is no state directory for the audit log.
var ErrNoAudit = errors.New("no place for the audit log: neither XDG_STATE_HOME nor HOME is set")

// File stores a T as JSON. The zero value reads as empty and cannot be updated.
type File[T any] struct{ Path string }

// Read returns the content, or the zero value if the file does not exist. A damaged file is set aside and written
// anew: see TakeRepairs.
func (f File[T]) Read() (T, error) {
	var content T
	if f.Path == "" {
		return content, nil
	}
	content, err := decode[T](Newest(f.Path))
	if errors.Is(err, fs.ErrNotExist) {
		return content, nil
	}
	if errors.Is(err, errDamaged) {
		return f.lockAndRepair()
	}
	return content, err
}

// Update applies change to the current content under a lock, saves it if change returns true, and returns the result.
func (f File[T]) Update(change func(*T) bool) (T, error) {
	var none T
	if f.Path == "" {
		return none, errors.New("no state directory: neither XDG_STATE_HOME nor HOME is set")
	}
	unlock, err := f.lock(syscall.LOCK_EX)
	if err != nil {
		return none, err
	}
	defer unlock()
	content, err := f.readOrRepair()
	if err != nil || !change(&content) {
		return content, err
	}
	before := Newest(f.Path)
	return content, WriteAnywhere(f.Path, func(path string) error {
		err := File[T]{path}.save(content)
		if moved := before != f.Path && before != path; moved && err == nil {
			_ = os.Remove(before)
			_ = os.Remove(before + copySuffix)
		}
		return err
	})
}

// Write replaces the content, also if it is damaged. It is for a file that one process owns.
func (f File[T]) Write(content T) error {
	return WriteAnywhere(f.Path, func(path string) error { return File[T]{path}.save(content) })
}

func (f File[T]) lock(how int) (unlock func(), err error) {
	err = WriteAnywhere(f.Path+".lock", func(path string) (err error) {
		unlock, err = lock(path, how)
		return err
	})
	return unlock, err
}

// lock takes the lock as flock does. The lock file is separate and permanent: locking a file that gets replaced or
// removed protects nothing.
func lock(path string, how int) (unlock func(), err error) {
	l, err := Open(path, 0)
	if err != nil {
		return nil, err
	}
	if err := syscall.Flock(int(l.Fd()), how); err != nil {
		_ = l.Close()
		return nil, fmt.Errorf("lock %s: %w", path, err)
	}
	return func() { _ = l.Close() }, nil
}

// replace writes the file atomically.
func (f File[T]) replace(content T) error {
	text, err := json.MarshalIndent(content, "", "  ")
	if err != nil {
		return err
	}
	if err := os.MkdirAll(filepath.Dir(f.Path), 0o700); err != nil {
		return err
	}
	next, err := CreateTemp(filepath.Dir(f.Path), filepath.Base(f.Path)+".*")
	if err != nil {
		return err
	}
	_, err = next.Write(append(text, '\n'))
	err = errors.Join(err, next.Sync(), next.Close())
	if err == nil {
		err = os.Rename(next.Name(), f.Path)
	}
	if err != nil {
		_ = os.Remove(next.Name())
	}
	return err
}
