package config

import (
	"context"
	"fmt"
	"os"
	"os/exec"
	"os/user"
	"path/filepath"
	"strings"
	"syscall"
	"time"

	"github.com/galeratop/galeratop/internal/bounded"
)

// Env is the process environment that Resolve depends on. Tests build their own; programs use OSEnv.
type Env struct {
	Get  func(string) string // value of an environment variable, "" when unset; nil: all unset
	Home string              // home directory; if "", no per-user files are read
	User string              // login name, the default user

	GlobalFiles []string // option files read first, in this order
	Sockets     []string // standard socket paths, most likely first

	// Run runs a command and returns its standard output. It must give up when the context ends.
	Run func(ctx context.Context, argv []string) ([]byte, error)
}

// OSEnv returns the environment of this process.
func OSEnv() Env {
	home, _ := os.UserHomeDir() // having no home directory is valid
	return Env{
		Get:         os.Getenv,
		Home:        home,
		User:        loginName(),
		GlobalFiles: []string{"/etc/my.cnf", "/etc/mysql/my.cnf"},
		Sockets: []string{
			"/run/mysqld/mysqld.sock", "/var/run/mysqld/mysqld.sock", "/tmp/mysql.sock", "/var/lib/mysql/mysql.sock",
		},
		Run: run,
	}
}

// loginName follows the mysql client: root for the superuser, else the current user, else $USER.
func loginName() string {
	if os.Geteuid() == 0 {
		return "root"
	}
	if u, err := user.Current(); err == nil && u.Username != "" {
		return u.Username
	}
	return os.Getenv("USER")
}

const maxCommandOutput = 1 << 20

// run is the real Env.Run. Standard error goes to the terminal, where password managers prompt.
func run(ctx context.Context, argv []string) ([]byte, error) {
	cmd := exec.CommandContext(ctx, argv[0], argv[1:]...)
	if ctx.Value(unattendedKey{}) == nil {
		cmd.Stdin, cmd.Stderr = os.Stdin, os.Stderr
	} else {
		cmd.SysProcAttr = &syscall.SysProcAttr{Setsid: true}
	}
	cmd.WaitDelay = time.Second // do not wait for a grandchild that holds the pipe open
	out := &bounded.Buffer{Limit: maxCommandOutput}
	cmd.Stdout = out
	err := cmd.Run()
	if out.Err != nil {
		return nil, fmt.Errorf("its output is %w", out.Err)
	}
	return out.Bytes, err
}

// RunUnattended is an Env.Run for commands that must not use the terminal.
func RunUnattended(ctx context.Context, argv []string) ([]byte, error) {
	return run(unattended(ctx), argv)
}

type unattendedKey struct{}

// unattended makes a password manager fail where it would write its prompt over the screen.
func unattended(ctx context.Context) context.Context {
	return context.WithValue(ctx, unattendedKey{}, true)
}

func (e Env) get(name string) string {
	if e.Get == nil {
		return ""
	}
	return e.Get(name)
}

// expand replaces a leading ~ by the home directory and makes a relative path relative to dir ("" leaves it alone).
func (e Env) expand(path, dir string) string {
	switch {
	case path == "":
		return ""
	case path == "~":
		return e.Home
	case strings.HasPrefix(path, "~/") && e.Home != "":
		return filepath.Join(e.Home, path[2:])
	case dir != "" && !filepath.IsAbs(path):
		return filepath.Join(dir, path)
	}
	return path
}

// Path returns where config.toml is expected: below $XDG_CONFIG_HOME, or ~/.config when that is unset or relative (which
// the XDG base directory specification says to ignore). "" when there is no home directory either.
func Path(env Env) string {
	dir := env.get("XDG_CONFIG_HOME")
	if !filepath.IsAbs(dir) {
		if env.Home == "" {
			return ""
		}
		dir = filepath.Join(env.Home, ".config")
	}
	return filepath.Join(dir, "galeratop", "config.toml")
}
