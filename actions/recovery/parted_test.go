package recovery

import (
	"testing"
	"time"

	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/model/galera"
)

// pastSplit records that db3 diverged from the others.
func (t fixture) pastSplit(losers ...string) {
	p := model.Parting{Since: noon.Add(-time.Hour), Known: model.PartingLogged, Sides: []model.PartedSide{{Nodes: []string{"db1:3306", "db2:3306"}}, {Nodes: []string{"db3:3306"}}}}
	for i := range p.Sides {
		for _, id := range losers {
			p.Sides[i].GivenUp = p.Sides[i].GivenUp || p.Sides[i].Nodes[0] == id
		}
	}
	t.Snapshot.Partings = []model.Parting{p}
	t.Choices.Losers = t.Snapshot.GivenUpIDs()
}

func TestWhatASplitBrainHasLeftBehindIsAPersonsChoice(t *testing.T) {
	for _, c := range []struct {
		name   string
		world  fixture
		losers []string
		begins string
	}{
		{"merged, and all is green", newFixture(3), nil, "parted ask side"},
		{"the minority is down", oneStopped(), nil, "parted ask side"},
		{"merged, and db3 is given up", newFixture(3), []string{"db3:3306"}, "parted act service-stop db3"},
		{"merged, and the larger side is given up", newFixture(3), []string{"db1:3306"}, "parted act service-stop db1"},
		{"the minority is down and given up", oneStopped(), []string{"db3:3306"}, "apart act force-sst-copy db3"},
		{"the Primary Component is given up", oneStopped(), []string{"db1:3306"}, "parted act service-stop db1"},
	} {
		for i := range c.world.Snapshot.Nodes {
			if n := c.world.Snapshot.Nodes[i]; n.Up() {
				c.world.read(i+1, -1).State.Server.Value.Running = true
			}
		}
		c.world.pastSplit(c.losers...)
		galera.Complete(c.world.Snapshot)
		expect(t, c.name, Next(c.world.Evidence), c.begins)
	}
}

// db1 was given up, but cannot be stopped while db3 is a donor for db2.
func TestAStepBlockedByADonorWaits(t *testing.T) {
	for state, begins := range map[string]string{"4": "parted act service-stop db1", "2": "parted watch: donor-busy (db3)"} {
		w := newFixture(3)
		w.gone(2)
		w.view(1, 3)
		w.running(1)
		w.running(3)
		w.read(2, 990).State.Server.Value.Running = true
		w.status(3, "wsrep_local_state", state)
		w.pastSplit()
		w.Snapshot.Partings[0].Sides = []model.PartedSide{{Nodes: []string{"db1:3306"}, GivenUp: true}, {Nodes: []string{"db2:3306", "db3:3306"}}}
		w.Choices.Losers = w.Snapshot.GivenUpIDs()
		galera.Complete(w.Snapshot)
		expect(t, "db3 in state "+state, Next(w.Evidence), begins)
	}
}

// db1 and db3 were given up for db2, one after the other: which of the two is right does not
// matter any more.
func TestBetweenTwoLosersNothingIsChosen(t *testing.T) {
	w := allCrashed()
	side := func(givenUp bool, ids ...string) model.PartedSide {
		return model.PartedSide{Nodes: ids, GivenUp: givenUp}
	}
	w.Snapshot.Partings = []model.Parting{
		{Known: model.PartingLogged, Sides: []model.PartedSide{side(false, "db2:3306"), side(true, "db1:3306", "db3:3306")}},
		{Known: model.PartingLogged, Sides: []model.PartedSide{side(true, "db1:3306"), side(true, "db3:3306")}},
	}
	w.Choices.Losers = w.Snapshot.GivenUpIDs()
	if c := newWorld(w.Evidence).open; c != nil {
		t.Errorf("%s is to be decided", c.Code)
	}
	w.Snapshot.Partings[0].Sides[0].GivenUp = true
	w.Choices.Losers = w.Snapshot.GivenUpIDs()
	if newWorld(w.Evidence).open == nil {
		t.Error("all data is given up, and nobody is asked whose is kept after all")
	}
}
