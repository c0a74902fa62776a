package serve

import (
	"strings"
	"testing"

	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/model/judge"
)

// splitWorld has db1 apart from the others, and an instance that saw it happen.
func splitWorld() (*world, *watcher) {
	w := newWorld(3)
	v := w.watch().look()
	w.form(true, "db2", "db3")
	w.form(true, "db1")
	w.pass(1, v)
	return w, v
}

func TestTheMinorityFailsEvenBeforeTheMajorityHasMissedIt(t *testing.T) {
	w := newWorld(3)
	warm := w.watch().look()
	w.form(true, "db1")
	for range 2 {
		for _, v := range []*watcher{warm.look(), w.watch().look()} {
			v.expect(t, "db2 db3")
			v.expectState(t, "db1", judge.Minority)
			expectWriter(t, "db2", v)
		}
		w.form(true, "db2", "db3")
	}
}

func TestWeightsAndArbitratorsMakeTheMajority(t *testing.T) {
	w := newWorld(3)
	w.db("db3").weight = 3
	w.form(true, "db1", "db2")
	w.form(true, "db3")
	w.watch().look().expect(t, "db3")

	w = newWorld(2)
	w.form(true, "db1")
	w.form(true, "db2", "")
	w.watch().look().expect(t, "db2")
}

func TestWhatASideGainsAfterTheSplitDoesNotCount(t *testing.T) {
	w, v := splitWorld()
	w.db("db1").weight = 10
	v.look().expect(t, "db2 db3")

	w = newWorld(3)
	v = w.watch().look()
	w.db("db1").running = false
	w.form(true, "db2", "db3")
	v.look()
	w.db("db2").running = false
	w.form(true, "db3")
	v.look()
	w.form(true, "db1", "db2") // started as a cluster of their own
	v.look().expect(t, "db3")
}

func TestWithoutAMajorityTheClientsStayWhereTheyAre(t *testing.T) {
	w := newWorld(4)
	v := w.watch().look()
	w.form(false, "db1", "db2")
	w.form(true, "db3", "db4")
	w.db("db3").writes = 1
	w.pass(2, v)
	w.form(true, "db1", "db2")
	for _, v := range []*watcher{v.look(), w.watch().look()} {
		v.expect(t, "db3 db4")
		v.expectState(t, "db1", judge.NoMajority)
	}
}

func TestAPersonChoosesASideByClosingAllOfTheOther(t *testing.T) {
	for name, shut := range map[string]func(*watcher, string){
		"rejecting": func(v *watcher, name string) { v.world.db(name).variables["wsrep_reject_queries"] = "ALL" },
		"a file":    func(v *watcher, name string) { v.disabled = append(v.disabled, name) },
	} {
		t.Run(name, func(t *testing.T) {
			_, v := splitWorld()
			shut(v, "db2")
			v.look().expect(t, "db3")
			shut(v, "db3")
			v.look().expect(t, "db1")
		})
	}
	_, v := splitWorld()
	sides := []model.PartedSide{{Nodes: []string{"db1:3306"}}, {Nodes: []string{"db2:3306", "db3:3306"}, GivenUp: true}}
	v.edit = func(s *model.Snapshot) { s.Partings = []model.Parting{{Sides: sides}} }
	v.look().expect(t, "db1")
	v.expectState(t, "db2", judge.NotChosen)
	for _, s := range v.world.servers {
		s.running = false
	}
	v.look().expectState(t, "db2", judge.NotChosen) // nor is it a last resort
}

func TestTheMinorityStaysOutUntilAPersonChoosesIt(t *testing.T) {
	w, v := splitWorld()
	w.pass(4, v)
	v.broken["db2"], v.broken["db3"] = model.FailTimeout, model.FailTimeout
	w.pass(20, v)
	v.expect(t, "db2 db3")
	if !tableOf(v.snapshot, nil, v.last).sighted {
		t.Error("/health fails, so a balancer's last resort would use the minority")
	}
	v.broken["db1"] = model.FailTimeout
	w.pass(20, v)
	v.expect(t, "db2 db3")
	clear(v.broken)
	w.db("db2").running, w.db("db3").running = false, false
	v.look().expectState(t, "db1", judge.Minority) // a recovery would keep the rows of the others
	v.disabled = []string{"db2", "db3"}
	v.look().expect(t, "db1")
}

func TestABootstrappedMinorityFailsUntilTheOthersAreDisabled(t *testing.T) {
	w := newWorld(3)
	v := w.watch().look()
	v.broken["db1"], v.broken["db2"] = model.FailTimeout, model.FailTimeout
	w.form(true, "db3")
	w.pass(10, v)
	v.expectState(t, "db3", judge.OutOfSight)
	v.disabled = []string{"db1", "db2"}
	v.look().expect(t, "db3")
}

func TestAMinorityThatKeptItsQuorumThroughEachLossPasses(t *testing.T) {
	w := newWorld(5)
	lenient, strict := w.watch().look(), w.watch().look()
	strict.RequireMajority, strict.broken = true, lenient.broken
	lenient.broken["db4"], lenient.broken["db5"] = model.FailTimeout, model.FailTimeout
	w.form(true, "db1", "db2", "db3")
	w.pass(10, lenient, strict)
	lenient.broken["db3"] = model.FailTimeout
	w.form(true, "db1", "db2")
	w.pass(10, lenient, strict)
	lenient.expect(t, "db1 db2")
	strict.expectState(t, "db1", judge.OutOfSight)

	clear(lenient.broken)
	w.form(true, w.names()...)
	w.pass(10, lenient)
	for _, name := range w.names()[2:] {
		lenient.broken[name] = model.FailTimeout
	}
	w.form(true, "db1", "db2")
	w.pass(10, lenient)
	lenient.expectState(t, "db1", judge.OutOfSight) // three were lost at once, so this took a bootstrap
}

func TestSamplesOfDifferentAgesAreNoSplitBrain(t *testing.T) {
	w := newWorld(3)
	v := w.watch().look()
	old := v.snapshot.Nodes
	w.form(true, "db3")
	w.second()
	v.edit = func(s *model.Snapshot) {
		s.Nodes[0], s.Nodes[1] = old[0], old[1] // they have stopped, and their polls hang
	}
	v.look().expectState(t, "db3", judge.OutOfSight)
	if v.snapshot.Split != nil {
		t.Errorf("a split brain was noted: %+v", v.snapshot.Split)
	}

	old = v.snapshot.Nodes
	w.form(true, "db1", "db2", "db3")
	w.second()
	v.edit = func(s *model.Snapshot) { s.Nodes[2] = old[2] }
	v.look().expect(t, everyNode)
}

func TestAfterARestartTheMinorityStaysOutWhileTheMajorityIsOutOfSight(t *testing.T) {
	w, v := splitWorld()
	w.pass(4, v)
	v.broken["db2"], v.broken["db3"] = model.FailTimeout, model.FailTimeout
	v.restart()
	v.look().expectState(t, "db1", judge.OutOfSight)

	v.disabled = []string{"db2", "db3"}
	w.pass(2, v)
	v.disabled = nil
	clear(v.broken)
	v.restart()
	v.look().expect(t, "db1") // the choice outlasts its files
}

func TestAfterARestartTheLastNodePassesUnlessTheOthersMayHaveBeenBack(t *testing.T) {
	for wereBack, want := range map[bool]judge.Reason{false: judge.Synced, true: judge.OutOfSight} {
		w := newWorld(3)
		v := w.watch()
		for _, stay := range [][]string{{"db1", "db2"}, {"db1"}} {
			w.pass(10, v)
			w.servers[len(stay)].running = false
			w.form(true, stay...)
		}
		w.pass(10, v)
		v.broken["db2"], v.broken["db3"] = model.FailTimeout, model.FailTimeout
		w.pass(3600)
		if wereBack {
			w.form(true, w.names()...)
			w.form(true, "db1")
		}
		v.restart()
		v.look().expectState(t, "db1", want)
	}
}

func TestAfterAMergeTheSideThatHasLostStillNeedsAPersonsChoice(t *testing.T) {
	w, v := splitWorld()
	w.pass(4, v)
	w.form(true, w.names()...)
	w.pass(4, v)
	v.expect(t, "db2 db3")
	v.broken["db2"], v.broken["db3"] = model.FailTimeout, model.FailTimeout
	w.form(true, "db1")
	v.restart()
	v.look().expectState(t, "db1", judge.OutOfSight)
	v.disabled = []string{"db2", "db3"}
	v.look().expect(t, "db1")
}

func TestAHeavyNodeThatWasStartedAsAClusterOfItsOwnIsNotKept(t *testing.T) {
	w := newWorld(3)
	w.db("db1").weight = 3
	w.form(true, w.names()...)
	warm := w.watch().look()
	w.form(true, "db2", "db3")
	w.form(true, "db1")
	w.db("db1").viewID = 1
	warm.look().expect(t, "db2 db3")
	w.watch().look().expect(t, "db2 db3")
}

func TestAddressesThatNeverWereMembersAreNoMajority(t *testing.T) {
	listed := func(s *model.Snapshot) {
		for _, n := range s.Nodes {
			n.Named = true
		}
	}
	for members, want := range map[string]judge.Reason{"db1 db2": judge.Synced, "db1": judge.OutOfSight} {
		w := newWorld(5)
		w.form(true, strings.Fields(members)...)
		v := w.watch()
		v.RequireMajority, v.edit = true, listed
		for _, name := range w.names()[len(strings.Fields(members)):] {
			v.broken[name] = model.FailTimeout
		}
		v.look().expectState(t, "db1", want) // a lone server that is all we ever saw may be anything
	}
}

func TestASideThatWasGivenUpFailsWhileTheChosenOneIsDown(t *testing.T) {
	w, v := splitWorld()
	sides := []model.PartedSide{{Nodes: []string{"db1:3306"}}, {Nodes: []string{"db2:3306", "db3:3306"}, GivenUp: true}}
	v.edit = func(s *model.Snapshot) { s.Partings = []model.Parting{{Sides: sides}} }
	w.db("db1").running = false
	v.look().expectState(t, "db2", judge.NotChosen)
}

func TestBesideItsOwnNodeServeFailsAMinorityThatIsCutOffWithIt(t *testing.T) {
	w := newWorld(3)
	v := w.watch().look()
	v.own, v.broken["db2"], v.broken["db3"] = "db1:3306", model.FailTimeout, model.FailTimeout
	w.form(true, "db2", "db3")
	w.form(true, "db1")
	w.pass(10, v)
	v.expectState(t, "db1", judge.OutOfSight)
	v.edit = func(s *model.Snapshot) { s.Nodes[1].Found.StoppedCleanly = true }
	v.look().expect(t, "db1")
}
