package timeline

import (
	"slices"
	"strings"
	"testing"
	"time"
)

func second(n int) time.Time { return noon.Add(time.Duration(n) * time.Second) }

func interruption(t *testing.T, a *Account, fault Fault) Interruption {
	t.Helper()
	found := slices.DeleteFunc(slices.Clone(a.Interruptions), func(i Interruption) bool { return i.Fault != fault })
	if len(found) != 1 {
		t.Fatalf("want one interruption with fault %d, got %+v", fault, a.Interruptions)
	}
	return found[0]
}

func TestAPowerCutIsOneInterruptionWhoseBeginningIsARange(t *testing.T) {
	db1, db2, db3 := trio(false)
	for i, l := range []*log{db1, db2, db3} {
		l.at(600+20*i).start(50).at(700).view(51, "db1", "db2", "db3").synced()
	}
	a := read(t, Options{Since: BoundAt(second(500))}, db1.source(), db2.source(), db3.source())
	for _, fault := range []Fault{FaultDied, FaultOutage} {
		got := interruption(t, a, fault)
		if len(got.Nodes) != 3 || !got.Earliest.Equal(noon) ||
			!got.Began.Equal(second(600)) || !got.Ended.Equal(second(700)) {
			t.Errorf("want all nodes down from between 0s and 600s until 700s, got %+v", got)
		}
	}
}

func TestSurvivorsDateTheDeathOfANode(t *testing.T) {
	db1, db2, db3 := trio(false)
	db1.at(300).view(40, "db1", "db2").at(400).view(50, "db1", "db2", "db3")
	db2.at(300).view(40, "db1", "db2").at(400).view(50, "db1", "db2", "db3")
	db3.at(400).start(39).behind(39).view(50, "db1", "db2", "db3").synced()
	a := readLogs(t, db1, db2, db3)
	if got := interruption(t, a, FaultDied); !got.Earliest.Equal(second(300)) || len(a.Interruptions) != 1 {
		t.Errorf("want only db3 down, from 300s on, got %+v", a.Interruptions)
	}
}

func TestANodeThatForksFromItsOwnViewIsOnOneSideOnly(t *testing.T) {
	db1, db2, db3 := trio(false)
	db2.at(20).view(30, "db2", "db3")
	db3.at(20).view(30, "db2", "db3")
	db1.at(60).start(20).view(21, "db1").synced().at(100).stop(40)
	a := readLogs(t, db1, db2, db3)
	if text := parting(t, a, TopicParted).Text; strings.Count(text, "db1") != 1 {
		t.Errorf("want db1 named once: %s", text)
	}
	got := interruption(t, a, FaultSplit)
	if !slices.Equal(got.Nodes, []string{"db1"}) || !got.Began.Equal(second(60)) || !got.Ended.Equal(second(100)) {
		t.Errorf("want db1 apart from 60s to 100s, got %+v", got)
	}
}

func TestASplitAfterAPartitionEndsWhenItsSideStops(t *testing.T) {
	db1, db2, db3 := trio(false)
	db1.at(20).view(31, "db1", "db2").at(120).view(90, "db1", "db2", "db3")
	db2.at(20).view(31, "db1", "db2").at(120).view(90, "db1", "db2", "db3")
	db3.at(20).cutOff(30).at(60).view(31, "db3").at(100).stop(71).at(120).start(-1).behind(-1)
	db3.say("Note", "WSREP: SST received: %s:90", stateID).view(90, "db1", "db2", "db3").synced()
	got := interruption(t, readLogs(t, db1, db2, db3), FaultSplit)
	if !got.Ended.Equal(second(100)) || got.Lost == nil || got.Lost.WriteSets != 40 {
		t.Errorf("want an end at 100s and 40 lost write-sets, got %+v and %+v", got, got.Lost)
	}
}

func TestANewHistoryAfterAPowerCutIsNoSplitBrain(t *testing.T) {
	db1, db2, db3 := trio(false)
	db1.stateID = "bbbbbbbb" + stateID[8:]
	db1.at(600).start(0).view(1, "db1").synced()
	a := readLogs(t, db1, db2.at(620).start(10), db3.at(630).start(10))
	if got := interruption(t, a, FaultFounded); !slices.Equal(got.Nodes, []string{"db1"}) {
		t.Errorf("want db1 to have begun anew, got %+v", got)
	}
}
