package diagnosis

import (
	"fmt"
	"slices"
	"testing"
	"time"

	"github.com/galeratop/galeratop/internal/testkit/modeltest"
	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/model/sqltext"
)

func runningFor(age time.Duration, copies int, state string) change {
	return func(_ int, _, b, _ *model.Node) {
		runs(b, copies, state, scanText)
		for i := range b.Sample.Processes.Rows {
			b.Sample.Processes.Rows[i].Time = age
		}
	}
}

func TestALongStatementWarnsOnlyIfItsCopiesFillTheCores(t *testing.T) {
	const id, long = "long-statement", 70 * time.Second
	five := runningFor(long, 5, "Sending data")
	for name, c := range map[string]struct {
		do     change
		level  model.Level
		action string
	}{
		"by its host":  {together(five, hostWith(2, 1)), model.LevelWarning, model.StopStatement},
		"by SQL":       {together(five, serverWith("2", model.OriginAuto, 5e6, 0)), model.LevelWarning, model.StopStatement},
		"a large host": {together(five, hostWith(32, 0.2)), model.LevelNotice, ""},
		"one report":   {together(runningFor(long, 1, "Sending data"), hostWith(1, 1)), model.LevelNotice, ""},
	} {
		if f := findingOf(diagnosed(Rules(), 5, c.do), id); f == nil || f.Level != c.level || f.Action != c.action {
			t.Errorf("%s: %+v", name, f)
		}
	}
	wantNone(t, id, 12, map[string]change{
		"young":  runningFor(20*time.Second, 1, "Sending data"),
		"asleep": runningFor(long, 5, "User sleep"),
	})
}

// readsFewRows gives db2 two cores by SQL alone, and disks at rest.
func readsFewRows(_ int, _, b, _ *model.Node) {
	serverWith("2", model.OriginAuto, 10, 0)(0, nil, b, nil)
	u := b.Sample.Slow.Usage
	u.PendingReads, u.PendingWrites, u.PendingFsyncs = model.N(0), model.N(0), model.N(0)
}

func TestStatementsThatUseTheCPUAreTheLoadHoweverFewRowsTheyRead(t *testing.T) {
	joins, few := runningFor(15*time.Second, 12, "Sending data"), runningFor(11*time.Second, 3, "Sending data")
	commits := func(_ int, _, b, _ *model.Node) {
		b.Sample.Slow.Usage.PendingFsyncs, b.Sample.Slow.Usage.Fsyncs = model.N(1), model.R(300)
	}
	slowsWriters := func(_ int, _, b, _ *model.Node) { b.Rates.Paused, b.Rates.FCSent = model.R(0.6), model.R(2) }
	for name, c := range map[string]struct {
		do   change
		rule string
	}{
		"long joins":             {together(joins, readsFewRows), "saturated"},
		"beside commits":         {together(joins, readsFewRows, commits), "saturated"},
		"they slow the appliers": {together(joins, readsFewRows, slowsWriters), "saturated"},
		"a second each":          {together(runningFor(time.Second, 30, "Executing"), readsFewRows), "saturated"},
		"a stored function":      {together(runningFor(3*time.Second, 30, ""), readsFewRows), "saturated"},
		"a few in a function":    {together(runningFor(11*time.Second, 3, ""), readsFewRows), "long-statement"},
		"a few, by SQL":          {together(few, readsFewRows), "long-statement"},
		"a few, by the host":     {together(few, hostWith(2, 1)), "long-statement"},
	} {
		s := diagnosed(Rules(), 6, c.do)
		if f := findingOf(s, c.rule); f == nil || f.Level != model.LevelWarning || f.Action != model.StopStatement {
			t.Errorf("%s: want %s with a kill, got %s", name, c.rule, ids(s))
		}
	}
	for _, state := range []string{"Sending data", ""} {
		s := diagnosed(Rules(), 6, together(runningFor(15*time.Second, 12, state), hostWith(8, 1)))
		if s.Findings[0].Action != model.StopStatement {
			t.Errorf("12 copies in state %q on 8 cores: want the kill first, got %s", state, ids(s))
		}
	}
	wantNone(t, "long-statement", 12, map[string]change{
		"a report for each core": together(runningFor(30*time.Second, 2, "Sending data"), readsFewRows),
		"two on one core":        together(runningFor(30*time.Second, 2, "Sending data"), hostWith(1, 1)),
		"young":                  together(runningFor(8*time.Second, 3, "Sending data"), readsFewRows),
		"the host is idle":       together(few, readsFewRows, hostWith(2, 0.2)),
		"a large host":           together(few, hostWith(32, 1)),
		"one slow call of many": together(runningFor(0, 4, "Sending data"), readsFewRows,
			func(_ int, _, b, _ *model.Node) { b.Sample.Processes.Rows[0].Time = 20 * time.Second }),
	})
}

func TestClientsThatMayWaitAreNoLoadOnTheCPU(t *testing.T) {
	for name, rival := range map[string]func(*model.Node, *model.Usage){
		"one page does not come": func(_ *model.Node, u *model.Usage) { u.PendingReads = model.N(1) },
		"pages come slowly":      func(_ *model.Node, u *model.Usage) { u.PoolMisses = model.R(900) },
		"a write hangs":          func(_ *model.Node, u *model.Usage) { u.PendingWrites = model.N(1) },
		"slow fsyncs": func(_ *model.Node, u *model.Usage) {
			u.PendingFsyncs, u.Fsyncs = model.N(1), model.R(4)
		},
		"no free page":     func(_ *model.Node, u *model.Usage) { u.PoolWaits = model.R(3) },
		"a full redo log":  func(_ *model.Node, u *model.Usage) { u.RedoWaits = model.R(3) },
		"reads that lock":  func(n *model.Node, _ *model.Usage) { n.Sample.Status.RowLockWaits = model.N(11) },
		"paused by a peer": func(n *model.Node, _ *model.Usage) { n.Rates.Paused = model.R(1) },
		"the binary log hangs": func(n *model.Node, _ *model.Usage) {
			modeltest.AddThreads(n, model.Process{
				ID: 900, User: "app", Host: "web1", Command: "Query", State: "Commit", Query: "COMMIT",
				Time: time.Minute,
			})
		},
	} {
		for _, clients := range []int{3, 12} {
			s := diagnosed(Rules(), 12, together(runningFor(20*time.Second, clients, "Sending data"), readsFewRows,
				func(_ int, _, b, _ *model.Node) { rival(b, b.Sample.Slow.Usage) }))
			for _, f := range s.Findings {
				if f.Rule == "saturated" || f.Action == model.StopStatement {
					t.Errorf("%s, %d clients: want no load and no kill, got %s", name, clients, f.Title)
				}
			}
		}
	}
}

func TestNoVerdictProposesToKillWhatRunsInsideACall(t *testing.T) {
	storm := together(runningFor(70*time.Second, 20, "Sending data"), hostWith(2, 1))
	for inCall, want := range map[string]string{fmt.Sprintf(scanText, 1): model.FindIndex, "DO 1": model.StopStatement} {
		called := func(_ int, _, b, _ *model.Node) {
			b.Found.Procedures = &model.Procedures{Calls: 99, Traced: true, Nested: []string{sqltext.Normalise(inCall)}}
		}
		f := findingOf(diagnosed(Rules(), 5, together(storm, called)), "saturated")
		if f == nil {
			t.Fatal("want the finding saturated")
		}
		kills := slices.ContainsFunc(f.Steps, func(s model.Step) bool { return s.Effect == model.EffectKill })
		if f.Action != want || kills != (want == model.StopStatement) {
			t.Errorf("the action is %q, and a kill is advised: %v; want %q", f.Action, kills, want)
		}
	}
}

func TestALeakIsBlamedOnlyOnceAllConnectionsAreCounted(t *testing.T) {
	cut := func(_ int, a, _, _ *model.Node) {
		a.Sample.Slow.Variables.Values["max_connections"], a.Sample.Status.ThreadsConnected = "1000", model.N(1000)
		modeltest.AddThreads(a, model.Process{ID: 900, User: "leak", Host: "web1", Command: "Sleep", Time: time.Hour})
		a.Sample.Processes.Left = 999
	}
	counted := func(leaked int64) change {
		return together(cut, func(_ int, a, _, _ *model.Node) {
			a.Sample.Slow.ByAccount = &model.Summary{
				Reading: model.Reading{At: a.Sample.At},
				Clients: map[model.Who]model.Clients{{Name: "shop"}: {Connections: 150}, {Name: "leak"}: {Connections: leaked}},
			}
		})
	}
	atWork := func(_ int, a, _, _ *model.Node) { a.Sample.Status.ThreadsRunning = model.N(900) }
	for name, c := range map[string]struct {
		do   change
		user string
	}{
		"not counted": {cut, ""}, "counted before the leak": {counted(20), ""}, "counted": {counted(840), "leak"},
		"at work since they were counted": {together(counted(840), atWork), ""},
	} {
		f := findingOf(diagnosed(Rules(), 5, c.do), "turns-away")
		if f == nil || f.Blame.User != c.user || (f.Action == model.CloseIdle) != (c.user != "") {
			t.Errorf("%s: %+v", name, f)
		}
	}
}

// idlesBefore adds an idle transaction with some clients behind it.
func idlesBefore(n *model.Node, waiters int) {
	now := model.Reading{At: n.Sample.At}
	modeltest.AddThreads(n, model.Process{ID: 900, User: "app", Host: "web1", Command: "Sleep", Time: 2 * time.Minute})
	n.Sample.Slow.Transactions = &model.Transactions{Reading: now, Rows: []model.Transaction{{Thread: 900, Locked: 1}}}
	n.Sample.Slow.Locks, n.Sample.Status.RowLockWaits = &model.Locks{Reading: now}, model.N(int64(waiters))
	for i := range uint64(waiters) {
		modeltest.AddThreads(n, model.Process{
			ID: 1000 + i, User: "app", Host: "web1", Command: "Query", State: "Updating", Query: "UPDATE t SET v = 1",
			Time: 8 * time.Second,
		})
		wait := model.LockWait{Waiter: 1000 + i, Blocker: 900, Kind: model.LockRow, Age: 8 * time.Second}
		n.Sample.Slow.Locks.Waits = append(n.Sample.Slow.Locks.Waits, wait)
	}
}

func TestTheFindingThatHurtsMostClientsLeads(t *testing.T) {
	for _, behindTheOlder := range []int{0, 5} {
		s := diagnosed(Rules(), 12, func(second int, a, _, c *model.Node) {
			idlesBefore(a, behindTheOlder)
			if second > 5 {
				idlesBefore(c, 60)
			}
		})
		if f := s.Findings[0]; f.Rule != "idle-transaction" || f.About != s.Nodes[2].ID {
			t.Errorf("with %d behind the older: %s", behindTheOlder, s.Headline.Text)
		}
	}
}

func TestALimitedAccountIsNotForgotten(t *testing.T) {
	s := diagnosed(Rules(), 3, func(_ int, a, _, _ *model.Node) {
		a.Found.Limited = []model.AccountLimit{{User: "web", Host: "%", Limit: 2}}
	})
	if f := findingOf(s, "account-limited"); f == nil || f.Action != model.LiftLimit || f.Blame.User != "web" {
		t.Errorf("%+v", f)
	}
}

// queuesForARow has 40 clients wait for a row. Each second, so many of them pass or give up.
func queuesForARow(passing int, holderIdle time.Duration) change {
	return func(second int, a, _, _ *model.Node) {
		idlesBefore(a, 40)
		a.Process(900).Time, a.Rates.Questions = holderIdle, model.R(20)
		for i := range a.Sample.Slow.Locks.Waits {
			wait := &a.Sample.Slow.Locks.Waits[i]
			p := a.Process(wait.Waiter)
			p.ID += uint64(1000 + second*passing)
			wait.Waiter = p.ID
		}
	}
}

func TestOnlyAQueueThatStandsHasAHolderToKill(t *testing.T) {
	for name, c := range map[string]struct {
		do     change
		action string
		thread uint64
	}{
		"a hot row":           {queuesForARow(6, 0), "", 0},
		"the queue stands":    {queuesForARow(0, 0), "kill-connection", 900},
		"its clients give up": {queuesForARow(6, time.Minute), "kill-connection", 900},
	} {
		if f := diagnosed(Rules(), 12, c.do).Findings[0]; f.Action != c.action || f.Thread != c.thread {
			t.Errorf("%s: %q for thread %d, want %q for %d: %s", name, f.Action, f.Thread, c.action, c.thread, f.Title)
		}
	}
}

func TestKillsAreOfferedForCostlyStatementsInAnyShape(t *testing.T) {
	crowd := func(shapes int, scanned float64) change {
		return together(runningFor(time.Second/4, 60, "Sending data"), serverWith("2", model.OriginAuto, 5e6, 0),
			func(_ int, _, b, _ *model.Node) {
				b.Sample.Slow.Usage.RowsScanned = model.R(scanned)
				for i := range b.Sample.Processes.Rows {
					b.Sample.Processes.Rows[i].Query = fmt.Sprintf("SELECT * FROM products WHERE c%d = 1", i%shapes)
				}
			})
	}
	for name, c := range map[string]struct {
		do            change
		action, table string
	}{
		"one scan": {crowd(1, 5e6), model.StopStatement, ""}, "many scans": {crowd(50, 5e6), model.StopStatement, "products"},
		"served by index": {crowd(1, 0), "", ""},
	} {
		f := findingOf(diagnosed(Rules(), 8, c.do), "saturated")
		if f == nil || f.Action != c.action || f.Blame.Table != c.table {
			t.Errorf("%s: want %q on %q: %+v", name, c.action, c.table, f)
		}
	}
}
