package diagnosis

import (
	"strings"
	"testing"
	"time"

	"github.com/galeratop/galeratop/internal/testkit/modeltest"
	"github.com/galeratop/galeratop/model"
)

func waitsOn(n *model.Node, w model.HostWait) { n.Host = &model.HostUsage{Waits: &[]model.HostWait{w}} }

var frozenVolume = model.HostWait{For: 5 * time.Second, File: "/srv/binlog/log.000001", Volume: "/srv/binlog"}

func TestWhatAServerWaitsForIsAFinding(t *testing.T) {
	checkRules(t, []ruleCase{
		{
			rule: "host-wait", name: "a volume", facts: "db3 /srv/binlog", level: model.LevelWarning,
			bad:  func(_ int, _, _, c *model.Node) { waitsOn(c, frozenVolume) },
			near: func(_ int, _, _, c *model.Node) { waitsOn(c, model.HostWait{For: time.Second, Volume: "/srv"}) },
		},
		{
			rule: "host-wait", name: "a server that hangs", facts: "db3 /srv/binlog", level: model.LevelCritical,
			bad: func(_ int, _, _, c *model.Node) {
				c.Link, c.Listed = model.LinkStale, true
				waitsOn(c, frozenVolume)
			},
		},
		{
			rule: "host-wait", name: "a script", facts: "db3 4711", level: model.LevelWarning,
			bad: func(_ int, _, _, c *model.Node) {
				modeltest.Set(c, "wsrep_notify_cmd", "/usr/local/bin/notify")
				waitsOn(c, model.HostWait{For: time.Minute, Process: 4711, Program: "sh"})
			},
			near: func(_ int, _, _, c *model.Node) {
				c.Sample.Status.LocalState = model.N(int64(model.StateDonor))
				waitsOn(c, model.HostWait{For: time.Minute, Process: 4711, Program: "sh"})
			},
		},
	})
}

func TestAChildIsShownAsTheHookOnlyByItsName(t *testing.T) {
	const hook = "/usr/local/bin/tell-the-balancers.py --all"
	for _, c := range []struct {
		command, program string
		want             model.Grade
	}{
		{hook, "sh", model.GradeShown},
		{hook, "tell-the-balanc", model.GradeShown},
		{hook, "curl", model.GradePossible},
		{hook, "auth_pam_tool", ""},
		{hook, "wsrep_sst_maria", ""},
		{"", "sh", ""},
	} {
		s := diagnosed(ownRules(), 12, func(_ int, _, _, n *model.Node) {
			modeltest.Set(n, "wsrep_notify_cmd", c.command)
			waitsOn(n, model.HostWait{For: time.Minute, Process: 4711, Program: c.program})
		})
		var got model.Grade
		if f := findingOf(s, "host-wait"); f != nil {
			got = f.Grade
		}
		if got != c.want {
			t.Errorf("%+v: %q", c, got)
		}
	}
}

func TestAHostMayBePoweredOffOnlyIfTheOthersKeepQuorum(t *testing.T) {
	for _, silent := range []bool{false, true} {
		s := diagnosed(ownRules(), 12, func(_ int, _, b, c *model.Node) {
			waitsOn(c, frozenVolume)
			if silent {
				b.Link, b.Listed = model.LinkStale, true
			}
		})
		advice := findingOf(s, "host-wait").Do
		if warns := strings.HasPrefix(advice[len(advice)-1], "Do not"); warns != silent {
			t.Errorf("another member is silent: %t; %q", silent, advice)
		}
	}
}

func TestOfTwoLockedTablesTheOneThatAnApplierNamesIsBlamed(t *testing.T) {
	for other, want := range map[string]uint64{"shop.items": 42, "archive.orders": 0} {
		s := diagnosed(ownRules(), 12, func(i int, first, second, third *model.Node) {
			stuck(first, 3, halted(i, first, second, third))
			modeltest.AddThreads(second, model.Process{
				ID: 2, User: model.SystemUser, Command: "Sleep", State: "Waiting for table metadata lock", Time: time.Minute,
				Query: "insert into orders(v) values(1)",
			}, model.Process{ID: 42, User: "app", Host: "web1", Command: "Sleep"})
			holdLock(second, "SHARED_READ_ONLY", "shop.orders")
			locks := second.Sample.Slow.Locks
			locks.Known = append(locks.Known, model.Lock{Thread: 43, Kind: model.LockMetadata, Mode: "SHARED_READ_ONLY", Object: other})
		})
		if f := findingOf(s, "no-writes"); f == nil || f.Cause != model.CauseLock || f.Thread != want {
			t.Errorf("beside a lock on %s: %+v", other, f)
		}
	}
}

func TestAWriterThatHasPausedItselfWaitsForALock(t *testing.T) {
	for byHand, want := range map[string]model.Cause{"OFF": model.CauseLock, "ON": model.CauseUndecided} {
		s := diagnosed(ownRules(), 14, func(i int, first, second, third *model.Node) {
			stuck(first, 3, halted(i, first, second, third))
			modeltest.Donate(first)
			modeltest.Set(first, "wsrep_desync", byHand)
			first.Sample.Status.DesyncCount, first.Sample.Slow.Variables.At = model.N(1), first.Sample.At
		})
		if f := findingOf(s, "no-writes"); f == nil || f.Cause != want || f.Grade != model.GradePossible {
			t.Errorf("wsrep_desync is %s: %+v", byHand, f)
		}
	}
}

func TestAStopBeginsOnTheNodeThatHasWriteSetsLeft(t *testing.T) {
	for name, c := range map[string]struct {
		more  func(second, third *model.Node)
		cause model.Cause
		grade model.Grade
	}{
		"with SQL alone": {func(_, _ *model.Node) {}, model.CauseUndecided, model.GradePossible},
		"beside a member that is down": {
			func(_, third *model.Node) {
				third.Link, third.Listed, third.Failure = model.LinkDown, true, &model.Failure{Kind: model.FailRefused}
			}, model.CauseUndecided, model.GradePossible,
		},
		"with its host": {func(second, _ *model.Node) { waitsOn(second, frozenVolume) }, model.CauseVolume, model.GradeShown},
	} {
		s := diagnosed(ownRules(), 12, func(i int, first, second, third *model.Node) {
			stuck(first, 3, halted(i, first, second, third))
			second.Sample.Status.RecvQueue, second.Rates.Committed = model.N(4), model.R(0)
			c.more(second, third)
		})
		f := findingOf(s, "no-writes")
		if f == nil || s.Node(f.Nodes[0]).Name != "db2" || f.Cause != c.cause || f.Grade != c.grade {
			t.Errorf("%s: %+v", name, f)
			continue
		}
		checkTitle(t, name, f, "db2")
	}
}

func TestACrowdWithWritersThatWaitsWhileItsNodeCommitsNothingIsCritical(t *testing.T) {
	for _, c := range []struct {
		clients, writers uint64
		commits          bool
		want             model.Level
	}{
		{4, 4, false, model.LevelWarning},
		{12, 3, false, model.LevelCritical},
		{12, 0, false, model.LevelWarning},
		{12, 12, true, model.LevelWarning},
	} {
		s := diagnosed(Rules(), 12, func(i int, first, second, third *model.Node) {
			halted(i, first, second, third)
			second.Sample.Status.LocalCommits = model.N(int64(i))
			if c.commits {
				first.Sample.Status.LocalCommits = model.N(int64(i))
			}
			for id := range c.clients {
				p := model.Process{ID: 100 + id, User: "app", Command: "Query", State: "Logging slow query", Time: time.Minute}
				p.Query = map[bool]string{true: "COMMIT", false: "SELECT 1"}[id < c.writers]
				modeltest.AddThreads(first, p)
			}
		})
		if f := findingOf(s, "clients-wait"); f == nil || f.Level != c.want {
			t.Errorf("%+v: %+v", c, f)
		}
	}
}

func TestSeveralWritersNeedTwoNodesThatCommit(t *testing.T) {
	for _, c := range []struct {
		elsewhere, changes float64
		want               model.Cause
	}{{20, 0, model.CauseWriters}, {0, 4, model.CauseSchemaChange}, {0, 0, model.CauseUndecided}} {
		s := diagnosed(ownRules(), 12, func(_ int, first, second, third *model.Node) {
			for n, commits := range map[*model.Node]float64{first: 20, second: c.elsewhere, third: 0} {
				n.Rates.LocalCommits, n.Rates.Replicated = model.R(commits), model.R(commits)
			}
			first.Rates.BFAborts, third.Rates.Replicated = model.R(10), model.R(c.changes)
		})
		if f := findingOf(s, "conflicts"); f == nil || f.Cause != c.want || (f.Grade == model.GradeShown) != c.want.Decided() {
			t.Errorf("%+v: %+v", c, f)
		}
	}
}

func TestCountedSchemaChangesRivalTwoWritersAsTheCauseOfConflicts(t *testing.T) {
	for changes, want := range map[int64]model.Cause{0: model.CauseWriters, 1: model.CauseUndecided} {
		s := diagnosed(ownRules(), 12, func(_ int, first, second, _ *model.Node) {
			for _, n := range []*model.Node{first, second} {
				count(n, nil) // every write-set is a commit, as if some were still under way
				n.Sample.Counts.TableChanges, n.Sample.Status.ThreadsConnected = changes, model.N(8)
				n.Rates.LocalCommits, n.Rates.BFAborts = model.R(20), model.R(5)
			}
		})
		if f := findingOf(s, "conflicts"); f == nil || f.Cause != want {
			t.Errorf("with %d schema changes a second: %+v", changes, f)
		}
	}
}

func TestTheAbortedWriteSetsOfPXCAreNoSchemaChanges(t *testing.T) {
	for flavour, want := range map[model.Flavour]model.Cause{
		model.FlavourPXC: model.CauseWriters, model.FlavourMariaDB: model.CauseUndecided,
	} {
		s := diagnosed(ownRules(), 12, func(_ int, first, second, _ *model.Node) {
			for _, n := range []*model.Node{first, second} {
				count(n, nil)
				n.Sample.Counts.Of[model.CountSent] += 5 // neither commits nor certification failures
				n.Sample.Server.Flavour, n.Sample.Status.ThreadsConnected = flavour, model.N(8)
				n.Rates.Replicated, n.Rates.LocalCommits, n.Rates.BFAborts = model.R(25), model.R(20), model.R(5)
			}
		})
		if f := findingOf(s, "conflicts"); f == nil || f.Cause != want {
			t.Errorf("%s: got %+v, want the cause %q", flavour, f, want)
		}
	}
}

func TestConflictsThatComeInBurstsAreFound(t *testing.T) {
	for every, want := range map[int]bool{2: true, 3: true, 6: false} {
		s := diagnosed(ownRules(), 30, func(i int, first, _, _ *model.Node) {
			first.Rates.LocalCommits, first.Rates.BFAborts = model.R(20), model.R(0)
			if i%every == 0 {
				first.Rates.BFAborts = model.R(10)
			}
		})
		if got := findingOf(s, "conflicts") != nil; got != want {
			t.Errorf("in one of %d snapshots: found %t", every, got)
		}
	}
}

func TestALockWithoutAKnownHolderIsShownOnlyIfNoServerThreadCouldHoldIt(t *testing.T) {
	for state, want := range map[string]model.Grade{
		"Waiting for table metadata lock": model.GradePossible, "Waiting for backup lock": model.GradeShown,
	} {
		s := diagnosed(ownRules(), 12, func(i int, first, second, third *model.Node) {
			stuck(first, 3, halted(i, first, second, third))
			second.Sample.Status.RecvQueue, second.Rates.Committed = model.N(4), model.R(0)
			applier := model.Process{ID: 2, User: "system user", Command: "Sleep", State: state, Time: time.Minute}
			second.Sample.Processes.Rows = append(second.Sample.Processes.Rows, applier)
		})
		if f := findingOf(s, "no-writes"); f == nil || f.Cause != model.CauseLock || f.Grade != want {
			t.Errorf("%s: %+v", state, f)
		}
	}
}
