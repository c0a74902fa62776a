//go:build linux

package accountlimit

import (
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"testing"

	"github.com/galeratop/galeratop/actions"
	"github.com/galeratop/galeratop/actions/kill"
	"github.com/galeratop/galeratop/collector/db"
	"github.com/galeratop/galeratop/internal/testkit/actiontest"
	"github.com/galeratop/galeratop/internal/testkit/lab/cluster"
	"github.com/galeratop/galeratop/internal/testkit/tier"
	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/model/threads"
)

func look(t *testing.T, c *actiontest.Console) *Survey {
	t.Helper()
	seen := c.Thread("the storm", func(t *threads.Thread) bool { return strings.HasPrefix(t.Query, "SELECT SUM") })
	return Look(t.Context(), c.Runner, kill.Selector{User: "web", Nodes: []string{seen.Node.ID}})
}

func TestALimitOnARealCluster(t *testing.T) {
	tier.Nightly(t)
	c, web := actiontest.StartShop(t)
	n, session := c.Node(1), actions.Session{}
	for _, n := range c.Nodes() { // ALTER USER would then stay on its node
		cluster.Must(t, n.Exec(t.Context(), "SET GLOBAL wsrep_OSU_method = 'RSU'"))
	}
	wantLimit := func(want int) {
		t.Helper()
		const sql = "SET STATEMENT wsrep_sync_wait = 1 FOR SELECT max_user_connections FROM mysql.user WHERE User = 'web'"
		for _, n := range c.Nodes() {
			if got := actiontest.Scalar(t, n, sql); got != strconv.Itoa(want) {
				t.Fatalf("the limit on %s is %s, want %d", n.Name, got, want)
			}
		}
	}
	actiontest.Repeat(t, 20, func() { _, _ = web.ExecContext(t.Context(), actiontest.Scan(1e9)) })

	dba := actiontest.LabConsole(t, c, "dba", session)
	s := dba.Until("the grants", func(s *model.Snapshot) bool {
		return look(t, dba).Plan(s, session, 2).RefusalCode() == actions.CodeNoPrivilege
	})
	printed := ByHand(s, look(t, dba).Plan(s, session, 2))
	cluster.Must(t, n.Exec(t.Context(), printed[:3]...))
	wantLimit(2)
	cluster.Must(t, n.Exec(t.Context(), printed[0], strings.TrimPrefix(printed[3], "-- to undo: ")))
	wantLimit(90)

	admin := actiontest.LabConsole(t, c, "lab", session)
	admin.Until("the replication status", func(s *model.Snapshot) bool {
		return checkOwnHistory(s).Verdict == actions.Met
	})
	colleagues := look(t, admin)
	for _, limit := range []int64{8, 2} {
		plan := look(t, admin).Plan(admin.Latest(), session, limit)
		if result, _ := admin.RunPlan(plan); result.Stage != actions.Done {
			t.Fatalf("want it done: %+v", result)
		}
	}
	s = admin.Latest()
	if result, _ := admin.RunPlan(colleagues.Plan(s, session, 4)); result.Code != actions.CodeChangedByOther {
		t.Errorf("%+v", result)
	}
	wantLimit(2)
	// A login that the limit refuses is listed for a moment too, without a statement.
	const open = "SELECT COUNT(*) FROM information_schema.PROCESSLIST WHERE USER = 'web' AND INFO IS NOT NULL"
	if got := actiontest.Scalar(t, n, open); !slices.Contains([]string{"0", "1", "2"}, got) {
		t.Errorf("want the connections above the limit closed, but %s run", got)
	}

	dir := filepath.Dir(admin.Options.Audit.Path)
	admin.RunPlan(PlanLift(s, session, s.Nodes[0].ID, standingOn(t, admin, dir)))
	wantLimit(90)
	if left, err := ReadLimits(dir, s, true); err != nil || left != nil {
		t.Errorf("want no record left: %v, %v", left, err)
	}

	cluster.Must(t, c.Node(2).Exec(t.Context(), "CHANGE MASTER TO MASTER_HOST = '127.0.0.1', MASTER_PORT = 1"))
	late := actiontest.LabConsole(t, c, "lab", session)
	replicates := func(n *model.Node) bool { return n.Replicates() == model.On }
	s = late.Until("the link", func(s *model.Snapshot) bool { return slices.ContainsFunc(s.Nodes, replicates) })
	if p := look(t, late).Plan(s, session, 2); p.RefusalCode() != codeReplicates || ByHand(s, p) != nil {
		t.Errorf("want no ALTER USER for a cluster that replicates: %q", p.Refusal())
	}
}

func standingOn(t *testing.T, c *actiontest.Console, dir string) []model.AccountLimit {
	t.Helper()
	stored, err := ReadLimits(dir, c.Latest(), true)
	cluster.Must(t, err)
	if stored == nil {
		return nil
	}
	server, err := db.Dial(t.Context(), c.Options.Driver, c.Latest().Nodes[0].Address, model.Num{})
	cluster.Must(t, err)
	defer server.Close()
	standing, err := stored.Standing(t.Context(), server)
	cluster.Must(t, err)
	stored.Save()
	return standing
}

func TestAStoredLimitFindsItsRealCluster(t *testing.T) {
	tier.Gate(t)
	limited, namesake, dir := cluster.Start(t, 1), cluster.Start(t, 1), t.TempDir()
	cluster.Must(t, os.CopyFS(dir, os.DirFS("../../testdata/stored/limits")))
	cluster.Must(t, limited.Node(1).Exec(t.Context(), "CREATE USER app WITH MAX_USER_CONNECTIONS 1"))
	here := actiontest.LabConsole(t, limited, "lab", actions.Session{})
	there := actiontest.LabConsole(t, namesake, "lab", actions.Session{})
	for _, when := range []string{"as it was stored", "once it is migrated"} {
		if got := standingOn(t, there, dir); got != nil {
			t.Errorf("%s, another cluster has %v, want none", when, got)
		}
		if got := standingOn(t, here, dir); len(got) != 1 || got[0].Since.IsZero() {
			t.Errorf("%s, its cluster has %v, want the limit of app", when, got)
		}
	}
	if filed, err := ReadLimits(dir, here.Latest(), false); filed == nil {
		t.Errorf("want the record to name its servers now: %v", err)
	}
}

func TestTheDefinerOfARealProcedureIsNotLimited(t *testing.T) {
	tier.Gate(t)
	c, web := actiontest.StartShop(t)
	console := actiontest.LabConsole(t, c, "lab", actions.Session{})
	for user, host := range map[string]string{"anywhere": "%", "here": "localhost"} {
		account := user + "@'" + host + "'"
		cluster.Must(t, c.Node(1).Exec(t.Context(), "GRANT ALL ON app.* TO "+account+" IDENTIFIED BY 'x'",
			"CREATE DEFINER = "+account+" PROCEDURE app."+user+"() SELECT SLEEP(60)"))
		actiontest.Repeat(t, 2, func() { _, _ = web.ExecContext(t.Context(), "CALL app."+user) })
		seen := console.Thread("the procedure", func(t *threads.Thread) bool { return t.User == user })
		v := Look(t.Context(), console.Runner, kill.Selector{User: user, Nodes: []string{seen.Node.ID}})
		if p := v.Plan(console.Latest(), actions.Session{}, 1); p.RefusalCode() != codeDefiner {
			t.Errorf("%s: refused with %q", account, p.Refusal())
		}
	}
}
