package collector

import (
	"context"
	"fmt"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/galeratop/galeratop/collector/roster"
	"github.com/galeratop/galeratop/internal/demo"
	"github.com/galeratop/galeratop/model"
)

// sourceWithReplicas returns an assembler with one server that lists the replicas; dialled counts the pollers started.
func sourceWithReplicas(t *testing.T, replicas ...model.Registered) (a *assembler, by *node, dialled *int) {
	t.Helper()
	a, dialled = newAssembler(t.Context(), New(Options{Driver: nil})), new(int)
	a.rosterLoaded = true
	a.spawn = func(func(context.Context)) context.CancelFunc { *dialled++; return func() {} }
	by = answering("10.0.0.1:3306", 3306, map[string]string{"server_id": "1"})
	by.slow.Registry = &model.Registry{Reading: model.Reading{At: time.Now()}, Rows: replicas}
	a.nodes = []*node{by}
	return a, by, dialled
}

func registration(id int64, host string) model.Registered {
	return model.Registered{ServerID: model.N(id), Host: host, Port: model.N(3306)}
}

// others are the addresses of all but the first node.
func (a *assembler) others() string {
	var out []string
	for _, n := range a.nodes[1:] {
		out = append(out, n.address)
	}
	slices.Sort(out)
	return strings.Join(out, " ")
}

func TestReplicasThatOnlyTheirSourceNamesAreFewAndNotAsked(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var all []model.Registered
		for i := range 5000 {
			all = append(all, registration(int64(i+2), fmt.Sprintf("10.6.%d.%d", i/250, i%250)))
		}
		a, _, dialled := sourceWithReplicas(t, all...)
		a.followLeads(time.Now())
		if len(a.nodes) != 1+maxUntrusted || *dialled > 0 {
			t.Fatalf("%d nodes, %d connections", len(a.nodes), *dialled)
		}
		if f := a.nodes[1].failure; f == nil || f.Kind != model.FailNotAccepted {
			t.Errorf("%+v", f)
		}
		if a.addMember("10.0.0.2:3306") == nil {
			t.Error("they take the room of members")
		}
	})
}

func TestAcceptedReplicasAreAskedBeforeAllOthersAreShown(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		all, accepted := []model.Registered{}, roster.Cluster{Name: roster.Plain, Histories: []string{"x"}, TracksAccepted: true}
		for i := range 200 {
			all = append(all, registration(int64(i+2), fmt.Sprintf("10.6.0.%d", i)))
			if i >= 100 {
				accepted.Nodes = append(accepted.Nodes, roster.Node{Address: all[i].Address(), Accepted: time.Now()})
			}
		}
		a, _, dialled := sourceWithReplicas(t, all...)
		a.clusters = roster.Clusters{accepted}
		a.followLeads(time.Now())
		if *dialled != 5*maxReplicas || len(a.nodes) != 1+maxReplicas+maxUntrusted {
			t.Errorf("%d pollers, %d nodes", *dialled, len(a.nodes))
		}
	})
}

func TestUnsafeReplicaHostNamesAreIgnored(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		for host, met := range map[string]string{
			"db2.example.org": "db2.example.org:3306", "fd00::2": "[fd00::2]:3306", "/tmp/sock": "", "-oProxyCommand=sh": "", "db 2": "", "db2;id": "",
			"localhost": "", "127.0.0.1": "", "0.0.0.0": "", "@abstract": "", "10.0.0.1": "", "db2\u202e": "",
		} {
			a, _, dialled := sourceWithReplicas(t, registration(2, host))
			a.followLeads(time.Now())
			if got := a.others(); got != met || *dialled > 0 {
				t.Errorf("%q: %q, %d connections", host, got, *dialled)
			}
		}
	})
}

func TestAReplicaIsKnownByWhatItSaysOfItself(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		for name, c := range map[string]struct {
			row  model.Registered
			host string // report_host of the replica that was given
			met  string
		}{
			"by its report_host":                   {registration(2, "db2.internal"), "db2.internal", ""},
			"by its id alone, without report_host": {registration(2, ""), "", ""},
			"another with the same id":             {registration(2, "db3.internal"), "db2.internal", "db3.internal:3306"},
		} {
			a, _, _ := sourceWithReplicas(t, c.row)
			given := answering("192.168.0.2:3306", 3306, map[string]string{"server_id": "2"})
			given.sample.Server.ReportHost = c.host
			a.nodes = append(a.nodes, given)
			a.followLeads(time.Now())
			if got := strings.TrimSpace(strings.Replace(a.others(), given.address, "", 1)); got != c.met {
				t.Errorf("%s: %q", name, got)
			}
		}
	})
}

func TestAReplicaWithoutAnAddressIsWhereItsConnectionComesFrom(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		denied := model.Reading{At: time.Now(), Error: "denied", Grant: "REPLICATION SLAVE"}
		for name, c := range map[string]struct {
			registry model.Registry
			from     []string
			met      string
		}{
			"at the port that it registered":       {model.Registry{Rows: []model.Registered{{ServerID: model.N(2), Port: model.N(3307)}}}, []string{"10.0.0.2:41000"}, "10.0.0.2:3307"},
			"at the usual port, without the right": {model.Registry{Reading: denied}, []string{"10.0.0.2:41000", "fd00::3:41000"}, "10.0.0.2:3306 [fd00::3]:3306"},
			"beside its source":                    {model.Registry{Rows: []model.Registered{{ServerID: model.N(2), Port: model.N(3307)}}}, []string{"127.0.0.1:41000"}, "10.0.0.1:3307"},
			"a socket of the source":               {model.Registry{Reading: denied}, []string{"localhost"}, ""},
			"none that registered":                 {model.Registry{}, []string{"10.0.0.2:41000"}, ""}, // a backup of the binary log, perhaps
		} {
			a, by, _ := sourceWithReplicas(t)
			by.slow.Registry = &c.registry
			by.slow.Registry.At = time.Now()
			for _, host := range c.from {
				by.sample.Processes.Rows = append(by.sample.Processes.Rows, model.Process{User: "repl", Host: host, Command: "Binlog Dump GTID"})
			}
			a.followLeads(time.Now())
			if got := a.others(); got != c.met {
				t.Errorf("%s: %q", name, got)
			}
		}
	})
}

// follows makes the node a reachable replica of the given source.
func (n *node) follows(host string, id int64) {
	n.link, n.sample = model.LinkUp, &model.Sample{At: time.Now()}
	n.slow.Variables = &model.Variables{Values: map[string]string{"server_id": "2"}}
	n.slow.Replication = &model.Replication{Sources: []model.Source{{Host: host, Port: model.N(3306), ServerID: model.N(id)}}}
}

func TestWhoeverAnswersAsAReplicaHasToBeOne(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		for name, c := range map[string]struct {
			host string
			id   int64
			kept bool
		}{
			"by the source's address":          {"10.0.0.1", 0, true},
			"by another name of the source":    {"db1.vip", 1, true},
			"one that has yet to connect":      {"db1.vip", 0, true},
			"one that has moved below another": {"10.0.0.3", 3, true},
			"a replica of somebody else":       {"10.9.9.9", 7, false},
		} {
			a, _, _ := sourceWithReplicas(t, registration(2, "10.0.0.2"))
			a.followLeads(time.Now())
			a.accept(a.nodes[1], time.Now())
			a.nodes[1].follows(c.host, c.id)
			a.nodes = append(a.nodes, answering("10.0.0.3:3306", 3306, map[string]string{"server_id": "3"}))
			a.dropImpostors()
			if kept := len(a.nodes) == 3; kept != c.kept {
				t.Errorf("%s: kept %v", name, kept)
			}
			if a.followLeads(time.Now()); !c.kept && len(a.nodes) > 2 {
				t.Errorf("%s: met again", name)
			}
		}
	})
}

func TestAServerThatATrustedOneReplicatesFromIsAskedThoughItIsAReplicaToo(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		a, by, dialled := sourceWithReplicas(t, registration(2, "10.0.0.2"))
		by.slow.Replication = &model.Replication{Sources: []model.Source{{Host: "10.0.0.2", Port: model.N(3306)}}}
		a.followLeads(time.Now())
		if *dialled == 0 || a.nodes[1].untrusted {
			t.Errorf("%+v", a.nodes[1])
		}
	})
}

func TestAReplicaThatLeftForGoodDisappears(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		now := time.Now()
		for name, c := range map[string]struct {
			answered bool
			source   model.Link
			after    time.Duration
			shown    bool
		}{
			"just now":                       {false, model.LinkUp, time.Minute, true},
			"minutes ago":                    {false, model.LinkUp, unsampledReplicaTTL + time.Second, false},
			"one that was watched":           {true, model.LinkUp, 24 * time.Hour, true},
			"one that was watched, long ago": {true, model.LinkUp, rememberedFor + time.Second, false},
			"the source is silent":           {true, model.LinkDown, time.Hour, true},
		} {
			a, by, _ := sourceWithReplicas(t, registration(2, "10.0.0.2"))
			by.since = now.Add(-24 * time.Hour)
			a.followLeads(now)
			if c.answered {
				a.nodes[1].follows("10.0.0.1", 1)
			}
			a.nodes[1].link, by.link = model.LinkDown, c.source
			if a.expireReplicas(now.Add(c.after)); (len(a.nodes) == 2) != c.shown {
				t.Errorf("%s: %s", name, a.others())
			}
		}
	})
}

func TestAListThatIsNoLongerReadBringsNobodyBack(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		a, by, _ := sourceWithReplicas(t, registration(2, "10.0.0.2"))
		by.slow.Registry.At = time.Now().Add(-2 * unsampledReplicaTTL)
		if a.followLeads(time.Now()); len(a.nodes) != 1 {
			t.Errorf("%s", a.others())
		}
	})
}

func TestTheReplicasOfADeadSourceAreRemembered(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		now := time.Now()
		a, by, dialled := sourceWithReplicas(t)
		by.link, by.sample = model.LinkDown, nil
		a.clusters = roster.Clusters{{Name: roster.Plain, Histories: []string{"x"}, TracksAccepted: true, Nodes: []roster.Node{
			{Address: by.address, Accepted: now},
			{Address: "10.0.0.2:3306", Replica: now, Accepted: now},
			{Address: "10.0.0.3:3306", Replica: now},
			{Address: "10.0.0.4:3306", Replica: now, Accepted: now, Forgotten: now},
			{Address: "10.0.0.5:3306", Replica: now.Add(-2 * rememberedFor), Accepted: now},
		}}}
		a.applyRoster(now)
		if a.others() != "10.0.0.2:3306 10.0.0.3:3306" || *dialled != 5 {
			t.Errorf("%s, %d pollers", a.others(), *dialled)
		}
	})
}

func TestReplicasOfAClusterAreFoundAndRemembered(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		for _, flavour := range []model.Flavour{model.FlavourMariaDB, model.FlavourPXC} {
			c, err := demo.Start(t.Context(), demo.Options{Nodes: 1, Threads: 4, Flavour: flavour, Scenario: "replicas", Portless: true})
			must(t, err)
			t.Cleanup(func() { _ = c.Close() })
			file := roster.File{Path: filepath.Join(t.TempDir(), "members.json")}
			w := watch(t, Options{
				Seeds: c.Addresses()[:1], Roster: file, Interval: 200 * time.Millisecond, Driver: c.Driver, Resolve: demo.NoSuchHost,
			})
			w.within(20, "a replica that is not accepted", func(s *model.Snapshot) bool {
				return len(s.Nodes) == 2 && s.IsReplica(s.Nodes[1]) && s.Nodes[1].Address == "report-db:3306" && s.Nodes[1].Failure != nil && s.Nodes[1].Failure.Kind == model.FailNotAccepted
			})
			w.stop()
			known, err := file.Read()
			must(t, err)
			if n := known[0].Node("report-db:3306"); n == nil || n.Replica.IsZero() || known[0].Accepts(n) {
				t.Errorf("%s: %+v", flavour, n)
			}
		}
	})
}

// A known replica's connection may be seen before the replica has reported its source.
func TestAKnownReplicaIsNotAddedTwice(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		a, by, _ := sourceWithReplicas(t)
		by.slow.Registry = &model.Registry{Reading: model.Reading{At: time.Now(), Error: "denied"}}
		by.sample.Processes.Rows = []model.Process{{User: "repl", Host: "10.0.0.2:41000", Command: "Binlog Dump"}}
		a.followLeads(time.Now())
		if a.others() != "10.0.0.2:3306" {
			t.Fatalf("met %q", a.others())
		}
		replica := answering("10.0.0.9:3307", 3307, map[string]string{"server_id": "2"})
		a.nodes = append(a.nodes, replica)
		replica.follows("10.0.0.1", 1)
		a.expireReplicas(time.Now())
		if a.others() != "10.0.0.9:3307" {
			t.Errorf("still there: %q", a.others())
		}
	})
}

func TestAnExpiredReplicaDoesNotTakeAnotherWithIt(t *testing.T) {
	a, by, _ := sourceWithReplicas(t)
	by.sample.Processes.Rows = []model.Process{{Command: "Binlog Dump"}, {Command: "Binlog Dump"}}
	now := time.Now().Add(time.Hour)
	a.addReplica("10.0.0.2:3306", by.id) // no longer listed
	known := answering("10.0.0.3:3306", 3306, map[string]string{"server_id": "3"})
	known.follows("10.0.0.1", 1)
	a.nodes = append(a.nodes, known)
	a.addReplica("10.0.0.4:3306", by.id).fed = now
	if a.expireReplicas(now); a.others() != "10.0.0.3:3306 10.0.0.4:3306" {
		t.Errorf("left: %q", a.others())
	}
}

func TestTheSimulatorShowsLagAndErrantWrites(t *testing.T) {
	for rule, play := range map[string]struct {
		scenario string
		actions  []demo.Action
	}{
		"errant-writes": {scenario: "errant-write"},
		// By address: the resolver does not work in a bubble.
		"replica-lags": {actions: []demo.Action{{Do: demo.Follow, Node: "db2", Text: "192.0.2.1"}, {Do: demo.PaceLink, Node: "db2"}}},
	} {
		synctest.Test(t, func(t *testing.T) {
			c, err := demo.Start(t.Context(), demo.Options{Threads: 4, Scenario: play.scenario, Portless: true})
			must(t, err)
			t.Cleanup(func() { _ = c.Close() })
			for _, a := range play.actions {
				must(t, c.Do(a))
			}
			w := watch(t, Options{Seeds: c.Addresses(), Interval: time.Second, Driver: c.Driver, Resolve: demo.NoSuchHost})
			w.within(90, rule, func(s *model.Snapshot) bool {
				return slices.ContainsFunc(s.Findings, func(f model.Finding) bool { return f.Rule == rule })
			})
		})
	}
}
