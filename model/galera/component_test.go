package galera

import (
	"encoding/json"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/galeratop/galeratop/internal/testkit/modeltest"
	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/model/metrics"
)

// shape writes components as "+a,b -c": primary or not, and their nodes.
func shape(components []model.Component) string {
	var parts []string
	for _, c := range components {
		sign := "-"
		if c.Primary {
			sign = "+"
		}
		parts = append(parts, sign+strings.ReplaceAll(strings.Join(c.Nodes, ","), ":3306", ""))
	}
	return strings.Join(parts, " ")
}

func TestNodesAreGroupedByWhatTheyReport(t *testing.T) {
	joiner := modeltest.Answering("c", model.NonPrimary, model.StateJoining, "a", "b", "c")
	joiner.Sample.Status.ConfID = model.N(7)
	for name, c := range map[string]struct {
		nodes []*model.Node
		want  string
	}{
		"one cluster": {[]*model.Node{
			modeltest.Answering("a", model.Primary, model.StateSynced, "a", "b", "c"), modeltest.Answering("b", model.Primary, model.StateSynced, "a", "b", "c"), modeltest.Answering("c", model.Primary, model.StateDonor, "a", "b", "c"),
		}, "+a,b,c"},
		"a partition": {[]*model.Node{
			modeltest.Answering("a", model.Primary, model.StateSynced, "a", "b"), modeltest.Answering("b", model.Primary, model.StateSynced, "a", "b"), modeltest.Answering("c", model.NonPrimary, model.StateInitialized, "c"),
		}, "+a,b -c"},
		"two Primaries that differ in nothing but their members": {[]*model.Node{
			modeltest.Answering("a", model.Primary, model.StateSynced, "a", "b"), modeltest.Answering("b", model.Primary, model.StateSynced, "a", "b"),
			modeltest.Answering("c", model.Primary, model.StateSynced, "c", "d"), modeltest.Answering("d", model.Primary, model.StateSynced, "c", "d"),
		}, "+a,b +c,d"},
		"a joiner that says non-Primary": {[]*model.Node{
			modeltest.Answering("a", model.Primary, model.StateDonor, "a", "b", "c"), modeltest.Answering("b", model.Primary, model.StateSynced, "a", "b", "c"), joiner,
		}, "+a,b,c"},
		"all alone": {[]*model.Node{
			modeltest.Answering("a", model.NonPrimary, model.StateInitialized, "a"), modeltest.Answering("b", model.NonPrimary, model.StateInitialized, "b"), modeltest.Answering("c", model.NonPrimary, model.StateInitialized, "c"),
		}, "-a -b -c"},
		"evicted, silent and without wsrep": {[]*model.Node{
			modeltest.Answering("a", model.Primary, model.StateSynced, "a"), modeltest.Answering("b", model.Disconnected, model.StateInconsistent), modeltest.Silent("c"),
			{ID: "d", Name: "d", Link: model.LinkUp, Sample: &model.Sample{}},
		}, "+a"},
	} {
		if got := shape(Components(c.nodes)); got != c.want {
			t.Errorf("%s: %s, not %s", name, got, c.want)
		}
	}
}

func TestComponentsDoNotDependOnTheOrderOfSampling(t *testing.T) {
	rng := rand.New(rand.NewPCG(3, 4))
	make5 := func() []*model.Node {
		return []*model.Node{
			modeltest.Answering("a", model.Primary, model.StateSynced, "a", "b"), modeltest.Answering("b", model.Primary, model.StateSynced, "a", "b"),
			modeltest.Answering("c", model.NonPrimary, model.StateInitialized, "c", "d"), modeltest.Answering("d", model.NonPrimary, model.StateInitialized, "c", "d"), modeltest.Silent("e"),
		}
	}
	for range 100 {
		nodes := make5()
		rng.Shuffle(len(nodes), func(i, j int) { nodes[i], nodes[j] = nodes[j], nodes[i] })
		got := Components(nodes)
		for i := range got {
			slices.Sort(got[i].Nodes)
		}
		if shape(got) != "+a,b -c,d" {
			t.Fatalf("got %s", shape(got))
		}
	}
}

// Some nodes are one view behind.
func TestComponentsStandSamplingSkew(t *testing.T) {
	rng := rand.New(rand.NewPCG(5, 6))
	all := []string{"a", "b", "c", "d", "e"}
	for round := range 500 {
		split := rng.IntN(2) == 1
		var nodes []*model.Node
		for i, name := range all {
			views := [2][]string{all[:2], all[:3]} // c joins
			switch {
			case i == 2:
				views[0] = all[:3]
			case i > 2 && !split:
				continue
			case i > 2:
				views = [2][]string{all[3:], all[3:]}
			}
			late := rng.IntN(2)
			n := modeltest.Answering(name, model.Primary, model.StateSynced, slices.Clone(views[late])...)
			if n.Sample.Status.ConfID = model.N(int64(7 + late)); i == 2 && rng.IntN(2) == 1 {
				n = modeltest.Answering(name, model.NonPrimary, model.StateJoining, slices.Clone(views[late])...)
				n.Sample.Status.ConfID = model.N(8)
			}
			nodes = append(nodes, n)
		}
		want := "+a,b,c"
		if split {
			want += " +d,e"
		}
		rng.Shuffle(len(nodes), func(i, j int) { nodes[i], nodes[j] = nodes[j], nodes[i] })
		got := Components(nodes)
		for i := range got {
			slices.Sort(got[i].Nodes)
		}
		if shape(got) != want {
			t.Fatalf("round %d: %s, not %s", round, shape(got), want)
		}
	}
}

func TestAChainOfOverlappingViewsIsOneComponent(t *testing.T) {
	got := Components([]*model.Node{
		modeltest.Answering("a", model.Primary, model.StateSynced, "a", "b"), modeltest.Answering("d", model.Primary, model.StateSynced, "c", "d"),
		modeltest.Answering("x", model.Primary, model.StateSynced, "x", "y"), modeltest.Answering("b", model.Primary, model.StateSynced, "b", "c"),
	})
	if shape(got) != "+a,d,b +x" {
		t.Errorf("got %s", shape(got))
	}
}

func TestNodesWithoutAddressesAreToldApartByTheMembershipTable(t *testing.T) {
	nameless := func(name string, uuids ...string) *model.Node {
		n := modeltest.Answering(name, model.Primary, model.StateSynced)
		n.Sample.Status.ClusterSize, n.Sample.Status.GcommUUID = model.N(2), name
		if len(uuids) > 0 {
			n.Sample.Slow.Members = &model.Members{}
			for _, u := range uuids {
				n.Sample.Slow.Members.Rows = append(n.Sample.Slow.Members.Rows, model.Member{UUID: u})
			}
		}
		return n
	}
	for want, nodes := range map[string][]*model.Node{
		"+a,b":      {nameless("a"), nameless("b")},
		"+a,b +c,d": {nameless("a", "a", "b"), nameless("c", "c", "d"), nameless("b", "a", "b"), nameless("d", "c", "d")},
	} {
		if got := shape(Components(nodes)); got != want {
			t.Errorf("%s, not %s", got, want)
		}
	}
}

func TestAComponentNamesItsSilentMembersAndSegments(t *testing.T) {
	a := modeltest.Answering("a", model.Primary, model.StateSynced, "a", "b")
	a.Sample.Status.Segment = model.N(2)
	c := Components([]*model.Node{a, modeltest.Silent("b"), modeltest.Silent("c")})[0]
	if !slices.Equal(c.Silent, []string{"b:3306"}) || len(c.Segments) != 1 || c.Segments["a:3306"] != 2 {
		t.Errorf("silent %v, segments %v", c.Silent, c.Segments)
	}
}

func TestArbitratorsAreTheMembersWithoutAServer(t *testing.T) {
	withGarbd := func() []*model.Node {
		nodes := []*model.Node{modeltest.Answering("a", model.Primary, model.StateSynced, "a", "b", ""), modeltest.Answering("b", model.Primary, model.StateSynced, "a", "b", "")}
		return nodes
	}
	if c := Components(withGarbd()); c[0].Arbitrators != 1 || len(c[0].Members) != 2 {
		t.Errorf("by the address list: %+v", c[0])
	}
	joining := append(withGarbd(), modeltest.Answering("x", model.Primary, model.StateJoining, "a", "b", ""))
	if c := Components(joining); c[0].Arbitrators != 0 {
		t.Errorf("a member that is joining is no arbitrator: %+v", c[0])
	}
	listed := withGarbd()
	listed[0].Sample.Slow.Members = &model.Members{Rows: []model.Member{{Name: "a", Address: "a:3306"}, {Name: "b", Address: "b:3306"}, {Name: model.ArbitratorName}}}
	if c := Components(listed); c[0].Arbitrators != 1 {
		t.Errorf("by the membership table: %+v", c[0])
	}
	if c := Components([]*model.Node{modeltest.Answering("a", model.NonPrimary, model.StateInitialized, "a", "")}); c[0].Arbitrators != 0 {
		t.Errorf("outside of a Primary Component nobody knows: %+v", c[0])
	}
}

func TestHistoryKeepsTheNewestPointsAndGaps(t *testing.T) {
	h := metrics.NewHistory(4)
	for i := range 6 {
		n := modeltest.Answering("a", model.Primary, model.StateSynced, "a")
		n.Sample.Status.RecvQueue = model.N(int64(i))
		if i == 4 {
			n.Link = model.LinkStale
		}
		h.Add(&model.Snapshot{At: time.Unix(int64(i), 0), Nodes: []*model.Node{n}})
	}
	got := h.Last("a:3306", metrics.RecvQueue, make([]model.Real, 10))
	if want := []model.Real{model.R(2), model.R(3), {}, model.R(5)}; !slices.Equal(got, want) {
		t.Errorf("got %v", got)
	}
	if got := h.Last("a:3306", metrics.RecvQueue, make([]model.Real, 2)); !slices.Equal(got, []model.Real{{}, model.R(5)}) {
		t.Errorf("the last two are %v", got)
	}
	if got := h.Last("a:3306", metrics.Paused, make([]model.Real, 4)); got[3].Known {
		t.Errorf("a metric that was never known is %v", got)
	}
	if h.Len() != 4 || len(h.Last("nobody", metrics.Paused, make([]model.Real, 4))) != 0 {
		t.Error("depth, or a node out of nothing")
	}
}

func TestANodeThatJoinsLateHasNoPast(t *testing.T) {
	h := metrics.NewHistory(8)
	h.Add(&model.Snapshot{Nodes: []*model.Node{modeltest.Answering("a", model.Primary, model.StateSynced, "a")}})
	late := modeltest.Answering("b", model.Primary, model.StateSynced, "b")
	late.Sample.Status.RecvQueue = model.N(3)
	h.Add(&model.Snapshot{Nodes: []*model.Node{late}})
	if got := h.Last("b:3306", metrics.RecvQueue, make([]model.Real, 8)); !slices.Equal(got, []model.Real{{}, model.R(3)}) {
		t.Errorf("got %v", got)
	}
}

func TestASnapshotSurvivesItsJSONForm(t *testing.T) {
	s := &model.Snapshot{Tick: 3, At: time.Unix(1700000000, 0).UTC(), Cluster: "shop", Nodes: []*model.Node{modeltest.Answering("a", model.Primary, model.StateSynced, "a"), modeltest.Silent("b")}}
	s.Nodes[0].Rates.Paused = model.R(0.5)
	s.Nodes[0].Sample.Processes.Rows = []model.Process{{ID: 9, Query: "SELECT 1", Time: time.Second}}
	Complete(s)
	first := mustJSON(t, s)
	back, err := model.ReadSnapshot(first)
	if err != nil {
		t.Fatal(err)
	}
	if second := mustJSON(t, back); string(first) != string(second) {
		t.Errorf("changed on the way:\n%s\n%s", first, second)
	}
	if back.Nodes[0].Rates.Replicated.Known || back.Nodes[0].Rates.Paused != model.R(0.5) {
		t.Errorf("unknown and known are mixed up: %+v", back.Nodes[0].Rates)
	}
}

func TestASnapshotOfAnotherVersionIsRefused(t *testing.T) {
	for text, want := range map[string]string{
		`{"version":99}`: "snapshot of version 99, this galeratop reads version 1",
		`[]`:             "not a snapshot",
		``:               "not a snapshot",
	} {
		if _, err := model.ReadSnapshot([]byte(text)); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%q: %v", text, err)
		}
	}
}

func mustJSON(t *testing.T, v any) []byte {
	t.Helper()
	b, err := json.Marshal(v)
	if err != nil {
		t.Fatal(err)
	}
	return b
}

func TestSidesThatAnnounceOneVirtualAddressAreToldApart(t *testing.T) {
	member := func(name string, group ...string) *model.Node {
		n := modeltest.Synced(name, slices.Repeat([]string{"vip"}, len(group))...)
		n.Sample.Server.Incoming, n.Sample.Status.GcommUUID, n.Sample.Slow.Members = "vip:3306", name, &model.Members{}
		for _, instance := range group {
			n.Sample.Slow.Members.Rows = append(n.Sample.Slow.Members.Rows, model.Member{UUID: instance, Address: "vip:3306"})
		}
		return n
	}
	for want, nodes := range map[int][]*model.Node{
		1: {member("a", "a", "b"), member("b", "a", "b")},
		2: {member("a", "a", "b"), member("b", "a", "b"), member("c", "c", "d"), member("d", "c", "d")},
	} {
		if got := Components(nodes); len(got) != want {
			t.Errorf("%d nodes: %+v", len(nodes), got)
		}
	}
}
