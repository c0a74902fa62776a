package topology

import (
	"slices"
	"testing"

	"github.com/galeratop/galeratop/internal/testkit/modeltest"
	"github.com/galeratop/galeratop/model"
)

func cardOf(t *testing.T, p *Picture, name string) Card {
	t.Helper()
	for i := range p.Groups {
		for _, c := range p.Groups[i].Cards() {
			if c.Name == name {
				return c
			}
		}
	}
	t.Fatalf("no card for %s", name)
	return Card{}
}

func TestGroupsAndCuts(t *testing.T) {
	type group struct {
		kind            Kind
		cards, segments int
		cut, split      bool
	}
	for scene, want := range map[string][]group{
		"calm":         {{Primary, 3, 1, false, false}},
		"pausing":      {{Primary, 5, 1, false, false}},
		"cut":          {{Primary, 4, 1, false, false}, {NonPrimary, 1, 1, true, false}, {Outside, 1, 1, false, false}},
		"split brain":  {{Primary, 2, 1, false, true}, {Primary, 1, 1, true, true}},
		"scattered":    {{Scattered, 9, 1, false, false}},
		"segments":     {{Primary, 7, 3, false, false}},
		"links":        {{Plain, 1, 1, false, false}, {Primary, 3, 1, false, false}},
		"two clusters": {{Primary, 2, 1, false, false}, {Primary, 2, 1, false, false}},
		"no Galera":    {{Plain, 2, 1, false, false}},
	} {
		var got []group
		for _, g := range Of(envOf(scenes[scene]())).Groups {
			got = append(got, group{g.Kind, len(g.Cards()), len(g.Segments), g.Cut, g.Split})
		}
		if !slices.Equal(got, want) {
			t.Errorf("%s: %+v, want %+v", scene, got, want)
		}
	}
}

func TestTheHistoryIsNamedOnlyWhereItDiffers(t *testing.T) {
	s := scenes["split brain"]()
	if p := Of(envOf(s)).Groups[1].Position; p.History == "" || p.Seqno != model.N(12) || p.Writes != model.R(50) {
		t.Errorf("%+v", p)
	}
	s.Nodes[2].Sample.Status.ClusterStateUUID = s.Nodes[0].Status().ClusterStateUUID
	if p := Of(envOf(s)).Groups[1].Position; p.History != "" {
		t.Errorf("%+v", p)
	}
}

func TestSharesOfWritesAreOfTheOwnCluster(t *testing.T) {
	if m := cardOf(t, Of(envOf(scenes["two clusters"]())), "west1").Meters[1]; m.Share != model.R(0.5) {
		t.Errorf("%+v", m)
	}
}

func TestWhatIsUnknownOrOldHasNoBar(t *testing.T) {
	s := scenes["cut"]()
	s.Nodes[0].Sample.Slow.Variables, s.Nodes[0].Sample.Status.FCInterval, s.Nodes[0].Rates = nil, "", model.Rates{}
	p := Of(envOf(s))
	unknown := cardOf(t, p, "db1")
	for _, c := range []Card{unknown, merged([]Card{cardOf(t, p, "db2"), unknown}, []int{0, 1})} {
		if len(c.Meters) != usualDepth || slices.ContainsFunc(c.Meters, func(m Meter) bool { return m.Share.Known }) {
			t.Errorf("%s: %+v", c.Name, c.Meters)
		}
	}
	if stale := cardOf(t, p, "db4"); len(stale.Meters) > 0 {
		t.Errorf("stale: %+v", stale.Meters)
	}
}

func TestTheMarkOfAPauseStaysForSomeTicks(t *testing.T) {
	snaps := []*model.Snapshot{scenes["pausing"]()}
	for tick := 1; tick <= pauseTicks; tick++ {
		snaps = append(snaps, healthy(4)())
		if got := cardOf(t, Of(envOf(snaps...)), "db3").Pauses; got != (tick < pauseTicks) {
			t.Errorf("%d ticks later: %t", tick, got)
		}
	}
}

func TestUnusualNodesAreNeverFoldedIntoHealthyOnes(t *testing.T) {
	cards := Of(envOf(scenes["hundred in trouble"]())).Groups[0].Cards()
	for places := range len(cards) + 1 {
		var single []string
		count, folded := 0, foldUsual.fold(cards, places)
		for _, c := range folded {
			count += max(len(c.Folded), 1)
			single = append(single, c.Name)
		}
		if count != len(cards) || len(folded) != max(places, foldUsual.fewest(cards)) {
			t.Errorf("%d places: %d cards for %d nodes", places, len(folded), count)
		}
		for _, name := range []string{"db57", "db71", "db99"} {
			if !slices.Contains(single, name) {
				t.Errorf("%d places: %s is folded", places, name)
			}
		}
	}
}

func TestTheWorstLinkComesFirst(t *testing.T) {
	var got []string
	for _, l := range Of(envOf(scenes["links"]())).Links {
		if got = append(got, l.To.Name); l.Leaf == (l.To.Name == "db1") {
			t.Errorf("%s: leaf %t", l.To.Name, l.Leaf)
		}
	}
	if want := []string{"backup", "report2", "db1", "report1"}; !slices.Equal(got, want) {
		t.Errorf("%v, want %v", got, want)
	}
}

func TestReplicasThatAreOnlyCountedHaveALink(t *testing.T) {
	s := healthy(3)()
	modeltest.AddThreads(s.Nodes[1], model.Process{ID: 1, Command: "Binlog Dump"}, model.Process{ID: 2, Command: "Binlog Dump"})
	links := Of(envOf(s)).Links
	if len(links) != 1 || links[0].FromID != s.Nodes[1].ID || links[0].To.ID != "" || oldest(links) != "" {
		t.Errorf("%+v", links)
	}
}
