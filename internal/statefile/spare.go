package statefile

import (
	"errors"
	"fmt"
	"hash/crc32"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"sync/atomic"
	"syscall"
	"time"
)

// A disk that is full must not keep anybody from recovering a cluster. So each file of the state directory has a spare
// place on other file systems. The newest copy counts, and a file moves back when there is room again.

// SpareRoots are where private directories are made, those that outlast a reboot first.
var SpareRoots = []string{"/var/tmp", "/tmp", "/dev/shm"}

// usedSpare is the last spare directory that this process has written to.
var usedSpare atomic.Pointer[string]

// Diverted says where this process has written instead of the state directory; ok is false if there was no need.
func Diverted() (text string, ok bool) {
	dir := usedSpare.Load()
	if dir == nil {
		return "", false
	}
	return SharedDir() + " cannot be written, so the audit log and other state go to " + *dir, true
}

// spares returns the other places of a file. Only those of the state directory have any.
func spares(path string) []string {
	dir := filepath.Dir(path)
	if dir != Dir() && dir != Package.Dir() {
		return nil
	}
	name := fmt.Sprintf("galeratop-%d-%08x", os.Getuid(), crc32.ChecksumIEEE([]byte(dir)))
	all := make([]string, len(SpareRoots))
	for i, root := range SpareRoots {
		all[i] = filepath.Join(root, name, filepath.Base(path))
	}
	return all
}

// isPrivate reports whether a directory is this user's alone. Anybody could have made one of that name first.
func isPrivate(dir string) bool {
	info, err := os.Lstat(dir)
	if err != nil || info.Mode() != fs.ModeDir|0o700 {
		return false
	}
	stat, ok := info.Sys().(*syscall.Stat_t)
	return ok && int(stat.Uid) == os.Getuid()
}

// Places returns all in which a file may have been written.
func Places(path string) []string {
	foreign := func(spare string) bool { return !isPrivate(filepath.Dir(spare)) }
	return append([]string{path}, slices.DeleteFunc(spares(path), foreign)...)
}

// Newest returns the place in which a file was last written.
func Newest(path string) string {
	var written time.Time
	for _, place := range Places(path) {
		if info, err := os.Stat(place); err == nil && !info.ModTime().Before(written) {
			path, written = place, info.ModTime()
		}
	}
	return path
}

// WriteAnywhere calls write with the path and, while no file can be written there, with its spare places.
func WriteAnywhere(path string, write func(path string) error) error {
	err := write(path)
	unwritable := []error{syscall.ENOSPC, syscall.EDQUOT, syscall.EROFS, syscall.EACCES}
	if !slices.ContainsFunc(unwritable, func(cause error) bool { return errors.Is(err, cause) }) {
		return err
	}
	for _, spare := range spares(path) {
		dir := filepath.Dir(spare)
		_ = os.Mkdir(dir, 0o700) // it may exist
		if isPrivate(dir) && write(spare) == nil {
			usedSpare.Store(&dir)
			return nil
		}
	}
	return fmt.Errorf("%w; set XDG_STATE_HOME to a directory that can be written", err)
}
