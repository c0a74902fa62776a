package diagnosis

import (
	"testing"
	"time"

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
				waitsOn(c, model.HostWait{For: time.Minute, Process: 4711, Program: "sh"})
			},
			near: func(_ int, _, _, c *model.Node) {
				c.Sample.Status.LocalState = model.N(int64(model.StateDonor))
				waitsOn(c, model.HostWait{For: time.Minute, Process: 4711, Program: "sh"})
			},
		},
	})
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

func TestACrowdOfWritersThatWaitsWhileNothingCommitsIsCritical(t *testing.T) {
	for clients, want := range map[int]model.Level{4: model.LevelWarning, 12: model.LevelCritical} {
		s := diagnosed(Rules(), 12, func(i int, a, b, c *model.Node) {
			halted(i, a, b, c)
			for id := range uint64(clients) {
				p := model.Process{
					ID: 100 + id, User: "app", Command: "Query", State: "Logging slow query", Query: "COMMIT", Time: time.Minute,
				}
				a.Sample.Processes.Rows = append(a.Sample.Processes.Rows, p)
			}
		})
		if f := findingOf(s, "clients-wait"); f == nil || f.Level != want {
			t.Errorf("%d clients: %+v", clients, f)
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
