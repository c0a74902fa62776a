package diagnosis

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/galeratop/galeratop/internal/testkit/modeltest"
	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/model/diagnosis/membership"
	"github.com/galeratop/galeratop/model/diagnosis/rule"
	"github.com/galeratop/galeratop/model/galera"
	"github.com/galeratop/galeratop/model/settings"
)

// diagnoseGroup runs the group rules on the same nodes for some rounds and returns the last snapshot.
func diagnoseGroup(rounds int, nodes ...*model.Node) *model.Snapshot {
	d := newDiagnosis(membership.Rules)
	var s *model.Snapshot
	for i := range rounds {
		s = &model.Snapshot{At: modeltest.Noon.Add(time.Duration(i) * time.Second), Nodes: nodes}
		modeltest.MarkListed(s)
		galera.Complete(s)
		d.Next(s)
	}
	return s
}

func failing(name string, link model.Link, kind model.FailureKind, since time.Duration) *model.Node {
	n := modeltest.Silent(name)
	n.Link, n.Since = link, modeltest.Noon.Add(-since)
	n.Failure = &model.Failure{Kind: kind, Text: name + ":3306: " + string(kind), Since: n.Since}
	return n
}

// fromCapture returns a node with a status captured from a real server.
func fromCapture(t *testing.T, state, name, address string) *model.Node {
	t.Helper()
	s := &model.Sample{Status: modeltest.Capture(t, state)}
	s.Server.NodeName, s.Server.Incoming = name, address
	return &model.Node{ID: address, Name: name, Address: address, Link: model.LinkUp, Sample: s}
}

// ids writes findings as "critical split-brain, notice even-split".
func ids(s *model.Snapshot) string {
	parts := make([]string, len(s.Findings))
	for i, f := range s.Findings {
		parts[i] = f.Level.String() + " " + f.Rule
	}
	return strings.Join(parts, ", ")
}

type situation struct {
	name  string
	nodes []*model.Node
	want  string // the findings
	facts string // in the title of the worst; see checkTitle
}

func (c *situation) check(t *testing.T, s *model.Snapshot) {
	t.Helper()
	if ids(s) != c.want {
		t.Errorf("%s: %s, not %s", c.name, ids(s), c.want)
	} else if len(s.Findings) > 0 {
		checkTitle(t, c.name, &s.Findings[0], c.facts)
	}
}

func joinerOf(name string, members ...string) *model.Node {
	n := modeltest.Answering(name, model.NonPrimary, model.StateJoining, slices.Clone(members)...)
	n.Sample.Status.ConfID = model.N(7)
	return n
}

func splits() []situation {
	lone := modeltest.Synced("db3", "db3")
	first := func(n *model.Node) *model.Node {
		n.Sample.Status.ConfID = model.N(1)
		return n
	}
	founder := first(modeltest.With(modeltest.Synced("db3", "db3"), "wsrep_cluster_address", "gcomm://"))
	restarted := modeltest.Synced("db3", "db3")
	restarted.Restart = modeltest.Noon.Add(-time.Minute)
	fresh := first(modeltest.With(modeltest.AtPosition(modeltest.Synced("db3", "db3"), "u2", 1), "wsrep_cluster_address", "gcomm://db1,db2,db3"))
	named := func(n *model.Node, cluster string) *model.Node {
		n.Sample.Server.ClusterName = cluster
		return n
	}
	seeded := func(n *model.Node, uuid, hosts string) *model.Node {
		return modeltest.With(modeltest.AtPosition(n, uuid, 10), "wsrep_cluster_address", "gcomm://"+hosts)
	}
	pair := func() []*model.Node {
		return []*model.Node{modeltest.Synced("db1", "db1", "db2"), modeltest.Synced("db2", "db1", "db2")}
	}
	return []situation{
		{
			"split with nothing else to tell the sides apart", append(pair(), lone),
			"critical split-brain", "db1+db2 db3",
		},
		{
			"2+2", append(pair(), modeltest.Synced("db3", "db3", "db4"), modeltest.Synced("db4", "db3", "db4")),
			"critical split-brain", "db1+db2 db3+db4",
		},
		{
			"5+1: what happened fits as well", func() []*model.Node {
				all := []string{"db1", "db2", "db3", "db4", "db5"}
				out := []*model.Node{modeltest.Synced("db6", "db6")}
				for _, name := range all {
					out = append(out, modeltest.Synced(name, all...))
				}
				return out
			}(),
			"critical split-brain", "db1+4 db6",
		},
		{
			"1+1+1",
			[]*model.Node{modeltest.Synced("db1", "db1"), modeltest.Synced("db2", "db2"), modeltest.Synced("db3", "db3")},
			"critical split-brain", "db1 db2 db3",
		},
		{
			"different histories, one cluster", append(pair(), modeltest.AtPosition(modeltest.Synced("db3", "db3", "db4"), "u2", 3), modeltest.AtPosition(modeltest.Synced("db4", "db3", "db4"), "u2", 3)),
			"critical split-brain", "db1+db2 db3+db4",
		},
		{
			"founded with an empty address", append(pair(), founder),
			"critical founded-alone", "db3 db1+db2 db3",
		},
		{
			"restarted long ago, then cut off and made Primary", append(pair(), restarted),
			"critical split-brain", "db1+db2 db3",
		},
		{
			"cut off, with the address of the first node of long ago", append(pair(), modeltest.With(modeltest.Synced("db3", "db3"), "wsrep_cluster_address", "gcomm://")),
			"critical split-brain", "db1+db2 db3",
		},
		{
			"cut off after the group was rebuilt from its last view",
			[]*model.Node{first(modeltest.Synced("db1", "db1", "db2")), first(modeltest.Synced("db2", "db1", "db2")), first(modeltest.Synced("db3", "db3"))},
			"critical split-brain", "db1+db2 db3",
		},
		{
			"two that both were started as the first",
			[]*model.Node{first(modeltest.Synced("db1", "db1")), first(modeltest.Synced("db2", "db2"))},
			"critical split-brain", "db1 db2",
		},
		{
			"founded with an empty data directory", append(pair(), fresh),
			"critical founded-alone", "db3 db1+db2 db3",
		},
		{
			"two names",
			[]*model.Node{named(modeltest.Synced("db1", "db1"), "shop"), named(modeltest.Synced("x1", "x1"), "crm")},
			"warning two-clusters", "db1 x1",
		},
		{
			"two histories that ignore one another", []*model.Node{
				seeded(modeltest.Synced("db1", "db1", "db2"), "u1", "db1,db2"), seeded(modeltest.Synced("db2", "db1", "db2"), "u1", "db1,db2"),
				seeded(modeltest.Synced("x1", "x1"), "u2", "x1:4567,x2"),
			}, "warning two-clusters", "db1+db2 x1",
		},
		{
			"a split beside a stranger",
			[]*model.Node{named(modeltest.Synced("db1", "db1"), "shop"), named(modeltest.Synced("db2", "db2"), "shop"), named(modeltest.Synced("x1", "x1"), "crm")},
			"critical split-brain", "db1 db2 x1",
		},
	}
}

func losses() []situation {
	three := []string{"db1", "db2", "db3"}
	return []situation{
		{
			"a partition",
			[]*model.Node{modeltest.Synced("db1", "db1", "db2"), modeltest.Synced("db2", "db1", "db2"), modeltest.NonPrimary("db3", "db3")},
			"critical partition, warning no-crash-survived", "db3 db1 db2",
		},
		{
			"all non-Primary",
			[]*model.Node{modeltest.NonPrimary("db1", "db1"), modeltest.AtPosition(modeltest.NonPrimary("db2", "db2"), "u1", 12), modeltest.NonPrimary("db3", "db3")},
			"critical no-primary", "db1 db2 db3 db2",
		},
		{
			"all non-Primary, of two histories",
			[]*model.Node{modeltest.NonPrimary("db1", "db1"), modeltest.AtPosition(modeltest.NonPrimary("db2", "db2"), "u2", 12)},
			"critical no-primary", "db1 db2",
		},
		{
			"a minority, the rest unknown",
			[]*model.Node{modeltest.NonPrimary("db1", "db1"), failing("db2", model.LinkDown, model.FailTimeout, 0), failing("db3", model.LinkDown, model.FailTimeout, 0)},
			"critical primary-unknown", "db1 db2 db3",
		},
		{
			"nobody",
			[]*model.Node{failing("db1", model.LinkDown, model.FailTimeout, 0), failing("db2", model.LinkDown, model.FailRefused, 0)},
			"critical nobody-answers", "db2 db1",
		},
		{
			"nobody of many",
			[]*model.Node{failing("db1", model.LinkDown, model.FailRefused, 0), failing("db2", model.LinkDown, model.FailRefused, 0), failing("db3", model.LinkDown, model.FailRefused, 0), failing("db4", model.LinkDown, model.FailRefused, 0), failing("db5", model.LinkDown, model.FailRefused, 0)},
			"critical nobody-answers", "5",
		},
		{
			"a wrong password everywhere",
			[]*model.Node{failing("db1", model.LinkDown, model.FailAccess, 0)},
			"warning nobody-answers, warning unreadable", "",
		},
		{
			"a joiner alone answers", []*model.Node{joinerOf("db3", three...), failing("db1", model.LinkDown, model.FailTimeout, 0)}, "", "",
		},
		{
			"a joiner", []*model.Node{modeltest.Synced("db1", three...), modeltest.Synced("db2", three...), joinerOf("db3", three...)}, "", "",
		},
		{"not yet connected", []*model.Node{{ID: "a", Name: "a", Link: model.LinkConnecting}}, "", ""},
	}
}

func members() []situation {
	three := []string{"db1", "db2", "db3"}
	donor := modeltest.Synced("db1", three...)
	donor.Sample.Status.LocalState = model.N(int64(model.StateDonor))
	feeding := modeltest.Synced("db1", three...)
	feeding.Sample.Status.LocalState, feeding.Sample.Status.DesyncCount = model.N(int64(model.StateDonor)), model.N(1)
	expected := modeltest.Silent("db4")
	expected.Expected = true
	expected.Failure = &model.Failure{Kind: model.FailTimeout}
	full := []*model.Node{modeltest.Synced("db1", three...), modeltest.Synced("db2", three...), modeltest.Synced("db3", three...)}
	off := &model.Node{ID: "db4", Name: "db4", Address: "db4:3306", Link: model.LinkUp, Sample: &model.Sample{Server: model.Server{WsrepOn: model.Off, Provider: "none"}}}
	quietOff := &model.Node{ID: "db4", Name: "db4", Address: "db4:3306", Link: model.LinkUp, Sample: &model.Sample{Server: model.Server{WsrepOn: model.Off}}}
	modeltest.With(off, "wsrep_cluster_address", "gcomm://db1,db2,db3,db4")
	modeltest.With(quietOff, "read_only", "ON", "wsrep_cluster_address", "gcomm://db1,db2,db3,db4")
	left := modeltest.Answering("db4", model.Disconnected, model.StateInitialized)
	left.Sample.Server.WsrepOn, left.Sample.Server.Provider = model.On, "/usr/lib/galera/libgalera_smm.so"
	balanced := modeltest.Synced("db3", three...)
	balanced.Elsewhere = 2
	return []situation{
		{"hung", append(full[:2:2], failing("db3", model.LinkStale, model.FailTimeout, 0)), "warning silent", "db3"},
		{"an SST", []*model.Node{donor, full[1], failing("db3", model.LinkDown, model.FailRefused, 0)}, "notice silent", "db3 SST db1"},
		{"an SST that the transfers show", []*model.Node{feeding, full[1], failing("db3", model.LinkDown, model.FailRefused, 0)}, "", ""},
		{"refused but listed", append(full[:2:2], failing("db3", model.LinkDown, model.FailRefused, 0)), "warning silent", "db3"},
		{
			"restarting",
			[]*model.Node{modeltest.Synced("db1", "db1", "db2"), modeltest.Synced("db2", "db1", "db2"), failing("db3", model.LinkDown, model.FailRefused, 5*time.Second)},
			"warning silent, warning no-crash-survived", "db3",
		},
		{
			"gone for long",
			[]*model.Node{modeltest.Synced("db1", "db1", "db2"), modeltest.Synced("db2", "db1", "db2"), failing("db3", model.LinkDown, model.FailRefused, time.Hour)},
			"critical silent, warning no-crash-survived", "db3",
		},
		{"expected", append(full[:3:3], expected), "warning silent", "db4"},
		{"off", append(full[:3:3], off), "critical unreplicated", "db4"},
		{"off, read-only", append(full[:3:3], quietOff), "warning unreplicated", "db4"},
		{"left", append(full[:3:3], left), "warning disconnected", "db4"},
		{"balancer", append(full[:2:2], balanced), "warning many-servers", "db3:3306"},
		{"access", append(full[:2:2], failing("db3", model.LinkDown, model.FailAccess, 0)), "warning unreadable", "db3"},
		{"well", full, "", ""},
		{
			"last",
			[]*model.Node{modeltest.Synced("db1", "db1"), failing("db2", model.LinkDown, model.FailTimeout, 0)},
			"warning last-survivor, warning silent", "db1 db2",
		},
	}
}

func margins() []situation {
	two, four := []string{"db1", "db2"}, []string{"db1", "db2", "db3", "db4"}
	heavy := func(name, weight, total string) *model.Node {
		n := modeltest.WithWeight(modeltest.Synced(name, "db1", "db2", "db3"), weight)
		n.Sample.Status.ClusterWeight = model.ParseNum(total)
		return n
	}
	sited := func(name string, segment int64, members ...string) *model.Node {
		n := modeltest.Synced(name, members...)
		n.Sample.Status.Segment = model.N(segment)
		return n
	}
	late := modeltest.Synced("db1", "db1", "db2", "db3")
	late.Sample.Status.EVSDelayed = "bbb:tcp://10.0.0.2:4567:3"
	third := modeltest.Synced("db3", "db1", "db2", "db3")
	third.Sample.Status.EVSDelayed = "bbb:tcp://10.0.0.2:4567:1,ccc:tcp://10.0.0.1:4567:1"
	peer := modeltest.Synced("db2", "db1", "db2", "db3")
	peer.Sample.Status.GcommUUID = "bbb"
	back := modeltest.Synced("db2", "db1", "db2", "db3")
	back.Sample.Status.GcommUUID, back.Sample.Status.Uptime = "bbb", model.N(20)
	return []situation{
		{"two", []*model.Node{modeltest.Synced("db1", two...), modeltest.Synced("db2", two...)}, "notice no-crash-survived", "db1 db2"},
		{"two and garbd", []*model.Node{modeltest.Synced("db1", "db1", "db2", ""), modeltest.Synced("db2", "db1", "db2", "")}, "", ""},
		{"four", []*model.Node{modeltest.Synced("db1", four...), modeltest.Synced("db2", four...), modeltest.Synced("db3", four...), modeltest.Synced("db4", four...)}, "notice even-split", "4"},
		{"one heavy", []*model.Node{heavy("db1", "2", "4"), heavy("db2", "1", "4"), heavy("db3", "1", "4")}, "notice no-crash-survived", "db1"},
		{
			"one has it all",
			[]*model.Node{heavy("db1", "1", "1"), heavy("db2", "0", "1"), heavy("db3", "0", "1")},
			"warning stop-loses-quorum, notice no-crash-survived", "db1",
		},
		{
			"two sites",
			[]*model.Node{sited("db1", 0, "db1", "db2", "db3"), sited("db2", 0, "db1", "db2", "db3"), sited("db3", 1, "db1", "db2", "db3")},
			"notice site-loss", "0 db1 db2",
		},
		{"late", []*model.Node{late, peer, third}, "notice delayed", "db2"},
		{"late while it restarted", []*model.Node{late, back, third}, "", ""},
	}
}

func situations() []situation { return slices.Concat(splits(), losses(), members(), margins()) }

func TestTheGroupsTroublesAreFoundAndNamed(t *testing.T) {
	for _, c := range situations() {
		s := diagnoseGroup(4, c.nodes...)
		c.check(t, s)
		for _, f := range s.Findings {
			if f.Why == "" || len(f.Do) == 0 || len(f.Evidence) == 0 || len(f.Nodes) == 0 {
				t.Errorf("%s: %s lacks proof or advice: %+v", c.name, f.Rule, f)
			}
		}
	}
}

func TestOneRoundAlarmsNobodyAboutASplit(t *testing.T) {
	for _, c := range splits() {
		if s := diagnoseGroup(1, c.nodes...); len(s.Findings) > 0 {
			t.Errorf("%s: %s", c.name, ids(s))
		}
	}
}

func TestNoAdviceLeadsTheLoserOfASplitBackByIST(t *testing.T) {
	for _, c := range splits()[:7] {
		f := diagnoseGroup(4, c.nodes...).Findings[0]
		text := strings.Join(f.Do, "\n")
		if !strings.Contains(text, "BY SST ONLY") || !strings.Contains(text, "grastate.dat") || !strings.Contains(f.Do[0]+f.Do[1], "Stop application writes") {
			t.Errorf("%s: %s", c.name, text)
		}
	}
}

func TestRealServersThatLostTheirGroupAreJudged(t *testing.T) {
	first, second := "127.0.0.11:13306", "127.0.0.12:13306"
	evictedNode := fromCapture(t, "evicted", "db2", second)
	offNode := fromCapture(t, "off", "db2", second)
	offNode.Sample.Server.Provider = "none"
	modeltest.With(offNode, "wsrep_cluster_address", "gcomm://127.0.0.11,127.0.0.12,127.0.0.13")
	healthy := fromCapture(t, "synced", "db1", first)
	third := fromCapture(t, "synced", "db3", "127.0.0.13:13306")
	for name, c := range map[string]struct {
		nodes []*model.Node
		want  string
	}{
		"both non-Primary": {[]*model.Node{fromCapture(t, "nonprimary-peer", "db1", first), fromCapture(t, "nonprimary", "db2", second)}, "critical no-primary"},
		"evicted":          {[]*model.Node{healthy, evictedNode, third}, "critical evicted"},
		"off":              {[]*model.Node{healthy, offNode, third}, "critical unreplicated"},
		"a desync":         {[]*model.Node{healthy, fromCapture(t, "desynced", "db2", second), third}, ""},
	} {
		if s := diagnoseGroup(4, c.nodes...); ids(s) != c.want {
			t.Errorf("%s: %s, not %s", name, ids(s), c.want)
		}
	}
}

func TestAGroupThatVotedANodeOutMissesIt(t *testing.T) {
	out := fromCapture(t, "evicted", "db3", "127.0.0.13:13306")
	s := diagnoseGroup(4, modeltest.Synced("db1", "db1", "db2"), modeltest.Synced("db2", "db1", "db2"), out)
	if want := "critical evicted, warning no-crash-survived"; ids(s) != want {
		t.Errorf("%s, not %s", ids(s), want)
	}
}

func TestTheVerdictDoesNotDependOnTheOrderOfNodes(t *testing.T) {
	rng := rand.New(rand.NewPCG(9, 10))
	for _, c := range situations() {
		want := diagnoseGroup(4, c.nodes...)
		for range 20 {
			nodes := slices.Clone(c.nodes)
			rng.Shuffle(len(nodes), func(i, j int) { nodes[i], nodes[j] = nodes[j], nodes[i] })
			got := diagnoseGroup(4, nodes...)
			if got.Headline.Text != want.Headline.Text && len(want.Findings) > 0 {
				t.Fatalf("%s: %q, not %q", c.name, got.Headline.Text, want.Headline.Text)
			}
			for i := range want.Findings {
				a, b := want.Findings[i], got.Findings[i]
				slices.Sort(a.Nodes)
				slices.Sort(b.Nodes)
				if fmt.Sprint(a) != fmt.Sprint(b) {
					t.Fatalf("%s:\n%v\n%v", c.name, a, b)
				}
			}
		}
	}
}

func TestFlappingIsManyViewChangesInMinutes(t *testing.T) {
	d := newDiagnosis(membership.Rules)
	look := func(i int, conf int64) *model.Snapshot {
		nodes := []*model.Node{modeltest.Synced("a", "a", "b", "c"), modeltest.Synced("b", "a", "b", "c"), modeltest.Synced("c", "a", "b", "c")}
		for _, n := range nodes {
			n.Sample.Status.ConfID = model.N(conf)
		}
		s := &model.Snapshot{At: modeltest.Noon.Add(time.Duration(i) * 10 * time.Second), Nodes: nodes}
		galera.Complete(s)
		d.Next(s)
		return s
	}
	for i := range 8 {
		if s := look(i, int64(i)); len(s.Findings) > 0 {
			t.Fatalf("after %d changes: %s", i, ids(s))
		}
	}
	var s *model.Snapshot
	for i := 8; i < 14; i++ {
		s = look(i, int64(i))
	}
	if ids(s) != "warning flapping" {
		t.Errorf("found %q", ids(s))
	}
	for i := 100; i < 106; i++ {
		s = look(i, 13)
	}
	if ids(s) != "" {
		t.Errorf("after a quarter of an hour: %q", ids(s))
	}
}

// A starting server is briefly non-Primary. One that has been Primary since its start, or has been up for long, was cut
// off.
func TestAServerThatStartsIsNotCutOff(t *testing.T) {
	look := func(d *Diagnosis, i int, third *model.Node) *model.Snapshot {
		s := &model.Snapshot{At: modeltest.Noon.Add(time.Duration(i) * time.Second), Nodes: []*model.Node{modeltest.Synced("db1", "db1", "db2"), modeltest.Synced("db2", "db1", "db2"), third}}
		galera.Complete(s)
		d.Next(s)
		return s
	}
	young := modeltest.NonPrimary("db3", "db3")
	young.Sample.Status.Uptime, young.Restart = model.N(5), modeltest.Noon
	d := newDiagnosis(membership.Rules[:slices.IndexFunc(membership.Rules, func(r rule.Rule) bool { return r.ID == "no-crash-survived" })])
	var s *model.Snapshot
	for i := range 4 {
		s = look(d, i, young)
	}
	if ids(s) != "warning not-joined" {
		t.Errorf("a new server: %q", ids(s))
	}
	look(d, 4, modeltest.Synced("db3", "db1", "db2", "db3"))
	for i := range 4 {
		s = look(d, 5+i, young)
	}
	if ids(s) != "critical partition" {
		t.Errorf("after it was a member: %q", ids(s))
	}
}

func BenchmarkComplete(b *testing.B) {
	names := make([]string, 100)
	for i := range names {
		names[i] = fmt.Sprint("db", i)
	}
	var nodes []*model.Node
	for _, name := range names {
		nodes = append(nodes, modeltest.WithWeight(modeltest.Synced(name, names...), "1"))
	}
	for b.Loop() {
		s := &model.Snapshot{Nodes: nodes}
		galera.Complete(s)
	}
}

func TestClusterAddressesThatBootstrap(t *testing.T) {
	for address, want := range map[string]bool{
		"gcomm://": true, "gcomm://?pc.wait_prim=no": true, "gcomm://0.0.0.0": true, " ": false, "": false,
		"gcomm://a,b": false, "gcomm://10.0.0.1:4567": false, "gcomm://,": true,
		"GCOMM://": true, "gcomm://0.0.0.0:4567": true, "gcomm://10.0.0.1,0.0.0.0": false, "gcomm://[::1]:4567": false,
		// Real servers found with each of these, beside members that are listed and alive.
		"gcomm://0.0.0.0,10.0.0.1": true, "gcomm://,10.0.0.1": true, "gcomm:///10.0.0.1,10.0.0.2": true, "gcomm://:4567": true,
	} {
		if settings.IsBootstrapAddress(address) != want {
			t.Errorf("%q: %v", address, !want)
		}
	}
	n := modeltest.With(modeltest.Synced("a", "a"), "wsrep_cluster_address", "gcomm://db1:4567, [fe80::1]:4567,10.0.0.3?x=y")
	if got := n.Peers(); !slices.Equal(got, []model.Peer{{Host: "db1", Port: 4567}, {Host: "fe80::1", Port: 4567}, {Host: "10.0.0.3", Port: 4567}}) {
		t.Errorf("peers %v", got)
	}
}

func TestFindingsSayWhetherTheRecoveryLeadsOutOfThem(t *testing.T) {
	for _, c := range []struct {
		rule  string
		seen  *model.Snapshot
		leads bool
	}{
		{"no-primary", diagnoseGroup(3, modeltest.NonPrimary("db1", "db1"), modeltest.NonPrimary("db2", "db2")), true},
		{"no-crash-survived", diagnoseGroup(3, modeltest.Synced("db1", "db1", "db2"), modeltest.Synced("db2", "db1", "db2")), false},
	} {
		i := slices.IndexFunc(c.seen.Findings, func(f model.Finding) bool { return f.Rule == c.rule })
		if i < 0 {
			t.Errorf("%s is not found in %+v", c.rule, ids(c.seen))
		} else if got := c.seen.Findings[i]; got.Recover != c.leads || got.Action == "make-primary" {
			t.Errorf("%s: %t, action %q", c.rule, got.Recover, got.Action)
		}
	}
}

func TestALonePrimaryThatMissesTicksLeavesNoGroup(t *testing.T) {
	d := newDiagnosis(membership.Rules)
	for i := range 20 {
		lone := modeltest.Synced("z", "z")
		if i%2 == 1 {
			lone.Link = model.LinkStale
		}
		s := &model.Snapshot{At: modeltest.Noon.Add(time.Duration(i) * time.Second), Nodes: []*model.Node{modeltest.Synced("x", "x", "y"), modeltest.Synced("y", "x", "y"), lone}}
		modeltest.MarkListed(s)
		galera.Complete(s)
		d.Next(s)
		if f := findingOf(s, "flapping"); f != nil {
			t.Fatal(f.Title)
		}
	}
}
