package sweep

import (
	"context"
	"database/sql"
	"encoding/json"
	"slices"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/galeratop/galeratop/actions"
	"github.com/galeratop/galeratop/collector/ask"
	"github.com/galeratop/galeratop/demo"
	"github.com/galeratop/galeratop/internal/testkit/actiontest"
	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/sqltext"
	"github.com/galeratop/galeratop/threads"
)

func TestMain(m *testing.M) { actiontest.Main(m) }

var ormStart = "SELECT " + strings.Repeat("o.email AS o_email, ", 200) + "o.id FROM orders o WHERE "

func listed(user, command, state, text string) thread {
	return new(reader).threadOf(ask.Row{"7", "70", user, "web1:1", "app", command, "9000", state, text}, 8000)
}

func TestNothingOutsideTheSelectorIsHit(t *testing.T) {
	chosen, sleeper := listed("web", "Query", "Sending data", ormStart+"email = 'a'"), listed("web", "Sleep", "", "")
	statement := &Survey{Selector: Selector{User: "web", Form: chosen.form}}
	kill, limit := &job{Survey: statement}, &job{Survey: statement, limit: 1}
	idle := &job{Survey: &Survey{Selector: Selector{User: "web", Idle: true}}}
	known := reading{transactions: transactions{complete: true}}
	open, outdated := known, known
	open.changed, outdated.sinceTransactions = map[uint64]int64{7: 0}, time.Minute
	runs := func(rest string) thread { return listed("web", "Query", "", ormStart+rest) }
	for name, c := range map[string]struct {
		job     *job
		reading reading
		thread  thread
		hit     bool
	}{
		"other values":           {kill, known, runs("email = 'b'"), true},
		"another end":            {kill, known, runs("id = 1"), false},
		"an end that is unread":  {kill, known, runs("email = 'b'" + strings.Repeat(" ", 8000)), false},
		"another account":        {kill, known, listed("Web", "Query", "", ormStart+"email = 'a'"), false},
		"in its commit":          {kill, known, listed("web", "Query", "Commit", ormStart+"email = 'a'"), false},
		"between two statements": {kill, known, sleeper, false},
		"idle":                   {idle, known, sleeper, true},
		"idle in a transaction":  {idle, open, sleeper, false},
		"unknown transactions":   {idle, reading{}, sleeper, false},
		"outdated transactions":  {idle, outdated, sleeper, false},
		"not idle":               {idle, known, chosen, false},
		"idle above a limit":     {limit, known, sleeper, true},
		"at other work":          {limit, known, runs("id = 1"), false},
	} {
		if got := c.job.hits(&c.reading, &c.thread); got != c.hit {
			t.Errorf("%s: hit: %v", name, got)
		}
	}
}

func TestACutHintBecomesTheCommonestWholeStatement(t *testing.T) {
	storm, twin := listed("web", "Query", "", ormStart+"email = 'a'"), listed("web", "Query", "", ormStart+"id = 1")
	other := listed("report", "Query", "", ormStart+"email = 'a'")
	v := surveyOf(Selector{Form: sqltext.Normalise(ormStart[:100] + "…")}, []*visit{
		{node: &model.Node{ID: "db1"}, reading: &reading{threads: []thread{twin, other, storm, storm}}},
		{node: &model.Node{ID: "db2"}, reading: &reading{threads: []thread{other}}},
		{node: &model.Node{ID: "db3"}, reading: &reading{threads: []thread{storm}}},
	})
	if v.User != "web" || v.Form != storm.form || v.victims != 3 || !slices.Equal(v.Nodes, []string{"db1", "db3"}) {
		t.Errorf("%d of %s on %v", v.victims, v.User, v.Nodes)
	}
	if !slices.Equal(v.Others, []string{twin.form}) || v.spared[otherAccount] != 2 {
		t.Errorf("%d other statements, and %v spared", len(v.Others), v.spared)
	}
}

func TestASweepSaysWhetherItHasHelped(t *testing.T) {
	for name, c := range map[string]struct {
		flavour      model.Flavour
		lasts, pause time.Duration
		want         Effect
	}{
		"once, and they stay away":    {model.FlavourMariaDB, 0, time.Hour, Helped},
		"once, and they come back":    {model.FlavourMariaDB, 0, time.Second, CameBack},
		"for a while, and they pause": {model.FlavourPXC, 8 * time.Second, time.Second, Helped},
		"for a while, and they retry": {model.FlavourMariaDB, 8 * time.Second, 0, CameBack},
	} {
		synctest.Test(t, func(t *testing.T) {
			const clients = 8
			console, sim := actiontest.Simulated(t, demo.Options{Flavour: c.flavour}, actions.Session{})
			for range clients {
				go sleepAgain(t.Context(), actiontest.Client(t, sim, 1), c.pause)
			}
			seen := console.Thread("a client", func(t *threads.Thread) bool {
				return t.State == "User sleep" && t.Time > time.Second
			})
			v := Look(t.Context(), console.Runner, Selector{Form: "select sleep(?)", Nodes: []string{seen.Node.ID}})
			time.Sleep(6 * time.Second) // the person reads, and all that were seen end
			p := v.Plan(console.Latest(), actions.Session{}, c.lasts)
			result, _ := console.RunPlan(p)
			if got, _ := StatusOf(p); result.Stage != actions.Done || got.Effect != c.want || got.Killed < clients {
				t.Errorf("%s: %+v", name, result)
			}
			if log, _ := json.Marshal(console.Log()); strings.Contains(strings.ToLower(string(log)), "sleep(") {
				t.Errorf("%s: the audit log has the statement", name)
			}
		})
	}
}

// sleepAgain is a client that pauses only after an error.
func sleepAgain(ctx context.Context, db *sql.DB, pause time.Duration) {
	for ctx.Err() == nil {
		if _, err := db.ExecContext(ctx, "SELECT SLEEP(3.37)"); err != nil {
			select {
			case <-time.After(pause):
			case <-ctx.Done():
			}
		}
	}
}
