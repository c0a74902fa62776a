package preflight

import (
	"testing"

	"github.com/galeratop/galeratop/model"
)

// keptAlone makes db3 the side that was kept in a split brain with db1 and db2, which are the group now.
func keptAlone(f *Facts) {
	f.Self = "db3:3306"
	f.Snapshot.Nodes = append(f.Snapshot.Nodes, &model.Node{ID: f.Self, Name: "db3", Address: f.Self})
	f.Snapshot.Partings = []model.Parting{{Sides: []model.PartedSide{
		{Nodes: []string{f.Self}, Kept: model.KeptByMajority},
		{Nodes: []string{"db1:3306", "db2:3306"}},
	}}}
}

func TestTheOnlyCopyOfKeptWritesIsNotReplaced(t *testing.T) {
	givenUp := func(f *Facts) { f.GivenUp = true }
	for name, c := range map[string]struct {
		state   []change
		refused bool
	}{
		"voted out":            {[]change{grastate(nothing, -1, false)}, true},
		"grastate.dat removed": {[]change{noGrastate}, true},
		"ahead of the group":   {[]change{grastate(stateID, 2000, false)}, true},
		"out of the gcache":    {[]change{grastate(stateID, 5, false)}, true},
		"within the gcache":    {[]change{grastate(stateID, 500, false)}, true},
		"nothing left to lose": {[]change{empty}, false},
		"given up by a person": {[]change{noGrastate, givenUp}, false},
	} {
		v := Decide(stopped(append(c.state, group(), keptAlone, acceptSST)...))
		if refused := v.Reason == reasonKeptWrites && v.Code == CodeHarm && v.Harm; refused != c.refused {
			t.Errorf("%s: %s with exit code %d", name, v.Reason, v.Code)
		}
	}
}

func TestTheSideThatLostIsNotBootstrappedFrom(t *testing.T) {
	for kept, want := range []string{"left-last", "lost-side"} {
		down := func(name string) *model.Node {
			return &model.Node{ID: name + ":3306", Name: name, Address: name + ":3306"}
		}
		f := stopped(answering(down("db1"), down("db2")), keptAlone, peers(Closed, Closed), grastate(stateID, 500, true),
			bootstrapping)
		sides := f.Snapshot.Partings[0].Sides
		sides[0].Kept = ""
		sides[kept].Kept = model.KeptByChoice
		if v := Decide(f); v.Reason != want || v.Harm != (kept == 1) {
			t.Errorf("side %d is kept: %s, harm %t", kept, v.Reason, v.Harm)
		}
	}
}
