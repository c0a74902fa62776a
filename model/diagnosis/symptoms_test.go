package diagnosis

import (
	"slices"
	"testing"
	"time"

	"github.com/galeratop/galeratop/internal/testkit/modeltest"
	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/model/diagnosis/rule"
)

// counted is what a node counted in one second.
type counted map[model.Counter]int64

// count gives a node a second of 200 statements and 30 commits, and of what more adds to them.
func count(n *model.Node, more counted) {
	c := &model.Counts{At: n.Sample.At, Span: time.Second}
	c.Of[model.CountStatements], c.Of[model.CountCommands] = 200, 260
	c.Of[model.CountWrites], c.Of[model.CountRows], c.Of[model.CountOrdered], c.Of[model.CountLogged] = 90, 90, 90, 90
	c.Of[model.CountCommits], c.Of[model.CountSent] = 30, 30
	for counter, grown := range more {
		c.Of[counter] += grown
	}
	n.Sample.Counts, n.Sample.Server.Release, n.Sample.Status.Uptime = c, 101119, model.N(3600)
}

// counting makes db2 count more on every so many seconds.
func counting(every int, more counted) change {
	return func(second int, a, b, c *model.Node) {
		allOf(func(n *model.Node) { count(n, nil) }, a, b, c)
		if second%every == 0 {
			count(b, more)
		}
	}
}

// lasted says for how many seconds of its hour db2 has counted as it does now. Before, it had only the statements.
func lasted(seconds int64) change {
	return func(_ int, _, b, _ *model.Node) {
		c := b.Sample.Counts
		for i, grown := range c.Of {
			c.Ever[i] = seconds * grown
		}
		c.Ever[model.CountStatements], c.CutEver = 3600*c.Of[model.CountStatements], c.Ever[model.CountCut]
	}
}

func tallying(rows ...model.Tally) change {
	return func(_ int, _, b, _ *model.Node) {
		b.Sample.Slow.Tallies = &model.Tallies{Reading: model.Reading{At: b.Sample.At}, Span: time.Second, Rows: rows}
	}
}

func clientsIn(clients int, state string, wait time.Duration) change {
	return func(_ int, _, b, _ *model.Node) {
		for i := range clients {
			modeltest.AddThreads(b, model.Process{
				ID: uint64(100 + i), User: "app", Host: "web1", Command: "Query", State: state, Query: "SELECT 1 FROM t", Time: wait,
			})
		}
	}
}

func together(all ...change) change {
	return func(second int, a, b, c *model.Node) {
		for _, do := range all {
			do(second, a, b, c)
		}
	}
}

func setting(name, value string) change {
	return func(_ int, _, b, _ *model.Node) { modeltest.Set(b, name, value) }
}

func disconnect(n *model.Node) {
	st := &n.Sample.Status
	st.ClusterStatus, st.Ready, st.LocalState, st.ClusterSize, st.IncomingAddrs = model.Disconnected, model.Off, model.N(0), model.N(0), ""
}

var (
	wrongPassword = counted{model.CountLogins: 1, model.CountFailedLogins: 1, model.CountDenied: 1}
	fiveRefused   = counted{model.CountLogins: 5, model.CountFailedLogins: 5}
	neverRun      = counted{model.CountStatements: 40}
	// db2's own writes, all of which stay there.
	nothingSent = counted{
		model.CountSent: -30, model.CountCommits: -30, model.CountOrdered: -30, model.CountLogged: -90,
		model.CountRedo: 4096,
	}
)

func loginCases() []ruleCase {
	limit := func(_ int, _, b, _ *model.Node) {
		b.Sample.Slow.Tallies = &model.Tallies{Limits: map[string]int64{"app": 10}}
	}
	cut := counted{model.CountLogins: 6, model.CountCut: 6}
	return []ruleCase{
		{rule: "logins-refused", name: "once a second", facts: "db2 1", bad: counting(1, wrongPassword), near: counting(2, wrongPassword)},
		{
			rule: "logins-refused", name: "account at its limit", facts: "db2 5 app 10 10",
			bad:  together(counting(1, fiveRefused), clientsIn(10, "", 0), limit),
			near: counting(1, counted{model.CountLogins: 50, model.CountFailedLogins: 50, model.CountProbes: 50}),
		},
		{
			rule: "logins-refused", name: "limits not readable", facts: "db2 5 app 10",
			bad: together(counting(1, fiveRefused), clientsIn(10, "", 0)), near: counting(10, counted{model.CountFailedLogins: 50}),
		},
		{
			rule: "logins-refused", name: "blocked host", facts: "db2 3 10.0.0.9",
			bad: tallying(model.Tally{Kind: model.TallyHost, Name: "10.0.0.9", Refusal: model.RefusalBlocked, Count: 3, Failed: 3}),
		},
		{
			rule: "connections-cut", name: "suddenly", facts: "db2 6", bad: counting(1, cut),
			near: counting(1, counted{model.CountLogins: 60, model.CountCut: 6}),
		},
		{rule: "connections-cut", name: "always", facts: "db2 6", level: model.LevelNotice, bad: together(counting(1, cut), lasted(3600))},
	}
}

func waitCases() []ruleCase {
	const s = time.Second
	userLock := func(_ int, _, b, _ *model.Node) { holdLock(b, "SHARED_NO_WRITE", "GET_LOCK('job')") }
	return []ruleCase{
		{
			rule: "clients-wait", name: "unknown state", facts: "14 db2 20s Pondering", bad: clientsIn(14, "Pondering", 20*s),
			near: clientsIn(14, "Pondering", 2*s),
		},
		{
			rule: "clients-wait", name: "logins", facts: "9 db2 6s DNS",
			bad: clientsIn(9, "login", 6*s), near: clientsIn(9, "Reading from net", 6*s),
		},
		{
			rule: "clients-wait", name: "logins without lookups", facts: "9 db2 6s",
			bad: together(clientsIn(9, "login", 6*s), setting("skip_name_resolve", "ON")),
		},
		{
			rule: "clients-wait", name: "one", facts: "1 db2 6s", bad: clientsIn(1, "Waiting for query cache lock", 6*s),
			near: clientsIn(1, "Sending data", 600*s),
		},
		{
			rule: "clients-wait", name: "a pile at work", facts: "12 db2 15s", bad: clientsIn(12, "Sending data", 15*s),
			near: clientsIn(12, "User sleep", 15*s),
		},
		{
			rule: "clients-wait", name: "user lock", facts: "4 db2 9s",
			bad: together(clientsIn(4, "User lock", 9*s), userLock), near: clientsIn(1, "User lock", 900*s),
		},
		{
			rule: "clients-wait", name: "table lock", facts: "5 db2 8s .t 42", near: clientsIn(2, "Waiting for table metadata lock", 2*s),
			bad: together(clientsIn(5, "Waiting for table metadata lock", 8*s), func(_ int, _, b, _ *model.Node) {
				for i := range b.Sample.Processes.Rows {
					b.Sample.Processes.Rows[i].DB = "shop"
				}
				holdLock(b, "SHARED_NO_READ_WRITE", "shop.t")
			}),
		},
	}
}

func prepared(open int64) change {
	return together(counting(1, nil), setting("max_prepared_stmt_count", "16382"), func(_ int, _, b, _ *model.Node) {
		b.Sample.Counts.Prepared = open
	})
}

func failureCases() []ruleCase {
	verb := func(name string, count, failed int64) model.Tally {
		return model.Tally{Kind: model.TallyVerb, Name: name, Count: count, Failed: failed}
	}
	digest := model.Tally{Kind: model.TallyDigest, Name: "INSERT INTO `t` VALUES (?)", Count: 4, Failed: 4}
	reconnecting := counted{model.CountRollbacks: 40, model.CountLogins: 40, model.CountStatements: 40, model.CountAskedCommits: 30}
	// Ten short connections, each with one more write and a rollback, and none with a commit.
	short := counted{
		model.CountRollbacks: 10, model.CountLogins: 10, model.CountStatements: 20, model.CountCommands: 10,
		model.CountWrites: 10,
	}
	return []ruleCase{
		{
			rule: "statements-fail", name: "in short connections", facts: "db2 10", near: counting(1, short),
			bad: together(counting(1, short), func(_ int, _, b, _ *model.Node) { b.Sample.Counts.Of[model.CountRows] += 10 }),
		},
		{
			rule: "statements-fail", name: "prepared statements", facts: "db2 max_prepared_stmt_count",
			bad: prepared(16382), near: prepared(16000),
		},
		{
			rule: "statements-fail", name: "denied", facts: "db2 9", near: counting(1, counted{model.CountDenied: 90}),
			bad: counting(1, counted{model.CountDenied: 9, model.CountWrites: 9, model.CountCommands: 9, model.CountStatements: 9}),
		},
		{
			rule: "statements-fail", name: "deadlocks", facts: "db2 8",
			bad: counting(1, counted{model.CountDeadlocks: 8}), near: counting(1, counted{model.CountDeadlocks: 2}),
		},
		{
			rule: "statements-fail", name: "never run", facts: "db2 40", bad: counting(1, neverRun),
			near: counting(1, counted{model.CountStatements: 40, model.CountLogins: 40}), // goodbyes
		},
		{
			rule: "statements-fail", name: "rolled back", facts: "db2 10", bad: counting(1, counted{model.CountRollbacks: 20}),
			near: counting(1, reconnecting),
		},
		{
			rule: "statements-fail", name: "one kind among many reads", facts: "db2 4 INSERT",
			bad: tallying(verb("select", 9000, 0), verb("insert", 4, 4), digest), near: tallying(verb("select", 9000, 40), verb("insert", 40, 4)),
		},
	}
}

func otherSymptomCases() []ruleCase {
	noOpWrites := counted{model.CountSent: -30, model.CountCommits: -30, model.CountWrites: 30, model.CountRedo: 4096}
	openTransaction := func(_ int, _, b, _ *model.Node) { b.Sample.Status.OpenTransactions = model.N(1) }
	table := tallying(model.Tally{Kind: model.TallyTable, Name: "shop.log", Count: 1})
	skew := func(second int, a, b, c *model.Node) { // commits in flight at the two readings
		counting(1, counted{model.CountLogged: []int64{9, 8, -17}[second%3]})(second, a, b, c)
	}
	return []ruleCase{
		{rule: "writes-stay", name: "table", facts: "shop.log db2", bad: table, near: together(table, setting("wsrep_mode", "REPLICATE_MYISAM"))},
		{rule: "writes-stay", name: "binary log", facts: "db2 9", bad: counting(1, counted{model.CountLogged: 9}), near: skew},
		{
			rule: "writes-stay", name: "MyISAM", facts: "db2 5", bad: counting(1, counted{model.CountKeyWrites: 5}),
			near: counting(1, counted{model.CountKeyWrites: 5, model.CountTemporaries: 1}),
		},
		{
			rule: "writes-stay", name: "session", facts: "db2 30", bad: counting(1, nothingSent),
			near: together(counting(1, nothingSent), openTransaction),
		},
		{rule: "writes-stay", name: "session beside others", facts: "db2 30", bad: counting(1, nothingSent), near: counting(1, noOpWrites)},
		{
			rule: "nobody-serves", facts: "db1 db2 db3", level: model.LevelCritical,
			bad: func(_ int, a, b, c *model.Node) { allOf(disconnect, a, b, c) }, near: func(_ int, a, b, _ *model.Node) { allOf(disconnect, a, b) },
		},
		{
			rule: "clients-unseen", facts: "db2 PROCESS",
			bad: func(_ int, _, b, _ *model.Node) {
				b.Sample.Processes = model.Processes{OwnOnly: true, Grant: "PROCESS"}
			},
		},
	}
}

func TestWhatClientsExperienceLeadsTheVerdictWithoutAKnownCause(t *testing.T) {
	for _, c := range slices.Concat(loginCases(), waitCases(), failureCases(), otherSymptomCases(), queueCases(), habitCases()) {
		s := diagnosed(Rules(), 12, c.bad)
		f := findingOf(s, c.rule)
		if c.level == model.LevelOK {
			c.level = model.LevelWarning
		}
		if f == nil || f != &s.Findings[0] || f.Level != c.level || (f.Action != "" && f.Action != "trace") {
			t.Errorf("%s %q: %+v", c.rule, c.name, s.Findings)
			continue
		}
		checkTitle(t, c.name, f, c.facts)
		checkTexts(t, f)
		if c.near == nil {
			continue
		}
		if f := findingOf(diagnosed(Rules(), 12, c.near), c.rule); f != nil {
			t.Errorf("%s %q is found where it is not: %+v", c.rule, c.name, f)
		}
	}
}

func TestABusyHealthyClusterIsDecidedAndOK(t *testing.T) {
	s := diagnosed(Rules(), 12, counting(4, wrongPassword))
	if s.Headline.Level != model.LevelOK || s.Pending {
		t.Errorf("%+v, pending %t", s.Headline, s.Pending)
	}
}

func TestASymptomIsPendingUntilItIsConfirmed(t *testing.T) {
	for name, do := range map[string]change{
		"logins": counting(1, wrongPassword),
		"a wait": clientsIn(1, "Waiting for table flush", 2*time.Second),
	} {
		if s := diagnosed(Rules(), 2, do); !s.Pending || s.Suspected != model.LevelWarning || len(s.Findings) > 0 {
			t.Errorf("%s: pending %t, suspected %v, %s", name, s.Pending, s.Suspected, ids(s))
		}
	}
}

func TestACauseTakesThePlaceAndTheLevelOfItsSymptom(t *testing.T) {
	readOnly := setting("read_only", "ON")
	if got := ids(diagnosed(Rules(), 12, together(counting(1, nil), readOnly))); got != "notice read-only" {
		t.Errorf("while nobody writes there: %s", got)
	}
	if got := ids(diagnosed(Rules(), 12, together(counting(1, neverRun), readOnly))); got != "warning read-only" {
		t.Errorf("while clients fail there: %s", got)
	}
	elsewhere := func(_ int, a, _, _ *model.Node) { modeltest.Set(a, "read_only", "ON") }
	if got := ids(diagnosed(Rules(), 12, together(counting(1, neverRun), elsewhere))); got != "warning statements-fail, notice read-only" {
		t.Errorf("while clients fail on another node: %s", got)
	}
}

func TestASymptomStandsWhenItsCauseIsNotFound(t *testing.T) {
	full := func(_ int, _, b, _ *model.Node) {
		b.Sample.Slow.Variables = nil // the second connection is refused too
		b.Sample.Server.MaxConnections, b.Sample.Status.ThreadsConnected = model.N(40), model.N(41)
	}
	for _, c := range []struct {
		do             change
		cause, symptom string
	}{
		{full, "turns-away", "logins-refused"},
		{setting("wsrep_reject_queries", "ALL"), "rejects-queries", "not-serving"},
	} {
		if got := ids(diagnosed(Rules(), 12, c.do)); got != "warning "+c.cause {
			t.Errorf("with %s: %s", c.cause, got)
		}
		if s := diagnosed(rulesWithout(c.cause), 12, c.do); len(s.Findings) == 0 || s.Findings[0].Rule != c.symptom {
			t.Errorf("without %s: %s", c.cause, ids(s))
		}
	}
}

func TestRulesNameOnlyRulesThatExist(t *testing.T) {
	for _, r := range Rules() {
		for _, id := range slices.Concat(r.Covers, r.Causes.Local, r.Causes.Group) {
			if len(rulesWithout(id)) == len(Rules()) {
				t.Errorf("%s names %s", r.ID, id)
			}
		}
	}
}

func rulesWithout(id string) []rule.Rule {
	return slices.DeleteFunc(Rules(), func(r rule.Rule) bool { return r.ID == id })
}

func TestAdviceComesAfterTheStateOfTheNodes(t *testing.T) {
	s := diagnosed(Rules(), 12, func(_ int, _, b, _ *model.Node) { b.Sample.Server.Version = "11.8.9-MariaDB" })
	if want := headline(s).Text + "; " + findingOf(s,
		"versions-differ").Title; s.Headline != (model.Headline{Level: model.LevelNotice, Text: want}) {
		t.Errorf("%+v", s.Headline)
	}
}
