package recovery

import (
	"math/rand/v2"
	"reflect"
	"slices"
	"testing"
	"time"

	"github.com/galeratop/galeratop/actions"
	"github.com/galeratop/galeratop/actions/service"
	"github.com/galeratop/galeratop/actions/steps"
	"github.com/galeratop/galeratop/model"
)

func TestAChoiceGivesUpWhoeverIsNotKnownToGoWithIt(t *testing.T) {
	w := allCrashed()
	w.safe(1)
	w.safe(3)
	clear(w.Logs)
	w.next()
	if _, losers := newWorld(w.Evidence).resolveChoice("db1"); !slices.Equal(losers, []string{"db2:3306", "db3:3306"}) {
		t.Errorf("%v are given up", losers)
	}
}

func TestAHoldCountsUntilWordsAreTyped(t *testing.T) {
	w := allCrashed()
	w.Readings["db2:3306"].State.Hold = "/galeratop-hold.conf"
	expect(t, "the most advanced node is held", w.next(), "full-crash ask side: held (db1 db3 db2)")
	w.Choices.Losers = []string{"db1:3306", "db3:3306"}
	expect(t, "another console has kept it", w.next(), "full-crash ask words "+service.LiftWords)
	w.Choices.ownHolds = map[string]bool{"db2:3306": true}
	expect(t, "its name was typed here", w.next(), "full-crash act mark-bootstrap db2")
}

func TestAnAnswerCountsAfterTheReadingsHaveExpired(t *testing.T) {
	w := allCrashed()
	w.restore(1, 500)
	a := newAssistant(t, w, "")
	m := a.Next()
	later := *w.Snapshot
	later.At = noon.Add(10 * time.Minute)
	a.Runner.Observe(&later)
	if err := a.Answer(m, "db1"); err != nil || !a.Runner.Latest().GivenUp("db2:3306") {
		t.Error(err)
	}
}

func TestReadingTheEvidenceChangesNothing(t *testing.T) {
	w := newFixture(3)
	w.declare(allStoppedWords)
	w.node(1).Since = noon
	a := newAssistant(t, w, "")
	before := slices.Clone(a.entries)
	first, _ := a.Evidence()
	second, _ := a.Evidence()
	if !first.Choices.OthersStopped || !reflect.DeepEqual(first.Choices, second.Choices) || len(a.entries) != len(before) {
		t.Errorf("first %+v, then %+v", first.Choices, second.Choices)
	}
}

func TestChoicesDoNotDependOnTheOrderOfArrival(t *testing.T) {
	start := steps.Order{Node: "db3:3306", Action: service.Start}
	var entries []entry
	for i, e := range []event{
		declared{words: allStoppedWords},
		choseWay{start.Node, waySST},
		seenStopped{start.Node},
		choseSide{named: "db1:3306", kept: []string{"db1:3306"}, losers: []string{"db2:3306"}},
		stepEnded{Order: start, result: actions.Result{Stage: actions.Done}},
		choseWay{start.Node, wayIST},
		seenSynced{"db1:3306", noon.Add(time.Hour)},
		declared{words: "db2 is dead", dead: true},
	} {
		entries = append(entries, entry{noon.Add(time.Duration(i) * time.Second), e})
	}
	want, random := choicesOf(entries), rand.New(rand.NewPCG(1, 2))
	for range 100 {
		random.Shuffle(len(entries), func(i, j int) { entries[i], entries[j] = entries[j], entries[i] })
		if got := choicesOf(entries); !reflect.DeepEqual(got, want) {
			t.Fatalf("%+v, want %+v", got, want)
		}
	}
}

func TestAnISTIsRecommendedOnlyForANodeThatWasWatched(t *testing.T) {
	for name, c := range map[string]struct {
		change func(*model.Node)
		want   bool
	}{
		"it went down before our eyes":   {func(*model.Node) {}, true},
		"it was down at our start":       {func(n *model.Node) { n.Sample = nil }, false},
		"it was out of sight meanwhile":  {func(n *model.Node) { n.Sample.At = n.Failure.Since.Add(-time.Minute) }, false},
		"it may serve behind a firewall": {func(n *model.Node) { n.Failure.Kind = model.FailTimeout }, false},
	} {
		f := oneStopped()
		c.change(f.node(3))
		f.next()
		if w := newWorld(f.Evidence); newRejoin(w).sawItLeave(w.members[2]) != c.want {
			t.Error(name)
		}
	}
}

func TestOtherHostsGetTheLoginThatWasTyped(t *testing.T) {
	for login, want := range map[string]string{
		"db1": "db2", "db1.shop": "db2.shop", "admin@db1.shop": "admin@db2.shop", "admin@10.0.0.1": "admin@db2", "": "db2",
	} {
		if got := loginLike(login, "db1", "db2"); got != want {
			t.Errorf("%s: %s", login, got)
		}
	}
}
