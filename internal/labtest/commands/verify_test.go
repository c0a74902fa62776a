//go:build linux

package commands

import (
	"slices"
	"testing"

	"github.com/galeratop/galeratop/internal/labtest"
	"github.com/galeratop/galeratop/internal/testkit/lab/cluster"
	"github.com/galeratop/galeratop/internal/testkit/lab/program"
	"github.com/galeratop/galeratop/internal/testkit/tier"
)

// TestAMergedSplitBrainIsExposedUntilItsRowsAreEqual lets a side that wrote on its own rejoin by IST: then every node
// says Synced, and only the rows tell.
func TestAMergedSplitBrainIsExposedUntilItsRowsAreEqual(t *testing.T) {
	tier.Gate(t)
	t.Parallel()
	c := cluster.Start(t, 3, cluster.WithTimeouts(cluster.Short))
	one, three := c.Node(1), c.Node(3)
	environment := []string{"HOME=" + t.TempDir(), "XDG_STATE_HOME=" + t.TempDir(), "MYSQL_PWD=lab"}
	run := func(command string, flags ...string) *program.Terminal {
		return program.InTerminalWith(t, environment, slices.Concat([]string{command, "-u", "lab"}, flags, c.Addresses())...)
	}
	labtest.Exec(t, one, "CREATE DATABASE split", "CREATE TABLE split.t (i INT PRIMARY KEY, v VARCHAR(20))",
		"INSERT INTO split.t VALUES (1, 'both')")
	must(t, three.Isolate(t.Context()))
	must(t, three.WaitStatus(t.Context(), "wsrep_cluster_status", "non-Primary"))
	must(t, one.WaitStatus(t.Context(), "wsrep_cluster_size", "2", "wsrep_cluster_status", "Primary"))
	labtest.Exec(t, three, "SET GLOBAL wsrep_provider_options = 'pc.bootstrap=1'")
	must(t, three.WaitSynced(t.Context()))
	labtest.Exec(t, one, "INSERT INTO split.t VALUES (2, 'left')", "INSERT INTO split.t VALUES (3, 'left')",
		"INSERT INTO split.t VALUES (4, 'left')")
	labtest.Exec(t, three, "INSERT INTO split.t VALUES (2, 'right')")
	if code := run("check").WaitExit(); code != 2 {
		t.Errorf("a split brain ends a check with %d", code)
	}
	must(t, three.Heal(t.Context()))
	must(t, three.Stop(t.Context()))
	must(t, three.Start(t.Context()))
	if got := three.Transfer(); got != "IST" {
		t.Fatalf("db3 rejoined by %q", got)
	}
	labtest.AllSynced(t, c)

	x := run("verify")
	if code := x.WaitExit(); code != 2 {
		t.Errorf("rows that differ end a comparison with %d", code)
	}
	x.Shows("split.t: 1 row")
	x.Shows("db3")

	labtest.Exec(t, three, "SET SESSION wsrep_on = OFF", "UPDATE split.t SET v = 'left' WHERE i = 2")
	x = run("verify")
	x.Shows("You can now confirm")
	x.Shows("Type " + c.Name)
	_, _ = x.Screen.WriteString(c.Name + "\n")
	if code := x.WaitExit(); code != 0 {
		t.Errorf("equal rows end a comparison with %d: %s", code, x.Text())
	}
	x = run("check")
	if code := x.WaitExit(); code != 0 {
		t.Errorf("the warning goes on: %s", x.Text())
	}
}
