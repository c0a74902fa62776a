package cli

import (
	"net"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/galeratop/galeratop/actions/preflight"
	"github.com/galeratop/galeratop/internal/lab/cluster"
)

// expectBlocked fails unless preflight --guard blocks the start.
func (t *trial) guarded(text string) {
	t.Helper()
	v := t.verdict(append(t.known(), "--guard")...)
	if v.Code == preflight.CodeSafe || !v.Harm || !strings.Contains(v.Text, text) {
		t.Fatalf("the guard lets it through: %s (%d): %s", v.Kind, v.Code, v.Text)
	}
}

// Each of these starts bootstraps a second cluster next to two live members. The guard blocks it; the test then starts
// the node anyway to prove the guard right.
func TestTheGuardLetsNoSecondClusterThrough(t *testing.T) {
	c := cluster.Start(t, 3)
	var hosts []string
	for _, n := range c.Nodes() {
		bare, _, err := net.SplitHostPort(n.Address)
		must(t, err)
		hosts = append(hosts, bare)
	}
	list := strings.Join(hosts, ",")
	for _, part := range []struct {
		name string
		run  func(*trial)
	}{
		{"a list that begins with nobody", func(t *trial) { t.foundsWith("gcomm://,"+list, false) }},
		{"a list that begins with every address", func(t *trial) { t.foundsWith("gcomm://0.0.0.0,"+list, false) }},
		{"a slash too many", func(t *trial) { t.foundsWith("gcomm:///"+list, false) }},
		{"only options", func(t *trial) { t.foundsWith("gcomm://?pc.wait_prim=no", false) }},
		{"an empty address", func(t *trial) { t.foundsWith("gcomm://", true) }},
		{"an option for the first node only", guardNewCluster},
		{"a library that is not there yet", guardNoLibrary},
		{"a variable that the server does not know", guardUnknownVariable},
		{"the mark of an interrupted bootstrap", guardMark},
		{"a drop-in of the unit", guardDropIn},
		{"a view that had nobody else", guardOwnView},
	} {
		if !t.Run(part.name, func(t *testing.T) { part.run(&trial{t, c, c.Node(3)}) }) {
			t.FailNow()
		}
	}
}

func (t *trial) foundsWith(address string, safe bool) {
	t.Helper()
	must(t.T, t.n.Stop(t.Context()))
	must(t.T, t.n.SetSafeToBootstrap(safe))
	t.n.SetOption("wsrep_cluster_address", address)
	defer t.n.Unset("wsrep_cluster_address")
	t.guarded("others are alive (db1, db2)")
	t.alone()
}

func guardNewCluster(t *trial) {
	must(t.T, t.n.Stop(t.Context()))
	must(t.T, t.n.SetSafeToBootstrap(true))
	t.n.SetOption("wsrep_new_cluster", "ON")
	defer t.n.Unset("wsrep_new_cluster")
	t.guarded("wsrep_new_cluster is in the option files")
	t.alone()
}

func guardNoLibrary(t *trial) {
	must(t.T, t.n.Stop(t.Context()))
	must(t.T, t.n.SetSafeToBootstrap(true))
	t.n.SetOption("wsrep_cluster_address", "gcomm://")
	defer t.n.Unset("wsrep_cluster_address")
	t.n.SetOption("wsrep_provider", "/usr/lib/galera/none.so")
	t.guarded("as soon as its library /usr/lib/galera/none.so is installed")
	t.ends("cannot open shared object file")
	t.n.Unset("wsrep_provider")
	t.alone()
}

func guardUnknownVariable(t *trial) {
	must(t.T, t.n.Stop(t.Context()))
	must(t.T, t.n.SetSafeToBootstrap(true))
	t.n.SetOption("wsrep_cluster_address", "gcomm://")
	t.n.SetOption("no_such_thing", "3")
	defer t.n.Unset("wsrep_cluster_address", "no_such_thing")
	t.guarded("would stop soon after")
	t.ends("bootstrapping new group")
}

// fakeUnit puts a systemctl on PATH that shows MariaDB's packaged unit with the given Environment and EnvironmentFiles.
// The lab has no service manager.
func (t *trial) unit(environment, file string) {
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

func guardMark(t *trial) {
	t.usual()
	must(t.T, t.n.Stop(t.Context()))
	must(t.T, t.n.SetSafeToBootstrap(true))
	mark := filepath.Join(t.TempDir(), "wsrep-new-cluster")
	t.unit("", mark)
	must(t.T, os.WriteFile(mark, nil, 0o600))
	if v := t.verdict(append(t.known(), "--guard")...); v.Code != preflight.CodeSafe {
		t.Fatalf("an empty file is no mark: %s (%d): %s", v.Kind, v.Code, v.Text)
	}
	must(t.T, os.WriteFile(mark, []byte("_WSREP_NEW_CLUSTER=--wsrep-new-cluster\n"), 0o600))
	t.guarded("from " + mark)
	must(t.T, t.n.Bootstrap(t.Context()))
	must(t.T, t.n.WaitStatus(t.Context(), "wsrep_cluster_size", "1", "wsrep_cluster_status", "Primary"))
}

func guardDropIn(t *trial) {
	must(t.T, t.n.Stop(t.Context()))
	t.unit(`"MYSQLD_OPTS=--wsrep_cluster_address=gcomm://,`+strings.Join(t.known(), ",")+`"`, "/nowhere")
	t.guarded("from MYSQLD_OPTS in the unit's environment")
	t.n.SetOption("wsrep_cluster_address", "gcomm://,"+strings.Join(t.known(), ","))
	t.alone()
	t.n.Unset("wsrep_cluster_address")
}

// guardOwnView kills the node while it is alone: at its next start it makes itself
// Primary unless it reaches the others first.
func guardOwnView(t *trial) {
	must(t.T, t.n.WaitStatus(t.Context(), "wsrep_cluster_size", "1", "wsrep_cluster_status", "Primary"))
	t.n.Crash()
	t.guarded("the only member of the Primary Component, and others are alive without it")
	t.n.SetOption("wsrep_cluster_address", "gcomm://"+dropping(t.T))
	t.guarded("does not name (db1, db2)")
	t.alone()
	t.n.Unset("wsrep_cluster_address")
	t.usual()
}
