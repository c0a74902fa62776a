package diagnosis

import (
	"fmt"
	"slices"
	"testing"
	"time"

	"github.com/galeratop/galeratop/internal/testkit/modeltest"
	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/model/diagnosis/rule"
	"github.com/galeratop/galeratop/model/judge"
	"github.com/galeratop/galeratop/model/threads"
)

// dumps has thread 42 dump the tables of db3, on a server that lists no locks.
func dumps(i int, a, b, c *model.Node) {
	stood := halted(i, a, b, c)
	stuck(a, 3, stood)
	modeltest.Throttle(1, 30, a, b, c)
	applier(c, "Waiting for table metadata lock", "INSERT INTO cart VALUES (1)", stood)
	modeltest.AddThreads(c, model.Process{
		ID: 42, User: "app", Host: "web1", DB: "shop", Command: "Query", State: "Writing to net", Time: time.Minute,
		Query: "SELECT /*!40001 SQL_NO_CACHE */ `id` FROM `archive`",
	})
	c.Sample.Slow.Locks = &model.Locks{Reading: model.Reading{At: c.Sample.At}}
}

func TestAnUnlistedHolderIsProvedOnlyByExclusion(t *testing.T) {
	for name, c := range map[string]struct {
		beside change
		grade  model.Grade
	}{
		"the only client": {together(), model.GradeShown},
		"beside a pool":   {func(_ int, _, _, c *model.Node) { sleeper(c, 50) }, model.GradePossible},
		"in a cut list":   {func(_ int, _, _, c *model.Node) { c.Sample.Processes.Left = 5 }, model.GradePossible},
	} {
		s := diagnosed(Rules(), 15, together(dumps, c.beside))
		f := &s.Findings[0]
		if f.Rule != "no-writes" || f.Thread != 42 || f.Action != "kill-connection" || f.Grade != c.grade {
			t.Errorf("%s: %+v", name, f)
		}
		if f := findingOf(s, "backup"); f != nil {
			t.Errorf("%s: the dump is also left to finish: %+v", name, f)
		}
	}
}

func TestAnIdleSessionThatWasAbortedDoesNotWait(t *testing.T) {
	s := diagnosed(Rules(), 10, func(_ int, a, _, _ *model.Node) {
		modeltest.AddThreads(a, model.Process{ID: 42, User: "app", Host: "web1", Command: "Killed", Time: time.Minute})
	})
	if s.Headline.Level >= model.LevelWarning {
		t.Errorf("%+v", s.Findings)
	}
}

func TestAGuessDoesNotDisplaceWhatWasShown(t *testing.T) {
	finds := func(id string, after int, rivals []model.Rival) rule.Rule {
		f := model.Finding{Title: id, Rivals: rivals}
		if id == "earlier" {
			f.Blame.Clients = 5
		}
		find := func(*rule.View) []model.Finding { return []model.Finding{f} }
		return rule.Rule{ID: id, Level: model.LevelWarning, Kind: model.KindFault, Confirm: after, Clear: 1, Find: find}
	}
	for want, rivals := range map[string][]model.Rival{"later": nil, "earlier": {{Cause: "another"}}} {
		s := diagnosed([]rule.Rule{finds("later", 3, rivals), finds("earlier", 1, nil)}, 6, together())
		if got := s.Findings[0].Rule; got != want {
			t.Errorf("with the rivals %v, %s leads", rivals, got)
		}
	}
}

func TestAMemberThatDropsOutWithoutARestartIsToBeStopped(t *testing.T) {
	for uptime, want := range map[int64]bool{9000: true, 1: false} {
		s := diagnosed(Rules(), 40, func(i int, a, b, c *model.Node) {
			c.Sample.Status.Uptime = model.N(uptime)
			if i%10 >= 5 {
				away(a, b, c, i%10-4)
			}
		})
		f := &s.Findings[0]
		if (f.Rule == "unsteady-member" && f.About == "db3:3306" && f.Steps[0].Effect == model.EffectStop) != want {
			t.Errorf("up for %d s: %+v", uptime, s.Findings)
		}
	}
}

// away puts c outside the group of a and b, and makes it silent for some seconds.
func away(a, b, c *model.Node, silent int) {
	c.Listed = false
	if silent > 0 {
		c.Link, c.Sample.At = model.LinkStale, c.Sample.At.Add(-time.Duration(silent)*time.Second)
	}
	for _, n := range []*model.Node{a, b} {
		n.Sample.Status.IncomingAddrs, n.Sample.Status.ClusterSize = a.Address+","+b.Address, model.N(2)
	}
}

func isUnsteady(f model.Finding) bool { return f.Rule == "unsteady-member" }

func TestTwoDropsNameAMemberOnlyIfItFallsSilentAgain(t *testing.T) {
	for _, relapses := range []bool{true, false} {
		s := diagnosed(Rules(), 25, func(i int, a, b, c *model.Node) {
			c.Sample.Status.Uptime = model.N(9000)
			switch {
			case i >= 5 && i < 12: // it hangs
				away(a, b, c, i-4)
			case i >= 14 && i < 17, i >= 17 && i < 20 && relapses: // it is dropped again when it resumes
				c.Sample.Status.ClusterStatus = model.NonPrimary
				away(a, b, c, 0)
			case i >= 20 && relapses:
				away(a, b, c, i-19)
			}
		})
		if slices.ContainsFunc(s.Findings, isUnsteady) != relapses {
			t.Errorf("with a relapse %v: %+v", relapses, s.Findings)
		}
	}
}

// pauses has c stand still for three of every six seconds, too briefly to be dropped. Then a's commit goes through.
func pauses(i int, a, _, c *model.Node) {
	done := i / 6
	a.Sample.Status.EVSReplLatency = fmt.Sprintf("0.001/0.01/%.1f/0.1/%d", 3*float64(min(done, 1))+float64(done)/10, 900+i)
	if i%6 >= 3 {
		c.Age = time.Duration(i%6-2) * time.Second
	}
}

func TestAMemberThatKeepsPausingIsNamedWithoutADrop(t *testing.T) {
	busy := func(_ int, _, _, c *model.Node) {
		for id := range uint64(30) {
			modeltest.AddThreads(c, model.Process{
				ID: 500 + id, User: "app", Command: "Query", State: "Sending data", Query: "SELECT * FROM t", Time: time.Minute,
			})
		}
	}
	for name, c := range map[string]struct {
		seconds int
		beside  change
		want    bool
	}{
		"twice":                {14, together(), false},
		"three times":          {21, together(), true},
		"under its own crowds": {21, busy, false},
	} {
		s := diagnosed(Rules(), c.seconds, together(pauses, c.beside))
		if slices.ContainsFunc(s.Findings, isUnsteady) != c.want {
			t.Errorf("%s: %+v", name, s.Findings)
		}
	}
}

func TestAStopIsPutDownToTheMemberThatIsLateNow(t *testing.T) {
	for name, late := range map[string]change{
		"it still counts as up": func(i int, _, b, _ *model.Node) { b.Age = time.Duration(max(i-19, 0)) * time.Second },
		"another one has hung before": func(i int, a, b, c *model.Node) {
			c.Sample.Status.Uptime = model.N(9000)
			if i >= 3 && i < 12 {
				away(a, b, c, i-2)
			}
			if i >= 20 {
				b.Link = model.LinkStale
			}
		},
	} {
		s := diagnosed(Rules(), 28, func(i int, a, b, c *model.Node) {
			late(i, a, b, c)
			if i >= 20 {
				for _, n := range []*model.Node{a, b, c} {
					n.Sample.Status.LastCommitted, n.Rates.Committed = model.N(5000), model.R(0)
				}
				stuck(a, 3, time.Duration(i-19)*time.Second)
			}
		})
		if f := findingOf(s, "no-writes"); f == nil || f.Cause != model.CauseSilent || f.Nodes[0] != "db2:3306" {
			t.Errorf("%s: %+v", name, s.Findings)
		}
	}
}

func TestAnEvictedMemberThatHasLostItsIDStallsNobody(t *testing.T) {
	s := diagnosed(Rules(), 55, func(i int, a, b, c *model.Node) {
		c.Sample.Status.Uptime = model.N(9000)
		if i >= 40 {
			c.Sample.Status.ClusterStatus, c.Sample.Status.GcommUUID = model.Disconnected, ""
		}
		if i >= 40 || i%10 >= 5 {
			away(a, b, c, i%10-4)
		}
	})
	if slices.ContainsFunc(s.Findings, isUnsteady) {
		t.Errorf("%+v", s.Findings)
	}
}

func TestAGuessAboutAStopLeavesTheLeadToTheMemberThatIsShownToCauseIt(t *testing.T) {
	finds := func(id string, fixed rule.Stake, f model.Finding) rule.Rule {
		find := func(*rule.View) []model.Finding { return []model.Finding{f} }
		return rule.Rule{ID: id, Level: model.LevelCritical, Kind: model.KindFault, Fixed: fixed, Find: find}
	}
	shown := model.Finding{About: "db3:3306", Cause: model.CauseSilent}
	for blamed, want := range map[string]string{"db3:3306": "member", "db2:3306": "stop"} {
		guess := model.Finding{Nodes: []string{blamed}, Cause: model.CauseSilent, Rivals: []model.Rival{{Cause: "another"}}}
		s := diagnosed([]rule.Rule{finds("stop", rule.Outage, guess), finds("member", "", shown)}, 2, together())
		if got := s.Findings[0].Rule; got != want {
			t.Errorf("with a guess about %s, %s leads; want %s", blamed, got, want)
		}
	}
}

// leftBehind has a and b go on in a newer view, while c still reports the one from before.
func leftBehind(a, b, c *model.Node) {
	away(a, b, c, 0)
	a.Sample.Status.ConfID, b.Sample.Status.ConfID, c.Sample.Status.ConfID = model.N(8), model.N(8), model.N(7)
}

func TestADroppedNodeThatStillSaysSyncedEndsTheOKAtOnce(t *testing.T) {
	for seconds, want := range map[int]bool{6: false, 9: true} {
		s := diagnosed(Rules(), seconds, func(i int, a, b, c *model.Node) {
			if i >= 5 {
				leftBehind(a, b, c)
			}
		})
		f := findingOf(s, "dropped")
		if s.Headline.Level != model.LevelWarning || (f != nil && f.About == "db3:3306") != want {
			t.Errorf("after %d s: %+v, with %+v", seconds, s.Headline, s.Findings)
		}
		if ruling := judge.Of(s); ruling.Passes("db3:3306", model.PoolReads) || len(ruling.Without("db1:3306").To) != 1 {
			t.Errorf("after %d s, it is fit for clients", seconds)
		}
	}
}

func TestTheStopsOfEarlierServersAreNoLapses(t *testing.T) {
	for startedAt, want := range map[int]bool{-9000: true, 14: false} {
		s := diagnosed(Rules(), 36, func(i int, a, b, c *model.Node) {
			c.Sample.Status.Uptime = model.N(int64(max(i-startedAt, 0)))
			switch {
			case i >= 5 && i < 9, i >= 15 && i < 19:
				away(a, b, c, i%10-4)
			case i >= 30:
				c.Age = 3 * time.Second
			}
		})
		if slices.ContainsFunc(s.Findings, isUnsteady) != want {
			t.Errorf("started at %d s: %+v", startedAt, s.Findings)
		}
	}
}

func TestALateMemberIsBlamedSoonerIfItHasStalledTheWritersBefore(t *testing.T) {
	for _, before := range []bool{true, false} {
		s := diagnosed(Rules(), 25, func(i int, a, b, c *model.Node) {
			if before {
				pauses(min(i, 6), a, b, c)
			}
			if i < 20 {
				return
			}
			c.Age = time.Duration(i-19) * time.Second
			for _, n := range []*model.Node{a, b, c} {
				n.Sample.Status.LastCommitted, n.Rates.Committed = model.N(5000), model.R(0)
			}
			stuck(a, 3, time.Duration(i-20)*time.Second)
		})
		if f := findingOf(s, "no-writes"); (f != nil && f.Nodes[0] == "db3:3306") != before {
			t.Errorf("with an earlier stall %v: %+v", before, s.Findings)
		}
	}
}

// cutsOver has a rename on db1 wait for the LOCK TABLES of thread 50, whose next statement is queued behind it.
// The server shows the rename in two states by turns.
func cutsOver(state string) change {
	return func(i int, a, b, c *model.Node) {
		stood := halted(i, a, b, c)
		if stood == 0 {
			return
		}
		b.Sample.Status.LastCommitted.V++
		a.Rates.Committed, a.Sample.Server.User = model.R(0), "monitor"
		stuck(b, 3, stood)
		modeltest.Throttle(1, 30, b, c, a)
		client := func(id uint64, state, query string, since time.Duration) model.Process {
			return model.Process{ID: id, User: "app", DB: "shop", Command: "Query", State: state, Query: query, Time: since}
		}
		modeltest.AddThreads(a, client(52, state, "RENAME TABLE cart TO old, ghost TO cart", stood+time.Second),
			client(50, threads.Isolated, "DROP TABLE old", stood))
		a.Sample.Slow.Locks = &model.Locks{Reading: model.Reading{At: a.Sample.At}}
	}
}

func TestACutOverHasOneHolderInTheVerdictAndInLocks(t *testing.T) {
	idle := func(user string, since time.Duration) change {
		return func(_ int, a, _, _ *model.Node) {
			modeltest.AddThreads(a, model.Process{ID: 44, User: user, Command: "Sleep", Time: since})
		}
	}
	for name, c := range map[string]struct {
		beside change
		action string
	}{
		"alone":                         {together(), "stop"},
		"beside another console":        {idle("monitor", 3*time.Second), "stop"},
		"beside a person's old session": {idle("monitor", 29*time.Second), ""},
		"beside a pool":                 {idle("app", time.Minute), ""},
	} {
		for _, state := range []string{threads.Isolated, "Waiting for table metadata lock"} {
			s := diagnosed(Rules(), 25, together(cutsOver(state), c.beside))
			if f := &s.Findings[0]; f.Rule != "no-writes" || f.Action != c.action {
				t.Errorf("%s, %s: %+v", name, state, f)
			}
			if root := threads.Forest(s)[0].Root; root.ID != 50 || !root.Guessed() {
				t.Errorf("%s, %s: Locks begins with thread %d", name, state, root.ID)
			}
		}
	}
}

func TestTheOnlySessionOfAnAccountIsSuspectedBesideAPool(t *testing.T) {
	s := diagnosed(Rules(), 15, together(dumps, func(_ int, _, _, c *model.Node) {
		isDump := func(p model.Process) bool { return p.ID == 42 }
		c.Sample.Processes.Rows = slices.DeleteFunc(c.Sample.Processes.Rows, isDump)
		for id := range uint64(6) {
			modeltest.AddThreads(c, model.Process{ID: 60 + id, User: "app", Command: "Sleep", Time: 30 * time.Second})
		}
		sleeper(c, 50)
	}))
	if f := &s.Findings[0]; f.Thread != 50 || f.Grade != model.GradePossible {
		t.Errorf("%+v", f)
	}
}

func TestAStopDuringAChangeOfTheMembershipIsNotPutDownToTheWriter(t *testing.T) {
	for state, want := range map[string]string{"GATHER": "db3:3306", "OPERATIONAL": "db1:3306"} {
		s := diagnosed(Rules(), 15, func(i int, a, b, c *model.Node) {
			stuck(a, 3, halted(i, a, b, c))
			away(a, b, c, i+1)
			a.Sample.Status.EVSState = state
		})
		if f := findingOf(s, "no-writes"); f == nil || f.Nodes[0] != want {
			t.Errorf("in %s: %+v", state, s.Findings)
		}
	}
}

func TestAWriterThatKeepsFreezingIsNamedByTheGapsInItsWrites(t *testing.T) {
	for name, c := range map[string]struct {
		isWriter     bool
		rate, during float64
		want         bool
	}{
		"a steady stream breaks off": {true, 60, 0, true},
		"others go on writing":       {true, 60, 20, false},
		"writes are rare":            {true, 2, 0, false},
		"another writes in bursts":   {false, 60, 0, false},
	} {
		s := diagnosed(Rules(), 16, func(i int, a, b, third *model.Node) {
			rate := c.rate
			if a.Age = time.Duration(i%3) * 1100 * time.Millisecond; a.Age > 0 {
				rate = c.during
			}
			for _, n := range []*model.Node{a, b, third} {
				n.Rates.Committed = model.R(rate)
			}
			if c.isWriter {
				a.LastWrite = a.Sample.At.Add(-a.Age)
			}
		})
		if slices.ContainsFunc(s.Findings, isUnsteady) != c.want {
			t.Errorf("%s: %+v", name, s.Findings)
		}
	}
}

func TestAMemberThatLosesTheGroupBeforeTheGroupLosesItHasDroppedOut(t *testing.T) {
	s := diagnosed(Rules(), 20, func(i int, a, b, c *model.Node) {
		c.Sample.Status.Uptime = model.N(9000)
		pauses(min(i, 12), a, b, c)
		if i >= 15 {
			c.Sample.Status.ClusterStatus = model.NonPrimary
		}
	})
	if !slices.ContainsFunc(s.Findings, isUnsteady) {
		t.Errorf("%+v", s.Findings)
	}
}

func TestAPauseBetweenSchemaChangesIsNotPutDownToTheSlowestNode(t *testing.T) {
	for query, want := range map[string]model.Cause{
		"TRUNCATE orders": model.CauseSchemaChange, "SELECT * FROM orders": model.CauseUndecided,
	} {
		s := diagnosed(Rules(), 16, func(i int, a, b, c *model.Node) {
			measured(a, b, c)
			modeltest.Throttle(0.5, 30, a, b, c)
			if i == 11 {
				runOn(b, 1, "checking permissions", query)
				stuck(a, 3, time.Second)
			}
		})
		f := findingOf(s, "flow-control")
		if f == nil || f.Cause != want || (want.Decided() && f.Grade != model.GradePossible) {
			t.Errorf("after %s: %+v", query, s.Findings)
		}
	}
}
