//go:build linux

package cli

import (
	"slices"
	"testing"

	"github.com/galeratop/galeratop/internal/testkit/lab/cluster"
)

// TestAMergedSplitBrainIsExposedUntilItsRowsAreEqual lets a side that wrote on its own rejoin by IST: then every node
// says Synced, and only the rows tell.
func TestAMergedSplitBrainIsExposedUntilItsRowsAreEqual(t *testing.T) {
	t.Parallel()
	c := cluster.Start(t, 3)
	one, three := c.Node(1), c.Node(3)
	environment := []string{"HOME=" + t.TempDir(), "XDG_STATE_HOME=" + t.TempDir(), "MYSQL_PWD=lab"}
	run := func(command string, flags ...string) *terminal {
		return inTerminalWith(t, environment, slices.Concat([]string{command, "-u", "lab"}, flags, c.Addresses())...)
	}
	mustExec(t, one, "CREATE DATABASE split", "CREATE TABLE split.t (i INT PRIMARY KEY, v VARCHAR(20))", "INSERT INTO split.t VALUES (1, 'both')")
	must(t, three.Isolate(t.Context()))
	must(t, three.WaitStatus(t.Context(), "wsrep_cluster_status", "non-Primary"))
	must(t, one.WaitStatus(t.Context(), "wsrep_cluster_size", "2", "wsrep_cluster_status", "Primary"))
	mustExec(t, three, "SET GLOBAL wsrep_provider_options = 'pc.bootstrap=1'")
	must(t, three.WaitSynced(t.Context()))
	mustExec(t, one, "INSERT INTO split.t VALUES (2, 'left')", "INSERT INTO split.t VALUES (3, 'left')", "INSERT INTO split.t VALUES (4, 'left')")
	mustExec(t, three, "INSERT INTO split.t VALUES (2, 'right')")
	if code := run("check").waitExit(); code != 2 {
		t.Errorf("a split brain ends a check with %d", code)
	}
	must(t, three.Heal(t.Context()))
	must(t, three.Stop(t.Context()))
	must(t, three.Start(t.Context()))
	if got := three.Transfer(); got != "IST" {
		t.Fatalf("db3 rejoined by %q", got)
	}
	allSynced(t, c)

	x := run("verify", "--fast")
	if code := x.waitExit(); code != 2 {
		t.Errorf("rows that differ end a comparison with %d", code)
	}
	x.shows("split.t: 1 row")
	x.shows("db3")

	mustExec(t, three, "SET SESSION wsrep_on = OFF", "UPDATE split.t SET v = 'left' WHERE i = 2")
	x = run("verify", "--fast")
	x.shows("You can now confirm")
	x.shows("Type " + c.Name)
	_, _ = x.screen.WriteString(c.Name + "\n")
	if code := x.waitExit(); code != 0 {
		t.Errorf("equal rows end a comparison with %d: %s", code, x.text())
	}
	x = run("check")
	if code := x.waitExit(); code != 0 {
		t.Errorf("the warning goes on: %s", x.text())
	}
}
