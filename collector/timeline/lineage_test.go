package timeline

import (
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/galeratop/galeratop/collector/splitbrain"
	"github.com/galeratop/galeratop/model"
)

// split cuts db3 off at seqno 20 and makes it Primary. The others then shut down at seqno 50, and db3 at the given one.
func split(old bool, minority int) (db1, db2, db3 *log) {
	db1, db2, db3 = trio(old)
	view := 21
	if old {
		view = 20
	}
	db1.at(60).view(view, "db1", "db2").at(600).stop(50)
	db2.at(60).view(view, "db1", "db2").at(600).stop(50)
	db3.at(60).cutOff(20).at(90).view(view, "db3").at(500).stop(minority)
	return db1, db2, db3
}

func TestHistoriesPartWhereBothSidesWrote(t *testing.T) {
	for _, old := range []bool{false, true} {
		db1, db2, db3 := split(old, 30)
		a := readLogs(t, db1, db2, db3)
		if c := parting(t, a, TopicParted); *c.Seqno != 21 || !c.At.Equal(noon.Add(90*time.Second)) || len(c.Nodes) != 3 {
			t.Errorf("Galera 3: %v, %+v", old, c)
		}
		only(t, a, TopicEnd, TopicLeftLast)
	}
}

func TestASideThatWroteNothingHasNotParted(t *testing.T) {
	for old, idle := range map[bool]int{false: 21, true: 20} {
		db1, db2, db3 := split(old, idle)
		if c := parting(t, readLogs(t, db1, db2, db3), TopicTwoGroups); c.Level != model.LevelWarning {
			t.Errorf("Galera 3: %v, %+v", old, c)
		}
	}
}

func TestASplitThatStillLastsIsCritical(t *testing.T) {
	db1, db2, db3 := trio(false)
	db1.at(60).view(21, "db1", "db2")
	db2.at(60).view(21, "db1", "db2")
	db3.at(60).cutOff(20).view(21, "db3")
	if c := parting(t, readLogs(t, db1, db2, db3), TopicTwoGroups); c.Level != model.LevelCritical {
		t.Errorf("%+v", c)
	}
}

func TestAPartingIsStillToldAfterAnSST(t *testing.T) {
	db1, db2, db3 := split(false, 30)
	db3.at(700).start(-1).behind(-1).say("Note", "WSREP: SST received: %s:52", stateID).synced()
	parting(t, readLogs(t, db1, db2, db3), TopicParted)
}

func TestBootstrappingANodeThatIsBehindPartsHistories(t *testing.T) {
	for old, view := range map[bool]int{false: 21, true: 20} {
		db1, db2, db3 := trio(old)
		db3.at(50).say("Note", "InnoDB: last words")
		db1.at(60).stop(40)
		db2.at(60).stop(40)
		db3.at(900).start(20).view(view, "db3").synced()
		if c := parting(t, readLogs(t, db1, db2, db3), TopicParted); *c.Seqno != 21 {
			t.Errorf("Galera 3: %v, %+v", old, c)
		}
	}
}

func TestANodeThatLeavesAndReturnsIsNoParting(t *testing.T) {
	for old, want := range map[bool]Topic{false: TopicNoParting, true: TopicUndecided} {
		db1, db2, db3 := trio(old)
		db1.at(60).view(21, "db1", "db2").at(200).view(40, "db1", "db2", "db3")
		db2.at(60).view(21, "db1", "db2").at(200).view(40, "db1", "db2", "db3")
		db3.views++
		db3.at(60).cutOff(20).at(200).behind(20)
		db3.views--
		db3.view(40, "db1", "db2", "db3").synced()
		parting(t, readLogs(t, db1, db2, db3), want)
		parting(t, readLogs(t, db1, db2), TopicUndecided)
	}
}

func TestAMissingStretchOfALogIsNoParting(t *testing.T) {
	db1, db2 := logOf("db1"), logOf("db2")
	db1.view(10, "db1", "db2").at(900).view(90, "db1", "db2") // lacks the view at 50
	db2.at(400).view(50, "db1", "db2", "db3").at(900).view(90, "db1", "db2")
	parting(t, readLogs(t, db1, db2), TopicUndecided)
}

func TestANewStateUUIDIsTold(t *testing.T) {
	db1 := logOf("db1").start(9).view(10, "db1").synced().at(60).stop(40)
	db1.stateID = "bbbbbbbb-0000-11ee-8000-000000000002"
	a := readLogs(t, db1.at(99).start(-1).view(1, "db1").synced().stop(1))
	parting(t, a, TopicNewHistory)
	only(t, a, TopicEnd, TopicLeftLast)
}

// The logs are of real servers.
func TestEveryForkThatTheConsoleWouldReportIsTold(t *testing.T) {
	folders, _ := filepath.Glob("../splitbrain/testdata/*")
	forks := 0
	for _, folder := range folders {
		sources, err := Files([]string{folder}, nil)
		if err != nil {
			t.Fatal(err)
		}
		told := read(t, Options{}, sources...).on(TopicParted, TopicTwoGroups)
		var logs []*splitbrain.Log
		for i := range sources {
			l := splitbrain.ParseLog(contentOf(t, sources[i].Name), time.UTC)
			for _, other := range logs {
				if f := splitbrain.Compare(l, other); f != nil {
					forks++
					if !slices.ContainsFunc(told, func(c Conclusion) bool { return c.Seqno != nil && *c.Seqno <= f.Seqno }) {
						t.Errorf("%s: the fork at %d is not among %+v", folder, f.Seqno, told)
					}
				}
			}
			logs = append(logs, l)
		}
	}
	if forks == 0 {
		t.Error("no fork was compared")
	}
}

func oneByOne() (db1, db2, db3 *log) {
	db1, db2, db3 = trio(false)
	db1.at(10).stop(20)
	db3.at(10).view(21, "db2", "db3").at(20).stop(30)
	db2.at(10).view(21, "db2", "db3").at(20).view(31, "db2").at(30).stop(35)
	return db1, db2, db3
}

func TestTheNodeThatWasAloneInTheLastViewLeftLast(t *testing.T) {
	db1, db2, db3 := oneByOne()
	db1.at(99).refusedBootstrap()
	if c := only(t, readLogs(t, db1, db2, db3), TopicLeftLast, TopicEnd); c.Nodes[0] != "db2" || *c.Seqno != 35 {
		t.Errorf("%+v", c)
	}
}

func TestNobodyIsNamedForABootstrapWithoutProof(t *testing.T) {
	db1, db2, db3 := oneByOne()
	until, _ := ParseBound("2026-03-12 12:00:25")
	together1, together2, together3 := trio(false)
	ahead, _, _ := oneByOne()
	_, running, _ := oneByOne()
	for name, a := range map[string]*Account{
		"the last one's log is missing": readLogs(t, db1, db3),
		"they left together":            readLogs(t, together1.stop(20), together2.stop(20), together3.stop(20)),
		"another has been further":      readLogs(t, ahead.at(99).start(80).say("ERROR", "Aborting"), db2, db3),
		"it runs again":                 readLogs(t, db1, running.at(99).start(35).view(36, "db2").synced(), db3),
		"a node is Primary now":         read(t, Options{Running: []string{"db9"}}, db1.source(), db2.source(), db3.source()),
		"the logs go on":                read(t, Options{Until: until}, db1.source(), db2.source(), db3.source()),
	} {
		t.Run(name, func(t *testing.T) { only(t, a, TopicEnd, TopicLeftLast) })
	}
}

func TestAClockThatIsOffIsNoticed(t *testing.T) {
	db1, db2, _ := trio(false)
	db1.at(30).view(15, "db1", "db2", "db4").at(60).view(21, "db1", "db2")
	db2.at(30).view(15, "db1", "db2", "db4").at(7260).view(21, "db1", "db2")
	late := logOf("db2").at(7200).start(9).view(10, "db1", "db2", "db3").synced().at(7260).view(21, "db1", "db2")
	only(t, readLogs(t, db1, late), TopicClock)
	if found := readLogs(t, db1, db2).on(TopicClock); len(found) > 0 {
		t.Errorf("a view that is logged late is taken for a clock: %+v", found)
	}
}

func TestTheLoserOfAVoteIsNamedOnce(t *testing.T) {
	db1, db2, db3 := trio(false)
	for _, l := range []*log{db1, db2, db3} {
		l.at(60).say("Note", "WSREP: Member 0(db1) initiates vote on %s:42,ab12: Duplicate entry", stateID)
	}
	db1.say("ERROR", "WSREP: Inconsistency detected: Inconsistent by consensus on %s:42", stateID)
	c := only(t, readLogs(t, db1, db2, db3), TopicVote)
	if c.Nodes[0] != "db1" || *c.Seqno != 42 || c.Cause != model.CauseOutvoted {
		t.Errorf("%+v", c)
	}
}

func TestAJoinerIsInTheViewThatCameWithItsSST(t *testing.T) {
	db1 := logOf("db1").start(9).view(10, "db1").synced().at(10).view(20, "db1", "db2").at(60).stop(30)
	db2 := logOf("db2").at(10).start(-1).behind(-1).say("Note", "WSREP: Recovered view from SST:")
	_, view, _ := strings.Cut(logOf("db2").view(20, "db1", "db2").String(), "View:\n")
	db2.WriteString(view)
	db2.say("Note", "WSREP: SST received: %s:20", stateID).synced()
	parting(t, readLogs(t, db1, db2), TopicNoParting)
	db2.at(60).view(31, "db2").at(90).stop(47)
	if c := only(t, readLogs(t, db1, db2), TopicLeftLast, TopicEnd); *c.Seqno != 47 {
		t.Errorf("%+v", c)
	}
}

func TestNoHoleThatBeginsWithinAViewMakesAFork(t *testing.T) {
	db1, db2, db3 := trio(false)
	for _, l := range []*log{db1, db2, db3} {
		l.at(60).view(21, "db1", "db2", "db3").at(600).say("Note", "InnoDB: still here")
	}
	lines := slices.Collect(strings.Lines(db2.String()))
	for from := range len(lines) - 1 {
		holed := text("db2.log", strings.Join(lines[:from], "")+lines[len(lines)-1])
		for _, c := range read(t, Options{}, db1.source(), holed, db3.source()).Conclusions {
			if c.Topic == TopicParted || c.Topic == TopicTwoGroups {
				t.Errorf("without the lines from %d on: %s", from, c.Text)
			}
		}
	}
}

func TestALogThatEndsCutOffDoesNotDisproveASplitBrain(t *testing.T) {
	db1, db2, db3 := trio(false)
	db1.at(60).view(21, "db1", "db2").at(600).stop(50)
	db2.at(60).view(21, "db1", "db2").at(600).stop(50)
	db3.at(60).cutOff(20).at(500).say("Note", "InnoDB: still here")
	parting(t, readLogs(t, db1, db2, db3), TopicUndecided)
	db3.at(510).start(20)
	parting(t, readLogs(t, db1, db2, db3), TopicNoParting)
}
