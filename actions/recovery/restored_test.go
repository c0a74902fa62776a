package recovery

import (
	"slices"
	"testing"

	"github.com/galeratop/galeratop/actions/form"
	"github.com/galeratop/galeratop/actions/service"
	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/model/history"
)

// backupRestored has a backup on db3, whose position is not known yet, beside the running cluster.
func backupRestored() fixture {
	w := oneStopped()
	w.running(1)
	w.running(2)
	state := w.read(3, -1).State
	state.Backup, state.Grastate.Value = true, nil
	return w
}

func (t fixture) keepBackup() {
	t.Readings["db3:3306"].Recovered = &history.Position{UUID: stateID, Seqno: 900}
	t.pastSplit("db1:3306")
	t.Snapshot.Partings[0].Known = model.PartingDeclared
}

func TestNoReturnOfABackupIsForecastBeforeTheChoice(t *testing.T) {
	m := backupRestored().next()
	if expect(t, "restored", m, "backup-unread ask position"); !slices.Equal(m.Then, []string{chooseAhead}) {
		t.Errorf("then %q, want only the choice", m.Then)
	}
}

func TestTheQuestionAboutABackupHasItsOutageAsARisk(t *testing.T) {
	w := backupRestored()
	w.Readings["db3:3306"].Recovered = &history.Position{UUID: stateID, Seqno: 900}
	if m := w.next(); !asksForSide(m) || m.Question.Risk == "" {
		t.Errorf("%s has no risk: %+v", signature(m), m.Question)
	}
	if m := split().next(); m.Question.Risk != "" {
		t.Errorf("both sides serve, and yet: %s", m.Question.Risk)
	}
}

func TestAKeptBackupIsNoSplitBrain(t *testing.T) {
	w := backupRestored()
	w.keepBackup()
	m := w.next()
	if expect(t, "kept", m, "parted act service-stop db1"); m.Name != givenUpMember {
		t.Errorf("the situation is %q, want %q", m.Name, givenUpMember)
	}
	if want := []string{"Stop db2", bootstrapKeptAhead}; len(m.Then) != 4 || !slices.Equal(m.Then[:2], want) {
		t.Errorf("then %q, want %q and two starts", m.Then, want)
	}
}

func TestWordsThatAChoiceImpliesAreNotCalledDeclared(t *testing.T) {
	w := oneStopped()
	w.Readings["db3:3306"].State.Hold = "/a/hold.conf"
	w.Choices.ownHolds = map[string]bool{"db3:3306": true}
	m := w.next()
	if expect(t, "held", m, "stopped act start db3"); !slices.Contains(m.Plan.Declared, service.LiftWords) {
		t.Fatalf("the plan rests on %q, want the words that lift a hold", m.Plan.Declared)
	}
	implied := len(form.OfStep(m.Plan, m).Summary)
	w.declare(service.LiftWords)
	m = w.next()
	if typed := len(form.OfStep(m.Plan, m).Summary); typed != implied+1 {
		t.Errorf("the form has %d lines if they were typed, and %d if not; want one more", typed, implied)
	}
}
