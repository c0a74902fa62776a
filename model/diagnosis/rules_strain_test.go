package diagnosis

import (
	"fmt"
	"testing"
	"time"

	"github.com/galeratop/galeratop/internal/testkit/modeltest"
	"github.com/galeratop/galeratop/model"
)

const (
	scanText   = "SELECT COUNT(*) FROM orders WHERE note = %d"
	lookupText = "SELECT * FROM customers WHERE id = %d"
)

func runs(n *model.Node, clients int, state, text string) {
	for range clients {
		id := 100 + len(n.Sample.Processes.Rows)
		modeltest.AddThreads(n, model.Process{
			ID: uint64(id), User: "app", Host: "web1", DB: "shop", Command: "Query", State: state, Query: fmt.Sprintf(text, id),
		})
	}
}

func scanning(clients int, state string) change {
	return func(_ int, _, b, _ *model.Node) { runs(b, clients, state, scanText) }
}

func hostWith(cores, used float64) change {
	return func(_ int, _, b, _ *model.Node) {
		b.Host = &model.HostUsage{Reading: model.Reading{At: b.Sample.At}, Cores: model.R(cores), CPU: model.R(used), ServerCPU: model.R(used)}
	}
}

func serverWith(poolSize string, origin model.Origin, rows, misses float64) change {
	return func(_ int, _, b, _ *model.Node) {
		b.Sample.Slow.Settings = &model.Settings{Rows: map[string]model.Assignment{"thread_pool_size": {Value: poolSize, Origin: origin}}}
		b.Sample.Slow.Usage = &model.Usage{RowsRead: model.R(rows), RowsScanned: model.R(rows), PoolMisses: model.R(misses)}
	}
}

func wantNone(t *testing.T, id string, seconds int, cases map[string]change) {
	t.Helper()
	for name, do := range cases {
		s := diagnosed(Rules(), seconds, do)
		if f := findingOf(s, id); f != nil {
			t.Errorf("%s: %s", name, f.Title)
		}
		if s.Pending {
			t.Errorf("%s: a check would still wait", name)
		}
	}
}

func TestASaturatedNodeIsFound(t *testing.T) {
	twelve, small := scanning(12, "Sending data"), serverWith("2", model.OriginAuto, 5e6, 0)
	mixed := func(_ int, _, b, _ *model.Node) {
		for i := range 12 {
			runs(b, 1, "Sending data", fmt.Sprintf("SELECT * FROM t%d WHERE id = %%d", i))
		}
	}
	checkRules(t, []ruleCase{
		{rule: "saturated", name: "by its host", facts: "db2 12 2 100% orders", level: model.LevelWarning, bad: together(twelve, hostWith(2, 1))},
		{rule: "saturated", name: "by SQL", facts: "db2 12 2 100% orders", level: model.LevelWarning, bad: together(twelve, small)},
		{rule: "saturated", name: "by many statements", facts: "db2 12 0.5", level: model.LevelWarning, bad: together(mixed, hostWith(0.5, 1))},
	})
	wantNone(t, "saturated", 12, map[string]change{
		"a big host":           together(twelve, hostWith(32, 0.4)),
		"a big, full host":     together(twelve, hostWith(12, 1)),
		"a big server":         together(twelve, serverWith("32", model.OriginAuto, 5e7, 0)),
		"unknown cores":        together(twelve, serverWith("2", model.OriginFile, 5e6, 0)),
		"no settings":          twelve,
		"the host is idle":     together(twelve, small, hostWith(2, 0.3)),
		"reading from disk":    together(twelve, serverWith("2", model.OriginAuto, 1e5, 900)),
		"getting nowhere":      together(twelve, serverWith("2", model.OriginAuto, 10, 0)),
		"asleep":               together(scanning(12, "User sleep"), hostWith(2, 1)),
		"held by flow control": together(scanning(12, "Waiting for certification"), hostWith(2, 1)),
		"held by the network":  together(scanning(12, "Writing to net"), hostWith(2, 1)),
		"held by row locks": together(hostWith(2, 1), func(_ int, _, b, _ *model.Node) {
			runs(b, 12, "Updating", "UPDATE t SET v = 1 WHERE id = %d")
			b.Sample.Status.RowLockWaits = model.N(11)
		}),
		"bursts": together(hostWith(2, 1), func(i int, _, b, _ *model.Node) { runs(b, 12*(i%4/2)*(i/4%2), "Sending data", scanText) }),
	})
}

func TestSaturationTakesThePlaceOfThePile(t *testing.T) {
	long := func(_ int, _, b, _ *model.Node) {
		for i := range b.Sample.Processes.Rows {
			b.Sample.Processes.Rows[i].Time = 20 * time.Second
		}
	}
	if got := ids(diagnosed(Rules(), 12, together(scanning(12, "Sending data"), long, hostWith(2, 1)))); got != "warning saturated" {
		t.Error(got)
	}
}

// history is what the digests hold of a statement: since when, and what a call cost until the test began and since.
type history struct {
	age                 time.Duration
	took, takes         time.Duration
	examined, examining int64
}

func digesting(scan, rest history, on ...int) change {
	return func(second int, a, b, c *model.Node) {
		read := int64(second - second%5)
		row := func(text string, h history) model.Digest {
			const earlier, rate = 100_000, 10
			return model.Digest{
				ID: text, Text: fmt.Sprintf(text, 1), Age: h.age + time.Duration(read)*time.Second, Calls: earlier + rate*read,
				Total: earlier*h.took + time.Duration(rate*read)*h.takes, Examined: earlier*h.examined + rate*read*h.examining,
			}
		}
		for _, i := range on {
			s := []*model.Node{a, b, c}[i].Sample
			s.Server.PerfSchema = model.On
			s.Slow.Digests = &model.Digests{
				Reading: model.Reading{At: modeltest.HealthyStart.Add(time.Duration(read) * time.Second)},
				Rows:    []model.Digest{row(scanText, scan), row(lookupText, rest), row("SELECT %d", history{age: 100 * time.Hour})},
			}
		}
	}
}

func TestAChangedStatementIsFoundByDigests(t *testing.T) {
	const ms, day = time.Millisecond, 24 * time.Hour
	four := scanning(4, "Sending data")
	usual, fresh := history{day, ms, ms, 1, 1}, history{5 * time.Minute, 400 * ms, 400 * ms, 1e6, 1e6}
	everywhere := func(_ int, a, b, c *model.Node) {
		allOf(func(n *model.Node) { runs(n, 4, "Sending data", scanText) }, a, b, c)
	}
	const id = "statement-changed"
	checkRules(t, []ruleCase{
		{
			rule: id, name: "new", facts: "all orders", level: model.LevelNotice,
			bad: together(everywhere, digesting(fresh, usual, 0, 1, 2)),
		},
		{
			rule: id, name: "a lost index", facts: "400 db2 orders", level: model.LevelWarning,
			bad: together(four, digesting(history{day, ms, 400 * ms, 1, 1e6}, history{day, ms, 90 * ms, 1, 1}, 1)),
		},
		{
			rule: id, name: "slower alone", facts: "400 db2 orders", level: model.LevelWarning,
			bad: together(four, digesting(history{day, ms, 400 * ms, 1, 1}, usual, 1)),
		},
	})
	wantNone(t, id, 12, map[string]change{
		"as always":       together(four, digesting(usual, usual, 1)),
		"after a restart": together(four, digesting(fresh, history{6 * time.Minute, ms, ms, 1, 1}, 1)),
		"moved here":      together(four, digesting(fresh, usual, 1), digesting(usual, usual, 0)),
		"nearly idle":     together(scanning(1, "Sending data"), digesting(fresh, usual, 1)),
		"all are slower":  together(four, digesting(history{day, ms, 400 * ms, 1, 1}, history{day, ms, 300 * ms, 1, 1}, 1)),
		"more clients":    together(scanning(12, "Sending data"), digesting(history{day, 100 * ms, 600 * ms, 1e6, 1e6}, usual, 1)),
		"a victim":        together(scanning(4, "Waiting for certification"), digesting(history{day, ms, 400 * ms, 1, 1}, usual, 1)),
		"our own": together(four, digesting(fresh, usual, 1), func(_ int, _, b, _ *model.Node) {
			b.Sample.Server.User = "app"
			for i := range b.Sample.Processes.Rows {
				b.Sample.Processes.Rows[i].DB = ""
			}
		}),
	})
	if s := diagnosed(Rules(), 30, together(four, digesting(usual, usual, 1))); s.Wanted != nil {
		t.Errorf("a busy node is still asked for %v", s.Wanted)
	}
	s := diagnosed(Rules(), 12, together(scanning(12, "Sending data"), hostWith(2, 1), digesting(fresh, usual, 1)))
	if ids(s) != "warning "+id {
		t.Fatalf("on a saturated node: %s", ids(s))
	}
	checkTitle(t, "saturating", &s.Findings[0], "db2 orders")
}

func TestASlowerStatementStaysReportedWhenItsDigestHasGotUsedToIt(t *testing.T) {
	const ms, day = time.Millisecond, 24 * time.Hour
	usual := history{day, ms, ms, 1, 1}
	learns := func(second int, a, b, c *model.Node) {
		scan := history{day, ms, 400 * ms, 1, 1e6}
		if second >= 15 {
			scan = history{day, 400 * ms, 400 * ms, 1e6, 1e6}
		}
		digesting(scan, usual, 1)(second, a, b, c)
	}
	s := diagnosed(Rules(), 120, together(scanning(4, "Sending data"), learns))
	if got := ids(s); got != "warning statement-changed" {
		t.Errorf("want the warning statement-changed, got %q", got)
	}
}

func TestASlowerStatementLeadsToItsIndexOnANodeThatIsNotSaturated(t *testing.T) {
	const ms, day = time.Millisecond, 24 * time.Hour
	lostIndex := digesting(history{day, ms, 400 * ms, 1, 1e6}, history{day, ms, ms, 1, 1}, 1)
	s := diagnosed(Rules(), 12, together(scanning(4, "Sending data"), lostIndex))
	if len(s.Findings) != 1 || s.Findings[0].Action != model.JustExplain || s.Findings[0].Blame.Form == "" {
		t.Errorf("want the action %s with its statement, got %+v", model.JustExplain, s.Findings)
	}
}

// Digests know only the calls that have ended, so a reading from the start of the trouble shows nothing.
func TestAStatementIsNotAcquittedByDigestsFromBeforeItChanged(t *testing.T) {
	const ms, day = time.Millisecond, 24 * time.Hour
	usual := history{day, ms, ms, 1, 1}
	lateEnds := func(second int, a, b, c *model.Node) {
		scan := usual
		if second >= 10 {
			scan = history{day, ms, 400 * ms, 1, 1e6}
		}
		digesting(scan, usual, 1)(second, a, b, c)
	}
	if s := diagnosed(Rules(), 14, together(scanning(4, "Sending data"), lateEnds)); ids(s) != "warning statement-changed" {
		t.Errorf("found: %q", ids(s))
	}
}

func TestAChangedStatementIsFoundByThePast(t *testing.T) {
	// from gives db2 so many lookups and scans for 90 seconds, and then others.
	from := func(lookups, scans, thenLookups, thenScans int) change {
		return func(second int, _, b, _ *model.Node) {
			now := [2]int{lookups, scans}
			if second >= 90 {
				now = [2]int{thenLookups, thenScans}
			}
			runs(b, now[0], "Statistics", lookupText)
			runs(b, now[1], "Sending data", scanText)
		}
	}
	checkRules(t, []ruleCase{
		{rule: "statement-changed", name: "sampled", facts: "db2 80% orders", level: model.LevelNotice, seconds: 120, bad: from(1, 0, 1, 4)},
	})
	wantNone(t, "statement-changed", 120, map[string]change{
		"from the start": from(1, 4, 1, 4),
		"idle before":    from(0, 0, 1, 4),
		"all are slower": from(1, 2, 10, 20),
		"the rest ended": from(9, 0, 0, 3),
		"a failover": func(second int, a, b, c *model.Node) {
			runs(c, 3, "Statistics", lookupText)
			runs([]*model.Node{a, b}[second/90], 4, "Sending data", scanText)
		},
	})
}

// filling gives db2 a limit of 8,000 MiB and a buffer pool of 4,000; use returns what is taken of them at a second.
func filling(use func(second int64) (all, pool int64)) change {
	const limit, size, mib = 8000, 4000, 1 << 20
	return func(second int, _, b, _ *model.Node) {
		all, pool := use(int64(second))
		at := model.Reading{At: b.Sample.At}
		b.Host = &model.HostUsage{Reading: at, MemoryLimit: model.N(limit * mib), MemoryLeft: model.N((limit - all) * mib)}
		b.Sample.Slow.Usage = &model.Usage{Reading: at, PoolBytes: model.N(size * mib), PoolFree: model.R(1 - float64(pool)/size)}
	}
}

func TestMemoryThatRunsOutIsFound(t *testing.T) {
	const id = "memory-limit"
	checkRules(t, []ruleCase{
		{
			rule: id, name: "a leak", facts: "db2 31 minutes", level: model.LevelWarning, seconds: 140,
			bad: filling(func(s int64) (int64, int64) { return 6000 + s, 4000 }),
		},
		{
			rule: id, name: "a slow leak", facts: "db2 8 hours", level: model.LevelNotice, seconds: 3000,
			bad: filling(func(s int64) (int64, int64) { return 7000 + s/30, 4000 }),
		},
		{
			rule: id, name: "a pool that does not fit", facts: "db2 6 minutes", level: model.LevelWarning, seconds: 140,
			bad: filling(func(s int64) (int64, int64) { return 6000 + 4*s, 1000 + 4*s }),
		},
		{
			rule: id, name: "nearly full", facts: "db2 100", level: model.LevelWarning, seconds: 4,
			bad: filling(func(int64) (int64, int64) { return 7900, 4000 }),
		},
	})
	wantNone(t, id, 140, map[string]change{
		"warming up": filling(func(s int64) (int64, int64) { return 2000 + 11*s, 1000 + 10*s }),
		"one step":   filling(func(s int64) (int64, int64) { return 5000 + s/70*1500, 4000 }),
		"peaks":      filling(func(s int64) (int64, int64) { return 5000 + s%20*100, 4000 }),
		"it stopped": filling(func(s int64) (int64, int64) { return 5000 + min(s, 90)*20, 4000 }),
		"no limit known": func(s int, _, b, _ *model.Node) {
			b.Sample.Slow.Usage = &model.Usage{Reading: model.Reading{At: b.Sample.At}, Memory: model.N(int64(s) << 30)}
		},
	})
}

func unpurged(length, growth int64) change {
	return func(second int, _, b, _ *model.Node) {
		b.Sample.Status.HistoryLength = model.N(length + growth*int64(second))
	}
}

// holding gives db2 a transaction in thread 42, which is idle unless it has a statement.
func holding(age time.Duration, query string, locked int64, viewless ...uint64) change {
	return func(_ int, _, b, _ *model.Node) {
		p := model.Process{ID: 42, User: "app", Host: "web1", Command: "Sleep", Time: age}
		if query != "" {
			p.Command, p.Query, p.Time = "Query", query, time.Second
		}
		modeltest.AddThreads(b, p)
		b.Sample.Slow.Transactions = &model.Transactions{
			Reading: model.Reading{At: b.Sample.At}, Viewless: viewless,
			Rows: []model.Transaction{{Thread: 42, State: "RUNNING", Age: age, Locked: locked}},
		}
	}
}

func TestAPurgeThatFallsBehindNamesItsHolder(t *testing.T) {
	const dump = "SELECT /*!40001 SQL_NO_CACHE */ * FROM `orders`"
	long := unpurged(2e6, 500)
	for name, c := range map[string]struct {
		do          change
		want, facts string
		kill        bool
	}{
		"an idle reader":      {together(long, holding(time.Hour, "", 0)), "warning history-list", "42 db2 2.0 1h", true},
		"early":               {together(unpurged(2e5, 500), holding(5*time.Minute, "", 0)), "notice history-list", "42 db2 0.2 5m", true},
		"a report":            {together(long, holding(time.Hour, "SELECT * FROM t", 0)), "warning history-list", "42 db2", false},
		"a dump":              {together(long, holding(time.Hour, dump, 0)), "notice history-list, notice backup", "db2", false},
		"idle with locks":     {together(long, holding(time.Hour, "", 5)), "warning idle-transaction", "42 db2", true},
		"too young":           {together(long, holding(90*time.Second, "", 0)), "notice history-list", "db2 has", false},
		"without a read view": {together(long, holding(time.Hour, "", 0, 42)), "notice history-list", "db2 has", false},
		"catching up":         {together(unpurged(2e6, -500), holding(time.Hour, "", 0)), "notice history-list", "db2 still", false},
		"a short history":     {together(unpurged(5e4, 5), holding(time.Hour, "", 0)), "", "", false},
		"nothing holds it":    {unpurged(5e5, 500), "", "", false},
	} {
		s := diagnosed(Rules(), 12, c.do)
		if ids(s) != c.want {
			t.Errorf("%s: %s", name, ids(s))
			continue
		}
		for i := range s.Findings {
			f := &s.Findings[i]
			checkTitle(t, name, f, c.facts)
			checkTexts(t, f)
			if kills := f.Action == "kill-connection" && f.Thread == 42; kills != c.kill {
				t.Errorf("%s: action %q", name, f.Action)
			}
		}
	}
}
