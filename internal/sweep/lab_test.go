//go:build linux

package sweep

import (
	"cmp"
	"context"
	"database/sql"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/galeratop/galeratop/actions"
	"github.com/galeratop/galeratop/collector/ask"
	"github.com/galeratop/galeratop/internal/clue"
	"github.com/galeratop/galeratop/internal/clue/culprit"
	"github.com/galeratop/galeratop/internal/server/permit"
	"github.com/galeratop/galeratop/internal/testkit/actiontest"
	"github.com/galeratop/galeratop/internal/testkit/lab/cluster"
	"github.com/galeratop/galeratop/internal/testkit/score"
	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/sqltext"
	"github.com/galeratop/galeratop/threads"
)

func scan(rows int) string {
	return fmt.Sprint("SELECT SUM(CRC32(seq)) FROM app.seq_1_to_1000000000 WHERE seq < ", rows)
}

func startShop(t *testing.T) (*cluster.Cluster, *sql.DB) {
	t.Helper()
	c := cluster.Start(t, 2)
	cluster.Must(t, c.Node(1).Exec(t.Context(), "CREATE DATABASE app", "CREATE TABLE app.t (id INT PRIMARY KEY)",
		"INSERT INTO app.t VALUES (1)", "GRANT ALL ON app.* TO web IDENTIFIED BY 'web' WITH MAX_USER_CONNECTIONS 90",
		"GRANT PROCESS, SLAVE MONITOR, SELECT, CONNECTION ADMIN ON *.* TO dba IDENTIFIED BY 'dba'"))
	cluster.Must(t, c.Node(2).Exec(t.Context(), "CREATE DATABASE barrier")) // the accounts have then arrived there
	cfg, err := actiontest.LabUser("web")(c.Node(1).Address)
	cluster.Must(t, err)
	return c, actiontest.OpenDB(t, cfg)
}

func clients(t *testing.T, count int, request func()) {
	var all sync.WaitGroup
	t.Cleanup(all.Wait)
	for range count {
		all.Go(func() {
			for ; t.Context().Err() == nil; time.Sleep(10 * time.Millisecond) {
				request()
			}
		})
	}
}

func look(t *testing.T, c *actiontest.Console) *Survey {
	t.Helper()
	seen := c.Thread("the storm", func(t *threads.Thread) bool { return strings.HasPrefix(t.Query, "SELECT SUM") })
	hint := Selector{Form: sqltext.Normalise(scan(1)), User: "web", Nodes: []string{seen.Node.ID}}
	return Look(t.Context(), c.Runner, hint)
}

func TestASweepOnARealCluster(t *testing.T) {
	c, web := startShop(t)
	web.SetMaxIdleConns(50)
	console := actiontest.LabConsole(t, c, "dba", actions.Session{})
	large, err := web.BeginTx(t.Context(), nil)
	cluster.Must(t, err)
	_, err = large.ExecContext(t.Context(), "INSERT INTO app.t SELECT seq FROM app.seq_2_to_50000")
	cluster.Must(t, err)
	var hitNext atomic.Int64
	clients(t, 40, func() { // each copy is about to end, and another statement to follow on its connection
		_, _ = web.ExecContext(t.Context(), scan(50_000))
		_, err := web.ExecContext(t.Context(), "SELECT MAX(CRC32(seq)) FROM app.seq_1_to_10000")
		if err != nil && t.Context().Err() == nil {
			hitNext.Add(1)
		}
	})
	p := look(t, console).Plan(console.Latest(), actions.Session{}, Order{Lasts: 20 * time.Second})
	run := console.Start(t.Context(), p)
	time.Sleep(10 * time.Second)
	_, err = large.ExecContext(t.Context(), scan(5_000_000))
	cluster.Must(t, errors.Join(err, large.Rollback()))
	result := run.Result()
	status, _ := StatusOf(p)
	if result.Stage != actions.Done || status.Spared != 1 || status.Killed == 0 {
		t.Errorf("want copies killed and one transaction spared, got %+v", result)
	}
	// The server accepts a query ID until the next statement has got its own, so a starved one lets a few through.
	if share := score.Percent(int(hitNext.Load()), status.Killed); share > 1 {
		score.Harm(t, "%.1f %% of the kills have hit the next statement", share)
	}
}

func TestALimitOnARealCluster(t *testing.T) {
	c, web := startShop(t)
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
	clients(t, 20, func() { _, _ = web.ExecContext(t.Context(), scan(1e9)) })

	dba := actiontest.LabConsole(t, c, "dba", session)
	s := dba.Until("the grants", func(s *model.Snapshot) bool {
		return look(t, dba).PlanLimit(s, session, 2).RefusalCode() == permit.Code
	})
	printed := ByHand(s, look(t, dba).PlanLimit(s, session, 2))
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
		plan := look(t, admin).PlanLimit(admin.Latest(), session, limit)
		if result, _ := admin.RunPlan(plan); result.Stage != actions.Done {
			t.Fatalf("want it done: %+v", result)
		}
	}
	s = admin.Latest()
	if result, _ := admin.RunPlan(colleagues.PlanLimit(s, session, 4)); result.Code != actions.CodeChangedByOther {
		t.Errorf("%+v", result)
	}
	wantLimit(2)
	const open = "SELECT COUNT(*) <= 2 FROM information_schema.PROCESSLIST WHERE USER = 'web'"
	if actiontest.Scalar(t, n, open) != "1" {
		t.Error("want the connections above the limit closed")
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
	if p := look(t, late).PlanLimit(s, session, 2); p.RefusalCode() != codeReplicates || ByHand(s, p) != nil {
		t.Errorf("want no ALTER USER for a cluster that replicates: %q", p.Refusal())
	}
}

func standingOn(t *testing.T, c *actiontest.Console, dir string) []clue.AccountLimit {
	t.Helper()
	stored, err := ReadLimits(dir, c.Latest(), true)
	cluster.Must(t, err)
	if stored == nil {
		return nil
	}
	server, err := ask.Dial(t.Context(), c.Options.Driver, c.Latest().Nodes[0].Address, model.Num{})
	cluster.Must(t, err)
	defer server.Close()
	standing, err := stored.Standing(t.Context(), server)
	cluster.Must(t, err)
	stored.Save()
	return standing
}

func TestAStoredLimitFindsItsRealCluster(t *testing.T) {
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
	c, web := startShop(t)
	console := actiontest.LabConsole(t, c, "lab", actions.Session{})
	for user, host := range map[string]string{"anywhere": "%", "here": "localhost"} {
		account := user + "@'" + host + "'"
		cluster.Must(t, c.Node(1).Exec(t.Context(), "GRANT ALL ON app.* TO "+account+" IDENTIFIED BY 'x'",
			"CREATE DEFINER = "+account+" PROCEDURE app."+user+"() SELECT SLEEP(60)"))
		clients(t, 2, func() { _, _ = web.ExecContext(t.Context(), "CALL app."+user) })
		seen := console.Thread("the procedure", func(t *threads.Thread) bool { return t.User == user })
		v := Look(t.Context(), console.Runner, Selector{User: user, Nodes: []string{seen.Node.ID}})
		if p := v.PlanLimit(console.Latest(), actions.Session{}, 1); p.RefusalCode() != codeDefiner {
			t.Errorf("%s: refused with %q", account, p.Refusal())
		}
	}
}

func TestTheSignsOfACallHoldOnARealServer(t *testing.T) {
	c, web := startShop(t)
	const pause = "SELECT SLEEP(0.4) AS %s FROM app.t"
	body := func(name string) string { return fmt.Sprintf(pause, name) }
	cluster.Must(t, c.Node(1).Exec(t.Context(), "GRANT PROCESS, CONNECTION ADMIN ON *.* TO blind IDENTIFIED BY 'blind'",
		"CREATE DEFINER = web PROCEDURE app.variable(v INT) "+body("variable")+" WHERE id = v",
		"CREATE DEFINER = web PROCEDURE app.constant() "+body("constant"),
		"CREATE DEFINER = root@localhost PROCEDURE app.definer() "+body("definer"),
		"CREATE DEFINER = root@localhost FUNCTION app.pause() RETURNS INT RETURN SLEEP(0.4)"))
	consoles := map[string]*actiontest.Console{
		"dba":   actiontest.LabConsole(t, c, "dba", actions.Session{}),
		"blind": actiontest.LabConsole(t, c, "blind", actions.Session{}), // it sees no routine
	}
	for _, one := range []struct {
		account, statement, beside string
		want                       culprit.Sign
	}{
		{"blind", "SELECT app.pause() FROM app.t", "", culprit.NoSign}, // before the first CALL
		{"dba", "CALL app.variable(1)", "", culprit.SignVariable},
		{"dba", "CALL app.constant()", "", culprit.SignBody},
		{"blind", "CALL app.constant()", "", culprit.SignRate},
		{"blind", "CALL app.definer()", "", culprit.SignDefiner},
		{"blind", body("plain"), "", culprit.NoSign},
		{"dba", body("plain"), "CALL app.constant()", culprit.NoSign},
		{"dba", "SELECT app.pause() FROM app.t", "CALL app.constant()", culprit.NoSign},
	} {
		t.Run(one.account+" "+one.statement, func(t *testing.T) {
			send := func(sql string) func() {
				return func() {
					conn, err := web.Conn(t.Context())
					if err == nil { // a cancelled statement would run on, and be seen by the next case
						_, _ = conn.ExecContext(context.WithoutCancel(t.Context()), "USE app")
						_, _ = conn.ExecContext(context.WithoutCancel(t.Context()), sql)
						_ = conn.Close()
					}
				}
			}
			clients(t, 12, send(one.statement))
			clients(t, 5, send(cmp.Or(one.beside, "DO SLEEP(0.1)")))
			time.Sleep(time.Second)
			console := consoles[one.account]
			ids := []string{console.Latest().Nodes[0].ID, console.Latest().Nodes[1].ID}
			if v := Look(t.Context(), console.Runner, Selector{Nodes: ids}); v.Call != one.want || v.victims == 0 {
				t.Errorf("%d victims of %q with the sign %q, want %q", v.victims, v.Form, v.Call, one.want)
			}
		})
	}
}

func TestARealCheckoutThatSharesTheStatementIsSpared(t *testing.T) {
	c, web := startShop(t)
	const shared = "SELECT SLEEP(4) FROM app.t"
	var bought atomic.Int64
	web.SetMaxIdleConns(50)
	clients(t, 20, func() { _, _ = web.ExecContext(t.Context(), shared) })
	clients(t, 4, func() {
		buy, err := web.BeginTx(t.Context(), nil)
		if err == nil {
			_, err = buy.ExecContext(t.Context(), shared)
			err = errors.Join(err, buy.Commit())
		}
		if err != nil && t.Context().Err() == nil {
			t.Errorf("a checkout was hit: %v", err)
		}
		bought.Add(1)
	})
	console := actiontest.LabConsole(t, c, "dba", actions.Session{})
	seen := console.Thread("the storm", func(t *threads.Thread) bool { return t.Query == shared })
	v := Look(t.Context(), console.Runner, Selector{Form: sqltext.Normalise(shared), Nodes: []string{seen.Node.ID}})
	// A copy is killed only after a reading of the transactions has shown it outside one, so this needs several.
	p := v.Plan(console.Latest(), actions.Session{}, Order{Lasts: 15 * time.Second})
	result, _ := console.RunPlan(p)
	if status, _ := StatusOf(p); status.Killed == 0 || status.Spared == 0 || bought.Load() == 0 {
		t.Errorf("want the storm killed and checkouts spared: %+v", result)
	}
}

func TestNoRealClientCommitsTheHalfThatAKillHasLeft(t *testing.T) {
	c, web := startShop(t)
	const pause = "SELECT SLEEP(20) FROM app.t WHERE id = 1"
	var next atomic.Int64
	web.SetMaxIdleConns(50)
	clients(t, 10, func() { // it sends no ROLLBACK, so its next BEGIN would commit the row
		conn, err := web.Conn(t.Context())
		if err != nil {
			return
		}
		defer func() { _ = conn.Close() }()
		for _, sql := range []string{"BEGIN", fmt.Sprintf("INSERT INTO app.t VALUES (%d)", 1+next.Add(1)), pause} {
			_, _ = conn.ExecContext(t.Context(), sql)
		}
	})
	console := actiontest.LabConsole(t, c, "dba", actions.Session{})
	seen := console.Thread("the storm", func(t *threads.Thread) bool { return t.Query == pause })
	v := Look(t.Context(), console.Runner, Selector{Form: sqltext.Normalise(pause), Nodes: []string{seen.Node.ID}})
	p := v.Plan(console.Latest(), actions.Session{}, Order{Lasts: 3 * time.Second})
	result, _ := console.RunPlan(p)
	status, _ := StatusOf(p)
	if rows := actiontest.Scalar(t, c.Node(1), "SELECT COUNT(*) FROM app.t"); rows != "1" || status.Killed < 10 {
		t.Errorf("want all killed, and only the first row; there are %s after %s", rows, result.Text)
	}
}
