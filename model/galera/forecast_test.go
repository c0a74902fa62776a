package galera

import (
	"slices"
	"strings"
	"testing"

	"github.com/galeratop/galeratop/internal/humanize"
	"github.com/galeratop/galeratop/internal/testkit/modeltest"
	"github.com/galeratop/galeratop/model"
)

const ownHistory, foreignHistory = "11111111-1111-1111-1111-111111111111", "22222222-2222-2222-2222-222222222222"

// serving is a Synced member of the history that holds the write-sets from one
// seqno to another.
func serving(name string, from, head int64) *model.Node {
	n := cached(name, from, head)
	n.Sample.Status.ClusterStateUUID, n.Sample.Status.LocalStateUUID = ownHistory, ownHistory
	return n
}

func joinerAt(seqno int64) Joiner {
	return Joiner{Node: "j:3306", UUID: ownHistory, Seqno: model.N(seqno), Segment: model.N(0)}
}

func inSegment(n *model.Node, segment int64) *model.Node {
	n.Sample.Status.Segment = model.N(segment)
	return n
}

func indexed(n *model.Node, index int64) *model.Node {
	n.Sample.Status.LocalIndex = model.N(index)
	return n
}

func asDonor(n *model.Node) *model.Node {
	modeltest.Donate(n)
	return n
}

// forecast predicts a join to the group formed by those nodes that are in ownHistory.
func forecast(j Joiner, nodes ...*model.Node) (JoinForecast, *model.Snapshot) {
	var members []string
	for _, n := range nodes {
		if n.Status().ClusterStateUUID == ownHistory {
			members = append(members, n.Address)
		}
	}
	for _, n := range nodes {
		if st := n.Status(); len(members) > 1 || st.ClusterSize.V > 1 {
			st.IncomingAddrs, st.ClusterSize = strings.Join(members, ","), model.N(int64(len(members)))
		}
	}
	s := &model.Snapshot{Nodes: nodes}
	Complete(s)
	return ForecastJoin(s, j, model.R(10)), s
}

// behindAnother returns a, which has cached all, behind b in the view, which has only the last write-set.
func behindAnother(head int64) []*model.Node {
	return []*model.Node{indexed(serving("a", 1, head), 1), indexed(serving("b", head, head), 0)}
}

func TestISTNeedsADonorThatHoldsWhatIsMissing(t *testing.T) {
	for name, c := range map[string]struct {
		nodes []*model.Node
		seqno int64
		kind  Prospect
		donor string
	}{
		"well inside":                         {[]*model.Node{serving("a", 1, 1000)}, 900, ProspectIST, "a"},
		"nothing is missing":                  {[]*model.Node{serving("a", 1, 1000)}, 1000, ProspectIST, "a"},
		"at the lowest that is cached":        {[]*model.Node{serving("a", 100, 200)}, 100, ProspectIST, "a"},
		"the next seqno is the lowest":        {[]*model.Node{serving("a", 100, 200)}, 99, ProspectIST, "a"},
		"the next seqno is gone":              {[]*model.Node{serving("a", 100, 200)}, 98, ProspectSST, "a"},
		"inside the margin":                   {[]*model.Node{serving("a", 1, 128_001)}, 1000, ProspectIST, "a"},
		"inside it, any member is chosen":     {behindAnother(128_001), 1000, ProspectSST, "b"},
		"at the margin":                       {behindAnother(128_001), 1001, ProspectIST, "a"},
		"the margin ends at 2^20":             {behindAnother(1 << 40), 1<<20 + 1, ProspectIST, "a"},
		"and not before":                      {behindAnother(1 << 40), 1 << 20, ProspectSST, "b"},
		"only one of them holds it":           {[]*model.Node{serving("a", 500, 1000), serving("b", 100, 1000)}, 200, ProspectIST, "b"},
		"of several, who holds least":         {[]*model.Node{serving("a", 1, 1000), serving("b", 500, 1000)}, 900, ProspectIST, "b"},
		"of equals, the last in the view":     {[]*model.Node{indexed(serving("a", 1, 1000), 1), indexed(serving("b", 1, 1000), 0)}, 900, ProspectIST, "a"},
		"the same segment serves first":       {[]*model.Node{inSegment(serving("a", 500, 1000), 1), inSegment(serving("b", 1, 1000), 0)}, 900, ProspectIST, "b"},
		"another segment is better than none": {[]*model.Node{inSegment(serving("a", 1, 1000), 1)}, 900, ProspectIST, "a"},
		"a busy donor widens the margin only": {[]*model.Node{asDonor(serving("a", 1, 1000)), serving("b", 500, 1000)}, 400, ProspectSST, "b"},
		"the donor is busy":                   {[]*model.Node{asDonor(serving("a", 1, 1000))}, 900, ProspectImpossible, ""},
		"an empty gcache":                     {[]*model.Node{serving("a", -1, 1000), serving("b", 0, 1000)}, 900, ProspectUnknown, ""},
		"ahead of the group":                  {[]*model.Node{serving("a", 1, 1000)}, 1001, ProspectImpossible, ""},
	} {
		f, s := forecast(joinerAt(c.seqno), c.nodes...)
		donor := ""
		if d := s.Node(f.Donor); d != nil {
			donor = d.Name
		}
		if f.Kind != c.kind || donor != c.donor {
			t.Errorf("%s: %s from %q: %s", name, f.Kind, donor, f.Describe(s))
		}
	}
}

func TestAForecastSaysWhyAndHowLong(t *testing.T) {
	const byIST = "IST from b: it lacks 10,000 write-sets, and an IST stays possible for at least 2 hours " +
		"at the current write rate"
	a, b := serving("a", 1, 100_000), indexed(serving("b", 50_001, 100_000), 1)
	for name, c := range map[string]struct {
		Joiner Joiner
		nodes  []*model.Node
		want   string
	}{
		"IST":                   {joinerAt(90_000), []*model.Node{a, b}, byIST},
		"the window has passed": {joinerAt(100), []*model.Node{b}, "SST from b: the group's gcache has moved past it by 50,291 write-sets"},
		"another history":       {Joiner{UUID: foreignHistory, Seqno: model.N(5)}, []*model.Node{a, b}, "SST from a: its data belongs to another history"},
		"no history":            {Joiner{UUID: strings.Repeat("0", 8) + "-0000-0000-0000-000000000000", Seqno: model.N(-1)}, []*model.Node{a, b}, "SST from a: its data belongs to no history"},
		"size": {
			Joiner{Blank: "grastate.dat is not there", Size: model.N(34 << 30)},
			[]*model.Node{a, b},
			"SST from a: grastate.dat is not there, 34 GiB to copy",
		},
		"not recovered":  {Joiner{UUID: ownHistory, Seqno: model.N(-1)}, []*model.Node{a, b}, "not known: its position is unknown and must be recovered first (the joiner's position)"},
		"nothing at all": {Joiner{}, []*model.Node{a, b}, "not known: its position is unknown and must be recovered first (the joiner's position)"},
		"nobody":         {joinerAt(5), nil, "not known: no member of a Primary Component answers"},
		"all silent":     {joinerAt(5), []*model.Node{modeltest.Silent("a")}, "not known: no member of a Primary Component answers (a does not answer)"},
		"no Primary":     {joinerAt(5), []*model.Node{modeltest.Answering("a", model.NonPrimary, model.StateInitialized, "a")}, "cannot join now: no member is in a Primary Component: the node would wait for one"},
		"one is silent": {
			joinerAt(100),
			[]*model.Node{modeltest.Silent("a"), b},
			"not known: no reachable member can serve it by IST, but not all are reachable (a does not answer)",
		},
		"ahead": {joinerAt(100_005), []*model.Node{a, b}, "cannot join now: it is 5 write-sets ahead of the group, and Galera aborts a node that would reverse history"},
		"skip": {
			Joiner{Blank: "the data directory is empty", Method: "skip"},
			[]*model.Node{a, b},
			"not known: it needs a full copy (the data directory is empty), but wsrep_sst_method is skip: it would join with the data it already has (whether the data was copied by hand)",
		},
	} {
		f, s := forecast(c.Joiner, c.nodes...)
		if got := f.Describe(s); got != c.want {
			t.Errorf("%s: %q, not %q", name, got, c.want)
		}
	}
	if f, s := forecast(joinerAt(90_000), a, b); !slices.ContainsFunc(f.Evidence, func(e model.Evidence) bool {
		return e.Node == "b" && e.Variable == "wsrep_local_cached_downto" && e.Value == "50001"
	}) {
		t.Errorf("no evidence of %s: %+v", f.Describe(s), f.Evidence)
	}
}

func TestWhoServesAFullCopy(t *testing.T) {
	near, far := indexed(inSegment(serving("near", 1, 9), 0), 1), indexed(inSegment(serving("far", 1, 9), 1), 0)
	busy := asDonor(indexed(inSegment(serving("busy", 1, 9), 0), 2))
	for name, c := range map[string]struct {
		donors string
		nodes  []*model.Node
		want   string
	}{
		"the first of the segment":      {"", []*model.Node{indexed(serving("z", 1, 9), 3), far, near}, "near"},
		"elsewhere if nobody is near":   {"", []*model.Node{far}, "far"},
		"it waits for one that is":      {"", []*model.Node{far, busy}, "cannot join now: b, and Galera waits for a donor in the joiner's own segment, and busy there is not Synced"},
		"a named one":                   {"far,", []*model.Node{near, far}, "far"},
		"a named one that is not there": {"gone,", []*model.Node{near, far}, "near"},
		"a named one and no other":      {"gone", []*model.Node{near, far}, "cannot join now: b, and wsrep_sst_donor allows only gone, which is not available and Synced"},
	} {
		f, s := forecast(Joiner{Blank: "b", Segment: model.N(0), Donors: c.donors}, c.nodes...)
		got := f.Describe(s)
		if d := s.Node(f.Donor); d != nil {
			got = d.Name
		}
		if got != c.want {
			t.Errorf("%s: %q, not %q", name, got, c.want)
		}
	}
}

func TestTwoPrimaryComponentsCannotBeForecast(t *testing.T) {
	side := func(name string) *model.Node {
		n := modeltest.Answering(name, model.Primary, model.StateSynced, name)
		n.Sample.Status.ClusterStateUUID, n.Sample.Status.CachedDownto, n.Sample.Status.LastCommitted = ownHistory, model.N(1), model.N(100)
		return n
	}
	split := func(j Joiner, nodes ...*model.Node) (JoinForecast, *model.Snapshot) {
		s := &model.Snapshot{Nodes: nodes}
		Complete(s)
		return ForecastJoin(s, j, model.R(10)), s
	}
	f, s := split(joinerAt(50), side("a"), side("b"))
	if f.Kind != ProspectUnknown || !strings.Contains(f.Why, "2 Primary Components") {
		t.Errorf("%s", f.Describe(s))
	}
	// One side as the joiner: the positions fit, the rows may not.
	b := side("b")
	f, s = split(JoinerOf(b), side("a"), b)
	if f.Kind != ProspectIST || !strings.Contains(f.Describe(s), "b diverged from the others") {
		t.Errorf("%s", f.Describe(s))
	}
}

func TestBytesAreFormatted(t *testing.T) {
	for n, want := range map[int64]string{1: "1 byte", 1000: "1,000 bytes", 1 << 20: "1.0 MiB", 34 << 30: "34 GiB", 1 << 62: "4096 PiB"} {
		if got := humanize.Bytes(n); got != want {
			t.Errorf("%d is %q", n, got)
		}
	}
}

// The writer is sampled an instant after its peers, and a drain has desynced it.
func TestAMemberIsNeverAheadOfItsOwnGroup(t *testing.T) {
	s := &model.Snapshot{Nodes: modeltest.Healthy(100)}
	writer := s.Nodes[2]
	modeltest.Donate(writer)
	writer.Sample.Status.LastCommitted.V += 5
	Complete(s)
	if f := ForecastJoin(s, JoinerOf(writer), model.R(10)); f.Kind != ProspectIST {
		t.Errorf("%s: %s", f.Kind, f.Why)
	}
}

func TestADonorIsNamedOnlyIfItIsCertain(t *testing.T) {
	member := func(name string, segment, index int64) *model.Node {
		return indexed(inSegment(serving(name, 1, 9), segment), index)
	}
	for name, c := range map[string]struct {
		joiner     Joiner
		candidates string
	}{
		"its segment is known":     {Joiner{Segment: model.N(2)}, "db2"},
		"its segment is unknown":   {Joiner{}, "db1 db10 db2"},
		"a name begins another":    {Joiner{Segment: model.N(2), Donors: "db1"}, "db1 db10"},
		"the longer name":          {Joiner{Donors: "db10,"}, "db10"},
		"a prefix of several only": {Joiner{Donors: "db"}, "db1 db10 db2"},
	} {
		c.joiner.Blank = "it is empty"
		f, _ := forecast(c.joiner, member("db1", 0, 1), member("db10", 0, 0), member("db2", 2, 2))
		var names []string
		for _, n := range f.candidates {
			names = append(names, n.Name)
		}
		if got := strings.Join(names, " "); got != c.candidates || (f.Donor != "") != (len(names) == 1) {
			t.Errorf("%s: got the donor %q of %q, want one of %q", name, f.Donor, got, c.candidates)
		}
	}
}
