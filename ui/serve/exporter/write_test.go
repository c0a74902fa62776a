package exporter

import (
	"errors"
	"maps"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/galeratop/galeratop/internal/testkit/modeltest"
	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/model/diagnosis"
	"github.com/galeratop/galeratop/model/galera"
)

// scraped maps series to their values. Its keys lack the prefix and the cluster: `node_up{node="db1",role="member"}`.
type scraped map[string]float64

var sampleLine = regexp.MustCompile(`^galeratop_([a-z_]+(?:\{(?:[a-z]+="(?:[^"\\]|\\["\\])+",?)+\})?) (-?[0-9.]+)$`)

// scrape fails the test on a line that is malformed, and on a series that comes twice.
func scrape(t *testing.T, s *model.Snapshot, now time.Time) scraped {
	t.Helper()
	var text strings.Builder
	if err := Write(&text, s, nil, now); err != nil {
		t.Fatal(err)
	}
	all := scraped{}
	for line := range strings.Lines(text.String()) {
		if strings.HasPrefix(line, "# ") {
			continue
		}
		m := sampleLine.FindStringSubmatch(strings.TrimSuffix(line, "\n"))
		if m == nil {
			t.Fatalf("malformed: %q", line)
		}
		series := strings.NewReplacer(`{cluster="shop"}`, "", `cluster="shop",`, "").Replace(m[1])
		if _, twice := all[series]; twice {
			t.Fatalf("twice: %s", series)
		}
		all[series], _ = strconv.ParseFloat(m[2], 64)
	}
	return all
}

func (s scraped) has(t *testing.T, want scraped) {
	t.Helper()
	for series, value := range want {
		if got, there := s[series]; !there || got != value {
			t.Errorf("%s is %v (there: %t), not %v", series, got, there, value)
		}
	}
}

// starting returns the series that start with the text.
func (s scraped) starting(text string) []string {
	return slices.DeleteFunc(slices.Sorted(maps.Keys(s)), func(series string) bool { return !strings.HasPrefix(series, text) })
}

func (s scraped) lacks(t *testing.T, starts ...string) {
	t.Helper()
	for _, start := range starts {
		if found := s.starting(start); len(found) > 0 {
			t.Errorf("there are %q", found)
		}
	}
}

// diagnosed returns the snapshot after some seconds in which the nodes stayed as they are.
func diagnosed(nodes ...*model.Node) (s *model.Snapshot) {
	d := diagnosis.NewDiagnosis()
	for second := range 4 {
		at := modeltest.HealthyStart.Add(time.Duration(second) * time.Second)
		s = &model.Snapshot{At: at, Interval: time.Second, Cluster: "shop", Nodes: nodes}
		modeltest.MarkListed(s)
		galera.Complete(s)
		d.Next(s)
	}
	return s
}

func scrapeNodes(t *testing.T, nodes ...*model.Node) scraped {
	t.Helper()
	s := diagnosed(nodes...)
	return scrape(t, s, s.At)
}

func TestAHealthyCluster(t *testing.T) {
	got := scrapeNodes(t, modeltest.Healthy(0)...)
	got.has(t, scraped{
		"up": 1, `verdict{level="ok"}`: 1, `verdict{level="critical"}`: 0, "components": 1, "primary_components": 1, "split_brain": 0,
		"data_diverged": 0, "crashes_survived": 1, "flow_control_paused_ratio": 0, `node_flow_control_sender{node="db3"}`: 0,
		`node_up{node="db1",role="member"}`: 1, `node_state{node="db1",state="synced"}`: 1, `node_state{node="db1",state="donor"}`: 0,
		`node_sample_timestamp_seconds{node="db1"}`: float64(modeltest.HealthyStart.Unix()),
	})
	got.lacks(t, "findings", "replica", "balancer")
	writesets, seconds := got[`node_ist_window_writesets{node="db1"}`], got[`node_ist_window_seconds{node="db1"}`]
	if writesets < 90_000 || int(seconds) != int(writesets/100) {
		t.Errorf("at 100 a second, %v write-sets last %v s", writesets, seconds)
	}
}

func TestWithoutACurrentSnapshotNothingIsSaidOfTheCluster(t *testing.T) {
	want := scraped{
		"up": 0, `verdict{level="unknown"}`: 1, `verdict{level="ok"}`: 0, `verdict{level="notice"}`: 0, `verdict{level="warning"}`: 0,
		`verdict{level="critical"}`: 0,
	}
	if got := scrape(t, nil, modeltest.Noon); !maps.Equal(got, want) {
		t.Errorf("before the first: %v", got)
	}
	s := diagnosed(modeltest.Healthy(0)...)
	want["snapshot_timestamp_seconds"] = float64(s.At.Unix())
	if got := scrape(t, s, s.At.Add(6*time.Second)); !maps.Equal(got, want) {
		t.Errorf("stale: %v", got)
	}
	s.Interval = time.Minute
	scrape(t, s, s.At.Add(time.Minute)).has(t, scraped{"up": 1})
}

func TestWhatIsUnknownIsLeftOut(t *testing.T) {
	t.Run("no node answers", func(t *testing.T) {
		nodes := modeltest.Healthy(0)
		for _, n := range nodes {
			modeltest.Down(n)
		}
		got := scrapeNodes(t, nodes...)
		got.has(t, scraped{`verdict{level="unknown"}`: 1, `node_up{node="db1",role="member"}`: 0})
		got.lacks(t, "components", "primary", "split", "data", "crashes", "flow", "node_state", "node_flow", "node_ist", "node_receive")
	})
	t.Run("a node has left and may be Primary elsewhere", func(t *testing.T) {
		got := scrapeNodes(t, modeltest.Synced("db1", "db1", "db2"), modeltest.Synced("db2", "db1", "db2"), modeltest.Silent("db3"))
		got.has(t, scraped{"primary_components": 1, "crashes_survived": 0})
		got.lacks(t, "split_brain", `node_state{node="db3"`)
	})
	t.Run("there is one sample, and so no rate", func(t *testing.T) {
		nodes := modeltest.Healthy(0)
		for _, n := range nodes {
			n.Rates = model.Rates{}
		}
		scrapeNodes(t, nodes...).lacks(t, "flow_control", "node_flow_control_sender", "node_ist_window_seconds")
	})
	t.Run("members are still looked for", func(t *testing.T) {
		s := diagnosed(modeltest.Healthy(0)...)
		s.Looking = true
		got := scrape(t, s, s.At)
		got.has(t, scraped{`verdict{level="unknown"}`: 1, `verdict{level="ok"}`: 0})
		got.lacks(t, "split_brain")
	})
}

func TestDivergedDataOutlastsAStopOfAllNodes(t *testing.T) {
	s := diagnosed(modeltest.Silent("db1"), modeltest.Silent("db2"))
	s.Partings = []model.Parting{{Sides: []model.PartedSide{{Nodes: []string{"db1:3306"}}, {Nodes: []string{"db2:3306"}}}}}
	scrape(t, s, s.At).has(t, scraped{"data_diverged": 1})
}

func TestALinkedClusterIsNotCountedAsThisOne(t *testing.T) {
	east := modeltest.Healthy(0)
	west := []*model.Node{modeltest.Synced("w1", "w1", "w2"), modeltest.Synced("w2", "w1", "w2")}
	for name, nodes := range map[string][]*model.Node{"east": east, "west": west} {
		for _, n := range nodes {
			n.Sample.Server.ClusterName = name
		}
	}
	west[0].Sample.Slow.Replication = &model.Replication{Sources: []model.Source{{Host: "db1", Receives: model.On, Applies: model.On}}}
	modeltest.Throttle(0.5, 30, west...)
	got := scrapeNodes(t, append(east, west...)...)
	got.has(t, scraped{
		"primary_components": 1, "split_brain": 0, "crashes_survived": 1, "flow_control_paused_ratio": 0,
		`node_up{node="w1",role="linked"}`: 1, `findings{rule="no-crash-survived",level="notice",linked="west"}`: 1,
	})
	got.lacks(t, `node_flow_control_sender{node="w`, `node_state{node="w`)
}

func TestFindingsAreCountedWithoutTheirSubjects(t *testing.T) {
	s := diagnosed(modeltest.Healthy(0)...)
	db2 := []string{"db2:3306"}
	s.Findings = []model.Finding{
		{Rule: "idle-transaction", Level: model.LevelWarning, About: "db2:3306/41", Nodes: db2},
		{Rule: "idle-transaction", Level: model.LevelWarning, About: "db2:3306/42", Nodes: db2},
		{Rule: "statement-changed", Level: model.LevelNotice, About: "select secret", Lowered: &model.Lowering{From: model.LevelWarning}},
		{Rule: "split-brain", Lowered: &model.Lowering{From: model.LevelCritical}},
	}
	scrape(t, s, s.At).has(t, scraped{
		`findings{rule="idle-transaction",level="warning",node="db2"}`: 2, `findings{rule="statement-changed",level="notice"}`: 1,
		`findings{rule="split-brain",level="silenced"}`: 1, "split_brain": 1, // silence changes no fact
	})
}

func TestEveryNodeHasItsOwnSeriesWhateverItsName(t *testing.T) {
	long := strings.Repeat("x", 4000)
	for _, names := range [][3]string{
		{"db", "db", "DB"}, {`a"} 1`, `b\`, "c\ngaleratop_up 1"}, {long + "1", long + "2", long}, {"a\x1b", "a\x00", "a\xff"},
	} {
		nodes := modeltest.Healthy(0)
		for i, n := range nodes {
			n.Name = names[i]
		}
		series := scrapeNodes(t, nodes...).starting("node_up")
		if len(series) != 3 || slices.ContainsFunc(series, func(s string) bool { return len(s) > 2*labelLimit }) {
			t.Errorf("%q", series)
		}
	}
}

func TestTheAgeOfAReplicasData(t *testing.T) {
	replica := func(name string, link model.Source) *model.Node {
		n := modeltest.With(modeltest.Answering(name, "", model.StateUnknown), "wsrep_cluster_address", "")
		link.Host, link.Receives, link.Applies = "db1", model.On, model.On
		n.Sample.Status, n.Sample.Slow.Replication = model.Status{}, &model.Replication{Sources: []model.Source{link}}
		return n
	}
	delayed := replica("delayed", model.Source{Behind: model.N(3610), Delay: model.N(3600)})
	starved := replica("starved", model.Source{Behind: model.N(0), Chain: &model.Chain{Age: model.N(0), Hold: model.HoldStopped}})
	gone := replica("gone", model.Source{Behind: model.N(0)})
	modeltest.Down(gone)
	claimed := modeltest.Silent("claimed")
	claimed.FedBy = "db1:3306"
	got := scrapeNodes(t, append(modeltest.Healthy(0), delayed, starved, gone, claimed)...)
	got.has(t, scraped{
		`replica_data_age_seconds{node="delayed",source="db1"}`: 3610, `replica_lag_seconds{node="delayed",source="db1"}`: 10,
		`replica_running{node="starved",source="db1"}`: 1, `node_up{node="gone",role="replica"}`: 0, "split_brain": 0,
	})
	got.lacks(t, `replica_data_age_seconds{node="starved"`, `replica_lag_seconds{node="starved"`, `replica_running{node="gone"`,
		`replica_lag_seconds{node="gone"`, `node_up{node="claimed"`)
}

func TestBalancers(t *testing.T) {
	backend := func(name, node string, state model.BackendState, connections model.Num) model.Backend {
		return model.Backend{Pool: "rw", Role: model.PoolWrites, Name: name, Node: node, State: state, Connections: connections}
	}
	backends := []model.Backend{
		backend("one", "db1:3306", model.BackendActive, model.N(12)), backend("one", "db1:3306", model.BackendActive, model.N(12)),
		backend("two", "db2:3306", model.BackendStandby, model.Num{}), backend("old", "", model.BackendDown, model.N(0)),
	}
	s := diagnosed(modeltest.Healthy(0)...)
	s.Balancers = []model.Balancer{
		{Name: "lb1", Kind: model.BalancerHAProxy, Link: model.LinkUp, Backends: backends},
		{Name: "lb2", Kind: model.BalancerHAProxy, Link: model.LinkStale, Backends: backends},
		{Name: "lb3", Kind: model.BalancerHAProxy, Link: model.LinkConnecting},
	}
	got := scrape(t, s, s.At)
	const pool = `balancer="lb1",pool="rw",role="writes",`
	got.has(t, scraped{
		`balancer_up{balancer="lb1",kind="haproxy"}`: 1, `balancer_up{balancer="lb2",kind="haproxy"}`: 0, `balancer_writers{balancer="lb1"}`: 1,
		`balancer_backend_state{` + pool + `backend="two",node="db2",state="standby"}`: 1,
		`balancer_backend_state{` + pool + `backend="two",node="db2",state="active"}`:  0,
		`balancer_backend_state{` + pool + `backend="old",state="down"}`:               1,
		`balancer_backend_connections{` + pool + `backend="one",node="db1"}`:           12,
	})
	got.lacks(t, `balancer_backend_connections{`+pool+`backend="two"`, `balancer_writers{balancer="lb2"`,
		`balancer_backend_state{balancer="lb2"`, `balancer_up{balancer="lb3"`)
}

type brokenPipe struct{}

func (brokenPipe) Write([]byte) (int, error) { return 0, errors.ErrUnsupported }

func TestAFailedWriteIsReported(t *testing.T) {
	if err := Write(brokenPipe{}, nil, nil, modeltest.Noon); !errors.Is(err, errors.ErrUnsupported) {
		t.Error(err)
	}
}

func BenchmarkWrite(b *testing.B) {
	s := diagnosed(modeltest.Healthy(0)...)
	for b.Loop() {
		_ = Write(brokenPipe{}, s, nil, s.At)
	}
}
