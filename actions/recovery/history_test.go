package recovery

import (
	"slices"
	"testing"
	"time"

	"github.com/galeratop/galeratop/actions/service"
	"github.com/galeratop/galeratop/actions/steps"
	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/model/history"
	"github.com/galeratop/galeratop/model/judge/effect"
)

func (t fixture) lose(i int) {
	t.unreadable(i)
	t.declare(t.node(i).Name + " is dead")
}

func warnsOfDB3(m *steps.Move) bool {
	return slices.Contains(m.Plan.Effects(), effect.ReturnWarning("db3"))
}

func TestALostNodeThatMayBeAheadIsKeptOutByANewHistory(t *testing.T) {
	w := allCrashed()
	w.lose(3)
	m := w.next()
	expect(t, "by default", m, "full-crash act bootstrap-anew db2")
	expect(t, "instead", m.Instead, "full-crash act mark-bootstrap db2")
	if warnsOfDB3(m) || !warnsOfDB3(m.Instead) {
		t.Errorf("only the plan that keeps the history needs the warning: %q, %q", m.Plan.Effects(), m.Instead.Plan.Effects())
	}

	w.Readings["db2:3306"].State.Options.Value.Values["wsrep_provider_options"] = "gcache.name=../elsewhere"
	if m := w.next(); signature(m) != "full-crash act mark-bootstrap db2" || !warnsOfDB3(m) {
		t.Errorf("where the gcache cannot be removed: %s", moveText(m))
	}

	w = allCrashed()
	w.declare("db3 is dead")
	expect(t, "it is known to be behind", w.next(), "full-crash act mark-bootstrap db2")
}

func TestASurvivorIsStoppedForANewHistoryOnlyIfItStartsAgain(t *testing.T) {
	w := survivor()
	w.lose(2)
	w.lose(3)
	r := w.running(1)
	m := w.next()
	expect(t, "by default", m, "no-primary act service-stop db1: new-history")
	expect(t, "instead", m.Instead, "no-primary act make-primary db1")

	r.State.Options.Value.Values["wsrep_on"] = "OFF"
	if m := w.next(); signature(m) != "no-primary act make-primary db1" || !warnsOfDB3(m) {
		t.Errorf("it would not start: %s", moveText(m))
	}
}

func TestANodeWhoseWritesAreInTheNewHistoryIsNotAskedAbout(t *testing.T) {
	before := allCrashed()
	contained := newWorld(before.Evidence).containedIn("db2:3306")
	for seqno, want := range map[int64]service.LossKind{1003: service.LossBehind, 1004: service.LossWrites} {
		w := oneStopped()
		w.running(1)
		w.crashed(3, seqno)
		w.pastSplit("db3:3306")
		w.Choices.contained = contained
		expect(t, "its data is kept", w.next(), "apart act force-sst-copy db3")
		world := newWorld(w.Evidence)
		if got := newRejoin(world).loss(world.find("db3:3306")); got.Kind != want {
			t.Errorf("at seqno %d: got %+v, want kind %d", seqno, got, want)
		}
	}
	delete(before.Logs, "db3:3306")
	if _, ok := newWorld(before.Evidence).containedIn("db2:3306")["db3:3306"]; ok {
		t.Error("a seqno alone proves nothing")
	}
}

func TestALossIsAnnouncedIfANodeThatRanLongerIsBehind(t *testing.T) {
	for name, c := range map[string]struct {
		change func(fixture)
		losses int
	}{
		"all stopped together":       {func(fixture) {}, 0},
		"one was restored":           {func(w fixture) { w.read(1, 900) }, 1},
		"one has a new disk":         {func(w fixture) { w.read(1, -1).State.Empty = true }, 1},
		"and no log says who stayed": {func(w fixture) { w.read(1, 900); clear(w.Logs) }, 1},
		"it had left before": {func(w fixture) {
			w.read(1, 900)
			delete(w.Logs, "db1:3306")
			w.Logs["db2:3306"] = logOf(0, []model.Member{{Name: "db2"}, {Name: "db3"}})
			w.Logs["db3:3306"] = logOf(1, []model.Member{{Name: "db2"}, {Name: "db3"}})
		}, 0},
		"the best one left last": {func(w fixture) { w.read(1, 900); w.read(2, 1000).State.Grastate.Value.SafeToBootstrap = true }, 0},
		"all crashed":            {func(w fixture) { w.crashed(1, 990); w.crashed(2, 1000); w.crashed(3, 995) }, 0},
		"all crashed, and one is from before their last view": {func(w fixture) { w.crashed(1, 0); w.crashed(2, 1000); w.crashed(3, 995) }, 1},
	} {
		w := newFixture(3)
		w.goneAll()
		for i := range 3 {
			w.read(i+1, 1000)
		}
		c.change(w)
		if m := w.next(); m.Kind != steps.Act || len(m.Lost) != c.losses {
			t.Errorf("%s: %s", name, moveText(m))
		}
	}
}

func TestTheLastServerIsNotStoppedIfTheMostAdvancedKeptNodeCannotStart(t *testing.T) {
	w := newFixture(3)
	w.view(3)
	w.gone(1, 2)
	w.running(3)
	w.read(1, 1040).State.Options.Value.Values["wsrep_on"] = "OFF"
	w.read(2, 1020)
	w.pastSplit("db3:3306")
	expect(t, "db2 could start, but is behind", w.next(), "parted refused words db1 is dead: galera-off")
	w.declare("db1 is dead")
	expect(t, "without db1", w.next(), "parted act service-stop db3")
	w.read(2, -1).State.Grastate.Value.Position = history.Position{UUID: stateID, Seqno: -1}
	expect(t, "db2 has crashed", w.next(), "parted ask position")
}

func TestALostNodeThatHasJoinedIsJudgedByLogsThatShowIt(t *testing.T) {
	w := newFixture(3)
	w.running(3)
	w.pastSplit("db3:3306")
	w.Snapshot.Partings[0].Known = model.PartingDeclared
	w.node(3).Since = noon.Add(-2 * time.Second)
	w.Logs["db1:3306"] = logOf(0, []model.Member{{Name: "db1"}, {Name: "db2"}})
	expect(t, "just now", w.next(), "parted watch: reading-logs")
	w.node(3).Since = noon.Add(-time.Minute)
	expect(t, "they prove nothing", w.next(), "parted act service-stop db3")
}
