package statefile

import (
	"errors"
	"io/fs"
	"os"
	"os/user"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"syscall"
)

// Team is where the package puts what the services and the members of their group share.
type Team struct {
	Account string // the name of the services' user, and of their group
	Config  string
	Home    string // has the recordings, and the state directory
}

// Package is that of this machine. Tests replace it; the zero value shares nothing.
var Package = Team{Account: "galeratop", Config: "/etc/galeratop/config.toml", Home: "/var/lib/galeratop"}

// Dir returns the shared state directory. It is not the home itself, whose dot files would let a member run programs
// as the services' user.
func (t Team) Dir() string { return In(t.Home, "state") }

// Recording returns where the recorder's service writes for a cluster.
func (t Team) Recording(cluster string) string { return In(t.Home, cluster+".gtr") }

// Group returns the ID of the group, if it exists.
func (t Team) Group() (gid int, exists bool) {
	group, err := user.LookupGroup(t.Account)
	if err != nil {
		return 0, false
	}
	gid, err = strconv.Atoi(group.Gid)
	return gid, err == nil
}

// HasMember reports whether this process is root's, or in the group.
func (t Team) HasMember() bool {
	gid, exists := t.Group()
	groups, _ := os.Getgroups() // then it is in none
	return exists && (os.Geteuid() == 0 || os.Getegid() == gid || slices.Contains(groups, gid))
}

// HowToJoin says how this user becomes a member.
func (t Team) HowToJoin() string {
	name := "USER"
	if u, err := user.Current(); err == nil {
		name = u.Username
	}
	return "join the group " + t.Account + " with \"sudo usermod -aG " + t.Account + " " + name + "\", and log in again"
}

// IsGroupOf reports whether a file belongs to the group.
func (t Team) IsGroupOf(info fs.FileInfo) bool {
	gid, exists := t.Group()
	stat, ok := info.Sys().(*syscall.Stat_t)
	return exists && ok && int(stat.Gid) == gid
}

// isSetUp reports whether the state directory is there for all of the group, and nobody else can write to it.
func (t Team) isSetUp() bool {
	info, err := os.Lstat(t.Dir())
	return err == nil && info.IsDir() && info.Mode().Perm()&0o772 == 0o770 && t.IsGroupOf(info)
}

// has reports whether a path is in the state directory, or is that.
func (t Team) has(path string) bool {
	return t.Home != "" && strings.HasPrefix(filepath.Clean(path)+"/", t.Dir()+"/")
}

// SharedDirOf returns the state directory that this user has in common with others. That is the user's own one, as
// DirOf has it, outside the group, or if XDG_STATE_HOME names another place than the usual one.
func SharedDirOf(stateHome, home string) string {
	own := DirOf(stateHome, home)
	isUsual := own == DirOf("", home)
	// A directory with a wrong mode counts too: its errors say so, and a private one would hide that nothing is shared.
	if _, err := os.Lstat(Package.Dir()); isUsual && !errors.Is(err, fs.ErrNotExist) && Package.HasMember() {
		return Package.Dir()
	}
	return own
}

// SharedDir is SharedDirOf for this process.
func SharedDir() string {
	home, _ := os.UserHomeDir()
	return SharedDirOf(os.Getenv("XDG_STATE_HOME"), home)
}

// checkShared is CheckOwner for the group's files. Any member may have written one. A link could lead another member,
// or root, to a file outside.
func (t Team) checkShared(path string) error {
	if !t.isSetUp() {
		fix := "chgrp " + t.Account + " " + t.Dir() + " && chmod 2770 " + t.Dir()
		return &OwnerError{t.Dir(), "is not for the group " + t.Account + " alone", fix}
	}
	for path = filepath.Clean(path); path != t.Dir(); path = filepath.Dir(path) {
		if info, err := os.Lstat(path); err == nil && info.Mode()&fs.ModeSymlink != 0 {
			return &OwnerError{path, "is a symbolic link, which galeratop does not follow here", "remove it"}
		}
	}
	return nil
}

// Protect gives a file or directory of ours the mode of its place: private, or open to the group and nobody else.
func Protect(f *os.File) error {
	info, err := f.Stat()
	if err != nil {
		return err
	}
	private, shared := fs.FileMode(0o600), fs.FileMode(0o660)
	if info.IsDir() {
		private, shared = 0o700, 0o770
	}
	if Package.has(f.Name()) {
		return Package.handOver(f, info, shared)
	}
	if info.Mode().Perm()&0o077 != 0 {
		return f.Chmod(private)
	}
	return nil
}

// ShareRecording lets the group read a recording in the services' home. It leaves any other as it is.
func ShareRecording(f *os.File) error {
	info, err := f.Stat()
	if err != nil || filepath.Dir(f.Name()) != Package.Home || !Package.HasMember() {
		return err
	}
	return Package.handOver(f, info, 0o640)
}

func (t Team) handOver(f *os.File, info fs.FileInfo, mode fs.FileMode) error {
	if info.Mode().Perm() == mode && t.IsGroupOf(info) {
		return nil // it may be another member's
	}
	gid, _ := t.Group()
	return errors.Join(f.Chown(-1, gid), f.Chmod(mode))
}

// MakeDir creates the directory of state files, and checks that nobody else can change it.
func MakeDir(dir string) error {
	if err := errors.Join(os.MkdirAll(dir, 0o700), CheckOwner(dir)); err != nil || !Package.has(dir) {
		return err
	}
	f, err := os.OpenFile(dir, os.O_RDONLY|syscall.O_NOFOLLOW, 0)
	if err != nil {
		return err
	}
	return errors.Join(Protect(f), f.Close())
}

// CreateTemp is os.CreateTemp, with the mode of its place.
func CreateTemp(dir, pattern string) (*os.File, error) {
	f, err := os.CreateTemp(dir, pattern)
	if err != nil {
		return nil, err
	}
	if err := Protect(f); err != nil {
		return nil, errors.Join(err, f.Close(), os.Remove(f.Name()))
	}
	return f, nil
}

// Open opens a file for reading and writing, with further flags. It creates it with the mode of its place.
func Open(path string, flags int) (*os.File, error) {
	if err := os.MkdirAll(filepath.Dir(path), 0o700); err != nil {
		return nil, err
	}
	if !Package.has(path) {
		return os.OpenFile(path, os.O_RDWR|os.O_CREATE|flags, 0o600)
	}
	flags |= os.O_RDWR | syscall.O_NOFOLLOW
	if f, err := os.OpenFile(path, flags, 0); !errors.Is(err, fs.ErrNotExist) {
		return f, err
	}
	// By a link, so that no other member finds it before it has its mode.
	made, err := CreateTemp(filepath.Dir(path), filepath.Base(path)+".*")
	if err != nil {
		return nil, err
	}
	_ = os.Link(made.Name(), path) // another process may have been faster
	if err := errors.Join(made.Close(), os.Remove(made.Name())); err != nil {
		return nil, err
	}
	return os.OpenFile(path, flags, 0)
}
