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
	return surveyOf(hint, []*visit{{reader: reader{node: server}, reading: &reading{threads: all}}})
}

func TestNothingOutsideTheSelectorIsHit(t *testing.T) {
	const spared, query, connection = "", "KILL QUERY ID 70", "KILL CONNECTION 7"
	chosen, sleeper := runs("email = 'a'"), listed("web", "Sleep", "")
	statement := surveyed(Selector{Form: chosen.form}, chosen)
	kill, limit := &job{Survey: statement}, &job{Survey: statement, limit: 1}
	idle := &job{Survey: surveyed(Selector{User: "web", Idle: true}, sleeper)}
	table := &job{Survey: surveyed(Selector{Table: "orders"}, chosen)}
	wrote := func(rows model.Num) thread { return with(chosen, func(t *thread) { t.written = rows }) }
	for name, c := range map[string]struct {
		job    *job
		thread thread
		want   string
	}{
		"other values":           {kill, runs("email = 'b'"), query},
		"another end":            {kill, runs("id = 1"), spared},
		"an end that is unread":  {kill, runs("email = 'b'" + strings.Repeat(" ", 8000)), spared},
		"another account":        {kill, with(chosen, func(t *thread) { t.User = "Web" }), spared},
		"in its commit":          {kill, with(chosen, func(t *thread) { t.State = "Commit" }), spared},
		"between two statements": {kill, sleeper, spared},
		"at its next statement":  {kill, with(chosen, func(t *thread) { t.movedOn = true }), spared},
		"it has written":         {kill, wrote(model.N(1)), connection},
		"it has written much":    {kill, wrote(model.N(30_000)), spared},
		"it may have written":    {kill, wrote(model.Num{}), spared},
		"in a routine":           {kill, with(chosen, func(t *thread) { t.Host = "%:1" }), connection},
		"another shape":          {table, runs("name LIKE 'a'"), query},
		"a quick lookup":         {table, with(runs("id = 1"), func(t *thread) { t.Time = time.Millisecond }), spared},
		"a locking read":         {table, runs("id = 1 FOR UPDATE"), spared},
		"a write to the table":   {table, listed("web", "Query", "UPDATE orders SET v = 1"), spared},
		"another table":          {table, listed("web", "Query", "SELECT 'orders' FROM orders2"), spared},
		"idle":                   {idle, sleeper, connection},
		"idle on another host":   {idle, with(sleeper, func(t *thread) { t.Host = "web12:1" }), spared},
		"idle in a transaction":  {idle, with(sleeper, func(t *thread) { t.Trx = &model.Transaction{} }), spared},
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

func TestTheEffectFollowsFromTheService(t *testing.T) {
	storm := Service{Commits: 10, Reads: 30, Waiting: 82, copies: 80, completed: 30}
	sale := Service{Commits: 1.5, Refused: 30, Waiting: 58, copies: 58, completed: 6, full: true}
	served, harmless := Service{Commits: 12, Waiting: 3, copies: 3}, Service{Commits: 60, Waiting: 30, copies: 30}
	for name, c := range map[string]struct {
		before, now Service
		want        Effect
	}{
		"the checkout is back":        {storm, Service{Commits: 60, Reads: 180, Waiting: 2, copies: 1}, Helped},
		"retries repeat their reads":  {storm, Service{Commits: 15, Reads: 900, Waiting: 80, copies: 78}, Unchanged},
		"logins get in again":         {sale, served, Helped},
		"some logins are refused":     {sale, Service{Commits: 12, Refused: 0.5}, Partly},
		"a limit shuts out the shop":  {served, Service{Commits: 7, Refused: 85}, Worse},
		"a limit on the load alone":   {storm, Service{Commits: 60, Refused: 80, copies: 1}, Partly},
		"only our own counter is low": {harmless, Service{Commits: 62}, Unchanged},
		"the checkout needs it":       {harmless, Service{Commits: 5}, Worse},
		"a few commits by chance":     {Service{Commits: 0.4, Waiting: 9, copies: 9}, Service{Commits: 1}, Unchanged},
	} {
		c.before.Known, c.before.seconds, c.now.Known, c.now.seconds = true, 3, true, 6
		if got := effectOf(&c.before, &c.now); got != c.want {
			t.Errorf("%s: effect %d, want %d", name, got, c.want)
		}
	}
}

func TestTheLimitIsProposedOnlyForAnAccountOfItsOwn(t *testing.T) {
	storm, buys := runs("email = 'a'"), listed("till", "Query", "INSERT INTO carts VALUES ()")
	for name, c := range map[string]struct {
		effect Effect
		beside []thread
		want   Step
	}{
		"another account buys":    {Unchanged, []thread{buys}, Limit},
		"the same account does":   {Unchanged, []thread{buys, runs("id = 1")}, Explain},
		"nobody was seen to":      {Unchanged, nil, Explain},
		"another one only reads":  {Unchanged, []thread{listed("report", "Query", "SELECT 1 FROM carts")}, Explain},
		"the kills have helped":   {Helped, []thread{buys}, Explain},
		"they have made it worse": {Worse, []thread{buys}, Undo},
	} {
		j := &job{Survey: surveyed(Selector{Form: storm.form}, append(c.beside, storm)...), Order: Order{Lasts: time.Minute}}
		j.before = Service{Commits: 5, copies: 80}
		j.status = Status{Effect: c.effect, Now: j.before}
		if got := j.next(&model.Snapshot{}); got != c.want {
			t.Errorf("%s: step %d, want %d", name, got, c.want)
		}
	}
}

func TestAnOverloadThatEndsByItselfIsNotClaimed(t *testing.T) {
	for name, c := range map[string]struct {
		killed int
		inVain bool
		want   Effect
	}{
		"the kills have ended it": {90, false, Helped}, "nothing was killed": {0, false, Gone},
		"they had not helped": {5000, true, Gone},
	} {
		j := &job{Survey: surveyed(Selector{}, runs("id = 1")), Order: Order{Lasts: time.Minute}}
		j.inVain, j.lastKill = c.inVain, time.Now().Add(-10*time.Second)
		j.before = Service{Known: true, Commits: 20, copies: 80, seconds: 5}
		j.status = Status{Killed: c.killed, Before: j.before, Now: Service{Known: true, Commits: 110, seconds: 5}}
		if got := j.effect(); got != c.want {
			t.Errorf("%s: effect %d, want %d", name, got, c.want)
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

func TestASweepLeadsOn(t *testing.T) {
	const while = 12 * time.Second
	for name, c := range map[string]struct {
		flavour      model.Flavour
		lasts, pause time.Duration
		want         Step
	}{
		"once, and they stay away":     {model.FlavourMariaDB, 0, time.Hour, NoStep},
		"once, and they come back":     {model.FlavourMariaDB, 0, time.Second, KeepKilling},
		"for a while, to nobody's use": {model.FlavourPXC, while, time.Second, Undo},
		"for a while, and they retry":  {model.FlavourMariaDB, while, 0, Limit},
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
			if got, _ := StatusOf(p); result.Stage != actions.Done || got.Next != c.want || got.Killed < clients {
				t.Errorf("%s: step %d, want %d, after %s\n%+v\n%+v", name, got.Next, c.want, result.Text, got.Before, got.Now)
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
