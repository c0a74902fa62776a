package bundle

import (
	"strings"
	"testing"
	"time"

	"github.com/galeratop/galeratop/actions"
	"github.com/galeratop/galeratop/actions/service"
	"github.com/galeratop/galeratop/collector/hostnotes"
	"github.com/galeratop/galeratop/collector/timeline"
	"github.com/galeratop/galeratop/internal/testkit/modeltest"
	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/model/privacy"
)

func minute(n int) time.Time { return modeltest.Noon.Add(time.Duration(n) * time.Minute) }

// hourWith is a bundle of an hour that ends well, in which db1 has a fault from the 10th to the 20th minute.
func hourWith(fault timeline.Fault) *bundle {
	b := &bundle{Summary: Summary{From: minute(0), To: minute(60)}, last: &model.Snapshot{Nodes: modeltest.Healthy(0)}}
	b.account.Interruptions = []timeline.Interruption{
		{Fault: fault, Nodes: []string{"db1"}, Earliest: minute(10), Began: minute(10), Ended: minute(20)},
	}
	return b
}

func TestAnOrderlyStopOfOneNodeIsNoIncident(t *testing.T) {
	b := hourWith(timeline.FaultStopped)
	if got := b.incidents(); len(got) != 0 || strings.Count(strings.TrimSpace(b.summary()), "\n") != 0 {
		t.Errorf("want no incident and one line, got %+v", got)
	}
}

func TestNotesTellALatecomerWhoDecidedAndWhatWasLost(t *testing.T) {
	b := hourWith(timeline.FaultSplit)
	lost := model.LostWrites{ID: "a", Node: "db1", First: "x", Transactions: 7, At: minute(15)}
	sameSide, restored := lost, lost
	sameSide.ID, restored.End = "b", &model.LossEnd{Outcome: model.LossRestored, At: minute(50)}
	decision := hostnotes.Note{At: minute(12), GivenUp: &hostnotes.GivenUp{Nodes: [][]string{{"db1"}}, By: "ann@ws"}}
	b.notes = []hostnotes.Note{decision, {Lost: &lost}, {Lost: &restored}, decision, {Lost: &sameSide}, {Lost: &lost}}
	x := b.incidents()[0]
	if len(x.deeds) != 1 || x.deeds[0].who != "ann" || len(x.losses) != 1 || x.losses[0].End == nil {
		t.Errorf("want one decision by ann and one restored loss, got %+v", x)
	}
}

func TestARecordingDatesAnOutage(t *testing.T) {
	b := hourWith(timeline.FaultStopped)
	f := model.Finding{Rule: "no-writes", Level: model.LevelCritical, Kind: model.KindFault, Since: minute(30)}
	b.watch(&model.Snapshot{At: minute(31), Findings: []model.Finding{f}})
	b.watch(&model.Snapshot{At: minute(33)})
	want := period{earliest: minute(30), began: minute(30), ended: minute(33)}
	if got := b.incidents(); len(got) != 1 || got[0].period != want || got[0].mainTrouble().fault != timeline.FaultOutage {
		t.Errorf("want an outage in %+v, got %+v", want, got)
	}
}

func TestTheSummaryOfAnIncidentHasAtMost15Lines(t *testing.T) {
	b := hourWith(timeline.FaultDied)
	b.unreadLogs = []string{"db2"}
	for i := range 30 {
		b.runs = append(b.runs, actions.PastRun{Title: strings.Repeat("x", i), Began: minute(11)})
		if text := b.summary(); strings.Count(text, "\n") > 15 {
			t.Fatalf("want at most 15 lines:\n%s", text)
		}
	}
}

func TestMaskingKeepsOwnCommandsAndHidesHomes(t *testing.T) {
	b := &bundle{redactor: privacy.NewRedactor()}
	b.redactor.User("mariadb")
	const command = "systemctl start mariadb"
	if got := b.planned(&actions.PastRun{Action: service.Start}, command); got != command {
		t.Errorf("want the command unchanged, got %q", got)
	}
	finding := model.Finding{Do: []string{"Read /home/ann.lee/x."}, Marks: []model.Mark{}}
	s := &model.Snapshot{Marked: true, Findings: []model.Finding{finding}}
	if got := b.masked(s).Findings[0].Do[0]; strings.Contains(got, "lee") || !strings.HasSuffix(got, "/x.") {
		t.Errorf("want the path without its owner, got %q", got)
	}
}

func TestAnIncidentAcrossAStepOfTheClockHasNoLength(t *testing.T) {
	b := &bundle{}
	fault := []model.Finding{{Rule: "no-primary", Kind: model.KindFault, Level: model.LevelWarning, Since: minute(10)}}
	for _, s := range []*model.Snapshot{
		{At: minute(0)}, {At: minute(10), Findings: fault}, {At: minute(-170), Findings: fault}, {At: minute(-169)},
	} {
		b.cover(s)
		b.watch(s)
		b.last = s
	}
	want := period{began: minute(-170), ended: minute(-169)}
	if got := b.incidents(); len(got) != 1 || got[0].period != want {
		t.Errorf("got %+v", got)
	}
	if !b.From.Equal(minute(-170)) || !b.To.Equal(minute(10)) {
		t.Errorf("it covers %v to %v", b.From, b.To)
	}
}

func TestAfterAStepBackTheSummaryBeginsAtTheEarliestSnapshot(t *testing.T) {
	b := &bundle{unreadLogs: []string{"db3"}}
	for _, at := range []time.Time{minute(30), minute(31), minute(5), minute(6)} {
		s := &model.Snapshot{At: at, Nodes: modeltest.Healthy(0)}
		b.cover(s)
		b.last = s
	}
	if got, want := b.summary(), b.clock(minute(5)); !strings.Contains(got, want) || !b.To.Equal(minute(31)) {
		t.Errorf("got %q until %v, want from %s until %v", got, b.To, want, minute(31))
	}
}

func TestARecordedSplitBrainLeadsItsIncident(t *testing.T) {
	b := hourWith(timeline.FaultDied)
	f := model.Finding{Rule: "split-brain", Level: model.LevelCritical, Kind: model.KindFault, Since: minute(12)}
	b.watch(&model.Snapshot{At: minute(12), Findings: []model.Finding{f}})
	b.watch(&model.Snapshot{At: minute(14)})
	if got := b.incidents(); len(got) != 1 || got[0].mainTrouble().fault != timeline.FaultSplit {
		t.Errorf("got %+v", got)
	}
}

// recorded is an hour in which all nodes are Synced, but for db1 in some minutes.
func recorded(downFrom, downUntil int) *bundle {
	b := &bundle{}
	for n := range 120 {
		s := &model.Snapshot{At: minute(0).Add(time.Duration(n) * 30 * time.Second), Nodes: modeltest.Healthy(0)}
		if n/2 >= downFrom && n/2 < downUntil {
			s.Nodes[0].Link = model.LinkDown
		}
		b.cover(s)
		b.last = s
	}
	return b
}

func stopOfWrites(from, until int) trouble {
	return trouble{period: period{earliest: minute(from), began: minute(from), ended: minute(until)}}
}

func TestALogThatBreaksOffDoesNotBeginBeforeAnEarlierIncident(t *testing.T) {
	b := recorded(30, 40)
	b.troubles = []trouble{stopOfWrites(10, 12)}
	b.account.Interruptions = []timeline.Interruption{
		{Fault: timeline.FaultDied, Nodes: []string{"db1"}, Earliest: minute(1), Began: minute(39), Ended: minute(40)},
	}
	b.runs = []actions.PastRun{{Title: "first", Began: minute(11)}, {Title: "second", Began: minute(35)}}
	got := b.incidents()
	if len(got) != 2 || got[1].earliest.Before(minute(29)) || len(got[0].deeds) != 1 || len(got[1].deeds) != 1 {
		t.Errorf("want two incidents with an action each, the second from minute 29 on, got %+v", got)
	}
}

func TestAnIncidentWithoutALoggedEndDoesNotSwallowTheNext(t *testing.T) {
	b := recorded(10, 12)
	b.troubles = []trouble{stopOfWrites(30, 32)}
	b.account.Interruptions = []timeline.Interruption{
		{Fault: timeline.FaultDied, Nodes: []string{"db1"}, Earliest: minute(10), Began: minute(10)},
	}
	b.runs = []actions.PastRun{{Title: "kill", Began: minute(31)}}
	if got := b.incidents(); len(got) != 2 || !got[0].ended.Equal(minute(12)) || len(got[0].deeds) != 0 {
		t.Errorf("want the first over at minute 12, and without the action of the second, got %+v", got)
	}
}

func TestASideThatIsChosenLaterBelongsToItsSplitBrain(t *testing.T) {
	b := hourWith(timeline.FaultSplit)
	b.troubles = []trouble{stopOfWrites(40, 45)}
	b.notes = []hostnotes.Note{
		{At: minute(41), GivenUp: &hostnotes.GivenUp{Nodes: [][]string{{"db1"}}}},
		{Lost: &model.LostWrites{ID: "a", At: minute(42)}},
	}
	got := b.incidents()
	if len(got) != 2 || len(got[0].deeds) != 1 || len(got[0].losses) != 1 || len(got[1].deeds)+len(got[1].losses) != 0 {
		t.Errorf("got %+v", got)
	}
}

func TestAChoiceAfterAPowerCutIsNotThatOfAnEarlierSplitBrain(t *testing.T) {
	b := hourWith(timeline.FaultSplit)
	b.account.Interruptions = append(b.account.Interruptions, timeline.Interruption{
		Fault: timeline.FaultDied, Nodes: []string{"db2"}, Earliest: minute(40), Began: minute(40), Ended: minute(45),
	})
	b.notes = []hostnotes.Note{{At: minute(41), GivenUp: &hostnotes.GivenUp{Nodes: [][]string{{"db2"}}}}}
	if got := b.incidents(); len(got) != 2 || len(got[0].deeds) != 0 || len(got[1].deeds) != 1 {
		t.Errorf("got %+v", got)
	}
}
