package starts

import (
	"net"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/galeratop/galeratop/collector/preflight"
	"github.com/galeratop/galeratop/internal/testkit/lab/cluster"
	"github.com/galeratop/galeratop/internal/testkit/tier"
)

// expectBlocked fails unless preflight --guard blocks the start.
func (t *preflightTest) expectBlocked(text string) {
	t.Helper()
	v := t.verdict(append(t.otherAddresses(), "--guard")...)
	if v.Code == preflight.CodeSafe || !v.Harm || !strings.Contains(v.Text, text) {
		t.Fatalf("the guard lets it through: %s (%d): %s", v.Kind, v.Code, v.Text)
	}
}

// Each of these starts bootstraps a second cluster next to two live members. The guard blocks it; the test then starts
// the node anyway to prove the guard right.
func TestTheGuardLetsNoSecondClusterThrough(t *testing.T) {
	tier.Quick(t)
	c := cluster.Start(t, 3, cluster.WithTimeouts(cluster.Short))
	var hosts []string
	for _, n := range c.Nodes() {
		bare, _, err := net.SplitHostPort(n.Address)
		must(t, err)
		hosts = append(hosts, bare)
	}
	list := strings.Join(hosts, ",")
	for _, part := range []struct {
		name string
		run  func(*preflightTest)
	}{
		{"a list that begins with nobody", func(t *preflightTest) { t.bootstrapsWith("gcomm://,"+list, false) }},
		{"a list that begins with every address", func(t *preflightTest) { t.bootstrapsWith("gcomm://0.0.0.0,"+list, false) }},
		{"a slash too many", func(t *preflightTest) { t.bootstrapsWith("gcomm:///"+list, false) }},
		{"only options", func(t *preflightTest) { t.bootstrapsWith("gcomm://?pc.wait_prim=no", false) }},
		{"an empty address", func(t *preflightTest) { t.bootstrapsWith("gcomm://", true) }},
		{"an option for the first node only", guardNewCluster},
		{"a library that is not there yet", guardNoLibrary},
		{"a variable that the server does not know", guardUnknownVariable},
		{"the mark of an interrupted bootstrap", guardMark},
		{"a drop-in of the unit", guardDropIn},
		{"a view that had nobody else", guardOwnView},
	} {
		if !t.Run(part.name, func(t *testing.T) { part.run(&preflightTest{t, c, c.Node(3)}) }) {
			t.FailNow()
		}
	}
}

func (t *preflightTest) bootstrapsWith(address string, safe bool) {
	t.Helper()
	must(t.T, t.n.Stop(t.Context()))
	must(t.T, t.n.SetSafeToBootstrap(safe))
	t.n.SetOption("wsrep_cluster_address", address)
	defer t.n.Unset("wsrep_cluster_address")
	t.expectBlocked("others are alive (db1, db2)")
	t.expectOwnCluster()
}

func guardNewCluster(t *preflightTest) {
	must(t.T, t.n.Stop(t.Context()))
	must(t.T, t.n.SetSafeToBootstrap(true))
	t.n.SetOption("wsrep_new_cluster", "ON")
	defer t.n.Unset("wsrep_new_cluster")
	t.expectBlocked("wsrep_new_cluster is in the option files")
	t.expectOwnCluster()
}

func guardNoLibrary(t *preflightTest) {
	must(t.T, t.n.Stop(t.Context()))
	must(t.T, t.n.SetSafeToBootstrap(true))
	t.n.SetOption("wsrep_cluster_address", "gcomm://")
	defer t.n.Unset("wsrep_cluster_address")
	t.n.SetOption("wsrep_provider", "/usr/lib/galera/none.so")
	t.expectBlocked("as soon as its library /usr/lib/galera/none.so is installed")
	t.expectExit("cannot open shared object file")
	t.n.Unset("wsrep_provider")
	t.expectOwnCluster()
}

func guardUnknownVariable(t *preflightTest) {
	must(t.T, t.n.Stop(t.Context()))
	must(t.T, t.n.SetSafeToBootstrap(true))
	t.n.SetOption("wsrep_cluster_address", "gcomm://")
	t.n.SetOption("no_such_thing", "3")
	defer t.n.Unset("wsrep_cluster_address", "no_such_thing")
	t.expectBlocked("would stop soon after")
	t.expectExit("bootstrapping new group")
}

// fakeUnit puts a systemctl on PATH that shows MariaDB's packaged unit with the given Environment and EnvironmentFiles.
// The lab has no service manager.
func (t *preflightTest) fakeUnit(environment, file string) {
	t.Helper()
	dir := t.TempDir()
	script := `#!/bin/sh
case "$1" in
show-environment) echo LANG=C;;
show) cat <<'X'
ExecStart={ path=/usr/sbin/mariadbd ; argv[]=/usr/sbin/mariadbd $MYSQLD_OPTS $_WSREP_NEW_CLUSTER ; ignore_errors=no ; pid=0 }
Environment=` + environment + `
EnvironmentFiles=` + file + ` (ignore_errors=yes)
Id=mariadb.service
LoadState=loaded
X
;;
esac
`
	must(t.T, os.WriteFile(filepath.Join(dir, "systemctl"), []byte(script), 0o700)) //nolint:gosec // it is a program
	t.Setenv("PATH", dir+":"+os.Getenv("PATH"))
}

func guardMark(t *preflightTest) {
	t.reset()
	must(t.T, t.n.Stop(t.Context()))
	must(t.T, t.n.SetSafeToBootstrap(true))
	mark := filepath.Join(t.TempDir(), "wsrep-new-cluster")
	t.fakeUnit("", mark)
	must(t.T, os.WriteFile(mark, nil, 0o600))
	if v := t.verdict(append(t.otherAddresses(), "--guard")...); v.Code != preflight.CodeSafe {
		t.Fatalf("an empty file is no mark: %s (%d): %s", v.Kind, v.Code, v.Text)
	}
	must(t.T, os.WriteFile(mark, []byte("_WSREP_NEW_CLUSTER=--wsrep-new-cluster\n"), 0o600))
	t.expectBlocked("from " + mark)
	must(t.T, t.n.Bootstrap(t.Context()))
	must(t.T, t.n.WaitStatus(t.Context(), "wsrep_cluster_size", "1", "wsrep_cluster_status", "Primary"))
}

func guardDropIn(t *preflightTest) {
	must(t.T, t.n.Stop(t.Context()))
	t.fakeUnit(`"MYSQLD_OPTS=--wsrep_cluster_address=gcomm://,`+strings.Join(t.otherAddresses(), ",")+`"`, "/nowhere")
	t.expectBlocked("from MYSQLD_OPTS in the unit's environment")
	t.n.SetOption("wsrep_cluster_address", "gcomm://,"+strings.Join(t.otherAddresses(), ","))
	t.expectOwnCluster()
	t.n.Unset("wsrep_cluster_address")
}

// guardOwnView kills the node while it is alone: at its next start it makes itself
// Primary unless it reaches the others first.
func guardOwnView(t *preflightTest) {
	must(t.T, t.n.WaitStatus(t.Context(), "wsrep_cluster_size", "1", "wsrep_cluster_status", "Primary"))
	t.n.Crash()
	t.expectBlocked("the only member of the Primary Component, and others are alive without it")
	t.n.SetOption("wsrep_cluster_address", "gcomm://"+blackhole(t.T))
	t.expectBlocked("does not name (db1, db2)")
	t.expectOwnCluster()
	t.n.Unset("wsrep_cluster_address")
	t.reset()
}
