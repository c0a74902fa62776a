package trial

import (
	"cmp"
	"context"
	"errors"
	"io/fs"
	"os"
	"os/exec"
	"os/user"
	"strconv"
	"syscall"
)

// account is the user that the server runs as.
type account struct {
	name string
	// credential is nil if commands run as this process's user.
	credential *syscall.Credential
	// unknown says why this process cannot act as the server's user; "" if it can.
	unknown string
}

// findAccount looks up the named user. Where none is named, it is the packages' mysql, or this process's user if the
// data is theirs.
func findAccount(name, dataDir string) account {
	if name == "" && os.Geteuid() != 0 && ownedByUs(dataDir) {
		return account{name: "this user"}
	}
	a := account{name: cmp.Or(name, "mysql")}
	u, err := user.Lookup(a.name)
	if err != nil {
		u, err = user.LookupId(a.name)
	}
	switch {
	case err != nil:
		a.unknown = "the user " + a.name + " is not in /etc/passwd"
	case u.Uid == strconv.Itoa(os.Geteuid()):
	case os.Geteuid() != 0:
		a.unknown = "run this as root or as " + a.name
	default:
		a.credential = &syscall.Credential{Uid: numericID(u.Uid), Gid: numericID(u.Gid)}
		groups, _ := u.GroupIds() // without them, access through a group is missed, and the fault says which file
		for _, group := range groups {
			a.credential.Groups = append(a.credential.Groups, numericID(group))
		}
	}
	return a
}

func numericID(text string) uint32 {
	id, _ := strconv.ParseUint(text, 10, 32) // always a number on Unix
	return uint32(id)
}

func ownedByUs(path string) bool {
	info, err := os.Stat(path)
	if err != nil {
		return false
	}
	stat, ok := info.Sys().(*syscall.Stat_t)
	return ok && int(stat.Uid) == os.Geteuid()
}

func (a *account) command(ctx context.Context, program string, args ...string) *exec.Cmd {
	cmd := exec.CommandContext(ctx, program, args...)
	cmd.Dir = "/"
	cmd.SysProcAttr = &syscall.SysProcAttr{Credential: a.credential}
	return cmd
}

// access is a flag of test(1).
type access string

const (
	read  access = "-r"
	write access = "-w"
)

// obstacle says what is known to keep the server from using a path, or returns "". The kernel decides, so that access
// lists and read-only mounts count.
func (a *account) obstacle(ctx context.Context, path string, how access) string {
	if _, err := os.Stat(path); errors.Is(err, fs.ErrNotExist) || errors.Is(err, syscall.ENOTDIR) {
		return "does not exist"
	}
	if a.unknown != "" {
		return ""
	}
	if exit, ok := errors.AsType[*exec.ExitError](a.command(ctx, "test", string(how), path).Run()); !ok || exit.ExitCode() != 1 {
		return ""
	}
	if how == read {
		return "cannot be read by " + a.name
	}
	return "cannot be written by " + a.name
}
