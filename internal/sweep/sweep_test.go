package sweep

import (
	"context"
	"database/sql"
	"encoding/json"
	"fmt"
	"slices"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/galeratop/galeratop/actions"
	"github.com/galeratop/galeratop/collector/ask"
	"github.com/galeratop/galeratop/demo"
	"github.com/galeratop/galeratop/internal/clue/culprit"
	"github.com/galeratop/galeratop/internal/testkit/actiontest"
	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/sqltext"
	"github.com/galeratop/galeratop/threads"
)

func TestMain(m *testing.M) { actiontest.Main(m) }

var ormStart = "SELECT " + strings.Repeat("o.email AS o_email, ", 200) + "o.id FROM orders o WHERE "

var server = &model.Node{ID: "db1", Sample: &model.Sample{Slow: model.Slow{Transactions: &model.Transactions{}}}}

func listed(user, command, text string) thread {
	t := new(reader).threadOf(ask.Row{"7", "70", user, "web1:1", "app", command, "9000", "", text}, 8000)
	t.Node, t.written = server, model.N(0)
	return t
}

func runs(rest string) thread { return listed("web", "Query", ormStart+rest) }

func with(t thread, change func(*thread)) thread {
	t.Process = new(*t.Process)
	change(&t)
	return t
}

func surveyed(hint Selector, all ...thread) *Survey {
	v, _ := surveyOf(hint, []*visit{{reader: reader{node: server}, reading: &reading{threads: all}}})
	return v
}

func TestNothingOutsideTheSelectorIsHit(t *testing.T) {
	const spared, query, connection = "", "KILL QUERY ID 70", "KILL CONNECTION 7"
	chosen, sleeper := runs("email = 'a'"), listed("web", "Sleep", "")
	sleeper.Time = time.Minute
	statement := surveyed(Selector{Form: chosen.form}, chosen)
	kill, limit := &job{Survey: statement}, &job{Survey: statement, limit: 1}
	idle := &job{Survey: surveyed(Selector{User: "web", Idle: true}, sleeper)}
	table := &job{Survey: surveyed(Selector{Table: "orders"}, chosen)}
	autocommit := with(chosen, func(t *thread) { t.inTransaction = model.Off })
	begun := with(chosen, func(t *thread) { t.inTransaction = model.On })
	narrow := &job{Survey: surveyed(Selector{Form: chosen.form}, autocommit, autocommit, begun)}
	broad := &job{Survey: surveyed(Selector{Form: chosen.form, Broad: true}, autocommit, autocommit, begun)}
	mostlyBegun := &job{Survey: surveyed(Selector{Form: chosen.form}, autocommit, begun, begun)}
	called := with(chosen, func(t *thread) { t.call, t.written = culprit.SignBody, model.N(1) })
	warned := &job{Survey: surveyed(Selector{Form: chosen.form}, called)}
	update := with(listed("web", "Query", "UPDATE orders SET v = 1"), func(t *thread) { t.written = model.N(5) })
	writes := &job{Survey: surveyed(Selector{Form: update.form}, update)}
	other := with(sleeper, func(t *thread) { t.Host = "web12:1" })
	split := []thread{sleeper, sleeper, sleeper, other, other}
	leak := &job{Survey: surveyed(Selector{User: "web", Idle: true}, split...)}
	allHosts := &job{Survey: surveyed(Selector{User: "web", Idle: true, Broad: true}, split...)}
	rule := &job{Survey: &Survey{terms: statement.terms, byRule: true}}
	wrote := func(rows model.Num) thread { return with(chosen, func(t *thread) { t.written = rows }) }
	for name, c := range map[string]struct {
		job    *job
		thread thread
		want   string
	}{
		"other values":                      {kill, runs("email = 'b'"), query},
		"another end":                       {kill, runs("id = 1"), spared},
		"an end that is unread":             {kill, runs("email = 'b'" + strings.Repeat(" ", 8000)), spared},
		"another account":                   {kill, with(chosen, func(t *thread) { t.User = "Web" }), spared},
		"in its commit":                     {kill, with(chosen, func(t *thread) { t.State = "Commit" }), spared},
		"between two statements":            {kill, sleeper, spared},
		"in a stored function":              {kill, with(chosen, func(t *thread) { t.restless = true }), "KILL QUERY 7"},
		"in autocommit, as most":            {narrow, autocommit, query},
		"after BEGIN, unlike most":          {narrow, begun, spared},
		"not yet known to be in autocommit": {narrow, chosen, spared},
		"after BEGIN, and asked for":        {broad, begun, query},
		"after BEGIN, as most":              {mostlyBegun, begun, query},
		"a write that may be committing":    {writes, update, query},
		"in a CALL":                         {kill, called, spared},
		"in a CALL, for a watch rule":       {rule, called, spared},
		"in a CALL, after a warning":        {warned, called, query},
		"the host with 60 %":                {leak, sleeper, connection},
		"the host with 40 %":                {leak, other, spared},
		"the host with 40 %, asked for":     {allHosts, other, connection},
		"it has written":                    {kill, wrote(model.N(1)), connection},
		"it has written much":               {kill, wrote(model.N(30_000)), spared},
		"it may have written":               {kill, wrote(model.Num{}), spared},
		"another shape":                     {table, runs("name LIKE 'a'"), query},
		"a quick lookup": {
			table, with(runs("id = 1"), func(t *thread) { t.Time = time.Millisecond }), spared,
		},
		"a locking read":        {table, runs("id = 1 FOR UPDATE"), spared},
		"a write to the table":  {table, listed("web", "Query", "UPDATE orders SET v = 1"), spared},
		"another table":         {table, listed("web", "Query", "SELECT 'orders' FROM orders2"), spared},
		"idle":                  {idle, sleeper, connection},
		"idle on another host":  {idle, with(sleeper, func(t *thread) { t.Host = "web12:1" }), spared},
		"idle in a transaction": {idle, with(sleeper, func(t *thread) { t.Trx = &model.Transaction{} }), spared},
		"unknown transactions": {
			idle, with(sleeper, func(t *thread) { t.Node = &model.Node{Sample: &model.Sample{}} }), "",
		},
		"outdated transactions": {idle, with(sleeper, func(t *thread) { t.Time = 6 * time.Second }), spared},
		"not idle":              {idle, chosen, spared},
		"idle above a limit":    {limit, sleeper, connection},
		"at other work":         {limit, runs("id = 1"), spared},
	} {
		got := spared
		if c.job.hits(&reading{sinceTransactions: 7 * time.Second}, &c.thread) {
			got = (&sweeper{job: c.job}).statement(&c.thread)
		}
		if got != c.want {
			t.Errorf("%s: got %q, want %q", name, got, c.want)
		}
	}
}

func TestACutHintBecomesTheCommonestWholeStatement(t *testing.T) {
	storm, twin := runs("email = 'a'"), runs("id = 1")
	other := with(storm, func(t *thread) { t.User = "report" })
	v := surveyed(Selector{Form: sqltext.Normalise(ormStart[:100] + "…"), Together: true}, twin, other, storm, storm)
	if v.User != "web" || v.Form != storm.form || v.victims != 2 {
		t.Errorf("%d victims of %s, want the two copies of web", v.victims, v.User)
	}
	if !slices.Equal(v.Others(), []string{twin.form}) || v.spared[otherAccount] != 1 {
		t.Errorf("%d other statements and %v spared, want one of each", len(v.Others()), v.spared)
	}
}

func TestShapesThatShareATableAreOfferedTogether(t *testing.T) {
	all := make([]thread, 70)
	for i := range all {
		all[i] = runs(fmt.Sprintf("c%d = 1", i))
	}
	for together, want := range map[bool]int{true: 70, false: 1} {
		v := surveyed(Selector{Form: all[0].form, Together: together}, all...)
		if v.victims != want || v.Related != "orders" {
			t.Errorf("%d victims on %q, want %d on orders", v.victims, v.Related, want)
		}
	}
}

func TestRepeatedKillsPauseOnceIfCommitsFallInTheirFirstMinute(t *testing.T) {
	n := &model.Node{ID: "db1", Link: model.LinkUp, Sample: &model.Sample{}}
	s := &model.Snapshot{Nodes: []*model.Node{n}}
	for name, c := range map[string]struct {
		lasts, age time.Duration
		commits    int64 // in 5 s; there were 30 a second before
		want       bool
	}{
		"they have fallen":           {time.Hour, 10 * time.Second, 95, true},
		"they are a little lower":    {time.Hour, 10 * time.Second, 105, false},
		"only for a moment so far":   {time.Hour, 3 * time.Second, 0, false},
		"after the first minute":     {time.Hour, 70 * time.Second, 0, false},
		"a single kill has no pause": {0, 10 * time.Second, 0, false},
	} {
		now := time.Now()
		j := &job{Survey: &Survey{Selector: Selector{Nodes: []string{n.ID}}}, Order: Order{Lasts: c.lasts}, runs: true}
		j.began, j.before = now.Add(-c.age), Service{Known: true, Commits: 30}
		j.meterOf(n.ID).marks = []totals{{at: now.Add(-5 * time.Second)}, {at: now, counters: counters{commits: c.commits}}}
		w := &sweeper{job: j}
		if paused := j.update(s).WhenPaused.Known; paused != c.want || w.kills() == c.want {
			t.Errorf("%s: paused %v and kills %v, want a pause: %v", name, paused, w.kills(), c.want)
		}
		Resume(&actions.Plan{Subject: j})
		if j.update(s).WhenPaused.Known || !w.kills() {
			t.Errorf("%s: want no pause once the kills are resumed", name)
		}
	}
}

func TestASingleKillHitsEachOfItsConnectionsOnce(t *testing.T) {
	began, young := time.Now(), with(runs("id = 1"), func(t *thread) { t.Time = time.Second })
	old, nextStep := runs("id = 1"), with(runs("id = 1"), func(t *thread) { t.QueryID = model.N(71) })
	for name, c := range map[string]struct {
		first   bool
		attempt *attempt
		now     thread
		want    bool
	}{
		"it ran a copy at first":            {true, nil, young, true},
		"it has come later":                 {false, nil, young, false},
		"its copy was there, but not shown": {false, nil, old, true},
		"its KILL came too late":            {true, &attempt{misses: 1}, young, true},
		"its KILLs always come too late":    {true, &attempt{misses: 10}, young, false},
		"it was hit, and is ending":         {true, &attempt{hits: 1}, old, false},
		"it was hit, and runs a new copy":   {true, &attempt{hits: 1}, with(nextStep, func(t *thread) { t.Time = 0 }), false},
		"its routine has forgotten the hit": {true, &attempt{hits: 1}, nextStep, true},
	} {
		w := &sweeper{job: &job{}, first: map[uint64]bool{7: c.first}, firstAt: began, attempts: map[uint64]*attempt{}}
		if c.attempt != nil {
			c.attempt.row, c.attempt.at, w.attempts[7] = *old.Process, began, c.attempt
		}
		if got := w.isDue(&reading{answered: began.Add(3 * time.Second)}, &c.now); got != c.want {
			t.Errorf("%s: due %v, want %v", name, got, c.want)
		}
	}
}

func TestALimitNeverRaisesTheGlobalOne(t *testing.T) {
	for _, c := range []struct{ global, own, limit, changes int64 }{
		{0, 0, 8, 1}, {20, 0, 8, 1}, {5, 0, 8, 0}, {-1, 0, 8, 0}, {5, 90, 8, 1}, {0, 4, 8, 0},
	} {
		v := &Survey{globalLimit: c.global, Accounts: []Account{{"%", c.own}}}
		if got := len(v.changes(c.limit)); got != int(c.changes) {
			t.Errorf("%+v: %d accounts are changed", c, got)
		}
	}
}

func TestNoStreamOfKillsGoesToAReleaseThatOrdersThem(t *testing.T) {
	for version, want := range map[string]bool{
		"10.4.21": false, "10.5.21": true, "10.5.22": false, "10.6.12": true, "10.11.4": true, "10.11.5": false,
	} {
		n := &model.Node{ID: "db1", Link: model.LinkUp, Sample: &model.Sample{
			Server: model.Server{Flavour: model.FlavourMariaDB, Release: model.ParseRelease(version)},
			Status: model.Status{ClusterStatus: model.Primary},
		}}
		v, s := surveyed(Selector{}, runs("id = 1")), &model.Snapshot{Nodes: []*model.Node{n}}
		if code := v.Plan(s, actions.Session{}, Order{Lasts: time.Minute}).RefusalCode(); (code == codeOrderedKills) != want {
			t.Errorf("%s: refused with %q; want a refusal: %v", version, code, want)
		}
	}
}

func TestASweepSaysWhetherTheStatementHasComeBack(t *testing.T) {
	const while = 12 * time.Second
	for name, c := range map[string]struct {
		flavour      model.Flavour
		lasts, pause time.Duration
		cameBack     bool
	}{
		"once, and they stay away":    {model.FlavourMariaDB, 0, time.Hour, false},
		"once, and they come back":    {model.FlavourMariaDB, 0, time.Second, true},
		"for a while, on PXC":         {model.FlavourPXC, while, time.Second, false},
		"for a while, and they retry": {model.FlavourMariaDB, while, 0, false},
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
			p := v.Plan(console.Latest(), actions.Session{}, Order{Lasts: c.lasts})
			result, _ := console.RunPlan(p)
			got, _ := StatusOf(p)
			if result.Stage != actions.Done || got.CameBack != c.cameBack || got.Killed < clients || !got.Now.Known {
				t.Errorf("%s: want it done and measured, and come back %v: %s\n%+v", name, c.cameBack, result.Text, got.Now)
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

func TestOneReadingDecidesOnEachVictimOfItsBatch(t *testing.T) {
	chosen := runs("email = 'a'")
	w := &sweeper{job: &job{Survey: surveyed(Selector{Form: chosen.form}, chosen)}}
	for name, c := range map[string]struct {
		now  thread
		want bool
	}{
		"it goes on":        {chosen, true},
		"it is gone":        {with(chosen, func(t *thread) { t.ID = 8 }), false},
		"it is idle":        {listed("web", "Sleep", ""), false},
		"at something else": {runs("id = 1"), false},
	} {
		again := &recheck{&reading{threads: []thread{c.now}}, []uint64{7, 8}, time.Now().Add(time.Hour)}
		if hit, err := w.isStillHit(t.Context(), []*thread{&chosen}, again); hit != c.want || err != nil {
			t.Errorf("%s: hit %v, error %v", name, hit, err)
		}
	}
}
