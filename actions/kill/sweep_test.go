package kill

import (
	"context"
	"database/sql"
	"encoding/json"
	"fmt"
	"slices"
	"strings"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/galeratop/galeratop/actions"
	"github.com/galeratop/galeratop/collector/db"
	"github.com/galeratop/galeratop/internal/demo"
	"github.com/galeratop/galeratop/internal/testkit/actiontest"
	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/model/overload"
	"github.com/galeratop/galeratop/model/sqltext"
	"github.com/galeratop/galeratop/model/threadfilter"
	"github.com/galeratop/galeratop/model/threads"
)

var ormStart = "SELECT " + strings.Repeat("o.email AS o_email, ", 200) + "o.id FROM orders o WHERE "

var server = &model.Node{ID: "db1", Sample: &model.Sample{Slow: model.Slow{Transactions: &model.Transactions{}}}}

func listed(command, text string) thread {
	t := new(reader).threadOf(db.Row{"7", "70", "web", "web1:1", "app", command, "9000", "", text}, 8000)
	t.Node, t.written = server, model.N(0)
	return t
}

func runs(rest string) thread { return listed("Query", ormStart+rest) }

func with(t thread, change func(*thread)) thread {
	t.Process = new(*t.Process)
	change(&t)
	return t
}

func surveyed(hint Selector, all ...thread) *Survey {
	return surveyOf(hint, []*visit{{reader: reader{node: server}, reading: &reading{threads: all}}})
}

const spared, queryThread, connection = "", "KILL QUERY ID 70", "KILL CONNECTION 7"

// killOf returns what a policy sends to a thread.
func killOf(p policy, t thread) string {
	read := &reading{}
	if !p.covers(read, &t) {
		return spared
	}
	if t.ending, _ = p.decide(read, &t); t.ending == leftAlone {
		return spared
	}
	return statement(&t)
}

func pickOf(t thread, guarded, closes bool) *picked {
	pick := &Pick{Sighting: Sighting{Row: t.Process}, Guarded: guarded}
	return &picked{Picks: Picks{Closes: closes}, open: map[uint64]*Pick{t.ID: pick}}
}

func TestOnlyAPersonsPickTouchesATransactionThatHasChangedARow(t *testing.T) {
	proved := with(runs("id = 1"), func(t *thread) { t.inTransaction = model.Off })
	change := func(f func(*thread)) thread { return with(proved, f) }
	everything, _ := threadfilter.Parse("user=web")
	for name, c := range map[string]struct {
		thread thread
		want   string
	}{
		"a SELECT in autocommit":     {proved, queryThread},
		"it has only read":           {change(func(t *thread) { t.examined = examined{written: model.N(0)} }), queryThread},
		"it has written":             {change(func(t *thread) { t.examined = examined{written: model.N(1)} }), spared},
		"InnoDB's list is cut":       {change(func(t *thread) { t.examined = examined{} }), spared},
		"a write that waits":         {listed("Query", "UPDATE orders SET v = 1"), queryThread},
		"the server has no query ID": {change(func(t *thread) { t.QueryID = model.Num{} }), "KILL QUERY 7"},
		"in a stored function":       {change(func(t *thread) { t.restless = true }), "KILL QUERY 7"},
		"in a CALL":                  {change(func(t *thread) { t.call = overload.SignBody }), spared},
		"in its commit":              {change(func(t *thread) { t.State = "Commit" }), spared},
	} {
		if got := killOf(pickOf(c.thread, true, true), c.thread); (got == spared) != (c.want == spared) {
			t.Errorf("%s: a rule that closes connections sends %q", name, got)
		}
		copies := surveyed(Selector{Form: c.thread.form, Broad: true}, c.thread)
		for step, p := range map[string]policy{
			"one kill":       &once{Survey: copies},
			"repeated kills": repeated{Survey: copies},
			"Ctrl-K":         &once{Survey: surveyed(Selector{Filter: everything}, c.thread)},
			"a watch rule":   pickOf(c.thread, true, false),
		} {
			if got := killOf(p, c.thread); got != c.want {
				t.Errorf("%s, %s: got %q, want %q", name, step, got, c.want)
			}
		}
		if got := killOf(pickOf(c.thread, false, false), c.thread); !strings.HasPrefix(got, "KILL QUERY") {
			t.Errorf("%s: a person who picks it gets %q, want a KILL QUERY", name, got)
		}
	}
}

func TestAListOfTransactionsIsAsOldAsTheLastPauseOfItsReadings(t *testing.T) {
	now := time.Unix(100, 0)
	r := reader{options: &actions.Options{Clock: func() time.Time { return now }}}
	var made time.Time
	for i, pause := range []time.Duration{0, 50, 90, 101, 20} {
		if now = now.Add(pause * time.Millisecond); i == 0 || i == 3 {
			made = now.Add(-innoDBCache)
		}
		if err := r.readList(func() error { return nil }); err != nil || !r.listMade.Equal(made) {
			t.Errorf("after a pause of %d ms, the list is taken to be of %v, want %v", pause, r.listMade, made)
		}
	}
}

func TestNothingOutsideTheSelectorIsHit(t *testing.T) {
	chosen, sleeper := runs("email = 'a'"), listed("Sleep", "")
	sleeper.Time = time.Minute
	of := func(hint Selector, all ...thread) repeated { return repeated{Survey: surveyed(hint, all...)} }
	kill := of(Selector{Form: chosen.form}, chosen)
	limit := surplus{kill, 1}
	idle, table := of(Selector{User: "web", Idle: true}, sleeper), of(Selector{Table: "orders"}, chosen)
	autocommit := with(chosen, func(t *thread) { t.inTransaction = model.Off })
	begun := with(chosen, func(t *thread) { t.inTransaction = model.On })
	narrow := of(Selector{Form: chosen.form}, autocommit, autocommit, begun)
	broad := of(Selector{Form: chosen.form, Broad: true}, autocommit, autocommit, begun)
	mostlyBegun := of(Selector{Form: chosen.form}, autocommit, begun, begun)
	other := with(sleeper, func(t *thread) { t.Host = "web12:1" })
	split := []thread{sleeper, sleeper, sleeper, other, other}
	leak := of(Selector{User: "web", Idle: true}, split...)
	allHosts := of(Selector{User: "web", Idle: true, Broad: true}, split...)
	jammed := &model.Node{Sample: &model.Sample{Status: model.Status{RowLockWaits: model.N(3)}}}
	holds := func(locked, written int64) thread {
		return with(begun, func(t *thread) { t.Node, t.locked, t.written = jammed, locked, model.N(written) })
	}
	job := of(Selector{Form: chosen.form, Holders: true}, holds(20, 20))
	wrote := func(rows model.Num) thread { return with(begun, func(t *thread) { t.written = rows }) }
	for name, c := range map[string]struct {
		policy policy
		thread thread
		want   string
	}{
		"other values":                      {kill, runs("email = 'b'"), queryThread},
		"another end":                       {kill, runs("id = 1"), spared},
		"an end that is unread":             {kill, runs("email = 'b'" + strings.Repeat(" ", 8000)), spared},
		"another account":                   {kill, with(chosen, func(t *thread) { t.User = "Web" }), spared},
		"between two statements":            {kill, sleeper, spared},
		"in autocommit, as most":            {narrow, autocommit, queryThread},
		"after BEGIN, unlike most":          {narrow, begun, spared},
		"not yet known to be in autocommit": {narrow, with(chosen, func(t *thread) { t.unsorted = true }), spared},
		"after BEGIN, and asked for":        {broad, begun, queryThread},
		"after BEGIN, as most":              {mostlyBegun, begun, queryThread},
		"in autocommit, unlike most":        {mostlyBegun, autocommit, spared},
		"the host with 60 %":                {leak, sleeper, connection},
		"the host with 40 %":                {leak, other, spared},
		"the host with 40 %, asked for":     {allHosts, other, connection},
		"it has written much":               {kill, wrote(model.N(30_000)), spared},
		"it may have written":               {kill, wrote(model.Num{}), spared},
		"another shape":                     {table, runs("name LIKE 'a'"), queryThread},
		"a quick lookup": {
			table, with(runs("id = 1"), func(t *thread) { t.Time = time.Millisecond }), spared,
		},
		"a locking read":           {table, runs("id = 1 FOR UPDATE"), spared},
		"a write to the table":     {table, listed("Query", "UPDATE orders SET v = 1"), spared},
		"another table":            {table, listed("Query", "SELECT 'orders' FROM orders2"), spared},
		"idle":                     {idle, sleeper, connection},
		"idle on another host":     {idle, with(sleeper, func(t *thread) { t.Host = "web12:1" }), spared},
		"idle after a read":        {idle, with(sleeper, func(t *thread) { t.listed = true }), connection},
		"idle after a write":       {idle, with(sleeper, func(t *thread) { t.written = model.N(1) }), spared},
		"idle with a lock":         {idle, with(sleeper, func(t *thread) { t.locked = 1 }), spared},
		"unknown transactions":     {idle, with(sleeper, func(t *thread) { t.written = model.Num{} }), spared},
		"between two reads":        {limit, with(listed("Sleep", ""), func(t *thread) { t.listed = true }), spared},
		"a run of the job":         {job, holds(20, 20), connection},
		"a checkout like it":       {job, holds(1, 1), spared},
		"a far larger run":         {job, holds(20, 50_000), spared},
		"a run that blocks nobody": {job, with(holds(20, 20), func(t *thread) { t.Node = server }), spared},
		"not idle":                 {idle, chosen, spared},
		"idle above a limit":       {limit, sleeper, connection},
		"a copy above a limit":     {limit, chosen, connection},
		"at other work":            {limit, runs("id = 1"), spared},
	} {
		if got := killOf(c.policy, c.thread); got != c.want {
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

func TestALastingStepPausesOnceIfCommitsFallInItsFirstMinute(t *testing.T) {
	n := &model.Node{ID: "db1", Link: model.LinkUp, Sample: &model.Sample{}}
	s := &model.Snapshot{Nodes: []*model.Node{n}}
	for name, c := range map[string]struct {
		lasts, age      time.Duration
		before          float64 // a second
		commits         int64   // in 5 s
		writes, settles bool
		lost            int
		want            bool
	}{
		"they have fallen":           {lasts: time.Hour, age: 10 * time.Second, before: 30, commits: 95, want: true},
		"they are a little lower":    {lasts: time.Hour, age: 10 * time.Second, before: 30, commits: 105},
		"only for a moment so far":   {lasts: time.Hour, age: 3 * time.Second, before: 30},
		"after the first minute":     {lasts: time.Hour, age: 70 * time.Second, before: 30},
		"a single kill has no pause": {age: 10 * time.Second, before: 30},
		"from nearly none":           {lasts: time.Hour, age: 10 * time.Second, before: 0.2},
		"the statement commits":      {lasts: time.Hour, age: 10 * time.Second, before: 30, writes: true},
		"a node has just been lost":  {lasts: time.Hour, age: 10 * time.Second, before: 30, lost: 1},
		"old copies still run":       {lasts: time.Hour, age: 10 * time.Second, before: 30, settles: true},
	} {
		now := time.Now()
		v := &Survey{Selector: Selector{Nodes: []string{n.ID}}, Writes: c.writes}
		k := v.kills(Order{Lasts: c.lasts})
		k.began, k.settled, v.before = now.Add(-c.age), now.Add(-c.age), Service{Known: true, Commits: c.before}
		k.serving = 1 + c.lost
		v.meterOf(n.ID).marks = []totals{{at: now.Add(-5 * time.Second)}, {at: now, counters: counters{commits: c.commits}}}
		if paused := k.update(s, Report{Settles: c.settles}).WhenPaused.Known; paused != c.want || k.crew.kills() == c.want {
			t.Errorf("%s: paused %v and kills %v, want a pause: %v", name, paused, k.crew.kills(), c.want)
		}
		Resume(&actions.Plan{Subject: k})
		if k.update(s, Report{}).WhenPaused.Known || !k.crew.kills() {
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
		o := &once{first: map[uint64]bool{7: c.first}, firstAt: began}
		if c.attempt != nil {
			c.attempt.row, c.attempt.at = *old.Process, began
		}
		if got := o.isDue(&reading{answered: began.Add(3 * time.Second)}, &c.now, c.attempt); got != c.want {
			t.Errorf("%s: due %v, want %v", name, got, c.want)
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
			tally, _ := TallyOf(p)
			if result.Stage != actions.Done || tally.CameBack != c.cameBack || tally.Killed < clients || !got.Now.Known {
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
	w := &sweeper{policy: &once{Survey: surveyed(Selector{Form: chosen.form}, chosen)}}
	for name, c := range map[string]struct {
		now  thread
		want bool
	}{
		"it goes on":        {chosen, true},
		"it is gone":        {with(chosen, func(t *thread) { t.ID = 8 }), false},
		"it is idle":        {listed("Sleep", ""), false},
		"at something else": {runs("id = 1"), false},
	} {
		again := &recheck{&reading{threads: []thread{c.now}}, []uint64{7, 8}, time.Now().Add(time.Hour)}
		if hit, err := w.isStillHit(t.Context(), []*thread{&chosen}, again); hit != c.want || err != nil {
			t.Errorf("%s: hit %v, error %v", name, hit, err)
		}
	}
}

// The sweeper has no session, so a KILL would panic.
func TestAKillThatNamesNoQueryIDNeedsASecondReading(t *testing.T) {
	for name, change := range map[string]func(*thread){
		"of a connection":           func(t *thread) { t.ending = whileRunning },
		"of a statement, as on PXC": func(t *thread) { t.ending, t.QueryID = byQuery, model.Num{} },
	} {
		chosen, out := with(runs("email = 'a'"), change), &pass{}
		w := &sweeper{policy: &once{Survey: surveyed(Selector{Form: chosen.form}, chosen)}, stopped: new(atomic.Bool)}
		movedOn := &recheck{&reading{threads: []thread{listed("Sleep", "")}}, []uint64{7}, time.Now().Add(time.Hour)}
		if err := w.killOne(t.Context(), []*thread{&chosen}, movedOn, out); err != nil || out.sent != nil {
			t.Errorf("%s: sent %q, error %v", name, out.sent, err)
		}
	}
}
