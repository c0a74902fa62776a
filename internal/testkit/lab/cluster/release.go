package cluster

import (
	"context"
	_ "embed"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"github.com/galeratop/galeratop/internal/testkit/lab/daemon"
)

// A Release is a directory with another Debian release and its database servers, made by internal/testkit/lab/release.sh. The
// empty Release is what is installed on this machine. See StartPXC for a third kind.
//
// Its programs run in a private mount namespace in which only /usr is replaced: paths, users, processes and addresses
// are the same for every node. The mounts are invisible outside and vanish with the last process, so removing a
// cluster's files cannot damage a release.
type Release string

//go:embed enter.sh
var enter string

// argv returns the command line that runs a program of the release.
func (r Release) argv(program ...string) []string {
	if r == "" {
		return program
	}
	if r.isPXC() {
		return append([]string{"/bin/sh", "-c", enterPXC, "pxc.sh", string(r)}, program...)
	}
	return append([]string{"/bin/sh", "-c", enter, "enter.sh", string(r)}, program...)
}

func (r Release) command(ctx context.Context, program ...string) *exec.Cmd {
	argv := r.argv(program...)
	return exec.CommandContext(ctx, argv[0], argv[1:]...)
}

// find returns the path of the first of the named programs that exists.
func (r Release) find(names ...string) (string, error) {
	if r == "" {
		return findProgram(names...)
	}
	for _, name := range names {
		for _, dir := range []string{"/usr/sbin", "/usr/bin", "/usr/libexec"} {
			if info, err := os.Stat(filepath.Join(string(r), dir, name)); err == nil && info.Mode()&0o111 != 0 {
				return filepath.Join(dir, name), nil
			}
		}
	}
	return "", fmt.Errorf("%s is not installed", names[0])
}

// FindRelease returns the named release, for instance "trixie" with MariaDB 11.8. It fails the test if the
// release is missing.
func FindRelease(tb testing.TB, name string) Release {
	tb.Helper()
	requireLab(tb)
	r, err := findRelease(name)
	if err != nil {
		tb.Fatalf("lab: %v, and GALERATOP_LAB is set", err)
	}
	return r
}

// The variables that name releases which Debian lacks.
const (
	MariaDB114 = "GALERATOP_LAB_MARIADB_11_4"
	MariaDB123 = "GALERATOP_LAB_MARIADB_12_3"
)

// NamedRelease returns the release in the directory that a variable names. It skips the test if that is not set.
func NamedRelease(tb testing.TB, variable string) Release {
	tb.Helper()
	requireLab(tb)
	return Release(daemon.Program(tb, variable))
}

// findRelease looks where the script internal/testkit/lab/release.sh keeps releases.
func findRelease(name string) (Release, error) {
	dir := os.Getenv("GALERATOP_LAB_RELEASES")
	if dir == "" {
		dir = "/var/cache/galeratop-lab"
	}
	r := Release(filepath.Join(dir, name))
	if _, err := findSoftware(r); err != nil {
		script := "release.sh " + name
		if series, ok := strings.CutPrefix(name, "mysql-"); ok {
			script = "mysql.sh " + series
		}
		return r, fmt.Errorf("%w; internal/testkit/lab/%s makes it", err, script)
	}
	return r, nil
}

// SetRelease switches the node to a release from its next start on. Stop, SetRelease and Start make an upgrade.
func (n *Node) SetRelease(r Release) error {
	sw, err := findSoftware(r)
	if err != nil {
		return err
	}
	n.mu.Lock()
	defer n.mu.Unlock()
	n.software = sw
	return nil
}

// Upgrade switches a stopped node to the release given by WithUpgrade, if any.
func (n *Node) Upgrade() error {
	if n.Running() {
		return fmt.Errorf("%s runs", n.Name)
	}
	if n.cluster.settings.next == "" {
		return nil
	}
	return n.SetRelease(n.cluster.settings.next)
}

func (n *Node) programs() software {
	n.mu.Lock()
	defer n.mu.Unlock()
	return n.software
}

// Command returns a command that runs with the programs of the node's release.
func (n *Node) Command(ctx context.Context, argv ...string) *exec.Cmd {
	return n.programs().release.command(ctx, argv...)
}

// upgradeTables runs mariadb-upgrade, as Debian's service does after an upgrade.
func (n *Node) upgradeTables(ctx context.Context) error {
	if n.programs().release == n.cluster.software.release {
		return nil
	}
	ctx, cancel := bounded(ctx)
	defer cancel()
	upgrade := n.Command(ctx, "mariadb-upgrade", "--no-defaults", "--user=root", "--socket="+n.Socket, "--version-check", "--silent")
	if out, err := upgrade.CombinedOutput(); err != nil {
		return fmt.Errorf("%s: mariadb-upgrade: %w\n%s", n.Name, err, tail(string(out), 15))
	}
	return nil
}
