package recovery

import (
	"errors"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/galeratop/galeratop/actions/service"
	"github.com/galeratop/galeratop/actions/steps"
	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/model/history"
)

const (
	failedToApply = "WSREP: Inconsistency detected: Inconsistent by consensus on " + stateID + ":990"
	appliedAlone  = "WSREP: Vote 0 (success) on " + stateID + ":990 is inconsistent with group. Leaving cluster."
)

func (t fixture) flaw(i int, kind model.FlawKind) {
	t.node(i).Flaws = append(t.node(i).Flaws, model.Flaw{Kind: kind, At: noon.Add(-time.Hour), Proof: "shop.orders"})
}

// restore puts a backup of a seqno on a node whose server is stopped.
func (t fixture) restore(i int, seqno int64) {
	r := t.crashed(i, seqno)
	r.State.Grastate.Value, r.State.Backup = nil, true
}

// giveUp records a choice as the store would.
func (t fixture) giveUp(nodes ...int) {
	var kept, lost model.PartedSide
	for i, n := range t.Snapshot.Nodes {
		side := &kept
		if slices.Contains(nodes, i+1) {
			side = &lost
		}
		side.Nodes = append(side.Nodes, n.ID)
	}
	lost.GivenUp, t.Choices.Losers = true, lost.Nodes
	t.Snapshot.Partings = []model.Parting{{Known: model.PartingDeclared, Sides: []model.PartedSide{kept, lost}}}
}

// outvote expels db3.
func (t fixture) outvote(line string) {
	t.status(3, "wsrep_cluster_status", "Disconnected", "wsrep_local_state", "5")
	t.node(3).Exit = &model.Exit{Reason: model.ExitOutvoted, Line: line}
}

func TestAnSSTIsForcedUnlessTheClusterHasAllWriteSetsOfTheNode(t *testing.T) {
	const withCopy = "stopped act force-sst-copy db3"
	for name, c := range map[string]struct {
		change func(fixture)
		want   string
	}{
		"all is proven":             {func(fixture) {}, "stopped act start db3: SST"},
		"its log is gone":           {func(w fixture) { delete(w.Logs, "db3:3306") }, withCopy},
		"the others' logs are gone": {func(w fixture) { delete(w.Logs, "db1:3306"); delete(w.Logs, "db2:3306") }, withCopy},
		"it ran without Galera":     {func(w fixture) { w.Logs["db3:3306"].Unreplicated = true }, withCopy},
		"its rows differ":           {func(w fixture) { w.flaw(3, model.FlawUnequal) }, withCopy},
		"those of a donor do":       {func(w fixture) { w.flaw(1, model.FlawUnequal) }, "unequal ask side"},
		"it has no data": {
			func(w fixture) { delete(w.Logs, "db3:3306"); w.Readings["db3:3306"].State.Empty = true },
			"stopped act start db3: SST",
		},
	} {
		w := oneStopped()
		w.crashed(3, 5)
		c.change(w)
		expect(t, name, w.next(), c.want)
	}
}

func TestAnSSTKeepsEveryDatabase(t *testing.T) {
	for _, empty := range []bool{false, true} {
		w := oneStopped()
		w.crashed(3, 5).State.Empty = empty
		m := w.next()
		if m.Kind != steps.Act || service.Copies(m.Plan) == empty || m.LosesNothing() {
			t.Errorf("empty is %v: want one step that copies any database and promises nothing: %s", empty, moveText(m))
		}
	}
}

func TestAnOrdinaryStartWithoutACopyTakesWords(t *testing.T) {
	for _, room := range []int64{60 << 30, 1 << 30} {
		w := oneStopped()
		w.crashed(3, 5).State.Data.Value.ParentDisk.Free = room
		ask := w.next()
		if ask.Kind == steps.Act {
			ask = ask.Instead
		}
		if ask == nil || ask.Question == nil || ask.Question.Words != service.DiscardWords("db3") {
			t.Fatalf("with %d bytes free, the words are not asked: %s", room, moveText(w.next()))
		}
		w.declare(ask.Question.Words)
		if m := w.next(); m.Kind != steps.Act || service.Copies(m.Plan) {
			t.Errorf("with %d bytes free, want a start without a copy: %s", room, moveText(m))
		}
	}
}

func TestDecliningTheCopyTakesWords(t *testing.T) {
	for _, room := range []int64{60 << 30, 1 << 30} {
		w := loserStopped()
		w.Readings["db3:3306"].State.Data.Value.ParentDisk.Free = room
		ask := w.next()
		if ask.Kind == steps.Act {
			ask = ask.Instead
		}
		if ask.Question == nil || ask.Question.Words != service.DiscardWords("db3") {
			t.Fatalf("with %d bytes free: %s", room, moveText(ask))
		}
		w.declare(ask.Question.Words)
		expect(t, "declined", w.next(), "apart act force-sst db3")
	}
}

func TestAnIncompleteSaveTakesWordsEvenWithACopy(t *testing.T) {
	w := loserStopped()
	w.Readings["db3:3306"].Unsaved = "seqnos 7 to 9 could not be read"
	expect(t, "incomplete", w.next(), "apart ask words "+service.UnsavedWords("db3"), "7 to 9")
	w.declare(service.UnsavedWords("db3"))
	expect(t, "accepted", w.next(), "apart act force-sst-copy db3")
}

func TestTheConfirmationOfAnISTCoversNoSST(t *testing.T) {
	for seqno, agreed := range map[int64]bool{990: true, 5: false} {
		w := oneStopped()
		w.crashed(3, seqno)
		w.Choices.Agreed = map[steps.Order]time.Time{{Node: "db3:3306", Action: service.Start}: noon}
		if m := w.next(); m.Kind != steps.Act || m.Agreed != agreed {
			t.Errorf("at seqno %d, agreed is %v: %s", seqno, m.Agreed, moveText(m))
		}
	}
}

func TestARestoredBackupIsAPersonsChoice(t *testing.T) {
	down := func() fixture {
		w := allCrashed()
		w.restore(1, 800)
		return w
	}
	expect(t, "all are down", down().next(), "full-crash ask side: restored")

	w := down()
	w.giveUp(2, 3)
	expect(t, "the backup is kept", w.next(), "full-crash act bootstrap db1")
	w.Readings["db1:3306"].Recovered = &history.Position{UUID: zero, Seqno: -1}
	expect(t, "also one without a position", w.next(), "full-crash act bootstrap db1")

	w = oneStopped()
	w.restore(3, 800)
	expect(t, "the others run", w.next(), "contested ask side: restored")
	w.giveUp(3)
	expect(t, "it may have been given up before the restore", w.next(), "contested ask side: restored")
	w.Choices.Keep = "db1:3306"
	expect(t, "the others are kept", w.next(), "apart act force-sst-copy db3")

	w = allCrashed()
	for i := range 3 {
		w.restore(i+1, 800)
	}
	expect(t, "all have the same backup", w.next(), "full-crash act bootstrap db1")
}

func TestDamageIsNotCopied(t *testing.T) {
	needsSST := func(damaged ...int) fixture {
		w := oneStopped()
		w.crashed(3, 5)
		w.running(2)
		for _, i := range damaged {
			w.flaw(i, model.FlawDamaged)
		}
		return w
	}
	expect(t, "the damaged member is rebuilt first", needsSST(2).next(), "stopped act service-stop db2: damaged")
	expect(t, "no member is sound", needsSST(1, 2).next(), "stopped ask words copy the damaged data")

	w := needsSST(2)
	w.Readings["db3:3306"].State.Options.Value.Values["wsrep_sst_donor"] = "db1"
	expect(t, "a sound donor is named", w.next(), "stopped act start db3: SST")

	w = needsSST(2)
	w.crashed(3, 990)
	expect(t, "an IST copies no pages", w.next(), "stopped act start db3: IST")
	w.flaw(3, model.FlawDamaged)
	expect(t, "nor does it cure any", w.next(), "apart act service-stop db2: damaged")
}

func TestANodeThatMayHaveBeenRightIsNotGivenUpUnasked(t *testing.T) {
	for line, want := range map[string]string{
		appliedAlone: "contested ask side: outvoted", failedToApply: "apart act force-sst-copy db3",
	} {
		w := oneStopped()
		w.outvote(line)
		expect(t, line, w.next(), want)
	}
	w := allCrashed()
	w.outvote(appliedAlone)
	w.giveUp(1, 2)
	expect(t, "it is kept", w.next(), "full-crash act mark-bootstrap db3")
}

func TestTheEndNeedsTheDiagnosisToAgree(t *testing.T) {
	w := newFixture(1)
	w.addFinding("lone-founder", "db1:3306")
	expect(t, "a lone node", w.next(), "well ask words "+allStoppedWords)

	w = newFixture(3)
	w.Snapshot.Findings = []model.Finding{{Rule: "any", Level: model.LevelWarning, Recover: true}}
	expect(t, "a finding for the recovery", w.next(), "well watch: not-well")
	w.Snapshot.Findings[0].Recover = false
	expect(t, "another warning", w.next(), "well done")

	w = newFixture(3)
	w.flaw(2, model.FlawUnequal)
	expect(t, "rows differ", w.next(), "unequal ask side: unequal")
}

func TestAChoiceWarnsOfAStoppedNodeThatCannotBeHeld(t *testing.T) {
	w := oneStopped()
	w.restore(3, 5) // far behind
	if m := w.next(); m.Question == nil || !strings.Contains(m.Will[0], "db3") {
		t.Error(moveText(m))
	}
}

func TestAStopThatCannotHoldSaysSoFirst(t *testing.T) {
	w := split()
	w.Choices.Keep, w.Choices.Losers = "db1:3306", []string{"db3:3306"}
	refused := errors.New("sudo does not allow it")
	w.running(3).NoHold = refused
	expect(t, "no hold", w.next(), "split-brain act service-stop db3", refused.Error())
}

func TestAStartBySomethingElseIsTold(t *testing.T) {
	w := newFixture(3)
	w.Choices.seenStopped = map[string]time.Time{"db3:3306": noon.Add(-time.Minute)}
	if found := w.next().Found[0]; found.Node != "db3" || found.Variable != "started" {
		t.Errorf("%+v", found)
	}
}
