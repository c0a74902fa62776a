package statefile

import (
	"cmp"
	"errors"
	"io/fs"
	"os"
	"path/filepath"
	"strconv"
	"strings"
	"syscall"
)

// OwnerError describes an unsafe owner or mode, and how to fix it.
type OwnerError struct{ Path, What, Fix string }

func (e *OwnerError) Error() string { return e.Path + ": " + e.What + ": " + e.Fix }

// maxLinks caps the symbolic links followed.
const maxLinks = 20

// CheckOwner returns an error if another user could change or replace the file, through its directory, an ancestor or a
// symbolic link. A missing file passes. In the shared state directory, the members of the group count as one user.
func CheckOwner(path string) error {
	if !filepath.IsAbs(path) {
		dir, err := os.Getwd()
		if err != nil {
			return err
		}
		path = dir + "/" + path
	}
	if Package.has(path) {
		return Package.checkShared(path)
	}
	err := check(path, 0, maxLinks)
	if errors.Is(err, fs.ErrNotExist) {
		return nil
	}
	return err
}

// check checks a path and its ancestors; up is the number of levels above the original file. Paths must not be
// cleaned, as filepath.Abs, Dir and Join do: after a link, ".." means the parent of its target.
func check(path string, up, links int) error {
	path = cmp.Or(strings.TrimRight(path, "/"), "/") // a trailing slash would make Lstat follow a link
	above, _ := filepath.Split(path)
	if above != path {
		if err := check(above, up+1, links); err != nil {
			return err
		}
	}
	info, err := os.Lstat(path)
	if err != nil {
		return err
	}
	if info.Mode()&fs.ModeSymlink == 0 {
		return checkPermissions(path, info, up)
	}
	if links == 0 {
		return &fs.PathError{Op: "follow", Path: path, Err: syscall.ELOOP}
	}
	target, err := os.Readlink(path)
	if err != nil {
		return err
	}
	if !filepath.IsAbs(target) {
		target = above + target
	}
	return check(target, up, links-1)
}

// checkPermissions allows writable sticky directories such as /tmp, where others cannot replace our files. Above the
// file's own directory it also allows group write, since many systems give each user a private group.
func checkPermissions(path string, info fs.FileInfo, up int) error {
	forbidden, near := fs.FileMode(0o022), up < 2
	if !near {
		forbidden = 0o002
	}
	if sticky := info.IsDir() && info.Mode()&fs.ModeSticky != 0; info.Mode().Perm()&forbidden != 0 && !sticky {
		return &OwnerError{path, "others can write to it, and so make you run their commands", "chmod go-w " + path}
	}
	if s, ok := info.Sys().(*syscall.Stat_t); ok && near && !trusted(int(s.Uid)) {
		return &OwnerError{path, "belongs to another user, who could make you run their commands", "use your own copy"}
	}
	return nil
}

// trusted reports whether uid is root, the current user, or the user who ran sudo.
func trusted(uid int) bool {
	return uid == 0 || uid == os.Getuid() || os.Getuid() == 0 && strconv.Itoa(uid) == os.Getenv("SUDO_UID")
}
