//go:build linux

package kill

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/galeratop/galeratop/actions"
	"github.com/galeratop/galeratop/internal/testkit"
	"github.com/galeratop/galeratop/internal/testkit/actiontest"
	"github.com/galeratop/galeratop/internal/testkit/lab/cluster"
	"github.com/galeratop/galeratop/internal/testkit/tier"
	"github.com/galeratop/galeratop/model/overload"
	"github.com/galeratop/galeratop/model/sqltext"
	"github.com/galeratop/galeratop/model/threads"
)

func look(t *testing.T, c *actiontest.Console) *Survey {
	t.Helper()
	seen := c.Thread("the storm", func(t *threads.Thread) bool { return strings.HasPrefix(t.Query, "SELECT SUM") })
	hint := Selector{Form: sqltext.Normalise(actiontest.Scan(1)), User: "web", Nodes: []string{seen.Node.ID}}
	return Look(t.Context(), c.Runner, hint)
}

func TestASweepOnARealCluster(t *testing.T) {
	tier.Nightly(t, tier.Alone)
	c, web := actiontest.StartShop(t)
	web.SetMaxIdleConns(50)
	console := actiontest.LabConsole(t, c, "dba", actions.Session{})
	large, err := web.BeginTx(t.Context(), nil)
	cluster.Must(t, err)
	_, err = large.ExecContext(t.Context(), "INSERT INTO app.t SELECT seq FROM app.seq_2_to_50000")
	cluster.Must(t, err)
	var hitNext atomic.Int64
	actiontest.Repeat(t, 40, func() { // each copy is about to end, and another statement to follow on its connection
		_, _ = web.ExecContext(t.Context(), actiontest.Scan(50_000))
		_, err := web.ExecContext(t.Context(), "SELECT MAX(CRC32(seq)) FROM app.seq_1_to_10000")
		if err != nil && t.Context().Err() == nil {
			hitNext.Add(1)
		}
	})
	p := look(t, console).Plan(console.Latest(), actions.Session{}, Order{Lasts: 20 * time.Second})
	run := console.Start(t.Context(), p)
	time.Sleep(10 * time.Second)
	_, err = large.ExecContext(t.Context(), actiontest.Scan(5_000_000))
	cluster.Must(t, errors.Join(err, large.Rollback()))
	result := run.Result()
	status, _ := TallyOf(p)
	if result.Stage != actions.Done || status.Spared != 1 || status.Killed == 0 {
		t.Errorf("want copies killed and one transaction spared, got %+v", result)
	}
	// The server accepts a query ID until the next statement has got its own, so a starved one lets a few through.
	if share := testkit.Percent(int(hitNext.Load()), status.Killed); share > 1 {
		t.Errorf("%.1f %% of the kills have hit the next statement", share)
	}
}

func TestTheSignsOfACallHoldOnARealServer(t *testing.T) {
	tier.Gate(t)
	c, web := actiontest.StartShop(t)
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
		want                       overload.Sign
	}{
		{"blind", "SELECT app.pause() FROM app.t", "", overload.NoSign}, // before the first CALL
		{"dba", "CALL app.variable(1)", "", overload.SignVariable},
		{"dba", "CALL app.constant()", "", overload.SignBody},
		{"blind", "CALL app.constant()", "", overload.SignRate},
		{"blind", "CALL app.definer()", "", overload.SignDefiner},
		{"blind", body("plain"), "", overload.SignUnread},
		{"dba", body("plain"), "CALL app.constant()", overload.NoSign},
		{"dba", "SELECT app.pause() FROM app.t", "CALL app.constant()", overload.NoSign},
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
			actiontest.Repeat(t, 12, send(one.statement))
			actiontest.Repeat(t, 5, send(cmp.Or(one.beside, "DO SLEEP(0.1)")))
			time.Sleep(time.Second)
			console := consoles[one.account]
			ids := []string{console.Latest().Nodes[0].ID, console.Latest().Nodes[1].ID}
			if v := Look(t.Context(), console.Runner, Selector{Nodes: ids}); v.Call != one.want || len(v.Clients) == 0 {
				t.Errorf("%d copies of %q with the sign %q, want %q", len(v.Clients), v.Form, v.Call, one.want)
			}
		})
	}
}

func TestARealCheckoutThatSharesTheStatementIsSpared(t *testing.T) {
	tier.Gate(t)
	c, web := actiontest.StartShop(t)
	const shared = "SELECT SLEEP(4) FROM app.t"
	var bought atomic.Int64
	web.SetMaxIdleConns(50)
	actiontest.Repeat(t, 20, func() { _, _ = web.ExecContext(t.Context(), shared) })
	actiontest.Repeat(t, 4, func() {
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
	if status, _ := TallyOf(p); status.Killed == 0 || status.Spared == 0 || bought.Load() == 0 {
		t.Errorf("want the storm killed and checkouts spared: %+v", result)
	}
}

func TestNoRealClientCommitsTheHalfThatAKillHasLeft(t *testing.T) {
	tier.Quick(t)
	c, web := actiontest.StartShop(t)
	cluster.Must(t, c.Node(1).Exec(t.Context(), "CREATE TABLE app.log (id SERIAL, v INT)"))
	const first, read = "INSERT INTO app.log (v) VALUES (1)", "SELECT SLEEP(20) FROM app.t"
	console := actiontest.LabConsole(t, c, "dba", actions.Session{})
	for name, one := range map[string]struct {
		before []string
		slow   string
		isHit  bool
	}{
		"a SELECT after a write": {before: []string{"BEGIN", first}, slow: read + " a"},
		"a write after a write":  {before: []string{"BEGIN", first}, slow: "INSERT INTO app.log (v) " + read + " b"},
		"only a SELECT so far":   {before: []string{"BEGIN"}, slow: read + " c", isHit: true},
		"without autocommit":     {before: []string{"SET autocommit = 0"}, slow: read + " d", isHit: true},
		"no table so far":        {before: []string{"BEGIN"}, slow: "SELECT SLEEP(20) e", isHit: true},
		"in autocommit":          {before: []string{"SET autocommit = 1"}, slow: read + " f", isHit: true},
	} {
		t.Run(name, func(t *testing.T) {
			var errs, kept atomic.Int64
			actiontest.Repeat(t, 6, func() { // it sends no ROLLBACK, so its next BEGIN would commit the row
				conn, err := web.Conn(t.Context())
				if err != nil {
					return
				}
				defer func() { _ = conn.Close() }()
				for _, sql := range append(one.before, one.slow) {
					_, err = conn.ExecContext(t.Context(), sql)
				}
				if err == nil || t.Context().Err() != nil {
					return
				}
				errs.Add(1)
				if _, err := conn.ExecContext(t.Context(), "BEGIN NOT ATOMIC COMMIT; END"); err == nil {
					kept.Add(1)
				}
			})
			seen := console.Thread("the storm", func(t *threads.Thread) bool { return t.Query == one.slow })
			hint := Selector{Form: sqltext.Normalise(one.slow), Nodes: []string{seen.Node.ID}}
			p := Look(t.Context(), console.Runner, hint).Plan(console.Latest(), actions.Session{}, Order{Lasts: 3 * time.Second})
			result, _ := console.RunPlan(p)
			rows := actiontest.Scalar(t, c.Node(1), "SELECT COUNT(*) FROM app.log")
			if rows != "0" || (errs.Load() > 0) != one.isHit || (kept.Load() > 0) != one.isHit {
				t.Errorf("%s rows, and %d of %d clients have kept their connection; want no row, and a hit: %v. %s",
					rows, kept.Load(), errs.Load(), one.isHit, result.Text)
			}
		})
	}
}
