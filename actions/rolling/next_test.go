package rolling

import (
	"encoding/json"
	"errors"
	"fmt"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/galeratop/galeratop/actions"
	"github.com/galeratop/galeratop/actions/service"
	"github.com/galeratop/galeratop/collector/host"
	"github.com/galeratop/galeratop/collector/host/operations"
	"github.com/galeratop/galeratop/collector/host/transport"
	"github.com/galeratop/galeratop/collector/inventory"
	"github.com/galeratop/galeratop/internal/testkit/actiontest"
	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/model/galera"
	"github.com/galeratop/galeratop/model/history"
)

var noon = time.Date(2026, 11, 23, 12, 0, 0, 0, time.UTC)

const stateID = "4a9c1f6e-0000-11f0-9b1e-8e0d5e3c1a77"

// fixture is a healthy group of three with a rolling restart in progress.
type fixture struct {
	*View
	procedure actions.Procedure
	order     Order
}

func newFixture() *fixture {
	s := &model.Snapshot{Tick: 1, At: noon, Interval: time.Second, Cluster: "shop"}
	v := &View{
		Snapshot: s, Session: actions.Session{Cluster: "shop"}, History: &actions.History{}, Now: noon,
		Hosts: &inventory.Hosts{Transport: transport.Transport{Prefix: []string{"ssh", "{host}"}}, Custom: map[operations.Operation][]string{operations.Upgrade: {"upgrade-it"}}},
	}
	for i, name := range []string{"db1", "db2", "db3"} {
		n := &model.Node{
			ID: name, Name: name, Address: name + ":3306", Link: model.LinkUp,
			Sample: &model.Sample{At: noon, Server: model.Server{Flavour: model.FlavourMariaDB, Release: 101100, WsrepOn: model.On}, Status: model.Status{Ready: model.On}},
		}
		for _, row := range [][2]string{
			{"wsrep_cluster_status", "Primary"},
			{"wsrep_cluster_state_uuid", stateID},
			{"wsrep_local_state_uuid", stateID},
			{"wsrep_cluster_conf_id", "7"},
			{"wsrep_cluster_size", "3"},
			{"wsrep_cluster_weight", "3"},
			{"wsrep_connected", "ON"},
			{"wsrep_local_state", "4"},
			{"wsrep_incoming_addresses", "db1:3306,db2:3306,db3:3306"},
			{"wsrep_gcomm_uuid", fmt.Sprintf("a1b2c3d4-000%d", i+1)},
			{"wsrep_evs_state", "OPERATIONAL"},
			{"wsrep_last_committed", "1000"},
			{"wsrep_local_cached_downto", "100"},
			{"wsrep_local_recv_queue", "0"},
			{"Uptime", "100000"},
		} {
			n.Sample.Status.Set(row[0], row[1])
		}
		n.Sample.Slow.Variables = &model.Variables{Values: map[string]string{
			"wsrep_desync": "OFF", "wsrep_reject_queries": "NONE", "wsrep_provider_options": "pc.weight = 1",
		}}
		s.Nodes = append(s.Nodes, n)
		v.Readings = append(v.Readings, &inventory.Reading{
			Node: n.ID, At: noon, Flavour: model.FlavourMariaDB,
			Service: &operations.Service{Flavour: model.FlavourMariaDB, Init: operations.Systemd, Custom: v.Hosts.Custom},
			State: &host.State{
				Disk:     host.Part[host.Disk]{Value: host.Disk{Size: 100 << 30, Free: 60 << 30}},
				Options:  host.Part[host.Options]{Value: host.Options{Values: map[string]string{"wsrep_cluster_address": "gcomm://db1,db2,db3"}}},
				DataDir:  host.Part[host.DataDir]{Value: host.DataDir{Path: "/var/lib/mysql"}},
				Server:   host.Part[host.Server]{Value: host.Server{Running: true, PID: "7"}},
				Grastate: host.Part[*host.Grastate]{Value: &host.Grastate{Position: history.Position{UUID: stateID, Seqno: -1}}},
			},
		})
	}
	st := &fixture{View: v, procedure: actions.Procedure{ID: "p", Kind: Name, State: Begun, At: noon.Add(-time.Hour)}}
	st.order = Order{Nodes: []Member{{"db3", "db3:3306"}, {"db2", "db2:3306"}, {"db1", "db1:3306"}}, Drain: DefaultDrain, Settle: DefaultSettle}
	return st
}

// stop stops db3.
func (s *fixture) stop() {
	s.Snapshot.Nodes[2].Link = model.LinkDown
	s.Readings[2].State.Server.Value = host.Server{}
	s.Readings[2].State.Grastate.Value.Seqno = 990
	var rest []string
	for _, n := range s.Snapshot.Nodes {
		if n.Up() {
			rest = append(rest, n.Address)
		}
	}
	for _, n := range s.Snapshot.Nodes {
		if n.Up() {
			n.Sample.Status.Set("wsrep_cluster_size", strconv.Itoa(len(rest)))
			n.Sample.Status.Set("wsrep_cluster_weight", strconv.Itoa(len(rest)))
			n.Sample.Status.Set("wsrep_incoming_addresses", strings.Join(rest, ","))
		}
	}
}

// replica adds a server without Galera that replicates from a member.
func (s *fixture) replica(of string) {
	n := &model.Node{ID: "reports", Name: "reports", Address: "reports:3306", Link: model.LinkUp, Sample: &model.Sample{At: noon}}
	n.Sample.Server.Flavour = model.FlavourMariaDB
	n.Sample.Slow.Variables = &model.Variables{}
	n.Sample.Slow.Replication = &model.Replication{Sources: []model.Source{{Host: of, Receives: model.On, Applies: model.On}}}
	s.Snapshot.Nodes = append(s.Snapshot.Nodes, n)
}

// provider sets the versions of the Galera library on db3 and on the others.
func (s *fixture) provider(db3, others string) {
	for i, version := range []string{others, others, db3} {
		s.Snapshot.Nodes[i].Sample.Status.ProviderVersion = version
	}
}

// addRun records a past run of the procedure.
func (s *fixture) addRun(action, node, stage string, ago time.Duration) {
	s.History.Runs = append(s.History.Runs, actions.PastRun{
		Action: action, Part: "p", Title: action + " of " + node, Ended: stage != "", Stage: stage,
		Text: "it rejoined by IST", Came: actions.ArrivalIST,
		Began: noon.Add(-ago), Last: noon.Add(-ago), Steps: []actions.PastStep{{Node: node}},
	})
}

func (s *fixture) next(t *testing.T) Move {
	t.Helper()
	galera.Complete(s.Snapshot)
	var err error
	if s.procedure.Details, err = json.Marshal(s.order); err != nil {
		t.Fatal(err)
	}
	return Next(s.View, &s.procedure)
}

func TestTheNextMoveFollowsFromWhatIsSeenAndFromTheLog(t *testing.T) {
	for name, c := range map[string]struct {
		change func(s *fixture)
		kind   Kind
		action string // of the plan
		why    string
	}{
		"a later one would be gone": {func(s *fixture) { s.Readings[0].State.OneWay = "--rm" }, Refused, "", "one-way: db1"},
		"db2 would bootstrap": {
			func(s *fixture) { s.Readings[1].State.Bootstraps.Value = "x" },
			Refused, "", "would-bootstrap: db2",
		},
		"nothing starts a later one": {
			func(s *fixture) { s.Readings[1].Service.Init = operations.NoInit },
			Refused, "", "no-start-command: db2",
		},
		"the first is drained":          {func(*fixture) {}, Act, "drain", ""},
		"without a drain it is stopped": {func(s *fixture) { s.order.Drain = 0 }, Act, service.Stop, ""},
		"clients get time to go":        {func(s *fixture) { s.addRun("drain", "db3", "done", 4*time.Second) }, Wait, "", "draining: db3 6s"},
		"then it is stopped":            {func(s *fixture) { s.addRun("drain", "db3", "done", time.Minute) }, Act, service.Stop, ""},
		"it was started again since": {func(s *fixture) {
			s.addRun("drain", "db3", "done", time.Minute)
			s.Snapshot.Nodes[2].Sample.Status.Set("Uptime", "20")
		}, Act, "drain", ""},
		"a stopped one is started": {func(s *fixture) { s.addRun(service.Stop, "db3", "done", time.Minute); s.stop() }, Act, service.Start, ""},
		"a console that does not know its name": {func(s *fixture) {
			s.addRun(service.Stop, "db3", "done", time.Minute)
			s.stop()
			s.Snapshot.Nodes[2].Name, s.Snapshot.Nodes[2].Sample = "db3:3306", nil
		}, Act, service.Start, ""},
		"or upgraded first": {func(s *fixture) {
			s.order.Upgrade = true
			s.addRun(service.Stop, "db3", "done", time.Minute)
			s.stop()
		}, Act, service.Upgrade, ""},
		"a console died during the stop":  {func(s *fixture) { s.addRun(service.Stop, "db3", "", time.Minute); s.stop() }, Act, service.Start, ""},
		"a console died during the start": {func(s *fixture) { diedStarting(s); s.Snapshot.Nodes[2].Sample.Status.Set("Uptime", "20") }, Wait, "", "settling: db3"},
		"an upgraded one is started": {func(s *fixture) {
			s.order.Upgrade = true
			s.addRun(service.Stop, "db3", "done", 2*time.Minute)
			s.addRun(service.Upgrade, "db3", "done", time.Minute)
			s.stop()
		}, Act, service.Start, ""},
		"who has just joined is left alone": {func(s *fixture) { restarted(s, "db3", 10*time.Second) }, Wait, "", "settling: db3 20s"},
		"then comes the next":               {func(s *fixture) { restarted(s, "db3", time.Minute) }, Act, "drain", ""},
		"all had their turn": {func(s *fixture) {
			for _, name := range []string{"db3", "db2", "db1"} {
				restarted(s, name, time.Minute)
			}
		}, Finished, "", "completed"},
		"a node is not Synced":   {func(s *fixture) { s.Snapshot.Nodes[0].Sample.Status.Set("wsrep_local_state", "3") }, Wait, "", "not-synced: db1 Joined"},
		"a node lags":            {func(s *fixture) { s.Snapshot.Nodes[0].Sample.Status.Set("wsrep_local_recv_queue", "99") }, Wait, "", "lagging: db1 99"},
		"a node does not answer": {func(s *fixture) { s.Snapshot.Nodes[0].Link = model.LinkDown }, Wait, "", "unreachable: db1 galeratop recover"},
		"a node is outside": {func(s *fixture) {
			s.Snapshot.Nodes[0].Sample.Status.Set("wsrep_cluster_status", "Disconnected")
			s.Snapshot.Nodes[0].Sample.Status.Set("wsrep_local_state", "0")
		}, Wait, "", "outside: db1 galeratop recover"},
		"a replica beside the cluster is no member": {func(s *fixture) { s.replica("db3") }, Act, "drain", ""},
		"the members' data has diverged": {func(s *fixture) {
			s.Snapshot.Partings = []model.Parting{{Sides: []model.PartedSide{{Nodes: []string{"db1", "db2"}}, {Nodes: []string{"db3"}}}}}
		}, Wait, "", "diverged: galeratop recover"},
		"another console is busy": {func(s *fixture) { s.Others = &actions.Others{Busy: []string{"a run"}} }, Wait, "", "busy: a run"},
		"nobody could serve it by IST": {func(s *fixture) {
			for _, n := range s.Snapshot.Nodes {
				n.Sample.Status.Set("wsrep_local_cached_downto", "1001")
			}
		}, Wait, "", "sst-risk: db3 gcache"},
		"it wrote apart from the others": {func(s *fixture) {
			s.order.Drain = 0
			s.addRun(service.Stop, "db3", "done", time.Minute)
			s.stop()
			s.Readings[2].State.Grastate.Value.UUID = "ffffffff-0000-11f0-9b1e-8e0d5e3c1a77"
		}, Wait, "", "plan-refused: ffffffff"},
		"a move failed": {func(s *fixture) { s.addRun(service.Stop, "db3", "not yet", time.Minute) }, Stopped, "", "step-failed: db3"},
		"a person said to go on": {
			func(s *fixture) { s.addRun(service.Stop, "db3", "not yet", time.Minute); s.procedure.At = noon },
			Act, "drain", "",
		},
		"paused": {func(s *fixture) { s.procedure.State = Paused }, Stopped, "", "paused: db3 db2 db1"},
		"aborted in the middle": {
			func(s *fixture) { s.addRun(service.Stop, "db3", "done", 1); s.stop(); s.procedure.State = Aborted },
			Finished, "", "aborted: db3 stopped",
		},
		"aborted behind a drain": {
			func(s *fixture) { s.addRun("drain", "db3", "done", time.Minute); s.procedure.State = Aborted },
			Finished, "", "aborted: db3 drained",
		},
		"a node is gone for good": {func(s *fixture) { s.Snapshot.Nodes = s.Snapshot.Nodes[:2] }, Refused, "", "node-gone: db3"},
		"the last old one is not only restarted": {
			func(s *fixture) { s.provider("26.4.20", "26.4.23") }, Refused, "", "needs-upgrade: db3 26.4.20 26.4.23 db1 db2",
		},
		"the last old one is upgraded": {func(s *fixture) { s.provider("26.4.20", "26.4.23"); s.order.Upgrade = true }, Act, "drain", ""},
		"no upgrade is configured":     {func(s *fixture) { s.order.Upgrade = true; s.Hosts.Custom = nil }, Refused, "", "no-upgrade-command"},
		"read-only":                    {func(s *fixture) { s.Session.ReadOnly = true }, Refused, "", "plan-refused: read-only"},
		"the host is out of reach": {
			func(s *fixture) { s.Readings[2].Err = errors.New("timeout") }, Refused, "", "host-unreachable: db3 timeout",
		},
		"no host can be reached": {func(s *fixture) { s.Hosts = &inventory.Hosts{} }, Refused, "", "no-host-command: db3 db2 db1"},
		"two later ones fail": {func(s *fixture) {
			s.Readings[0].State.OneWay, s.Readings[1].Err = "--rm", errors.New("timeout")
		}, Refused, "", "host-unreachable: db2 timeout db1 --rm"},
		"nothing stops a later one": {func(s *fixture) {
			starts := map[operations.Operation][]string{operations.Start: {"start-it"}}
			s.Readings[0].Service = &operations.Service{Init: operations.NoInit, Custom: starts}
		}, Refused, "", "no-command: db1"},
		"a later one may not be drained": {
			func(s *fixture) { s.Snapshot.Nodes[0].Sample.Slow.Grants = &model.Grants{} },
			Refused, "", "no-privilege: db1 GRANT SUPER",
		},
		"without a drain that needs nothing": {func(s *fixture) {
			s.order.Drain, s.Snapshot.Nodes[0].Sample.Slow.Grants = 0, &model.Grants{}
		}, Act, service.Stop, ""},
		"a host is lost on the way": {func(s *fixture) {
			restarted(s, "db3", time.Minute)
			s.Readings[0].Err = errors.New("timeout")
		}, Wait, "", "host-unreachable: db1"},
		"a stopped one is started whatever a later one lacks": {func(s *fixture) {
			s.addRun(service.Stop, "db3", "done", time.Minute)
			s.stop()
			s.Readings[0].State.OneWay = "--rm"
		}, Act, service.Start, ""},
		"an undone drain is repeated": {func(s *fixture) {
			s.addRun("drain", "db3", "done", 2*time.Minute)
			s.addRun("undrain", "db3", "done", time.Minute)
		}, Act, "drain", ""},
		"an undone stop is no upgrade": {func(s *fixture) {
			s.order.Upgrade = true
			restarted(s, "db3", time.Minute)
			s.Snapshot.Nodes[2].Sample.Status.Set("Uptime", "50")
			s.Readings[2].State.OneWay = "--rm"
		}, Refused, "", "one-way: db3"},
	} {
		s := newFixture()
		c.change(s)
		m := s.next(t)
		action := ""
		if m.Plan != nil {
			action = m.Plan.Action
			if m.Plan.Part != "p" || m.Plan.Refusal() != "" {
				t.Errorf("%s: %+v", name, m.Plan)
			}
		}
		if m.Recover != strings.Contains(m.Why, "galeratop recover") {
			t.Errorf("%s: recover %t, %q", name, m.Recover, m.Why)
		}
		if m.Kind != c.kind || action != c.action || !actiontest.Matches(m.Code, m.Why, c.why) {
			t.Errorf("%s: kind %d, %q, %s: %q", name, m.Kind, action, m.Code, m.Why)
		}
	}
}

func diedStarting(s *fixture) {
	s.addRun(service.Stop, "db3", "done", time.Minute)
	s.addRun(service.Start, "db3", "", 20*time.Second)
}

// restarted records that a node was drained, stopped and started.
func restarted(s *fixture, node string, ago time.Duration) {
	s.addRun("drain", node, "done", ago+3*time.Second)
	s.addRun(service.Stop, node, "done", ago+2*time.Second)
	s.addRun(service.Start, node, "done", ago)
}

func TestAReadingOfABalancerFromBeforeTheLastStepRefusesNothing(t *testing.T) {
	for age, want := range map[time.Duration]bool{time.Hour: false, 0: true} {
		s := newFixture()
		restarted(s, "db3", time.Minute)
		s.Snapshot.Balancers = []model.Balancer{{Name: "lb", Link: model.LinkUp, Asked: noon.Add(-age), Backends: []model.Backend{
			{Pool: "galera", Role: model.PoolWrites, Name: "db1", Node: "db1", State: model.BackendActive},
			{Pool: "galera", Role: model.PoolWrites, Name: "db3", Node: "db3", State: model.BackendMaintenance},
		}}}
		if m := s.next(t); (m.Kind == Refused) != want {
			t.Errorf("read %v ago: %v %s", age, m.Kind, m.Why)
		}
	}
}

func TestHowANodeCameBackIsKept(t *testing.T) {
	s := newFixture()
	restarted(s, "db3", time.Minute)
	if done := s.next(t).Done; len(done) != 1 || done[0].Node != "db3" || done[0].Came != actions.ArrivalIST {
		t.Errorf("%+v", done)
	}
}

func TestTheMainWriterGoesLast(t *testing.T) {
	s := newFixture()
	for i, rate := range []float64{50, 3, 7} {
		s.Snapshot.Nodes[i].Rates.Replicated = model.R(rate)
	}
	if got := fmt.Sprint(RestartOrder(s.Snapshot)); got != "[{db2 db2:3306} {db3 db3:3306} {db1 db1:3306}]" {
		t.Error(got)
	}
	for i, rate := range []float64{111, 77, 91} {
		s.Snapshot.Nodes[i].Rates.Replicated = model.R(rate)
	}
	if got := fmt.Sprint(RestartOrder(s.Snapshot)); got != "[{db1 db1:3306} {db2 db2:3306} {db3 db3:3306}]" {
		t.Error("all write alike:", got)
	}
	s.Snapshot.Nodes[1].Sample.Status.Set("wsrep_gmcast_segment", "1")
	s.Snapshot.Nodes[1].Rates.Replicated = model.R(500)
	if got := RestartOrder(s.Snapshot); got[2].Name != "db2" {
		t.Error(got)
	}
}

func TestOneRollingRestartAtATimeAndItCanBeTakenUpAgain(t *testing.T) {
	a := &actions.Audit{Path: filepath.Join(t.TempDir(), "audit.jsonl")}
	order := newFixture().order
	p, err := Begin(a, "shop", order, noon)
	if err != nil {
		t.Fatal(err)
	}
	if _, err := Begin(a, "shop", order, noon); !errors.Is(err, errUnfinished) {
		t.Error(err)
	}
	for _, state := range []string{Paused, Begun, Aborted} {
		h, err := a.History("shop")
		if err != nil {
			t.Fatal(err)
		}
		open := Open(h)
		if open == nil || open.ID != p.ID {
			t.Fatalf("before %s: %+v", state, open)
		}
		if got, err := OrderOf(open); err != nil || len(got.Nodes) != 3 || got.Settle != DefaultSettle {
			t.Errorf("%+v, %v", got, err)
		}
		if err := SetState(a, "shop", open, state, noon); err != nil {
			t.Fatal(err)
		}
	}
	if h, err := a.History("shop"); err != nil || Open(h) != nil {
		t.Errorf("%+v, %v", h, err)
	}
	if _, err := Begin(a, "shop", Order{}, noon); err == nil {
		t.Error("a restart of nobody begins")
	}
}

func TestAStartSaysSoIfNoLogShowsWhereTheNodeWrote(t *testing.T) {
	for _, c := range []struct {
		untraced []string
		doubt    bool
	}{{nil, false}, {[]string{"db1"}, false}, {[]string{"db3"}, true}, {[]string{"db1", "db2"}, true}} {
		s := newFixture()
		s.addRun(service.Stop, "db3", "done", time.Minute)
		s.stop()
		s.Snapshot.Untraced = c.untraced
		if p := s.next(t).Plan; strings.Contains(strings.Join(p.Risks(), " "), galera.UnknownLineage) != c.doubt {
			t.Errorf("without the logs of %v: %q", c.untraced, p.Unknowns())
		}
	}
}

func TestAFailedStartIsRepeatedOnlyAfterTheOperatorHasSeenItsCause(t *testing.T) {
	s := newFixture()
	s.addRun(service.Stop, "db3", "done", time.Minute)
	s.stop()
	s.Readings[2].State.Failed.Value = host.Failure{At: "2026-11-23 11:59:30", Text: "unknown variable", Cause: model.CauseOptions}
	m := s.next(t)
	if m.Kind != Stopped || m.Code != service.CodeStartFailed || m.Attempt.Why.Cause != string(model.CauseOptions) {
		t.Fatalf("at first: %+v", m)
	}
	s.Mended = m.Attempt.ID
	if m = s.next(t); m.Kind != Act || !slices.Equal(m.Plan.Declared, []string{actions.Fixed}) {
		t.Fatalf("once it is fixed: %+v", m)
	}
	s.Readings[2].State.Failed.Value.At = "2026-11-23 11:59:50"
	if m = s.next(t); m.Code != service.CodeStartFailed {
		t.Errorf("after another failure: %+v", m)
	}
}
