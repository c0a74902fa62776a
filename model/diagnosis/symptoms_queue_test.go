package diagnosis

import (
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/model/diagnosis/symptom"
)

// passing sets what db2 gets done in a second.
func passing(statements, commits float64) change {
	return func(_ int, _, b, _ *model.Node) {
		b.Rates.Questions, b.Rates.LocalCommits = model.R(statements), model.R(commits)
	}
}

func onOneRow(clients int, age time.Duration) change {
	return together(clientsIn(clients, "Updating", age), func(_ int, _, b, _ *model.Node) {
		b.Sample.Status.RowLockWaits = model.N(int64(clients))
		for i := range b.Sample.Processes.Rows {
			b.Sample.Processes.Rows[i].Query = "UPDATE t SET v = v + 1"
		}
	})
}

// oldest sets the age of db2's first statement.
func oldest(age time.Duration) change {
	return func(_ int, _, b, _ *model.Node) { b.Sample.Processes.Rows[0].Time = age }
}

func queueCases() []ruleCase {
	const ms = time.Millisecond
	busy := passing(20000, 2000)
	burst := func(second int, a, b, c *model.Node) {
		if second >= 10 {
			onOneRow(39, 600*ms)(second, a, b, c)
		}
	}
	return []ruleCase{
		{
			rule: "clients-queue", name: "one row among many reads", facts: "39 db2 1.2s",
			bad: together(busy, onOneRow(39, 600*ms), oldest(1300*ms)), near: together(busy, onOneRow(39, 10*ms)),
		},
		{
			rule: "clients-queue", name: "all began to wait at once", facts: "39 db2 4.2s",
			bad: together(busy, onOneRow(39, 4290*ms)),
		},
		{
			rule: "clients-queue", name: "few statements pass", facts: "40 db2 3s",
			bad: together(passing(1, 1), onOneRow(40, 3000*ms)), near: together(passing(1, 1), onOneRow(40, 10*ms)),
		},
		{
			rule: "clients-queue", name: "a list that rounds down", facts: "40 db2 800ms",
			bad: together(passing(50, 50), onOneRow(40, 0)), near: together(busy, burst),
		},
		{
			rule: "clients-queue", name: "any state", facts: "20 db2 Opening 200ms", level: model.LevelNotice,
			bad:  together(busy, clientsIn(20, "Opening tables", 100*ms), oldest(250*ms)),
			near: together(busy, clientsIn(20, "User sleep", 900*ms)),
		},
		{
			rule: "clients-queue", name: "commits", facts: "20 db2 1s",
			bad: together(passing(900, 20), clientsIn(20, "Commit", 0)), near: together(busy, clientsIn(20, "Commit", 900*ms)),
		},
		{
			rule: "slow-commits", facts: "db2 100ms", level: model.LevelNotice,
			bad:  together(passing(900, 10), clientsIn(1, "Commit", 0), setting("binlog_commit_wait_count", "20")),
			near: together(passing(900, 200), clientsIn(1, "Commit", 0)),
		},
		{
			rule: "no-node-fit", name: "all desynced", facts: "desynced",
			bad:  func(_ int, a, b, c *model.Node) { allOf(desynced(0), a, b, c) },
			near: func(_ int, a, b, _ *model.Node) { allOf(desynced(0), a, b) },
		},
		{
			rule: "no-node-fit", name: "each in its own way", facts: "desynced read-only",
			bad: together(setting("read_only", "ON"), func(_ int, a, _, c *model.Node) { allOf(desynced(0), a, c) }),
		},
	}
}

// inserting has db2 count INSERTs, of which some wrote a row and some were rolled back.
func inserting(inserts, rows, rollbacks int64) change {
	return together(counting(1, counted{model.CountRollbacks: rollbacks}), func(_ int, _, b, _ *model.Node) {
		b.Sample.Counts.Inserts, b.Sample.Counts.RowsInserted = inserts, rows
		b.Sample.Status.ThreadsRunning = model.N(1)
	})
}

// upserting adds 20 INSERTs a second that fail, beside the UPDATEs that follow them.
func upserting(second int, a, b, c *model.Node) {
	inserting(20, 20, 20)(second, a, b, c)
	for _, counter := range []model.Counter{model.CountStatements, model.CountCommands, model.CountWrites} {
		b.Sample.Counts.Of[counter] += 20
	}
}

func TestASymptomThatLastsDoesNotBecomeAHabit(t *testing.T) {
	cutting := counting(1, counted{model.CountLogins: 3, model.CountCut: 3})
	for id, fault := range map[string]change{"statements-fail": upserting, "connections-cut": cutting} {
		s := diagnosed(Rules(), 60, together(fault, func(second int, a, b, c *model.Node) {
			lasted(int64(60*second))(second, a, b, c)
		}))
		if f := findingOf(s, id); f == nil || f.Level != model.LevelWarning {
			t.Errorf("want the warning %s, got %q", id, ids(s))
		}
	}
}

// baselinesAfter returns what a process stores that has watched for some seconds.
func baselinesAfter(seconds int, do change) []model.Baseline {
	d := NewDiagnosis()
	diagnosedBy(d, seconds, do)
	return d.Baselines()
}

// restarted makes db2 a server that has counted as it does now for all of its 100 seconds.
func restarted(second int, a, b, c *model.Node) {
	lasted(100)(second, a, b, c)
	counts := b.Sample.Counts
	counts.Ever[model.CountStatements] = 100 * counts.Of[model.CountStatements]
	b.Sample.Status.Uptime = model.N(100)
}

func TestARestartOfAServerMakesNoFaultAHabitAndNoHabitAFault(t *testing.T) {
	cutting := counting(1, counted{model.CountLogins: 3, model.CountCut: 3})
	for id, fault := range map[string]change{"statements-fail": upserting, "connections-cut": cutting} {
		for want, before := range map[model.Level]change{
			model.LevelWarning: together(counting(1, nil), lasted(3600)),
			model.LevelNotice:  together(fault, lasted(3600)),
		} {
			stored := baselinesAfter(5, before)
			s := diagnosed(Rules(), 20, together(fault, restarted, func(_ int, _, b, _ *model.Node) {
				isOthers := func(one model.Baseline) bool { return one.Node != b.ID }
				b.Found.Baselines = slices.DeleteFunc(slices.Clone(stored), isOthers)
			}))
			if f := findingOf(s, id); f == nil || f.Level != want {
				t.Errorf("want %s as a %v, got %q with %+v", id, want, ids(s), stored)
			}
		}
	}
}

func TestAProcessThatStartsLateGoesByTheStoredBaseline(t *testing.T) {
	cutting := counting(1, counted{model.CountLogins: 3, model.CountCut: 3})
	for id, fault := range map[string]change{"statements-fail": upserting, "connections-cut": cutting} {
		stored := baselinesAfter(20, together(fault, lasted(60)))
		for age, want := range map[time.Duration]model.Level{0: model.LevelWarning, 2 * time.Hour: model.LevelNotice} {
			handed := slices.Clone(stored)
			handed = slices.DeleteFunc(handed, func(b model.Baseline) bool { return b.Kind != model.BaselineFrozen })
			handed[0].At = handed[0].At.Add(-age)
			s := diagnosed(Rules(), 20, together(fault, lasted(3600), func(_ int, _, b, _ *model.Node) {
				b.Found.Baselines = handed
			}))
			if f := findingOf(s, id); f == nil || f.Level != want {
				t.Errorf("%s, stored %v ago: got %q", id, age, ids(s))
			}
		}
	}
}

func TestAHabitStaysOneOnAServerThatHasJustGotItsClients(t *testing.T) {
	s := diagnosed(Rules(), 40, together(upserting, func(second int, a, b, c *model.Node) {
		if second < 20 {
			lasted(3600)(second, a, b, c)
		}
	}))
	if got := ids(s); got != "notice statements-fail" {
		t.Errorf("want only a notice, got %q", got)
	}
}

func habitCases() []ruleCase {
	const id = "statements-fail"
	xa := func(_ int, _, b, _ *model.Node) { b.Sample.Counts.XAStarts = 3 }
	waiting := func(_ int, _, b, _ *model.Node) { b.Sample.Status.ThreadsRunning = model.N(30) }
	released := func(second int, a, b, c *model.Node) {
		together(inserting(9, 0, 0), waiting)(second, a, b, c)
		if second >= 10 {
			inserting(9, 54, 0)(second, a, b, c)
		}
	}
	return []ruleCase{
		{
			rule: id, name: "duplicates as ever", facts: "db2", level: model.LevelNotice,
			bad: together(upserting, lasted(3600)),
		},
		{rule: id, name: "duplicates of late", facts: "db2", bad: together(upserting, lasted(900))},
		{rule: id, name: "half, as ever", facts: "db2", bad: together(inserting(60, 60, 30), lasted(3600))},
		{rule: id, name: "most writes, as ever", facts: "db2", bad: together(inserting(90, 90, 90), lasted(3600))},
		{rule: id, name: "before their row, as ever", facts: "db2", bad: together(inserting(20, 0, 20), lasted(3600))},
		{rule: id, name: "a missing table", facts: "db2 9", bad: inserting(9, 0, 0), near: together(inserting(9, 0, 0), waiting)},
		{
			rule: id, name: "too many rows, as ever", facts: "db2 wsrep_max_ws_rows",
			bad: together(inserting(20, 20, 20), lasted(3600), setting("wsrep_max_ws_rows", "4")),
		},
		{
			rule: id, name: "snapshot isolation", facts: "db2 1020",
			bad: together(inserting(20, 20, 20), setting("innodb_snapshot_isolation", "ON"), func(_ int, _, b, _ *model.Node) {
				b.Sample.Counts.Of[model.CountAskedBegins] = 20
			}),
		},
		{rule: id, name: "inserts that never arrive", facts: "db2 9", bad: inserting(9, 0, 0), near: released},
		{rule: id, name: "XA", facts: "db2 3 XA", bad: together(counting(1, nil), xa, lasted(3600))},
	}
}

func TestAHabitIsNamedAndNeverLeavesTheVerdictOpen(t *testing.T) {
	habit := together(counting(1, counted{model.CountLogins: 3, model.CountCut: 3}), lasted(3600))
	var s *model.Snapshot
	for seconds := 1; seconds < 8; seconds++ {
		s = diagnosed(Rules(), seconds, habit)
		if Undecided(s) {
			t.Errorf("undecided after %d s", seconds)
		}
	}
	if f := findingOf(s, "connections-cut"); f == nil || !strings.Contains(s.Headline.Text, f.Title) {
		t.Errorf("%+v", s.Headline)
	}
	if symptom.Suspicious(s.Nodes[1].Sample) {
		t.Error("the counters stay read on every tick")
	}
}
